"""The installation on a stock Kubernetes: its answers, its guards, its downloads and its removal."""

import functools
import hashlib
import http.server
import json
import os
import re
import subprocess
import threading

import clouds
from serving import IMAGE, KEELSON, ROOT, SCRATCH, Load, Served, apply, at, attempt, get, k, listed, run, runtime, same, thing, until, volume

NAMESPACE, WEB, ASKED = "stock-install", SCRATCH + "/web", []
STUB = {"uri": "data:,one", "format": {"name": "stub"}}


class Files(http.server.SimpleHTTPRequestHandler):
    def log_request(self, *_):
        ASKED.append((self.path, self.headers["Authorization"]))

    def do_POST(self):
        """As STS."""
        assert b"WebIdentityToken=ey" in self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"<AccessKeyId>of-the-role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><Expiration>2099-01-01T00:00:00Z</Expiration>")


def publish(path, content):
    os.makedirs(os.path.dirname(f"{WEB}/{path}"), exist_ok=True)
    with open(f"{WEB}/{path}", "wb") as file:
        file.write(content)
    return f"{SITE}/{path}"


def refused(expected, *words, given=None):
    code, text = attempt(*words, given=given)
    assert code != 0 and expected in text, text
    return True


def claim(name):
    path = volume(name)
    apply(thing("PersistentVolumeClaim", name, {
        "volumeName": name, "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}, "v1"))
    return path


def defaults_and_errors_are_those_of_keelson():
    source = {"format": {"name": "a"}, "version": "1", "uri": "s3://b/k"}
    container = {"name": "c", "image": "i:1", "ports": [{"containerPort": 80}], "resources": {"limits": {"cpu": 0.5}}}
    specs = [("Model", {**source, **change}) for change in (
        {}, {"uri": "ftp://a/b"}, {"sha256": "abc"}, {"version": None}, {"version": 1}, {"metrics": {"a": "high"}}, {"include": ["a,b"]})]
    specs += [("ModelDeployment", {"model": STUB, **change}) for change in (
        {}, {"replicas": 0}, {"replicas": -1}, {"model": {}}, {"minReplicas": 3, "maxReplicas": 2}, {"apiKeys": "Maybe"},
        {"resources": {"limits": {"memory": "much"}}}, {"resources": {"requests": {"cpu": 0.25}}}, {"env": [{"value": "a"}]},
        {"rollout": {"steps": [{"percent": 10}], "checks": [{"path": "/"}]}}, {"rollout": {"steps": [{"percent": 200}]}},
        {"template": {"spec": {"containers": [container], "volumes": [{"name": "v", "emptyDir": {}}]}}})]
    specs += [(kind, {"supportedModelFormats": formats, "containers": [container]})
              for kind in ("ServingRuntime", "ClusterServingRuntime") for formats in ([{"name": "a"}], [], [{"name": "a"}] * 2)]
    directory = SCRATCH + "/peer"
    words = ["server", "--data-dir", directory, "--roles", "store,api", "--api-listen", "127.0.0.1:7443",
             "--listen-client-urls", "http://127.0.0.1:7379", "--listen-peer-urls", "http://127.0.0.1:7380"]
    with subprocess.Popen([KEELSON, *words], stderr=subprocess.DEVNULL) as server:
        try:
            own = ["--kubeconfig", directory + "/kubeconfig"]
            until(lambda: k("get", "namespace/default", *own))
            refused("has models built in", "model", "install", *own)

            def answer(kind, spec, *flags):
                code, text = attempt("create", "--dry-run=server", "-o", "json", "-f", "-", *flags, given=json.dumps(thing(kind, "a", spec)))
                return json.loads(text)["spec"] if code == 0 else re.sub(r"admission webhook \S+ denied the request: ", "", text)

            for kind, spec in specs:
                same(answer(kind, spec), answer(kind, spec, *own))
        finally:
            server.terminate()


def what_needs_keelsons_nodes_is_refused():
    for spec in ({"model": {**STUB, "uri": "file:///etc/passwd"}}, {"model": {**STUB, "credentials": "ServiceAccount"}},
                 {"model": {**STUB, "uri": "models:/iris@champion", "secretName": "s"}},
                 {"model": STUB, "template": {"spec": {"containers": [{"name": "a", "image": "host"}]}}}):
        refused("needs Keelson's own nodes", "apply", "-f", "-", given=listed(thing("ModelDeployment", "no", spec)))
    refused("needs Keelson's own nodes", "apply", "-f", "-", given=listed(runtime("no", image=None)))
    refused("needs Keelson's own nodes", "apply", "-f", ROOT + "/manifests/runtimes/openai-endpoint.yaml")
    refused("unknown field", "apply", "-f", "-", given=listed(thing("ModelDeployment", "no", {"model": STUB, "replica": 2})))
    refused("only Keelson's own controllers", "model", "enable-kserve")
    assert "name a commit" in k("create", "modeldeployment", "no", "--uri=hf://a/b", "--format=stub", "--dry-run=server")


def nobody_gains_a_right():
    k("create", "role", "models", "--verb=create,get,patch", "--resource=modeldeployments")
    k("create", "rolebinding", "models", "--role=models", "--user=scientist")
    k("create", "rolebinding", "edit", "--clusterrole=edit", "--user=tenant")
    given = listed(thing("ModelDeployment", "tenants", {"model": STUB}))
    until(lambda: refused("permission to create pods", "create", "-f", "-", "--as=scientist", given=given))
    until(lambda: k("create", "-f", "-", "--as=tenant", given=given))
    k("wait", "--for=condition=Ready", "mdep/tenants", "--timeout=180s", "--as=tenant")
    until(lambda: k("model", "call", "tenants", "--path=/", "--as=tenant") == "one\n")
    k("scale", "mdep/tenants", "--replicas=2", "--as=tenant")
    until(lambda: re.search(r"tenants +http://\S+ +True +data:,one +100 ", k("get", "mdep")) and at(get("mdep/tenants"), "status.readyReplicas") == 2)
    for account, rights in {
        f"{NAMESPACE}:tenants-gateway": ["list secrets", "patch lease/other", "list pods -n default", "create pods"],
        "keelson-models:keelson-models": ["get secrets", "create pods", "list nodes", "bind clusterroles", "patch modeldeployments"],
    }.items():
        for right in rights:
            same(attempt("auth", "can-i", *right.split(), "--as=system:serviceaccount:" + account)[1].splitlines()[-1][:2], "no")
    hostile = {"template": {"spec": {"volumes": [{"name": "root", "hostPath": {"path": "/"}}]}}}
    model = Served("hostile", "one", **hostile)
    until(lambda: "violates PodSecurity" in model.failure())


def a_quota_that_keeps_the_gateways_out_shows():
    k("create", "namespace", "tight")
    stub = runtime("stub")
    stub["metadata"]["namespace"] = "tight"
    apply(stub, thing("ResourceQuota", "q", {"hard": {"pods": "0"}}, "v1", namespace="tight"))
    until(lambda: at(get("-n", "tight", "resourcequota/q"), "status.hard"))
    apply(thing("ModelDeployment", "m", {"model": STUB}, namespace="tight"))
    until(lambda: re.search(r"m-gateway has no ready replica: .*exceeded quota", json.dumps(get("-n", "tight", "mdep/m").get("status"))))
    k("delete", "namespace", "tight", "--wait=false")


def downloads_have_their_secret_their_digest_and_their_cache():
    url, digest = publish("weights$(HOME)", b"one"), hashlib.sha256(b"one").hexdigest()
    wrong = Served("wrong", url, source={"sha256": "0" * 64})
    missing = Served("missing", url, source={"secretName": "absent"})
    until(lambda: digest in wrong.failure() and 'Secret "absent" not found' in missing.failure())
    k("delete", wrong.what, missing.what)
    k("create", "secret", "generic", "web", "--from-literal=token=made-up")
    claim("cache")
    cached = {"spec": {"volumes": [{"name": "model-cache", "persistentVolumeClaim": {"claimName": "cache"}}]}}
    model = Served("cached", url, source={"secretName": "web", "sha256": digest}, replicas=2, template=cached).ready()
    k("delete", "pods", "-l", "models.keelson.dev/deployment=cached")
    same(model.ready().ask("GET"), (200, "one"))
    same(sum(token == "Bearer made-up" for _, token in ASKED), 1)
    until(lambda: at(get("model/cached-1"), "status.sha256") == digest)


def the_hub_a_bucket_and_a_claim_are_sources():
    commit, oid = "c" * 40, hashlib.sha1(b"blob 2\0{}").hexdigest()
    publish("api/models/o/n/revision/main", json.dumps({"sha": commit}).encode())
    publish("api/models/o/n/tree/" + commit, json.dumps([{"type": "file", "path": "config.json", "size": 2, "oid": oid}]).encode())
    publish(f"o/n/resolve/{commit}/config.json", b"{}")
    publish("models/iris.joblib", b"in a bucket")
    k("create", "secret", "generic", "cloud", *(f"--from-literal={entry}" for entry in (
        "HF_ENDPOINT=" + SITE, "AWS_ENDPOINT_URL=" + SITE, "AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=made-up-key")))
    with open(claim("trained") + "/weights", "w") as file:
        file.write("in a claim")
    for name, uri, source, text in (("hub", "hf://o/n", {"secretName": "cloud"}, "config.json"),
                                    ("bucket", "s3://models/iris.joblib", {"secretName": "cloud"}, "in a bucket"),
                                    ("claimed", "pvc://trained/weights", {}, "in a claim")):
        model = Served(name, uri, source=source).ready()
        same(model.ask("GET"), (200, text))
        k("delete", model.what)


def a_download_assumes_the_role_of_its_pod():
    publish("private/weights", b"one")
    model = Served("role", "data:,one").ready()
    # What the webhook of EKS adds to each container.
    pod = model.pods()[0]["spec"]
    download = pod["initContainers"][0]
    download["args"][2] = download["args"][2].replace("data:,one", "s3://private/weights")
    download["env"] += [{"name": "AWS_" + name, "value": value} for name, value in {
        "ROLE_ARN": "arn:aws:iam::1:role/m", "ENDPOINT_URL": SITE, "WEB_IDENTITY_TOKEN_FILE": "/var/run/secrets/kubernetes.io/serviceaccount/token"}.items()]
    apply(thing("Pod", "with-role", pod, "v1"))
    k("wait", "--for=condition=Ready", "pod/with-role", "--timeout=180s")
    assert any(path == "/private/weights" and "Credential=of-the-role/" in token for path, token in ASKED)
    k("delete", "pod/with-role", model.what)


def google_storage_a_registry_and_mlflow_are_sources():
    entries = {"key.json": clouds.google_key(), "STORAGE_EMULATOR_HOST": clouds.URL, "username": "jane", "password": "s3cr3t",
               "MLFLOW_TRACKING_URI": clouds.URL, "MLFLOW_TRACKING_TOKEN": "s3cr3t-token", "ca.crt": open(clouds.CERTIFICATE).read()}
    apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "clouds"}, "stringData": entries})
    clouds.image("car", clouds.layer({"etc/x": b"x", "models/weights": b"1"}))
    for name, uri, text in (("google", "gs://private/tree", "a b d"), ("car", f"oci://{clouds.HOST}/m:car", "weights"),
                            ("mlflow", "models:/iris/1", "good"), ("damaged", "gs://damaged/digits", None)):
        model = Served(name, uri, source={"secretName": "clouds"})
        until(lambda: same(model.ask("GET"), (200, text)) if text and model.settled() else "CRC32C" in model.failure())
        k("delete", model.what)


def a_new_image_replaces_the_gateways_and_no_replica():
    def images(pods):
        return {pod["spec"]["containers"][-1]["image"] for pod in pods}

    model = Served("upgraded", "one").ready()
    replicas, (old,) = [pod["metadata"]["uid"] for pod in model.pods()], images(model.pods())
    socket = os.path.realpath(os.environ["DATA"] + "/node/runtime-endpoint")
    subprocess.run(["ctr", "--address", socket, "--namespace=k8s.io", "images", "tag", old, old + "-next"], check=True)
    with Load(model) as load:
        k("model", "install", "--image", old + "-next")
        until(lambda: images(get("pods", "-l", "models.keelson.dev/gateway=upgraded")["items"]) == {old + "-next"})
    same((load.failures(), [pod["metadata"]["uid"] for pod in model.pods()]), ([], replicas))


def local_files_are_uploaded_served_and_rolled_back():
    volume("upload-1"), volume("upload-2")
    publish("tree/big", os.urandom((9 << 20) + 1))
    publish("tree/sub/small", b"x")
    publish("bad", b"corrupt")
    serve = ["model", "serve", "--name=local", "--format=stub", "--timeout=5m"]
    assert "uploaded" in k(*serve, WEB + "/tree")
    same(k("model", "call", "local", "--path=/"), "big sub\n")
    assert "unchanged" in k(*serve, WEB + "/tree")
    refused("the weights are corrupt", *serve, WEB + "/bad")
    same(k("model", "call", "local", "--path=/"), "big sub\n")
    k("delete", "mdep/local")
    until(lambda: get("deployment/local-1-upload")["spec"]["replicas"] == 0)
    k("delete", "model/local-1")
    until(lambda: refused("not found", "get", "pvc/local-1-upload"))


def settings_outlive_an_upgrade_and_namespaces_limit_the_controller():
    def may(*right):
        return attempt("auth", "can-i", *right, "--as=system:serviceaccount:keelson-models:keelson-models")[0] == 0

    Served("kept", "one", replicas=0)
    refused("would lose its controller", "model", "install", "--namespaces=default")
    refused("does not exist", "model", "install", "--namespaces=absent")
    k("model", "install", f"--namespaces=default,{NAMESPACE}", "--gateway-replicas=1", "--image-pull-secret=registry")
    assert may("list", "secrets", "-n", "default")
    k("model", "install", "--namespaces=" + NAMESPACE)
    before = get("-n", "keelson-models", "deployment/keelson-models")["spec"]
    k("model", "install")
    same(get("-n", "keelson-models", "deployment/keelson-models")["spec"], before)
    for right in ("list secrets", "watch secrets", "get secrets", "create deployments", "create rolebindings"):
        assert not any(may(*right.split(), *place) for place in (["-A"], ["-n", "default"], ["-n", "kube-system"])), right
    until(lambda: refused("not served in namespace default", "create", "modeldeployment", "no", "--uri=data:,x", "--format=stub", "-n", "default", "--dry-run=server"))
    model = Served("limited", "one").ready()
    same([pod["spec"]["imagePullSecrets"] for pod in model.pods() + model.gateways()], [[{"name": "registry"}]] * 2)


def it_is_removed_without_loss_and_leaves_kserve_alone():
    apply(thing("CustomResourceDefinition", "servingruntimes.serving.kserve.io", {
        "group": "serving.kserve.io", "scope": "Namespaced", "names": {"plural": "servingruntimes", "kind": "ServingRuntime"},
        "versions": [{"name": "v1alpha1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}],
    }, "apiextensions.k8s.io/v1"))
    theirs = {"apiVersion": "serving.kserve.io/v1alpha1", "kind": "ServingRuntime", "metadata": {"name": "theirs"}}
    until(lambda: apply(theirs))
    before = get("servingruntimes.serving.kserve.io/theirs")
    refused("would be deleted", "model", "uninstall")
    k("model", "uninstall", "--force")
    until(lambda: not re.search("keelson", k("get", "namespaces,crds,clusterroles,clusterrolebindings,validatingwebhookconfigurations")))
    until(lambda: not get("pods")["items"])
    kubectl = ROOT + "/.build/tools/kubectl/bin/kubectl"
    subprocess.run([kubectl, "apply", "-f", "-"], input=k("model", "install", "--dry-run", "-o", "yaml"), text=True, check=True, stdout=subprocess.DEVNULL)
    until(lambda: apply(runtime("stub", image=IMAGE)))
    Served("again", "one").ready()
    same(get("servingruntimes.serving.kserve.io/theirs"), before)
    k("delete", "crd/servingruntimes.serving.kserve.io")


os.makedirs(WEB, exist_ok=True)
site = http.server.ThreadingHTTPServer(("192.0.2.2", 0), functools.partial(Files, directory=WEB))
threading.Thread(target=site.serve_forever, daemon=True).start()
SITE = f"http://192.0.2.2:{site.server_address[1]}"
apply(runtime("stub"))
run([defaults_and_errors_are_those_of_keelson, what_needs_keelsons_nodes_is_refused, nobody_gains_a_right,
     a_quota_that_keeps_the_gateways_out_shows, downloads_have_their_secret_their_digest_and_their_cache,
     the_hub_a_bucket_and_a_claim_are_sources], [google_storage_a_registry_and_mlflow_are_sources, local_files_are_uploaded_served_and_rolled_back,
     a_download_assumes_the_role_of_its_pod],
    [a_new_image_replaces_the_gateways_and_no_replica], [settings_outlive_an_upgrade_and_namespaces_limit_the_controller],
    [it_is_removed_without_loss_and_leaves_kserve_alone])
