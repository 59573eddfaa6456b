# Sourced after machines.sh: the server s1, and a stock kubelet as its node `stock`, with the image localhost/hello:1 and :2.
# The kubelet takes over the containerd and the CNI configuration of an agent.
TOOLS=$ROOT/.build/tools
plug s1 0 1; plug k1 0 2
echo 'admin,admin,1,"system:masters"' > "$T/tokens"
start s1 server --api-listen 10.9.0.1:6443 --roles store,api,controllers --cluster-cidr 10.244.0.0/16 --token-auth-file "$T/tokens"
start k1 $(invitation agent)
sed 's|"localhost/hello:1"|&,"localhost/hello:2"|' "$ROOT/manifests/quickstart/containers/build-image" | must sh -s "$T/hello.tar"
eventually k image import --data-dir "$T/k1" "$T/hello.tar"
eventually ready_nodes 1
# The agent imports the pause image for its first pod.
must k create job first --image localhost/hello:1 -- true
must k wait --for=condition=Complete job/first --timeout="${PATIENCE}s"
must k delete job first
eventually says 'No resources' k get pods
stop k1 -KILL
must k delete node k1

must openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes \
    -subj /O=system:nodes/CN=system:node:stock -keyout "$T/node.key" -out "$T/node.request"
must openssl x509 -req -in "$T/node.request" -CA "$T/s1/pki/ca.crt" -CAkey "$T/s1/pki/ca.key" -out "$T/node.crt"
cat > "$T/node.config" <<END
clusters: [{name: c, cluster: {server: "https://10.9.0.1:6443", certificate-authority: $T/s1/pki/ca.crt}}]
users: [{name: u, user: {client-certificate: $T/node.crt, client-key: $T/node.key}}]
contexts: [{name: c, context: {cluster: c, user: u}}]
current-context: c
END
# A kubelet needs pod cgroups for a resize. It removes those that it does not know, so it gets a root of its own.
CGROUP=kubelet-${T##*.} hierarchies=(/sys/fs/cgroup)
[ -e /sys/fs/cgroup/cgroup.controllers ] || hierarchies=(/sys/fs/cgroup/*/)
for hierarchy in "${hierarchies[@]}"; do must mkdir -p "$hierarchy/$CGROUP"; done
for file in /sys/fs/cgroup/cpuset/cpuset.{cpus,mems}; do [ ! -e $file ] || cat $file > "/sys/fs/cgroup/cpuset/$CGROUP/${file##*/}"; done
remove_kubelet() {
    local groups=("${hierarchies[@]/%//$CGROUP}")
    pkill -KILL --exact kubelet
    find "${groups[@]}" -name cgroup.procs -exec cat {} + | sort -u | xargs -r kill -KILL
    sleep 1
    find "${groups[@]}" -depth -type d -delete
} 2> /dev/null
cat > "$T/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$(echo /run/keelson/*/containerd.sock)
authentication: {x509: {clientCAFile: $T/s1/pki/ca.crt}}
clusterDomain: cluster.local
cgroupDriver: cgroupfs
cgroupRoot: /$CGROUP
enforceNodeAllocatable: []
failSwapOn: false
protectKernelDefaults: true
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 1Mi}
makeIPTablesUtilChains: false
END
# The kubelet would set these for the whole machine. It is shown the values that it wants instead.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=$(mktemp -p "$T"); echo "${setting#*=}" > "$file"
    must mount --bind "$file" "/proc/sys/${setting%=*}"
done
must mount -t tmpfs tmpfs /var/lib; must mount -t tmpfs tmpfs /var/log
# Its garbage collector takes a container that is about to start for a dead one, and would then remove the last run.
start_kubelet() {
    # It exits while containerd is away, and sometimes on a data race at its start.
    while nsenter --net=/run/netns/k1 "$TOOLS/kubernetes/bin/kubelet" --config "$T/kubelet.yaml" --kubeconfig "$T/node.config" \
        --hostname-override stock --node-ip 10.9.0.2 --maximum-dead-containers-per-container 2; [ $? != 137 ]; do sleep 1; done >> "$T/kubelet.log" 2>&1 &
    disown
}
start_kubelet
at_exit remove_kubelet
eventually ready_nodes 1
