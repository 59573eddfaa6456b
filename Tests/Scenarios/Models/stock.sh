# bash stock.sh PATH/TO/keelson SCRIPT[:CASE,...]...: runs Python scenarios against a stock Kubernetes with
# `keelson model install`, each in a namespace of its own that enforces `restricted`.
TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
COMPRESSION=1 must python3 -B "$ROOT/Sources/Tools/Packaging/archive.py" "$KEELSON" "$T/dist"
# The kubelet gets the containerd, the sandbox image and the pod network that this leaves behind.
must k up --runtime containerd --pods-on-exit keep
eventually says ' Ready' k get nodes
must k image import --data-dir "$DATA" "$T"/dist/*.oci.tar
eventually k run first --image "localhost/keelson:$(k --version | awk 'NR == 1 { print $2 }')" --restart Never -- --version
eventually says Succeeded field pod/first .status.phase
must k delete pod first
crash_server
must nft flush ruleset
mkdir "$T/stock"
export KUBECONFIG=$T/stock/admin RUNTIME=kubernetes
run_python stock_cluster > "$T/stock.log" 2>&1 &
disown
diagnose() { tail --verbose --lines 5 "$T"/stock/*.log /var/log/pods/*/*/*.log | cut -c1-300 | tail --lines 200; }
at_exit 'touch "$T/stock/stop"; timeout "$PATIENCE" sh -c "while [ -e $T/stock/admin ]; do sleep 0.3; done"; unset KUBECONFIG'
eventually says 'the cluster is ready' cat "$T/stock.log"
must k model install --timeout "${PATIENCE}s"
failed=
for given in "${@:2}"; do
    IFS=:, read -ra words <<< "$given"
    name=$(basename "${words[0]}" | tr _ -)
    step "$given"
    must k create namespace "$name"
    must k label namespace "$name" pod-security.kubernetes.io/enforce=restricted
    must k config set-context --current --namespace "$name"
    run_python "${words[@]}" || { failed="$failed $given"; k get modeldeployments,pods -o wide; }
    must k delete namespace "$name" --wait=false
done
[ -z "$failed" ] || fail "$failed"
passed
