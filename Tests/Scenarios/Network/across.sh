# NetworkPolicies, the model gateway and Ingress between a server and agents on the same link (a1)
# and on another (a2).
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug a1 0 2; plug a2 1 1
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
launch a1 $(invitation agent); launch a2 $(invitation agent)
await a1; await a2
eventually ready_nodes 3
declare -A POD
for node in s1 a1 a2; do
    must k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: on-$node, labels: {app: on-$node}}, spec: {nodeName: $node,
        terminationGracePeriodSeconds: 0, containers: [{name: c, image: host, ports: [{name: web, containerPort: 8080}],
        command: [python3, -IS, $SCENARIOS/Harness/peer.py, serve, $node]}]}}"
done
for node in s1 a1 a2; do
    eventually says '^10\.' field pod/on-$node .status.podIP; POD[$node]=$(cat "$T/heard")
    eventually on $node $CURL "http://${POD[$node]}:8080"
done
must k create service clusterip on-a1 --tcp 80:8080
SERVICE=$(field service/on-a1 .spec.clusterIP)
# from NODE COMMAND...: in the network namespace of that node's pod.
from() { nsenter --net="/proc/$(pgrep -n -f "peer.py serve $1\$")/ns/net" "${@:2}"; }
open() { eventually from "$1" $CURL --max-time 3 "http://$2"; }
shut() { eventually says 'curl: \(28\)' from "$1" $CURL --connect-timeout 1 "http://$2"; }
policy() { must k apply -f - <<< "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: only}, spec: {$1}}"; }

step "ingress rules select pods of other nodes"
for node in s1 a2; do open $node "$SERVICE"; done
for pair in s1:a2 a2:s1; do
    let_in=${pair%:*} kept_out=${pair#*:}
    policy "podSelector: {matchLabels: {app: on-a1}}, ingress: [{from: [{podSelector: {matchLabels: {app: on-$let_in}}}], ports: [{port: web}]}]"
    for target in "${POD[a1]}:8080" "$SERVICE"; do shut $kept_out "$target"; open $let_in "$target"; done
done
must k label pod on-a2 --overwrite app=other
shut a2 "$SERVICE"

step "egress rules do"
policy 'podSelector: {matchLabels: {app: other}}, policyTypes: [Egress], egress: [{to: [{podSelector: {matchLabels: {app: on-a1}}}], ports: [{port: web}]}]'
shut a2 "${POD[s1]}:8080"; open a2 "$SERVICE"; open s1 "${POD[a2]}:8080"
must k delete networkpolicy only
open a2 "${POD[s1]}:8080"

step "a model on one agent answers on every node"
model() {
    must k apply -f - <<< "{apiVersion: models.keelson.dev/v1alpha1, kind: Model, metadata: {name: m-$1},
        spec: {modelName: m, version: '$1', format: {name: stub}, uri: 'data:,$2'}}"
}
model 1 good; model 2 broken; model 3 better
must k apply -f - <<END
apiVersion: models.keelson.dev/v1alpha1
kind: ServingRuntime
metadata: {name: stub}
spec:
  supportedModelFormats: [{name: stub, autoSelect: true}]
  containers:
  - name: server
    command: [python3, -IS, $ROOT/Tests/Scenarios/Models/stand_in.py]
    env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
    readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 1, timeoutSeconds: 30}
---
apiVersion: models.keelson.dev/v1alpha1
kind: ModelDeployment
metadata: {name: m}
spec:
  model: {name: m, version: "1"}
  nodeSelector: {kubernetes.io/hostname: a1}
  rollout: {steps: [{percent: 50, minRequests: 20}], verifySeconds: 1, fallbackSeconds: 0}
END
eventually says '^10\.' field service/m .spec.clusterIP; MODEL=http://$(cat "$T/heard")
for node in s1 a1 a2; do
    eventually says '^good$' from $node $CURL --max-time 5 "$MODEL"
    eventually says '^good$' on $node $CURL --max-time 5 "$MODEL"
    eventually says 'keelson_model_' on $node $CURL "$MODEL/-/metrics"
done

step "requests at another agent's gateway decide a rollout"
change() { must k patch modeldeployment m --type merge -p "{\"spec\": {$1}}"; }
after_requests() { from a2 curl -s --max-time 30 -d x "$MODEL/?[1-10]" > /dev/null; field modeldeployment/m "$1"; }
change '"model": {"version": "2"}'
eventually says BlockedByFailedLoad after_requests .status.modelStatus.transitionStatus
change '"model": {"version": "3"}'
eventually says UpToDate after_requests .status.modelStatus.transitionStatus
eventually says '^3{20}$' from s1 $CURL -d x "$MODEL/?[1-20]"

step "a request there wakes the model"
change '"minReplicas": 0, "maxReplicas": 1, "scaleDownDelaySeconds": 5'
eventually says 'No resources' k get pods -l models.keelson.dev/deployment=m
must says '^better$' from a2 $CURL --max-time "$PATIENCE" "$MODEL"

step "an Ingress on every node's address"
must k apply -f - <<< '{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: all},
    spec: {defaultBackend: {service: {name: on-a1, port: {number: 80}}}}}'
for address in 10.9.0.1 10.9.0.2 10.9.1.1; do eventually says '^a1 ' $CURL --max-time 5 "http://$address"; done
passed
