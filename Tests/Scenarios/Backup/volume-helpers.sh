# Sourced after harness.sh by the scenarios of volume backups.
. "$SCENARIOS/Harness/seaweedfs.sh"

# policy LOCATION [SPEC...]: backups of volumes, encrypted with the key $T/key.
policy() {
    openssl rand -base64 32 > "$T/key"
    use_key "$T/key"
    eventually k apply -f - <<< "{apiVersion: backup.keelson.dev/v1alpha1, kind: BackupPolicy, metadata: {name: default},
        spec: {location: '$1', secretName: backup, drill: {enabled: false}, volumes: {enabled: true}, ${2:-}}}"
}
use_key() {
    k create secret generic backup -n kube-system --from-file="encryptionKey=$1" --dry-run=client -o yaml > "$T/secret.yaml"
    eventually k apply -f "$T/secret.yaml"
}
# application NAMESPACE IMAGE MOUNT SCRIPT: the StatefulSet app with the claim data-app-0.
application() {
    must k apply -n "$1" -f - <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: c, image: "$2", command: [sh, -c, '$4'], volumeMounts: [{name: data, mountPath: $3}]}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
END
    running "$1"
}
newest() { k get --raw /keelson/v1/history | sed -E 's/^\{"revision":([0-9]+).*/r\1/'; }
# The phase, which hooks go by, is reported some time after the container has started.
running() { eventually k exec -n "$1" app-0 -- true; eventually says '^Running$' k get pod app-0 -n "$1" -o 'jsonpath={.status.phase}'; }
node_of() { k get pod app-0 -n "$1" -o 'jsonpath={.spec.nodeName}'; }
volume_of() { k get pvc data-app-0 -n "$1" -o 'jsonpath={.spec.volumeName}'; }
directory_of() { echo "$T/$(node_of "$1")/node/volumes/$(volume_of "$1")"; }

# seaweedfs: the bucket s3://bucket at an address of this namespace that all machines reach.
seaweedfs() {
    ip address add 10.9.9.9/32 dev lo
    start_seaweedfs 10.9.9.9 -master.volumeSizeLimitMB=1024 -volume.max=100
    S3=(AWS_ENDPOINT_URL=http://10.9.9.9:8333 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=secret)
}
# with_s3 COMMAND...: runs it with the bucket's credentials.
with_s3() { local -x "${S3[@]}"; "$@"; }
