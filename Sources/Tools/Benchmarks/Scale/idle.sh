# What an idle server with its own node writes and computes in ten minutes, beside an earlier release.
# Usage: idle.sh KEELSON PREVIOUS [SECONDS]
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/harness.sh"
seconds=${3:-600}
# Bytes dirtied and clock ticks, of all processes in a network namespace. The kernel counts whole folios, which may be more than reaches the disk.
spent() {
    local pid
    for pid in $(ip netns pids "$1"); do
        echo "$(awk '/^write_bytes/ { print $2 }' "/proc/$pid/io") $(sed 's/.*) //' "/proc/$pid/stat" | cut -d' ' -f12-15)"
    done | awk '{ bytes += $1; ticks += $2 + $3 + $4 + $5 } END { printf "%.0f %d", bytes, ticks }'
}
unset ETCD_WAL_SEGMENT_BYTES
machine now; machine previous
start now server
PROGRAM=$2 start previous server
sleep 30
before="$(spent now) $(spent previous)"
sleep "$seconds"
awk -v s="$seconds" -v hz="$(getconf CLK_TCK)" '{
    for (i = 1; i <= 4; i++) d[i] = $(i + 4) - $i
    print "| what | now | previous | ratio |\n|---|---|---|---|"
    printf "| MB dirtied a day | %.0f | %.0f | %.2f |\n", d[1] * 0.0864 / s, d[3] * 0.0864 / s, d[1] / d[3]
    printf "| share of a core | %.2f %% | %.2f %% | %.2f |\n", d[2] * 100 / hz / s, d[4] * 100 / hz / s, d[2] / d[4]
}' <<< "$before $(spent now) $(spent previous)"
