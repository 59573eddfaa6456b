# recovery.sh KEELSON [seaweedfs]: the commands of docs/guides/RECOVERY.md, in order, on three servers and an agent.
# Replaced are addresses, directories, the bucket, and the page's placeholders for a token and a time.
# `systemctl` starts what the package's unit says; systemd.sh restores under the real one.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/bucket.sh"
for n in 1 2 3 4 5; do plug machine-$n 0 $n; mkdir -p "$T/machine-$n.etc/default"; done
bucket "${2:-}"
export ETCD_ELECTION_TIMEOUT=3000 KUBECONFIG=$T/admin
KEY=$T/machine-1.etc/keelson/backup.key MOMENT=''

awk -v to="$T/block" '/^```sh machine/ { file = to (++n); print substr($0, 7) > (file ".on"); next }
    /^```/ { file = "" } file { print > file }' "$ROOT/docs/guides/RECOVERY.md"
keelson() { KUBECONFIG=$T/$HOST/kubeconfig on "$HOST" "$KEELSON" "$@" | tee "$T/printed"; local code=${PIPESTATUS[0]}
    [ "$1" != token ] || cp "$T/printed" "$T/tokens"; return "$code"; }
systemctl() {
    local pid=$T/$HOST.pid command
    if [ "$1" != start ] && [ -e "$pid" ]; then
        kill "$(cat "$pid")"; while kill -0 "$(cat "$pid")" 2> /dev/null; do sleep 0.1; done; rm "$pid"
    fi
    [ "$1" != stop ] || return 0
    command=$(sed -n '/^ExecStart=/,/KEELSON_FLAGS/p' "$ROOT/Sources/Tools/Packaging/$2.service" | tr -d '\\\n')
    command=${command#*/keelson }
    (
        set -a
        # shellcheck source=/dev/null
        . "$T/$HOST.etc/default/$2"; JOURNAL_STREAM=0:0
        eval "launch $HOST ${command//\/var\/lib\/keelson/$T/$HOST.lib}"; echo "${PIDS[$HOST]}" > "$pid"
    )
    PIDS[$HOST]=$(cat "$pid"); await "$HOST"
}
# follow: runs the page's next block on each of its machines.
block=0
follow() {
    local text role
    block=$((block + 1))
    for HOST in $(cat "$T/block$block.on"); do
        role=server; ! grep -q keelson-agent "$T/block$block" || role=agent
        text=$(sed -e "s|10\.0\.0\.|10.9.0.|g; s|/etc/|$T/$HOST.etc/|g; s|s3://backups/|s3://bucket/|g" \
            -e "s|https://s3.example.org|$ENDPOINT|; s|=KEY-ID|=test|; s|=SECRET-KEY|=secret|; s|2026-01-31T12:00:00Z|$MOMENT|" \
            -e "s|K1\.…|$(grep -s "^keelson $role" "$T/tokens" | cut -d' ' -f6)|" "$T/block$block")
        # Not in a condition, where `set -e` has no effect.
        (set -e; eval "$text") > "$T/followed" 2>&1
        local code=$?
        [ ! -e "$T/$HOST.pid" ] || PIDS[$HOST]=$(cat "$T/$HOST.pid")
        [ $code = 0 ] || fail "on $HOST: $text"$'\n'"$(cat "$T/followed")"
    done
}
lose() { kill -9 "${PIDS[$1]}"; eventually is_down "$1"; must on "$1" "$KEELSON" down --purge --data-dir "$T/$1"
    rm -rf "${T:?}/$1" "$T/$1".{pid,lib} "$T/$1".etc/*/*; }
healthy() { [ "$(KUBECONFIG=$T/machine-1/kubeconfig k endpoint health --cluster | grep -c 'is healthy')" = 3 ]; }
# keeper N: a pod on that machine, whose volume holds the machine's name.
keeper() {
    must k apply -f - <<< "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: keeper-$1},
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}"
    must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: keeper-$1}, spec: {nodeName: machine-$1,
        terminationGracePeriodSeconds: 1, volumes: [{name: v, persistentVolumeClaim: {claimName: keeper-$1}}],
        containers: [{name: c, image: host, volumeMounts: [{name: v, mountPath: $T/mnt}],
            command: [sh, -c, 'test -e $T/mnt/name || echo machine-$1 \$RANDOM > $T/mnt/name; exec sleep 9999$1']}]}}"
}
keepers() { ps -e -o pid=,args= | grep -E " sleep 9999[$1]$" | grep -v keelson; }
mkdir "$T/mnt"

step "the cluster of this page"
follow; cp "$T/machine-1/kubeconfig" "$KUBECONFIG"; cp "$KEY" "$T/key"; follow; follow
eventually ready_nodes 4
must says 'machine-1, .*' k member list --kubeconfig "$T/machine-1/kubeconfig"

step "replace a server"
lose machine-3; follow; follow
eventually ready_nodes 4

step "restore the cluster"
for n in 1 2 4; do keeper $n; done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
must k create configmap before
sleep 0.5; MOMENT=$(date -u +%Y-%m-%dT%H:%M:%S.%3NZ); sleep 0.5
start machine-5 $(invitation agent); keeper 5
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
eventually keepers 5
must k create configmap after; eventually archived after "$T/key"
running=$(keepers 124) late=$(keepers 5)
follow; follow; follow
must not says K1 cat "$T/machine-1.log"
must k get configmap before; must fails_with NotFound k get configmap after
eventually says 'machine-2, machine-3 .*not joined.*keelson token create' k status
follow
eventually says 'machine-5.*keelson node admit machine-5' k status
eventually says 'not admitted' cat "$T/machine-5.log"
must test "$late" = "$(keepers 5)"
follow
eventually ready_nodes 5
eventually not keepers 5
eventually healthy; eventually k status; follow
must test "$running" = "$(keepers 124)"
for n in 1 2 4; do eventually says "^machine-$n" k exec keeper-$n -- cat "$T/mnt/name"; done
must says "$MOMENT" field backuppolicy/default '.metadata.annotations.backup\.keelson\.dev/restored-to'
must k node remove machine-5; eventually is_down machine-5

step "restore onto new machines"
must k create configmap last; eventually archived last "$T/key"
for n in 1 2 3 4; do kill -STOP "${PIDS[machine-$n]}"; done
for n in 1 2 3 4; do lose machine-$n; done
cp "$T/key" "$KEY"
follow; follow; follow
must k get configmap before last
eventually ready_nodes 4; eventually healthy
must k create configmap afterwards; eventually archived afterwards "$T/key"
must not test -e "$T/block$((block + 1))"
passed
