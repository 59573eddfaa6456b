# bash guide.sh PATH/TO/keelson [CASE...]: runs guide.py, whose node installs packages from PyPI. So its server is on
# the machine's loopback network; its processes and mounts are its own.
HOST_NETWORK=yes TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../Harness/harness.sh"
export KUBECONFIG=$DATA/kubeconfig
must k up --runtime process --api-listen "127.0.0.1:$(free_port)"
run_python guide "${@:2}" || fail guide.py
passed
