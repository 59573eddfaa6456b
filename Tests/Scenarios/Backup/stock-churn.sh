# bash stock-churn.sh KEELSON [MOMENTS]: under churn, with the recorder and the API server killed and etcd compacted, the recording equals
# the lists of each quiet moment, or names a gap for it.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
moments=${2:-100}
stock_api
cd "$T" || fail "no directory"
must k create namespace churn
must k apply -f - <<END
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: boats.example.org}, spec: {group: example.org, scope: Namespaced,
 names: {kind: Boat, plural: boats}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
END
eventually k get boats
flags=(--backup-interval 20s --backup-keep 1000)
record backups "${flags[@]}"
churn() {
    local kind
    for _ in 1 2 3 4; do
        for kind in 'v1, kind: ConfigMap' 'example.org/v1, kind: Boat'; do
            echo "{apiVersion: $kind, metadata: {name: o$((RANDOM % 30)), labels: {lot: l$((RANDOM % 10))}}, data: {value: v$RANDOM}}"; echo ---
        done
    done > objects.yaml
    must k apply --server-side --force-conflicts -n churn -f objects.yaml
    must k delete configmaps,boats -n churn -l "lot=l$((RANDOM % 10))" --wait=false
}
compact() { must etcdctl compact "$(etcdctl endpoint status -w fields | sed -n 's/^"Revision" : //p')"; }
list() {
    k get configmaps,boats -n churn --no-headers -o custom-columns=K:.kind,N:.metadata.name,U:.metadata.uid,L:.metadata.labels.lot,V:.data.value "$@"
}
times=()
for number in $(seq "$moments"); do
    churn
    case $((number % 25)) in
        4) end "$RECORDER" -KILL ;;
        6) record backups "${flags[@]}" ;;
        11) end "$API" -KILL; compact; start_api; eventually k get boats ;;
        17) end "$RECORDER" -KILL; churn; end "$API" -KILL; compact; start_api; eventually k get boats ;;
        18) record backups "${flags[@]}" ;;
    esac
    sleep 0.7
    times+=("$(date -u +%Y-%m-%dT%H:%M:%S.%3NZ)")
    list > "list-$number" || fail "no list"
done
eventually k backup status --from backups
end "$RECORDER"
equal=0
for number in $(seq "$moments"); do
    list --from backups --at "${times[number - 1]}" > recorded 2> warnings || fail "moment $number: $(cat warnings)"
    if cmp -s recorded "list-$number"; then equal=$((equal + 1)); continue; fi
    grep -qE 'has a gap.*(all resources|configmaps|boats|it ends)' warnings ||
        fail "moment $number, ${times[number - 1]}, differs without a gap: $(diff recorded "list-$number"; k backup status --from backups)"
done
step "$equal of $moments moments are equal, and the others in a gap"
must test $((equal * 2)) -gt "$moments"
must diff <(list) <(list --from backups 2> /dev/null)

step "a recorder that is killed right after a snapshot leaves no gap in its segments"
snapshots() { ls backups/*.snapshot | wc -l; }
wanted=$(($(snapshots) + 2))
record backups --backup-interval 5s --backup-keep 1000
until [ "$(snapshots)" -ge "$wanted" ]; do must kill -0 "$RECORDER"; churn; done
end "$RECORDER" -KILL
record backups "${flags[@]}"
churn
is_recorded() { [ "$(list)" = "$(list --from backups 2> /dev/null)" ]; }
eventually is_recorded
end "$RECORDER"
must k snapshot verify backups
passed
