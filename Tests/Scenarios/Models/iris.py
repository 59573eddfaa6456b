"""A scikit-learn model on MLServer, from the image of mlserver_image.py."""

import base64
import json

from chatting import send
from serving import RESTRICTED, Served, thing

INFERENCE = json.dumps({"inputs": [{"name": "x", "shape": [1, 4], "datatype": "FP64", "data": [6.7, 3.0, 5.2, 2.3]}]})


class Iris(Served):
    def ask(self, *_, **__):
        status, text, _ = send(self.address, "POST", "/v2/models/iris/infer", INFERENCE, headers={"Content-Type": "application/json"})
        return (status, text) if status != 200 or json.loads(text)["outputs"][0]["data"] == [2] else (0, text)


variables = {"IMPLEMENTATION": "mlserver_sklearn.SKLearnModel", "NAME": "$(MODEL_NAME)", "URI": "$(MODEL_PATH)"}
RUNTIME = thing("ServingRuntime", "mlserver", {
    "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}], "protocolVersions": ["v2"],
    "volumes": [{"name": "scratch", "emptyDir": {}}],
    "containers": [{
        "name": "server", "image": "localhost/mlserver:1",
        "env": [{"name": "MLSERVER_PARALLEL_WORKERS", "value": "0"}, {"name": "MLSERVER_DEBUG", "value": "false"},
                *({"name": "MLSERVER_MODEL_" + name, "value": value} for name, value in variables.items())],
        "readinessProbe": {"httpGet": {"path": "/v2/models/iris/ready", "port": 8080}, "periodSeconds": 2, "timeoutSeconds": 30},
        "volumeMounts": [{"name": "model", "mountPath": "/mnt/models"}, {"name": "scratch", "mountPath": "/tmp"}],
        "securityContext": {**RESTRICTED, "readOnlyRootFilesystem": True}}]})


def inline(path):
    with open(path, "rb") as file:
        return "data:;base64," + base64.b64encode(file.read()).decode()
