# bash run.sh PATH/TO/keelson SCRIPT [ARGUMENT...]: runs a Python scenario of ManifestSets, which starts its own clusters.
. "$(dirname "$0")/../Harness/harness.sh"
mkdir /run/work
export TOOLS=$ROOT/.build/tools
PATH=$TOOLS/kubectl/bin:$TOOLS/helm/bin:$TOOLS/sops/bin:$PATH
run_python "$2" "${@:3}" || fail "$2.py"
passed
