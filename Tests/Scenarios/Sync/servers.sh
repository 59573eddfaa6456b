# A set on three servers with real pods: the leader is killed during a bad commit, and the directories differ.
. "$(dirname "$0")/../Harness/harness.sh"
use_machines
export ETCD_ELECTION_TIMEOUT=3000
for n in 1 2 3; do plug s$n 0 $n; done
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd --manifests "$T/m1"
for n in 2 3; do start s$n $(invitation server) --manifests "$T/m$n"; done
eventually ready_nodes 3
import_hello
must git init -q "$T/git/shop"
git daemon --export-all --listen=10.9.0.254 --base-path="$T/git" &
commit() {
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
        spec: {nodeName: s3, terminationGracePeriodSeconds: 0, containers: [{name: web, image: 'localhost/hello:1', command: [sh, -c, '$1']}]}}}}" > "$T/git/shop/web.yaml"
    must git -C "$T/git/shop" add .
    must git -C "$T/git/shop" -c user.name=test -c user.email=test@example.org commit -m "$1"
}
commit 'sleep 1000'
eventually k sync add shop -n shop --git git://10.9.0.254/shop --interval 1s --min-ready 4s

step "a directory on a server that does not lead, and one that differs"
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: note}, data: {from: s2}}' > "$T/m2/note.yaml"
eventually says s2 field configmap/note .data.from
sed s/s2/s3/ "$T/m2/note.yaml" > "$T/m3/note.yaml"
eventually fails_with 'manifests directories differ: s2.* has .*, s3.* has' k status
must says s2 field configmap/note .data.from
cp "$T/m3/note.yaml" "$T/m2"
eventually says s3 field configmap/note .data.from

step "the leader is killed while a commit crashes after its start"
commit 'sleep 1; exit 3'
eventually says 'exit 3' k get deployment web -n shop -o yaml
eventually says '^s1' k get lease keelson-controllers -n kube-system -o 'jsonpath={.spec.holderIdentity}'
stop s1 -KILL
export KUBECONFIG=$T/s2/kubeconfig
eventually k patch manifestset shop --type merge -p '{"spec": {"timeout": "5s"}}'
eventually says 'was rolled back.*exiting with code 3' k sync show shop
eventually says 'sleep 1000' k get deployment web -n shop -o yaml
must k patch manifestset shop --type merge -p '{"spec": {"timeout": "5m"}}'
commit 'sleep 2000'
must k sync trigger shop
passed
