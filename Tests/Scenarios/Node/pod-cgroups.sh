# Sourced after harness.sh: pods of localhost/hello:1, and the checks of their cgroups that hold for
# both cgroup drivers and versions. `on_node COMMAND` is the caller's, and runs a command on the node.

# pod NAME SCRIPT [CONTAINER_FIELDS [POD_FIELDS]]
pod() {
    must k create -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {${4:+$4,} containers: [
        {name: c, image: '${IMAGE:-localhost/hello:1}', ${3:+$3,} command: [sh, -c, 'trap exit TERM; $2; sleep 9999 & wait']}]}}"
}
ready() { must k wait --for=condition=Ready --timeout="${PATIENCE}s" "${@/#/pod/}"; }
memory_limit() { on_node sh -c "cat /sys/fs/cgroup$1/memory.max || cat /sys/fs/cgroup/memory$1/memory.limit_in_bytes" 2> /dev/null; }
has_cgroup() { on_node sh -c "ls -d /sys/fs/cgroup$1 /sys/fs/cgroup/*$1" 2> /dev/null | grep -q .; }

# pod_cgroups GUARANTEED BURSTABLE BEST_EFFORT: the cgroup of a pod of each class, with UID for its uid.
pod_cgroups() {
    local name uid pattern patterns=("$@") groups=() volume='volumes: [{name: m, emptyDir: {medium: Memory}}]'
    pod guaranteed true 'resources: {limits: {cpu: 900m, memory: 64Mi}}, volumeMounts: [{name: m, mountPath: /m}]' "$volume"
    IMAGE=host pod burstable true 'resources: {limits: {memory: 48Mi}}'
    pod best-effort true
    IMAGE=host pod greedy 'exec dd if=/dev/zero of=/dev/null bs=200M count=1' 'resources: {limits: {memory: 32Mi}}' 'restartPolicy: Never'
    ready guaranteed burstable best-effort
    for name in guaranteed burstable best-effort; do
        uid=$(field "pod/$name" .metadata.uid) pattern=${patterns[${#groups[@]}]}
        [[ $pattern != *.slice ]] || uid=${uid//-/_}
        groups+=("${pattern/UID/$uid}")
        must has_cgroup "${groups[-1]}"
    done
    must says "${groups[1]}/" k exec burstable -- cat /proc/self/cgroup
    must says "^$((64 << 20))$" memory_limit "${groups[0]}"
    must says "^$((48 << 20))$" memory_limit "${groups[1]}"
    must says '^tmpfs +65536 ' k exec guaranteed -- df -k /m
    must says '^99[0-9]$|^9[0-8][0-9]$' k exec burstable -- cat /proc/self/oom_score_adj
    must says '^1000$' k exec best-effort -- cat /proc/1/oom_score_adj
    eventually says '^OOMKilled$' field pod/greedy '.status.containerStatuses[0].state.terminated.reason'
    must k delete pod guaranteed burstable best-effort greedy
    for name in "${groups[@]}"; do eventually not has_cgroup "$name"; done
}
