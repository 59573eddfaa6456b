# upgrade-pods.sh KEELSON PREVIOUS: a running cluster on the pod network is upgraded in place, and no pod notices.
. "$(dirname "$0")/released-cluster.sh"
# As a package does it: the new binary takes the path of the old one.
install_binary() { must install "$1" "$T/keelson.new"; must mv "$T/keelson.new" "$T/keelson"; }
CURRENT=$KEELSON KEELSON=$T/keelson
install_binary "$2"
form_cluster
serves 1
objects > "$T/before.json"
# The sandboxes' and containers' main processes.
processes() { pgrep -f '^(/pause|sh /site/serve|python3 -ISc)' -P "$(pgrep -d, -f 'container(d)?-shim')"; }
containers() {
    field pods '.items[*].status.containerStatuses[*].containerID}{.items[*].status.containerStatuses[*].restartCount'
}
# A node that starts checks its runtime with a sandbox of its own, which comes and goes.
record_processes() { PROCESSES=$(processes); [ "$(wc -l <<< "$PROCESSES")" = 16 ]; }
eventually record_processes
CONTAINERS=$(containers)

# Suspended, since its deadline stops the servers of a6afa5f once it runs.
must k create namespace long
must k apply -n long -f - <<END
{apiVersion: batch/v1, kind: Job, metadata: {name: long}, spec: {suspend: true, activeDeadlineSeconds: 9999999999,
 template: {spec: {restartPolicy: Never, containers: [{name: c, image: "localhost/hello:1", command: ["true"]}]}}}}
END

install_binary "$CURRENT"
VERSION=$(k --version | sed -n 's/^keelson //p')
for node in s1 s2 a1; do
    step "upgrading $node"
    stop $node; start $node ${COMMAND[$node]}
    eventually says "\+$VERSION-keelson" field node/$node .status.nodeInfo.kubeletVersion
    serves 1
done

step "a Job with a deadline of three centuries runs"
must k patch -n long job/long --type merge -p '{"spec": {"suspend": false}}'
must k wait -n long job/long --for=condition=Complete --timeout="${PATIENCE}s"
must k delete namespace long --timeout="${PATIENCE}s"

step "no pod has restarted, and nothing has rolled"
# Once these are observed, the new controllers have planned each workload.
for workload in deployment/web statefulset/journal daemonset/each; do
    must k patch $workload --type merge -p '{"spec": {"revisionHistoryLimit": 9}}'
    eventually says "^$(field $workload .metadata.generation)\$" field $workload .status.observedGeneration
done
python3 - "$T/before.json" <<'END'
import json, sys
objects = json.load(open(sys.argv[1]))
for item in objects["items"]:
    if (item["kind"], item["metadata"]["name"]) in [("Deployment", "web"), ("StatefulSet", "journal"), ("DaemonSet", "each")]:
        item["metadata"]["generation"] += 1
        item["spec"]["revisionHistoryLimit"] = 9
json.dump(objects, open(sys.argv[1], "w"))
END
must unchanged "$T/before.json"
is_same() { [ "$("${@:2}")" = "$1" ]; }
eventually is_same "$PROCESSES" processes
must test "$(containers)" = "$CONTAINERS"

step "a container that exits restarts in its old sandbox"
SANDBOXES=$(pgrep -xf /pause | grep -Fx "$PROCESSES") ADDRESSES=$(field pods '.items[*].status.podIP')
for pod in $(k get pods -l 'app in (web,journal,each)' -o name); do k exec "$pod" -- touch /tmp/exit; done
# Not the canary, whose crash would roll it back.
for process in $(pgrep -f '^python3 -ISc'); do
    if grep -qzx MODEL_VERSION=1 "/proc/$process/environ"; then must kill -9 "$process"; fi
done
restarted_once() { [ "$(field pods '.items[*].status.containerStatuses[*].restartCount' | tr ' ' '\n' | grep -cx 1)" = 7 ]; }
eventually restarted_once
serves 2
eventually is_same "$SANDBOXES" pgrep -xf /pause
must test "$(field pods '.items[*].status.podIP')" = "$ADDRESSES"
must unchanged "$T/before.json"

step "old pods are replaced, and leave no process"
must k delete pods --field-selector status.phase=Running --timeout "${PATIENCE}s"
serves 3
for process in $SANDBOXES; do eventually test ! -e "/proc/$process"; done
passed
