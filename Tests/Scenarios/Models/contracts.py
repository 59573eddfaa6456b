"""A Python model's contract in a cluster: stock clients through the gateway, new versions, and scored files.
EXAMPLES in the environment is the number of generated tables for each model."""

import concurrent.futures
import csv
import io
import json
import os
import re
import subprocess

import images
import releases
from package_index import Index
from predictions import call
from serving import HERE, IS_STOCK, SCRATCH, attempt, fails, get, k, patch, run, same, until, volume, write

CLIENTS = releases.TOOLS / "stock-clients/bin"
TYPES = ["zip=string", "note=string", "count=integer", "price=number", "member=boolean", "at=datetime:Europe/Berlin"]
REPORTER = """import json, pandas
def predict(rows: %s):
    records = rows if isinstance(rows, list) else rows.to_dict("records")
    return [json.dumps({name: None if pandas.isna(value) else [type(value).__name__, str(value)] for name, value in row.items()}) for row in records]
"""


def client(*words):
    subprocess.run([CLIENTS / "python", *words], check=True, cwd=SCRATCH)


def check_properties(name, annotation):
    k("model", "serve", write(name + "/predict.py", REPORTER % annotation), "--name", name, *("--type=" + flag for flag in TYPES if name.startswith("typed")))
    address = get("service", name)["spec"]["clusterIP"]
    for maker in ("kserve", "triton"):
        client(HERE + "/properties.py", address + ":80", address + ":8081", name, os.environ.get("EXAMPLES", "25"), maker)
    k("delete", "modeldeployment", name)


def each_client_delivers_its_values():
    check_properties("typed-frame", "pandas.DataFrame")
    check_properties("untyped-list", "list")


def the_other_containers_get_them_too():
    check_properties("typed-list", "list")
    check_properties("untyped-frame", "pandas.DataFrame")


def a_version_is_adapted_or_refused():
    def version(weights, example):
        source = write("price/predict.py", f"import numpy\ndef predict(rows: numpy.ndarray): return rows @ {weights}\n")
        return "model", "serve", source, "--name", "price", "--example", write("price.csv", example)

    def order():
        return [column["name"] for column in get("modeldeployment", "price")["status"]["contract"]["inputs"]]

    k(*version([10, 2], "rooms,area\n1,30"))
    patch("modeldeployment/price", {"spec": {"rollout": {"verifySeconds": 0}}})
    fails("The tolerance is 0.001%", *version([2, 10.5], "area,rooms\n30,1"), "--max-changed", "0")
    patch("modeldeployment/price", {"spec": {"rollout": {"tolerancePercent": 0.9}}})
    until(lambda: same(get("modeldeployment", "price")["status"]["servingModel"], "price:2"))
    until(lambda: same((call("price", [[2, 50]])["predictions"], order()), ([121], ["rooms", "area"])))
    assert "  contract:" in k("model", "export", "price", "--save", SCRATCH + "/price.model")
    wider = version([1, 2, 10], "age,area,rooms\n5,30,1")
    fails("needs the input 'age'", *wider)
    k(*wider, "--contract", write("contract.yaml", "inputs: [{name: rooms, type: number}, {name: area, type: number}, {name: age, type: number}]"))
    same(call("price", [[2, 50, 7]])["predictions"], [127])
    k("rollout", "undo", "modeldeployment/price")
    k("rollout", "status", "modeldeployment/price")
    until(lambda: same((call("price", [[2, 50], [2, 50, 7]])["predictions"], order()), ([121, 121], ["rooms", "area", "age"])))
    fails("more than the limit of 10%", *version([10, 2], "rooms,area\n1,30"), "--max-changed", "10", "--tolerance", "0.1")
    k("rollout", "undo", "modeldeployment/price")
    k("rollout", "status", "modeldeployment/price")
    assert "It runs on Python" in k("logs", "modeldeployment/price")


def a_slow_start_shows_its_steps():
    source = write("late/predict.py", "import time\ntime.sleep(70)\ndef predict(rows): return rows\n")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        serving, seen = pool.submit(k, "model", "serve", source, "--name", "late"), ""
        while not concurrent.futures.wait([serving], 2).done:
            seen += attempt("status")[1]
    assert "Starting: loading the model" in serving.result(), serving.result()
    assert re.search("late +starting", seen) and re.search("late.*is starting", seen) and not re.search("late.*probe", seen), seen


def a_file_is_scored_beside_its_ids():
    rows = [{"id": f'{number:05}\n"é",', "zip": str(96810 + number % 5), "size": number / 2} for number in range(30_000)]
    expected = [{"id": row["id"], "prediction": row["size"] + (row["zip"] == "96813")} for row in rows]
    text = io.StringIO()
    csv.writer(text).writerows([rows[0], *(row.values() for row in rows)])
    files = [write("rows.jsonl", "\n".join(map(json.dumps, rows))), write("rows.csv", text.getvalue().encode()), write("wide.csv", text.getvalue().encode("utf-16")), SCRATCH + "/rows.parquet"]
    client("-c", "from pyarrow import json, parquet; rows = json.read_json('rows.jsonl'); parquet.write_table(rows, 'rows.parquet', row_group_size=7000)\n"
                 "parquet.write_table(rows.drop_columns('id')[:3], 'example.parquet')")
    source = write("fee/predict.py", "def predict(rows): return [row['size'] + (row['zip'] == '96813') for row in rows]\n")
    k("model", "serve", source, "--name", "fee", "--example", SCRATCH + "/example.parquet")
    score = ["model", "call", "fee", "--file"]
    for file in files:
        k(*score, file, "--output", SCRATCH + "/answers.csv")
        with open(SCRATCH + "/answers.csv", newline="") as answers:
            assert [{**row, "prediction": float(row["prediction"])} for row in csv.DictReader(answers)] == expected, file
    assert '{"zip":"96813","prediction":2.5}\n' in k(*score, "-", "--keep", "zip", given=json.dumps(rows[3]))
    fails("column 'size' of row 30002 must be a number", *score, write("bad.csv", (text.getvalue() + "\ny,1,inf\nx,1,big").encode()), "--output", SCRATCH + "/failed.csv")
    assert not [name for name in os.listdir(SCRATCH) if name.startswith("failed")]
    fails("has no rows", *score, write("empty.csv", "id,zip,size\n"))
    fails("as Parquet", *score, write("cut.parquet", "PAR1"))


def a_worker_that_runs_out_of_memory_says_so():
    source = write("greedy/predict.py", "def predict(rows): return [len(b'x' * (row << 20)) for row in rows]\n")
    k("model", "serve", source, "--name", "greedy", "--memory", "400Mi")
    fails("because it ran out of memory", "model", "call", "greedy", "-d", "[900]")
    until(lambda: "ran out of memory" in attempt("status")[1], 2)
    until(lambda: same(call("greedy", [1])["predictions"], [1 << 20]))


if os.environ["RUNTIME"] != "process":
    k("image", "import", "--data-dir", os.environ["DATA"], images.write_python(SCRATCH + "/python.tar", k("model", "runtimes").split()))
for number in range(20 * IS_STOCK):
    volume(f"contracts-{number}")
# The CLI reads Parquet with this Python's pyarrow.
os.environ["PATH"] = f"{CLIENTS}:{os.environ['PATH']}"
k("create", "secret", "generic", "python-index", "--from-literal=UV_INDEX_URL=" + Index("192.0.2.2").url)
run([each_client_delivers_its_values, a_version_is_adapted_or_refused, a_file_is_scored_beside_its_ids,
     the_other_containers_get_them_too, a_worker_that_runs_out_of_memory_says_so, a_slow_start_shows_its_steps])
