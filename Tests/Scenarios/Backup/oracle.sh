# bash oracle.sh KEELSON SOURCE[,SOURCE] [COUNT [FIRST]]: seeded mistakes are restored and undone, and compared with notes taken before.
# A source is `history`, on Keelson, or `recording` and `snapshot`, on a stock Kubernetes.
. "$(dirname "$0")/../Harness/harness.sh"
define() {
    eventually k apply -f - <<< '{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: databases.example.org},
        spec: {group: example.org, scope: Namespaced, names: {kind: Database, plural: databases}, versions: [{name: v1, served: true,
        storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}'
    eventually k get databases
}
if [ "$2" = history ]; then
    use_machines
    "$KEELSON" server --data-dir "$T/s1" --node-name s1 --runtime process --api-listen 127.0.0.1:7443 > "$T/server.log" 2>&1 & disown
    define
    . "$HERE/volume-helpers.sh"
    mkdir "$T/backups" /run/data
    policy "$T/backups"
else
    . "$HERE/stock-helpers.sh"
    stock_api
    define
    start_controllers
    record "$T/backups"
fi
must k create serviceaccount oracle
must k create clusterrolebinding oracle --clusterrole cluster-admin --serviceaccount default:oracle
TOKEN=$(k create token oracle --duration 24h) run_python oracle "$2" "${3:-6}" "${4:-1}" || fail "oracle.py"
passed
