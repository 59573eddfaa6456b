# bash hub.sh PATH/TO/keelson [CASE...]: runs hub.py, which downloads from huggingface.co. So its server
# is on the machine's loopback network; its processes and mounts are its own.
HOST_NETWORK=yes
. "$(dirname "$0")/../Harness/harness.sh"
export KUBECONFIG=$DATA/kubeconfig
must k up --runtime process --api-listen "127.0.0.1:$(free_port)"
run_python hub "${@:2}" || fail hub.py
passed
