# A failed backup or restore gives one clear error and leaves nothing half done. Also the schedule, retention and kept directories.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
use_machines
mkdir -p "$T/backups" "$T/a1/node/volumes" /run/data
mount -t tmpfs -o size=800m tmpfs "$T/backups"
mount -t tmpfs -o size=400m tmpfs "$T/a1/node/volumes"
cluster
policy "$T/backups" 'retention: {count: 2}'
must k patch node s1 -p '{"spec": {"unschedulable": true}}'
application default host /run/data 'while :; do echo >> /run/data/ticks; sleep 0.1; done'
data=$(directory_of default)
head -c 60M /dev/urandom > "$data/file"
sum=$(cksum < "$data/file")
count() { k volume list data-app-0 2> /dev/null | tail -n +2 | wc -l; }
is_ticking() { local before; before=$(stat -c %s "$data/ticks"); eventually not says "^$before\$" stat -c %s "$data/ticks"; }
# one_error PATTERN COMMAND...: it fails, and with one line of error.
one_error() { must fails_with "^error: .*$1" "${@:2}"; must test "$(grep -ci '^error' "$T/heard")" = 1; }
# The agent's link is made slow, so that there is time to interrupt.
slow() { tc qdisc add dev to-a1 root tbf rate 8mbit burst 64k latency 1s; on a1 tc qdisc add dev eth0 root tbf rate 8mbit burst 64k latency 1s; }
fast() { tc qdisc del dev to-a1 root; on a1 tc qdisc del dev eth0 root; }
# kill_restic VERB: the processes are those of this scenario's PID namespace.
kill_restic() { until pid=$(pgrep -f "^[^ ]*/restic .* $1 .*--(host|target)"); do sleep 0.1; done; sleep 2; kill -9 "$pid"; }
is_untouched() {
    must test "$(cat "$data/marker")" = now
    must test "$(field pod/app-0 .metadata.uid)" = "$pod"
    must test -z "$(ls -A "$T/a1/node/volumes/.restoring")"
}
note_undo() { read -ra undo < <(sed -n 's/^To undo this, run: keelson //p' "$T/said"); }
is_undone() {
    must k "${undo[@]}" --yes
    running default
    must rm "$data/marker"
    # The disk has no room for the copy that the undo has replaced.
    rm -r "$(find "$T/a1/node/volumes/.kept" -maxdepth 1 -name '*_replaced' | sort | tail -1)"
}

step "an interrupted backup"
must slow
kill_restic backup &
one_error 'restic backup was interrupted' k volume backup data-app-0
must fast
must test "$(count)" = 0
must says 'data-app-0 in default: backup failed' k status
must k volume backup data-app-0
must says 'data-app-0 .* ok$' k volume list
echo now > "$data/marker"
pod=$(field pod/app-0 .metadata.uid)

step "an interrupted restore"
must slow
kill_restic restore &
one_error 'restic restore was interrupted' k volume restore data-app-0 --overwrite
must fast
is_untouched
# Its restore point has the data that was to be replaced, and is not "the last backup".
must test "$(count)" = 2
first=$(k volume list data-app-0 | awk 'NR == 2 {print $1}')
must says "$first" k volume restore data-app-0 --overwrite --dry-run

step "a wrong key"
openssl rand -base64 32 > "$T/other-key"
use_key "$T/other-key"
one_error 'wrong encryption key' k volume restore data-app-0 --overwrite
one_error 'wrong encryption key' k volume backup data-app-0
is_untouched
cat "$T/other-key" "$T/key" > "$T/both-keys"
use_key "$T/both-keys"
must k volume backup data-app-0
use_key "$T/other-key"
must k volume restore data-app-0 --dry-run

step "a full disk, on the node and at the location"
must mount -o remount,size=100m "$T/a1/node/volumes"
one_error "no space left on the node's disk" k volume restore data-app-0 --overwrite
must mount -o remount,size=400m "$T/a1/node/volumes"
is_untouched
# The interrupted backup may have left data there.
must mount -o "remount,size=$(($(du -sm "$T/backups" | cut -f1) + 10))m" "$T/backups"
head -c 30M /dev/urandom > "$data/more"
one_error '[Nn]o space left' k volume backup data-app-0
must mount -o remount,size=800m "$T/backups"
must test "$(count)" = 4
rm "$data/more"

step "a command that fails, and a freeze that lasts too long"
must k annotate pod/app-0 'backup.keelson.dev/pre-command=echo locked >&2; exit 7' 'backup.keelson.dev/post-command=touch /run/data/unlocked'
one_error 'pre-command of pod app-0 failed: exit code 7: "locked"' k volume backup data-app-0
must test -e "$data/unlocked"
one_error 'nothing was changed.*pre-command.*--allow-data-loss' k volume restore data-app-0 --overwrite
must k snapshot save "$T/early"
must fails_with 'nothing was changed.*pre-command.*--allow-data-loss' k snapshot apply "$T/early" -n default --overwrite-volumes
is_untouched
must k annotate --overwrite pod/app-0 'backup.keelson.dev/pre-command=head -c 100M /dev/urandom > /run/data/more' \
    backup.keelson.dev/timeout-seconds=10
must slow
one_error 'within the 10s that its pods may be frozen' k volume backup data-app-0
is_ticking

step "an agent that is killed leaves no pod frozen, and runs the post hook when it is back"
rm "$data/more"
must k annotate pod/app-0 backup.keelson.dev/timeout-seconds-
k volume backup data-app-0 > "$T/resumed" 2>&1 &
command=$!
eventually test -s "$T/a1/node/restic/frozen-$(volume_of default)"
stop a1 -KILL
is_ticking
eventually not pgrep -x restic
must fast
must k annotate --overwrite pod/app-0 'backup.keelson.dev/pre-command=test -e /run/data/unlocked'
rm "$data/unlocked"
start a1 agent --runtime containerd
wait $command || must grep 'interrupted: node a1 is not ready' "$T/resumed"
eventually says 'data-app-0 .* ok$' k volume list
must k annotate pod/app-0 backup.keelson.dev/pre-command-
rm "$data/more"

step "a restore replaces the data only with the flag"
rm "$data/marker"
must k annotate pod/app-0 pre.hook.backup.velero.io/{command=false,on-error=Continue} backup.keelson.dev/post-command-
must says 'backed up .*; pre-command of pod app-0 failed' k volume backup data-app-0
must k annotate pod/app-0 pre.hook.backup.velero.io/{command,on-error}-
first=$(k volume list data-app-0 | awk 'END {print $1}')
echo now > "$data/marker"
one_error 'no backup at or before' k volume restore data-app-0 --to-time 30d
must says 'restored from' k volume restore data-app-0 --to-time "$first" --overwrite
note_undo
running default
must test ! -e "$data/marker" -a "$(cksum < "$data/file")" = "$sum"
must says now cat "$T"/a1/node/volumes/.kept/*_replaced/marker
is_ticking
is_undone

step "snapshot apply replaces it only with its flag"
must k volume backup data-app-0
must k snapshot save "$T/saved"
echo now > "$data/marker"
must says 'keeps its data on node a1' k snapshot apply "$T/saved" -n default
must says 'from the backup' k snapshot apply "$T/saved" -n default --overwrite-volumes --dry-run
must test -e "$data/marker"
must k snapshot apply "$T/saved" -n default --overwrite-volumes
note_undo
running default
must test ! -e "$data/marker" -a "$(cksum < "$data/file")" = "$sum"
is_undone

step "a lost directory waits for a restore"
must k scale statefulset app --replicas=0
eventually fails_with NotFound k get pod app-0
rm -r "$data"
must k scale statefulset app --replicas=1
eventually says 'its directory is missing' k get events
must k volume restore data-app-0
# The pod goes on writing while the directory is removed. Only a rename within its file system takes it away at once.
must mv "$data" "$T/a1/node/volumes/.lost-while-in-use"
eventually rm -rf "$T/a1/node/volumes/.lost-while-in-use"
must not says undo k volume restore data-app-0 --overwrite
running default
must test "$(cksum < "$data/file")" = "$sum"

step "the schedule, retention and opting out"
must k create namespace quiet
must k annotate namespace quiet backup.keelson.dev/enabled=false
application quiet host /run/data 'sleep 9999'
must k patch backuppolicy default --type merge -p '{"spec": {"interval": "10s"}}'
now=$(date -u +%FT%TZ)
# Three by the schedule, and those that undo the last three restores.
all_newer() { k volume list data-app-0 | awk -v now="$now" 'NR > 1 && $1 > now {n++} END {exit !(n == 3 && NR <= 7)}'; }
eventually all_newer
must says 'data-app-0 .*<none> .*opted out' k volume list -n quiet

step "kept directories go under disk pressure, and when their time is over"
must k delete namespace quiet
eventually says _deleted ls "$T/a1/node/volumes/.kept"
mkdir "$T/a1/node/volumes/pvc-stray"
eventually says '^pvc-stray +a1 +no PersistentVolume' k volume list -A
eventually says '^pvc-[-0-9a-f]+ +a1 +kept since' k volume list -A
fill() { head -c 400M /dev/zero >> "$T/a1/node/volumes/filler" 2> /dev/null; }
# The two replaced copies are the older ones, and each frees enough.
for left in 2 1; do
    fill
    eventually says "^$left\$" sh -c 'ls "$0" | wc -l' "$T/a1/node/volumes/.kept"
    must says _deleted ls "$T/a1/node/volumes/.kept"
done
fill
eventually not says . ls "$T/a1/node/volumes/.kept"
rm "$T/a1/node/volumes/filler"
must k delete statefulset/app pvc/data-app-0
eventually says _deleted ls "$T/a1/node/volumes/.kept"
must k patch backuppolicy default --type merge -p '{"spec": {"volumes": {"keepDeleted": "1s"}}}'
eventually not says . ls "$T/a1/node/volumes/.kept"
eventually not says . find "$T/backups/volumes" -type f
passed
