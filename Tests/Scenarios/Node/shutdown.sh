# The units under systemd: slices and scopes, a restart that stops no pod, and a shutdown that stops
# them in order.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/pod-cgroups.sh"
. "$SCENARIOS/Harness/systemd-machine.sh"
on_node() { inside "$@"; }
k() { inside keelson "$@"; }
diagnose() { inside journalctl --no-pager --lines 60; }
must "$ROOT/manifests/quickstart/containers/build-image" "$T/hello.tar"
must inside sh -c 'cat > /usr/bin/keelson; chmod +x /usr/bin/keelson' < "$KEELSON"
for unit in server pods; do
    must inside tee "/etc/systemd/system/keelson-$unit.service" < <(sed 's|@BINDIR@|/usr/bin|' "$ROOT/Sources/Tools/Packaging/keelson-$unit.service")
done
must inside tee /etc/default/keelson-server <<< 'KEELSON_FLAGS="--system-reserved memory=64Mi --shutdown-grace-period 40s"'
must inside systemctl daemon-reload
must inside systemctl start keelson-server
must k image import - < "$T/hello.tar"

step "slices and scopes"
top=/keelson.slice/keelson-kubepods.slice
pod_cgroups $top/keelson-kubepods-podUID.slice $top/keelson-kubepods-{burstable.slice/keelson-kubepods-burstable,besteffort.slice/keelson-kubepods-besteffort}-podUID.slice
memory=$(awk '/^MemTotal/ { print $2 }' /proc/meminfo)
must inside systemctl daemon-reload
must says "^$(((memory - 65536) * 1024))$" inside systemctl show --property MemoryMax --value keelson-kubepods.slice

step "a restart of the unit stops no pod"
must inside sh -c 'mkdir /notes; : > /notes/log; chmod 666 /notes/log'
# It stays readable when the machine has gone.
exec 8< "/proc/$(pgrep --parent "$boot" --exact systemd)/root/notes/log"
# noting NAME ON_SIGTERM [FIELDS]: a container that notes its hook and its signal.
noting() {
    echo "{name: $1, image: '${IMAGE:-localhost/hello:1}', ${3:+$3,} volumeMounts: [{name: notes, mountPath: /notes}],
        lifecycle: {preStop: {exec: {command: [sh, -c, 'echo $1 hook >> /notes/log']}}},
        command: [sh, -c, 'trap \"echo $1 signal >> /notes/log; $2\" TERM; echo $1 up >> /notes/log; while :; do sleep 9999 & wait; done']}"
}
noted() {
    must k create -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {$2, volumes: [{name: notes, hostPath: {path: /notes}}]}}"
}
noted web "initContainers: [$(noting sidecar exit 'restartPolicy: Always')], containers: [$(noting web exit)]"
noted stubborn "terminationGracePeriodSeconds: 8, containers: [$(noting stubborn true)]"
noted host "containers: [$(IMAGE=host noting host exit)]"
noted critical "priorityClassName: system-node-critical, containers: [$(noting critical exit)]"
eventually says '^5$' inside grep -c up /notes/log
must inside systemctl restart keelson-server
ready web stubborn host critical
must says '^5$' inside grep -c . /notes/log

step "shutdown"
# Stops where the network would.
must inside systemd-run --unit network-stand-in --property Before=network.target --property Wants=network.target \
    --remain-after-exit --property 'ExecStop=/bin/sh -c "echo network down >> /notes/log; pgrep -l \"pause|containerd|keelson\" >> /notes/log; true"' true
must inside systemctl start --no-block poweroff.target --job-mode=replace-irreversibly
eventually test ! -e "/proc/$boot"
notes=$(grep -v ' up$' <&8 | paste -sd ,)
# As under a kubelet, a sidecar's hook runs at once, and only its signal waits for the other containers.
for order in 'web hook.*web signal.*sidecar signal.*critical hook' 'sidecar hook.*sidecar signal' 'host hook.*host signal.*critical hook' \
    'stubborn hook.*stubborn signal.*critical hook,critical signal,network down$'; do
    must says "$order" echo "$notes"
done
passed
