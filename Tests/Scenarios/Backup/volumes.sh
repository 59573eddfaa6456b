# A tenant's volume on an agent is backed up, deleted, brought back, copied and moved to the server.
# Then a copy of the cluster runs beside it.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
# Without this hierarchy of cgroup v1, pods are frozen as on a machine that has only v2.
! mountpoint -q /sys/fs/cgroup/freezer || umount /sys/fs/cgroup/freezer
# While /run/no-chown exists, the storage seems to refuse owners.
mkdir /run/bin
printf '#!/bin/sh\n[ ! -e /run/no-chown ] || exec %s --bounding-set -chown %s "$@"\nexec %s "$@"\n' \
    "$(command -v setpriv)" "$(command -v restic)" "$(command -v restic)" > /run/bin/restic
chmod +x /run/bin/restic
PATH=/run/bin:$PATH
cluster
import_hello
mkdir "$T/backups"
policy "$T/backups"
tenant shop
must k patch node s1 -p '{"spec": {"unschedulable": true}}'
# Two files are written in turn, so a copy that is not of one instant has them apart.
as_tenant shop application shop localhost/hello:1 /data \
    'cd /data; while :; do [ -e go ] && echo >> a && echo >> z; usleep 2000; done'
must k patch node s1 -p '{"spec": {"unschedulable": false}}'
original=$(directory_of shop)
( cd "$original" && mkdir -m 2750 m && head -c 3000000 /dev/urandom > m/secret-name && ln m/secret-name m/hard && ln -s /etc m/link \
    && mkfifo m/fifo && truncate -s 20M m/sparse m/$'\xe9' && echo end >> m/sparse && chown -hR 70:71 m && chmod 4711 m/hard && chmod 1777 . && touch go )
listing() { ( cd "$1" && stat -c '%a %u' . && find m -printf '%p %y %m %U:%G %n %l %T@\n' | sort && cksum m/hard m/sparse ); }
listing "$original" > "$T/listing"
is_restored() {
    must diff "$T/listing" <(listing "$1")
    must test "$(du -k "$1/m/sparse" | cut -f1)" -lt 1024 -a "$(du -k "$1/m/"$'\xe9' | cut -f1)" = 0
}

step "backup"
must k annotate -n shop pod/app-0 'backup.keelson.dev/pre-command=touch /data/before' \
    'backup.keelson.dev/post-command=["mv", "/data/before", "/data/after"]'
# The link keeps the freezer's journal, which names what was frozen.
mkdir -p "$T/a1/node/restic" && touch "$T/frozen" && ln "$T/frozen" "$T/a1/node/restic/frozen-$(volume_of shop)"
as_tenant shop must says 'backed up .*frozen for' k volume backup data-app-0
must grep '/cgroup.freeze$' "$T/frozen"
must test -e "$original/after"
as_tenant shop must says '^data-app-0 +a1 +[0-9a-z]+ ago' k volume list
must not grep -rqE 'secret-name|shop' "$T/backups/volumes"
must k snapshot save "$T/saved"
apply() { k snapshot apply "$T/saved" -n shop "$@"; }

step "a deleted namespace comes back as of its deletion"
echo later > "$original/later"
must k delete namespace shop
eventually test ! -e "$original"
eventually says 'as of its deletion' apply --dry-run
must not says kept-volumes k get nodes -o json
must apply
running shop
must says later k exec -n shop app-0 -- cat /data/later

step "a copy has the backup"
must says 'restored from the backup' apply --to-namespace copy
running copy
copy=$(directory_of copy)
is_restored "$copy"
must test -e "$copy/before" -a ! -e "$copy/later"
rm "$copy/go"
in_step() { local apart=$(($(stat -c %s "$1/a") - $(stat -c %s "$1/z"))); [ $apart = 0 ] || [ $apart = 1 ]; }
eventually in_step "$copy"

step "a deleted pod without a controller starts on the overwritten data"
must k create namespace solo
must k apply -n solo -f - <<END
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: solo}, spec: {terminationGracePeriodSeconds: 0, volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
 containers: [{name: c, image: "localhost/hello:1", command: [sh, -c, 'cp /data/rows /data/at-start; exec sleep 9999'], volumeMounts: [{name: data, mountPath: /data}]}]}}
END
eventually k exec -n solo solo -- sh -c 'echo good > /data/rows'
must k volume backup data -n solo
good=$(newest)
must k exec -n solo solo -- sh -c 'echo bad > /data/rows'
must k delete pod solo -n solo
must k restore -n solo --to "$good" --overwrite-volumes --yes
eventually says '^good$' k exec -n solo solo -- cat /data/at-start
must k delete namespace solo

step "the claims of one pod are saved at one instant, and come back together"
must k create namespace pair
must k apply -n pair -f - <<'END'
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: app}, spec: {selector: {matchLabels: {app: app}},
 template: {metadata: {labels: {app: app}, annotations: {backup.keelson.dev/pre-command: 'echo >> /data/hooks'}}, spec: {terminationGracePeriodSeconds: 0,
  containers: [{name: c, image: "localhost/hello:1", volumeMounts: [{name: data, mountPath: /data}, {name: log, mountPath: /log}],
   command: [sh, -c, 'touch /log/a /data/z; echo $(($(wc -c < /log/a) - $(wc -c < /data/z))) >> /log/ahead; : > /log/a; : > /data/z;
    while :; do echo >> /log/a; echo >> /data/z; usleep 2000; done']}]}},
 volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}},
  {metadata: {name: log}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}
END
running pair
echo mine > "$(directory_of pair)/owned" && chown 70 "$(directory_of pair)/owned"
must says 'at one instant with data-app-0' k volume backup log-app-0 -n pair
must says '^1$' k exec -n pair app-0 -- sh -c 'wc -l < /data/hooks'
saved=$(newest)
must k restore -n pair --to "$saved" --overwrite-volumes --yes
running pair
eventually says '^0,[01],$' k exec -n pair app-0 -- sh -c 'tr "\n" , < /log/ahead'

step "a restore keeps its data if owners are refused"
touch /run/no-chown
owned=$(directory_of pair)/owned
must rm "$owned"
must says 'storage refused the owner' k restore pvc/data-app-0 -n pair --to "$saved" --path owned --yes
must says 'storage refused the owner' k restore pvc/data-app-0 -n pair --to "$saved" --overwrite-volumes --yes
must says '^mine$' cat "$owned"
rm /run/no-chown
must k delete namespace pair

step "neither a tenant nor an agent reaches other data"
as_tenant shop must fails_with Forbidden k volume list -n default
as_tenant shop must fails_with Forbidden k volume move data-app-0
as_tenant shop must k apply -f - <<END
{apiVersion: v1, kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}},
 metadata: {name: other, annotations: {volume.kubernetes.io/selected-node: a1,
   backup.keelson.dev/restore-source: copy/data-app-0/$(k get pvc data-app-0 -n copy -o 'jsonpath={.metadata.uid}')}}}
END
as_tenant shop eventually says 'other .*names another namespace' k volume list
must says 'persistentvolumeclaim/other in shop: restore failed' k status
as_tenant shop must fails_with 'was not changed.*--overwrite-volumes' k volume restore data-app-0
for field in certificate key; do
    python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' $field < "$T/a1/agent.json" > "$T/agent.$field"
done
as_agent() { curl -s --cacert "$T/s1/pki/ca.crt" --cert "$T/agent.certificate" --key "$T/agent.key" "https://10.9.0.1:6443$1"; }
route=/keelson/v1/volumes/node/$(volume_of shop)
must says '"size"' as_agent "$route/own/keys"
must says 'not a file of a restic repository' as_agent "$route/own/keys/..%2F..%2Fclaims"

step "a move loses nothing"
must k patch node s1 -p '{"spec": {"taints": [{"key": "dedicated", "effect": "NoSchedule"}]}}'
must fails_with 'pod app-0 cannot run on node s1: .*untolerated taint' k volume move data-app-0 -n shop
must k patch node s1 -p '{"spec": {"taints": null}}'
must says 'restored from the backup' k volume move data-app-0 -n shop
eventually says '^s1$' node_of shop
running shop
is_restored "$(directory_of shop)"
must says later k exec -n shop app-0 -- cat /data/later
eventually test ! -e "$original"
must says 'nodeAffinity is not restored' k snapshot apply "$T/saved" "persistentvolumes/$(volume_of shop)" --dry-run
must says 'only its node' as_agent "$route/own/keys"

step "a copy of the cluster reads the original's backups, changes none, and does not reach its nodes"
must k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: outside}, spec: {nodeName: a1, containers: [{name: c, image: "localhost/hello:1"}]}}
END
eventually k exec outside -- true
must k delete namespace copy
must k scale statefulset app -n shop --replicas=0
eventually fails_with NotFound k get pod app-0 -n shop
must k annotate namespace shop backup.keelson.dev/enabled=false
must k snapshot save "$T/backups/latest"
volume=$(volume_of shop)
originals() { find "$T/backups/volumes" -name restored -prune -o -type f -exec cksum {} + | sort; }
originals > "$T/originals"
plug clone 0 9
start clone server --restore-from "$T/backups/latest" --node-name s1 --runtime containerd --api-listen 10.9.0.9:6443
in_clone() { KUBECONFIG=$T/clone/kubeconfig k "$@"; }
must fails_with 'a1" has not connected' in_clone exec outside -- true
must fails_with 'a1" has not connected' in_clone get --raw /api/v1/namespaces/default/pods/outside:8080/proxy/
eventually test -e "$T/clone/node/volumes/$volume/later"
eventually in_clone volume backup data-app-0 -n shop
must diff "$T/originals" <(originals)
must not says "$(field node/a1 .spec.podCIDR)" on clone ip route

step "verify names a damaged volume backup"
must says 'volumes: [0-9]+ files good' k snapshot verify "$T/backups" --encryption-key-file "$T/key"
pack=$(find "$T/backups/volumes/restored" -path '*/data/*' -type f | head -1)
echo >> "$pack"
must fails_with "${pack##*/} is damaged.* claim shop/data-app-0" k snapshot verify "$T/backups" --encryption-key-file "$T/key"
passed
