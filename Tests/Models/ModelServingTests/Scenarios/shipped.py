"""The runtimes of manifests/runtimes, unchanged, on the programs that `make model-servers` installs."""

import json
import os
import subprocess
import textwrap

from serving import ROOT, SCRATCH, Served, get, k, same, until

TOOLS = os.path.realpath(ROOT + "/.build/tools")


def install(**tools):
    """/opt is replaced in this scenario's mount namespace alone."""
    assert os.getppid() == 1 and not TOOLS.startswith("/opt/")
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/opt"], check=True)
    os.makedirs("/opt/keelson/runtimes")
    for name, tool in tools.items():
        name = name.replace("_", "-")
        os.symlink(f"{TOOLS}/{tool}", "/opt/keelson/runtimes/" + name)
        k("apply", "-f", f"{ROOT}/manifests/runtimes/{name}.yaml")


def python(tool, program):
    done = subprocess.run([f"{TOOLS}/{tool}/bin/python3", "-c", textwrap.dedent(program)], text=True, capture_output=True,
                          cwd=SCRATCH, env={"HOME": SCRATCH, "MLFLOW_DISABLE_TELEMETRY": "true"})
    assert done.returncode == 0, done.stderr[-3000:]
    return done.stdout.strip()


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
