# bash run.sh PATH/TO/keelson RUNTIME SCRIPT [CASE...]: runs a Python scenario against a server of
# its own, in namespaces with no route out.
. "$(dirname "$0")/../../../Network/PodNetworkTests/Scenarios/common.sh"
RUNTIME=$2
neighbour
must k up --runtime "$RUNTIME" --pods-on-exit keep
eventually says ' Ready' k get nodes
export KEELSON RUNTIME T DATA
python3 -B "$HERE/$3.py" "${@:4}" || fail "$3.py: $(k get modeldeployments -o wide)"
passed
