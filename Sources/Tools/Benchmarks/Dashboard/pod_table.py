"""How soon the table of many pods is usable, beside `keelson get pods -A`, and whether memory grows while they change."""

import argparse
import concurrent.futures
import http.client
import itertools
import json
import os
import ssl
import statistics
import threading
import time

from browser import Dashboard, chromium, opened, visit
from serving import PATIENCE, SCRATCH, k

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--pods", type=int, default=10_000)
parser.add_argument("--seconds", type=int, default=600, help="of changes")
parser.add_argument("--rate", type=int, default=50, help="changes a second")
parser.add_argument("--from-disk", action="store_true")
options = parser.parse_args()

PODS = "/api/v1/namespaces/team/pods"
tls = ssl.create_default_context(cafile=os.environ["DATA"] + "/pki/ca.crt")
tls.load_cert_chain(SCRATCH + "/team.crt", SCRATCH + "/team.key")
own = threading.local()


def call(method, path, body=None):
    own.connection = getattr(own, "connection", None) or http.client.HTTPSConnection("127.0.0.1", 6443, context=tls, timeout=PATIENCE)
    own.connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"})
    response = own.connection.getresponse()
    text = response.read()
    assert response.status < 300, text


def create(number):
    # No scheduler has that name, so the pods cost the node nothing.
    spec = {"schedulerName": "none", "containers": [{"name": "main", "image": "example.invalid/web:1"}]}
    call("POST", PODS, {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"pod-{number:06}", "labels": {"app": "web"}}, "spec": spec})


def change(ends):
    """Replaces the oldest pod and relabels another, so that the first page changes all the time."""
    for number in itertools.count():
        if ends.wait(3 / options.rate):
            return
        call("DELETE", f"{PODS}/pod-{number:06}")
        create(options.pods + number)
        call("PATCH", f"{PODS}/pod-{number + 50:06}", {"metadata": {"labels": {"turn": str(number)}}})


def seconds(work):
    start = time.monotonic()
    work()
    return time.monotonic() - start


def load_table():
    """The milliseconds from the click until the first rows, and until all can be searched."""
    visit(page, "nowhere")
    page.get_by_text("No such page").wait_for()
    return page.evaluate("""(count) => new Promise((resolve) => {
        const start = performance.now();
        let first;
        new MutationObserver((_, observer) => {
            first = first || (document.querySelector("tbody tr") && performance.now() - start);
            if (document.getElementById("count")?.textContent !== count) return;
            observer.disconnect();
            requestAnimationFrame(() => resolve([first, performance.now() - start]));
        }).observe(document.body, {subtree: true, childList: true, characterData: true});
        location.hash = "#/objects?ns=*&kind=pods";
    })""", f"{options.pods:,} objects")


def memory():
    tools.send("HeapProfiler.collectGarbage")
    resident = int(open(f"/proc/{dashboard.pid}/statm").read().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    return tools.send("Runtime.getHeapUsage")["usedSize"] / 2**20, tools.send("Memory.getDOMCounters")["nodes"], resident / 2**20


with concurrent.futures.ThreadPoolExecutor(8) as pool:
    list(pool.map(create, range(options.pods)))
with Dashboard() as dashboard, chromium() as browser, opened(browser, dashboard) as page, concurrent.futures.ThreadPoolExecutor(1) as pool:
    # The overview's `keelson status` must not compete.
    page.locator(".verdict").wait_for()
    rounds = [(*load_table(), 1000 * seconds(lambda: k("get", "pods", "-A"))) for _ in range(5)]
    first, whole, command = map(statistics.median, zip(*rounds))
    print(f"{options.pods} pods: keelson get pods -A {command:.0f} ms; first rows {first:.0f} ms; all searchable {whole:.0f} ms ({whole / command:.2f} times)")
    tools, ends = page.context.new_cdp_session(page), threading.Event()
    changes = pool.submit(change, ends)
    try:
        readings = []
        for part in range(1, 11):
            page.wait_for_timeout(options.seconds * 100)
            readings.append(memory())
            print(f"after {part * options.seconds // 10} s: JavaScript heap %.1f MiB, %d DOM nodes, keelson dashboard %.1f MiB" % readings[-1], flush=True)
    finally:
        ends.set()
    changes.result()
    assert "pod-000000" not in page.inner_text("tbody"), "the table has not followed the changes"
    # The count of DOM nodes alternates between two levels, so single readings cannot be compared.
    assert all(max(series[-4:]) <= 1.2 * max(series[:4]) for series in zip(*readings)), "memory has grown"
