# The commands around `status`: logs of ephemeral containers, the role view, a restore that times out, and the undo line after a bad
# release of one chart, by Helm and by a ManifestSet. An old pod hides the fault of each release.
. "$(dirname "$0")/../Harness/harness.sh"
PATH=$ROOT/.build/tools/helm/bin:$PATH
CHART=$T/manifests/shop
mkdir -p "$CHART/templates"
printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' > "$CHART/Chart.yaml"
echo 'mode: fast' > "$CHART/values.yaml"
cat > "$CHART/templates/all.yaml" <<'END'
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {MODE: "{{ .Values.mode }}"}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {minReadySeconds: 2, selector: {matchLabels: {app: web}}, template: {
 metadata: {labels: {app: web}, annotations: {checksum: "{{ sha256sum .Values.mode }}"}}, spec: {terminationGracePeriodSeconds: 1, containers: [
  {name: c, image: host, envFrom: [{configMapRef: {name: settings}}], command: [sh, -c, 'echo "mode $MODE"; [ "$MODE" = fast ] && exec sleep 9999']}]}}}}
END
neighbour
must k up --runtime containerd --manifests "$T/manifests"
export KUBECONFIG=$DATA/kubeconfig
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
must k delete namespace shop

keelson() { if [ "$1" = restore ]; then k "$@" --yes; else k "$@"; fi; }
undo_repairs() {
    eventually fails_with "$2" k status -n "$1"
    must eval "$(sed -n 's/.*Undo: //p' "$T/heard")"
    must k delete pods --all -n "$1"
    must k rollout status deployment/web -n "$1" --timeout "${PATIENCE}s"
    eventually says '^mode fast$' k logs deployment/web -n "$1"
}

step "a Helm upgrade, and a failed attempt at repair"
must helm install shop "$CHART" -n team --create-namespace
must k rollout status deployment/web -n team --timeout "${PATIENCE}s"
must helm upgrade shop "$CHART" -n team --set mode=fsat
eventually fails_with 'keeps exiting' k status -n team
must helm upgrade shop "$CHART" -n team --set mode=quick
undo_repairs team 'Undo: keelson restore configmap/settings deployment/web'
must says 'keelson-restore' k history configmap/settings -n team

step "a commit"
must k wait --for condition=Ready manifestset/manifests --timeout "${PATIENCE}s"
echo 'mode: fsat' > "$CHART/values.yaml"
eventually says 'Log: mode fsat' k sync show manifests
undo_repairs default "under manifestset/manifests at commit $(field manifestset/manifests .status.commit | cut -c 1-8)"

step "a namespace's status shows that its set was rolled back"
must k patch manifestset manifests --type merge -p '{"spec": {"suspend": false, "timeout": "5s"}}'
eventually fails_with 'manifestset/manifests: .*rolled back' k status -n default
must k status -n team

step "a deleted BackupPolicy"
must k delete backuppolicy default
must fails_with 'backups have stopped' k status
passed
