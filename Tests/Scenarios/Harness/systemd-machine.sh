# Sourced after harness.sh: a machine that boots systemd in namespaces (systemd-boot.sh).
group=keelson-test-$RANDOM$RANDOM
halt() {
    kill -9 "$boot" 2> /dev/null
    for _ in $(seq 100); do
        find /sys/fs/cgroup -depth -type d -path "*/$group*" -exec rmdir {} + 2> /dev/null && break
        sleep 0.2
    done
}
mkdir "$T/machine"
bash "$SCENARIOS/Harness/systemd-boot.sh" "$T/machine" "$group" &
boot=$!
at_exit halt
inside() { nsenter --all --target "$(pgrep --parent "$boot" --exact systemd)" env HOME=/root "$@"; }
eventually says '^running$' inside systemctl is-system-running
