# recovery.sh KEELSON [seaweedfs]: the commands of docs/guides/RECOVERY.md, in order, on three servers and an agent that boot systemd.
# Replaced are addresses, the bucket, and the page's placeholders for a token and a time.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/bucket.sh"
. "$SCENARIOS/Upgrades/systemd-machines.sh"
export KUBECONFIG=$T/admin
MOMENT=''
cp "$KEELSON" "$T/keelson"
# new_machine N: it has the binary and the units, and nothing is enabled.
new_machine() {
    local name=machine-$1 file
    boot "$name"
    ln "$T/keelson" "$T/$name/lib/binary"
    must inside "$name" ln -sf /var/lib/binary /usr/local/bin/keelson
    for file in "$ROOT"/Sources/Tools/Packaging/*.service; do
        sed 's|@BINDIR@|/usr/local/bin|' "$file" | must inside "$name" tee "/etc/systemd/system/${file##*/}"
    done
    must inside "$name" tee /etc/default/keelson-server <<< $'ETCD_ELECTION_TIMEOUT=3000\nETCD_WAL_SEGMENT_BYTES=4194304'
    must inside "$name" sh -c 'systemctl daemon-reload && systemctl start systemd-journald'
}
for n in 1 2 3 4; do new_machine $n; done
bucket "${2:-}"

awk -v to="$T/block" '/^```sh machine/ { file = to (++n); print substr($0, 7) > (file ".on"); next }
    /^```/ { file = "" } file { print > file }' "$ROOT/docs/guides/RECOVERY.md"
# follow: runs the page's next block on each of its machines.
block=0
follow() {
    local text role name
    block=$((block + 1))
    for name in $(cat "$T/block$block.on"); do
        role=server; ! grep -q 'service agent' "$T/block$block" || role=agent
        text=$(sed -e "s|10\.0\.0\.|10.9.0.|g; s|s3://backups/|s3://bucket/|g" \
            -e "s|https://s3.example.org|$ENDPOINT|; s|=KEY-ID|=test|; s|=SECRET-KEY|=secret|; s|2026-01-31T12:00:00Z|$MOMENT|" \
            -e "s|K1\.…|$(grep -s "^sudo keelson up --service $role" "$T/tokens" | grep -o 'K1\.[^ ]*')|" "$T/block$block")
        inside "$name" timeout "$PATIENCE" bash -ec "$text" > "$T/followed" 2>&1 || fail "on $name: $text"$'\n'"$(cat "$T/followed")"
        ! grep -q 'token create' <<< "$text" || cp "$T/followed" "$T/tokens"
    done
}
lose() { cut_power "$1" 2> /dev/null; unset "BOOTS[$1]"; rm -rf "${T:?}/$1"; }
healthy() { [ "$(inside machine-1 keelson endpoint health --cluster | grep -c 'is healthy')" = 3 ]; }
log() { inside "$1" journalctl --unit "$(unit "$1")" --no-pager --output cat; }
# keeper N: a pod on that machine, whose volume holds the machine's name.
keeper() {
    must k apply -f - <<< "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: keeper-$1},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}"
    must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: keeper-$1}, spec: {nodeName: machine-$1,
        terminationGracePeriodSeconds: 1, volumes: [{name: v, persistentVolumeClaim: {claimName: keeper-$1}}],
        containers: [{name: c, image: host, volumeMounts: [{name: v, mountPath: /mnt}],
            command: [sh, -c, 'test -e /mnt/name || echo machine-$1 \$RANDOM > /mnt/name; exec sleep 9999$1']}]}}"
}
keepers() { ps -e -o pid=,args= | grep -E " sleep 9999[$1]$" | grep -v keelson; }

step "the cluster of this page"
follow; cp "$T/machine-1/lib/keelson/server/kubeconfig" "$KUBECONFIG"; inside machine-1 cat /etc/keelson/backup.key > "$T/key"; follow; follow
must grep 'node machine-4 is ready' "$T/followed"
eventually ready_nodes 4
must says 'machine-1, .*' inside machine-1 keelson member list
must says machine-3 inside machine-1 keelson certificate list

step "an agent that will not start at boot is a problem"
must inside machine-4 systemctl disable keelson-agent
eventually fails_with 'agent machine-4: .*not enabled.*up --service agent' k status
must says 'keelson-agent is already running' inside machine-4 keelson up --service

step "replace a server"
lose machine-3; follow; new_machine 3; follow
eventually ready_nodes 4

step "restore the cluster"
for n in 1 2 4; do keeper $n; done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
must k create configmap before
sleep 0.5; MOMENT=$(date -u +%Y-%m-%dT%H:%M:%S.%3NZ); sleep 0.5
new_machine 5; must inside machine-5 keelson up --service $(invitation agent); keeper 5
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
eventually keepers 5
must k create configmap after; eventually archived after "$T/key"
running=$(keepers 124) late=$(keepers 5)
follow; follow; follow
must not says K1 log machine-1
must not says restore-from inside machine-1 cat /etc/default/keelson-server
must k get configmap before; must fails_with NotFound k get configmap after
eventually says 'machine-2, machine-3 .*not joined.*keelson token create' k status
follow
eventually says 'machine-5.*keelson node admit machine-5' k status
eventually says 'not admitted' log machine-5
must test "$late" = "$(keepers 5)"
follow
eventually ready_nodes 5
eventually not keepers 5
eventually healthy; eventually k status; follow
must test "$running" = "$(keepers 124)"
for n in 1 2 4; do eventually says "^machine-$n" k exec keeper-$n -- cat /mnt/name; done
must says "$MOMENT" field backuppolicy/default '.metadata.annotations.backup\.keelson\.dev/restored-to'
must k node remove machine-5; eventually says '^inactive' inside machine-5 systemctl is-active keelson-agent; lose machine-5

step "restore onto new machines"
must k create configmap last; eventually archived last "$T/key"
for n in 1 2 3 4; do lose machine-$n; done
for n in 1 2 3 4; do new_machine $n; done
must inside machine-1 install -D -m 600 /dev/stdin /etc/keelson/backup.key < "$T/key"
follow; follow; follow
must k get configmap before last
eventually ready_nodes 4; eventually healthy
must k create configmap afterwards; eventually archived afterwards "$T/key"
must not test -e "$T/block$((block + 1))"

step "all machines come back after a reboot"
for n in 1 2 3 4; do cut_power machine-$n 2> /dev/null; done
for n in 1 2 3 4; do boot machine-$n; done
for n in 1 2 3 4; do eventually inside machine-$n systemctl is-active "$(unit machine-$n)"; done
eventually healthy; eventually ready_nodes 4
eventually k get configmap before last afterwards
passed
