"""Speaks the WebSocket protocols of exec, logs and watches about the pod `web`, through kubectl proxy."""

import base64
import json
import os
import sys

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../../../.build/tools/python")
import websocket

POD = "ws://127.0.0.1:8001/api/v1/namespaces/default/pods/web/"
SCRIPT = "read+line%3Becho+got+$line%3Bexit+3"


def messages(path, protocol, first=None):
    socket = websocket.create_connection(POD + path, subprotocols=[protocol] if protocol else None)
    if first:
        socket.send(first, websocket.ABNF.OPCODE_TEXT if "base64" in protocol else 2)
    while (frame := socket.recv_data())[0] != websocket.ABNF.OPCODE_CLOSE:
        assert (frame[0] == websocket.ABNF.OPCODE_TEXT) == ("base64" in protocol), frame
        yield frame[1]


for name in ["", "channel.k8s.io", "base64.channel.k8s.io", "v4.base64.channel.k8s.io"]:
    coded = "base64" in name
    heard = {1: b"", 3: b""}
    for message in messages(
        f"exec?command=sh&command=-c&command={SCRIPT}&stdin=1&stdout=1", name,
        b"0" + base64.b64encode(b"it\n") if coded else b"\0it\n",
    ):
        heard[message[0] % 48] += base64.b64decode(message[1:]) if coded else message[1:]
    assert heard[1] == b"got it\n", (name, heard)
    status = json.loads(heard[3])["message"] if name.startswith("v4") else heard[3].decode()
    assert status == "command terminated with exit code 3", (name, heard)

assert b"".join(messages("log", "binary.k8s.io")) == b"greeting\n"
assert b"".join(map(base64.b64decode, messages("log", "base64.binary.k8s.io"))) == b"greeting\n"
try:
    list(messages("log?previous=true", "binary.k8s.io"))
    raise AssertionError("a log that does not exist was served")
except websocket.WebSocketBadStatusException as refusal:
    assert refusal.status_code == 400, refusal

# Java's fabric8 watches this way. Each event is one text message.
watch = websocket.create_connection(POD.removesuffix("/web/") + "?watch=true&timeoutSeconds=1&fieldSelector=metadata.name%3Dweb")
kind, data = watch.recv_data()
event = json.loads(data)
assert (kind, event["type"], event["object"]["metadata"]["name"]) == (websocket.ABNF.OPCODE_TEXT, "ADDED", "web"), data
while watch.recv_data()[0] != websocket.ABNF.OPCODE_CLOSE:
    pass
