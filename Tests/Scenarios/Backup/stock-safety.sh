# An installed recorder does no harm when its work is disturbed. A command that waits for a stalled bucket or CSI driver names it, and
# the work resumes with it. A recorder and a restore ask a volume for its state, and guess nothing from a name or a mark.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-volume-helpers.sh"
stock_with_disks

step "the bucket does not answer during the installation"
must kill -STOP "$SEAWEEDFS"
with_s3 must fails_with 'keeps failing: .*(s3://bucket|10\.9\.9\.9)' k backup install --to s3://bucket/safety
cp "$T/said" "$T/install.log"
must grep -E '^Waiting: .*(s3://bucket|10\.9\.9\.9)' "$T/install.log"
must kill -CONT "$SEAWEEDFS"
must k backup install

step "the CSI driver does not finish a snapshot"
restricted slow
stateful slow localhost/hello:1 'exec sleep 9999'
must k volume backup data-app-0 -n slow
must kill -STOP $DRIVER
k volume backup data-app-0 -n slow > "$T/backup.log" 2>&1 &
eventually grep VolumeSnapshot "$T/backup.log"
must says VolumeSnapshot k volume list -n slow
must kill -CONT $DRIVER
must wait $!
must grep 'from a snapshot$' "$T/backup.log"
eventually is_clean

step "a pod that starts while the backup waits for its worker gets its hooks"
must k annotate pvc data-app-0 -n slow backup.keelson.dev/snapshot=false
must k scale statefulset app -n slow --replicas 0
eventually not says app-0 k get pods -n slow
# The worker tolerates taints, so it is the scheduler that holds it back.
must pkill -STOP --exact kube-scheduler
k volume backup data-app-0 -n slow > "$T/backup.log" 2>&1 &
eventually says keelson-backup k get pods -n slow
must k patch statefulset app -n slow -p '{"spec": {"replicas": 1, "template": {"spec": {"nodeName": "'"$(field nodes '.items[0].metadata.name')"'"},
    "metadata": {"annotations": {"backup.keelson.dev/pre-command": "touch /data/flushed"}}}}}'
running slow
must pkill -CONT --exact kube-scheduler
must wait $!
must says 'between hooks$' cat "$T/backup.log"
must k exec app-0 -n slow -- test -e /data/flushed

step "the bucket stops answering later"
eventually k backup status
must kill -STOP "$SEAWEEDFS"
must k create configmap during -n slow
eventually fails_with 's3://bucket|10\.9\.9\.9' k backup status
must kill -CONT "$SEAWEEDFS"
eventually k backup status
eventually says during k history -n slow
must k delete namespace slow

step "an application with hooks and a retained volume"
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

step "Ctrl-C takes the scale-down back"
must k annotate pvc data-app-0 -n shop backup.keelson.dev/snapshot=false
must inside 'echo live > rows'
"$KEELSON" restore -n shop --to "$early" --yes --overwrite-volumes > "$T/aborted.log" 2>&1 &
eventually says '^0$' k get statefulset app -n shop -o 'jsonpath={.spec.replicas}'
kill -INT $!
wait $! && fail "an interrupted restore has succeeded"
must says '^1$' k get statefulset app -n shop -o 'jsonpath={.spec.replicas}'
eventually not says Terminating k get pods -n shop
running shop

step "what release 5a81f3e4 has left in flight is taken back, and gives no data away"
must inside 'touch locked'
must k annotate pv "$volume" "backup.keelson.dev/hooks-pending=$(k get pod app-0 -n shop -o 'jsonpath={.metadata.uid}')"
note backup.keelson.dev/filling=true
must restore
must not says filling k get pvc -n shop -o 'jsonpath={..annotations}'
must says '^live$' inside 'cat rows'
eventually inside 'test ! -e locked'

step "what is written after the restore point is saved too"
must k annotate pod app-0 -n shop --overwrite 'backup.keelson.dev/post-command=rm /data/locked; echo late > /data/late'
must restore --overwrite-volumes
undo=$(sed -n 's/^To undo this, run: keelson //p' "$T/said")
eventually says '^old$' inside 'cat rows'
must k $undo --yes
eventually says '^live$' inside 'cat rows'
eventually says '^late$' inside 'cat late'

step "a retained volume keeps its data, and gets its backup if it has none"
must k delete statefulset/app pvc/data-app-0 -n shop
must says 'has its data' restore
must says '^live$' inside 'cat rows'
must k delete statefulset/app pvc/data-app-0 -n shop
must find "$DISKS/$volume" -mindepth 1 -delete
must restore
must says '^old$' inside 'cat rows'

step "what no pod of the namespace can read is read on the node, if the administrator allows it"
must k backup install --kubelet-dir "$(echo "$T"/stock/*/kubelet)"
install -m 600 -o 7 /dev/null "$DISKS/$volume/other"
install -m 600 -o 8 /dev/null "$DISKS/$volume/third"
note backup.keelson.dev/snapshot=false
must k volume backup data-app-0 -n shop
MODE=ReadWriteOncePod stateful default localhost/hello:1 'echo 1234 > /data/rows; exec sleep 9999'
must k annotate pvc data-app-0 backup.keelson.dev/snapshot=false
must says 'backed up 5 B' k volume backup data-app-0
eventually is_clean

step "a user's claim may be named like a clone"
must k create -n shop -f - <<< '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: keelson-backup-store},
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}'
must says keelson-backup-store k backup status -n shop
passed
