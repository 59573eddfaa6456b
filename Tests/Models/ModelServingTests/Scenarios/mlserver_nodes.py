"""mlserver_nodes.py ROLLOUTS: see mlserver.sh."""

import base64
import json
import sys

from chatting import send
from serving import SCRATCH, Served, apply, k, same, thing
from traffic import change_everything, lose_a_node, ready_everywhere

ROLLOUTS = int(sys.argv[1])
INFERENCE = json.dumps({"inputs": [{"name": "x", "shape": [1, 4], "datatype": "FP64", "data": [6.7, 3.0, 5.2, 2.3]}]})


class Iris(Served):
    def ask(self, *_):
        status, text, _ = send(self.address, "POST", "/v2/models/iris/infer", INFERENCE, headers={"Content-Type": "application/json"})
        return (status, text) if status != 200 or json.loads(text)["outputs"][0]["data"] == [2] else (0, text)


variables = {"IMPLEMENTATION": "mlserver_sklearn.SKLearnModel", "NAME": "$(MODEL_NAME)", "URI": "$(MODEL_PATH)"}
apply(thing("ServingRuntime", "mlserver", {
    "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}], "protocolVersions": ["v2"],
    "volumes": [{"name": "scratch", "emptyDir": {}}],
    "containers": [{
        "name": "server", "image": "localhost/mlserver:1",
        "env": [{"name": "MLSERVER_PARALLEL_WORKERS", "value": "0"}, {"name": "MLSERVER_DEBUG", "value": "false"},
                *({"name": "MLSERVER_MODEL_" + name, "value": value} for name, value in variables.items())],
        "readinessProbe": {"httpGet": {"path": "/v2/models/iris/ready", "port": 8080}, "periodSeconds": 2, "timeoutSeconds": 30},
        "volumeMounts": [{"name": "model", "mountPath": "/mnt/models"}, {"name": "scratch", "mountPath": "/tmp"}],
        "securityContext": {"runAsNonRoot": True, "allowPrivilegeEscalation": False, "readOnlyRootFilesystem": True,
                            "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}}}]}))
with open(SCRATCH + "/iris.joblib", "rb") as file:
    source = "data:;base64," + base64.b64encode(file.read()).decode()
model = ready_everywhere(Iris("iris", *[source] * (ROLLOUTS + 1), format="sklearn", replicas=2, rollout={"verifySeconds": 1}))
command = model.pods()[0]["metadata"]["name"], "--", "/proc/1/exe", "-c", "import os; print(os.getuid())"
same(k("exec", *command).strip(), "1000")
change_everything(model, [model.ask], ROLLOUTS)
lose_a_node(model, [model.ask] * 2)
