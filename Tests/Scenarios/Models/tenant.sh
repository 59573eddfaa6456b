# bash tenant.sh PATH/TO/keelson: a tenant under Pod Security serves models on two nodes, as the docs
# describe it, and they outlive the server.
. "$(dirname "$0")/../Harness/harness.sh"
cluster
import_hello
must k model enable-kserve
tenant team
team() { as_tenant team k "$@"; }
# ask NODE SERVICE PATH CURL-FLAG...
ask() { on "$1" curl --silent --max-time 30 "http://$(as_tenant team field "service/$2" .spec.clusterIP)$3" "${@:4}"; }
mkdir -p "$T/files/1" "$T/files/2"
echo one > "$T/files/1/iris.joblib"
echo two > "$T/files/2/iris.joblib"
must busybox httpd -p 10.9.0.254:8000 -h "$T/files"
SERVER='image: "localhost/hello:1", command: [httpd, -f, -p, "8080", -h, /mnt/models],
    resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 64Mi}},
    readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1, timeoutSeconds: 30}'

step "an InferenceService and its canary"
eventually k apply -f - <<END
{apiVersion: serving.kserve.io/v1alpha1, kind: ClusterServingRuntime, metadata: {name: files},
 spec: {supportedModelFormats: [{name: sklearn, autoSelect: true}], containers: [{name: kserve-container, $SERVER}]}}
---
{apiVersion: models.keelson.dev/v1alpha1, kind: ClusterServingRuntime, metadata: {name: files},
 spec: {supportedModelFormats: [{name: file, autoSelect: true}], containers: [{name: server, $SERVER}]}}
END
inference() {
    eventually team apply -f - <<END
{apiVersion: serving.kserve.io/v1beta1, kind: InferenceService, metadata: {name: iris}, spec: {predictor: {
 minReplicas: 2, terminationGracePeriodSeconds: 2, ${2:-} sklearn: {storageUri: "http://10.9.0.254:8000/$1/iris.joblib"}}}}
END
}
inference 1
must team wait --for condition=Ready isvc/iris "--timeout=${PATIENCE}s"
eventually says '^(s1 a1|a1 s1)$' as_tenant team field pods '.items[*].spec.nodeName'
inference 2 'canaryTrafficPercent: 20,'
for node in s1 a1; do
    eventually says '^two$' ask $node iris-predictor /iris.joblib -H 'x-keelson-revision: canary'
    eventually says '^one$' ask $node iris-predictor /iris.joblib -H 'x-keelson-revision: stable'
done
eventually says 'True +80 +20' team get isvc iris

step "a prefetched model with a key, and resources over the runtime's"
must team apply -f - <<END
{apiVersion: models.keelson.dev/v1alpha1, kind: Model, metadata: {name: page},
 spec: {version: "1", format: {name: file}, uri: "http://10.9.0.254:8000/1/iris.joblib"}}
END
must says 'is on 2 of 2 nodes' team model prefetch page
must team apply -f - <<END
{apiVersion: models.keelson.dev/v1alpha1, kind: ModelDeployment, metadata: {name: page},
 spec: {model: {name: page, mountPath: /mnt/models}, terminationGracePeriodSeconds: 2, resources: {limits: {memory: 32Mi}}}}
END
must team rollout status modeldeployment/page
must says '^10m 16Mi 32Mi$' team get pods -l models.keelson.dev/deployment=page -o \
    'jsonpath={range .items[0].spec.containers[0].resources}{.requests.cpu} {.requests.memory} {.limits.memory}{end}'
KEY=$(team create apikey search --model page) || fail "no key"
is_guarded() {
    for node in s1 a1; do
        eventually says invalid_api_key ask $node page /iris.joblib
        eventually says '^one$' ask $node page /iris.joblib -H "Authorization: Bearer $KEY"
    done
}
is_guarded
eventually says 'page +search' team top models --by-key

step "all of it outlives the server"
pods() { team get pods -l models.keelson.dev/revision -o 'jsonpath={.items[*].status.containerStatuses[*].containerID}'; }
BEFORE=$(pods)
stop s1 -KILL
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
is_guarded
eventually says 'True +80 +20' team get isvc iris
must test "$(pods)" = "$BEFORE"
inference 2
eventually says 'True +100' team get isvc iris
eventually says '^two$' ask a1 iris-predictor /iris.joblib -H 'x-keelson-revision: stable'
passed
