# The commands around `status`: a restore that times out, logs of ephemeral containers, and the role view.
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
must k up --runtime containerd
import_hello
tenant shop
must k create rolebinding viewer -n shop --clusterrole view --user viewer
shop() { as_tenant shop k "$@"; }
viewer() { k "$@" -n shop --as viewer; }
must shop create configmap settings --from-literal A=1
must shop apply -f - <<< '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
    spec: {terminationGracePeriodSeconds: 0, containers: [{name: web, image: "localhost/hello:1", envFrom: [{configMapRef: {name: settings}}]}]}}}}'
must shop rollout status deployment/web --timeout "${PATIENCE}s"

step "ephemeral containers"
pod=$(shop get pods -o name)
must k debug -n shop "$pod" --image localhost/hello:1 -- echo from-the-debugger
eventually says from-the-debugger viewer logs "$pod" --all-containers

step "the role view"
must fails_with 'not found' viewer model call absent
must says '[Ff]orbidden|permission' viewer doctor
"$KEELSON" dashboard -n shop --as viewer > "$T/dashboard.log" 2>&1 &
eventually grep -q token= "$T/dashboard.log"
url=$(grep -om1 'http://[^ ]*' "$T/dashboard.log")
must says notChecked $CURL "${url%%/#*}/run" -H "Authorization: Bearer ${url##*=}" --json '{"action": "status", "namespace": "shop"}'

step "a restore that times out names the cause"
good=r$(shop get deployment web -o 'jsonpath={.metadata.resourceVersion}')
must shop delete deployment/web configmap/settings
must fails_with 'configmap/settings in shop: .*does not exist' shop restore deployment/web --to "$good" --yes --timeout 3s
passed
