# Sourced by each scenario: `bash SCENARIO.sh PATH/TO/keelson [ARGUMENT...]`, as root.
KEELSON=$(readlink -f "${1:?usage: $0 PATH/TO/keelson}")
if [ "$$" != 1 ]; then
    # KEELSON_TEST_PATH is a directory whose programs replace the machine's, such as containerd.
    exec env -i --default-signal LC_ALL=C.UTF-8 \
        PATH="${KEELSON_TEST_PATH:+$KEELSON_TEST_PATH:}/usr/sbin:/usr/bin:/sbin:/bin" \
        PATIENCE="${PATIENCE:-180}" timeout --signal=KILL "${TIME_LIMIT:-1500}" \
        unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$KEELSON" "${@:2}"
fi
set -u
HERE=$(dirname "$(readlink -f "$0")")
ROOT=$(readlink -f "$HERE/../../../..")
T=$(mktemp -d)
export HOME=$T ETCD_WAL_SEGMENT_BYTES=4194304
DATA=$T/.keelson/server
mount -t tmpfs tmpfs /run
mkdir -p /var/lib/cni && mount -t tmpfs tmpfs /var/lib/cni
ip link set lo up

k() { "$KEELSON" "$@"; }
field() { k get "$1" -o "jsonpath={$2}"; }
fail() {
    echo "FAILED (line ${BASH_LINENO[-2]}): $*"
    timeout 20 "$KEELSON" get pods,services -A -o wide
    timeout 20 "$KEELSON" get events -A | grep Warning | tail
    tail -n 30 "$DATA/server.log"
    ! declare -F diagnose > /dev/null || diagnose
    exit 1
}
finish() {
    k down --purge > /dev/null 2>&1
    rm -rf --one-file-system "$T"
}
trap finish EXIT

must() { "$@" > "$T/said" 2>&1 || fail "$*: $(cat "$T/said")"; }
# says PATTERN COMMAND...: the output of the command matches, whatever its exit code.
says() { local pattern=$1; shift; "$@" > "$T/heard" 2>&1; cat "$T/heard"; grep -qE -- "$pattern" "$T/heard"; }
eventually() {
    local end=$((SECONDS + PATIENCE))
    until "$@" > "$T/said" 2>&1; do
        [ $SECONDS -lt $end ] || fail "not in time: $*: $(cat "$T/said")"
        sleep 0.3
    done
}
# A command that is missing, or cannot be run, has refused nothing.
not() { "$@"; case $? in 0 | 126 | 127) return 1 ;; esac; }
step() { echo "[${SECONDS}s] $*"; }
passed() { step "scenario passed"; }

# on NAME COMMAND...: runs a command in a network namespace made by `machine`.
on() { local name=$1; shift; nsenter --net="/run/netns/$name" "$@"; }
machine() { ip netns add "$1" && on "$1" ip link set lo up; }
# A neighbour 192.0.2.1 that is the default gateway of this machine, 192.0.2.2. It leads nowhere.
neighbour() {
    machine outside
    ip link add uplink type veth peer name uplink netns outside
    ip address add 192.0.2.2/24 dev uplink && ip link set uplink up
    on outside ip address add 192.0.2.1/24 dev uplink && on outside ip link set uplink up
    ip route add default via 192.0.2.1
}
CURL='curl --silent --show-error --fail --max-time 30'
server_pid() { k up | sed -n 's/.*running as process \([0-9]*\).*/\1/p'; }
# A killed process keeps its lock and its ports until its disk writes have returned.
crash_server() { local pid; pid=$(server_pid); must kill -9 "$pid"; eventually test ! -e "/proc/$pid"; }
