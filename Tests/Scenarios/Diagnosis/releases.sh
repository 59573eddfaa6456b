# releases.sh KEELSON: the undo line after a bad release of one chart, by Helm and by a ManifestSet. An old pod hides both faults.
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
must k up --runtime process --manifests "$T/manifests"
export KUBECONFIG=$DATA/kubeconfig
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
