"""recording.py LOCATION: the dashboard on a recording in which `painter` has changed shop/settings."""

import sys

from browser import Dashboard, chromium, opened, shows, visit

with Dashboard("--from", sys.argv[1]) as dashboard, chromium() as browser, opened(browser, dashboard) as page:
    shows(page, "keelson restore --from")
    visit(page, "workloads?ns=keelson-recorder")
    shows(page, "recorder")
    visit(page, "history?ns=shop")
    shows(page, "painter")
