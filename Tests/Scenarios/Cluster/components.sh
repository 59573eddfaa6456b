# The child processes of a server and an agent are killed and stopped; the API and the pods go on.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1
import_hello
child() { pgrep --parent "${PIDS[$1]}" --full "^keelson $2-process"; }
is_new() { local now; now=$(child "$1" "$2") && [ "$now" != "$3" ]; }
for node in s1 a1; do
    eventually k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: on-$node}, spec: {nodeName: $node, containers: [{name: c, image: "localhost/hello:1"}]}}
END
done
must k wait --for=condition=Ready pod --all --timeout="${PATIENCE}s"
containers() { field pods '.items[*].status.containerStatuses[*].containerID'; }
BEFORE=$(containers)

for signal in KILL STOP; do
    step "SIG$signal"
    declare -A OLD=()
    for entry in s1:controller s1:node a1:node; do OLD[$entry]=$(child "${entry%:*}" "${entry#*:}"); done
    must kill -$signal "${OLD[@]}"
    must k create deployment "after-${signal,,}" --image=localhost/hello:1
    for entry in "${!OLD[@]}"; do eventually is_new "${entry%:*}" "${entry#*:}" "${OLD[$entry]}"; done
    must k wait --for=condition=Available "deployment/after-${signal,,}" --timeout="${PATIENCE}s"
    for node in s1 a1; do eventually k exec on-$node -- true; done
done
must grep 'restarting the node agent.*no answer' "$T/s1.log"
must k delete deployments --all
same_containers() { [ "$(field pod/on-a1 '.status.containerStatuses[*].containerID') $(field pod/on-s1 '.status.containerStatuses[*].containerID')" = "$BEFORE" ]; }
must same_containers

step "the children die with their parent"
old=$(child s1 controller; child s1 node)
stop s1 -KILL
for process in $old; do eventually test ! -e "/proc/$process/fd/0"; done

step "a limit that is too small stops nothing, and is a problem"
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd --process-memory-limit 1Mi
eventually fails_with 'server s1: the node agent needs more memory than its limit of 1Mi: set --process-memory-limit [0-9]+Mi' k status
stop s1

step "an object is removed without the API"
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
creates k create configmap harmful
stop s1
launch s1 server --api-listen 10.9.0.1:6443 --runtime containerd --roles store
awk '/^```sh store-alone/ { on = 1; next } /^```/ { on = 0 } on' "$ROOT/docs/guides/RECOVERY.md" |
    sed "s|/var/lib/keelson/server|$T/s1|; s|shop/|default/|g" > "$T/remove.sh"
eventually grep 'serving the store alone' "$T/s1.log"
must env -C "$T" bash -e remove.sh
must grep '"name":"harmful"' "$T/removed.json"
stop s1
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
eventually fails_with NotFound k get configmap harmful
passed
