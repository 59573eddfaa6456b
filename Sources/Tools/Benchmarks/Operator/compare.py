"""Measures the example operator beside the same one written with kopf.

Each run has a new API server without controllers, holding COUNT Websites. The time runs from the
operator's start until every Website has a Ready condition, which both write after its three objects.
Memory is the operator's peak resident set at that moment.
"""
import argparse
import contextlib
import http.client
import json
import os
import pathlib
import secrets
import socket
import ssl
import subprocess
import sys
import tempfile
import time

WEBSITES = "/apis/example.org/v1/namespaces/default/websites"


@contextlib.contextmanager
def running(command, log, env=None):
    with open(log, "w") as output:
        process = subprocess.Popen(command, stdout=output, stderr=output, env=env)
    try:
        yield process
    except Exception:
        print(log.read_text()[-3000:], file=sys.stderr)
        raise
    finally:
        process.kill()
        process.wait()


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def eventually(attempt):
    deadline = time.monotonic() + 120
    while True:
        try:
            return attempt()
        except (OSError, RuntimeError):
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)


class API:
    def __init__(self, port, ca, token):
        context = ssl.create_default_context(cafile=ca)
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=300)
        self.token = token
        self.call("GET", "/readyz")

    def open(self, method, path, body=None, content_type="application/json"):
        self.connection.request(method, path, body, {
            "Authorization": "Bearer " + self.token, "Content-Type": content_type})
        response = self.connection.getresponse()
        if response.status >= 300:
            raise RuntimeError(f"{method} {path}: {response.read().decode()}")
        return response

    def call(self, *arguments):
        return self.open(*arguments).read()


def wait_for_conditions(connect, version, count):
    done = set()
    while True:
        for line in connect().open("GET", f"{WEBSITES}?watch=true&resourceVersion={version}"):
            event = json.loads(line)
            if event["type"] == "ERROR":
                raise RuntimeError(event["object"]["message"])
            version = event["object"]["metadata"]["resourceVersion"]
            if event["object"].get("status", {}).get("conditions"):
                done.add(event["object"]["metadata"]["name"])
            if len(done) == count:
                return


def measure(options, command, count):
    with tempfile.TemporaryDirectory() as name, contextlib.ExitStack() as stack:
        directory, port, token = pathlib.Path(name), free_port(), secrets.token_hex(16)
        (directory / "tokens").write_text(f'{token},admin,1,"system:masters"\n')
        ca = str(directory / "data/pki/ca.crt")
        store = f"http://127.0.0.1:{free_port()}"
        stack.enter_context(running([
            options.keelson, "server", "--roles", "store,api", "--data-dir", directory / "data",
            "--api-listen", f"127.0.0.1:{port}", "--token-auth-file", directory / "tokens",
            "--listen-client-urls", store, "--advertise-client-urls", store,
        ], directory / "server.log"))
        api = eventually(lambda: API(port, ca, token))
        api.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                 subprocess.check_output([options.websites, "--print-crds"]), "application/yaml")
        eventually(lambda: api.call("GET", WEBSITES))
        for index in range(count):
            last = api.call("POST", WEBSITES, json.dumps({
                "apiVersion": "example.org/v1", "kind": "Website",
                "metadata": {"name": f"site-{index}"}, "spec": {"image": "web"}}))
        environment = dict(
            os.environ, KUBECONFIG=str(directory / "data/kubeconfig"), PYTHONPATH=options.kopf,
            API_SERVER=f"https://127.0.0.1:{port}", API_TOKEN=token, API_CA=ca)
        start = time.monotonic()
        process = stack.enter_context(running(command, directory / "operator.log", environment))
        wait_for_conditions(
            lambda: API(port, ca, token), json.loads(last)["metadata"]["resourceVersion"], count)
        seconds = time.monotonic() - start
        status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
        api = API(port, ca, token)
        for path in ("/apis/apps/v1/namespaces/default/deployments",
                     "/api/v1/namespaces/default/services",
                     "/api/v1/namespaces/kube-public/configmaps"):
            items = json.loads(api.call("GET", path))["items"]
            if sum("site-" in item["metadata"]["name"] for item in items) != count:
                raise RuntimeError(f"{path} does not hold {count} objects")
        return seconds, int(status.split("VmHWM:")[1].split()[0]) / 1024


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keelson", required=True)
    parser.add_argument("--websites", required=True)
    parser.add_argument("--kopf", required=True, help="the directory that kopf is installed in")
    parser.add_argument("counts", type=int, nargs="+", metavar="COUNT")
    options = parser.parse_args()
    if min(options.counts) < 1:
        parser.error("COUNT must be at least 1")
    swift = [options.websites, "--no-leader-elect", "--no-install-crds", "--health-address", "none"]
    kopf = [sys.executable, "-B", "-m", "kopf", "run", "--standalone", "--all-namespaces", "--quiet",
            pathlib.Path(__file__).with_name("websites_kopf.py")]
    print("objects   Swift s    kopf s  ratio  Swift MiB  kopf MiB  ratio")
    for count in options.counts:
        ours, theirs = (measure(options, command, count) for command in (swift, kopf))
        print(f"{count:7} {ours[0]:9.2f} {theirs[0]:9.2f} {ours[0] / theirs[0]:6.2f}"
              f" {ours[1]:10.0f} {theirs[1]:9.0f} {ours[1] / theirs[1]:6.2f}", flush=True)


if __name__ == "__main__":
    main()
