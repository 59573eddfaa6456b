# bash kubelet-mounts.sh KEELSON [MANIFEST...]: the volumes, mounts and security contexts of each workload, such as those that `helm template`
# prints, must look the same to a container on an agent and on a stock kubelet. The default is chart-shapes.yaml.
. "$(dirname "$0")/../Harness/machines.sh"
must mount --make-shared "$T"
. "$SCENARIOS/Harness/joined-kubelet.sh"
plug a1 0 3
start a1 $(invitation agent)
eventually k image import --data-dir "$T/a1" "$T/hello.tar"
eventually ready_nodes 2
[ $# -gt 1 ] || set -- "$1" "$HERE/chart-shapes.yaml"
PYTHONPATH=$TOOLS/python:$SCENARIOS/Harness run_python kubelet_mounts "${@:2}" || fail "the agent differs from the kubelet"
passed
