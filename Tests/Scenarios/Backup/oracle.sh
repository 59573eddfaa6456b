# bash oracle.sh KEELSON SOURCE[,SOURCE] [COUNT [FIRST]]: seeded mistakes are restored and undone, and compared with notes taken before.
# A source is `history`, on Keelson, or `recording` and `snapshot`, on a stock Kubernetes. With `installed`, that has
# volumes too, and the recorder and its workers are killed midway.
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
elif [ "$2" = installed ]; then
    . "$HERE/stock-volume-helpers.sh"
    stock_with_disks
    define
    with_s3 must k backup install --to s3://bucket/oracle --groups system:authenticated
    export DISKS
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
[ "$2" != installed ] || eventually is_clean
passed
