# Eviction on disk and memory pressure.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1
mkdir "$T/s1" "$T/scratch" && mount -t tmpfs -o size=200m,mode=700 tmpfs "$T/s1"
at_exit 'umount -l "$T/s1"'
pod() {
    must k create -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {volumes: [{name: v, emptyDir: {}}],
        containers: [{name: c, image: host, command: [sh, -c, '$2; exec sleep 999'],
        volumeMounts: [{name: v, mountPath: $T/scratch}]}]}}"
}
refused 'invalid --eviction-hard' s1 server --eviction-hard 'disk<5'

step "disk"
start s1 server --api-listen 10.9.0.1:6443 --eviction-hard 'nodefs.available<50%'
pod modest true
pod greedy "head -c 110000000 /dev/zero > $T/scratch/file"
eventually says '^Failed Evicted The node was low on resource: ephemeral-storage' \
    field pod/greedy '.status.phase} {.status.reason} {.status.message'
eventually says 'node.kubernetes.io/disk-pressure' field node/s1 .spec.taints
must test "$(df --output=pcent "$T/s1" | tr -dc 0-9)" -lt 50
must says '^Running$' field pod/modest .status.phase
stop s1

step "memory"
start s1 server --api-listen 10.9.0.1:6443
eventually not says pressure field node/s1 .spec.taints
pod hungry 'exec python3 -IS -c "import time; held = bytes(range(256)) * 100000; time.sleep(999)"'
must k wait --for=condition=Ready pod/hungry --timeout="${PATIENCE}s"
stop s1
start s1 server --api-listen 10.9.0.1:6443 --eviction-hard 'memory.available<100%'
eventually says 'low on resource: memory' field pod/hungry .status.message
eventually says 'node.kubernetes.io/memory-pressure' field node/s1 .spec.taints
passed
