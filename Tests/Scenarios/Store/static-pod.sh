# `keelson migrate --static-pod` replaces the etcd of a stock kubelet and brings it back, under a writer.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/joined-kubelet.sh"
URL=http://10.9.0.2:2379
# import PROGRAM IMAGE: the image has that program as etcd, and runs as root.
import() {
    local copy="cp $1 \$work/root/bin/etcd; ldd $1 | grep -o '/[^ ]*' | xargs cp --parents --dereference -t \$work/root"
    sed -e "s#^echo 'Hello.*#$copy#" -e "s#localhost/hello:1#$2#" -e s/65534/0/ "$ROOT/manifests/quickstart/containers/build-image" | must sh -s "$T/image.tar"
    must ctr --address /run/keelson/*/containerd.sock --namespace k8s.io images import "$T/image.tar"
}
migrate() { on k1 "$KEELSON" migrate "$T/etcd" --data-dir "$T/store" --endpoints $URL --static-pod "$T/manifests/etcd.yaml" "$@"; }
has_all_writes() {
    eventually awk "END { exit NR < $(($(wc -l < "$T/acknowledged") + 30)) }" "$T/acknowledged"
    must run_python writer check "$T/acknowledged" $URL
}

import /usr/bin/etcd localhost/etcd:1
import "$KEELSON" localhost/keelson/etcd:1
mkdir "$T/manifests" "$T/etcd"
cat > "$T/manifests/etcd.yaml" <<END
apiVersion: v1
kind: Pod
metadata: {name: etcd, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: etcd
    image: localhost/etcd:1
    imagePullPolicy: Never
    command: [etcd, --data-dir=/var/lib/etcd, --listen-client-urls=$URL, --advertise-client-urls=$URL, "--listen-metrics-urls=http://127.0.0.1:2381"]
    ports: [{containerPort: 2381}]
    livenessProbe: {httpGet: {host: 127.0.0.1, path: /health, port: 2381}, failureThreshold: 8}
    volumeMounts: [{name: etcd-data, mountPath: /var/lib/etcd}]
  volumes: [{name: etcd-data, hostPath: {path: $T/etcd}}]
END
cp "$T/manifests/etcd.yaml" "$T/original.yaml"
echo "staticPodPath: $T/manifests" >> "$T/kubelet.yaml"
eventually pkill --exact kubelet
: > "$T/acknowledged"
run_python writer write "$T/acknowledged" $URL & disown
has_all_writes

step "an image that the node lacks is found before etcd stops"
must fails_with 'has not run a test pod with the image localhost/none:1' migrate --image localhost/none:1
must cmp "$T/manifests/etcd.yaml" "$T/original.yaml"

step "the store takes the pod over"
must says 'The store serves' migrate --image localhost/keelson/etcd:1
has_all_writes
must says '^etcd.yaml$' ls "$T/manifests"
must grep localhost/keelson/etcd:1 "$T/manifests/etcd.yaml"

step "the way back keeps the store's writes"
must says 'etcd serves' migrate --roll-back
must cmp "$T/manifests/etcd.yaml" "$T/original.yaml"
has_all_writes
awk 'NR > 1 && $3 - last > 1 { print "a pause took", $3 - last, "s" } { last = $3 }' "$T/acknowledged"
passed
