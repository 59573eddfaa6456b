# Sourced by the scenarios whose machines boot systemd in namespaces.
declare -A BOOTS=()
group=keelson-test-$RANDOM$RANDOM
inside() { nsenter --all --target "$(pgrep --parent "${BOOTS[$1]}" --exact systemd)" env HOME=/root KUBECONFIG= PATH="/usr/local/bin:$PATH" "${@:2}"; }
unit() { [[ $1 = s* || $1 = machine-[123] ]] && echo keelson-server || echo keelson-agent; }
boot() {
    case $1 in machine-*) plug "$1" 0 "${1#*-}" ;; s*) plug "$1" 0 "${1#s}" ;; *) plug "$1" "${1#a}" 1 ;; esac
    mkdir -p "$T/$1"
    MACHINE=$1 setsid nsenter --net="/run/netns/$1" bash "$SCENARIOS/Harness/systemd-boot.sh" "$T/$1" "$group-$1" >> "$T/$1.boot" 2>&1 &
    BOOTS[$1]=$!; disown
    eventually inside "$1" systemctl list-jobs
}
cut_power() {
    # All processes stop first, or one could react to the end of another and still write to the disk.
    find /sys/fs/cgroup -path "*/$group-$1/*" -name cgroup.procs -exec cat {} + 2> /dev/null | sort -u | grep -vx 0 | xargs -r kill -STOP 2> /dev/null
    kill -9 "${BOOTS[$1]}"
    ip link delete "to-$1"; ip netns delete "$1"
    for _ in $(seq 100); do
        find /sys/fs/cgroup -depth -type d -path "*/$group-$1*" -exec rmdir {} + 2> /dev/null && break
        sleep 0.2
    done
}
at_exit 'for name in "${!BOOTS[@]}"; do cut_power $name; done 2> /dev/null'
diagnose() {
    k upgrade; k status
    for name in "${!BOOTS[@]}"; do echo "== $name"; inside "$name" journalctl --unit "$(unit "$name")" --unit "$(unit "$name")-upgrade" --lines 25 --no-pager --output cat; done
}
