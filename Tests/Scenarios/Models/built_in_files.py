"""python3 built_in_files.py DIRECTORY [LLAMA-PREFIX IMAGE...], with the Python of `.build/tools/built-in`: writes iris
models of each format. With the built-in runtimes' images it also writes stand-ins for those of MLServer and llama.cpp,
with the user, the PATH and the programs' places of their makers' Dockerfiles.
"""

import glob
import os
import pickle
import shutil
import sys

import images
import joblib
import lightgbm
import skl2onnx
import xgboost
from sklearn import datasets, linear_model

os.chdir(sys.argv[1])
rows, classes = datasets.load_iris(return_X_y=True)
# The second of each loads, and fails the first one's requests.
for name, columns in {"iris": rows, "narrow": rows[:, :3]}.items():
    model = linear_model.LogisticRegression(max_iter=1000).fit(columns, classes)
    joblib.dump(model, name + ".joblib")
    with open(name + ".onnx", "wb") as file:
        file.write(skl2onnx.to_onnx(model, columns[:1].astype("float32")).SerializeToString())
boosted = xgboost.XGBClassifier(n_estimators=3).fit(rows, classes)
light = lightgbm.LGBMClassifier(n_estimators=3, verbose=-1).fit(rows, classes)
for suffix in ("json", "ubj"):
    boosted.save_model("xgboost." + suffix)
light.booster_.save_model("lightgbm.txt")
for name, model in {"xgboost": boosted, "lightgbm": light}.items():
    with open(name + ".pkl", "wb") as file:
        pickle.dump(model, file)

if len(sys.argv) > 2:
    llama, tags = os.path.realpath(sys.argv[2]), sys.argv[3:]
    files = images.python_files("mlserver-sklearn", "onnxruntime")
    files["opt/conda/bin/python3"] = images.PYTHON
    files["opt/conda/bin/mlserver"] = f"#!{images.PYTHON}\nfrom mlserver.cli import main\nmain()\n".encode()
    images.write(os.path.abspath("mlserver.tar"), [tag for tag in tags if "mlserver" in tag], files, {
        "User": "1000", "WorkingDir": "/opt/mlserver", "Cmd": ["/bin/false"],
        "Env": ["PYTHONPATH=/opt/mlserver", "PYTHONHOME=" + sys.base_prefix, "PATH=/opt/conda/bin:/usr/bin:/bin"]})
    server, busybox = llama + "/bin/llama-server", shutil.which("busybox")
    # MKL loads these by itself.
    loaded = [path for part in "core def avx2 avx512 intel_lp64 intel_thread gnu_thread sequential".split()
              for path in glob.glob(f"{llama}/lib/libmkl_{part}.so.*")] + glob.glob(llama + "/lib/libiomp5.so")
    files = {path.replace(llama, "/usr/local"): path for path in [*images.libraries([server, busybox]), *loaded]}
    files.update({"app/llama-server": server, **{"usr/bin/" + name: busybox for name in ("sh", "find", "sort", "head")}})
    images.write(os.path.abspath("llama.tar"), [tag for tag in tags if "llama.cpp" in tag], files, {
        "WorkingDir": "/app", "Entrypoint": ["/app/llama-server"],
        "Env": ["LLAMA_ARG_HOST=0.0.0.0", "LD_LIBRARY_PATH=/usr/local/lib", "PATH=/usr/bin:/bin"]})
