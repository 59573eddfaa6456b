# bash benchmark_llm.sh PATH/TO/keelson [PART...]: runs benchmark_llm.py, which downloads as hub.sh does.
HOST_NETWORK=yes TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../../../Base/TestSupport/Harness/harness.sh"
export KUBECONFIG=$DATA/kubeconfig
must k up --runtime process --api-listen "127.0.0.1:$(free_port)"
run_python benchmark_llm "${@:2}" || fail benchmark_llm.py
passed
