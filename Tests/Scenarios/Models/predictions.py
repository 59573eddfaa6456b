"""predictions.py [LIBRARY[-RELEASE[-FORM]]...]: serves each model of releases.py with one command, and inference_client.py
compares 200 answers with those that its library gave in training. None may differ, and at least 95 % of the models must be served."""

import concurrent.futures
import csv
import io
import json
import os
import shlex
import subprocess
import sys
import time
import traceback

import releases
from serving import HERE, KEELSON, attempt, get, k, write


def call(name, body, *flags):
    return json.loads(k("model", "call", name, "-d", "@-", *flags, given=json.dumps(body)))


def python(packages, *words):
    """Keeps bytecode outside the checkout. Compiling pandas and scikit-learn takes longer than most scripts do."""
    variables = {**os.environ, "PYTHONDONTWRITEBYTECODE": "", "PYTHONPYCACHEPREFIX": os.environ["T"] + "/bytecode"}
    subprocess.run([releases.UV, "run", "--quiet", "--no-project", "--python=/usr/bin/python3", "--no-index", "--find-links", releases.WHEELS,
                    "--with=" + packages, "python", *words], check=True, cwd=HERE, env=variables)


def compare(name, path):
    pod = get("pods", "-l", "models.keelson.dev/revision=" + get("modeldeployment", name)["status"]["latestReadyRevision"])["items"][0]
    command = [KEELSON, "port-forward", "--address=127.0.0.1", pod["metadata"]["name"], ":8080", ":8081"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as tunnel:
        try:
            addresses = [tunnel.stdout.readline().split()[2] for _ in range(2)]
            python("open-inference-grpc,protobuf,numpy", "inference_client.py", *addresses, name, path)
        finally:
            tunnel.kill()


def example(note):
    """As a data scientist saves it: a table as CSV, where dates, digits and gaps lose their types."""
    rows, expected = note["rows"][:40], note["predictions"][:40]
    if not isinstance(rows[0], dict):
        return json.dumps({"instances": rows, "expected": expected})
    text = io.StringIO()
    csv.writer(text).writerows([[*rows[0], "expected"], *([*row.values(), answer] for row, answer in zip(rows, expected))])
    return text.getvalue()


def source(path):
    return str(path.with_suffix("") / json.loads(path.read_text())["source"])


def serve(name, path):
    """Returns whether it is served."""
    note = json.loads(path.read_text())
    # The second worker starts from the schema that the first has recorded, as a later replica does.
    command = ["model", "serve", source(path), "--name", name, "--timeout=15m", "--workers=2"]
    if note.get("needs_example") or "remedy" in note:
        command += ["--example", write(name + ".example", example(note))]
    if "schema" in note:
        command += ["--schema", write(name + ".schema", json.dumps(note["schema"]))]
    code, text = attempt(*command)
    if code != 0 and "remedy" in note and note["remedy"] in text:
        return False
    assert code == 0, text
    printed = shlex.split(text.split("Try it:")[1])
    assert "@request.json" not in printed, text
    k(*printed[1:])
    compare(name, path)
    return True


def outcome(item):
    start = time.monotonic()
    try:
        result = "right" if serve(*item) else "refused"
    except Exception:
        result = "FAILED"
        traceback.print_exc(limit=-1)
    attempt("delete", "modeldeployment", item[0])
    print(f"{result} {item[0]} ({time.monotonic() - start:.0f} s)", flush=True)
    return result


if __name__ == "__main__":
    # The index may have no CPU build of each release. A scenario that has its own Secret keeps it.
    attempt("create", "secret", "generic", "python-index", "--from-literal=TORCH_CPU_INDEX=none")
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        results = list(pool.map(outcome, releases.trained(sys.argv[1:]).items()))
    print(f"{results.count('right')} of {len(results)} models answer as in training; {results.count('refused')} are refused with the remedy")
    sys.exit("FAILED" in results or results.count("right") < 0.95 * len(results))
