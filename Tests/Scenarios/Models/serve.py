"""`keelson model serve` and `model call`, with a runtime that is quick to start."""

import bz2
import gzip
import hashlib
import json
import lzma
import os
import pathlib
import pickle
import subprocess
import zlib

from package_index import wheel
from serving import ROOT, SCRATCH, apply, at, attempt, fails, get, k, patch, run, runtime, same, thing, until, write

UPLOADS = os.environ["DATA"] + "/uploads"
ROW = '{"inputs": [{"shape": [1, 2], "data": [4.7, 1.4]}]}'


def weights(name, **changes):
    return write(name, json.dumps({"weights": [1.5, 2.3], "bias": -5.75, "classes": ["setosa", "versicolor"], **changes}))


def bad_input_changes_nothing():
    fails("no such file", "model", "serve", SCRATCH + "/absent.onnx")
    fails("is empty", "model", "serve", write("empty.onnx", ""))
    fails("does not begin like a file of format gguf", "model", "serve", write("page.gguf", "<html>"))
    fails("none of the schemes", "model", "serve", "ftp://host/a.onnx")
    fails("--format", "model", "serve", "s3://bucket/prefix")
    fails("invalid name", "model", "serve", write("a.gguf", "GGUF"), "--name", "A/b")
    fails("quantities must match", "model", "serve", SCRATCH + "/a.gguf", "--memory", "much")
    manifests = k("model", "serve", SCRATCH + "/a.gguf", "--dry-run", "-o", "yaml")
    assert hashlib.sha256(b"GGUF").hexdigest() in manifests and "name: gguf" in manifests, manifests
    fails("not found", "get", "model", "a-1")
    # The manifests apply, and wait for their file.
    k("apply", "-f", "-", given=manifests)
    fails("has not been uploaded", "rollout", "status", "modeldeployment/a")
    k("delete", "modeldeployment/a", "model/a-1")


def versions_are_checked_and_rolled_back():
    serve = ["model", "serve", "--name", "iris", "--format", "logistic"]
    assert "model.models.keelson.dev/iris-1 uploaded" in k(*serve, weights("1.json"))
    assert "versicolor" in k("model", "call", "iris", "-d", ROW)
    fails("got status 400", "model", "call", "iris", "-d", "{}")
    fails("must begin with /", "model", "call", "iris", "--path", "/../../../secrets")
    assert "unchanged" in k(*serve, SCRATCH + "/1.json")
    # This server publishes no inputs, from which `serve` would have made an example.
    example = json.dumps({"path": "/v2/models/iris/infer", "body": ROW})
    patch("modeldeployment/iris", {"metadata": {"annotations": {"models.keelson.dev/example": example}},
                                   "spec": {"rollout": {"verifySeconds": 0}}})
    text = fails("was rolled back", *serve, write("2.json", "cut short"))
    assert "JSONDecodeError" in text and "keeps serving" in text, text
    assert "--no-check" in fails("expected status 200, got 400", *serve, weights("3.json", bias="none"))
    same(json.loads(k("model", "call", "iris"))["model_version"], "1")
    assert "keelson model call iris -d" in k(*serve, weights("4.json", bias=-5))
    same(json.loads(k("model", "call", "iris"))["model_version"], "4")
    wrong = write("wrong.json", json.dumps({"request": json.loads(ROW), "response": {"outputs": [{"data": ["setosa"]}]}}))
    fails("expected the result of", *serve, weights("5.json", bias=-4), "--example", wrong)
    key = k("create", "apikey", "reader", "--model", "iris").split()[-1]
    until(lambda: fails("got status 401", "model", "call", "iris"))
    assert "versicolor" in k("model", "call", "iris", "--api-key", key)


def a_directory_arrives_whole_and_is_backed_up():
    long = "sub/" + "n" * 150
    for name, content in {"big": os.urandom((9 << 20) + 1), long: "x", "empty": "", ".git/secret": "x"}.items():
        write("tree/" + name, content)
    assert "does not start" not in k("model", "serve", SCRATCH + "/tree", "--format", "stub")
    same(k("model", "call", "tree", "--path", "/"), "big empty sub\n")
    inside = k("model", "call", "tree", "--path", "/env/MODEL_PATH").strip()
    subprocess.run(["diff", "-r", "-x", ".git", SCRATCH + "/tree", inside], check=True)
    until(lambda: same(at(get("model", "tree-1"), "status.upload"), "BackedUp"))
    # The server's copy is lost, and comes back.
    stored = f"{UPLOADS}/{get('model', 'tree-1')['spec']['sha256']}"
    os.rename(stored, SCRATCH + "/lost")
    k("annotate", "model", "tree-1", "touched=yes")
    until(lambda: os.path.exists(stored + "/model"))
    subprocess.run(["cmp", stored + "/model", SCRATCH + "/lost/model"], check=True)
    # A changed byte in its backup is named.
    location = get("backuppolicy", "default")["spec"]["location"]
    saved = f"{location}/uploads/{os.path.basename(stored)}"
    assert "/uploads: " in until(lambda: k("snapshot", "verify", location))
    with open(saved, "r+b") as file:
        file.seek(5 << 20)
        file.write(bytes([os.pread(file.fileno(), 1, 5 << 20)[0] ^ 1]))
    fails(saved, "snapshot", "verify", location)
    assert os.path.exists(saved + ".suspect")
    # The drill reads the Models of the newest snapshot.
    os.remove(saved)
    k("patch", "backuppolicy", "default", "--type=merge", "-p", '{"spec": {"continuous": true}}')
    until(lambda: fails("the upload of Model default/tree-1 is gone", "snapshot", "drill", location))


def uploads_count_against_the_quota():
    k("create", "namespace", "small")
    apply(thing("ResourceQuota", "storage", {"hard": {"requests.storage": "1500"}}, "v1", namespace="small"))
    serve = ["model", "serve", "-n", "small", "--format", "none", "--name", "m", "--timeout", "0"]
    k(*serve, write("first", "1" * 1000))
    fails("exceeded quota", *serve, write("second", "2" * 1000))
    fails("immutable", "patch", "model", "m-1", "-n", "small", "--type=merge", "-p", '{"spec": {"sizeBytes": 1}}')
    k("delete", "model", "m-1", "-n", "small")
    until(lambda: k(*serve, SCRATCH + "/second"))


def a_first_version_that_fails_shows_its_last_lines():
    fails("the weights are corrupt", "model", "serve", write("bad", "corrupt"), "--format", "stub")
    fails("no runtime serves", "model", "serve", write("odd", "odd"), "--format", "odd")
    k("delete", "modeldeployment", "bad")


def files_of_other_library_versions_draw_a_warning_or_are_refused():
    def booster(*version):
        return write("booster.json", json.dumps({"learner": {"gradient_booster": {}}, "version": version}))

    # The stand-in needs neither library, so their wheels are empty.
    wheels = pathlib.Path(SCRATCH, "pinned-wheels")
    wheel(wheels, "scikit_learn", "1.5.2")
    wheel(wheels, "xgboost", "2.1.2")
    pinned = runtime("pinned")
    pinned["spec"]["pythonPackages"] = ["scikit-learn==1.5.2", "xgboost==2.1.2"]
    pinned["spec"]["containers"][0]["env"] += [{"name": "PIP_NO_INDEX", "value": "1"}, {"name": "PIP_FIND_LINKS", "value": str(wheels)}]
    apply(pinned)
    serve = ["model", "serve", "--name", "prices", "--format", "pinned"]
    forest = ["DecisionTreeClassifier", os.urandom(600_000), {"_sklearn_version": "1.3.2"}]
    for protocol, compress in enumerate([bytes, zlib.compress, gzip.compress, bz2.compress, lzma.compress]):
        file = write("forest/model.pkl", compress(pickle.dumps(forest, protocol)))
        fails("scikit-learn 1.3.2, but its runtime has scikit-learn 1.5.2, and predicts wrongly",
              *serve, file if protocol else os.path.dirname(file))
    patch("modeldeployment/prices", {"spec": {"rollout": {"verifySeconds": 0}}})
    text = k(*serve, booster(3, 0, 5))
    assert "Warning: " in text and "xgboost 3.0.5, but its runtime has xgboost 2.1.2" in text, text
    assert "keeps serving" in fails("was rolled back: the model was saved with xgboost 3.2.0", *serve, booster(3, 2, 0))
    # The refused version explains the rollback. The one that serves is not a problem.
    report = attempt("status", "modeldeployment/prices")[1]
    wrong = [line.strip() for line in report.splitlines() if "predicts wrongly" in line]
    assert "1 problem\n" in report, report
    assert len(wrong) == 1 and wrong[0].startswith("modeldeployment/prices in default: was rolled back") and "xgboost 3.2.0" in wrong[0], report
    assert "Warning" not in k(*serve, booster(2, 1, 2))
    k("delete", "modeldeployment", "prices")


apply(runtime("stub"))
for line in k("model", "runtimes").splitlines()[1:]:
    k("apply", "--dry-run=server", "-f", "-", given=k("model", "runtimes", line.split()[0], "--process"))
k("apply", "-f", "-", given=open(ROOT + "/manifests/quickstart/2-model.yaml").read().split("\n---\n")[1])
run([bad_input_changes_nothing, versions_are_checked_and_rolled_back, a_directory_arrives_whole_and_is_backed_up,
    uploads_count_against_the_quota, a_first_version_that_fails_shows_its_last_lines,
    files_of_other_library_versions_draw_a_warning_or_are_refused])
