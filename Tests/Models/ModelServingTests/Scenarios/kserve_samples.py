"""Applies the runtimes and sample InferenceServices of a checkout of KServe, unchanged, and checks their pods:

    bash run.sh PATH/TO/keelson containerd kserve_samples PATH/TO/kserve
"""

import glob
import json
import sys

from serving import ROOT, apply, at, attempt, get, k, node, until

sys.path.append(ROOT + "/.build/tools/python")
import yaml


def services(path):
    try:
        return [item for item in yaml.safe_load_all(open(path)) if at(item, "kind") == "InferenceService"]
    except yaml.YAMLError:
        return []


def check(service, role, pod):
    given, server = service["spec"][role], pod["containers"][0]
    model = next((part for name, part in given.items() if isinstance(part, dict) and name in FORMATS), None)
    own = model if model is not None else given["containers"][0]
    assert "{{" not in json.dumps(pod) or "{{" in json.dumps(given), "a template is left"
    assert server["image"] == own.get("image", server["image"]), "image"
    assert server["image"].endswith(own.get("runtimeVersion", "")), "runtimeVersion"
    assert all(word in server["args"] for word in own.get("args", [])), "args"
    assert {v["name"] for v in own.get("env", [])} <= {v["name"] for v in server.get("env", [])}, "env"
    assert set(at(own, "resources.limits") or []) <= set(at(server, "resources.limits") or []), "limits"
    assert model is None or {"cpu", "memory"} <= set(server["resources"]["requests"]), "the runtime's resources"
    assert role == "predictor" or "--predictor_host" in json.dumps(server["args"]), "predictor_host"
    assert pod.get("nodeSelector") == given.get("nodeSelector"), "nodeSelector"
    if uri := own.get("storageUri"):
        assert "/mnt/models" in [mount["mountPath"] for mount in server["volumeMounts"]], "/mnt/models"
        assert uri.split("://")[1].split("/")[0] in json.dumps(pod["volumes"]), "the source"


def outcome(namespace, service):
    """None until there is one."""
    status = get("isvc", service["metadata"]["name"], "-n", namespace).get("status")
    if at(status, "modelStatus.transitionStatus") == "InvalidSpec":
        return "invalid: " + status["modelStatus"]["lastFailureInfo"]["message"]
    pods = {pod["metadata"]["labels"]["component"]: pod["spec"] for pod in get("pods", "-n", namespace)["items"]}
    if set(pods) != set(service["spec"]):
        return None
    try:
        for role, pod in pods.items():
            check(service, role, pod)
    except AssertionError as error:
        return f"WRONG: {error}"
    return "ok"


FORMATS = "model sklearn xgboost tensorflow pytorch triton onnx huggingface pmml lightgbm paddle".split()
checkout = sys.argv[1]
# Nothing is pulled or downloaded.
k("patch", "node", node()["metadata"]["name"], "-p", '{"spec": {"unschedulable": true}}')
k("model", "enable-kserve")
for path in sorted(glob.glob(checkout + "/config/runtimes/kserve-*.yaml")):
    code, text = attempt("apply", "-f", path)
    print(text.strip())
    assert code == 0 or "multi-node" in text
results = []
for path in sorted(glob.glob(checkout + "/docs/samples/**/*.y*ml", recursive=True)):
    for service in services(path):
        namespace = service["metadata"]["namespace"] = f"n{len(results)}"
        accounts = [part.get("serviceAccountName") or part.get("serviceAccount") for part in service["spec"].values() if isinstance(part, dict)]
        apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}},
              *({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": name, "namespace": namespace}} for name in accounts if name))
        code, text = attempt("apply", "-f", "-", given=json.dumps(service))
        results.append((path, namespace, service, "refused: " + " ".join(text.split()) if code else None))
good = 0
for path, namespace, service, result in results:
    result = result or until(lambda: outcome(namespace, service))
    good += result == "ok"
    if result != "ok":
        print(path.removeprefix(checkout), result[:300], flush=True)
    assert not result.startswith("WRONG")
print(f"{good} of {len(results)} InferenceServices give the right pods")
sys.exit(0 if good >= 75 else 1)
