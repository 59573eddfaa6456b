"""Records kube-apiserver's errors for the cases of schemas.yaml in schemas.json.

Usage: record.py URL TOKEN CA_FILE
"""
import json
import pathlib
import ssl
import sys
import time
import urllib.error
import urllib.request

import yaml

URL, TOKEN, CA_FILE = sys.argv[1:]
HERE = pathlib.Path(__file__).parent
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
ANYTHING = {"x-kubernetes-preserve-unknown-fields": True}


def errors(method, path, body):
    content_type = "application/json-patch+json" if method == "PATCH" else "application/json"
    request = urllib.request.Request(
        URL + path, json.dumps(body).encode(), method=method,
        headers={"Authorization": "Bearer " + TOKEN, "Content-Type": content_type})
    try:
        urllib.request.urlopen(request, context=ssl.create_default_context(cafile=CA_FILE))
        return []
    except urllib.error.HTTPError as error:
        causes = json.load(error)["details"]["causes"]
        return sorted({cause.get("field", "") + ": " + cause["message"] for cause in causes})


def versions(schema):
    root = {"type": "object", "properties": {"spec": schema}}
    return [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": root}}]


def replace(path, value):
    return [{"op": "replace", "path": path, "value": value}]


def widget(case, spec):
    return {"apiVersion": case["group"] + "/v1", "kind": "Widget", "metadata": {"name": "a"},
            "spec": spec}


cases = yaml.safe_load((HERE / "schemas.yaml").read_text())
for index, case in enumerate(cases):
    case["group"] = f"g{index}.t{int(time.time())}.example.com"
    case["path"] = f"/apis/{case['group']}/v1/widgets"
    case["schemaErrors"] = errors("POST", CRDS, {
        "metadata": {"name": "widgets." + case["group"]},
        "spec": {"group": case["group"], "scope": "Cluster",
                 "names": {"plural": "widgets", "kind": "Widget"},
                 "versions": versions(ANYTHING if "old" in case else case["schema"])}})
time.sleep(6)
for case in cases:
    if "old" in case:
        assert not errors("POST", case["path"], widget(case, case["old"]))
        assert not errors("PATCH", f"{CRDS}/widgets.{case['group']}",
                          replace("/spec/versions", versions(case["schema"])))
time.sleep(3)
for case in cases:
    case["errors"] = [
        errors("PATCH", case["path"] + "/a?dryRun=All", replace("/spec", value)) if "old" in case
        else errors("POST", case["path"] + "?dryRun=All", widget(case, value))
        for value in case.get("values", [])]
    del case["group"], case["path"]
(HERE / "schemas.json").write_text("[\n" + ",\n".join(map(json.dumps, cases)) + "\n]\n")
