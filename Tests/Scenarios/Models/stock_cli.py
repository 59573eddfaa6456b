"""The CLI's streams and patches, against Kubernetes' API server, kubelet and containerd."""

import contextlib
import json
import select
import socket
import subprocess
from concurrent.futures import ThreadPoolExecutor

from serving import IMAGE, KEELSON, PATIENCE, RESTRICTED, apply, at, attempt, fails, get, k, patch, run, runtime, same, thing

# It answers one line and closes the connection. containerd does not pass on the end of a client's half.
CAPITALS = """
import socket
with socket.create_server(("", 9000)) as server:
    while True:
        with server.accept()[0] as client, client.makefile("rb") as request:
            client.sendall(request.readline().upper())
"""


def start(name, script, **container):
    container = {"name": "main", "image": IMAGE, "command": ["/usr/bin/python3", "-uc", script], "securityContext": RESTRICTED, **container}
    apply(thing("Pod", name, {"containers": [container], "restartPolicy": "Never"}, "v1"))
    k("wait", "--for=condition=Ready", "pod/" + name, f"--timeout={PATIENCE}s")


@contextlib.contextmanager
def forwarded(port):
    """Yields a connection to the port, and the standard error of the command."""
    command = [KEELSON, "port-forward", "--address=127.0.0.1", "capitals", f":{port}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as tunnel:
        try:
            address = tunnel.stdout.readline().split()[2].split(":")
            with socket.create_connection(address, timeout=PATIENCE) as connection:
                yield connection, tunnel.stderr
        finally:
            tunnel.kill()


def exec_passes_input_output_and_the_exit_code():
    script = "import sys; print(sys.stdin.read().upper()); sys.exit(3)"
    code, text = attempt("exec", "-i", "capitals", "--", "/usr/bin/python3", "-c", script, given="word")
    same((code, text.splitlines()[0]), (3, "WORD"))


def attach_reaches_the_first_process():
    # Without stdinOnce, containerd detaches at the end of the input.
    start("reader", "print(input().upper())", stdin=True, stdinOnce=True)
    text = k("attach", "-i", "reader", given="word\n")
    assert "WORD" in text.splitlines(), text


def a_forwarded_connection_carries_both_directions_and_ends():
    with forwarded(9000) as (connection, _), connection.makefile("rb") as answer:
        connection.sendall(b"word" * 100_000 + b"\n")
        assert answer.read() == b"WORD" * 100_000 + b"\n"


def a_port_without_a_listener_ends_the_connection_and_is_reported():
    with forwarded(9) as (connection, errors):
        same(connection.recv(1), b"")
        assert select.select([errors], [], [], PATIENCE)[0], "no error was printed"
        line = errors.readline()
        assert "connection refused" in line, line


def keelsons_kinds_are_merged_as_on_keelson():
    def found(path):
        return at(get("servingruntime/merged"), path)

    given = runtime("merged")
    given["metadata"].update(labels={"dropped": "yes"}, finalizers=["example.org/applied"])
    apply(given)
    patch("servingruntime/merged", {"metadata": {"labels": {"foreign": "yes"}}})
    stale = found("metadata.resourceVersion")
    k("patch", "servingruntime/merged", "-p", json.dumps({"metadata": {"finalizers": ["example.org/foreign"]}}))
    same(sorted(found("metadata.finalizers")), ["example.org/applied", "example.org/foreign"])
    fails("Conflict", "patch", "servingruntime/merged", "-p", json.dumps({"metadata": {"resourceVersion": stale, "labels": None}}))
    given["metadata"].update(labels={"added": "yes"}, finalizers=["example.org/next"])
    given["spec"]["containers"][0]["args"] = ["new"]
    assert "configured" in apply(given)
    same((found("metadata.labels"), found("spec.containers.0.args")), ({"added": "yes", "foreign": "yes"}, ["new"]))
    same(sorted(found("metadata.finalizers")), ["example.org/foreign", "example.org/next"])
    assert "unchanged" in apply(given)
    patch("servingruntime/merged", {"metadata": {"finalizers": None}})


def concurrent_patches_lose_nothing():
    def add(name):
        k("patch", "servingruntime/shared", "-p", json.dumps({"metadata": {"finalizers": [name]}}))

    apply(runtime("shared"))
    # Among four writers, each conflicts at most three times.
    rounds = [[f"example.org/{turn}-{writer}" for writer in range(4)] for turn in range(10)]
    with ThreadPoolExecutor(4) as writers:
        for names in rounds:
            list(writers.map(add, names))
    same(sorted(at(get("servingruntime/shared"), "metadata.finalizers")), [name for names in rounds for name in names])
    patch("servingruntime/shared", {"metadata": {"finalizers": None}})


start("capitals", CAPITALS, readinessProbe={"tcpSocket": {"port": 9000}, "periodSeconds": 1})
run([
    exec_passes_input_output_and_the_exit_code, attach_reaches_the_first_process, keelsons_kinds_are_merged_as_on_keelson,
    concurrent_patches_lose_nothing, a_forwarded_connection_carries_both_directions_and_ends,
    a_port_without_a_listener_ends_the_connection_and_is_reported,
])
