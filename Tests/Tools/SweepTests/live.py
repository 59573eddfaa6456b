"""Sends the sweep to a server on loopback. Usage: live.py PORT CA TOKEN (objects FILE | requests SOURCES)"""

import collections
import glob
import http.client
import json
import os
import re
import ssl
import sys
import urllib.parse

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../../Scenarios/Harness")
from harness import PATIENCE, Failure, until

PORT, CA, TOKEN, PART, ARGUMENT = sys.argv[1:]
# Each warning is a header.
http.client._MAXHEADERS = 10_000
TLS = ssl.create_default_context(cafile=CA)
MERGE = {"Content-Type": "application/merge-patch+json"}
TABLE = {"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io"}
# So many later objects are written before one is deleted, so that the controllers see it.
WINDOW = 10
VALUES = [
    "", "0", "-1", "2147483648", "9999999999", "9223372036854775807", "-9223372036854775808", "1e999", "NaN",
    "999999999h999999999h", "9999-12-31T23:59:59Z", "0000-01-01T00:00:00Z", "r9223372036854775807", "9" * 5000,
    "a," * 2000,
]  # fmt: skip


def connect(timeout=PATIENCE):
    return http.client.HTTPSConnection("127.0.0.1", int(PORT), context=TLS, timeout=timeout)


def send(connection, method, path, body=None, headers=None):
    fields = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json", **(headers or {})}
    connection.request(method, path, None if body is None else json.dumps(body), fields)
    return connection.getresponse()


SHARED = connect()


def call(method, path, body=None, headers=None):
    response = send(SHARED, method, path, body, headers)
    text = response.read()
    if response.status == 500:
        raise Failure(f"{method} {path}: {text[:500]}")
    return response.status, text


def namespace(name):
    call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
    # A controller that is asked for 2^31 replicas makes them until something stops it.
    quota = {"metadata": {"name": "bound"}, "spec": {"hard": {"pods": "30", "persistentvolumeclaims": "30"}}}
    call("POST", f"/api/v1/namespaces/{name}/resourcequotas", quota)


def as_new(given, number):
    """Without what the pure part's cluster gave it."""
    metadata, spec = given["metadata"], given.get("spec", {})
    for field in "uid", "resourceVersion", "ownerReferences", "finalizers":
        metadata.pop(field, None)
    if number is not None:
        metadata["name"] += f"-{number}"
    if given["kind"] == "Pod":
        metadata["namespace"] = "pods"
    if given["kind"] == "Job":
        spec.pop("selector", None)
        spec["template"].get("metadata", {}).pop("labels", None)
    if given["kind"] == "Service":
        spec.pop("clusterIP", None)
        spec.pop("clusterIPs", None)
        for port in spec.get("ports", []):
            if port.get("nodePort") == 30080:
                del port["nodePort"]
    return given


def write(case, number):
    """Returns the object's path if it was stored."""
    given = as_new(case["object"], None if case["stays"] else number)
    place = given["metadata"].get("namespace")
    path = ("/api/" if given["apiVersion"] == "v1" else "/apis/") + given["apiVersion"]
    path += (f"/namespaces/{place}/" if place else "/") + case["resource"]
    # A webhook or a FlowSchema can stop a cluster by design.
    status, _ = call("POST", path + ("" if place else "?dryRun=All"), given)
    if status != 201 or not place:
        return None
    path += "/" + given["metadata"]["name"]
    if case["hasStatus"] and " status" in case["description"]:
        call("PATCH", path + "/status", {"status": given.get("status")}, MERGE)
    call("GET", path, headers=TABLE)
    return path


def objects():
    for name in "a", "pods":
        namespace(name)
    until("KServe's kinds", lambda: call("GET", "/apis/serving.kserve.io/v1beta1")[0] == 200)
    recent, count = collections.deque(), 0
    with open(ARGUMENT) as lines:
        for number, case in enumerate(map(json.loads, lines)):
            try:
                if (path := write(case, number)) and not case["stays"]:
                    recent.append((path, case["description"]))
                    count += 1
                if len(recent) > WINDOW:
                    call("DELETE", recent.popleft()[0] + "?gracePeriodSeconds=0")
            except Exception as error:
                error.add_note("\n".join([text for _, text in recent] + [case["description"]]))
                raise
    print(f"{count} objects were stored")
    namespace("after")
    template = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "c:1"}]}}
    spec = {"selector": {"matchLabels": {"a": "b"}}, "template": template}
    call("POST", "/apis/apps/v1/namespaces/after/deployments", {"metadata": {"name": "d"}, "spec": spec})
    until("a new Deployment's pod", lambda: json.loads(call("GET", "/api/v1/namespaces/after/pods")[1])["items"])


def names(pattern):
    """What the server's sources read, so that a new parameter or header is swept too."""
    found = set()
    for path in glob.glob(ARGUMENT + "/**/*.swift", recursive=True):
        with open(path) as source:
            found.update(re.findall(pattern, source.read()))
    return sorted(found)


def requests():
    pods = "/api/v1/namespaces/default/pods"
    targets = [
        ("GET", pods + "?"), ("GET", pods + "?watch=true&"), ("GET", pods + "/p?"), ("GET", pods + "/p/log?"),
        ("DELETE", pods + "/p?dryRun=All&"), ("PATCH", pods + "/p?dryRun=All&"),
    ]  # fmt: skip
    parameters = names(r'(?:query\[|\bnumber\(|\bflag\(|\bcount\()"(\w+)"') + ["resourceVersion", "timeout"]
    headers = names(r'\bheaders?(?:\(|\[)"([A-Za-z-]+)"') + ["content-length", "range"]
    if "limit" not in parameters:
        raise Failure(f"the sources' parameters were not found: {parameters}")
    count = 0
    for method, path in targets:
        for value in VALUES:
            cases = [(f"{name}={urllib.parse.quote(value)}", {}) for name in parameters if name not in path]
            for query, fields in cases + [("", {name: value}) for name in headers]:
                connection = connect(timeout=1 if "content-length" in fields else PATIENCE)
                try:
                    body = {} if method == "PATCH" else None
                    send(connection, method, path + query, body, {**(MERGE if body == {} else {}), **fields})
                except (OSError, http.client.HTTPException):
                    pass  # It may be closed for what it sent, or wait for a body that it announced.
                connection.close()
                count += 1
                try:
                    call("GET", "/livez")
                except Exception as error:
                    error.add_note(f"after {method} {(path + query)[:200]} {str(fields)[:200]}")
                    raise
    print(f"{count} requests were sent")


{"objects": objects, "requests": requests}[PART]()
