"""Runs the same command lines with kubectl and with keelson, on kube-apiserver and on Keelson, and
compares what they print and their exit codes. The scenario API/tenant.sh has those that need a node."""

import json
import os
import pathlib
import re
import subprocess
import sys

import servers

LINES = pathlib.Path(__file__).with_name("verbs.txt").read_text().splitlines()


def transcript(server, program, namespace, directory):
    server.request("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
    server.create_account(namespace)
    server.request("POST", "/api/v1/nodes", {"metadata": {"name": "n"}})
    kubeconfig = pathlib.Path(directory, "kubeconfig")
    kubeconfig.write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "first",
        "clusters": [{"name": "c", "cluster": {"server": f"https://127.0.0.1:{server.port}",
                                               "insecure-skip-tls-verify": True}}],
        "users": [{"name": "u", "user": {"token": servers.TOKEN}}],
        "contexts": [{"name": "first", "context": {"cluster": "c", "user": "u", "namespace": namespace}}]}))
    variables = {"K": program, "KUBECONFIG": str(kubeconfig), "HOME": directory, "TMPDIR": directory,
                 "PATH": f"{servers.KUBECTL.parent}:/usr/bin:/bin"}
    for line in LINES:
        done = subprocess.run(line, shell=True, env=variables, cwd=directory, text=True, timeout=300,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        text = re.sub(r"\x1b\[[0-9;]*m", "", done.stdout.replace(namespace, "NAMESPACE"))
        yield [" ".join(line.split()) for line in text.splitlines()], done.returncode


def main():
    keelson, differences = os.path.abspath(sys.argv[1]), 0
    for name, start in (("kube-apiserver", servers.kubernetes), ("Keelson", lambda: servers.keelson(keelson))):
        with start() as server, servers.scratch() as directory:
            real = list(transcript(server, str(servers.KUBECTL), "by-kubectl", directory))
            ours = list(transcript(server, keelson, "by-keelson", directory))
        for line, expected, found in zip(LINES, real, ours):
            if expected != found:
                differences += 1
                print(f"on {name}: {line}\n  kubectl: {expected}\n  keelson: {found}")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
