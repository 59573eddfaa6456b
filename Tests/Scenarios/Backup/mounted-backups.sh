# An NFS claim that two nodes have mounted is backed up by one of them, and restored in place. As in nfs.sh, a stand-in for mount.nfs binds
# the directory.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
use_machines
mkdir /run/upper /run/work "$T/share" "$T/backups"
mount -t overlay overlay -o lowerdir=/usr/sbin,upperdir=/run/upper,workdir=/run/work /usr/sbin || fail "no overlay"
rm -f /usr/sbin/mount.nfs
printf '#!/bin/sh\nexec mount --bind "${1#*:}" "$2"\n' > /usr/sbin/mount.nfs
chmod 777 /usr/sbin/mount.nfs "$T/share"
cluster
import_hello
policy "$T/backups" 'continuous: true'
must k apply -f - <<END
{apiVersion: v1, kind: PersistentVolume, metadata: {name: share}, spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteMany],
 nfs: {server: files.test, path: $T/share}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: share},
 spec: {storageClassName: "", accessModes: [ReadWriteMany], resources: {requests: {storage: 1Mi}}}}
END
eventually fails_with 'no node has its volume mounted' k volume backup share
must k apply -f - <<END
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: app}, spec: {selector: {matchLabels: {app: app}}, template: {metadata: {labels: {app: app}},
 spec: {terminationGracePeriodSeconds: 0, volumes: [{name: data, persistentVolumeClaim: {claimName: share}}],
  containers: [{name: c, image: "localhost/hello:1", command: [sh, -c, 'cat /data/rows; sleep 10000'], volumeMounts: [{name: data, mountPath: /data}]}]}}}}
END
ready() { eventually says '^2$' field daemonset/app .status.numberReady; }
backup_node() { field pv/share '.metadata.annotations.backup\.keelson\.dev/node'; }
ready

step "a backup, and a restore that stops the pods of both nodes"
echo first > "$T/share/rows"
must says 'frozen' k volume backup share
must says 'pvc/share +[0-9a-z]+ ago' k backup status
echo second > "$T/share/rows"; touch "$T/share/later"
must fails_with 'give --overwrite-volumes' k volume restore share
must fails_with 'not tied to a node' k volume move share
must k volume restore share --overwrite
must test "$(ls -A "$T/share") $(cat "$T/share/rows")" = 'rows first'
eventually says '^first first$' sh -c "'$KEELSON' logs -l app=app | paste -sd ' '"
ready

step "the other node takes over"
for node in a1 s1; do
    must k patch daemonset app -p "{\"spec\": {\"template\": {\"spec\": {\"nodeSelector\": {\"kubernetes.io/hostname\": \"$node\"}}}}}"
    eventually says "^$node Running$" field pods '.items[*].spec.nodeName} {.items[*].status.phase'
    echo $node > "$T/share/rows"
    must k volume backup share
    must says "^$node$" backup_node
done

step "an install that was interrupted is not taken for data"
good=$(newest)
must k delete daemonset/app pvc/share
must k delete pv share
mkdir "$T/share/.keelson-install"; echo half > "$T/share/rows"
must k restore -n default --to "$good" --yes
must test "$(ls -A "$T/share") $(cat "$T/share/rows")" = 'rows s1'

step "the drill has restic read the repository"
eventually k snapshot drill "$T/backups" --encryption-key-file "$T/key"
passed
