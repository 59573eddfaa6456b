# bash kubelet-comparison.sh KEELSON FIRST COUNT [WIDTH]: seeded pods run on an agent and on a stock kubelet of one cluster, and must fare
# alike. WIDTH seeds run at a time. The first batch also has five planted differences. Under the pods of the following batches, in turn,
# the node programs, their containerds, both or nothing are killed and started again. Before the agent joins, the kubelet alone runs a Deployment.
TIME_LIMIT=${TIME_LIMIT:-7200}
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Harness/joined-kubelet.sh"

step "the kubelet runs a Deployment with tokens, logs and exec"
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
must k delete deployment hello

step "an agent joins, and has the same labels"
mapfile -d '' containerd < "/proc/$(pgrep --exact containerd)/cmdline"
plug a1 0 3
start a1 $(invitation agent)
eventually k image import --data-dir "$T/a1" "$T/hello.tar"
eventually ready_nodes 2
must test "$(field node/a1 .metadata.labels | sed s/a1/stock/)" = "$(field node/stock .metadata.labels)"

step "both reject a pod that does not fit, and warn of too many name servers"
for node in stock a1; do
    pod() { must k run "$1-$node" --image localhost/hello:1 --restart Never --overrides '{"spec": {"nodeName": "'$node'", '"$2"'}}'; }
    pod elsewhere '"nodeSelector": {"disk": "none"}'
    pod large '"containers": [{"name": "c", "image": "localhost/hello:1", "resources": {"requests": {"cpu": "9000"}}}]'
    pod names '"terminationGracePeriodSeconds": 0, "dnsPolicy": "Default", "dnsConfig": {"nameservers": ["192.0.2.1", "192.0.2.2", "192.0.2.3"]}'
done
for node in stock a1; do
    eventually says '^Failed NodeAffinity' field "pod/elsewhere-$node" '.status.phase} {.status.reason'
    eventually says '^Failed OutOfcpu' field "pod/large-$node" '.status.phase} {.status.reason'
    eventually says localhost/hello:1 field "node/$node" .status.images
    eventually says DNSConfigForming k get events --field-selector "involvedObject.name=names-$node"
done
must k delete pods --all

# The agent starts its own containerd again. The scenario's PID namespace has no others.
restart_containerds() {
    must pkill -KILL --exact containerd
    sleep 1
    setsid nsenter --net=/run/netns/k1 "${containerd[@]}" >> "$T/containerd.log" 2>&1 &
    disown
}
differs='' batches=0 width=${4:-32}
for ((first = $2; first < $2 + $3; first += width)); do
    last=$((first + width < $2 + $3 ? first + width - 1 : $2 + $3 - 1))
    batch=("$first" "$last") restarts=$((batches++ % 4))
    [ $batches != 1 ] || batch+=(planted)
    export RESTARTS_CONTAINERD=$((restarts == 2))
    step "seeds $first to $last"
    run_python kubelet_comparison start "${batch[@]}" || differs=yes
    must pgrep --exact kubelet
    if ((restarts & 1)); then must pkill -KILL --exact kubelet; stop a1 -KILL; fi
    if ((restarts & 2)); then restart_containerds; fi
    if ((restarts & 1)); then start_kubelet; start a1 agent --runtime containerd; fi
    if ((restarts)); then run_python kubelet_comparison restarted "${batch[@]}" || differs=yes; fi
    run_python kubelet_comparison stop "${batch[@]}" || differs=yes
done
[ -z "$differs" ] || fail "the agent differs from the kubelet, or a planted difference was not found"
passed
