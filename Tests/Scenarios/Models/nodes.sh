# bash nodes.sh PATH/TO/keelson [CASE...]: models on three nodes, with clients on each.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1 a2
RUNTIME=containerd run_python nodes "${@:2}" || fail "nodes.py: $(k get modeldeployments -o wide)"
passed
