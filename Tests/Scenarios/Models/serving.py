"""What the model scenarios share: the CLI, a stand-in runtime, clients, and a runner of cases."""

import concurrent.futures
import contextlib
import glob
import http.client
import json
import os
import re
import signal
import subprocess
import sys
import threading
import time
import traceback

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
import harness
from harness import PATIENCE

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.abspath(HERE + "/../../..")
KEELSON, SCRATCH = os.environ["KEELSON"], os.environ["T"]
GROUP = "models.keelson.dev/v1alpha1"
IS_STOCK = os.environ.get("RUNTIME") == "kubernetes"
IMAGE = "localhost/stand-in:1" if IS_STOCK else "host"
RESTRICTED = {"runAsNonRoot": True, "allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]},
              "seccompProfile": {"type": "RuntimeDefault"}}


def attempt(*words, given=None):
    done = subprocess.run([KEELSON, *words], input=given, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.returncode, done.stdout


def k(*words, given=None):
    code, text = attempt(*words, given=given)
    assert code == 0, f"keelson {' '.join(words)}: {text}"
    return text


def write(name, content):
    os.makedirs(os.path.dirname(f"{SCRATCH}/{name}"), exist_ok=True)
    with open(f"{SCRATCH}/{name}", "wb") as file:
        file.write(content if isinstance(content, bytes) else content.encode())
    return file.name


def fails(expected, *words):
    code, text = attempt(*words)
    assert code != 0 and expected in text, (code, text)
    return text


def get(*words):
    return json.loads(k("get", *words, "-o", "json"))


def at(value, path):
    for step in path.split("."):
        try:
            value = value[int(step) if step.isdigit() else step]
        except (KeyError, IndexError, TypeError):
            return None
    return value


def until(condition, pause=0.5):
    return harness.until("a condition", condition, pause, ignoring=(OSError, IndexError, AssertionError, http.client.HTTPException))


def same(found, expected):
    assert found == expected, f"expected {expected!r}, found {found!r}"
    return True


def thing(kind, name, spec, version=GROUP, **metadata):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **metadata}, "spec": spec}


def listed(*objects):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})


def apply(*objects):
    return k("apply", "-f", "-", given=listed(*objects))


def patch(what, change, *flags):
    k("patch", what, "--type=merge", "-p", json.dumps(change), *flags)


def volume(name):
    """One that any claim of the default class binds on a stock Kubernetes."""
    path = f"{SCRATCH}/volume-{name}"
    os.mkdir(path)
    os.chmod(path, 0o777)
    apply(thing("PersistentVolume", name, {"capacity": {"storage": "2Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": path}}, "v1"))
    return path


def node():
    return get("nodes")["items"][0]


def signal_pod(pod, number):
    """Of a stock Kubernetes, whose containers are in this PID namespace."""
    for path in glob.glob("/proc/[0-9]*/environ"):
        with contextlib.suppress(OSError), open(path, "rb") as file:
            if f"POD_NAME={pod['metadata']['name']}\0".encode() in file.read():
                os.kill(int(path.split("/")[2]), number)


@contextlib.contextmanager
def controller_down(stop):
    def pods():
        return get("pods", "-n", "keelson-models")["items"]

    for pod in pods():
        signal_pod(pod, stop)
    k("scale", "-n", "keelson-models", "deployment/keelson-models", "--replicas=0")
    until(lambda: not pods())
    yield
    k("scale", "-n", "keelson-models", "deployment/keelson-models", "--replicas=2")
    k("model", "install", f"--timeout={PATIENCE}s")


def server_down(stop=signal.SIGTERM):
    """Without what runs the controllers of models."""
    return controller_down(stop) if IS_STOCK else keelson_down(stop)


@contextlib.contextmanager
def keelson_down(stop):
    def has_ended():
        try:
            # Its lock is held until the last thread has gone.
            is_zombie = open(f"/proc/{pid}/stat").read().rsplit(")", 1)[1].split()[0] == "Z"
            return is_zombie and len(os.listdir(f"/proc/{pid}/task")) == 1
        except (FileNotFoundError, ProcessLookupError):
            return True

    pid = int(re.search(r"running as process (\d+)", k("up"))[1])
    os.kill(pid, stop)
    until(has_ended)
    yield
    until(lambda: k("up", "--runtime", os.environ["RUNTIME"], "--pods-on-exit", "keep"))


def runtime(name, *flags, **container):
    """stand_in.py as the server of the format NAME."""
    return thing("ServingRuntime", name, {
        "supportedModelFormats": [{"name": name, "autoSelect": True}],
        "containers": [{
            "name": "server", "command": ["/usr/bin/python3", "-u", HERE + "/stand_in.py", *flags],
            "env": [{"name": "POD_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}],
            "readinessProbe": {"httpGet": {"path": "/", "port": 8080}, "periodSeconds": 1, "timeoutSeconds": 30},
            **({"image": IMAGE} if IS_STOCK else {}), **container}]})


class Served:
    """A ModelDeployment at version 1, with one Model for each source. Plain words are the model's text."""

    def __init__(self, name, *sources, format="stub", source={}, **spec):
        self.name, self.what = name, "modeldeployment/" + name
        models = [
            thing("Model", f"{name}-{number}", {
                "modelName": name, "version": str(number), "format": {"name": format},
                "uri": uri if ":" in uri else "data:," + uri, **source})
            for number, uri in enumerate(sources, 1)]
        apply(*models, thing("ModelDeployment", name, {"model": {"name": name, "version": "1"}, **spec}))
        self.address = until(lambda: get("service", "-l", "models.keelson.dev/deployment=" + name)["items"][0]["spec"]["clusterIP"])

    def status(self, path):
        found = get(self.what)
        return at(found, "status." + path) if at(found, "status.observedGeneration") == found["metadata"]["generation"] else None

    def reaches(self, path, value):
        until(lambda: same(self.status(path), value))
        return self

    def settled(self):
        return self.reaches("modelStatus.transitionStatus", "UpToDate")

    def ready(self):
        self.settled()
        until(lambda: self.ask("GET")[0] == 200)
        return self

    def rolled_back(self):
        return self.reaches("modelStatus.transitionStatus", "BlockedByFailedLoad")

    def failure(self):
        return self.status("modelStatus.lastFailureInfo.message") or ""

    def change(self, version=None, **spec):
        patch(self.what, {"spec": {**({"model": {"version": str(version)}} if version else {}), **spec}})

    def pods(self):
        return get("pods", "-l", "models.keelson.dev/deployment=" + self.name)["items"]

    def gateways(self):
        """The pods that are ready, on a stock Kubernetes."""
        return [pod for pod in get("pods", "-l", "models.keelson.dev/gateway=" + self.name)["items"]
                if at(pod, "status.containerStatuses.0.ready") and "deletionTimestamp" not in pod["metadata"]]

    def connection(self):
        return http.client.HTTPConnection(self.address, timeout=PATIENCE)

    def ask(self, method="POST", path="/", over=None):
        connection = over or self.connection()
        try:
            connection.request(method, path, b"x" if method == "POST" else None)
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            if not over:
                connection.close()


class Load:
    """Clients that POST until the block ends: half keep their connection, half make one each time."""

    def __init__(self, served, clients=4, pause=0.02):
        self.answers, self.ends = [], threading.Event()
        self.threads = [threading.Thread(target=self.run, args=(served, n % 2 == 0, pause)) for n in range(clients)]

    def run(self, served, keeps, pause):
        connection = served.connection() if keeps else None
        while not self.ends.wait(pause):
            try:
                self.answers.append(served.ask(over=connection))
            except (OSError, http.client.HTTPException) as error:
                self.answers.append((0, repr(error)))
                connection = served.connection() if keeps else None

    def failures(self):
        return [answer for answer in self.answers if answer[0] != 200]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.ends.set()
        for thread in self.threads:
            thread.join()


def run(*batches, width=8):
    """Runs the cases of each batch side by side. Arguments of the script select cases by name."""
    def one(case):
        start = time.monotonic()
        try:
            case()
            print(f"ok {case.__name__} ({time.monotonic() - start:.0f} s)", flush=True)
            return True
        except Exception:
            print(f"FAILED {case.__name__}\n{traceback.format_exc()}", flush=True)
            return False

    results = []
    for batch in batches:
        chosen = [case for case in batch if not sys.argv[1:] or any(word in case.__name__ for word in sys.argv[1:])]
        with concurrent.futures.ThreadPoolExecutor(width) as pool:
            results += pool.map(one, chosen)
    sys.exit(0 if results and all(results) else 1)
