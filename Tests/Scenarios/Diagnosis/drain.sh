# A drain raises no false alarm, and a lost node is one finding with all that it affects.
. "$(dirname "$0")/../Harness/harness.sh"
cluster
import_hello
receive_problems
must k cordon s1
must k create deployment web --image localhost/hello:1 --replicas 2 --port 8080
must k patch deployment web -p '{"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 1}}}}'
must k expose deployment web --port 80 --target-port 8080
must k apply -f - <<< '{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {minAvailable: 1, selector: {matchLabels: {app: web}}}}'
must k rollout status deployment/web --timeout "${PATIENCE}s"
for nodes in 's1 a1' 'a1 s1'; do
    step "drain ${nodes#* }"
    must k uncordon "${nodes% *}"
    k drain "${nodes#* }" --timeout "${PATIENCE}s" > "$T/drain.log" 2>&1 & drain=$!
    while kill -0 $drain 2> /dev/null; do must k status -n default; sleep 0.2; done
    must wait $drain
    must k rollout status deployment/web --timeout "${PATIENCE}s"
done
must not says . messages
step "a lost node"
stop a1 -KILL
eventually says 'Affects: deployment/web in default, service/web' k status service/web
must says '^1 problem' k status service/web
must fails_with 'node/a1: not ready' k status "$(k get pods -o name | head -1)"
eventually says 'node/a1: not ready' messages
must test "$(messages | wc -l)" = 1
passed
