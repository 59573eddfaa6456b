"""KServe's kinds, MLflow's registry, the sources that they need, and prefetching, against clouds.py."""

import hashlib
import http.client
import itertools
import json
import os
import subprocess
import threading

import clouds
from clouds import HOST, LARGE, URL
from serving import HERE, PATIENCE, Load, Served, apply, at, attempt, get, k, listed, node, patch, run, runtime, same, thing, until

ISVC, KSERVE = "serving.kserve.io/v1beta1", "serving.kserve.io/v1alpha1"
POD_IP = [{"name": "POD_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}]
SERVER = {"name": "kserve-container", "image": "host", "command": ["/usr/bin/python3", "-u", HERE + "/kserve_stand_in.py"], "env": POD_IP}
numbers = itertools.count()


def secret(name, data, **annotations):
    apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "annotations": annotations}, "stringData": data})
    return name


def fetched(uri, **source):
    """Prefetches a source. Gives `fetched`, or the failure."""
    name = f"m{next(numbers)}"
    apply(thing("Model", name, {"version": "1", "format": {"name": "none"}, "uri": uri, "prefetch": {}, **source}))
    status = until(lambda: (found := at(get("model", name), "status.prefetch") or {}) and (found.get("nodes") or found.get("message")) and found)
    k("delete", "model", name)
    return status.get("message", "fetched")


def digest(files):
    lines = (f"{hashlib.sha256(data).hexdigest()}  ./{name}\n" for name, data in sorted(files.items()))
    return hashlib.sha256("".join(lines).encode()).hexdigest()


def contains(text, words):
    assert words in text and "s3cr3t" not in text, text


TREE = digest({"a b": b"1", "d/large": LARGE})


class Inference:
    def __init__(self, name, **spec):
        self.name = name
        self.apply(**spec)

    def apply(self, **spec):
        apply(thing("InferenceService", self.name, spec, ISVC))

    def status(self, path=""):
        found = get("isvc", self.name)
        same(at(found, "status.observedGeneration"), found["metadata"]["generation"])
        return at(found, "status" + path)

    def ready(self):
        until(lambda: same({c["type"]: c["status"] for c in self.status(".conditions")}["Ready"], "True"))
        until(self.ask)
        return self

    def ask(self, method="POST", path="/", **headers):
        service = self.status(".url").removeprefix("http://").split(".")[0]
        connection = http.client.HTTPConnection(get("service", service)["spec"]["clusterIP"], timeout=PATIENCE)
        connection.request(method, path, b'{"instances": [1]}' if method == "POST" else None, headers)
        response = connection.getresponse()
        same(response.status, 200)
        return response.read().decode()


def sklearn(name):
    return {"sklearn": {"storageUri": f"gs://private/{name}/iris.joblib"}, "serviceAccountName": "google"}


def a_service_follows_kserves_canary():
    secret("google", {"gcloud-application-credentials.json": clouds.google_key(), "STORAGE_EMULATOR_HOST": URL})
    apply({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "google"}, "secrets": [{"name": "absent"}, {"name": "google"}]})
    service = Inference("iris", predictor=sklearn("one")).ready()
    same(json.loads(service.ask()), {"name": "iris", "files": {"iris.joblib": "first"}})
    same(service.status(".clusterServingRuntimeName"), "trees")
    same(get("service", "iris")["spec"]["externalName"], "iris-predictor.default.svc.cluster.local")
    first = service.status(".components.predictor.latestRolledoutRevision")
    service.apply(predictor={**sklearn("two"), "canaryTrafficPercent": 30})
    status = service.ready().status(".components.predictor")
    same([(t["percent"], t.get("tag"), t["revisionName"]) for t in status["traffic"]],
         [(30, None, status["latestReadyRevision"]), (70, "prev", first)])
    same(status["latestRolledoutRevision"], first)
    same(k("get", "isvc", "iris", "--no-headers").split()[2:5], ["True", "70", "30"])
    for word in "first", "second":
        until(lambda: word in service.ask(), 0)
    service.apply(predictor=sklearn("two"))
    same(service.ready().status(".components.predictor.previousRolledoutRevision"), first)
    k("delete", "isvc", "iris")
    until(lambda: "iris" not in k("get", "modeldeployments,services", "-o", "name"))


def a_transformer_comes_first_and_payloads_are_logged():
    predictor = {"containers": [SERVER], "logger": {"url": URL + "/sink/ok", "metadataHeaders": ["X-Team"]}}
    service = Inference("chain", predictor=predictor, transformer={"containers": [SERVER], "logger": {"url": URL + "/sink/stuck"}}).ready()
    # The transformer's sink does not answer, and the transformer does.
    until(lambda: same(json.loads(service.ask()), {"transformed": {"name": None, "files": {}}}) and len(clouds.events) > 1)
    (_, request, body), (_, response, answer) = clouds.events[:2]
    same((request["Ce-Type"], body, request["Ce-Id"]), ("org.kubeflow.serving.inference.request", b'{"instances": [1]}', response["Ce-Id"]))
    same([response[name] for name in ("Ce-Inferenceservicename", "Ce-Component", "Ce-Metadata", "Content-Type")],
         ["chain", "predictor", '{"X-Team":["a"]}', "application/json"])
    same(json.loads(answer)["files"], {})
    clouds.sink_is_open.set()
    until(lambda: any(path == "stuck" for path, _, _ in clouds.events))
    contains(service.ask("GET", "/-/metrics"), 'keelson_model_payload_events_total{namespace="default",service="chain-transformer",result="sent"}')
    service.apply(predictor=predictor)
    until(lambda: "chain-transformer" not in k("get", "modeldeployments"))


def what_is_not_supported_is_refused():
    predictor = {"sklearn": {"storageUri": "gs://a/b"}}
    for kind, version, spec, words in [
        ("InferenceService", ISVC, {"predictor": predictor, "explainer": {"alibi": {}}}, "explainers are not supported"),
        ("InferenceService", ISVC, {"predictor": {**predictor, "workerSpec": {}}}, "multi-node"),
        ("InferenceService", ISVC, {"predictor": {"sklearn": {"storageUri": "file:///etc"}}}, "the scheme must be"),
        ("InferenceService", ISVC, {"predictor": {"sklearn": {"storageUrl": "gs://a/b"}}}, "storageUrl"),
        ("InferenceService", ISVC, {"predictor": {}}, "needs a model or containers"),
        ("InferenceGraph", KSERVE, {"nodes": {}}, "graphs are not supported"),
    ]:
        code, text = attempt("apply", "-f", "-", given=listed(thing(kind, "no", spec, version)))
        assert code and words in text, text
    for name, predictor, words in [
        ("unserved", {"paddle": {}}, 'serves format "paddle"'),
        ("reader", {"containers": [{**SERVER, "env": [{"name": "STORAGE_URI", "value": "file:///etc"}]}]}, "unsupported scheme"),
        ("wrong", {"containers": [{**SERVER, "ports": [{"containerPort": 70000}]}]}, "65535"),
    ]:
        service = Inference(name, predictor=predictor)
        until(lambda: words in (service.status(".modelStatus.lastFailureInfo.message") or ""))


def google_storage_is_read():
    anonymous = secret("emulator", {"STORAGE_EMULATOR_HOST": HOST})
    same(fetched("gs://public/tree", secretName=anonymous, sha256=TREE), "fetched")
    contains(fetched("gs://private/tree", secretName=anonymous), "not public")
    contains(fetched("gs://public/none", secretName=anonymous), "no such object")
    contains(fetched("gs://short/digits", secretName=anonymous), "has 9 bytes, and is listed with 10")
    contains(fetched("gs://damaged/digits", secretName=anonymous), "CRC32C")
    same(fetched("gs://expiring/digits", secretName=secret("expiring", {"key.json": clouds.google_key(), "STORAGE_EMULATOR_HOST": URL})), "fetched")
    damaged = secret("damaged", {"key.json": '{"private_key": "s3cr3t"}', "STORAGE_EMULATOR_HOST": URL})
    contains(fetched("gs://private/tree", secretName=damaged), "JSON key of a service account")


def images_and_artifacts_are_read():
    pull = secret("pull", {".dockerconfigjson": json.dumps({"auths": {HOST: {"username": "jane", "password": "s3cr3t"}}})})
    pinned = clouds.image("car", clouds.layer({"bin/sh": "/etc", "etc/x": b"x", "models/old/x": b"0", "models/a b": b"0"}),
                          clouds.layer({"models/.wh.old": b"", "./models/a b": b"1", "models/d/large": LARGE}))
    clouds.image("raw", *(clouds.blob(data, annotations={"org.opencontainers.image.title": name})
                          for name, data in [("a b", b"1"), ("d/large", LARGE)]), config="application/vnd.oci.empty.v1+json")
    clouds.image("link", clouds.layer({"models/x": "/etc"}))
    clouds.image("cache", clouds.layer({"models/blobs/1": b"1", "models/hard": "=models/blobs/1", "models/s/w": "../blobs/1", "models/main": "s"}),
                 clouds.layer({"models/blobs/1": b"2"}))
    gives(f"oci://{HOST}/m:cache", digest({"blobs/1": b"2", "hard": b"1", "s/w": b"2", "main/w": b"2"}), secretName=pull)
    clouds.image("retrained", clouds.layer({"models/old": b"0", "store/w": b"1", "store/unused": b"2"}),
                 clouds.layer({"models/w": "/store/w", ".wh.models": b"", "models/hard": "=store/w"}))
    gives(f"oci://{HOST}/m:retrained", digest({"hard": b"1", "w": b"1"}), secretName=pull)
    clouds.image("climbing", clouds.layer({"models/../../x": b"1"}))
    for reference in ":car", "@" + pinned, ":raw":
        gives(f"oci://{HOST}/m{reference}", TREE, secretName=pull)
    contains(fetched(f"oci://{HOST}/m:link", secretName=pull), "is a link")
    contains(fetched(f"oci://{HOST}/m:climbing", secretName=pull), "leads outside")
    contains(fetched(f"oci://{HOST}/m:car"), "needs a pull Secret")


def kserves_secrets_and_the_sources_quirks_are_understood():
    keys = secret("keys", {"awsAccessKeyID": "id", "awsSecretAccessKey": "s3cr3t"},
                  **{"serving.kserve.io/s3-endpoint": HOST, "serving.kserve.io/s3-usehttps": "0"})
    gives("s3://bucket/tree", TREE, secretName=keys)
    large = hashlib.sha256(LARGE).hexdigest()
    gives(URL + "/web/private.bin", large, secretName=secret("headers", {"https-host": HOST, "headers": '{"X-Key": "sesame"}'}))
    assert clouds.ranges.count("/web/private.bin") >= 8
    gives(URL + "/web/greedy", large)
    mirror = secret("mirror", {"HF_ENDPOINT": URL + "/hub"})
    gives("hf://o/m", digest({"a": b"w", "b": b"w"}), secretName=mirror)
    contains(fetched("hf://o/gated", secretName=mirror), "is gated")


def the_hubs_limits_are_kept():
    same(fetched("hf://o/m", secretName=secret("limited", {"HF_ENDPOINT": URL + "/limited", "HF_TOKEN": "s3cr3t"})), "fetched")
    # One is told to wait, and one gets the address that has expired.
    same([path for _, path in clouds.seen].count("/limited/o/m/resolve/c0/large"), 3)


def a_revision_keeps_its_commit():
    def asked(served):
        return {at(pod, "spec.volumes.0.csi.volumeAttributes.uri") for pod in served.pods() if "deletionTimestamp" not in pod["metadata"]}

    served = Served("moving", "hf://o/moving", source={"secretName": secret("moving", {"HF_ENDPOINT": URL + "/hub"})}).settled()
    clouds.state["commit"] = "c1"
    served.change(replicas=2)
    until(lambda: len(served.pods()) == 2)
    same(asked(served), {"hf://o/moving:c0"})
    same(fetched("hf://o/moving", secretName="moving"), "fetched")
    assert "/hub/o/moving/resolve/c1/a" in [path for _, path in clouds.seen]


def an_endpoint_may_name_a_service():
    address = node()["status"]["addresses"][0]["address"]
    relay = clouds.Server((address, 0), clouds.Handler)
    threading.Thread(target=relay.serve_forever, daemon=True).start()
    apply(thing("Service", "store", {"ports": [{"port": 9000}]}, "v1"),
          {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4", "ports": [{"port": relay.server_port}],
           "metadata": {"name": "store", "labels": {"kubernetes.io/service-name": "store"}}, "endpoints": [{"addresses": [address]}]})
    keys = secret("store", {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key", "AWS_ENDPOINT_URL": "http://store.default:9000"})
    until(lambda: same(fetched("s3://bucket/digits", secretName=keys), "fetched"))
    same({host for host, path in clouds.seen if path == "/bucket/digits"}, {"store.default:9000"})


def gives(uri, sha256, **source):
    """With the right digest, a model that the namespace has already would not be downloaded."""
    contains(fetched(uri, sha256="0" * 64, **source), "found " + sha256)


def an_alias_in_mlflow_is_followed():
    registry = secret("mlflow", {"MLFLOW_TRACKING_URI": URL, "MLFLOW_TRACKING_TOKEN": "s3cr3t-token", "MLFLOW_S3_ENDPOINT_URL": URL,
                                 "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"})
    gives("models:/iris/8", TREE, secretName=registry)
    gives("runs:/r1/model", digest({"good": b"w"}), secretName=registry)
    contains(fetched("models:/iris/9", secretName=registry), "which a node cannot read")
    contains(fetched("models:/iris/7", secretName=registry), "is listed with 2")
    served = Served.__new__(Served)
    served.name, served.what = "followed", "modeldeployment/followed"
    apply(thing("ModelDeployment", "followed", {
        "model": {"uri": "models:/iris@champion", "format": {"name": "stub"}, "secretName": registry}, "rollout": {"verifySeconds": 1}}))
    until(lambda: "alias not found" in served.failure())
    tag = "keelson.default.followed"
    clouds.aliases["champion"] = "1"
    served.address = until(lambda: get("service", "followed")["spec"]["clusterIP"])
    served.ready()
    with Load(served):
        clouds.aliases["champion"] = "2"
        until(lambda: same(clouds.tags.get(("2", tag)), "Promoted"))
        clouds.aliases["champion"] = "3"
        until(lambda: clouds.tags.get(("3", tag), "").startswith("RolledBack: "))
    models = {m["spec"]["version"]: m["spec"] for m in get("models")["items"] if m["spec"].get("modelName") == "followed"}
    same((models["2"]["lineage"], models["2"]["metrics"]), ({"runID": "r1", "registryURI": "models:/iris/2"}, {"accuracy": "0.5"}))
    clouds.state["mlflow"] = "down"
    until(lambda: "down for" in k("get", "events"))
    k("delete", "pod", "-l", "models.keelson.dev/deployment=followed")
    until(lambda: same(served.ask(), (200, "2")))
    assert "s3cr3t" not in k("get", "events,modeldeployments,models", "-o", "yaml")


def a_prefetched_model_is_found_in_the_cache():
    apply(thing("Model", "ahead", {"version": "1", "format": {"name": "stub"}, "uri": URL + "/web/one/iris.joblib"}))
    contains(attempt("model", "prefetch", "ahead", "--node-selector", "no=where")[1], "no ready node has these labels")
    contains(k("model", "prefetch", "ahead"), "is on 1 of 1 nodes")
    until(lambda: "ahead-prefetch" not in k("get", "pods"))
    served = Served("ahead", template={"metadata": {"labels": {"team": "a"}}, "spec": {"containers": [
        {"name": "server", "resources": {"limits": {"memory": "1Gi"}}}]}}, resources={"limits": {"cpu": "2"}}).ready()
    pod = served.pods()[0]
    label = at(pod, "spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution.0.preference.matchExpressions.0.key")
    assert label in node()["metadata"]["labels"]
    until(lambda: "already cached" in k("get", "events", "--field-selector", "involvedObject.name=" + pod["metadata"]["name"]))
    resources = at(pod, "spec.containers.0.resources")
    same((at(pod, "metadata.labels.team"), resources["requests"]["cpu"], resources["limits"]), ("a", "10m", {"cpu": "2", "memory": "1Gi"}))


def the_real_kserve_is_left_alone():
    definition = "crd/inferenceservices.serving.kserve.io"
    versions = get(definition)["spec"]["versions"]
    versions[0]["schema"]["openAPIV3Schema"] = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    patch(definition, {"spec": {"versions": versions}})
    code, text = attempt("model", "enable-kserve")
    assert code and "belongs to an installation of KServe" in text, text
    Inference("theirs", predictor={"containers": [SERVER]})
    Served("later", "text").settled()
    assert "theirs" not in k("get", "modeldeployments")


if __name__ == "__main__":
    # Host processes need a place for /mnt/models, in this scenario's mount namespace alone.
    assert os.getppid() == 1
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/mnt"], check=True)
    os.mkdir("/mnt/models")
    k("model", "enable-kserve")
    k("model", "enable-kserve")
    apply({**runtime("stub", resources={"requests": {"cpu": "10m"}}), "kind": "ClusterServingRuntime"})
    apply(thing("ClusterServingRuntime", "trees", {
        "supportedModelFormats": [{"name": "sklearn", "autoSelect": True}],
        "containers": [{**SERVER, "args": ["--model_name", "{{.Name}}"]}]}, KSERVE))
    run([a_service_follows_kserves_canary, a_transformer_comes_first_and_payloads_are_logged, what_is_not_supported_is_refused,
         google_storage_is_read, images_and_artifacts_are_read, kserves_secrets_and_the_sources_quirks_are_understood,
         the_hubs_limits_are_kept, a_revision_keeps_its_commit, an_endpoint_may_name_a_service,
         an_alias_in_mlflow_is_followed, a_prefetched_model_is_found_in_the_cache], [the_real_kserve_is_left_alone])
