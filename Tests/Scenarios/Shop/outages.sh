# bash outages.sh KEELSON [SEED [PATTERN]]: breaks copies of the reference application on three servers, and kills the leader meanwhile (outages.py).
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/shop.sh"
cluster s1 s2 s3
must k cordon s1
must k cordon s2
import_shop "$T/s3"
receive_problems
diagnose() { messages; }
# The commands go on when the first server is gone.
sed s/10.9.0.1:/10.9.0.3:/ "$KUBECONFIG" > "$T/kubeconfig"
export KUBECONFIG=$T/kubeconfig PATH=$ROOT/.build/tools/helm/bin:$ROOT/.build/tools/kubectl/bin:$PATH
LEADER=${PIDS[s1]} run_python outages "${2:-1}" "${3:-}" || fail outages.py
passed
