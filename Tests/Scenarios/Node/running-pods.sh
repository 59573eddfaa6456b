# What clients do to a running pod on an agent: every exec and log protocol, debugging and resizing.
. "$(dirname "$0")/../Harness/harness.sh"
PATH=$ROOT/.build/tools/kubectl/bin:$PATH
cluster s1 a1
import_hello
# pod NAME FIELDS [SPEC]: a container `app` on the agent.
pod() {
    eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: $1},
 spec: {nodeName: a1, terminationGracePeriodSeconds: 1, ${3:-} containers: [{name: app, $2}]}}
END
}
hello='image: "localhost/hello:1"'
size='resources: {requests: {cpu: 100m, memory: 32Mi}, limits: {cpu: 200m, memory: 64Mi}}'
pod web "$hello, $size, command: [sh, -c, 'echo greeting; exec httpd -f -p 8080 -h /www'],
    ports: [{containerPort: 8080, hostPort: 8181}]"
pod host "image: host, $size, command: [sleep, '9999']"
pod strict "$hello, $size, resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]"
must k wait --for=condition=Ready pod/web pod/host pod/strict --timeout="${PATIENCE}s"

step "a pod with a week of grace is gone when its process ends"
must kubectl run week --image=localhost/hello:1 --overrides '{"spec": {"nodeName": "a1", "terminationGracePeriodSeconds": 604800}}' \
    --command -- sh -c 'trap exit TERM; echo started; sleep 9999 & wait'
eventually says started k logs week
must k delete pod week --timeout="${PATIENCE}s"

step "exec, attach and port-forward over SPDY"
spdy() { KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false KUBECTL_PORT_FORWARD_WEBSOCKETS=false kubectl "$@"; }
head -c 3000000 /dev/urandom > "$T/noise"
spdy exec -i web -- cat < "$T/noise" > "$T/echoed"
must cmp "$T/noise" "$T/echoed"
spdy exec web -- sh -c 'echo out; echo err >&2; exit 7' > "$T/out" 2> "$T/err"
must test $? = 7 -a "$(cat "$T/out")" = out
must grep -qx err "$T/err"
must says /dev/pts/ env KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false script -qec 'kubectl exec -it web -- tty' /dev/null
spdy port-forward web 18080:8080 > "$T/forward.log" 2>&1 &
eventually says Hello $CURL http://127.0.0.1:18080/

step "older WebSocket protocols"
kubectl proxy --port=8001 --disable-filter > /dev/null 2>&1 &
eventually $CURL http://127.0.0.1:8001/version
must run_python channels

step "an ephemeral container sees its target, runs once, and obeys Pod Security"
must kubectl debug web --image=localhost/hello:1 --target=app --container=look --profile=baseline -- ps
eventually says 'httpd -f' k logs web -c look
debugger() { field pod/web '.status.ephemeralContainerStatuses[0]'"$1"; }
eventually says '^0$' debugger .state.terminated.exitCode
# The end of its input would detach the client.
must kubectl debug web -i --container=shell --image=localhost/hello:1 --profile=baseline -- sh \
    < <(echo 'echo answer-$((6 * 7)); exit'; sleep "$PATIENCE")
eventually says answer-42 k logs web -c shell
must k label namespace default pod-security.kubernetes.io/enforce=baseline
must fails_with PodSecurity kubectl debug strict --image=localhost/hello:1 --profile=sysadmin -- id
must fails_with PodSecurity kubectl debug strict --image=host --profile=baseline -- id
must k label namespace default pod-security.kubernetes.io/enforce-

step "resizing"
resize() { must kubectl patch pod "$1" --subresource=resize -p "{\"spec\":{\"containers\":[{\"name\":\"app\",\"resources\":$2}]}}"; }
app() { field "pod/$1" ".status.containerStatuses[0]$2"; }
# The memory limits of a pod's cgroup and of its containers'.
limits() { find /sys/fs/cgroup -path "*pod$(field "pod/$1" .metadata.uid)*" \( -name memory.max -o -name memory.limit_in_bytes \) -exec cat {} + 2> /dev/null; }
for name in web host strict; do
    resize $name '{"requests":{"cpu":"150m"},"limits":{"cpu":"400m","memory":"96Mi"}}'
    eventually says '^96Mi$' app $name .resources.limits.memory
    must test "$(limits $name | grep -cx $((96 << 20)))" = 2
done
must test "$(app web .restartCount) $(app host .restartCount) $(app strict .restartCount)" = '0 0 1'
resize web '{"requests":{"cpu":"50m"},"limits":{"cpu":"50m"}}'
eventually says '^50m$' app web .resources.limits.cpu
resize web '{"requests":{"cpu":"5000"},"limits":{"cpu":"5000"}}'
pending() { field pod/web '.status.conditions[?(@.type=="PodResizePending")].reason'; }
eventually says Infeasible pending
must test "$(field pod/web .status.observedGeneration)" = "$(field pod/web .metadata.generation)"

step "a restarted agent applies what changed meanwhile, and repeats nothing"
stop a1 -KILL
resize web '{"requests":{"cpu":"60m"},"limits":{"cpu":"60m"}}'
start a1 agent --runtime containerd
eventually says '^60m$' app web .resources.limits.cpu
must not says . pending
must test "$(app web .restartCount) $(debugger .restartCount)" = '0 0'

step "a taken host port fails the pod"
pod rival "$hello, ports: [{containerPort: 8080, hostPort: 8181, hostIP: 10.9.1.1}]"
pod other "$hello, ports: [{containerPort: 8080, hostPort: 8181, protocol: UDP}]"
eventually says '^NodePorts$' field pod/rival .status.reason
eventually says '^Running$' field pod/other .status.phase

step "names of pods, and extended resources"
address=$(field pod/web .status.podIP)
eventually says Hello k exec other -- wget -qO- "http://${address//./-}.default.pod.cluster.local:8080"
must kubectl patch node a1 --subresource=status -p '{"status":{"capacity":{"example.com/dongle":"3"}}}'
eventually says '^3$' field node/a1 '.status.allocatable.example\.com/dongle'

step "field selectors, APIServices, revisions, preemption and a namespace's conditions"
must run_python api_behaviours

step "a deleted pod that a finalizer holds has ended"
must k patch pod other -p '{"metadata":{"finalizers":["example.com/hold"]}}'
must k delete pod other --wait=false
eventually says '^Failed$' field pod/other .status.phase

step "a namespace goes though its Job wants another pod"
must k create namespace busy
creates k create job work --namespace busy --image=localhost/hello:1 -- sh -c 'trap "exit 1" TERM; sleep 9999 & wait'
eventually says Running k get pods --namespace busy
must k delete namespace busy --timeout="${PATIENCE}s"
passed
