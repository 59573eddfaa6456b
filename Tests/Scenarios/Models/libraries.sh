# bash libraries.sh PATH/TO/keelson: runs libraries.py, which needs no cluster, in namespaces with no route out.
. "$(dirname "$0")/../Harness/harness.sh"
OMP_NUM_THREADS=1 HF_HUB_OFFLINE=1 MLFLOW_DISABLE_TELEMETRY=true must "$ROOT/.build/tools/model-libraries/bin/python" -B "$HERE/libraries.py"
grep 'models for' "$T/said"
passed
