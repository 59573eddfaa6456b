"""Each copy of the reference application gets one seeded breakage, or one healthy operation.

A client that knows nothing of the cluster says when a copy is down. Each outage must get one opening within a minute,
and one ending after the repair. The repair is the opening's undo line, and must last through a replacement of every pod."""

import concurrent.futures
import http.client
import json
import os
import random
import re
import signal
import subprocess
import sys
import threading
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.append(HERE + "/../Harness")
from harness import until  # noqa: E402

KEELSON, SCRATCH, SEED, PATTERN = os.environ["KEELSON"], os.environ["T"], sys.argv[1], sys.argv[2]
MANIFESTS = subprocess.run(["kubectl", "kustomize", HERE + "/manifests"], check=True, capture_output=True, text=True).stdout
# Ten databases that are initialised at once can take more than a minute, which is a problem unless a startup probe allows it.
MANIFESTS, DATABASES = re.subn(r"(?m)^( +)image: localhost/postgres:1$",
                               r"\g<0>\n\1startupProbe: {tcpSocket: {port: 5432}, periodSeconds: 1, failureThreshold: 400}", MANIFESTS)
assert DATABASES == 1


def run(*words, text=None):
    result = subprocess.run(words, input=text, capture_output=True, text=True, timeout=300)
    assert result.returncode == 0, f"{' '.join(words)}: {result.stdout}{result.stderr}"
    return result.stdout


class Copy:
    def __init__(self, name):
        self.name, self.random = name, random.Random(SEED + name)
        self.manifests = MANIFESTS.replace("namespace: shop", "namespace: " + name).replace("shop.test", name + ".test")
        self.settings = re.search(r"name: (settings-\w+)", MANIFESTS)[1]
        self.failing_since, self.is_visited = None, True

    def k(self, *words, text=None):
        return run(KEELSON, "-n", self.name, *words, text=text)

    def get(self, target):
        return json.loads(self.k("get", target, "-o", "json"))

    def patch(self, target, **fields):
        self.k("patch", target, "-p", json.dumps(fields))

    def pause(self):
        time.sleep(self.random.choice([0, 0, 2, 5]))

    def request(self, target="/", method="GET"):
        connection = http.client.HTTPConnection("10.9.0.3", timeout=15)
        try:
            connection.request(method, target, headers={"Host": self.name + ".test"})
            return connection.getresponse().status
        except OSError:
            return 0
        finally:
            connection.close()

    def visit(self):
        while self.is_visited:
            began = time.time()
            self.failing_since = None if self.request() == 200 else self.failing_since or began
            time.sleep(1)

    def helm(self, manifests):
        os.makedirs(f"{SCRATCH}/{self.name}/templates", exist_ok=True)
        for path, text in ("Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0}"), ("templates/all.yaml", manifests):
            with open(f"{SCRATCH}/{self.name}/{path}", "w") as file:
                file.write(text)
        run("helm", "upgrade", "--install", "shop", f"{SCRATCH}/{self.name}", "-n", self.name)

    def install(self):
        self.k("create", "namespace", self.name)
        if self.name.startswith("helm"):
            self.helm(self.manifests)
        else:
            self.k("apply", "-f", "-", text=self.manifests)
        self.k("create", "configmap", "theme", "--from-literal=colour=red")
        self.k("create", "deployment", "blog", "--image", "localhost/shop-api:1", "--", "sh", "-c", "exec sleep 9999")
        self.k("set", "env", "deployment/blog", "--from", "configmap/theme")
        until("the site", lambda: self.request() == 200, pause=2, patience=400)
        self.k("rollout", "status", "deployment/blog")
        self.k("wait", "job/migrate", "--for", "condition=Complete", "--timeout", "200s")

    def messages(self, word):
        """Each with the lines below it."""
        with open(SCRATCH + "/messages") as file:
            text = "".join(json.loads(line)["text"] for line in file if line.endswith("\n"))
        return [one for one in re.findall(r"^\S.*\n(?:  .*\n)*", text.replace("&amp;", "&"), re.M)
                if re.match(f"({word}).* in {self.name}[ :]", one) and "job/migrate" not in one.partition("\n")[0]]


def blue_green(copy):
    green = copy.get("deployment/api")
    green["metadata"] = {"name": "green"}
    green["spec"]["selector"]["matchLabels"] = green["spec"]["template"]["metadata"]["labels"] = {"app": "green"}
    green["spec"]["template"]["spec"]["containers"][0]["env"] = [{"name": "PGPORT", "value": "5433"}]
    copy.k("create", "-f", "-", text=json.dumps(green))
    copy.k("rollout", "status", "deployment/green")
    copy.patch("service/api", spec={"selector": {"app": "green"}})
    copy.pause()
    copy.k("scale", "deployment/api", "--replicas", "0")


def pruned(copy):
    data = {**copy.get("configmap/" + copy.settings)["data"], "PGUSER": "nobody"}
    copy.k("create", "configmap", "settings-new", *(f"--from-literal={key}={value}" for key, value in data.items()))
    copy.patch("deployment/api", spec={"template": {"spec": {"containers": [
        {"name": "api", "envFrom": [{"configMapRef": {"name": "settings-new"}}, {"secretRef": {"name": "db"}}]}]}}})
    copy.pause()
    copy.k("delete", "configmap", copy.settings)


def rotated(copy):
    copy.patch("secret/db", stringData={"PGPASSWORD": "second"})
    copy.pause()
    for workload in copy.random.sample(["deployment/api", "statefulset/db"], 2):
        copy.k("rollout", "restart", workload)


def helm_upgrade(copy):
    moved = copy.manifests.replace("PGPASSWORD: first", "PGPASSWORD: second").replace("exec postgres -h", "exec postgres -c max_connections=50 -h")
    copy.helm(moved.replace("  - port: 5432", "  - port: 5433\n    targetPort: 5432"))


def failed_repair(copy):
    copy.k("set", "env", "deployment/api", "PGPORT=5433")
    until("the first failure", lambda: copy.failing_since, pause=0.5)
    copy.pause()
    copy.k(*copy.random.choice([["delete", "service", "db"], ["scale", "statefulset/db", "--replicas", "0"], ["set", "env", "deployment/api", "PGHOST=other"]]))


def deleted(copy):
    copy.k("delete", *copy.random.sample(["ingress/shop", "service/web", "deployment/web"], 3))


def rewritten(copy):
    copy.k("annotate", "ingress/shop", "nginx.ingress.kubernetes.io/rewrite-target=/nowhere")


def proxy_typo(copy):
    name = re.search(r"name: (nginx-\w+)", MANIFESTS)[1]
    copy.patch("configmap/" + name, data={"nginx.conf": copy.get("configmap/" + name)["data"]["nginx.conf"].replace("api:8000", "api:8001")})
    copy.pause()
    copy.k("rollout", "restart", "deployment/web")


def scanned(copy):
    """The site is quiet but for a scanner, and for requests that it cannot read."""
    copy.is_visited = False
    for index in range(40):
        assert copy.request(f"/wp-admin/{index}.php") == 404 and copy.request("/orders/x", "POST") == 502
        time.sleep(1)


def slow_start(copy):
    copy.patch("deployment/api", spec={"template": {"spec": {"containers": [{"name": "api", "command": ["sh", "-c", 'sleep 90; exec "$0" "$@"', os.path.realpath(sys.executable), "-u", "/app/api.py"]}]}}})
    copy.k("rollout", "status", "deployment/api", "--timeout", "250s")


BREAKAGES = [blue_green, pruned, rotated, helm_upgrade, failed_repair, deleted, rewritten, proxy_typo]
chosen = [one for one in BREAKAGES + [scanned, slow_start] if re.search(PATTERN, one.__name__)]
installed, told = threading.Barrier(len(chosen)), threading.Barrier(len(chosen), action=lambda: os.kill(int(os.environ["LEADER"]), signal.SIGKILL))


def open_outage(copy, breakage):
    breakage(copy)
    copy.patch("configmap/theme", data={"colour": "blue"})
    since = until("the outage", lambda: copy.failing_since, pause=0.5)
    opening = until("the opening", lambda: copy.messages("Outage"), pause=0.5)[0]
    delay = time.time() - since
    print(f"{copy.name}, after {delay:.0f} s: {opening}", end="", flush=True)
    assert delay <= 60 and opening.startswith(f"Outage: {copy.name}.test in {copy.name} "), "the opening is late, or does not name the host"
    undo = re.search("Undo: (.*)", opening)
    assert undo, "the opening has no undo line"

    def lines_of_status():
        output = subprocess.run([KEELSON, "status", "-n", copy.name], capture_output=True, text=True).stdout
        return re.findall("Undo: (.*)", output)
    assert undo[1] in (lines := until("the line of status", lines_of_status, pause=2)), f"status prints {lines}"
    return undo[1]


def repair(copy, undo):
    assert not copy.messages("Ended"), "an ending was sent while the site was down"
    # The killed leader's controllers are replaced within seconds.
    until("the undo", lambda: run("sh", "-c", f'keelson() {{ [ "$1" != restore ] || set -- "$@" --yes --no-wait; {KEELSON} "$@"; }}; ' + undo), ignoring=AssertionError, pause=3, patience=30)
    until("the repair", lambda: copy.request() == 200, pause=1)
    until("the ending", lambda: copy.messages("Ended"), pause=1)
    assert copy.get("configmap/theme")["data"]["colour"] == "blue", "the undo took back the neighbour's change"
    time.sleep(20)
    assert [len(copy.messages(word)) for word in ("Outage", "Ended")] == [1, 1], copy.messages("")
    # On a busy machine this takes so long that it is an outage of its own, so the messages are counted first.
    copy.k("delete", "pods", "-l", "app in (web, api, db)")
    until("the site with new pods", lambda: copy.request() == 200, pause=1)


def trial(step):
    copy, undo = Copy(step.__name__.replace("_", "-")), None
    try:
        try:
            copy.install()
            threading.Thread(target=copy.visit, daemon=True).start()
        except AssertionError:
            # The other copies do not wait for this one.
            installed.abort()
            raise
        installed.wait()
        time.sleep(10)
        try:
            undo = open_outage(copy, step) if step in BREAKAGES else step(copy)
        finally:
            told.wait()
        if undo:
            repair(copy, undo)
        else:
            time.sleep(30)
            assert not copy.messages(""), copy.messages("")
        print("ok", copy.name, flush=True)
        return True
    except (AssertionError, threading.BrokenBarrierError) as error:
        print(f"FAILED {copy.name}: {error}\n{subprocess.run([KEELSON, 'status', '-n', copy.name], capture_output=True, text=True).stdout}", flush=True)
        return False
    finally:
        copy.is_visited = False


with concurrent.futures.ThreadPoolExecutor(len(chosen)) as pool:
    results = list(pool.map(trial, chosen))
print(f"seed {SEED}: {sum(results)} of {len(results)} passed")
sys.exit(not all(results))
