"""Applies the runtimes and sample InferenceServices of a checkout of KServe, unchanged, and checks their pods. Each is
in a namespace like a tenant's, under Pod Security `restricted`:

    bash run.sh PATH/TO/keelson containerd kserve_samples PATH/TO/kserve
"""

import glob
import json
import sys

from serving import ROOT, apply, at, attempt, get, k, node, same, until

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
    # A transformer in the predictor's pod is put first.
    server = next((container for container in pod["containers"] if container["name"] == own.get("name")), server)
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


def outcome(service, status, pods):
    """None until there is one."""
    if at(status, "modelStatus.transitionStatus") == "InvalidSpec":
        return "invalid: " + status["modelStatus"]["lastFailureInfo"]["message"]
    if "PodSecurity" in (at(status, "modelStatus.lastFailureInfo.message") or ""):
        return "forbidden: " + status["modelStatus"]["lastFailureInfo"]["message"]
    pods = {pod["metadata"]["labels"]["component"]: pod["spec"] for pod in pods if pod["metadata"]["namespace"] == service["metadata"]["namespace"]}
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
print(attempt("apply", *(f"--filename={path}" for path in glob.glob(checkout + "/config/runtimes/kserve-*.yaml")))[1])
single = [path for path in glob.glob(checkout + "/config/runtimes/kserve-*.yaml") if "workerSpec" not in open(path).read()]
same(len(get("clusterservingruntimes.serving.kserve.io")["items"]), len(single))
samples, needed = {}, []
for path in sorted(glob.glob(checkout + "/docs/samples/**/*.y*ml", recursive=True)):
    for service in services(path):
        # Many have the same name.
        namespace = service["metadata"]["namespace"] = f"n{len(samples)}"
        samples[namespace] = path.removeprefix(checkout), service
        accounts = [at(part, "serviceAccountName") or at(part, "serviceAccount") for part in service["spec"].values()]
        needed += [{"apiVersion": "v1", "kind": "Namespace", "metadata": {
            "name": namespace, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}]
        needed += [{"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": name, "namespace": namespace}} for name in accounts if name]
apply(*needed)
# An unknown version stops a whole file.
for version in sorted({service["apiVersion"] for _, service in samples.values()}):
    given = "\n---\n".join(json.dumps(service) for _, service in samples.values() if service["apiVersion"] == version)
    print(*(line for line in attempt("create", "-f", "-", given=given)[1].splitlines() if not line.endswith(" created")), sep="\n", flush=True)


def outcomes():
    stored = {item["metadata"]["namespace"]: item.get("status") for item in get("isvc", "-A")["items"]}
    pods = get("pods", "-A")["items"]
    found = {name: outcome(service, stored[name], pods) if name in stored else "refused" for name, (_, service) in samples.items()}
    assert all(found.values()), [samples[name][0] for name in found if not found[name]]
    return found


results = until(outcomes, 10)
for name, result in results.items():
    if result != "ok":
        print(samples[name][0], result)
good = list(results.values()).count("ok")
print(f"{good} of {len(results)} InferenceServices give the right pods")
sys.exit(0 if good >= 75 and not any(result.startswith("WRONG") for result in results.values()) else 1)
