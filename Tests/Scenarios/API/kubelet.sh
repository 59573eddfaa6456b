# A stock kubelet as a node. It takes over the containerd and the CNI configuration of an agent.
. "$(dirname "$0")/../Harness/machines.sh"
TOOLS=$ROOT/.build/tools
plug s1 0 1; plug k1 0 2
start s1 server --api-listen 10.9.0.1:6443 --roles store,api,controllers --cluster-cidr 10.244.0.0/16
start k1 $(invitation agent)
must "$ROOT/manifests/quickstart/containers/build-image" "$T/hello.tar"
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
cat > "$T/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$(echo /run/keelson/*/containerd.sock)
authentication: {x509: {clientCAFile: $T/s1/pki/ca.crt}}
cgroupDriver: cgroupfs
cgroupsPerQOS: false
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
on k1 "$TOOLS/kubernetes/bin/kubelet" --config "$T/kubelet.yaml" --kubeconfig "$T/node.config" \
    --hostname-override stock --node-ip 10.9.0.2 > "$T/kubelet.log" 2>&1 &
eventually ready_nodes 1

step "a Deployment"
must k create -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: hello}
spec:
  selector: {matchLabels: {app: hello}}
  template:
    metadata: {labels: {app: hello}}
    spec:
      containers:
      - name: c
        image: localhost/hello:1
        command: [sh, -c, 'echo started; exec sleep 999']
END
must k rollout status deployment/hello --timeout="${PATIENCE}s"
for client in "$KEELSON" "$TOOLS/kubectl/bin/kubectl"; do
    eventually says '^started$' "$client" logs deployment/hello --tail 1
    token=$("$client" exec deployment/hello -- busybox cat /var/run/secrets/kubernetes.io/serviceaccount/token)
    must says 'User ..system:serviceaccount:default:default.. cannot list' \
        curl -s --cacert "$T/s1/pki/ca.crt" -H "Authorization: Bearer $token" https://10.9.0.1:6443/api/v1/secrets
done
eventually says '"name":"hello-' k get --raw /api/v1/nodes/stock/proxy/pods
must not grep -i 'is forbidden: User' "$T/kubelet.log"
must k scale deployment hello --replicas 0
must k delete pods --all --grace-period 1
passed
