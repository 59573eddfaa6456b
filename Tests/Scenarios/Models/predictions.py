"""predictions.py [LIBRARY[-RELEASE[-FORM]]...]: serves each model of releases.py with one command, and compares 200 answers
with those that its library gave in training. None may differ, and at least 95 % of the models must be served."""

import concurrent.futures
import json
import math
import random
import shlex
import sys
import time
import traceback

import releases
from serving import SCRATCH, attempt, k, same


def agree(ours, theirs):
    if isinstance(theirs, dict):
        return ours.keys() == theirs.keys() and all(agree(ours[name], theirs[name]) for name in theirs)
    if isinstance(theirs, list):
        return len(ours) == len(theirs) and all(map(agree, ours, theirs))
    # The last digit of a float32 depends on the order of a sum.
    return math.isclose(ours, theirs, rel_tol=1e-6, abs_tol=1e-6) if isinstance(theirs, float) else ours == theirs


def call(name, body, *flags):
    return json.loads(k("model", "call", name, "-d", "@-", *flags, given=json.dumps(body)))


def compare(name, path):
    note = json.loads(path.read_text())
    rows = [dict(random.sample(list(row.items()), len(row))) if isinstance(row, dict) else row for row in note["rows"]]
    if note.get("embeds"):
        found = {"predictions": [item["embedding"] for item in call(name, {"model": name, "input": rows}, "--path", "/v1/embeddings")["data"]]}
    else:
        found = call(name, {"instances": rows, "probabilities": True} if note["probabilities"] else rows)
    for field in ("predictions", "probabilities")[:1 + bool(note["probabilities"])]:
        same(len(found[field]), 200)
        wrong = [pair for pair in zip(found[field], note[field]) if not agree(*pair)]
        assert not wrong, f"{len(wrong)} {field} differ; served and trained: {wrong[:3]}"


def source(path):
    return str(path.with_suffix("") / json.loads(path.read_text())["source"])


def serve(name, path):
    """Returns whether it is served."""
    note = json.loads(path.read_text())
    command = ["model", "serve", source(path), "--name", name, "--timeout=15m"]
    if note.get("needs_example") or "remedy" in note:
        with open(f"{SCRATCH}/{name}.json", "w") as file:
            json.dump(note["rows"][:2], file)
        command += ["--example", file.name]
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
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        results = list(pool.map(outcome, releases.trained(sys.argv[1:]).items()))
    print(f"{results.count('right')} of {len(results)} models answer as in training; {results.count('refused')} are refused with the remedy")
    sys.exit("FAILED" in results or results.count("right") < 0.95 * len(results))
