# What a node gives its pods: cgroups, tmpfs sizes, ephemeral storage, and runtimes by RuntimeClass.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/pod-cgroups.sh"
neighbour
mkdir "$T/bin" "$T/containerd.d"
PATH=$T/bin:$PATH
# Stands in for NVIDIA's wrapper of runc.
printf '#!/bin/sh\necho "$*" >> %s/nvidia.log\nexec runc "$@"\n' "$T" > "$T/bin/nvidia-container-runtime"
chmod +x "$T/bin/nvidia-container-runtime"
plugin=io.containerd.grpc.v1.cri
! containerd --version | grep -q ' v\?2\.' || plugin=io.containerd.cri.v1.runtime
cat > "$T/containerd.d/own.toml" <<END
[plugins."$plugin".containerd.runtimes.own]
runtime_type = "io.containerd.runc.v2
END

step "flags"
must says 'invalid --system-reserved "memory=9Pi": expected less than' k up --system-reserved memory=9Pi
must says 'invalid --shutdown-grace-period' k up --shutdown-grace-period 1h
must k up --runtime containerd --containerd-config-dir "$T/containerd.d" --node-name node \
    --system-reserved cpu=100m,memory=64Mi,ephemeral-storage=1Mi --eviction-hard 'memory.available<1Mi'

step "a wrong drop-in file is a problem until it is corrected"
eventually says 'own.toml:2: a string is not closed' k status
sed -i '2s/$/"/' "$T/containerd.d/own.toml"
eventually says '^nvidia own runc$' field node/node '.status.runtimeHandlers[*].name'
must "$ROOT/manifests/quickstart/containers/build-image" "$T/hello.tar"
must k image import --data-dir "$DATA" "$T/hello.tar"

step "allocatable"
bytes() { field node/node ".status.$1" | sed 's/i$//' | numfmt --from=iec; }
must test $(($(bytes capacity.memory) - $(bytes allocatable.memory))) = $((65 << 20))
must test $(($(bytes capacity.ephemeral-storage) - $(bytes allocatable.ephemeral-storage))) = $((1 << 20))
must says "^$(($(field node/node .status.capacity.cpu) * 1000 - 100))m$" field node/node .status.allocatable.cpu

# Their limits are measured every 10 s, which the next steps pass.
pod layer 'dd if=/dev/zero of=/big bs=1M count=3' 'securityContext: {runAsUser: 0}, resources: {limits: {ephemeral-storage: 2Mi}}'
pod modest 'echo small > /small' 'securityContext: {runAsUser: 0}, resources: {limits: {ephemeral-storage: 2Mi}}'
pod chatty 'yes | head -c 200000' 'resources: {limits: {ephemeral-storage: 1Mi}}'

step "pod cgroups"
on_node() { "$@"; }
pod_cgroups /keelson/kubepods/podUID /keelson/kubepods/burstable/podUID /keelson/kubepods/besteffort/podUID

step "RuntimeClass"
eventually says '^nvidia$' field runtimeclass/nvidia .handler
must says 'RuntimeClass "absent" not found' k create -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: absent},
    spec: {runtimeClassName: absent, containers: [{name: c, image: host}]}}'
must k create -f - <<END
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: own}, handler: own, overhead: {podFixed: {memory: 8Mi}},
 scheduling: {nodeSelector: {kubernetes.io/os: linux}, tolerations: [{key: own, operator: Exists}]}}
---
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: elsewhere}, handler: runsc}
END
# containerd 2 has asked it for its features.
must touch "$T/nvidia.log"
must not grep create "$T/nvidia.log"
pod gpu true '' 'runtimeClassName: nvidia'
pod own true 'resources: {limits: {memory: 32Mi}}' 'runtimeClassName: own'
pod elsewhere true '' 'runtimeClassName: elsewhere'
ready gpu own
must grep -q "create .*$(field pod/gpu '.status.containerStatuses[0].containerID' | cut -d/ -f3)" "$T/nvidia.log"
must says '^8Mi linux .*own' field pod/own '.spec.overhead.memory} {.spec.nodeSelector.kubernetes\.io/os} {.spec.tolerations[*].key'
must says "^$((40 << 20))$" memory_limit "/keelson/kubepods/burstable/pod$(field pod/own .metadata.uid)"
eventually says 'no runtime handler "runsc", only nvidia, own, runc' k describe pod elsewhere

step "ephemeral storage"
for name in layer chatty; do
    eventually says '^Failed Evicted Pod ephemeral local storage usage exceeds the total limit' \
        field pod/$name '.status.phase} {.status.reason} {.status.message'
done
must says '^Running$' field pod/modest .status.phase

step "a default handler"
must k down
must k up --default-runtime-handler nvidia --node-name node
pod plain true
ready plain
must grep -q "create .*$(field pod/plain '.status.containerStatuses[0].containerID' | cut -d/ -f3)" "$T/nvidia.log"
passed
