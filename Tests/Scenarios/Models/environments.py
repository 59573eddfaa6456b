"""Models on the built-in Python server, from a private index: their locks, inputs, examples and revisions."""

import csv
import json
import os
import pathlib
import re

import images
import predictions
import releases
from package_index import Index, wheel
from predictions import call
from serving import IS_STOCK, SCRATCH, apply, at, attempt, fails, get, k, patch, run, same, thing, until, volume, write

MODELS = releases.trained(["sklearn-1", "xgboost-3"])
FOREST, PRICES = MODELS["sklearn-1-columns"], MODELS["xgboost-3-regressor"]
index = Index("192.0.2.2")


def lock(name):
    return get("configmap", get("modeldeployment", name)["status"]["latestReadyRevision"])["data"]["KEELSON_LOCK"]


def logs(name):
    return k("logs", "-c", "server", "--tail=-1", "-l", "models.keelson.dev/revision=" + get("modeldeployment", name)["status"]["latestReadyRevision"])


def code(name, answer, imports=""):
    return write(name + "/predict.py", f"{imports}\ndef predict(rows):\n    return [{answer} for row in rows]\n")


def hurry(name, **spec):
    patch("modeldeployment/" + name, {"spec": {"rollout": {"verifySeconds": 0}, **spec}})


def an_old_forest_answers_as_in_training_and_names_bad_input():
    assert predictions.serve("forest", FOREST)
    assert re.search(r"^scikit-learn==1.3.2 --hash=sha256:\w{64}", lock("forest"), re.M) and "hunter2" not in lock("forest") + logs("forest")
    note = json.loads(FOREST.read_text())
    row = note["rows"][0]
    for expected, body in {
        "missing column 'zone' and unknown column 'zoen'": {name.replace("zone", "zoen"): value for name, value in row.items()},
        "column 'size' of row 2 must be a number, not 'big'": [row, {**row, "size": "big"}],
        "column 'plan' of row 1 must be one of 'free', 'pro', 'team'": {**row, "plan": "gold"},
        "row 1 has 2 values, but the model takes the shape [-1, 7]": [[1, 2]], "has no rows": [],
    }.items():
        assert "status 400" in fails(expected, "model", "call", "forest", "-d", json.dumps(body))
    tensors = [{"name": name, "shape": [1], "datatype": "BYTES" if name == "plan" else "FP64", "data": [value]} for name, value in row.items()]
    same(call("forest", {"inputs": tensors, "outputs": [{"name": "predict_proba"}]})["outputs"][0]["data"], note["probabilities"][0])
    # As a spreadsheet saves it in much of Europe.
    with open(SCRATCH + "/forest.csv", "w", encoding="cp1252", newline="") as file:
        csv.writer(file, delimiter=";").writerows([["Customers"], [], [*map(str.title, row), "Risk"], *(
            [*("" if value is None else str(value).replace(".", ",") for value in values.values()), answer]
            for values, answer in zip(note["rows"], note["predictions"]))])
    hurry("forest")
    text = k("model", "serve", predictions.source(FOREST), "--name", "forest", "--example", file.name, "--expected", "risk")
    assert "reproduces the example's 200 answers" in text and "0 of 200 answers differ" in text, text
    revision = get("modeldeployment", "forest")["status"]["latestReadyRevision"]
    k("apply", "-f", write("forest.yaml", k("model", "export", "forest", "--save", SCRATCH + "/forest.model")))
    k("rollout", "status", "modeldeployment/forest")
    same((get("model", "forest-2")["spec"]["python"]["lock"], get("modeldeployment", "forest")["status"]["latestReadyRevision"]), (lock("forest"), revision))
    apply(thing("Model", "copy", {**get("model", "forest-2")["spec"], "modelName": "copy", "uri": "upload://copy/m"}))
    fails("does not have the sha256", "model", "upload", "copy", file.name)
    assert "uploaded" in k("model", "upload", "copy", SCRATCH + "/forest.model")


def a_new_booster_answers_as_in_training_over_http_and_grpc():
    assert predictions.serve("prices", PRICES)
    assert "xgboost-cpu==3.2.0" in lock("prices")
    fails("has the shape [1, 3], but the model takes [-1, 4]", "model", "call", "prices", "-d",
          '{"inputs": [{"name": "x", "shape": [1, 3], "datatype": "FP32", "data": [1, 2, 3]}]}')
    fails("only generated rows", "model", "serve", "--name", "prices", code("unproven", 1), "--max-changed", "1")
    k("delete", "modeldeployment", "prices")


def a_stuck_worker_is_replaced_and_reported():
    source = write("slow/predict.py", "import os, time\ndef predict(rows, seconds=0):\n    time.sleep(seconds)\n    return [os.getpid() for row in rows]\n")
    k("model", "serve", source, "--name", "slow", "--workers", "2", "--example", write("slow.json", "[1]"))
    hurry("slow", timeoutSeconds=3)
    k("rollout", "status", "modeldeployment/slow")
    attempt("model", "call", "slow", "--request-timeout=10s", "-d", '{"instances": [1], "parameters": {"seconds": 9999}}')
    other = until(lambda: call("slow", [1]))
    until(lambda: "a worker was replaced, because a prediction still ran" in attempt("status")[1], 2)
    until(lambda: call("slow", [1]) != other)
    k("delete", "modeldeployment", "slow")


def a_version_must_reproduce_its_example_and_undo_brings_that_back():
    serve = ["model", "serve", "--name", "double"]
    rows = write("rows.csv", "x,expected\n1,2\n2,4\n3,6\n4,8\n")
    assert "--example" in k(*serve, code("double", "row['x'] * 2"))
    hurry("double")
    assert "keelson model call double -d '[{\"x\":1}]'" in k(*serve, SCRATCH + "/double/predict.py", "--example", rows)
    assert "double unchanged" in k(*serve, SCRATCH + "/double/predict.py", "--example", rows)
    first = get("modeldeployment", "double")
    assert json.loads(k("model", "call", "double", "--path", "/keelson/example?token=wrong"))["request"] is None
    pod = get("pods", "-l", "models.keelson.dev/revision=" + first["status"]["latestReadyRevision"])["items"][0]["metadata"]
    fails("not for the model's clients", "get", "--raw", f"/api/v1/namespaces/{pod['namespace']}/pods/{pod['name']}:8080/proxy/keelson/baseline")
    assert re.search(r"\n +3 +6 +9 +\{\"x\": 3\}", fails("3 of the example's 4 answers are not reproduced", *serve, code("double", "row['x'] ** 2"), "--example", rows))
    assert "double:2" in k("get", "modeldeployment", "double")
    k("delete", "model", "double-3")
    fails("the answer to row 1 is NaN", *serve, code("double", "float('nan')"))
    capped = code("double", "min(6, row['x'] * 2)")
    assert "double-5 uploaded" in fails("1 of 4 answers differ from those of version 2, more than the limit of 20%", *serve, capped, "--max-changed", "20")
    same(call("double", {"x": 4})["predictions"], [8])
    assert re.search(r"1 of 4 answers differ.*\n.*\n +4 +8 +6 ", k(*serve, capped, "--max-changed", "25"))
    k(*serve, code("double", "row['y']"), "--no-check", "--example", write("other.json", '[{"y": 7, "expected": 7}]'))
    revision = first["status"]["latestReadyRevision"]
    k("rollout", "undo", "modeldeployment/double", "--to-revision", str(get("controllerrevision", revision)["revision"]))
    k("rollout", "status", "modeldeployment/double")
    same(get("modeldeployment", "double")["status"]["latestReadyRevision"], revision)
    same(json.loads(k("model", "call", "double"))["predictions"], [2])
    k("delete", "model", "double-2", "--wait=false")
    until(lambda: "Model double-2 is being deleted" in attempt("status")[1])
    k("delete", "pods", "-l", "models.keelson.dev/revision=" + revision)
    same(until(lambda: call("double", {"x": 4}))["predictions"], [8])
    k("delete", "modeldeployment", "double")
    until(lambda: fails("not found", "get", "model", "double-2"))


def a_failure_names_its_cause():
    serve = ["model", "serve", "--name", "broken"]
    fails("Put helpers.py beside the model", *serve, code("broken", 1, "import helpers"))
    write("broken/requirements.txt", "no-such-package==1.0\r\n".encode("utf-16"))
    assert "hunter2" not in fails("no-such-package", *serve, code("broken", 1))
    k("delete", "modeldeployment", "broken")
    relative = code("relative", "row - min(rows)")
    fails("another answer alone than in a batch", "model", "serve", relative, "--name", "relative", "--example", write("relative.csv", "input,expected\n1,0\n3,2"))
    k("delete", "modeldeployment", "relative")
    for expected, flags in {"no node has 2 of nvidia.com/gpu": ["--gpus", "2"], "no node has 1Pi of memory": ["--memory", "1Pi"],
                            "is not text": ["--example", write("rows.xlsx", b"PK\3\4\0")]}.items():
        fails(expected, "model", "serve", code("refused", 1), "--name", "refused", *flags)
    fails("not found", "get", "model", "refused-1")


def a_lock_outlives_new_releases_and_its_index():
    wheel(SCRATCH + "/links", "fees", 1)
    links = Index("192.0.2.2", directory=pathlib.Path(SCRATCH, "links"))
    write("fee/requirements.txt", f"--extra-index-url {links.url}\nfees\n")
    serve = ["model", "serve", "--name", "fee", "--example", write("one.json", "[10]")]
    k(*serve, code("fee", "row + fees.VERSION", "import fees"))
    cache = {"template": {"spec": {"volumes": [{"name": "model-cache", "persistentVolumeClaim": {"claimName": "cache"}}]}}}
    if IS_STOCK:
        apply(thing("PersistentVolumeClaim", "cache", {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}, "v1"))
    hurry("fee", **(cache if IS_STOCK else {}))
    k("rollout", "status", "modeldeployment/fee")
    first = lock("fee")
    wheel(SCRATCH + "/links", "fees", 2)
    index.requests, index.is_down, links.is_down = [], True, True
    k(*serve, code("fee", "row - fees.VERSION", "import fees"), "--replicas", "2")
    same((lock("fee"), logs("fee").count("using the cached environment")), (first, 2))
    hurry("fee", replicas=1, minReplicas=0, maxReplicas=1, scaleDownDelaySeconds=1)
    until(lambda: same(at(get("modeldeployment", "fee"), "status.modelStatus.states.activeModelState"), "Standby"))
    same((call("fee", [10])["predictions"], index.requests), ([9], []))
    index.is_down = links.is_down = False
    hurry("fee", minReplicas=None, maxReplicas=None)
    wheel(SCRATCH + "/fee/wheels", "fees", 3)
    write("fee/requirements.txt", "fees\n")
    k(*serve, SCRATCH + "/fee/predict.py")
    same(call("fee", [10])["predictions"], [7])
    k("rollout", "undo", "modeldeployment/fee")
    k("rollout", "status", "modeldeployment/fee")
    same((lock("fee"), call("fee", [10])["predictions"]), (first, [9]))
    moment = ["--to", "r" + get("modeldeployment", "fee")["metadata"]["resourceVersion"]]
    if IS_STOCK:
        k("backup", "run", "--once", "--to", SCRATCH + "/saved")
        moment = ["--from", SCRATCH + "/saved"]
    k("delete", "modeldeployment", "fee")
    until(lambda: not get("configmaps,controllerrevisions", "-l", "models.keelson.dev/deployment=fee")["items"])
    k("restore", "modeldeployment/fee", *moment, "--yes")
    k("rollout", "status", "modeldeployment/fee")
    until(lambda: same((lock("fee"), call("fee", [10])["predictions"]), (first, [9])))


if os.environ["RUNTIME"] != "process":
    k("image", "import", "--data-dir", os.environ["DATA"], images.write_python(SCRATCH + "/python.tar", k("model", "runtimes").split()))
for number in range(20 * IS_STOCK):
    volume(f"environments-{number}")
k("create", "secret", "generic", "python-index", "--from-literal=UV_INDEX_URL=" + index.url)
run([an_old_forest_answers_as_in_training_and_names_bad_input, a_new_booster_answers_as_in_training_over_http_and_grpc,
     a_version_must_reproduce_its_example_and_undo_brings_that_back, a_failure_names_its_cause,
     a_stuck_worker_is_replaced_and_reported], [a_lock_outlives_new_releases_and_its_index])
