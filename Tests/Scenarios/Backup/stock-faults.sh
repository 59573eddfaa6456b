# Recordings and restores beside faults: a gap, a rescued disk, failing credentials, a restored etcd and a silent server.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
stock_api
cd "$T" || fail "no directory"

step "a restore keeps a rescued disk, and a claim that the backup has missed"
must k create -f - <<< '{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {capacity: {storage: 1Mi},
    accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Delete, csi: {driver: disk.test, volumeHandle: one}}}'
must k backup run --once --to single
must k create -f - <<< '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: missed},
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}'
good=$(moment)
must k patch pv disk -p '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}'
sleep 1
must k create configmap mistake
must k restore --all --from single --to "$good" --prune --yes
must says '^Retain$' field pv/disk .spec.persistentVolumeReclaimPolicy
must not says . field pvc/missed .metadata.deletionTimestamp
must fails_with NotFound k get configmap mistake

step "a kubeconfig for one namespace"
must k create role reader --verb get,list,watch --resource configmaps
must k create rolebinding reader --role reader --user reader
stock_user reader > reader
eventually k backup run --once --to own --kubeconfig reader
must k backup status --from own
must says 'Not recorded: .*secrets' k backup status --from own

step "etcd is restored under two recorders, and overtakes two that are stopped"
cat > plugin <<END
#!/bin/sh
[ ! -e $T/expired ] || { echo >> $T/runs; exit 1; }
echo '{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": "admin", "expirationTimestamp": "'\$(date -ud '2 seconds' +%FT%TZ)'"}}'
END
chmod +x plugin
stock_user admin | sed "s#token: admin#exec: {apiVersion: client.authentication.k8s.io/v1, command: $T/plugin, interactiveMode: Never}#" > plugged
record of-plugin --kubeconfig plugged; plugged=$RECORDER
many() { seq -f "--- {apiVersion: v1, kind: ConfigMap, metadata: {name: $1-%g}}" "$2" > many.yaml; must k create -f many.yaml; }
equal() { diff <(k get configmaps -o name) <(k get configmaps -o name --from "$1" 2> /dev/null); }
etcd=(--endpoints http://127.0.0.1:2379)
record of-api
record of-etcd "${etcd[@]}"
record late-api; late=("$RECORDER")
record late-etcd "${etcd[@]}"; late+=("$RECORDER")
must etcdctl snapshot save etcd.db
many undone 20
for location in {of,late}-{api,etcd}; do eventually equal "$location"; done
before=$(moment)
touch expired
for process in "${late[@]}"; do end "$process"; done
end "$API" -KILL; end "$ETCD" -KILL
must etcdutl snapshot restore etcd.db --data-dir restored
start_etcd restored
start_api
many later 100
record late-api
record late-etcd "${etcd[@]}"
for location in {of,late}-{api,etcd}; do
    eventually equal "$location"
    eventually k backup status --from "$location"
    eventually says Gap: k backup status --from "$location"
    must k get configmap undone-20 --from "$location" --at "$before"
    must k snapshot verify "$location"
done
eventually fails_with 'cannot read' k backup status --from of-plugin
must test "$(wc -l < runs)" -lt $((10 + SECONDS / 30))
end "$plugged"

step "a server that has gone silent is a gap from when it was last heard"
kill -STOP "$API"
silent=$(moment)
PATIENCE=$((PATIENCE + 60)) eventually fails_with 'cannot read' k backup status --from of-api
must says 'has a gap' k get configmaps --from of-api --at "$silent"
kill -CONT "$API"
many resumed 1
eventually equal of-api
passed
