"""The guide to serving models on a stock Kubernetes. Only the reader's registry, version and bucket are replaced."""

import os
import re
import shutil
import subprocess
import urllib.request

import clouds
import images
import releases
from package_index import Index
from serving import KEELSON, ROOT, SCRATCH, get, k, same, until, volume, write

MODELS, REGISTRY = releases.TRAINED / "sklearn-1", "127.0.0.1:5000"


def follow(block):
    commands = block.replace("registry.example.org", REGISTRY).replace("VERSION", "1").replace("s3://models", "s3://bucket")
    subprocess.run(["bash", "-exc", commands], cwd=SCRATCH, check=True, env={
        **os.environ, "PATH": SCRATCH + "/bin:/usr/bin:/bin", "HOME": SCRATCH})


with open(ROOT + "/docs/guides/STOCK-MODELS.md") as guide:
    install, serve = re.findall(r"```sh\n(.*?)```", guide.read().split("\n## Reference\n")[0], re.S)
for directory, name, target in (("bin", "keelson", KEELSON), (".build", "dist", SCRATCH + "/dist")):
    os.makedirs(f"{SCRATCH}/{directory}")
    os.symlink(target, f"{SCRATCH}/{directory}/{name}")
write(".config/containers/registries.conf", f'[[registry]]\nlocation = "{REGISTRY}"\ninsecure = true\n')
settings = write("registry.yaml", f"{{version: 0.1, storage: {{filesystem: {{rootdirectory: {SCRATCH}/registry}}}}, http: {{addr: '{REGISTRY}'}}}}")
k("model", "uninstall")
with subprocess.Popen(["docker-registry", "serve", settings], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as registry:
    try:
        until(lambda: urllib.request.urlopen(f"http://{REGISTRY}/v2/"))
        follow(install)
        k("image", "import", "--data-dir", os.environ["DATA"], images.write_python(SCRATCH + "/python.tar", k("model", "runtimes").split()))
        k("create", "secret", "generic", "python-index", "--from-literal=UV_INDEX_URL=" + Index("192.0.2.2").url)
        k("create", "secret", "generic", "s3", "--from-literal=AWS_ACCESS_KEY_ID=id", "--from-literal=AWS_SECRET_ACCESS_KEY=secret",
          "--from-literal=AWS_ENDPOINT_URL=" + clouds.URL, "--from-file=ca.crt=" + clouds.CERTIFICATE)
        volume("upload")
        clouds.BUCKET["iris.joblib"] = (MODELS / "linear/m.pkl").read_bytes()
        shutil.copy(MODELS / "boosting/m.joblib.gz", SCRATCH + "/retrained.joblib")
        follow(serve)
        # The URI has a Model with its lock, as the uploaded file has.
        same([(model["spec"]["uri"].split(":")[0], "scikit-learn==1.3.2" in model["status"]["python"]["lock"]) for model in get("models")["items"]],
             [("s3", True), ("upload", True)])
    finally:
        registry.terminate()
