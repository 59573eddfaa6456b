"""A repository that was written for Flux is followed without Flux."""

import http.server
import json
import pathlib
import threading

from cases import run_cases, says
from world import WORK, Cluster, run, thing, until, workload

SERVED = pathlib.Path(WORK, "served")
cluster = Cluster("main")
(SERVED / "cache/templates").mkdir(parents=True)
(SERVED / "cache/Chart.yaml").write_text("{apiVersion: v2, name: cache, version: 1.0.0}")
(SERVED / "cache/templates/all.yaml").write_text('{apiVersion: v1, kind: ConfigMap, metadata: {name: cache}, data: {text: "{{ .Values.size }} {{ .Values.db.word }}"}}')
http.server.SimpleHTTPRequestHandler.log_message = lambda *_: None
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), lambda *arguments: http.server.SimpleHTTPRequestHandler(*arguments, directory=SERVED))
threading.Thread(target=server.serve_forever, daemon=True).start()
HOST = f"127.0.0.1:{server.server_port}"
run("helm", "package", SERVED / "cache", "--destination", SERVED)
run("helm", "repo", "index", SERVED)


def flux(group, kind, name, namespace="flux-system", **spec):
    return json.dumps({"apiVersion": f"{group}.toolkit.fluxcd.io/v1", "kind": kind, "metadata": {"name": name, "namespace": namespace}, "spec": spec})


def kustomization(name, **spec):
    return flux("kustomize", "Kustomization", name, sourceRef={"kind": "GitRepository", "name": "flux-system"}, **{"path": "./" + name, "prune": True, **spec})


def kustomizations_become_sets_in_their_order(site):
    web = workload("web")
    web["spec"]["replicas"] = "${REPLICAS:=1}"
    patch = {"target": {"kind": "HelmRelease"}, "patch": json.dumps([{"op": "replace", "path": "/spec/values/size", "value": "large"}])}
    files = {
        "cluster/self.yaml": kustomization("flux-system", path="./cluster"),
        "cluster/base.yaml": kustomization("base"),
        "cluster/alert.yaml": flux("notification", "Alert", "slack"),
        "cluster/apps.yaml": kustomization("apps", namespace=site.name, dependsOn=[{"name": "base", "namespace": "flux-system"}], targetNamespace=site.name, patches=[patch],
                                           postBuild={"substituteFrom": [{"kind": "ConfigMap", "name": "variables"}]}),
        "base/namespace.yaml": json.dumps(thing("Namespace", site.name)),
        "base/variables.yaml": json.dumps(thing("ConfigMap", "variables", {"namespace": site.name}, data={"REPLICAS": "2"})),
        "base/login.yaml": json.dumps(thing("Secret", "login", {"namespace": site.name}, stringData={"word": "hunter2"})),
        "base/charts.yaml": flux("source", "HelmRepository", "charts", url="http://" + HOST),
        "apps/web.yaml": json.dumps(web),
        "apps/cache.yaml": flux("helm", "HelmRelease", "cache", values={"size": "small"}, valuesFrom=[{"kind": "Secret", "name": "login", "valuesKey": "word", "targetPath": "db.word"}],
                                chart={"spec": {"chart": "cache", "version": "1.0.0", "sourceRef": {"kind": "HelmRepository", "name": "charts", "namespace": "flux-system"}}})}
    site.commit(files=files)
    says("Alert slack is not honoured", site.add("--path=cluster", "--cluster-admin", "--allow-host", HOST))
    assert site.get("ConfigMap", "cache")["data"] == {"text": "large hunter2"}
    assert site.get("Deployment", "web")["spec"]["replicas"] == 2

    apps = f"{site.name}-{site.name}-apps"
    site.commit(files={**files, "apps/web.yaml": json.dumps(workload("web", "app:${REPLICAS^^}"))})
    says("no substitution that a set knows", site.k("sync", "trigger", apps, code=1))
    cluster.await_set(site.name, "Unhealthy")
    site.commit(files={**files, "base/variables.yaml": files["base/variables.yaml"].replace('"2"', '"3"')})
    for name in site.name + "-base", apps:
        site.k("sync", "trigger", name)
    until("the new variable", lambda: site.get("Deployment", "web")["spec"]["replicas"] == 3)
    cluster.await_set(site.name, "Ready")


def another_cluster_is_never_taken_for_this_one(site):
    site.commit(files={"cluster/far.yaml": kustomization("far", kubeConfig={"secretRef": {"name": "far"}})})
    says("Kustomization far has spec.kubeConfig", site.add("--path=cluster", "--cluster-admin", code=1))


run_cases(cluster, [kustomizations_become_sets_in_their_order, another_cluster_is_never_taken_for_this_one])
