"""Records the responses of a new kube-apiserver to the requests of admission.yaml in admission.json.

Usage: record.py URL TOKEN CA_FILE
The server must run with --allow-privileged --disable-admission-plugins=ServiceAccount.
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
steps = []
for method, path, body in yaml.safe_load((HERE / "admission.yaml").read_text()):
    content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
    request = urllib.request.Request(
        URL + path, body and json.dumps(body).encode(), method=method,
        headers={"Authorization": "Bearer " + TOKEN, "Content-Type": content_type})
    try:
        response = urllib.request.urlopen(request, context=ssl.create_default_context(cafile=CA_FILE))
    except urllib.error.HTTPError as error:
        response = error
    result = json.load(response)
    fields = {
        "Status": ["message", "reason"],
        "Pod": ["metadata.annotations", "spec.priority", "spec.priorityClassName", "spec.preemptionPolicy"],
        "ResourceQuota": ["status"] if method == "GET" else [],
    }.get(result["kind"], [])
    values = {}
    for field in fields:
        values[field] = result
        for name in field.split("."):
            values[field] = values[field].get(name)
    steps.append({"method": method, "path": path, "body": body, "status": response.status,
                  "warnings": response.headers.get_all("Warning") or [], "values": values})
    # Its admission plugins learn of changes by watches, and reload policies once a second.
    time.sleep(1.5 if response.status < 300 and "admission" in path else 0.2)
(HERE / "admission.json").write_text("[\n" + ",\n".join(map(json.dumps, steps)) + "\n]\n")
