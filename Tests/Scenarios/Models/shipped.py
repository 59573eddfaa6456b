"""The runtimes of manifests/runtimes, unchanged, on the programs that `make model-servers` installs."""

import functools
import json
import os
import subprocess
import textwrap

from serving import HERE, ROOT, SCRATCH, Served, apply, get, k, same, thing, until

TOOLS = os.path.realpath(ROOT + "/.build/tools")


def install(**tools):
    """/opt gains them in this scenario's mount namespace alone. It keeps the rest, such as a debug build's Swift libraries."""
    assert os.getppid() == 1
    os.makedirs(SCRATCH + "/opt/keelson/runtimes")
    for name, tool in tools.items():
        name = name.replace("_", "-")
        os.symlink(f"{TOOLS}/{tool}", f"{SCRATCH}/opt/keelson/runtimes/{name}")
        k("apply", "-f", f"{ROOT}/manifests/runtimes/{name}.yaml")
    subprocess.run(["mount", "-t", "overlay", "-o", f"ro,lowerdir={SCRATCH}/opt:/opt", "overlay", "/opt"], check=True)


def python(tool, program):
    done = subprocess.run([f"{TOOLS}/{tool}/bin/python3", "-c", textwrap.dedent(program)], text=True, capture_output=True,
                          cwd=SCRATCH, env={"HOME": SCRATCH, "MLFLOW_DISABLE_TELEMETRY": "true"})
    assert done.returncode == 0, done.stderr[-3000:]
    return done.stdout.strip()


@functools.cache
def smollm(float_bytes=2):
    """The path of SmolLM2-135M as GGUF."""
    # The repository has no GGUF file: a pod converts it.
    command = [TOOLS + "/model-clients/bin/python3", HERE + "/smollm_gguf.py", "$(MODEL_PATH)", SCRATCH + "/smollm.gguf", str(float_bytes)]
    source = {"uri": "hf://HuggingFaceTB/SmolLM2-135M-Instruct", "include": "config.json,tokenizer*.json,model.safetensors"}
    apply(thing("Pod", "convert", {
        "restartPolicy": "Never", "containers": [{"name": "main", "image": "host", "command": command}],
        "volumes": [{"name": "model", "csi": {"driver": "models.keelson.dev", "volumeAttributes": source}}]}, "v1"))
    until(lambda: get("pod", "convert")["status"]["phase"] in ("Succeeded", "Failed"), 2)
    assert get("pod", "convert")["status"]["phase"] == "Succeeded", k("logs", "convert")
    return SCRATCH + "/smollm.gguf"


class Deployed(Served):
    def __init__(self, name, manifest):
        assert len(manifest.strip().splitlines()) <= 15
        self.name, self.what = name, "modeldeployment/" + name
        k("apply", "-f", "-", given=textwrap.dedent(manifest))
        self.address = until(lambda: get("service", name)["spec"]["clusterIP"])

    def loaded(self):
        """Fails at the first cause that the status names."""
        until(lambda: self.status("modelStatus.transitionStatus") == "UpToDate" or self.failure(), 2)
        same(self.failure(), "")
        return self

    def post(self, path, value):
        connection = self.connection()
        connection.request("POST", path, json.dumps(value), {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read()
        assert response.status == 200, (response.status, text)
        return json.loads(text)
