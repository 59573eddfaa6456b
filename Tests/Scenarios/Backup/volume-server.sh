# Without a bucket, volumes are backed up and restored through each of three servers, whichever leads and whichever is lost.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
cluster s1 -- --default-backup-dir "$T/backups-1"
must k create configmap early
eventually k backup now alone
must k delete configmap early
for n in 2 3; do plug s$n 0 $n; start s$n $(invitation server) --default-backup-dir "$T/backups-$n"; done
eventually ready_nodes 3
import_hello
tenant shop
for n in 1 3; do must k cordon s$n; done
application shop localhost/hello:1 /data 'exec sleep 9999'
export KUBECONFIG=$T/s2/kubeconfig
write() { eventually k exec -n shop app-0 -- sh -c "echo $1 > /data/rows"; }
holds() { eventually says "^$1$" k exec -n shop app-0 -- cat /data/rows; }

step "each server takes, lists and restores the same backup"
write first
must k backup now first
for n in 1 2 3; do must says '^first .* complete$' at 10.9.0.$n backup list; done
must test -d "$T/backups-1/volumes" -a ! -e "$T/backups-2/volumes"
write spoiled
as_tenant shop must at 10.9.0.3 restore -n shop --to first --overwrite-volumes --yes
holds first
as_tenant shop must fails_with Forbidden at 10.9.0.3 volume move data-app-0
must k delete namespace shop
must k restore -n shop --to first --yes
holds first
must k backup verify --test-restore
must etcdctl --endpoints "unix://$T/s1/store.sock" compact "$(newest | tr -d r)"
must k restore configmap/early --to alone --yes
must k get configmap early

step "the drill passes, and another server's directory does not claim the volumes"
must k patch backuppolicy default --type merge -p '{"spec": {"interval": "5s", "drill": {"interval": "2s"}}}'
eventually says 'its backups are on server s1' k backup list --from "$T/backups-2"
stop s1; start s1 server --api-listen 10.9.0.1:6443 --runtime containerd --default-backup-dir "$T/backups-1"
drilled=$(field backuppolicy/default .status.lastDrill.time)
has_drilled() { [ "$(field backuppolicy/default .status.lastDrill.time)" != "$drilled" ]; }
eventually has_drilled
must says '^true$' field backuppolicy/default .status.lastDrill.passed
must k patch backuppolicy default --type merge -p '{"spec": {"interval": "1h", "drill": {"enabled": false}}}'

step "without the first server a backup fails, and says why"
stop s1 -KILL
rm -rf "$T/backups-1"
write second
eventually fails_with 'on server s1, which does not respond' k volume backup data-app-0 -n shop
must fails_with 'server s1: unreachable' k status
must fails_with 'on server s1, which does not respond' k backup now without

step "once it is removed, the next has the backups"
eventually k node remove s1
must k backup now second
write spoiled
must at 10.9.0.3 restore -n shop --to second --overwrite-volumes --yes
holds second
must test -d "$T/backups-2/volumes"
passed
