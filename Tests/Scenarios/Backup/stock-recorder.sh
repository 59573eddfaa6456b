# The recorder beside a stock Kubernetes: the shipped manifest's permissions and leader election, filters, a bucket, etcd's own revisions, and
# a webhook that is not up yet.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
stock_cluster
cd "$T" || fail "no directory"
openssl rand -base64 32 > key
must k create namespace shop
must k create configmap settings -n shop --from-literal=colour=red
must k create secret generic password -n shop --from-literal=word=sesame

step "two recorders with the manifest's account and arguments, in a locked bucket"
exec 5< <(sleep 10000 | python3 -B "$ROOT/Tests/Base/MockS3/s3.py")
read -r port <&5
for rule in _lock _immutable; do must $CURL -X POST "127.0.0.1:$port/$rule"; done
export AWS_ENDPOINT_URL=http://127.0.0.1:$port AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:$port/container AWS_CONTAINER_AUTHORIZATION_TOKEN=3600
must not says Warning k apply -f "$ROOT/manifests/recorder/recorder.yaml"
eventually says '^2$' k get deployment recorder -n keelson-recorder -o 'jsonpath={.status.replicas}'
stock_user "$(k create token recorder -n keelson-recorder)" > account
must fails_with forbidden k create configmap no --kubeconfig account
read -ra arguments <<< "$(k get deployment recorder -n keelson-recorder -o 'jsonpath={.spec.template.spec.containers[0].args[*]}' |
    sed 's#$(LOCATION)#s3://bucket/prod#; s#=/etc/[^ ]*#=key#')"
declare -A recorders
for port in 8081 8082; do
    "$KEELSON" "${arguments[@]/:8080/:$port}" --kubeconfig account > "recorder-$port.log" 2>&1 &
    recorders[$port]=$!; disown
    eventually says "^keelson_backup_active $((8082 - port))" $CURL "127.0.0.1:$port/metrics"
done
bucket=(--from s3://bucket/prod --encryption-key-file key)
eventually k backup status "${bucket[@]}"
must says '^keelson_backup_unreadable_resources 0' $CURL 127.0.0.1:8081/metrics
end "${recorders[8081]}" -KILL
must k create configmap meanwhile -n shop
missed=$(moment)
eventually k get configmap meanwhile -n shop "${bucket[@]}"
must says 'Warning: the recording has a gap' k get configmaps -n shop "${bucket[@]}" --at "$missed"
must says 'added +configmap/meanwhile' k history -n shop "${bucket[@]}"
end "${recorders[8082]}"
must fails_with 'no recorder has run since' k backup status "${bucket[@]}"
must k snapshot verify s3://bucket/prod --encryption-key-file key

step "a user who may not read Secrets, filters, and single backups"
must k create clusterrolebinding reader --clusterrole view --user reader
stock_user reader > reader
must says 'Warning: cannot read .*secrets.*forbidden' k backup run --to single --once --kubeconfig reader
must fails_with 'cannot read .*secrets' k backup status --from single
must k backup run --to single --once -n shop --include-resources configmaps,namespaces --backup-keep 1 --kubeconfig reader
must k backup status --from single
must says '^1$' sh -c 'ls single | grep -c snapshot'
must says '^configmaps 3 namespaces 1$' sh -c "'$KEELSON' snapshot status single | grep '^[cn].* [0-9]*$' | grep -v , | paste -sd ' '"
must k create configmap later -n shop
must says ' 1 deleted' k restore -n shop --from single --prune --yes
must k get secret password -n shop
must fails_with 'no resource "configmap"' k backup run --to single --once --exclude-resources configmap
must fails_with 'backup-keep' k backup run --to single --backup-keep none
must fails_with 'refused' k backup run --to single --server https://127.0.0.1:1
must fails_with 'give --from' k history -n shop
must fails_with 'give --from' k backup status

step "a CRD comes and goes, and the dashboard shows the recording"
record backups --exclude-namespaces kube-system
must k apply -f "$ROOT/manifests/examples/07-definition.yaml" -f "$ROOT/manifests/examples/08-object.yaml"
resource=$(k get crds -o 'jsonpath={.items[0].metadata.name}')
eventually says / k get "$resource" -o name --from backups
must k delete crd "$resource"
eventually not says "$resource" k snapshot status backups
must says " deleted " k history "$resource" --from backups
must says '^No resources' k get serviceaccounts -n kube-system --from backups
must k patch configmap settings -n shop -p '{"data": {"colour": "blue"}}' --field-manager painter
eventually says painter k history -n shop --from backups
eventually k backup status --from backups
HERE=$ROOT/Tests/Scenarios/Dashboard run_python recording backups || fail "the dashboard"

step "a restore waits for a webhook"
good=$(moment)
must k delete configmap settings -n shop
must k create -f - <<< '{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: away},
    webhooks: [{name: away.example.org, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {namespace: shop, name: away}},
     rules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE]}]}]}'
eventually fails_with 'failed calling webhook' k create configmap trial --dry-run=server
must fails_with 'failed calling webhook' k restore -n shop --from backups --to "$good" --yes --timeout 1s
k restore -n shop --from backups --to "$good" --yes > restore.log 2>&1 & restore=$!
eventually grep 'waiting for the .*webhook' restore.log
must k delete validatingwebhookconfiguration away
wait $restore || fail "the restore"
must k get configmap settings -n shop
end "$RECORDER"

step "etcd is followed through a crash, and restored to a revision"
record store --endpoints http://127.0.0.1:2379
end "$RECORDER" -KILL
must k create configmap wanted -n shop
must k create -f - <<< '{apiVersion: v1, kind: Event, metadata: {name: leased}, involvedObject: {namespace: default}}'
revision=$(field event/leased .metadata.resourceVersion)
must k delete configmap wanted -n shop
record store --endpoints http://127.0.0.1:2379
eventually k get configmap wanted -n shop --from store --at "r$revision"
eventually says 'deleted +configmap/wanted' k history -n shop --from store
must grep -E 'added +configmap/wanted' "$T/heard"
must k snapshot export --format etcd store exported.db --to-revision "$revision"
must etcdutl snapshot restore exported.db --data-dir restored
etcdctl get / --prefix --rev "$revision" > expected
end "$RECORDER"; end "$API" -KILL; end "$ETCD" -KILL
start_etcd restored
eventually sh -c 'etcdctl get / --prefix | cmp - expected'
start_api
must k get configmap wanted -n shop
passed
