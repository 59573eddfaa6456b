# bash stock.sh PATH/TO/keelson SCRIPT[:CASE,...]...: runs Python scenarios against a stock Kubernetes with
# `keelson model install`, each in a namespace of its own that enforces `restricted`.
TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Harness/kubelet.sh"
stock_start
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
