# A joined cluster is checked member by member, and restored in place; a lost volume keeps its pod waiting.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2; plug s3 0 3
export ETCD_ELECTION_TIMEOUT=3000
start s1 server --api-listen 10.9.0.1:6443
for n in 2 3; do start s$n $(invitation server); done
eventually ready_nodes 3
lines() { local count=$1; shift; "$@" > "$T/lines" && cat "$T/lines" && [ "$(wc -l < "$T/lines")" = "$count" ]; }

step "--cluster asks every member"
for command in 'endpoint health' 'endpoint status' 'endpoint hashkv' defrag; do eventually lines 3 k $command --cluster; done
eventually lines 3 k endpoint status --cluster
must test "$(cut -d, -f2 "$T/lines" | sort -u | wc -l)" = 3
member=$(grep ^unix "$T/lines" | cut -d, -f2 | tr -d ' ')
for call in '"/etcdserverpb.KV/Range", "request": "CgEA"' '"/etcdserverpb.KV/Put", "request": "CgFh"'; do
    must says 'not relayed' curl -s --cacert "$T/s1/pki/ca.crt" -H 'Content-Type: application/json' -d "{\"method\": $call}" \
        --cert <(awk '/client-certificate-data/ {print $2}' "$KUBECONFIG" | base64 -d) \
        --key <(awk '/client-key-data/ {print $2}' "$KUBECONFIG" | base64 -d) "https://10.9.0.1:6443/keelson/v1/member/$member"
done
stop s3 -KILL
eventually says '10.9.0.2:6443 is healthy' k endpoint health --cluster
for command in health status hashkv; do
    eventually says '10.9.0.3:6443' k endpoint $command --cluster
    must fails_with '10.9.0.3:6443' k endpoint $command --cluster
done

step "volumes"
mkdir "$T/mnt"
# pod NAME NODE SCRIPT: runs with the claim of that node.
pod() {
    echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $2},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}" > "$T/claim"
    eventually k apply -f "$T/claim"
    must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {nodeName: $2, restartPolicy: Never,
        volumes: [{name: v, persistentVolumeClaim: {claimName: $2}}],
        containers: [{name: c, image: host, command: [sh, -c, '$3'], volumeMounts: [{name: v, mountPath: $T/mnt}]}]}}"
}
for node in s1 s2; do pod write-$node $node "echo kept > $T/mnt/orders"; done
for node in s1 s2; do eventually says Succeeded field pod/write-$node .status.phase; done
must k snapshot save "$T/backup"

step "restore in place"
stop s1; stop s2
restore() {
    k snapshot restore "$T/backup" --data-dir "$T/s$1" --name s$1 --initial-advertise-peer-urls https://10.9.0.$1:2380 \
        --initial-cluster s1=https://10.9.0.1:2380,s2=https://10.9.0.2:2380,s3=https://10.9.0.3:2380
}
must says 'move .*/s1/member aside. Keep the rest' restore 1
for n in 1 2 3; do mv "$T/s$n/member" "$T/s$n/member.lost"; must restore $n; done
rm -rf "$T"/s2/node/volumes*
launch s1 server --api-listen 10.9.0.1:6443; launch s2 server; launch s3 server
for n in 1 2 3; do await s$n; done
eventually lines 3 k endpoint health --cluster
for node in s1 s2; do pod read-$node $node "echo files: \$(ls $T/mnt)."; done
eventually says 'files: orders' k logs read-s1
eventually says 'FailedMount.*read-s2.*directory is missing on node s2' k get events
eventually says 'pod/read-s2 .*directory is missing' k status
must says Pending field pod/read-s2 .status.phase
must $(k get events | grep -o -m1 'mkdir -p .*')
eventually says 'files: \.' k logs read-s2
must k snapshot save "$T/again"
must grep -aqE '"storeID":"[0-9a-f]+","id":"[0-9a-f]{12}"' "$T/again"

step "the store of a stock Kubernetes is not served as an empty cluster"
plug stock 0 4
launch stock store
eventually on stock $CURL http://127.0.0.1:2379/v3/kv/put -d "{\"key\": \"$(printf /registry/namespaces/kube-system | base64)\"}"
stop stock
refused 'stock Kubernetes.*keelson store' stock server
passed
