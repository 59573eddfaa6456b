# bash stock.sh KEELSON [guide]: docs/guides/RECORDING.md, as it stands, on a stock Kubernetes. Then, without `guide`, a Helm release with a
# CRD and a retained volume comes back, from the recording and from a plain snapshot of etcd.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
secret() { openssl rand -base64 32; }
cat > "$T/providers.yaml" <<END
---
{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [
 {resources: [secrets], providers: [{aescbc: {keys: [{name: a, secret: "$(secret)"}]}}]},
 {resources: [configmaps], providers: [{secretbox: {keys: [{name: b, secret: "$(secret)"}]}}]},
 {resources: [databases.example.org], providers: [{aesgcm: {keys: [{name: c, secret: "$(secret)"}]}}]}]}
END
API_FLAGS=(--encryption-provider-config "$T/providers.yaml")
stock_cluster
cd "$T" || fail "no directory"

step "the guide"
mkdir bin; ln -s "$KEELSON" bin/keelson
# A reader takes a while for each block.
sed -n '/^## Reference$/q; /^```sh$/,/^```$/{s/^```sh$//; s/^```$/sleep 2/; p}' "$ROOT/docs/guides/RECORDING.md" > guide.sh
PATH=$T/bin:$PATH bash -e guide.sh > guide.log 2>&1 || fail "the guide"
must grep -E 'modified +configmap/settings +kubectl-patch +data.colour' guide.log
must grep -E '^ +colour: red' guide.log
must grep 'no volume contents' guide.log
must says '^red 1$' k get -n shop configmap/settings deployment/web -o 'jsonpath={.items[0].data.colour} {.items[1].status.readyReplicas}'
key=(--encryption-key-file backup.key) recording=(--from backups --encryption-key-file backup.key)
snapshot=(--from etcd.db --encryption-provider-config providers.yaml)
must fails_with 'another recorder' k backup run --to backups "${key[@]}"

step "the README, with the binary at hand"
install -D "$KUBECONFIG" reader/.kube/config
# The reader waits for two minutes. This waits only until the recorder has begun, and restores to that moment.
pause='until keelson backup status --from ~/demo --encryption-key-file ~/demo.key; do sleep 1; done; sleep 1; good=$(date -u +%FT%TZ)'
{ echo 'make() { :; }'; sed -n '/^## Undo/,/^```$/p' "$ROOT/README.md" | sed -e '1,/^```sh$/d; $d; s/--to 1m/--to $good/' -e "/the mistake/i $pause"; echo 'kill $!'; } > readme.sh
HOME=$T/reader PATH=$T/bin:$PATH timeout "$PATIENCE" bash -e readme.sh > readme.log 2>&1 || fail "the README"
must says '^red$' k get -n undo-demo configmap/settings -o 'jsonpath={.data.colour}'
[ "${2:-}" != guide ] || { passed; exit; }

step "a release, with a CRD that is new to the recorder"
mkdir -p chart/templates chart/crds
printf 'apiVersion: v2\nname: store\nversion: 1.0.0\n' > chart/Chart.yaml
cat > chart/crds/database.yaml <<END
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: databases.example.org}, spec: {group: example.org,
 scope: Namespaced, names: {kind: Database, plural: databases}, versions: [{name: v1, served: true, storage: true,
  additionalPrinterColumns: [{name: Size, type: integer, jsonPath: .size}], schema: {openAPIV3Schema: {type: object, properties: {size: {type: integer}}}}}]}}
END
cat > chart/templates/all.yaml <<END
apiVersion: example.org/v1
kind: Database
metadata: {name: db}
size: 3
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {colour: "{{ .Values.colour }}"}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec: {type: NodePort, ports: [{port: 80}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
END
must k create -f - <<< '{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce],
    persistentVolumeReclaimPolicy: Retain, nfs: {server: files.test, path: /}}}'
must helm install store chart -n store --create-namespace --set colour=red
in_store() { k "$@" -n store; }
uid() { in_store get "$1" -o 'jsonpath={.metadata.uid}'; }
must in_store create -f - <<END
{apiVersion: v1, kind: Secret, metadata: {name: db, ownerReferences: [{apiVersion: example.org/v1, kind: Database, name: db, uid: $(uid database/db)}]},
 stringData: {password: sesame}}
END
must in_store create job migration --image example.invalid/job
eventually says Running in_store get pods
must in_store patch "$(in_store get pods -o name)" --subresource status -p '{"status": {"phase": "Succeeded"}}'
eventually says Complete in_store get job migration
eventually says Bound in_store get pvc data
address=$(in_store get service db -o 'jsonpath={.spec.clusterIP} {.spec.ports[0].nodePort}')
good=$(moment)
must etcdctl snapshot save etcd.db

step "both are read without a cluster"
look() { KUBECONFIG=/nonexistent k "$@"; }
for source in "${recording[*]} --at $good" "${snapshot[*]}"; do
    read -ra from <<< "$source"
    must says '^db +3$' look get databases -n store "${from[@]}"
    must not grep Warning "$T/heard"
    must says '^c2VzYW1l$' look get secret db -n store -o 'jsonpath={.data.password}' "${from[@]}"
    must says '^store +settings +1' look get configmaps -A -l app.kubernetes.io/managed-by=Helm "${from[@]}"
done
must says 'secrets: encrypted at rest: give --encryption-provider-config' look get deployments -A --from etcd.db
must fails_with 'is encrypted: give its key' look get pods --from backups
must fails_with 'does not have .* It has' look get pods "${recording[@]}" --at 1d
must fails_with 'single snapshot' look get pods "${snapshot[@]}" --at 1m
must fails_with 'read-only' look get --raw /api/v1/namespaces/shop/pods/a/log "${recording[@]}"

for source in "${recording[*]} --to $good" "${snapshot[*]}"; do
    step "restore $source"
    read -ra from <<< "$source"
    must helm upgrade store chart -n store --set colour=blue
    must k delete crd/databases.example.org namespace/store
    must in_store restore "${from[@]}" --yes
    cat "$T/said"
    must says '^red$' in_store get configmap settings -o 'jsonpath={.data.colour}'
    must says "^c2VzYW1l $(uid database/db)$" in_store get secret db -o 'jsonpath={.data.password} {.metadata.ownerReferences[0].uid}'
    must says "^$address$" in_store get service db -o 'jsonpath={.spec.clusterIP} {.spec.ports[0].nodePort}'
    must says Complete in_store get job migration
    must says '^Succeeded$' in_store get pods -o 'jsonpath={.items[*].status.phase}'
    eventually says '^data +Bound +disk' in_store get pvc data
    must says '^Plan: 0 to create, 0 to change,' in_store restore "${from[@]}" --dry-run
done

step "snapshot apply writes into etcd"
apply=(snapshot apply etcd.db -n store --endpoints http://127.0.0.1:2379)
must k delete crd/databases.example.org namespace/store
must fails_with 'needs its API' k "${apply[@]}" --to-namespace copy
must k "${apply[@]}"
eventually says '^db +3$' in_store get databases
must says '^red$' in_store get configmap settings -o 'jsonpath={.data.colour}'
must says "^c2VzYW1l $(uid database/db)$" in_store get secret db -o 'jsonpath={.data.password} {.metadata.ownerReferences[0].uid}'
must says "^$address$" in_store get service db -o 'jsonpath={.spec.clusterIP} {.spec.ports[0].nodePort}'
must in_store label service db edited=yes
must says 'Plan: 0 to create, 1 to change,' k "${apply[@]}" services/db --dry-run

step "an upgrade is undone, and what was created since is pruned"
must helm upgrade store chart -n store --set colour=green
must in_store create configmap later
must says 'To undo this, run: keelson restore --undo backups/restore-points/' in_store restore "${recording[@]}" --to "$good" --prune --yes
must fails_with NotFound in_store get configmap later
must says 'colour: red' helm get values store -n store
must helm upgrade store chart -n store --set colour=white
eventually says '^[+~-] configmaps store/settings' k snapshot diff backups --to-time "$good" "${key[@]}"
must k snapshot verify backups "${key[@]}"
passed
