# Sourced after harness.sh by the scenarios of volume backups.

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
running() { eventually k exec -n "$1" app-0 -- true; }
node_of() { k get pod app-0 -n "$1" -o 'jsonpath={.spec.nodeName}'; }
volume_of() { k get pvc data-app-0 -n "$1" -o 'jsonpath={.spec.volumeName}'; }
directory_of() { echo "$T/$(node_of "$1")/node/volumes/$(volume_of "$1")"; }

# seaweedfs: the bucket s3://bucket at an address of this namespace that all machines reach.
seaweedfs() {
    ip address add 10.9.9.9/32 dev lo
    mkdir "$T/weed"
    echo '{"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": "test", "secretKey": "secret"}]}]}' > "$T/weed/s3.json"
    "$ROOT/.build/tools/seaweedfs/bin/weed" server -dir="$T/weed" -ip=10.9.9.9 -ip.bind=10.9.9.9 -master.telemetry=false \
        -master.volumeSizeLimitMB=1024 -volume.max=100 -s3 -s3.port.iceberg=0 -s3.config="$T/weed/s3.json" \
        -s3.localSocket="$T/weed/s3.sock" -filer.localSocket="$T/weed/filer.sock" > "$T/weed/log" 2>&1 &
    disown
    S3=(AWS_ENDPOINT_URL=http://10.9.9.9:8333 AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=secret)
    # A request that has timed out may have made it.
    eventually says '^(200|409)$' $CURL -o /dev/null -w '%{http_code}\n' -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u test:secret http://10.9.9.9:8333/bucket \
        -H "x-amz-content-sha256: $(sha256sum < /dev/null | cut -c1-64)"
}
# with_s3 COMMAND...: runs it with the bucket's credentials.
with_s3() { local -x "${S3[@]}"; "$@"; }
