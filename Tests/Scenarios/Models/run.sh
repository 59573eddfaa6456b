# bash run.sh PATH/TO/keelson RUNTIME SCRIPT [CASE...]: runs a Python scenario against a server of
# its own, in namespaces with no route out.
. "$(dirname "$0")/../Harness/harness.sh"
RUNTIME=$2
neighbour
must k up --runtime "$RUNTIME" --pods-on-exit keep
eventually says ' Ready' k get nodes
export RUNTIME
run_python "$3" "${@:4}" || fail "$3.py: $(k get modeldeployments -o wide)"
passed
