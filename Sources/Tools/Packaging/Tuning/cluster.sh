# Sourced by train.sh: a server and an agent with the example manifests, under a load on the API.

step "a cluster with the examples"
echo 'training,admin,1,system:masters' > "$T/tokens"
cluster -- --token-auth-file "$T/tokens" --backup-dir "$T/backups" --backup-continuous --encryption-key-file "$T/key"
import_hello
profiled apply -f "$ROOT/manifests/quickstart" -f "$ROOT/manifests/quickstart/containers" --wait --timeout "${PATIENCE}s"
for example in "$ROOT"/manifests/examples/{03,04,07,13}-*; do must k apply -f "$example"; done
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=hello.test -keyout "$T/hello.key" -out "$T/hello.crt"
must k create secret tls hello --cert "$T/hello.crt" --key "$T/hello.key"
must k apply -f - <<< '{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: hello}, spec: {
    tls: [{hosts: [hello.test], secretName: hello}], defaultBackend: {service: {name: hello, port: {number: 80}}}}}'
eventually $CURL --insecure --connect-to ::10.9.0.1: https://hello.test/
load 100 -c2 -m2 --connect-to 10.9.0.1:443 https://hello.test/
load 100 --h1 -c4 --connect-to 10.9.0.1:443 https://hello.test/
must on s1 $CURL "http://$(field service/iris .spec.clusterIP)/v2/models/iris/infer" -d "@$ROOT/manifests/iris-request.json"
profiled scale deployment hello --replicas 8
profiled rollout status deployment/hello --timeout "${PATIENCE}s"
profiled exec deployment/hello -- wget -qO- http://web.default.svc.cluster.local
profiled logs deployment/web

step "the API"
API=https://10.9.0.1:6443 TOKEN='Authorization: Bearer training'
must k create namespace load
eventually k get serviceaccount default -n load
# exercise COUNT GROUP RESOURCE BODY: creates that many objects, reads and changes them under a watch, and deletes half.
exercise() {
    local url=$API/$2/namespaces/load/$3 half=$(($1 / 2)) json='Content-Type: application/json' watcher
    curl --silent --insecure -H "$TOKEN" "$url?watch=1" > /dev/null & watcher=$!
    printf '{"metadata": {"generateName": "load-", "labels": {"team": "blue", "stage": "test"}}, %s}' "$4" > "$T/body"
    load $half --h1 -c5 -H "$TOKEN" -H "$json" -d "$T/body" "$url"
    load $half -m10 -H "$TOKEN" -H "$json" -d "$T/body" "$url"
    k get "$3" -n load -l team=blue -o name | sed "s|.*/|$url/|" > "$T/urls"
    echo '{"metadata": {"labels": {"stage": "live"}, "annotations": {"example.com/owner": "blue"}}}' > "$T/body"
    load "$1" -m10 -H "$TOKEN" -H ':method: PATCH' -H 'Content-Type: application/merge-patch+json' -d "$T/body" -i "$T/urls"
    load "$1" -m10 -H "$TOKEN" -i "$T/urls"
    load 8 -H "$TOKEN" "$url" "$url?limit=30" "$url?labelSelector=stage%3Dlive" "$url?resourceVersion=0"
    $CURL --insecure -H "$TOKEN" "$(head -1 "$T/urls")" | sed 's/"live"/"old"/' > "$T/body"
    load $half --h1 -c5 -H "$TOKEN" -H ':method: PUT' -H "$json" -d "$T/body" "$(head -1 "$T/urls")?dryRun=All"
    load 4 -H "$TOKEN" -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io' "$url"
    load $half -m10 -H "$TOKEN" -H ':method: DELETE' -i "$T/urls"
    kill $watcher
}
CONTAINER='{"name": "worker", "image": "registry.example/worker:2.4", "command": ["worker", "--queue", "mail"],
    "env": [{"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}}, {"name": "THREADS", "value": "4"}],
    "ports": [{"containerPort": 9090}], "livenessProbe": {"tcpSocket": {"port": 9090}},
    "resources": {"requests": {"memory": "64Mi"}, "limits": {"cpu": "1"}}, "volumeMounts": [{"name": "cache", "mountPath": "/cache"}]}'
POD="\"containers\": [$CONTAINER], \"volumes\": [{\"name\": \"cache\", \"emptyDir\": {}}]"
exercise 400 api/v1 pods "\"spec\": {\"schedulerName\": \"none\", $POD}"
exercise 200 api/v1 configmaps '"data": {"settings.ini": "[mail]\nhost = mail.example\nport = 25\n", "level": "3"}'
exercise 100 api/v1 secrets '"data": {"password": "dHJhaW5pbmc="}'
exercise 100 apis/coordination.k8s.io/v1 leases '"spec": {"holderIdentity": "blue", "leaseDurationSeconds": 40}'
exercise 40 api/v1 services '"spec": {"selector": {"app": "worker"}, "ports": [{"port": 80}]}'
exercise 100 apis/examples.keelson.dev/v1 boats '"apiVersion": "examples.keelson.dev/v1", "kind": "Boat", "spec": {"length": 4, "name": "Ada"}'
# A ConfigMap in protobuf, which stock clients send.
printf 'k8s\0\x0a\x0f\x0a\x02v1\x12\x09ConfigMap\x12\x17\x0a\x07\x12\x05load-\x12\x0c\x0a\x03key\x12\x05value' > "$T/body"
load 200 -m10 -H "$TOKEN" -H 'Content-Type: application/vnd.kubernetes.protobuf' -d "$T/body" "$API/api/v1/namespaces/load/configmaps"

step "the controllers, and server-side apply"
for round in 1 2; do
    for number in $(seq 20); do
        echo "--- {apiVersion: apps/v1, kind: Deployment, metadata: {name: worker-$number}, spec: {replicas: 2,
            selector: {matchLabels: {app: worker, number: n$number}}, template: {
            metadata: {labels: {app: worker, number: n$number, round: r$round}}, spec: {nodeSelector: {pool: none}, $POD}}}}"
    done > "$T/workers.yaml"
    profiled apply --server-side -n load -f "$T/workers.yaml"
    eventually says "worker-20-" k get pods -n load -l "round=r$round" -o name
done
profiled get pods -A
profiled get deployments -n load -o yaml
profiled describe deployment hello
LLVM_PROFILE_FILE=/run/profiles/%p.profraw must says worker k status
must k delete namespace load --timeout "${PATIENCE}s"
