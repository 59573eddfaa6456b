"""KServe's own client and server, and a real MLflow, from `make model-servers`."""

import json
import os
import subprocess
import threading
import urllib.request

from serving import SCRATCH, apply, get, harness, k, run, same, thing, until
from shipped import TOOLS, Deployed, install, python

TRAIN = """
        from sklearn.datasets import load_iris
        from sklearn.linear_model import LogisticRegression
        x, y = load_iris(return_X_y=True)
"""
SERVER = """
import glob, joblib, kserve
class Model(kserve.Model):
    def predict(self, payload, headers=None):
        return {"predictions": joblib.load(*glob.glob("/mnt/models/*.joblib")).predict(payload["instances"]).tolist()}
model = Model("{{.Name}}")
model.ready = True
kserve.ModelServer().start([model])
"""


def the_kserve_client_creates_a_service_and_gets_a_prediction():
    k("model", "enable-kserve")
    apply(thing("ClusterServingRuntime", "sklearn", {
        "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}],
        "containers": [{"name": "kserve-container", "image": "host", "command": [TOOLS + "/kserve/bin/python3", "-c", SERVER]}],
    }, "serving.kserve.io/v1alpha1"))
    url = python("kserve", TRAIN + f"""
        import joblib, kserve, kubernetes
        joblib.dump(LogisticRegression(max_iter=500).fit(x, y), "model.joblib")
        client = kserve.KServeClient(config_file="{os.environ.get("KUBECONFIG") or os.environ["DATA"] + "/kubeconfig"}")
        client.create(kserve.V1beta1InferenceService(
            api_version=kserve.constants.KSERVE_V1BETA1, kind="InferenceService",
            metadata=kubernetes.client.V1ObjectMeta(name="iris", namespace="default"),
            spec=kserve.V1beta1InferenceServiceSpec(predictor=kserve.V1beta1PredictorSpec(
                sklearn=kserve.V1beta1SKLearnSpec(storage_uri="http://127.0.0.1:{files}/model.joblib")))))
        client.wait_isvc_ready("iris", namespace="default", polling_interval=1)
        print(client.get("iris", namespace="default")["status"]["url"])
    """)
    same(url, "http://iris-predictor.default.svc.cluster.local")
    address = get("service", "iris-predictor")["spec"]["clusterIP"]
    request = urllib.request.Request(f"http://{address}/v1/models/iris:predict", b'{"instances": [[5.1, 3.5, 1.4, 0.2], [6.7, 3, 5.2, 2.3]]}',
                                     {"Content-Type": "application/json"})
    same(until(lambda: json.load(urllib.request.urlopen(request))), {"predictions": [0, 2]})
    k("delete", "isvc", "iris")


def moving_an_alias_in_mlflow_promotes_or_rolls_back():
    port = harness.free_port()
    url = f"http://127.0.0.1:{port}"

    def call(path, body=None):
        request = urllib.request.Request(f"{url}/api/2.0/mlflow/{path}", body and json.dumps(body).encode(), {"Content-Type": "application/json"})
        return json.load(urllib.request.urlopen(request))

    def verdict(version):
        tags = call(f"model-versions/get?name=iris&version={version}")["model_version"].get("tags", [])
        return {tag["key"]: tag["value"] for tag in tags}.get("keelson.default.champion", "")

    def ask():
        while not done.wait(0.2):
            try:
                served.post("/invocations", {"inputs": [[5.1, 3.5, 1.4, 0.2]]})
            except (AssertionError, OSError):
                pass

    subprocess.Popen([TOOLS + "/mlflow/bin/mlflow", "server", "--port", str(port), "--workers", "1", "--backend-store-uri", "sqlite:///mlflow.db"],
                     cwd=SCRATCH, stdout=open(SCRATCH + "/mlflow.log", "w"), stderr=subprocess.STDOUT,
                     env={"PATH": TOOLS + "/mlflow/bin:/usr/bin:/bin", "HOME": SCRATCH, "MLFLOW_DISABLE_TELEMETRY": "true",
                          "MLFLOW_SERVER_ENABLE_JOB_EXECUTION": "false"})
    until(lambda: urllib.request.urlopen(url + "/health"), 2)
    run_id = python("mlflow", TRAIN + f"""
        import mlflow
        mlflow.set_tracking_uri("{url}")
        for columns in 4, 4, 3:
            with mlflow.start_run() as run:
                mlflow.log_metric("columns", columns)
                mlflow.sklearn.log_model(LogisticRegression(max_iter=500).fit(x[:, :columns], y), name="model", registered_model_name="iris",
                                         signature=mlflow.models.infer_signature(x[:, :columns], y), pip_requirements=["scikit-learn"])
        print(run.info.run_id)
    """).split()[-1]
    k("create", "secret", "generic", "mlflow", "--from-literal=MLFLOW_TRACKING_URI=" + url)
    for name, uri in ("run", f"runs:/{run_id}/model"), ("file", f"runs:/{run_id}/model/MLmodel"):
        apply(thing("Model", name, {"version": "1", "format": {"name": "mlflow"}, "uri": uri, "secretName": "mlflow"}))
        k("model", "prefetch", name)
    until(lambda: same(get("model", "run")["spec"].get("metrics"), {"columns": "3.0"}))
    call("registered-models/alias", {"name": "iris", "alias": "champion", "version": "1"})
    served = Deployed("champion", """
        apiVersion: models.keelson.dev/v1alpha1
        kind: ModelDeployment
        metadata: {name: champion}
        spec:
          model: {uri: "models:/iris@champion", format: {name: mlflow}, secretName: mlflow}
    """).settled()
    done = threading.Event()
    threading.Thread(target=ask, daemon=True).start()
    call("registered-models/alias", {"name": "iris", "alias": "champion", "version": "2"})
    until(lambda: same(verdict(2), "Promoted"), 2)
    call("registered-models/alias", {"name": "iris", "alias": "champion", "version": "3"})
    until(lambda: verdict(3).startswith("RolledBack"), 2)
    print(verdict(3))
    done.set()
    same(until(lambda: served.post("/invocations", {"inputs": [[5.1, 3.5, 1.4, 0.2]]})), {"predictions": [0]})
    assert run_id in k("get", "models", "-o", "jsonpath={.items[?(@.spec.version=='3')].spec.lineage.runID}")


install(mlflow="mlflow")
subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/mnt"], check=True)
os.mkdir("/mnt/models")
files = harness.free_port()
subprocess.Popen(["busybox", "httpd", "-f", "-p", f"127.0.0.1:{files}", "-h", SCRATCH])
run([the_kserve_client_creates_a_service_and_gets_a_prediction], [moving_an_alias_in_mlflow_promotes_or_rolls_back])
