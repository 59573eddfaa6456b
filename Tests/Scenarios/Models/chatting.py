"""What the scenarios of the LLM gateway share."""

import contextlib
import http.client
import json
import re
import subprocess

from serving import HERE, KEELSON, PATIENCE, runtime


def llm_runtime():
    made = runtime("llm", command=["/usr/bin/python3", "-u", HERE + "/llm_stand_in.py"])
    made["spec"]["protocolVersions"] = ["openai"]
    return made


def new_key(name, *flags):
    return subprocess.run([KEELSON, "create", "apikey", name, *flags], check=True, text=True, capture_output=True).stdout.strip()


def send(address, method, path, body=None, key=None, headers={}):
    """Gives the status, the body and the headers."""
    with contextlib.closing(http.client.HTTPConnection(address, timeout=PATIENCE)) as connection:
        connection.request(method, path, body, {**({"Authorization": "Bearer " + key} if key else {}), **headers})
        response = connection.getresponse()
        return response.status, response.read().decode(), response.headers


def chat(address, model, key=None, headers={}, **members):
    body = json.dumps({"model": model, "messages": [{"role": "user", "content": "Hello"}], **members})
    return send(address, "POST", "/v1/chat/completions", body, key, {"Content-Type": "application/json", **headers})


def metric(address, name, *labels):
    """The sum of this node's samples that have these labels."""
    lines = re.findall(rf"^keelson_model_{name}(\{{.*\}}) (\S+)$", send(address, "GET", "/-/metrics")[1], re.M)
    return sum(float(value) for found, value in lines if all(label in found for label in labels))
