# bash recording.sh KEELSON RESTORED COUNT...: on a stock Kubernetes, a restore of RESTORED objects beside `kubectl apply`, and the first
# backup of each COUNT of objects beside curl.
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/harness.sh"
. "$SCENARIOS/Backup/stock-helpers.sh"
stock_api
run_python recording "${@:2}" || fail "recording.py"
passed
