# recorder-in-flight.sh KEELSON RELEASED: the recorder of a released program is upgraded while its hook has locked an application.
. "$(dirname "$0")/../Harness/harness.sh"
new=$KEELSON
KEELSON=$(readlink -f "$2")
# This comes first, because a backup is due a minute after the restore, and would remove the restored lock.
COMPRESSION=1 must python3 -B "$ROOT/Sources/Tools/Packaging/archive.py" "$new" "$T/new"
. "$SCENARIOS/Backup/stock-volume-helpers.sh"
stock_with_disks
with_s3 must k backup install --to s3://bucket/files --groups system:authenticated
restricted files
stateful files localhost/hello:1 'exec sleep 9999' 'backup.keelson.dev/timeout-seconds: "600", backup.keelson.dev/post-command: "rm /data/locked",
    backup.keelson.dev/pre-command: "set -C; echo > /data/locked || exit 1; while [ -e /data/hold ]; do sleep 1; done"'
inside() { k exec -n files app-0 -- sh -ec "cd /data; $1"; }
must k annotate pvc data-app-0 -n files backup.keelson.dev/snapshot=false
must inside 'echo one > rows'
must k volume backup data-app-0 -n files
early=$(now)
must inside 'echo two > rows'
must k restore -n files --to "$early" --overwrite-volumes --yes
read -ra undo < <(sed -n 's/^To undo this, run: keelson //p' "$T/said")
running files

step "the upgrade, in which the old recorder is killed between the hooks"
must inside 'rm locked; touch hold'
k volume backup data-app-0 -n files > "$T/backup.log" 2>&1 & backup=$!
eventually inside 'test -e locked'
old=$(recorder_pid)
KEELSON=$new
must k image import --data-dir "$DATA" "$T"/new/keelson-*.oci.tar
must k backup install --timeout 0
eventually says Terminating k get pods -n keelson-recorder
kill -9 "$old"
must inside 'rm hold'
# The pre hook fails on a lock that was left behind.
wait $backup || fail "the backup has not gone on"
must inside 'test ! -e locked'
must says system:authenticated k get rolebindings -n keelson-recorder -o yaml

step "the released restore point and backups"
must k "${undo[@]}" --yes
eventually says '^two$' inside 'cat rows'
eventually is_clean
passed
