"""A chart behaves as under `helm upgrade --install`, wherever it comes from."""

import base64
import http.server
import json
import pathlib
import re
import threading

from cases import run_cases, says
from world import WORK, Cluster, Process, claim, free_port, job, path, run, thing, until, workload, write

DIRECTORY, SERVED = pathlib.Path(WORK, "manifests"), pathlib.Path(WORK, "served")
cluster = Cluster("main", f"--manifests={DIRECTORY}", f"--backup-dir={WORK}/backups")
SERVED.mkdir()
http.server.SimpleHTTPRequestHandler.log_message = lambda *_: None
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), lambda *arguments: http.server.SimpleHTTPRequestHandler(*arguments, directory=SERVED))
threading.Thread(target=server.serve_forever, daemon=True).start()
HOST = f"127.0.0.1:{server.server_port}"


def helm(*words):
    return run("helm", "--kubeconfig", cluster.config, *words, env={"HOME": WORK, "PATH": run("printenv", "PATH").strip()})


def chart(*objects, name="shop", version="1.0.0", files=(), **fields):
    return {"Chart.yaml": json.dumps({"apiVersion": "v2", "name": name, "version": version, **fields}),
            **{f"templates/{item['kind']}-{item['metadata']['name']}.yaml": json.dumps(item).replace('\\"', '"') for item in objects}, **dict(files)}


def stored(place, files):
    for name, text in files.items():
        pathlib.Path(WORK, place, name).parent.mkdir(parents=True, exist_ok=True)
        write(f"{place}/{name}", text)
    return f"{WORK}/{place}"


def settings(text, name="settings"):
    return thing("ConfigMap", name, data={"text": text})


def text(site, name="settings"):
    return site.get("ConfigMap", name)["data"]["text"]


def hook(events, **more):
    return {"helm.sh/hook": events, **{"helm.sh/hook-" + key.replace("_", "-"): value for key, value in more.items()}}


for release in "1.0.0", "1.1.0":
    helm("package", stored("cache", chart(settings("{{ .Chart.Version }} {{ .Values.size }}", "cache"), name="cache", version=release, files={"values.yaml": "size: small"})), "-d", SERVED)
helm("repo", "index", SERVED)


def values_lookup_and_capabilities_are_helms(site):
    files = chart(settings('{{ .Values.a }} {{ .Values.b }} {{ .Values.c }} {{ .Release.IsUpgrade }} {{ .Capabilities.APIVersions.Has "policy/v1beta1" }} '
                           '{{ (lookup "v1" "ConfigMap" .Release.Namespace "other").data.text }} {{ len (lookup "v1" "Secret" "kube-system" "") }}'),
                  files={"values.yaml": "{a: chart, b: chart, c: chart}"})
    site.k("create", "namespace", site.name)
    cluster.create(settings("found", "other"), site.name)
    site.commit(files={"prod.yaml": "{b: file, c: file}", **{"chart/" + name: content for name, content in files.items()}})
    says("may not read /api/v1/namespaces/kube-system/secrets", site.add("--path=chart", "--values=prod.yaml"))
    assert text(site) == "chart file file false false found 0"
    site.configure(helm={"values": {"c": "set"}})
    site.k("sync", "trigger", site.name)
    assert text(site) == "chart file set true false found 0"
    assert [one["status"] for one in json.loads(helm("history", site.name, "-n", site.name, "-o", "json"))] == ["superseded", "deployed"]
    site.k("sync", "remove", site.name)
    helm("upgrade", site.name, stored(site.name, files), "-n", site.name, "--reset-values")
    assert text(site).startswith("chart chart chart true")


def hooks_run_as_in_helm(site):
    def files(size, image="app:1"):
        return chart(
            thing("Service", "web", spec={"type": "ExternalName", "externalName": "example.org"}), settings(size), settings("", "other"), job("b-second", image, hook("pre-install,pre-upgrade", weight="1", delete_policy="hook-succeeded,hook-failed")),
            job("z-first", annotations=hook("pre-install", weight="-5")), job("after", annotations=hook("post-install,post-upgrade"), ttlSecondsAfterFinished=0),
            job("test", annotations=hook("test")), job("drop", annotations=hook("pre-delete")), claim("data", annotations=hook("pre-install,pre-upgrade")),
            thing("Secret", "login", {"annotations": hook("pre-install,pre-upgrade")}, stringData={"word": "{{ randAlphaNum 9 }}"}))
    names = site.created("Job", "Service", "PersistentVolumeClaim")
    site.commit(files={"chart/" + name: content for name, content in files("small").items()})
    says("runs the hooks job/z-first.*job/b-second.*job/after.*pre-delete is not honoured", site.add("--path=chart"))
    expected = ["z-first", "data", "b-second", "web", "after"]
    site.expects(names, expected)
    login = site.get("Secret", "login")["data"]
    site.push(files={"README": "note", **{"chart/" + name: content for name, content in files("small").items()}})
    site.push(files={"chart/" + name: content for name, content in files("large").items()})
    site.expects(names, expected + ["b-second", "after"])
    says("job/b-second.*fail", site.push(files={"chart/" + name: content for name, content in files("huge", "fails").items()}, code=1))
    assert (text(site), site.get("Secret", "login")["data"], site.get("Job", "b-second")) == ("large", login, None)
    site.k("delete", "configmap/other", "--wait=false")
    until("the correction while the commit has failed", lambda: "Corrected" in site.k("sync", "show", site.name), pause=0.3)
    assert [one["status"] for one in json.loads(helm("history", site.name, "-n", site.name, "-o", "json"))] == ["superseded", "deployed", "failed"]


def a_release_is_adopted_and_its_crds_are_shared(site):
    definition = thing("CustomResourceDefinition", "boats.example.org", spec={
        "group": "example.org", "scope": "Namespaced", "names": {"kind": "Boat", "plural": "boats"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]})
    objects = [thing("Boat", "one"), thing("Secret", "login", stringData={"word": "{{ randAlphaNum 9 }}"}), settings('{{ .Capabilities.APIVersions.Has "example.org/v1" }}')]
    files = chart(*objects, files={"crds/boats.yaml": json.dumps(definition)})
    site.commit(files=files)
    cluster.k("sync", "add", site.name + "-first", "--git", site.repository.url, "-n", site.name + "-first", "--cluster-admin")
    assert cluster.get(path("ConfigMap", site.name + "-first", "settings"))["data"] == {"text": "true"}
    helm("install", "shop", stored(site.name, {**files, **chart(settings("", "older"))}), "-n", site.name, "--create-namespace")
    login = site.get("Secret", "login")["data"]
    says("adopts from helm.*configmap/older is of the Helm release shop.*has taken the backup before-commit-", site.add("--cluster-admin", "--release=shop"))
    assert site.get("Secret", "login")["data"] == login
    assert login["word"] in helm("get", "manifest", "shop", "-n", site.name)
    site.k("patch", "secret/login", "-p", '{"stringData": {"word": "rotated"}}')
    site.k("sync", "trigger", site.name)
    site.k("delete", "secret/login", "--wait=false")
    site.shows("Corrected")
    assert base64.b64decode(site.get("Secret", "login")["data"]["word"]) == b"rotated"
    site.push(files=chart(*objects[1:]))
    assert cluster.get(path("CustomResourceDefinition", "", "boats.example.org")) and not site.get("Boat", "one")


def a_changed_value_arrives_through_hashes_and_certificates(site):
    login = """{{- $own := randAlphaNum 9 }}{{ $site := genSelfSignedCert "site" nil (list .Values.host) 9 }}
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {given: {{ htpasswd "ann" .Values.word | quote }}, own: {{ $own | quote }}, hashed: {{ htpasswd "ann" $own | quote }},
  crt: {{ $site.Cert | quote }}, key: {{ $site.Key | quote }}}"""
    web = workload("web")
    web["spec"]["template"]["metadata"]["annotations"] = {"rollme": "{{ randAlphaNum 9 }}"}

    def files(**values):
        return chart(web, files={"templates/login.yaml": login, "values.yaml": json.dumps(values)})

    def state():
        return {**{key: base64.b64decode(value).decode() for key, value in site.get("Secret", "login")["data"].items()},
                "rollme": site.get("Deployment", "web")["spec"]["template"]["metadata"]["annotations"]["rollme"]}

    def changes(action):
        before = state()
        action()
        return {key for key, value in state().items() if value != before[key]}
    site.commit(files=files(word="leaked", host="a.example"))
    site.add()
    assert changes(lambda: site.push(files=files(word="fresh", host="a.example"))) == {"given", "rollme"}
    for key, word in ("given", "fresh"), ("hashed", state()["own"]):
        run("htpasswd", "-vb", write(site.name + ".htpasswd", state()[key]), "ann", word)
    assert changes(lambda: site.k("sync", "trigger", site.name, "--retry")) == set()
    assert changes(lambda: site.push(files=files(word="fresh", host="b.example"))) == {"given", "rollme", "crt", "key"}


def an_adoption_does_not_drop_the_values_of_the_release(site):
    files = chart(settings("{{ .Values.size }}"), files={"values.yaml": "size: small"})
    helm("install", site.name, stored(site.name, files), "-n", site.name, "--create-namespace", "--set=size=large")
    site.commit(files={"kept.yaml": "size: large", **{"chart/" + name: content for name, content in files.items()}})
    says("was installed with values for size.*helm get values", site.add("--path=chart", code=1))
    assert text(site) == "large"
    site.add("--path=chart", "--values=kept.yaml")
    assert text(site) == "large"


def what_helm_installs_is_installed(site):
    (SERVED / "common.json").write_text('{"type": "object"}')
    twice = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  text: first\n  text: last\n"
    budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "brokers"}, "spec": {"maxUnavailable": 1, "selector": {"matchLabels": {"app": "broker"}}}}
    site.commit(files=chart(budget, workload("web"), files={"templates/twice.yaml": twice, "values.schema.json": json.dumps({"$ref": f"http://{HOST}/common.json"})}))
    site.add("--allow-host", HOST)
    assert text(site) == "last"
    site.shows("poddisruptionbudget/brokers")


def values_are_checked_against_a_schema_on_an_allowed_host(site):
    stored("served/schemas", {"size.json": '{"properties": {"size": {"$ref": "words.json#/$defs/size"}}}', "words.json": '{"$defs": {"size": {"enum": ["small", "large"]}}}'})
    part = chart(settings("{{ .Values.size }}"), name="part", files={"values.schema.json": json.dumps({"$ref": f"http://{HOST}/schemas/size.json"})})
    helm("package", stored("part", part), "-d", SERVED / "schemas")
    helm("repo", "index", SERVED / "schemas")
    files = chart(dependencies=[{"name": "part", "version": "1.0.0", "repository": f"http://{HOST}/schemas"}])
    site.commit(files={**files, "values.yaml": "part: {size: large}"})
    site.add("--allow-host", HOST)
    says("must be one of", site.push(files={**files, "values.yaml": "part: {size: huge}"}, code=1))
    assert text(site) == "large"


def a_secret_that_is_a_hook_goes_back_with_its_commit(site):
    def objects(word, image):
        return thing("Secret", "login", {"annotations": hook("pre-install,pre-upgrade")}, stringData={"word": word}), workload("web", image)
    site.commit(*objects("good", "app:1"))
    site.add()
    says("rolled back", site.fail(*objects("bad", "broken")))
    until("the old value", lambda: base64.b64decode(site.get("Secret", "login")["data"]["word"]) == b"good")
    site.push(*objects("good", "app:1"))
    site.k("delete", "secret/login")
    cluster.trigger(site.name)
    site.shows("the hook secret/login .*was deleted")


def helms_records_are_found_and_kept_true(site):
    files = chart(settings("{{ .Values.size }} {{ .Release.IsUpgrade }}"), job("seed", annotations=hook("pre-install", delete_policy="hook-succeeded")),
                  job("migrate", annotations=hook("pre-upgrade")))

    def commit(values):
        site.commit(files={"kept.yaml": values, **{"chart/" + name: content for name, content in files.items()}})
    helm("install", site.name, stored(site.name, files), "-n", site.name, "--create-namespace", "--set=size=large")
    record = site.get("Secret", f"sh.helm.release.v1.{site.name}.v1")
    name, labels = record["metadata"]["name"], record["metadata"]["labels"]
    cluster.create({**record, "metadata": {"name": name[:-1] + "2", "labels": {**labels, "version": "2", "status": "pending-upgrade"}}}, site.name)
    commit("size: large")
    remedy = re.search(r"is pending-upgrade.*: keelson (.*)", site.add("--path=chart", "--values=kept.yaml", code=1))[1]
    site.k("sync", "remove", site.name)
    cluster.k(*remedy.split())
    # Flux keeps the record in its own namespace. It must not be "default", whose releases another case lists.
    cluster.k("create", "namespace", "flux-system")
    cluster.create({**record, "metadata": {"name": name, "labels": labels}}, "flux-system")
    site.k("delete", "secret", name)
    says(f"helm get values {site.name} -n flux-system", site.add("--path=chart", code=1))
    names = site.created("Job")
    site.add("--path=chart", "--values=kept.yaml")
    assert text(site) == "large true"
    for values in "size: small", "{size: small, unused: 1}":
        commit(values)
        site.k("sync", "trigger", site.name)
    site.expects(names, ["migrate"] * 3)
    helm("rollback", site.name, "1", "-n", site.name)
    site.shows("Corrected")
    site.k("sync", "trigger", site.name)
    until("the record", lambda: json.loads(helm("get", "values", site.name, "-n", site.name, "-o", "json")) == {"size": "small", "unused": 1}, pause=0.3)


def a_chart_comes_from_a_repository_or_a_registry(site):
    site.commit(files={"values.yaml": "size: large"})
    site.add("--chart=cache", "--chart-repo=http://" + HOST, "--chart-version=1.0.0", "--values=values.yaml")
    assert text(site, "cache") == "1.0.0 large"
    says("not found|no chart", site.k("sync", "add", site.name, "--chart=cache", "--chart-repo=http://" + HOST, "--chart-version=9.0.0", code=1))
    port = free_port()
    Process(["docker-registry", "serve", write("registry.yaml", json.dumps({"version": "0.1", "storage": {"inmemory": {}}, "http": {"addr": f"127.0.0.1:{port}"}}))], WORK + "/registry.log")
    for version in "1.0.0", "1.1.0":
        until("the registry", lambda version=version: helm("push", SERVED / f"cache-{version}.tgz", f"oci://127.0.0.1:{port}/charts", "--plain-http") or True, ignoring=AssertionError)
        if version == "1.0.0":
            site.k("sync", "add", site.name, f"--chart=oci://127.0.0.1:{port}/charts/cache", "--chart-version=1.x")
        site.k("sync", "trigger", site.name)
        assert text(site, "cache") == version + " small"


def dependencies_and_the_charts_of_kustomize_are_fetched(site):
    needed = [{"name": "cache", "version": "1.x", "repository": "http://" + HOST}, {"name": "common", "version": "1.0.0", "repository": "file://../common"}]
    lock = json.dumps({"dependencies": [{**needed[0], "version": "1.0.0"}, needed[1]]})
    parts = {"shop/": chart(dependencies=needed, files={"Chart.lock": lock}), "common/": chart(settings("local"), name="common")}
    site.commit(files={place + name: content for place, files in parts.items() for name, content in files.items()})
    says("--allow-host " + HOST, site.add("--path=shop", code=1))
    site.add("--path=shop", "--allow-host", HOST)
    assert (text(site, "cache"), text(site)) == ("1.0.0 small", "local")
    site.push(files={"shop/kustomization.yaml": json.dumps({"helmCharts": [{"name": "cache", "repo": "http://" + HOST, "version": "1.1.0", "valuesInline": {"size": "tiny"}}]})})
    assert text(site, "cache") == "1.1.0 tiny"


def the_helmchart_of_k3s_works_in_the_directory(site):
    def put(name, kind, **spec):
        (DIRECTORY / f"{kind}-{name}.yaml").write_text(json.dumps({"apiVersion": "helm.cattle.io/v1", "kind": kind, "metadata": {"name": name, "namespace": "kube-system"}, "spec": spec}))
    until("the directory", DIRECTORY.is_dir)
    put("cache", "HelmChart", chart="cache", repo="http://" + HOST, version="1.0.0", targetNamespace=site.name, createNamespace=True, valuesContent="size: large")
    until("the chart", lambda: site.get("ConfigMap", "cache"), pause=0.3)
    put("cache", "HelmChartConfig", valuesContent="size: huge")
    until("the new values", lambda: text(site, "cache") == "1.0.0 huge", pause=0.3)
    put("inline", "HelmChart", chartContent=base64.b64encode((SERVED / "cache-1.1.0.tgz").read_bytes()).decode(), targetNamespace="default", set={"size": "a,b"})
    until("the second chart", lambda: (cluster.get(path("ConfigMap", "default", "cache")) or {}).get("data") == {"text": "1.1.0 a,b"}, pause=0.3)
    cluster.await_set("manifests", "Ready")
    assert [(one["name"], one["revision"]) for one in json.loads(helm("list", "-n", site.name, "-o", "json"))] == [("cache", "2")]
    (DIRECTORY / "HelmChart-cache.yaml.skip").touch()
    until("the skip", lambda: "is not applied" in cluster.k("sync", "show", "manifests"), pause=0.3)
    cluster.await_set("manifests", "Ready")
    assert text(site, "cache") == "1.0.0 huge"
    (DIRECTORY / "HelmChart-inline.yaml").unlink()
    until("the uninstall", lambda: not cluster.get(path("ConfigMap", "default", "cache")), pause=0.3)
    assert not json.loads(helm("list", "-n", "default", "-o", "json"))


run_cases(cluster, [
    the_helmchart_of_k3s_works_in_the_directory, values_lookup_and_capabilities_are_helms, hooks_run_as_in_helm, a_release_is_adopted_and_its_crds_are_shared,
    a_changed_value_arrives_through_hashes_and_certificates, an_adoption_does_not_drop_the_values_of_the_release, what_helm_installs_is_installed,
    values_are_checked_against_a_schema_on_an_allowed_host, a_secret_that_is_a_hook_goes_back_with_its_commit, helms_records_are_found_and_kept_true,
    a_chart_comes_from_a_repository_or_a_registry, dependencies_and_the_charts_of_kustomize_are_fetched])
