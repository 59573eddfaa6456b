"""The models guide word for word, and the other built-in runtimes, on a node that has no model server."""

import json
import os
import re
import subprocess
import sys

from serving import HERE, KEELSON, ROOT, SCRATCH, k, same


def the_guide():
    """Runs each `sh` block. The `text` block after it has lines of its output, in which … stands for anything."""
    os.makedirs(SCRATCH + "/bin")
    os.symlink(KEELSON, SCRATCH + "/bin/keelson")
    blocks = re.findall(r"```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?", open(ROOT + "/docs/guides/MODELS.md").read(), re.S)
    assert len(blocks) >= 4
    for commands, expected in blocks:
        done = subprocess.run(["bash", "-ec", commands], cwd=SCRATCH, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={**os.environ, "PATH": SCRATCH + "/bin:/usr/bin:/bin"})
        print(done.stdout, flush=True)
        same(done.returncode, 1 if expected.startswith("error:") else 0)
        for line in expected.splitlines():
            assert re.search(".*".join(map(re.escape, line.split("…"))), done.stdout), line


def serves(*words):
    text = k("model", "serve", *words, "--name", "other")
    assert "keelson model call other -d '" in text, text
    answer = json.loads(k("model", "call", "other"))
    k("delete", "modeldeployment", "other")
    return answer


def boosters():
    subprocess.run([ROOT + "/.build/tools/built-in/bin/python3", "-B", HERE + "/built_in_files.py", SCRATCH], check=True)
    for name in ("xgboost.json", "xgboost.ubj", "xgboost.pkl", "lightgbm.txt", "lightgbm.pkl"):
        same(serves(f"{SCRATCH}/{name}")["outputs"][0]["shape"][0], 1)


def mlflow():
    subprocess.run([ROOT + "/.build/tools/mlflow/bin/python3", "-c", """if True:
        import mlflow.models, mlflow.sklearn
        from sklearn import datasets, linear_model
        rows, classes = datasets.load_iris(return_X_y=True, as_frame=True)
        model = linear_model.LogisticRegression(max_iter=1000).fit(rows, classes)
        mlflow.sklearn.save_model(model, "logged", signature=mlflow.models.infer_signature(rows), pip_requirements=["scikit-learn"])
        """], check=True, cwd=SCRATCH, env={"HOME": SCRATCH, "MLFLOW_DISABLE_TELEMETRY": "true"})
    same(len(serves(SCRATCH + "/logged")["predictions"]), 1)


for case in (the_guide, boosters, mlflow):
    if case.__name__ in sys.argv or len(sys.argv) == 1:
        case()
