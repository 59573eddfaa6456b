"""A repository that was written for Flux is followed without Flux."""

import json
import pathlib

import hosts
from cases import run_cases, says
from world import SETS, WORK, Cluster, Repository, path, run, thing, until, workload

CHART = {"Chart.yaml": "{apiVersion: v2, name: cache, version: 1.0.0}",
         "templates/all.yaml": '{apiVersion: v1, kind: ConfigMap, metadata: {name: "{{ .Release.Name }}"}, data: {text: "{{ .Values.size }} {{ (.Values.db).word }}"}}'}
for name, text in CHART.items():
    pathlib.Path(WORK, "cache", name).parent.mkdir(exist_ok=True)
    pathlib.Path(WORK, "cache", name).write_text(text)
run("helm", "package", WORK + "/cache", "--destination", WORK)
COMMAND = hosts.command_of_the_guide()
*REGISTRIES, HOST = [word for flag, word in zip(COMMAND, COMMAND[1:]) if flag == "--allow-host"]
hosts.serve(dict.fromkeys([f"https://{HOST}/charts", *(f"oci://{host}/charts/cache" for host in REGISTRIES)], WORK + "/cache-1.0.0.tgz"))
cluster = Cluster("main")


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
        "base/charts.yaml": flux("source", "HelmRepository", "charts", url=f"https://{HOST}/charts"),
        "apps/web.yaml": json.dumps(web),
        "apps/cache.yaml": flux("helm", "HelmRelease", "cache", values={"size": "small"}, valuesFrom=[{"kind": "Secret", "name": "login", "valuesKey": "word", "targetPath": "db.word"}],
                                chart={"spec": {"chart": "cache", "version": "1.0.0", "sourceRef": {"kind": "HelmRepository", "name": "charts", "namespace": "flux-system"}}})}
    site.commit(files=files)
    says("Alert slack is not honoured", site.add("--path=cluster", "--cluster-admin", "--allow-host", HOST))
    assert site.get("ConfigMap", "cache")["data"] == {"text": "large hunter2"}
    assert site.get("Deployment", "web")["spec"]["replicas"] == 2

    apps = f"{site.name}-{site.name}-apps"
    site.commit(files={**files, "apps/web.yaml": json.dumps(workload("web", "app:${REPLICAS^^}"))})
    says("not a supported substitution", site.k("sync", "trigger", apps, code=1))
    cluster.await_set(site.name, "Unhealthy")
    site.commit(files={**files, "base/variables.yaml": files["base/variables.yaml"].replace('"2"', '"3"')})
    for name in site.name + "-base", apps:
        site.k("sync", "trigger", name)
    until("the new variable", lambda: site.get("Deployment", "web")["spec"]["replicas"] == 3)
    cluster.await_set(site.name, "Ready")


def the_command_of_the_guide_installs_charts_of_every_source(site):
    def release(name, **spec):
        return flux("helm", "HelmRelease", name, targetNamespace=site.name, releaseName=name, install={"createNamespace": True}, values={"size": name}, **spec)
    files = {
        "clusters/production/apps.yaml": kustomization("apps"), **{"charts/cache/" + name: text for name, text in CHART.items()},
        "apps/own.yaml": release("own", chart={"spec": {"chart": "./charts/cache", "sourceRef": {"kind": "GitRepository", "name": "flux-system"}}}),
        "apps/index.yaml": flux("source", "HelmRepository", "index", url=f"https://{HOST}/charts"),
        "apps/indexed.yaml": release("indexed", chart={"spec": {"chart": "cache", "version": ">=1.0.0", "sourceRef": {"kind": "HelmRepository", "name": "index"}}})}
    for number, host in enumerate(REGISTRIES):
        files[f"apps/registry-{number}.yaml"] = flux("source", "OCIRepository", f"oci-{number}", url=f"oci://{host}/charts/cache", ref={"semver": "1.x"})
        files[f"apps/oci-{number}.yaml"] = release(f"oci-{number}", chartRef={"kind": "OCIRepository", "name": f"oci-{number}"})
    Repository("fleet").commit(files=files)
    says(r"\+ manifestset/production-apps", cluster.k(*COMMAND))
    assert not cluster.get(SETS + "/production")
    cluster.k(*COMMAND[:-1])
    for name in "own", "indexed", "oci-0", "oci-1":
        assert site.get("ConfigMap", name)["data"] == {"text": name + " "}


def a_later_commit_keeps_the_order(site):
    def files(base, apps):
        return {"cluster/base.yaml": kustomization("base", targetNamespace="default"),
                "cluster/apps.yaml": kustomization("apps", targetNamespace="default", dependsOn=[{"name": "base"}]),
                "base/db.yaml": json.dumps(workload("db", base)), "apps/web.yaml": json.dumps(workload("web", apps))}

    def image():
        return cluster.get(path("Deployment", "default", "web"))["spec"]["template"]["spec"]["containers"][0]["image"]
    apps = site.name + "-apps"
    site.commit(files=files("app:1", "app:1"))
    site.add("--path=cluster", "--cluster-admin")
    site.commit(files=files("broken", "app:2"))
    cluster.trigger(apps)
    until("the wait", lambda: f"waits for manifestset/{site.name}-base" in cluster.k("sync", "show", apps), pause=0.3)
    until("the base", lambda: "broken" in json.dumps(cluster.get(path("Deployment", "default", "db"))))
    assert image() == "app:1"
    site.commit(files={**files("app:1", "app:2"), "base/db.yaml": "kind: ["})
    says(f"because manifestset/{site.name}-base is", site.k("sync", "trigger", apps, code=1))
    assert image() == "app:1"
    site.commit(files=files("app:2", "app:2"))
    site.k("sync", "trigger", apps)
    assert image() == "app:2"


def the_root_patches_substitutes_and_keeps(site):
    def live(zone):
        cluster.k("create", "configmap", site.name, "-n", "default", "--from-literal=ZONE=" + zone)

    def settings(name, text):
        return json.dumps(thing("ConfigMap", name, {"namespace": "default"}, data={"TEXT": text}))

    def text(name):
        return (cluster.get(path("ConfigMap", "default", name)) or {}).get("data", {}).get("TEXT")
    # The patch also reaches the root itself.
    patch = {"target": {"kind": "Kustomization"}, "patch": json.dumps([{"op": "add", "path": "/spec/prune", "value": False}])}
    variables = {"substitute": {"APP": "shop"}, "substituteFrom": [{"kind": "ConfigMap", "name": name} for name in (site.name, "declared")]}
    files = {"cluster/self.yaml": kustomization("root", namespace="default", path="./cluster", patches=[patch], postBuild=variables),
             "cluster/child.yaml": kustomization("child", path="./${APP}"), "shop/all.yaml": settings("of-child", "1"),
             "cluster/declared.yaml": settings("declared", "git"), "cluster/of-root.yaml": settings("of-root", "${ZONE} ${TEXT}")}
    live("east")
    site.commit(files={**files, "cluster/left.yaml": settings("left", "stays")})
    assert "as it stands" not in site.add("--path=cluster", "--cluster-admin")
    assert (cluster.get(f"{SETS}/{site.name}-child")["spec"]["prune"], text("of-root"), text("of-child")) == ("Never", "east git", "1")
    site.commit(files=files)
    site.k("sync", "trigger", site.name)
    until("the warning", lambda: "the root Kustomization does not prune" in cluster.k("sync", "show", site.name), pause=0.3)
    cluster.k("delete", "configmap", site.name, "-n", "default")
    live("west")
    site.k("sync", "trigger", site.name)
    assert (text("of-root"), text("left")) == ("west git", "stays")


def a_variable_that_nothing_replaces_gets_a_warning(site):
    site.commit(thing("ConfigMap", "settings", data={"host": "shop.${DOMAIN}"}))
    says(r"\$\{DOMAIN\} is applied as it stands", site.add())


def another_cluster_is_never_taken_for_this_one(site):
    site.commit(files={"cluster/far.yaml": kustomization("far", kubeConfig={"secretRef": {"name": "far"}})})
    says("Kustomization far has spec.kubeConfig", site.add("--path=cluster", "--cluster-admin", code=1))


run_cases(cluster, [
    kustomizations_become_sets_in_their_order, the_command_of_the_guide_installs_charts_of_every_source, a_later_commit_keeps_the_order,
    the_root_patches_substitutes_and_keeps, a_variable_that_nothing_replaces_gets_a_warning, another_cluster_is_never_taken_for_this_one])
