# bash stock.sh PATH/TO/keelson [FLAG...]: the same breakages on a stock Kubernetes with a kubelet and a recording.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Harness/kubelet.sh"
import_hello
stock_start
eventually says 'All is well' k status
must k create service clusterip idle --tcp 80
must fails_with 'Changed before: service/idle was changed with kubectl-create' k status service/idle
must k delete service idle
must openssl rand -base64 -out "$T/key" 32
"$KEELSON" backup run --to "$T/recording" --encryption-key-file "$T/key" > "$T/recorder.log" 2>&1 &
eventually says 'r[0-9]+.snapshot$' ls "$T/recording"
run_python oracle --stock "${@:2}" || fail oracle.py
passed
