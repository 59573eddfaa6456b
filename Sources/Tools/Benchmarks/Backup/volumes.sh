# Times a volume's backup and restore beside plain restic, both to SeaweedFS: `volumes.sh PATH/TO/keelson [MEGABYTES]`, as root.
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/harness.sh"
. "$ROOT/Tests/Scenarios/Backup/volume-helpers.sh"
megabytes=${2:-2000}
seaweedfs
openssl rand -base64 32 > "$T/key"
must with_s3 k up --backup-dir s3://bucket/keelson --encryption-key-file "$T/key"
mkdir /run/data
# A scheduled backup would leave nothing to the one that is timed.
must k annotate namespace default backup.keelson.dev/enabled=false
application default host /run/data 'sleep 99999'
data=$DATA/node/volumes/$(volume_of default)
# Each of a hundred files is 1 % of the data, and half of each compresses.
fill() { python3 -ISc "import os; print(os.urandom($megabytes * 5000).hex())" > "$data/$1"; }
for file in $(seq 100); do fill "$file"; done
# Of all processes of this PID namespace, SeaweedFS and the server included, and of those that have ended.
cpu() { cat /proc/[0-9]*/stat 2> /dev/null | awk -v hz="$(getconf CLK_TCK)" '{sub(/.*\) /, ""); n += $12 + $13 + $14 + $15} END {print int(n * 1000 / hz)}'; }
# milliseconds COMMAND...: elapsed and of CPU, with everything written that came before, and all that it wrote.
milliseconds() {
    sync -f "$T"
    local used start
    used=$(cpu) start=${EPOCHREALTIME/./}
    must "$@" >&2
    sync -f "$T"
    echo $(((${EPOCHREALTIME/./} - start) / 1000)) $(($(cpu) - used))
}
plain() { RESTIC_PASSWORD=plain RESTIC_REPOSITORY=s3:http://10.9.9.9:8333/bucket/plain with_s3 restic "$@"; }
plain_first() { plain init && plain backup "$data"; }

plain_backup=$(milliseconds plain_first) || exit
backup=$(milliseconds k volume backup data-app-0) || exit
# The pod's command runs after the first pass, so the change is all left for the freeze.
fill changed && mv "$data/changed" /run/changed
must k annotate pod/app-0 'backup.keelson.dev/pre-command=cat /run/changed > /run/data/1'
must k volume backup data-app-0
freeze=$(sed -n 's/.*frozen for \([0-9]*\) ms/\1/p' "$T/said")
plain_restore=$(milliseconds plain restore latest --target "$T/restored") || exit
rm -r "$T/restored"
must k scale statefulset app --replicas=0
eventually fails_with NotFound k get pod app-0
sum=$(cat "$data"/* | cksum)
rm -r "$data"
restore=$(milliseconds k volume restore data-app-0) || exit
must test "$(cat "$data"/* | cksum)" = "$sum"

row() { awk -v n="$1" -v a="$2" -v b="$3" -v goal="$4" 'BEGIN {printf "| %s | %.2f s | %.2f s | %.3f | %s |\n", n, a / 1000, b / 1000, a / b, goal}'; }
echo "| volume of $megabytes MB, $(restic version | cut -d' ' -f1-2) | Keelson | compared with | ratio | goal |"
echo "|---|---|---|---|---|"
row "first backup, beside plain restic" "${backup% *}" "${plain_backup% *}" 1.1
row "its CPU time" "${backup#* }" "${plain_backup#* }" ''
row "restore, beside plain restic" "${restore% *}" "${plain_restore% *}" 1.1
row "its CPU time" "${restore#* }" "${plain_restore#* }" ''
row "freeze for 1 % changed, beside the first backup" "$freeze" "${backup% *}" 0.05
