# upgrade-runtimes.sh KEELSON PREVIOUS [NUMBER]: a model on that release's built-in runtime keeps its pod. Its next revision runs on
# the Python server, and gives a client the same response. NUMBER is the release of scikit-learn in releases.py.
. "$(dirname "$0")/../Harness/harness.sh"
TRAINED=$(PYTHONPATH=$HERE/../Models python3 -Bc 'import releases; print(releases.TRAINED)')
NUMBER=${3:-3} VERSIONS=([1]=1.3.2 [3]=1.9.1)
export PIP_NO_INDEX=1 PIP_FIND_LINKS=$TRAINED/wheels
containers() { field pods '..containerID'; }
response() {
    k model call m -d '{"id": "1", "inputs": [{"name": "x", "shape": [2, 4], "datatype": "FP32", "data": [5, 40, -3, 0, 7, 60, -5, 1]}],
        "outputs": [{"name": "predict"}, {"name": "predict_proba"}]}'
}
must "$2" up --runtime process --pods-on-exit keep
must "$2" model serve "$TRAINED/sklearn-$NUMBER/forest/m.joblib"
before=$(containers)
response > "$T/before"
must grep -q predict_proba "$T/before"
crash_server
eventually k up --runtime process
must k patch modeldeployment m --type merge -p '{"spec": {"rollout": {"verifySeconds": 0}}}'
must says 'keelson model call m -d .\{' k model serve "$TRAINED/sklearn-$NUMBER/forest/m.joblib"
must test -n "$before" -a "$before" = "$(containers)"
must diff "$T/before" <(response)
must k rollout restart modeldeployment/m
must k rollout status modeldeployment/m
eventually says "scikit-learn ${VERSIONS[NUMBER]}" k model call m --path /keelson/example
must diff "$T/before" <(response)
must says "scikit-learn==${VERSIONS[NUMBER]}" field model/m-1 .status.python.lock
must k patch modeldeployment m --type merge -p '{"spec": {"env": [{"name": "MLSERVER_MODEL_EXTRA", "value": "{}"}]}}'
must fails_with 'rolled back: .*does not support MLSERVER_MODEL_EXTRA' k rollout status modeldeployment/m
passed
