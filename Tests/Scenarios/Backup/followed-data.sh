# The data of an application under a ManifestSet outlives a deleted namespace, an overwrite, and the loss of the server.
. "$(dirname "$0")/../Harness/machines.sh"
. "$HERE/volume-helpers.sh"
plug s1 0 1; plug a1 0 2; plug s2 0 3
mkdir "$T/manifests" /run/data
cat > "$T/manifests/shop.yaml" <<END
{apiVersion: v1, kind: Namespace, metadata: {name: shop}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: app, namespace: shop}, spec: {selector: {matchLabels: {app: app}},
 volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}],
 template: {metadata: {labels: {app: app}}, spec: {containers: [{name: c, image: host, volumeMounts: [{name: data, mountPath: /run/data}],
  command: [sh, -c, 'trap "cp /run/data/rows /run/data/at-exit; exit" TERM; sleep 9999 & wait']}]}}}}
END
start s1 server --api-listen 10.9.0.1:6443 --manifests "$T/manifests" --backup-dir "$T/backups" --backup-continuous \
    --oidc-issuer-url https://127.0.0.1:5556 --oidc-client-id team
write() { eventually k exec -n shop app-0 -- sh -c "echo $1 > /run/data/rows"; }
holds() { eventually says "^$1$" k exec -n shop app-0 -- cat "/run/data/${2:-rows}"; }
# obey FILE [FLAG...]: runs the last command that an output names.
obey() { local words; read -ra words < <(grep -oE 'keelson (volume recover|restore --undo) .*' "$1" | tail -1); must k "${words[@]:1}" "${@:2}"; }
recreate() { must k delete namespace shop --wait=false; eventually says 'data-app-0 in shop: .*keeps its earlier data' k status; }
volumes() { must k patch backuppolicy default --type merge -p "{\"spec\": {\"volumes\": $1}}"; }

step "restore reaches the data of a claim that the set has recreated, and what it replaces is one command away"
write first
running shop
good=$(newest)
recreate
write second
must k restore pvc/data-app-0 -n shop --to "$good" --overwrite-volumes --yes
cp "$T/said" "$T/restored"
holds first
obey "$T/restored"
holds second

step "that data does not expire, and the claim follows it to its node"
start a1 $(invitation agent)
must k cordon s1
recreate
cp "$T/heard" "$T/status"
running shop
volumes '{"keepDeleted": "1s"}'
eventually not says _replaced ls "$T/s1/node/volumes/.kept"
must k uncordon s1
obey "$T/status"
holds second
eventually not says 'earlier data' k volume list -n shop

step "an undo has what the application wrote as it stopped"
volumes '{"enabled": true}'
must k backup now monday
write third
must k restore -n shop --to monday --overwrite-volumes --yes
cp "$T/said" "$T/restored"
holds second
obey "$T/restored" --yes
holds third at-exit

step "missing volume backups are reported"
must k backup verify
rm -r "$T/backups/volumes"
must fails_with 'the last backup of claim shop/data-app-0 is missing' k backup verify --from "$T/backups"
must fails_with 'its last backup is missing' k backup verify
must says 'data-app-0 in shop: its last backup is missing' k status
must k volume backup data-app-0 -n shop
must fails_with 'the backup monday has lost the data of claim shop/data-app-0' k backup verify
must k backup prune monday
must fails_with 'have it listed as partial: keelson volume backup data-app-0' k backup verify
must k volume backup data-app-0 -n shop
must k backup verify

step "a blank machine is no edit of the settings or the manifests"
good=$(newest)
must k create configmap last
eventually says last k snapshot log "$T/backups"
stop s1 -KILL
mkdir "$T/new"
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: greeting}}' > "$T/new/greeting.yaml"
start s2 server --node-name s1 --roles store,api,controllers --api-listen 10.9.0.3:6443 --manifests "$T/new" --restore-from "$T/backups" --to "$good"
export KUBECONFIG=$T/s2/kubeconfig
eventually says 'restored to an earlier moment.*keelson sync resume manifests' k status
must k sync resume manifests --no-wait
eventually says "lacks 1 of the backup's files, such as shop.yaml" k status
mv "$T/new/greeting.yaml" "$T"
eventually diff -r "$T/manifests" "$T/new"
mv "$T/greeting.yaml" "$T/new"
eventually k get configmap greeting
must k get statefulset app -n shop
must says :5556 field clustersettings/default .spec
passed
