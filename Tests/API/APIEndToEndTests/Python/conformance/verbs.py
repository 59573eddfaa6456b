"""Runs the same command lines with kubectl and with keelson, on kube-apiserver and on Keelson, and
compares what they print and their exit codes. The scenario verbs.sh has those that need a node."""

import json
import os
import pathlib
import re
import subprocess
import sys

import servers

LINES = r"""
$K run web --image=web:1 --port=80 --env=A=b -l a=b,c=d --dry-run=client -o yaml -- one two
$K run web --image=web:1 --restart=Never --command --annotations a=b --dry-run=client -o yaml -- sh
$K run web --image=web:1 --overrides '{"spec":{"hostname":"h"}}' --dry-run=client -o yaml
$K run web --image=web:1 --port=80
$K run web --image=web:1
$K run other --image=web:1 --rm 2>&1 | head -1
$K run other --image=web:1 --restart=Sometimes 2>&1 | head -1
$K expose pod web --dry-run=client -o yaml
$K create deployment shop --image=shop:1 --port=8080
$K expose deployment shop --port=80 --target-port=http --name=front --type=NodePort --dry-run=client -o yaml
$K expose deployment/shop
$K expose service shop --name=second --port=81 --dry-run=client -o yaml
$K set env deployment/shop A=1 B=2=3
$K set env deployment/shop A=1
$K set env deployment shop A- -e C=4
$K create configmap settings --from-literal=some.key=1 --from-literal=OTHER=2
$K set env deployment/shop --from=configmap/settings --prefix=X_ --keys=some.key 2> /dev/null
$K set env deployment/shop --list
$K get configmap settings -o yaml | sed 's/"2"/"3"/' | $K replace -f -
$K create configmap settings --from-literal=a=1 --dry-run=client -o yaml | $K replace -f -
$K create configmap settings --from-literal=a=2 --dry-run=client -o yaml | $K replace --force -f -
$K create configmap absent --dry-run=client -o yaml | $K replace -f -
EDITOR="sed -i 's/a: \"2\"/a: \"5\"/'" $K edit configmap settings
EDITOR=true $K edit configmap settings
EDITOR="sed -i 's/replicas: 1/replicas: -1/'" $K edit deployment shop 2> /dev/null
EDITOR="sed -i 's/shop:1/shop:2/'" $K edit deployment/shop
$K get configmap/settings deployment/shop -o 'jsonpath={..data}{..image}'
$K cordon n
$K cordon n
$K drain n --force --ignore-daemonsets 2> /dev/null
$K uncordon n --dry-run=client
$K uncordon n
$K cordon absent
$K auth can-i create deployments
$K auth can-i get pods/web --subresource log --as alice
$K auth can-i get /healthz --as alice
$K auth can-i list pods -q --as alice
$K create role reader --verb=get,list --resource=pods,deployments
$K create rolebinding reader --role=reader --user=alice
$K auth can-i list pods --as alice
$K auth can-i --list --as alice | grep -e ^Resources -e ^pods -e ^deployments | sort
$K auth whoami
$K create token default --duration 1h | cut -d. -f2 | wc -l
$K create token absent
$K version -o json 2> /dev/null | grep -c '"minor": "34"'
$K cluster-info | head -1
$K get pods -v=6 2>&1 | grep -c 'GET.*/pods?limit=500.*200'
$K get configmap settings -o 'go-template={{.data.a}}'
$K api-versions | grep -x apps/v1
$K config current-context
$K config set-context second --cluster=c --user=u --namespace=shop
$K config get-contexts
$K config use-context second
$K config set-context --current --namespace=other
$K config rename-context second third
$K config get-contexts -o name
$K config use-context absent
$K config use-context first
$K config delete-context third
$K config view -o 'jsonpath={.contexts[*].name}'
""".strip().splitlines()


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
