# Sourced by the scenarios with several machines. A machine NAME is a network namespace with that
# host name, the data directory $T/NAME and the log $T/NAME.log. This namespace routes between them.
. "$(dirname "$0")/common.sh"
declare -A PIDS
# On one busy disk, all members would stall together and hold elections that no scenario asked for.
mount -t tmpfs -o mode=700 tmpfs "$T"
export KUBECONFIG=$T/s1/kubeconfig
sysctl -qw net.ipv4.ip_forward=1

fail() {
    echo "FAILED (line ${BASH_LINENO[-2]}): $*"
    timeout 10 "$KEELSON" get nodes,pods -A -o wide
    timeout 10 "$KEELSON" get events -A | grep Warning | tail -n 5
    tail -n 12 "$T"/*.log
    exit 1
}
finish() {
    for name in "${!PIDS[@]}"; do kill -9 "${PIDS[$name]}"; done 2> /dev/null
    for name in "${!PIDS[@]}"; do on "$name" "$KEELSON" down --purge --data-dir "$T/$name" & done > /dev/null 2>&1
    for job in $(jobs -p | tail -n "${#PIDS[@]}"); do wait "$job"; done 2> /dev/null
    umount --lazy "$T"; rmdir "$T"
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
# become NAME VERB FLAGS...: runs in the foreground, and replaces the shell.
become() {
    exec nsenter --net="/run/netns/$1" unshare --uts sh -c 'hostname "$0" && exec "$@"' "$1" \
        "${PROGRAM:-$KEELSON}" "${@:2}" --data-dir "$T/$1"
}
launch() { : > "$T/$1.log"; become "$@" >> "$T/$1.log" 2>&1 & PIDS[$1]=$!; disown; }
is_ready() { grep -qE 'ready to (serve.*kubeconfig|run pods)' "$T/$1.log"; }
is_down() { ! kill -0 "${PIDS[$1]}" 2> /dev/null; }
ready_or_down() { is_ready "$1" || is_down "$1"; }
await() { eventually ready_or_down "$1"; must is_ready "$1"; }
start() { launch "$@"; await "$1"; }
stop() { kill "${2:--TERM}" "${PIDS[$1]}"; eventually is_down "$1"; }
# refused PATTERN NAME VERB FLAGS...: the command ends with this message.
refused() { launch "${@:2}"; eventually ready_or_down "$2"; must says "$1" cat "$T/$2.log"; eventually is_down "$2"; }
# invitation ROLE FLAGS...: the printed command, without the program's name.
# A server may have just joined or left, and the store be without a leader.
create_token() { k token create --role "$@" > "$T/invitation"; }
invitation() { eventually create_token "$@" >&2; cut -d' ' -f2- "$T/invitation"; }
ready_nodes() { [ "$(k get nodes --no-headers | grep -c ' Ready')" = "$1" ]; }
# at ADDRESS COMMAND...: with the first server's kubeconfig, at another server.
at() { k "${@:2}" --server "https://$1:6443"; }
