# Sourced by each scenario: `bash SCENARIO.sh PATH/TO/keelson [ARGUMENT...]`, as root. The scenario gets
# network, mount and PID namespaces of its own, with no route out. docs/internals/TESTING.md has an example.
KEELSON=$(readlink -f "${1:?usage: $0 PATH/TO/keelson}")
if [ "$$" != 1 ]; then
    limited=(timeout --verbose --signal=KILL "${TIME_LIMIT:-1500}" unshare --mount --pid --fork --kill-child --mount-proc)
    # A scenario that downloads sets HOST_NETWORK. It keeps the machine's network and environment.
    [ -z "${HOST_NETWORK:-}" ] || PATIENCE=${PATIENCE:-180} exec "${limited[@]}" bash "$0" "$KEELSON" "${@:2}"
    # KEELSON_TEST_PATH is a directory whose programs replace the machine's, such as containerd.
    exec env -i --default-signal LC_ALL=C.UTF-8 \
        PATH="${KEELSON_TEST_PATH:+$KEELSON_TEST_PATH:}/usr/sbin:/usr/bin:/sbin:/bin" \
        PATIENCE="${PATIENCE:-180}" "${limited[@]}" --net bash "$0" "$KEELSON" "${@:2}"
fi
set -u
exec < /dev/null
HERE=$(dirname "$(readlink -f "$0")")
ROOT=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../..")
SCENARIOS=$ROOT/Tests/Scenarios
T=$(mktemp -d)
export HOME=$T ETCD_WAL_SEGMENT_BYTES=4194304 PYTHONDONTWRITEBYTECODE=1
DATA=$T/.keelson/server
declare -A PIDS=()
if [ -z "${HOST_NETWORK:-}" ]; then
    mount -t tmpfs tmpfs /run
    mount -t tmpfs -o mode=755 tmpfs /var/log
    mkdir -p /var/lib/cni && mount -t tmpfs tmpfs /var/lib/cni
    ip link set lo up
fi

k() { "$KEELSON" "$@"; }
field() { k get "$1" -o "jsonpath={$2}"; }
CURL='curl --silent --show-error --fail --max-time 30'
free_port() { PYTHONPATH=$ROOT/Tests/Scenarios/Harness python3 -Bc 'import harness; print(harness.free_port())'; }
# run_python NAME ARGUMENT...: runs NAME.py beside the scenario. With an absolute NAME, as a benchmark
# has, the script can still import the scenario's modules.
run_python() {
    local script=$HERE/$1
    if [[ $1 = /* ]]; then script=$1; local -x PYTHONPATH=$HERE; fi
    KEELSON=$KEELSON T=$T DATA=$DATA python3 -B "$script.py" "${@:2}"
}

# Checks

must() { "$@" > "$T/said" 2>&1 || fail "$*: $(cat "$T/said")"; }
eventually() {
    local end=$((SECONDS + PATIENCE)) slower=$((SECONDS + 5)) input=
    # Each attempt of a command with the argument `-` gets the whole input.
    if [[ " $* " = *" - "* ]] && [ ! -c /dev/stdin ]; then input=$T/input.$BASHPID; cat > "$input"; fi
    until if [ -z "$input" ]; then "$@"; else "$@" < "$input"; fi > "$T/said" 2>&1; do
        [ $SECONDS -lt $end ] || fail "not in time: $*: $(cat "$T/said")"
        # An attempt can cost 0.1 s of CPU, which a long wait would take from the scenarios beside it.
        if [ $SECONDS -lt $slower ]; then sleep 0.3; else sleep 1; fi
    done
}
# creates COMMAND...: repeats a create until it succeeds. An attempt that has failed may have been committed all the same,
# so "already exists" counts as success in a later attempt, but not in the first.
creates() { local attempts=0; eventually create_attempt "$@"; }
create_attempt() {
    local output
    attempts=$((attempts + 1))
    output=$("$@" 2>&1) && return
    echo "$output"
    [[ $output = *"already exists"* ]] || return 1
    [ $attempts != 1 ] || { attempts=0; false; }
}
# says PATTERN COMMAND...: the output of the command matches, whatever its exit code.
says() { local pattern=$1; shift; "$@" > "$T/heard" 2>&1; cat "$T/heard"; grep -qE -- "$pattern" "$T/heard"; }
# fails_with PATTERN COMMAND...: the command fails, and its output gives this reason.
fails_with() {
    local pattern=$1 code; shift
    "$@" > "$T/heard" 2>&1; code=$?
    cat "$T/heard"
    [ $code != 0 ] && grep -qE -- "$pattern" "$T/heard"
}
# not COMMAND...: it answers no, as grep and test do: with exit code 1 and nothing on standard error.
# not says PATTERN COMMAND...: it answers yes or no, and its output does not match.
# An error is no answer. A command that must report one takes `fails_with`.
not() {
    local code errors=$T/errors.$BASHPID
    if [ "$1" = says ]; then "${@:3}" > "$T/heard" 2> "$errors"; else "$@" 2> "$errors"; fi
    code=$?
    if [ "$1" = says ]; then cat "$errors" >> "$T/heard"; cat "$T/heard"; else cat "$errors"; fi
    if [ $code -gt 1 ] || { [ $code = 1 ] && [ -s "$errors" ]; }; then
        echo "an error (exit code $code) is not a no; if it is expected, use: fails_with PATTERN COMMAND"
        return 1
    fi
    [ "$1" = says ] || { [ $code = 1 ]; return; }
    grep -qE -- "$2" "$T/heard"
    [ $? = 1 ]
}
step() { echo "[${SECONDS}s] $*"; }
passed() { step "scenario passed"; }

# The end of a scenario

# A scenario adds its own facts by defining `diagnose`.
report() {
    local log
    [ -z "${ADMIN_KUBECONFIG:-}" ] || local -x KUBECONFIG=$ADMIN_KUBECONFIG
    timeout 20 "$KEELSON" get nodes,pods,services -A -o wide
    timeout 20 "$KEELSON" get events -A | grep Warning | tail
    for log in "$DATA/server.log" "$T"/*.log; do [ ! -f "$log" ] || tail --verbose --lines 30 "$log"; done
    ! declare -F diagnose > /dev/null || diagnose
    : > "$T/reported"
}
fail() {
    echo "FAILED (line ${BASH_LINENO[-2]}): $*"
    report
    exit 1
}
purge() {
    local name job jobs=() code=0
    for name in "${!PIDS[@]}"; do kill -9 "${PIDS[$name]}"; done 2> /dev/null
    for name in "${!PIDS[@]}"; do on "$name" "$KEELSON" down --purge --data-dir "$T/$name" & jobs+=($!); done
    if [ -n "${HOST_NETWORK:-}" ]; then
        k down || code=1
    elif [ -z "${HAS_MACHINES:-}" ] || [ -d "$DATA" ]; then
        k down --purge || code=1
    fi
    for job in "${jobs[@]}"; do wait "$job" || code=1; done
    return $code
}
# Those of a node's own containerd. A scenario that starts another one is responsible for that.
shims() { pgrep --list-full --full '^[^ ]*containerd-shim-runc-v2 .*-address /run/keelson/'; }
# The CPU time of the scenario's processes, and of the children that they have waited for.
cpu_seconds() {
    cat /proc/[0-9]*/stat 2> /dev/null \
        | awk -v ticks="$(getconf CLK_TCK)" '{ sub(/.*\) /, ""); sum += $12 + $13 + $14 + $15 } END { print int(sum / ticks) }'
}
finish() {
    local code=$? end left=
    # A shell error or a bare `exit` has not been through `fail`.
    [ $code = 0 ] || [ -e "$T/reported" ] || report
    eval "$CLEANUP"
    end=$((SECONDS + PATIENCE))
    # A killed server holds its lock a little longer, and containerd may be slow to start.
    until purge > "$T/purged" 2>&1 || [ $code != 0 ] || ! shims > /dev/null || [ $SECONDS -ge $end ]; do sleep 1; done
    while [ $code = 0 ] && shims > "$T/shims"; do
        [ $SECONDS -ge $end ] || { sleep 0.3; continue; }
        echo "FAILED: keelson down --purge left a containerd shim:"
        cat "$T/shims" "$T/purged"
        report
        code=1 left=yes
    done
    if [ -n "${HAS_MACHINES:-}" ]; then umount --lazy "$T"; rmdir "$T"; else rm -rf --one-file-system "$T"; fi
    step "used $(cpu_seconds) s of CPU" >&2
    # Without `exit`, the scenario keeps its own exit code.
    [ -z "$left" ] || exit 1
}
# at_exit COMMAND: shell code that runs before the nodes are removed.
at_exit() { CLEANUP="$1; $CLEANUP"; }
CLEANUP=:
trap finish EXIT

# One node, from `keelson up`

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
server_pid() { k up | sed -n 's/.*running as process \([0-9]*\).*/\1/p'; }
# A killed process keeps its lock and its ports until its disk writes have returned.
crash_server() { local pid; pid=$(server_pid); must kill -9 "$pid"; eventually test ! -e "/proc/$pid"; }

# Several nodes. A machine NAME is a network namespace with that host name, the data directory $T/NAME
# and the log $T/NAME.log. The scenario's own namespace routes between them.

# cluster [NAME...] [-- FLAG...]: a joined cluster on containerd, s1 and a1 by default. sN is a server
# at 10.9.0.N, and aN an agent on another link, at 10.9.1.N. The first is s1; the flags are the servers'.
cluster() {
    local names=() name
    while [ $# != 0 ] && [ "$1" != -- ]; do names+=("$1"); shift; done
    [ ${#names[@]} != 0 ] || names=(s1 a1)
    [ "${names[0]}" = s1 ] || fail "the first node of a cluster is s1, not ${names[0]}"
    use_machines
    export ETCD_ELECTION_TIMEOUT=3000
    for name in "${names[@]}"; do
        case $name in
            s1) plug s1 0 1; start s1 server --api-listen 10.9.0.1:6443 --runtime containerd "${@:2}" ;;
            s[2-9]) plug "$name" 0 "${name#s}"; start "$name" $(invitation server) "${@:2}" ;;
            a[1-9]) plug "$name" 1 "${name#a}"; start "$name" $(invitation agent) ;;
            *) fail "a node is named s1 to s9 or a1 to a9, not $name" ;;
        esac
    done
    eventually ready_nodes ${#names[@]}
}
# import_hello: the image localhost/hello:1, a busybox that serves HTTP on port 8080, on every node.
import_hello() {
    local name
    must "$ROOT/manifests/quickstart/containers/build-image" "$T/hello.tar"
    [ ${#PIDS[@]} != 0 ] || eventually k image import --data-dir "$DATA" "$T/hello.tar"
    for name in "${!PIDS[@]}"; do eventually k image import --data-dir "$T/$name" "$T/hello.tar"; done
}
# For a scenario that plugs and starts its machines itself. It hides what $T held before.
use_machines() {
    [ -z "${HAS_MACHINES:-}" ] || return 0
    HAS_MACHINES=yes
    # On one busy disk, all members would stall together and hold elections that no scenario asked for.
    mount -t tmpfs -o mode=700 tmpfs "$T"
    export KUBECONFIG=$T/s1/kubeconfig
    sysctl -qw net.ipv4.ip_forward=1
}
# plug NAME LINK HOST: a machine with the address 10.9.LINK.HOST.
plug() {
    if ! ip link show "link$2" > /dev/null 2>&1; then
        ip link add "link$2" up type bridge && ip address add "10.9.$2.254/24" dev "link$2"
    fi
    machine "$1"
    ip link add "to-$1" master "link$2" up type veth peer name eth0 netns "$1"
    on "$1" sh -c "ip address add 10.9.$2.$3/24 dev eth0; ip link set eth0 up; ip route add default via 10.9.$2.254"
}
# become NAME VERB FLAGS...: runs in the foreground, and replaces the shell. Linux shares the processor between
# sessions, so each machine gets one, as the server of `keelson up` does. Otherwise the scenarios of one node starve a cluster.
become() {
    exec setsid nsenter --net="/run/netns/$1" unshare --uts sh -c 'hostname "$0" && exec "$@"' "$1" \
        "${PROGRAM:-$KEELSON}" "${@:2}" --data-dir "$T/$1"
}
launch() { : > "$T/$1.log"; become "$@" >> "$T/$1.log" 2>&1 & PIDS[$1]=$!; disown; }
is_ready() { grep -qE 'ready to (serve.*kubeconfig|run pods)' "$T/$1.log"; }
is_down() { ! kill -0 "${PIDS[$1]}" 2> /dev/null; }
ready_or_down() { is_ready "$1" || is_down "$1"; }
await() { eventually ready_or_down "$1"; must is_ready "$1"; }
start() { launch "$@"; await "$1"; }
has_stopped() { is_down "$1" || { tail --lines 5 "$T/$1.log"; false; }; }
stop() { kill "${2:--TERM}" "${PIDS[$1]}"; eventually has_stopped "$1"; }
# refused PATTERN NAME VERB FLAGS...: the command ends with this message.
refused() { launch "${@:2}"; eventually ready_or_down "$2"; must says "$1" cat "$T/$2.log"; eventually is_down "$2"; }
# invitation ROLE FLAGS...: the printed command, without the program's name.
# A server may have just joined or left, and the store be without a leader.
create_token() { k token create --role "$@" > "$T/invitation"; }
invitation() { eventually create_token "$@" >&2; cut -d' ' -f2- "$T/invitation"; }
ready_nodes() { [ "$(k get nodes --no-headers | grep -c ' Ready')" = "$1" ]; }
# at ADDRESS COMMAND...: with the first server's kubeconfig, at another server.
at() { k "${@:2}" --server "https://$1:6443"; }
# receive_problems: the cluster sends its problems here. `messages` prints those after the test message, one a line.
receive_problems() {
    python3 -B "$SCENARIOS/Harness/receiver.py" 10.9.0.254 8099 > "$T/messages" & disown
    eventually k problem notify --format slack --url http://10.9.0.254:8099/
}
messages() { sed '/test message/d' "$T/messages"; }

# Tenants

# tenant NAME [LEVEL]: a user with a certificate, and `edit` in the namespace NAME, which enforces
# that level of Pod Security (baseline). The kubeconfig is $T/NAME.kubeconfig.
tenant() {
    local admin=${KUBECONFIG:-$DATA/kubeconfig} pki=$DATA/pki
    [ -z "${HAS_MACHINES:-}" ] || pki=$T/s1/pki
    cat > "$T/$1.yaml" <<END
{apiVersion: v1, kind: Namespace, metadata: {name: $1, labels: {pod-security.kubernetes.io/enforce: ${2:-baseline}}}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: $1, namespace: $1},
 roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit},
 subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: $1}]}
END
    eventually k apply -f "$T/$1.yaml"
    must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$1" \
        -CA "$pki/ca.crt" -CAkey "$pki/ca.key" -addext basicConstraints=CA:FALSE -keyout "$T/$1.key" -out "$T/$1.crt"
    cat > "$T/$1.kubeconfig" <<END
{apiVersion: v1, kind: Config, current-context: $1,
 clusters: [{name: keelson, cluster: {server: "$(grep -om1 'https://[^ "]*' "$admin")", certificate-authority: $pki/ca.crt}}],
 users: [{name: $1, user: {client-certificate: $T/$1.crt, client-key: $T/$1.key}}],
 contexts: [{name: $1, context: {cluster: keelson, user: $1, namespace: $1}}]}
END
    eventually as_tenant "$1" k get serviceaccount default
}
# as_tenant NAME COMMAND...: runs a command, a check or a whole function as that tenant.
as_tenant() {
    local ADMIN_KUBECONFIG=${ADMIN_KUBECONFIG:-${KUBECONFIG:-$DATA/kubeconfig}}
    KUBECONFIG=$T/$1.kubeconfig "${@:2}"
}
