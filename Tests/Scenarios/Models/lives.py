"""Seeded lives of a deployment, under a client of each contract that it has had. No client is told of a change, and each gets
scikit-learn's own answers, or the step is refused."""

import functools
import json
import random
import re
import sys

from package_index import Index
from predictions import python
from serving import SCRATCH, attempt, get, k, patch, run, same, until, write

FIRST = int(sys.argv.pop()) if sys.argv[-1].isdigit() else 1
COLUMNS = ["rooms", "area", "age", "floor", "noise"]
ROWS = [{name: round(random.Random(f"{name}{number}").gauss(0, 1), 3) for name in COLUMNS} for number in range(12)]
TRAIN = """import json, sys, joblib, numpy, pandas
from sklearn import linear_model
columns, classes, seed, rows, file = json.loads(sys.argv[1])
data, rows = pandas.DataFrame(numpy.random.RandomState(seed).randn(200, len(columns)), columns=columns), pandas.DataFrame(rows)[columns]
model = linear_model.LogisticRegression().fit(data, numpy.array(classes)[1 * (data @ [len(name) ** 2 - ord(name[1]) % 30 for name in columns] > 0)])
joblib.dump(model, file)
rows.assign(expected=model.predict(rows)).to_csv(file + ".csv", index=False)
json.dump([model.predict(rows).tolist(), model.predict_proba(rows).tolist()], open(file + ".json", "w"))
"""
STEPS = ["retrain", "reorder", "add", "state", "drop", "classes", "old file", "undo"]


class Life:
    def __init__(self, seed):
        self.name, self.random = f"life-{seed}", random.Random(seed)
        self.files, self.by_version = [], {}
        # By the columns that a client sends and whether it names them, whether its last request was answered.
        self.clients = {}

    def train(self, columns, classes=("cheap", "dear")):
        file = f"{SCRATCH}/{self.name}-{len(self.files)}.joblib"
        python("pandas,scikit-learn==1.9.1", "-c", TRAIN, json.dumps([columns, classes, len(self.files), ROWS, file]))
        self.files.append((file, columns))
        return self.files[-1]

    @property
    def status(self):
        return get("modeldeployment", self.name)["status"]

    @property
    def serving(self):
        return self.by_version[self.status["servingModel"]]

    def serve(self, version, *flags):
        before = self.by_version and self.status["latestReadyRevision"]
        code, text = attempt("model", "serve", version[0], "--name", self.name, "--example", version[0] + ".csv", *flags)
        if code == 0:
            self.by_version[self.status["servingModel"]] = version
        else:
            assert re.search("breaks the .*contract|check 1 .* missing column", text), text
            same(self.status["latestReadyRevision"], before)
        return code == 0

    def undo(self):
        """After a refusal, the first undo only returns the spec to the revision that serves."""
        before = self.status["latestReadyRevision"]
        for _ in range(2):
            if self.status["latestReadyRevision"] == before:
                k("rollout", "undo", "modeldeployment/" + self.name)
                k("rollout", "status", "modeldeployment/" + self.name)
        assert self.status["latestReadyRevision"] != before

    def step(self, kind):
        """Returns whether it went ahead."""
        columns, contract = self.serving[1], [spec["name"] for spec in self.status["contract"]["inputs"]]
        shuffled, unknown = self.random.sample(columns, len(columns)), [name for name in COLUMNS if name not in contract][:1]
        if kind == "undo":
            if len(self.by_version) > 1:
                self.undo()
            return len(self.by_version) > 1
        if kind == "old file":
            return self.serve(self.random.choice([file for file in self.by_version.values() if file != self.serving] or self.files[:1]))
        if kind == "classes":
            return not same(self.serve(self.train(shuffled, ("cheap", "luxury"))), False)
        if kind == "add":
            return same(self.serve(self.train(unknown + shuffled)), not unknown) and not unknown
        if kind == "state":
            stated = {"inputs": [{"name": name, "type": "number"} for name in contract + unknown]}
            return same(self.serve(self.train(unknown + shuffled), "--contract", write(self.name + ".json", json.dumps(stated))), True)
        return same(self.serve(self.train({"retrain": columns, "reorder": columns[::-1], "drop": shuffled[1:] or shuffled}[kind])), True)

    def check_clients(self, may_need_more):
        """Only a stated contract or an undo may leave a client behind, and only one that lacks a column which the model needs."""
        inputs, (file, columns), version = self.status["contract"]["inputs"], self.serving, self.status["servingModel"].split(":")[1]
        for client in ((tuple(spec["name"] for spec in inputs), False), (tuple(spec["name"] for spec in inputs if not spec.get("optional")), True)):
            self.clients.setdefault(client, True)
        with open(file + ".json") as note:
            labels, probabilities = json.load(note)
        for (names, is_named), has_worked in self.clients.items():
            rows = [{name: row[name] for name in names} if is_named else [row[name] for name in names] for row in ROWS]
            ask = functools.partial(attempt, "model", "call", self.name, "--revision", "stable", "-d", json.dumps({"instances": rows, "probabilities": True}))
            # A gateway hears of the new revision a moment after the controller does.
            code, text = until(lambda: (found := ask()) and (f'"model_version":"{version}"' in found[1] or "status 400" in found[1] and not set(columns) <= set(names)) and found)
            self.clients[names, is_named] = code == 0
            if code:
                assert may_need_more or not has_worked, (names, text)
                continue
            found = json.loads(text)
            same((found["predictions"], found["classes"]), (labels, ["cheap", "dear"]))
            assert max(abs(one[1] - other[1]) for one, other in zip(found["probabilities"], probabilities)) < 1e-9, (names, text)

    def live(self, rounds):
        same(self.serve(self.train(COLUMNS[:3])), True)
        patch("modeldeployment/" + self.name, {"spec": {"rollout": {"verifySeconds": 0}}})
        self.check_clients(False)
        for kind in [kind for _ in range(rounds) for kind in self.random.sample(STEPS, len(STEPS))]:
            went_ahead = self.step(kind)
            print(self.name, kind, self.serving[1] if went_ahead else "refused", flush=True)
            self.check_clients(kind in ("state", "undo"))
        k("delete", "modeldeployment", self.name)


def life(seed):
    def case():
        Life(seed).live(2)

    case.__name__ = f"life_{seed}"
    return case


k("create", "secret", "generic", "python-index", "--from-literal=UV_INDEX_URL=" + Index("192.0.2.2").url)
run([life(seed) for seed in range(FIRST, FIRST + 3)], width=3)
