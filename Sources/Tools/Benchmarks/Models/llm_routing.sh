# bash llm_routing.sh PATH/TO/keelson [PART...]: runs llm_routing.py, which downloads as hub.sh does.
HOST_NETWORK=yes TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/harness.sh"
export KUBECONFIG=$DATA/kubeconfig
must k up --runtime process --api-listen "127.0.0.1:$(free_port)"
PYTHONPATH=$SCENARIOS/Models run_python llm_routing "${@:2}" || fail llm_routing.py
passed
