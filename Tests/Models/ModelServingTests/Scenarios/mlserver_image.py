"""python3 mlserver_image.py ARCHIVE MODEL, with the Python that has MLServer: writes the image
localhost/mlserver:1 of that Python and MLServer, and a scikit-learn model. Tests reach no registry.
"""

import glob
import hashlib
import importlib.metadata
import io
import json
import os
import re
import subprocess
import sys
import sysconfig
import tarfile
import tempfile

import joblib
from packaging.requirements import Requirement
from sklearn import datasets, linear_model


def files_of(name, seen, extra=""):
    distribution = importlib.metadata.distribution(name)
    if (distribution.name, extra) in seen:
        return
    seen.add((distribution.name, extra))
    for file in distribution.files:
        if "tests" not in file.parts and os.path.isfile(file.locate()):
            yield os.path.normpath(file.locate())
    for requirement in map(Requirement, distribution.requires or []):
        if not requirement.marker or requirement.marker.evaluate({"extra": extra}):
            for wanted in requirement.extras or [""]:
                yield from files_of(requirement.name, seen, wanted)


def add(archive, name, data):
    entry = tarfile.TarInfo(name)
    entry.size = len(data)
    archive.addfile(entry, io.BytesIO(data))


joblib.dump(linear_model.LogisticRegression(max_iter=1000).fit(*datasets.load_iris(return_X_y=True)), sys.argv[2])
python, packages = os.path.realpath(sys.executable), sysconfig.get_path("purelib")
installed = sorted({path for path in files_of("mlserver-sklearn", set()) if path.startswith(packages)})
system = [python, *filter(os.path.isfile, glob.glob(sysconfig.get_path("stdlib") + "/**", recursive=True))]
linked = subprocess.run(["ldd", python, *[path for path in system + installed if path.endswith(".so")]], text=True, capture_output=True)
system += set(re.findall(r"^\s+(?:\S+ => )?(/lib\S+) \(", linked.stdout, re.M))
with tempfile.NamedTemporaryFile(dir=os.path.dirname(sys.argv[1])) as layer:
    with tarfile.open(layer.name, "w", dereference=True) as archive:
        for path in system:
            archive.add(path)
        for path in installed:
            archive.add(path, "opt/mlserver" + path.removeprefix(packages))
        add(archive, "etc/passwd", b"mlserver:x:1000:1000::/tmp:/sbin/nologin\n")
    digest = hashlib.file_digest(layer, "sha256").hexdigest()
    with tarfile.open(sys.argv[1], "w") as image:
        image.add(layer.name, "layer.tar")
        add(image, "config.json", json.dumps({
            "architecture": subprocess.getoutput("dpkg --print-architecture"), "os": "linux",
            "config": {"User": "1000", "WorkingDir": "/tmp", "Env": ["PYTHONPATH=/opt/mlserver"],
                       "Entrypoint": [python, "-c", "from mlserver.cli import main; main()"], "Cmd": ["start", "/tmp"]},
            "rootfs": {"type": "layers", "diff_ids": ["sha256:" + digest]}}).encode())
        add(image, "manifest.json", b'[{"Config": "config.json", "RepoTags": ["localhost/mlserver:1"], "Layers": ["layer.tar"]}]')
