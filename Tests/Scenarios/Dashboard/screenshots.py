"""screenshots.py FILE: the guide's picture. screenshots.py DIRECTORY/: every view, light, dark and narrow."""

import re
import sys

from browser import ROOT, TENANT, Dashboard, chromium, expect, opened, shows, visit
from serving import Load, Served, apply, get, k, patch, runtime, thing

target = sys.argv[1]


def shoot(name):
    if not target.endswith("/"):
        return
    for variant, scheme, width in ("dark", "dark", 1280), ("narrow", "light", 390), ("light", "light", 1280):
        page.emulate_media(color_scheme=scheme)
        page.set_viewport_size({"width": width, "height": 800})
        page.evaluate("scrollTo(0, 0)")
        page.screenshot(path=f"{target}{name}-{variant}.png", full_page=name != "restore")
        assert page.evaluate("document.documentElement.scrollWidth") <= width, f"{name} is too wide for {width} pixels"


k("apply", "-f", ROOT + "/manifests/quickstart/1-web.yaml")
k("create", "deployment", "worker", "--image", "example.invalid/worker:2", "--replicas", "2")
k("create", "configmap", "settings", "--from-literal=colour=red", "--from-literal=retries=3")
apply(runtime("sklearn"), *[
    thing("Model", f"churn-{number}", {
        "modelName": "churn", "version": str(number), "format": {"name": "sklearn"}, "uri": "data:," + text,
        "aliases": [alias], "metrics": {"auc": f"0.9{number}"},
        "lineage": {"parents": ["churn-1"][:number - 1], "datasets": [f"customers-q{number}"], "commit": f"4f2a9c{number}"}})
    for number, text, alias in ((1, "one", "champion"), (2, "fragile", "challenger"))])
steps = [{"percent": 10, "minSeconds": 14}, {"percent": 30, "minSeconds": 600}, {"percent": 60, "minRequests": 500}]
model = Served("churn", rollout={"steps": steps}).ready()

with Dashboard() as dashboard, chromium() as browser:
    with opened(browser, dashboard) as page:
        visit(page, "model?in=default&name=churn")
        with Load(model, 3, 0.1):
            page.wait_for_timeout(12_000)
            model.change(2)
            expect(page.locator("[aria-current=step]")).to_contain_text("30%")
            page.wait_for_timeout(10_000)
            while model.ask(path="/break") != (500, "2"):
                pass
            shows(page, "AnalysisFailed")
            page.wait_for_timeout(8_000)
            if not target.endswith("/"):
                page.set_viewport_size({"width": 1280, "height": 880})
                page.screenshot(path=target)
                sys.exit()
            page.get_by_role("button", name="Send").click()
            shows(page, "HTTP 200")
            shoot("model")
        before = get("configmap", "settings")["metadata"]["resourceVersion"]
        patch("configmap/settings", {"data": {"colour": "blue"}})
        change = get("configmap", "settings")["metadata"]["resourceVersion"] + "/configmaps/default/settings"
        pod = get("pods", "-l", "app=worker")["items"][0]["metadata"]["name"]
        web = get("pods", "-l", "app=web")["items"][0]["metadata"]["name"]
        for name, view, text in [
            ("overview", "overview", re.compile("problem.*cores")), ("workloads", "workloads", "ReplicaSet"), ("objects", "objects", "Restarts"),
            ("object", f"object?kind=pods&in=default&name={pod}", "apiVersion"), ("events", f"object?kind=pods&in=default&name={pod}&tab=events", "Message"),
            ("logs", f"object?kind=pods&in=default&name={web}&tab=logs", "Following"), ("models", "models", "champion"),
            ("moment", f"moment?ns=default&at=r{before}&change=configmaps/default/settings", "colour: red"),
            ("compare", f"compare?ns=default&kind=configmaps&from=r{before}", "colour: blue"), ("history", "history?ns=default&change=" + change, "colour: red"),
        ]:
            visit(page, view)
            shows(page, text)
            shoot(name)
        page.get_by_role("button", name="Restore as before").click()
        expect(page.get_by_role("dialog")).to_contain_text("1 to change")
        shoot("restore")
    with Dashboard(TENANT) as own, opened(browser, own) as page:
        shows(page, "All is well")
        shoot("tenant")
        visit(page, "workloads?ns=default")
        shows(page, "You may not read this")
        own.crash()
        shoot("forbidden")
