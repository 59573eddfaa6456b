# A rehearsal beside a running cluster has its workloads and their data, and reaches nothing of it.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
cluster
mkdir "$T/backups" /run/data /run/backups
policy "$T/backups" 'continuous: true'
must k create namespace shop
must k patch node s1 -p '{"spec": {"unschedulable": true}}'
application shop host /run/data 'sleep 10000'
echo production > "$(directory_of shop)/rows"
must k volume backup data-app-0 -n shop
pod() { echo "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {$2, containers: [{name: c, image: host, command: [sleep, '10000']}]}}"; }
must k apply -f - <<END
$(pod pinned 'nodeName: a1')
---
$(pod outside 'nodeName: a1, hostNetwork: true')
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: share},
 spec: {storageClassName: nfs, accessModes: [ReadWriteMany], capacity: {storage: 1Mi}, nfs: {server: 10.9.1.1, path: /share}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: share},
 spec: {storageClassName: nfs, volumeName: share, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Mi}}}}
END
must k create cronjob invoices --image host --schedule '0 0 1 1 *' -- true
must k create clusterrolebinding default --clusterrole view --serviceaccount default:default
must k create configmap last
eventually k snapshot apply "$T/backups" configmaps/last --dry-run --encryption-key-file "$T/key"
uid=$(k get pod app-0 -n shop -o 'jsonpath={.metadata.uid}')

step "the rehearsal comes up"
plug copy 2 1
must nft -f - <<< 'table ip watch { chain c { type filter hook forward priority 0; ip saddr 10.9.2.1 counter; }; }'
must mount --bind -o ro "$T/backups" /run/backups
restore=(server --restore-from /run/backups --encryption-key-file "$T/key" --runtime containerd --api-listen 10.9.2.1:6443)
copy() { KUBECONFIG=$T/copy/kubeconfig k "$@"; }
refused 'needs --restore-from' copy server --rehearsal
refused 'writes no backups' copy "${restore[@]}" --rehearsal --backup-dir "$T/backups"
start copy "${restore[@]}" --rehearsal
eventually says '^production$' copy exec -n shop app-0 -- cat /run/data/rows
eventually copy exec pinned -- true
must says '^node/copy$' copy get nodes -o name
must says '^true$' copy get cronjob invoices -o 'jsonpath={.spec.suspend}'
must says 'This cluster is a rehearsal' copy status
must not says 'backup.*(overdue|failed)|not joined' copy status
must fails_with 'takes no backups' copy volume backup data-app-0 -n shop
must fails_with 'no other machine can join' copy token create --role agent

step "it reaches nothing"
must says '^keelson.dev/rehearsal$' copy get pod outside -o 'jsonpath={.spec.schedulingGates[0].name}{.spec.nodeName}'
must fails_with NotFound copy get pv share
must fails_with 'rehearsal.*hostNetwork' copy create -f - <<< "$(pod a 'hostNetwork: true')"
must fails_with 'rehearsal.*NFS' copy create -f - <<< "$(pod a 'volumes: [{name: v, nfs: {server: 10.9.1.1, path: /share}}]')"
reach() { copy exec pinned -- curl -sSk --max-time 20 "https://$1/livez"; }
must fails_with 'Failed to connect' reach 10.9.0.1:6443
eventually says '^ok' reach "$(copy get service kubernetes -o 'jsonpath={.spec.clusterIP}')"

step "nor after a firewall's reload"
must on copy nft flush ruleset
eventually says '^ok' reach "$(copy get service kubernetes -o 'jsonpath={.spec.clusterIP}')"
eventually on copy nft list table inet keelson-rehearsal
must fails_with 'Failed to connect' reach 10.9.0.1:6443

step "neither's credentials open the other"
# certified MACHINE ADDRESS PATH CURL-FLAG...: a request with the administrator's certificate of that machine.
certified() {
    part() { awk "/client-$1-data/ {print \$2}" "$T/$2/kubeconfig" | base64 -d; }
    curl -sSk --cert <(part certificate "$1") --key <(part key "$1") "https://$2:6443/api/v1/namespaces/default/$3" "${@:4}"
}
token() {
    certified "$1" "$2" serviceaccounts/default/token -H 'Content-Type: application/json' -d '{"spec": {}}' | grep -oP '"token":"\K[^"]+'
}
with_token() { curl -sk -H "Authorization: Bearer $1" "https://$2:6443/api/v1/namespaces/default/configmaps/last"; }
original=$(token s1 10.9.0.1) own=$(token copy 10.9.2.1)
must says ConfigMap with_token "$original" 10.9.0.1
must says ConfigMap with_token "$own" 10.9.2.1
must says Unauthorized with_token "$own" 10.9.0.1
must says Unauthorized with_token "$original" 10.9.2.1
must says 'Unauthorized|Forbidden|alert' certified copy 10.9.0.1 configmaps/last
must says 'Unauthorized|Forbidden|alert' certified s1 10.9.2.1 configmaps/last

step "everything in it is deleted"
must copy delete namespace shop
must copy delete pvc --all
must says 'packets 0 ' nft list table ip watch
must says '^production$' k exec -n shop app-0 -- cat /run/data/rows
must says "^$uid$" k get pod app-0 -n shop -o 'jsonpath={.metadata.uid}'

step "it stays a rehearsal, and has egress when that is asked for"
stop copy
start copy server --runtime containerd --api-listen 10.9.2.1:6443 --rehearsal-egress
eventually says '^ok' reach 10.9.0.1:6443
must says 'This cluster is a rehearsal' copy status
must not grep -iE 'read-only|backup failed' "$T/copy.log"

step "a restore without the flag warns"
plug twin 2 2
start twin server --restore-from /run/backups --encryption-key-file "$T/key" --roles store,api
must k create configmap later
eventually grep 'the original cluster is still writing' "$T/twin.log"
passed
