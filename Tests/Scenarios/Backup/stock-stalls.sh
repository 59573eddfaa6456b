# A command that waits for a stalled bucket or CSI driver names it, and the work resumes with it.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-volume-helpers.sh"
stock_with_disks

step "the bucket does not answer during the installation"
must kill -STOP "$SEAWEEDFS"
with_s3 must fails_with 'keeps failing: .*(s3://bucket|10\.9\.9\.9)' k backup install --to s3://bucket/stalls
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
must k taint nodes "$(field nodes '.items[0].metadata.name')" closed:NoSchedule
k volume backup data-app-0 -n slow > "$T/backup.log" 2>&1 &
eventually says keelson-backup k get pods -n slow
must k patch statefulset app -n slow -p '{"spec": {"replicas": 1, "template": {"spec": {"tolerations": [{"key": "closed"}]},
    "metadata": {"annotations": {"backup.keelson.dev/pre-command": "touch /data/flushed"}}}}}'
running slow
must k taint nodes "$(field nodes '.items[0].metadata.name')" closed-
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
passed
