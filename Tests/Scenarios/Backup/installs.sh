# bash installs.sh KEELSON history|recording MANIFEST...: each manifest is installed, deleted, and brought back with one command.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
from=()
if [ "$2" = history ]; then
    export KUBECONFIG=$T/s1/kubeconfig
    "$KEELSON" server --data-dir "$T/s1" --roles store,api,controllers > "$T/server.log" 2>&1 & disown
    eventually k get serviceaccount default
else
    stock_api
    start_controllers
    record "$T/backups"
    from=(--from "$T/backups")
fi
content() {
    must kubectl get -f "$1" -o 'jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.labels} {.spec} {.data} {.rules} {.subjects} {.roleRef} {.webhooks}{"\n"}{end}'
    # A Job's selector has its UID.
    sed -E 's/[0-9a-f]{8}-[0-9a-f-]{27}/UID/g' "$T/said" > "$2"
}
for manifest in "${@:3}"; do
    step "$manifest"
    must kubectl apply --server-side --validate=false -f "$manifest"
    # A manifest with a namespace of its own must come back from that alone.
    scope=$(sed -n 's#^namespace/\([^ ]*\).*#--namespace=\1#p' "$T/said" | head -1)
    good=$(moment)
    content "$manifest" "$T/before"
    # A namespace may take its objects with it before kubectl gets to them.
    must kubectl delete --ignore-not-found -f "$manifest"
    must k restore "${scope:---all}" "${from[@]}" --to "$good" --yes --no-wait
    grep -v '^create' "$T/said"
    content "$manifest" "$T/after"
    must test -s "$T/before"
    must diff "$T/before" "$T/after"
done
passed
