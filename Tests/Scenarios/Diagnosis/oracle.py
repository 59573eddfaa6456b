"""Breaks copies of an application, each in one or two ways that a seed chooses.

A real request decides when a copy is down, and when it is repaired. In between, the first finding of
`keelson status` must be the cause, and its undo line must repair the copy.
"""

import argparse
import concurrent.futures
import json
import os
import random
import re
import subprocess
import sys
import time

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
from breakages import ALL
from harness import until
from shop import KEELSON, PASSWORD, SCRATCH, Shop, attempt, encoded

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--seed", type=int, default=1)
parser.add_argument("--count", type=int, default=len(ALL), help="single breakages")
parser.add_argument("--pairs", type=int, default=6, help="copies that are broken twice")
parser.add_argument("--only", default="", help="a pattern for the names of the breakages")
parser.add_argument("--width", type=int, default=8, help="copies at a time")
parser.add_argument("--stock", action="store_true")
options = parser.parse_args()
RECORDING = ["--from", SCRATCH + "/recording", "--encryption-key-file", SCRATCH + "/key"] * options.stock
# A tenant cannot read or change the cluster-scoped objects of these.
CLUSTER_WIDE = "admission|ingress-class"


def eventually(what, condition):
    return until(what, condition, pause=1.5, ignoring=AssertionError)


def status(shop, *flags):
    code, output, errors = attempt("status", "-n", shop.namespace, "-o", "json", *flags)
    if PASSWORD in output or encoded(PASSWORD) in output:
        raise RuntimeError("a Secret's value is printed: " + output)
    assert output, errors
    report = json.loads(output)
    assert code == (1 if report["problems"] else 0), output
    return report


def is_well(shop):
    problems = status(shop, "--brief")["problems"]
    assert not problems, problems
    return True


def first_finding(shop, breakages, user, may_be_repaired):
    report = status(shop, *user, *RECORDING)
    if may_be_repaired and not report["problems"] and shop.serves():
        return None, None
    assert 0 < len(report["problems"]) <= len(breakages), report["problems"] or "All is well"
    named = [one for one in breakages if re.search(one.cause, report["problems"][0])]
    assert named, report["problems"]
    finding = report["findings"][0]
    assert "undo" in finding.get("change", {}) or (named[0].repair and not named[0].is_outage), (finding, report["notChecked"])
    return named[0], finding


def trial(shop, breakages, as_tenant):
    user = ["--as", "tenant"] if as_tenant else []
    for breakage in breakages:
        for step in breakage.steps:
            step(shop)
    if any(one.is_outage for one in breakages):
        until("the outage", lambda: not shop.serves(), pause=0.5)
    change = {}
    while breakages:
        # An undo line that takes back several objects may repair both breakages of a pair.
        breakage, finding = eventually("the cause", lambda: first_finding(shop, breakages, user, change.get("others")))
        if not breakage:
            break
        change = finding.get("change", {})
        print(f"   {breakage.name}: {finding['message']} | {change.get('undo')}", flush=True)
        if "undo" in change:
            assert options.stock or change["user"] == "kubernetes-admin", change
            # With a second breakage, a restore would wait in vain.
            program = f'keelson() {{ [ "$1" != restore ] || set -- "$@" --yes --no-wait; {KEELSON} "$@" {" ".join(user)}; }}; '
            result = subprocess.run(["sh", "-c", program + change["undo"]], capture_output=True, text=True)
            assert result.returncode == 0, result
        if breakage.repair:
            shop.k("delete", breakage.repair, "--wait=false")
        breakages.remove(breakage)
    eventually("the repair", shop.serves)
    # An old pod can hide a configuration that is still wrong.
    shop.k("delete", "pods", "-l", "app=web")
    eventually("the repair with new pods", shop.serves)
    eventually("no finding", lambda: is_well(shop))


def stays_well(shop, *_):
    """No finding at any moment of a rollout, or a scale to zero and back."""
    def is_settled():
        is_well(shop)
        states = [line.split()[1:3] for line in shop.k("get", "pods", "-l", "app=web", "--no-headers").splitlines()]
        return states == [["1/1", "Running"]] * replicas and "successfully" in shop.k("rollout", "status", "deployment/web", "--watch=false")

    shop.patch("deployment/web", {"spec": {"strategy": {"type": "RollingUpdate"}}})
    for replicas, restarts in (2, False), (2, True), (0, False), (1, False):
        shop.k(*(["rollout", "restart"] if restarts else ["scale", f"--replicas={replicas}"]), "deployment/web")
        until("the rollout", is_settled, pause=0.2)


def commands_explain(shop, *_):
    assert re.search(r"ingress.*\n(.*\n)*.*→ service/web(.*\n)*.*→ statefulset.apps/db", shop.k("tree", "ingress/shop", "--as", "tenant"))
    shop.k("set", "image", "deployment/web", "web=localhost/hello:2")
    for command in "rollout status deployment/web --timeout 1s", "status ingress/shop":
        eventually(command, lambda command=command: "cannot pull" in "".join(attempt(*command.split(), "-n", shop.namespace)[1:]))
    assert "All is well" in shop.k("status", "service/db")


def run(number, plan):
    check, breakages, as_tenant = plan
    name = (" + ".join(one.name for one in breakages) or check.__name__) + " as a tenant" * as_tenant
    shop, start = Shop(f"shop-{number}", options.stock, name.startswith("ready-")), time.monotonic()
    try:
        shop.install()
        until("the site", shop.serves, pause=0.5)
        with shop.visited():
            check(shop, list(breakages), as_tenant)
        print(f"ok {name} ({time.monotonic() - start:.0f} s)", flush=True)
        return True
    except (AssertionError, RuntimeError) as error:
        print(f"FAILED {name}: {error}\n{attempt('status', '-n', shop.namespace)[1]}", flush=True)
        return False
    finally:
        attempt("delete", "namespace", shop.namespace, "--wait=false")


source = random.Random(options.seed)
chosen = [one for one in ALL if re.search(options.only, one.name) and not (options.stock and re.match("ingress|tls|policy|service-port|ready", one.name))]
# The two of a pair change different objects, and neither hides the other.
front, back = ([one for one in chosen if re.match(pattern, one.name) and one.name != "web-deleted"] for pattern in ("tls|service-selector", "web|db|config"))
sets = [[one] for one in source.sample(chosen, min(options.count, len(chosen)))]
sets += [[source.choice(front), source.choice(back)] for _ in range(options.pairs)]
plans = [(trial, one, number % 2 == 1 and not re.match(CLUSTER_WIDE, one[0].name)) for number, one in enumerate(sets)]
plans = [(check, [], False) for check in (stays_well, commands_explain) if re.search(options.only, check.__name__)] + plans
with concurrent.futures.ThreadPoolExecutor(options.width) as pool:
    results = list(pool.map(run, range(len(plans)), plans))
print(f"seed {options.seed}: {sum(results)} of {len(results)} passed")
sys.exit(not all(results))
