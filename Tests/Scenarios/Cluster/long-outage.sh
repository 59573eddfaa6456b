# Three agents serve the quickstart without any server, while a container is killed and an agent reboots.
# Argument: the SECONDS of the outage. Pods are evicted after 340, unless the brake holds.
OUTAGE=${2:-600}
TIME_LIMIT=$((OUTAGE + 1500))
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1 a2 a3
must k patch node s1 -p '{"spec": {"unschedulable": true}}'
must k apply -f "$ROOT/manifests/quickstart/1-web.yaml" -f "$ROOT/manifests/quickstart/2-model.yaml" --wait --timeout="${PATIENCE}s"
must k scale deployment/web --replicas 3
must k rollout status deployment/web --timeout="${PATIENCE}s"
DNS=10.96.0.10
# serves NODE: by name, often enough to meet every replica.
serves() {
    local web iris
    web=$(on "$1" dig +short +time=5 "@$DNS" web.default.svc.cluster.local) || return
    iris=$(on "$1" dig +short +time=5 "@$DNS" iris.default.svc.cluster.local) || return
    for _ in {1..6}; do
        on "$1" $CURL -o /dev/null "http://$web" &&
            on "$1" $CURL -d "@$ROOT/manifests/iris-request.json" "http://$iris/v2/models/iris/infer" || return
    done
}
all_serve() { serves a1 && serves a2 && serves a3; }
eventually all_serve
pods() { field pods '.items[*].metadata.uid'; field pods '.items[*].status.podIP'; }
BEFORE=$(pods)
REBOOTED=$(k get pods -l app=web -o 'jsonpath={.items[0].spec.nodeName}')
replicas() { [ "$(pgrep --count --full 'python3 -m http.server')" = 3 ]; }
saved() { [ -z "$(find "$T"/a?/node/cache -newermt '-4 seconds')" ]; }
eventually saved

step "the server goes away"
stop s1 -KILL
end=$((SECONDS + OUTAGE))
must all_serve

step "a container is killed"
victim=$(pgrep --oldest --full 'python3 -m http.server')
must kill -KILL "$victim"
eventually test ! -e "/proc/$victim"
eventually replicas
eventually all_serve

step "$REBOOTED reboots"
stop "$REBOOTED" -KILL
eventually not pgrep --full "^keelson node-process $T/$REBOOTED"
descendants() { local child; for child in $(pgrep --parent "$1"); do echo "$child"; descendants "$child"; done; }
for process in $(ip netns pids "$REBOOTED"); do kill -KILL $(descendants "$process") "$process" 2> /dev/null; done
ip link delete "to-$REBOOTED"; ip netns delete "$REBOOTED"; plug "$REBOOTED" 1 "${REBOOTED#a}"
ip neighbour flush dev link1
for node in a1 a2 a3; do on $node ip neighbour flush dev eth0; done
launch "$REBOOTED" agent --runtime containerd
eventually replicas
eventually all_serve

step "no request fails for the rest of the outage"
while [ $SECONDS -lt $end ]; do must all_serve; sleep 5; done

step "the server returns, and no pod is replaced"
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
await "$REBOOTED"
eventually k status
# Beyond the grace period of nodes.
end=$((SECONDS + 45))
while [ $SECONDS -lt $end ]; do must test "$(pods)" = "$BEFORE"; sleep 5; done
must all_serve
passed
