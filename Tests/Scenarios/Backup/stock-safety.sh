# A recorder and a restore ask a volume for its state, and guess nothing from a name or a mark.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-volume-helpers.sh"
stock_with_disks
with_s3 must k backup install --to s3://bucket/safety
restricted shop
stateful shop localhost/hello:1 'exec sleep 9999' 'backup.keelson.dev/pre-command: "touch /data/locked", backup.keelson.dev/post-command: "rm /data/locked"'
inside() { k exec -n shop app-0 -- sh -ec "cd /data; $1"; }
note() { must k annotate pvc data-app-0 -n shop --overwrite "$1"; }
volume=$(volume_of shop)
must k patch pv "$volume" -p '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}'
must inside 'echo old > rows'

step "a snapshot that fails is replaced by reading in place"
note velero.io/csi-volumesnapshot-class=broken
must says 'between hooks; its VolumeSnapshot failed: no backup target' k volume backup data-app-0 -n shop
must inside 'test ! -e locked'
note velero.io/csi-volumesnapshot-class-
eventually is_clean
early=$(now)
restore() { k restore -n shop --to "$early" --yes "$@"; }

step "the mark of an aborted restore does not give live data away"
must inside 'echo live > rows'
note backup.keelson.dev/filling=claimed
must restore
must not says filling k get pvc -n shop -o 'jsonpath={..annotations}'
note backup.keelson.dev/filling=writing
must fails_with 'pod app-0 has started on it.*--overwrite-volumes' restore
must says '^live$' inside 'cat rows'
must restore --overwrite-volumes
undo=$(sed -n 's/^To undo this, run: keelson //p' "$T/said")
eventually says '^old$' inside 'cat rows'
must k $undo --yes
eventually says '^live$' inside 'cat rows'

step "a retained volume keeps its data, and gets its backup if it has none"
must k delete statefulset/app pvc/data-app-0 -n shop
must says 'has its data' restore
must says '^live$' inside 'cat rows'
must k delete statefulset/app pvc/data-app-0 -n shop
must find "$DISKS/$volume" -mindepth 1 -delete
must restore
must says '^old$' inside 'cat rows'

step "a user's claim may be named like a clone"
must k create -n shop -f - <<< '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: keelson-backup-store},
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}'
must says keelson-backup-store k backup status -n shop
passed
