"""A site is plotted, breaks, is silenced and is repaired from the dashboard. Each page fits a laptop and a phone."""

import re
import subprocess
import sys

from browser import Dashboard, chromium, confirm, expect, is_accessible, opened, shows, visit
from serving import KEELSON, k, until

SITE = """
{apiVersion: v1, kind: Service, metadata: {name: shop}, spec: {selector: {app: shop}, ports: [{port: 80, targetPort: PORT}]}}
---
{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: shop}, spec: {rules: [{host: shop.test,
 http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}]}}]}}
"""
REQUEST = "curl -fsS -m 5 -o /dev/null -H 'Host: shop.test' http://192.0.2.2/ 2> /dev/null"


def publish(port):
    subprocess.run([KEELSON, "apply", "-f", "-"], input=SITE.replace("PORT", port), text=True, check=True)


def works():
    return subprocess.run(REQUEST, shell=True).returncode == 0


def fits(name):
    for width in 390, 1280:
        page.set_viewport_size({"width": width, "height": 800})
        if sys.argv[1:]:
            page.screenshot(path=f"{sys.argv[1]}/{name}-{width}.png", full_page=name != "undo")
        assert page.evaluate("document.documentElement.scrollWidth") <= width, f"{name} is too wide for {width} pixels"
    is_accessible(page)


k("create", "deployment", "shop", "--image", "localhost/hello:1")
publish("8080")
until(works)
subprocess.Popen(f"while sleep 0.3; do {REQUEST}; done", shell=True)
with Dashboard() as dashboard, chromium() as browser, opened(browser, dashboard) as page:
    visit(page, "hosts")
    shows(page, re.compile("shop.test.*Requests.*Errors.*Mean latency"))
    page.wait_for_timeout(15_000)
    publish("8081")
    expect(page.locator("section.card .badge")).to_have_text("Outage")
    expect(page.get_by_role("list", name="Changes in default")).to_contain_text("service/shop was changed")
    fits("hosts")
    page.locator(".reason a").click()
    expect(page.get_by_role("region", name="Changed fields")).to_contain_text("8081")
    fits("problem")
    confirm(page, "Silence", "keelson problem silence")
    until(lambda: "silenced" in k("get", "problems", "-o", "yaml"))
    page.get_by_role("button", name="Undo").click()
    expect(page.get_by_role("dialog")).to_contain_text("Plan: ")
    fits("undo")
    assert "last-applied" not in page.get_by_role("dialog").inner_text()
    page.keyboard.press("Escape")
    confirm(page, "Undo", "keelson restore")
    until(works)
    for name, view, text in ("node", "object?kind=nodes&name=node-1", " free of "), ("workloads", "workloads", "shop"), ("overview", "overview", "Timeline"):
        visit(page, view)
        shows(page, text)
        fits(name)
