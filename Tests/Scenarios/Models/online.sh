# bash online.sh PATH/TO/keelson SCRIPT [CASE...]: runs a Python scenario whose node installs packages from PyPI. So its
# server is on the machine's loopback network; its processes and mounts are its own.
HOST_NETWORK=yes TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../Harness/harness.sh"
export KUBECONFIG=$DATA/kubeconfig
UV_CACHE_DIR=$(readlink -f "$ROOT/.build/tools")/uv-cache UV_PYTHON_DOWNLOADS=never must k up --runtime process --api-listen "127.0.0.1:$(free_port)"
run_python "${@:2}" || fail "$2.py"
passed
