# bash mlserver.sh PATH/TO/keelson [ROLLOUTS]: the traffic of nodes.sh on MLServer, from an image, as
# a non-root user under Pod Security `restricted`.
TIME_LIMIT=${TIME_LIMIT:-3600}
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 a1 a2
must "$ROOT/.build/tools/mlserver/bin/python3" "$HERE/mlserver_image.py" "$T/mlserver.tar" "$T/iris.joblib"
for name in s1 a1 a2; do eventually k image import --data-dir "$T/$name" "$T/mlserver.tar"; done
rm "$T/mlserver.tar"
must k label namespace default pod-security.kubernetes.io/enforce=restricted
RUNTIME=containerd run_python mlserver_nodes "${2:-30}" || fail "mlserver_nodes.py: $(k get modeldeployments -o "jsonpath={.items[*].status.modelStatus}")"
passed
