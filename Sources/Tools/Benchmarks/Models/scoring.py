"""Scores a million rows with `model call --file`, beside a script that reads the file and calls the library.
The model is linear, so that nearly all of Keelson's time is overhead. The script writes no answers."""

import os
import pathlib
import re
import subprocess
import time

import releases
from measuring import row
from package_index import Index
from serving import KEELSON, SCRATCH, k

ROUNDS = 3
PREPARE = """
import joblib, numpy, pandas, sklearn.linear_model
rows = pandas.DataFrame(numpy.random.RandomState(0).normal(size=(1_000_000, 8)).round(4), columns=list("abcdefgh"))
joblib.dump(sklearn.linear_model.LinearRegression().fit(rows, rows.a * rows.b), "m.joblib")
rows.insert(0, "id", "customer-" + rows.index.astype(str))
for name, part in ("all", rows), ("quarter", rows[:250_000]):
    part.to_csv(name + ".csv", index=False)
    part.to_json(name + ".jsonl", orient="records", lines=True)
    part.to_parquet(name + ".parquet")
"""
READERS = {"csv": "read_csv('all.csv')", "jsonl": "read_json('all.jsonl', lines=True)", "parquet": "read_parquet('all.parquet')"}


def measure(*command: str) -> tuple[float, float]:
    """Its seconds, and the peak memory in MiB of it or its largest child."""
    start = time.monotonic()
    process = subprocess.Popen(command, cwd=SCRATCH, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    assert status == 0, command
    return time.monotonic() - start, usage.ru_maxrss / 1024


def score(file: str) -> tuple[float, float, float]:
    """Adds the worker's peak memory so far."""
    seconds, memory = measure(KEELSON, "model", "call", "m", "--file", file, "--output", "answers.csv")
    worker = subprocess.check_output(["pgrep", "-f", "keelson_serve.worker"], text=True).strip()
    return seconds, memory, int(re.findall(r"VmHWM:\s*(\d+)", pathlib.Path("/proc", worker, "status").read_text())[0]) / 1024


os.environ["PATH"] = f"{releases.TOOLS}/model-libraries/bin:{os.environ['PATH']}"
os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
measure("python3", "-c", PREPARE)
k("create", "secret", "generic", "python-index", "--from-literal=UV_INDEX_URL=" + Index("127.0.0.1").url)
k("model", "serve", SCRATCH + "/m.joblib")
for form, reader in READERS.items():
    script = f"import joblib, pandas; joblib.load('m.joblib').predict(pandas.{reader}.drop(columns='id'))"
    quarter = score("quarter." + form)
    theirs, ours, command, worker = zip(*[(measure("python3", "-c", script)[0], *score("all." + form)) for _ in range(ROUNDS)])
    row(f"a million rows of {form}; the script (target 3 or less)", ours, theirs, "s")
    row("  the command's memory; with a quarter of the rows", command, quarter[1:2], "MiB")
    row("  the worker's memory; with a quarter of the rows", worker, quarter[2:], "MiB")
