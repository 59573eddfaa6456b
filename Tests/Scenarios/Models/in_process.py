"""Runs the package keelson_serve in the test's own process."""

import json
import pathlib
import sys
import tempfile
import textwrap

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "Sources/Models/CPythonServer"))
from keelson_serve import protocols, user_code
from keelson_serve.messages import Request
from keelson_serve.replica import Replica
from keelson_serve.settings import Identity, Settings
from keelson_serve.verification import Verification


def code(text):
    """Loads the text as a predict.py."""
    with tempfile.TemporaryDirectory() as directory:
        file = pathlib.Path(directory, "predict.py")
        file.write_text("import dataclasses, datetime, numpy, pandas, typing\n" + textwrap.dedent(text))
        return user_code.load(file)


def started(model, example="", types=(), after=None, **fields):
    """`after` is the serving replica, whose contract and answers the controller would pass on."""
    if after:
        fields = {"contract": after.findings().report.get("contract", {}), "baseline": after.baseline({}), **fields}
    settings = Settings(pathlib.Path(), Identity("m", "1", "python"), {"data": example, "types": types} if example else {}, **json.loads(json.dumps(fields)))
    verification = Verification(model, settings)
    verification.run()
    return Replica(verification)


def post(replica, body, content_type="application/json", path="/v2/models/m/infer", query=""):
    content = body if isinstance(body, bytes) else json.dumps(body).encode()
    response = protocols.respond(replica.endpoint, Request(path, content, query, content_type))
    assert response.status == 200, response
    return json.loads(response.body)


def answers(*arguments, **options):
    return post(*arguments, **options)["predictions"]
