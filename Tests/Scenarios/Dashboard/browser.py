"""What the dashboard's scenarios share: `keelson dashboard`, and a headless Chromium on it."""

import contextlib
import os
import re
import sys

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../../../.build/tools/playwright")
sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Models")
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect, sync_playwright
from serving import KEELSON, PATIENCE, ROOT, SCRATCH, harness, same

HERE = os.path.dirname(os.path.abspath(__file__))
PAGE = ROOT + "/Sources/Dashboard/CDashboardPage/Page"
TENANT = f"--kubeconfig={SCRATCH}/team.kubeconfig"
expect.set_options(timeout=PATIENCE * 1000)


class Dashboard(harness.Process):
    def __init__(self, *flags):
        super().__init__([KEELSON, "dashboard", *flags], SCRATCH + "/dashboard.log")
        found = self.until("its URL", lambda: re.search(r"(http://127\.0\.0\.1:(\d+))/#token=(\w{64})\n", self.log()))
        self.url, self.origin, self.port, self.token = found[0].strip(), found[1], int(found[2]), found[3]


@contextlib.contextmanager
def chromium():
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=["--disable-gpu"], timeout=PATIENCE * 1000)
        yield browser
        browser.close()


@contextlib.contextmanager
def opened(browser, dashboard):
    """The dashboard's first page. An exception of its script, a CSP violation or a request elsewhere fails the block.

    With --from-disk the page's files come from the source tree, so that a change needs no build.
    """
    context = browser.new_context(viewport={"width": 1280, "height": 800}, locale="en-GB")
    context.set_default_timeout(PATIENCE * 1000)
    page, faults = context.new_page(), []
    page.on("pageerror", lambda error: faults.append(error.stack))
    page.on("console", lambda message: re.search("Content.Security|Trusted", message.text) and faults.append(message.text))
    page.on("request", lambda request: request.url.startswith(dashboard.origin + "/") or faults.append(request.url))
    if "--from-disk" in sys.argv:
        page.route(re.compile(r":\d+/(\w+\.(js|css|svg))?$"), lambda route: route.fulfill(
            path=f"{PAGE}/{route.request.url.split('/')[-1] or 'index.html'}"))
    try:
        page.goto(dashboard.url)
        expect(page.get_by_role("heading", name="Overview")).to_be_visible()
        yield page
        assert not faults
    except Exception as error:
        error.add_note(f"{faults}\n{page.url}\n{page.inner_text('body')[-2500:]}")
        raise
    finally:
        context.close()


def visit(page, view):
    page.goto(page.url.split("#")[0] + "#/" + view)


def shows(page, text):
    expect(page.locator("main")).to_contain_text(text)


def confirm(page, button, command, preview=None):
    page.get_by_role("button", name=button).click()
    dialog = page.get_by_role("dialog")
    expect(dialog.locator(".command")).to_contain_text(command)
    if preview:
        expect(dialog).to_contain_text(preview)
    dialog.get_by_role("button", name="Confirm").click()
    expect(dialog.get_by_role("status")).to_have_text(re.compile("Done|failed|unknown"))
    same(dialog.get_by_role("status").inner_text(), "Done")
    page.keyboard.press("Escape")


def is_accessible(page):
    for scheme in "dark", "light":
        page.emulate_media(color_scheme=scheme)
        options = {"resultTypes": ["violations"], **({"runOnly": ["color-contrast"]} if scheme == "dark" else {})}
        found = Axe().run(page, options=options).response["violations"]
        serious = [(one["id"], one["nodes"][0]["html"], one["nodes"][0]["failureSummary"]) for one in found if one["impact"] in ("serious", "critical")]
        assert not serious, f"axe, {scheme}: {serious}"
