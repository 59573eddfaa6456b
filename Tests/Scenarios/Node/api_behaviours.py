"""What Kubernetes' conformance tests expect of the API, through kubectl proxy. Needs the pod `web`."""

import json
import os
import sys
import urllib.error
import urllib.request
from typing import Any

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
from harness import until

Object = dict[str, Any]

CORE: str = "/api/v1/namespaces/default"
DEFINITIONS: str = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
SERVICES: str = "/apis/apiregistration.k8s.io/v1/apiservices"
CONTAINER: Object = {"name": "app", "image": "localhost/hello:1"}


def send(method: str, path: str, body: Object | bytes | None = None) -> tuple[int, bytes]:
    media: str = "application/merge-patch+json" if method == "PATCH" else "application/json"
    if isinstance(body, bytes):
        media = "application/vnd.kubernetes.protobuf"
    data: bytes | None = json.dumps(body).encode() if isinstance(body, dict) else body
    request: urllib.request.Request = urllib.request.Request(
        "http://127.0.0.1:8001" + path, data, {"Content-Type": media}, method=method
    )
    try:
        with urllib.request.urlopen(request) as response:
            return response.status, response.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()


def call(method: str, path: str, body: Object | None = None) -> Object:
    status, text = send(method, path, body)
    assert status < 300, (method, path, status, text)
    return json.loads(text)


def create(path: str, name: str, **fields: object) -> Object:
    return call("POST", path, {"metadata": {"name": name}} | fields)


def names(path: str) -> list[str]:
    return [item["metadata"]["name"] for item in call("GET", path)["items"]]


def conditions(path: str) -> dict[str, Object]:
    return {each["type"]: each for each in call("GET", path)["status"].get("conditions", [])}


def custom_resources() -> None:
    host: Object = {"type": "object", "properties": {"host": {"type": "string"}}}
    version: Object = {"name": "v1", "served": True, "storage": True}
    version |= {"schema": {"openAPIV3Schema": host}, "selectableFields": [{"jsonPath": ".host"}]}
    spec: Object = {"group": "harbor.example", "scope": "Cluster", "versions": [version]}
    spec["names"] = {"plural": "boats", "kind": "Boat"}
    create(DEFINITIONS, "boats.harbor.example", spec=spec)
    boats: str = "/apis/harbor.example/v1/boats"
    for name, value in (("nina", "a"), ("pinta", "b")):
        create(boats, name, apiVersion="harbor.example/v1", kind="Boat", host=value)
    assert names(boats + "?fieldSelector=host%3Db") == ["pinta"]
    assert send("GET", boats + "?fieldSelector=port%3D1")[0] == 400
    call("DELETE", boats + "?fieldSelector=host!%3Db")
    assert names(boats) == ["pinta"]
    managed: str = SERVICES + "?labelSelector=kube-aggregator.kubernetes.io/automanaged%3Dtrue"
    assert "v1.harbor.example" in names(managed) and "v1.apps" not in names(managed)
    call("DELETE", DEFINITIONS + "/boats.harbor.example")
    until("its APIService goes", lambda: "v1.harbor.example" not in names(SERVICES))


def local_api_services() -> None:
    listed: list[str] = names(SERVICES + "?limit=500")
    assert {"v1.", "v1.apps", "v2.autoscaling"} <= set(listed) and listed == sorted(listed), listed
    apps: str = SERVICES + "/v1.apps"
    assert conditions(apps)["Available"]["reason"] == "Local"
    computed: Object = call("GET", apps)
    call("PATCH", apps, {"metadata": {"labels": {"team": "a"}}})
    assert names(SERVICES) == listed
    assert names(SERVICES + "?labelSelector=team") == ["v1.apps"]
    call("DELETE", apps)
    assert call("GET", apps) == computed
    # An add-on must be able to create this one.
    assert send("GET", SERVICES + "/v1beta1.metrics.k8s.io")[0] == 404


def selectors_and_proxy() -> None:
    requests: str = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
    assert names(requests + "?fieldSelector=spec.signerName%3Dexample.com/none") == []
    ranges: Object = call("GET", "/apis/networking.k8s.io/v1/servicecidrs/kubernetes")
    assert len(ranges["spec"]["cidrs"]) == 1, ranges
    # It is busybox's httpd that does not know the method.
    until("OPTIONS is passed on", lambda: send("OPTIONS", CORE + "/pods/web:8080/proxy/")[0] == 501)


def evictions_in_protobuf() -> None:
    def field(number: int, value: bytes) -> bytes:
        return bytes([number << 3 | 2, len(value)]) + value

    for version in (b"policy/v1", b"policy/v1beta1"):
        kind: bytes = field(1, version) + field(2, b"Eviction")
        body: bytes = b"k8s\0" + field(1, kind) + field(2, field(1, field(1, b"web")))
        status, text = send("POST", CORE + "/pods/web/eviction?dryRun=All", body)
        assert status == 201, (version, status, text)


def controller_revisions() -> None:
    apps: str = "/apis/apps/v1/namespaces/default"
    labels: Object = {"app": "idle"}
    pod: Object = {"nodeSelector": {"absent": "label"}, "containers": [CONTAINER]}
    template: Object = {"spec": pod, "metadata": {"labels": labels}}
    spec: Object = {"selector": {"matchLabels": labels}, "template": template}
    create(apps + "/daemonsets", "idle", spec=spec)
    revisions: str = apps + "/controllerrevisions"
    own: str = revisions + "?labelSelector=app%3Didle"
    name: str = until("the first revision", lambda: names(own))[0]
    first: Object = call("PATCH", f"{revisions}/{name}", {"metadata": {"labels": {"seen": "yes"}}})
    assert json.dumps(first["data"]) == json.dumps(first["data"], sort_keys=True), first
    # A later revision with the same data takes the place of the first.
    metadata: Object = {key: first["metadata"][key] for key in ("labels", "ownerReferences")}
    metadata["name"] = "idle-copy"
    call("POST", revisions, {"metadata": metadata, "data": first["data"], "revision": 2})
    call("DELETE", f"{revisions}/{name}")
    changed: Object = {"template": {"spec": {"terminationGracePeriodSeconds": 1}}}
    call("PATCH", apps + "/daemonsets/idle", {"spec": changed})
    until(
        "the new template has revision 3",
        lambda: sorted(each["revision"] for each in call("GET", own)["items"]) == [2, 3],
    )
    call("DELETE", apps + "/daemonsets/idle")
    until("the revisions go with their owner", lambda: not names(own))


def preemption_and_namespace_conditions() -> None:
    namespace: str = "/api/v1/namespaces/crowded"
    create("/api/v1/namespaces", "crowded")
    create("/apis/scheduling.k8s.io/v1/priorityclasses", "urgent", value=1000)
    create(namespace + "/configmaps", "settings")
    until("its account", lambda: names(namespace + "/serviceaccounts"))
    # The node has three.
    container: Object = CONTAINER | {"resources": {"limits": {"example.com/dongle": "3"}}}
    spec: Object = {"terminationGracePeriodSeconds": 0, "containers": [container]}
    metadata: Object = {"name": "low", "finalizers": ["example.com/hold"]}
    call("POST", namespace + "/pods", {"metadata": metadata, "spec": spec})
    low: str = namespace + "/pods/low"
    until("the pod runs", lambda: call("GET", low)["status"]["phase"] == "Running")
    create(namespace + "/pods", "high", spec=spec | {"priorityClassName": "urgent"})
    until("the pod has ended", lambda: call("GET", low)["status"]["phase"] == "Failed")
    assert conditions(low)["DisruptionTarget"]["reason"] == "PreemptionByScheduler"

    call("DELETE", namespace)
    until(
        "the namespace names the finalizer",
        lambda: "example.com/hold" in str(conditions(namespace).get("NamespaceFinalizersRemaining")),
    )
    assert "pods" in conditions(namespace)["NamespaceContentRemaining"]["message"]
    assert "settings" in names(namespace + "/configmaps")
    call("PATCH", low, {"metadata": {"finalizers": None}})
    until("the namespace is gone", lambda: send("GET", namespace)[0] == 404)


custom_resources()
local_api_services()
selectors_and_proxy()
evictions_in_protobuf()
controller_revisions()
preemption_and_namespace_conditions()
