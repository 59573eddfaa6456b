"""python_server.py PREVIOUS: a scikit-learn model's first start beside that release's, its second version, and its requests
beside plain MLServer; then two workers beside one. Both releases install from one index on this machine."""

import os
import subprocess
import sys
import time
import urllib.request

import releases
from measuring import row, wrk
from package_index import Index
from serving import KEELSON, ROOT, SCRATCH, get, k, patch, until, write

REQUEST = '{"inputs":[{"name":"x","shape":[1,4],"datatype":"FP64","data":[5.1,3.5,1.4,0.2]}]}'
MODELS = releases.TRAINED / "sklearn-3"
ROUNDS, SECONDS = 3, 3


def first_start(program: str) -> float:
    """On a new node, which has not even uv."""
    k("down", "--purge")
    subprocess.run(["rm", "-rf", SCRATCH + "/.keelson"], check=True)
    subprocess.run([program, "up", "--runtime", "process"], check=True, capture_output=True, env={**os.environ, "PIP_INDEX_URL": index.url})
    os.sync()
    start = time.monotonic()
    subprocess.run([program, "model", "serve", str(MODELS / "forest/m.joblib")], check=True, capture_output=True)
    return time.monotonic() - start


def rate(address: str, name: str = "m") -> float:
    return float(wrk(f"http://{address}/v2/models/{name}/infer", REQUEST, 8, SECONDS)[0] / SECONDS)


index = Index("127.0.0.1")
theirs, ours = zip(*[(first_start(sys.argv[1]), first_start(KEELSON)) for _ in range(ROUNDS)])
row("first start; the last release's", ours, theirs, "s")

index.requests.clear()
patch("modeldeployment/m", {"spec": {"rollout": {"verifySeconds": 0, "fallbackSeconds": 0}}})
began = time.monotonic()
k("model", "serve", str(MODELS / "linear/m.pkl"), "--no-check")
took = time.monotonic() - began
log = k("logs", "--tail=-1", "-l", "models.keelson.dev/revision=" + get("modeldeployment/m")["status"]["latestReadyRevision"])
print(f"second version: {took:.1f} s, {len(index.requests)} requests to the index, {log.count('installing')} installations", flush=True)

settings = {"HOST": "127.0.0.2", "MODEL_IMPLEMENTATION": "mlserver_sklearn.SKLearnModel", "MODEL_NAME": "m",
            "MODEL_URI": str(MODELS / "linear/m.pkl"), "PARALLEL_WORKERS": "0", "DEBUG": "false"}
os.mkdir(SCRATCH + "/empty")
with subprocess.Popen([ROOT + "/.build/tools/mlserver/bin/python3", "-c", "from mlserver.cli import main; main()", "start", "."],
                      cwd=SCRATCH + "/empty", env={"MLSERVER_" + name: value for name, value in settings.items()},
                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as peer:
    try:
        until(lambda: urllib.request.urlopen("http://127.0.0.2:8080/v2/models/m/ready"))
        service = get("service/m")["spec"]["clusterIP"]
        theirs, ours = zip(*[(rate("127.0.0.2:8080"), rate(service)) for _ in range(ROUNDS)])
    finally:
        peer.kill()
row("one-row requests through the gateway; MLServer (target 1.5)", ours, theirs, "1/s")

busy = write("busy/predict.py", "def predict(rows):\n    return [sum(number * number for number in range(200_000)) for row in rows]\n")
for workers in "12":
    k("model", "serve", busy, "--name", "busy" + workers, "--workers", workers)
one, two = zip(*[[rate(get("service", name)["spec"]["clusterIP"], name) for name in ("busy1", "busy2")] for _ in range(ROUNDS)])
row("a model bound by the processor: two workers; one (target 1.6)", two, one, "1/s")
