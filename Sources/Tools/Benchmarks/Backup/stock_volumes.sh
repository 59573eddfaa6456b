# Times the backup and the restore of 1 GiB on a stock Kubernetes, beside the image's restic alone: `stock_volumes.sh PATH/TO/keelson`, as root.
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/harness.sh"
. "$SCENARIOS/Backup/stock-volume-helpers.sh"
stock_with_disks
with_s3 must k backup install --to s3://bucket/bench
restricted bench
must k annotate namespace bench backup.keelson.dev/enabled=false
milliseconds() {
    sync -f "$T"
    local start=${EPOCHREALTIME/./}
    must "$@" >&2
    sync -f "$T"
    echo $(((${EPOCHREALTIME/./} - start) / 1000))
}
memory() { awk '/^VmRSS/ { print int($2 / 1024) }' "/proc/$(recorder_pid)/status"; }
# A backup's pod mounts a volume that is in use, and a restore's gets a new one.
new_start=$(milliseconds stateful bench localhost/hello:1 'exec sleep 9999') || exit
second_pod() {
    k get pod app-0 -n bench -o 'jsonpath={.spec}' | sed 's/.*/{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "second"}, "spec": &}/' | k create -n bench -f -
    k wait -n bench --for condition=Ready pod/second
}
start=$(milliseconds second_pod) || exit
must k delete pod second -n bench
must k annotate pvc data-app-0 -n bench backup.keelson.dev/snapshot=false
data=$DISKS/$(volume_of bench)
# Half of each file compresses.
for file in $(seq 64); do python3 -ISc 'import os; print(os.urandom(8 << 20).hex())' > "$data/$file"; done
idle=$(memory)
must tar -xf "$T"/dist/*.tar.gz --strip-components 1 --wildcards '*/lib/keelson'
plain() {
    RESTIC_PASSWORD=plain RESTIC_REPOSITORY=s3:http://10.9.9.9:8333/bucket/plain \
        with_s3 lib/keelson/ld.so --library-path lib/keelson lib/keelson/programs/restic/restic "$@"
}
plain_first() { plain init && plain backup "$data"; }
plain_backup=$(milliseconds plain_first) || exit
backup=$(milliseconds k volume backup data-app-0 -n bench) || exit
plain_restore=$(milliseconds plain restore latest --target "$T/restored") || exit
rm -r "$T/restored"
# A kubelet mounts a new volume only after its next status report, so such starts differ by up to 10 s.
k get pods -n bench-copy -l backup.keelson.dev/worker --watch --no-headers 2> /dev/null \
    | while read -r line; do echo "${EPOCHREALTIME/./} $line"; done > "$T/worker" &
restore=$(milliseconds k restore -n bench --to "$(now)" --to-namespace bench-copy --yes --no-wait) || exit
must diff -r "$data" "$DISKS/$(volume_of bench-copy)"
sleep 15

row() { awk -v n="$1" -v a="$2" -v b="$3" -v c="$4" 'BEGIN { printf "| %s | %.1f s | %.1f s | %.1f s | %.2f |\n", n, a / 1000, b / 1000, c / 1000, (a - c) / b }'; }
echo "| 1 GiB | Keelson | $(plain version | cut -d' ' -f1-2) | a pod's start | ratio without that (target 1.3) |"
echo "|---|---|---|---|---|"
row "first backup" "$backup" "$plain_backup" "$start"
row "restore of its namespace" "$restore" "$plain_restore" "$(awk 'NR == 1 { first = $1 } /Running/ { print ($1 - first) / 1000; exit }' "$T/worker")"
row "the same, with the start of another pod" "$restore" "$plain_restore" "$new_start"
echo "The idle recorder has $idle MiB resident, and $(memory) MiB after both (target 100)."
