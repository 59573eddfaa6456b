"""The dashboard as its users see it. An argument selects the cases whose names contain it."""

import base64
import http.client
import itertools
import json
import os
import re
import subprocess
import sys
import time

from browser import HERE, PAGE, TENANT, Dashboard, chromium, confirm, expect, is_accessible, opened, shows, visit
from serving import PATIENCE, ROOT, SCRATCH, Load, Served, apply, at, get, k, patch, runtime, same, thing, until

MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>"


def host_pod(script, **container):
    return {"terminationGracePeriodSeconds": 1, "containers": [{"name": "main", "image": "host", "command": ["sh", "-c", script], **container}]}


def deployment(name, pod):
    labels = {"app": name}
    return thing("Deployment", name, {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}, "apps/v1")


def the_reason_of_an_unready_pod_is_found(page):
    visit(page, "overview")
    expect(page.locator(".problems")).to_contain_text(re.compile("(Outage|At risk) configmap/lacking in default: [^`]*does not exist"))
    expect(page.get_by_role("region", name="Store members")).to_contain_text(re.compile("leader.*0 entries"))
    expect(page.get_by_role("progressbar", name="memory of node-1")).to_be_visible()
    shows(page, re.compile(r"Last snapshot\d+[sm].* ago"))
    is_accessible(page)
    page.get_by_role("link", name="Workloads", exact=True).press("Enter")
    expect(page.get_by_role("searchbox")).to_be_visible()
    page.keyboard.press("/")
    page.keyboard.type("needy")
    expect(page.locator(".tree > li")).to_have_count(1)
    pod = page.locator(".tree li li li")
    expect(pod).to_contain_text(re.compile("Pod.*lacking"))
    is_accessible(page)
    page.reload()
    expect(page.get_by_role("searchbox")).to_have_value("needy")
    pod.get_by_role("link").first.press("Enter")
    expect(page.get_by_role("region", name="YAML")).to_contain_text("kind: Pod")
    page.get_by_role("link", name="Events").click()
    expect(page.get_by_role("region", name="Events")).to_contain_text("lacking")
    k("create", "configmap", "lacking", "--from-literal=a=b")
    expect(page.locator(".facts .badge")).to_have_text("Ready")


def a_stuck_rollout_opens_its_path_with_the_log_and_the_change(page):
    apply(deployment("shop", host_pod('[ -z "$MODE" ] || { echo "unknown mode"; exit 2; }; exec sleep 9999')))
    patch("deployment/shop", {"spec": {"minReadySeconds": 2}})
    k("expose", "deployment", "shop", "--port=8080")
    k("rollout", "status", "deployment/shop")
    k("set", "env", "deployment/shop", "MODE=odd")
    visit(page, "workloads?q=shop")
    row = page.locator(".tree > li > .row")
    expect(row.locator(".badge.bad")).to_contain_text("ready")
    row.get_by_role("link", name="keeps exiting with code 2").click()
    expect(page.get_by_role("list", name="Path")).to_have_text(re.compile("Serviceshop.*Deploymentshop"))
    expect(page.locator(".path .broken")).to_contain_text("CrashLoop")
    expect(page.get_by_role("region", name="Last log lines")).to_have_text("unknown mode")
    expect(page.get_by_role("region", name="Changed fields")).to_contain_text("odd")
    shows(page, re.compile("kubernetes-admin.*keelson restore deployment/shop"))
    is_accessible(page)
    visit(page, "object?kind=deployments.apps&in=default&name=shop")
    expect(page.get_by_role("region", name="Its pods")).to_contain_text("shop-")
    expect(page.get_by_role("region", name="Its changes")).to_contain_text("kubernetes-admin")
    expect(page.get_by_role("region", name="Timeline of problems")).to_contain_text(re.compile("AtRisk.*code 2"))
    is_accessible(page)
    confirm(page, "Undo", "keelson restore deployment/shop -n default --to r", "Plan: ")
    shows(page, "All is well")
    k("delete", "service/shop", "deployment/shop")


def a_workload_is_scaled_and_restarted_and_a_node_shows_its_disk(page):
    apply(deployment("sized", host_pod("exec sleep 9999")))
    visit(page, "object?kind=deployments.apps&in=default&name=sized")
    page.get_by_label("Replicas").fill("2")
    confirm(page, "Scale", "keelson scale deployments.apps/sized -n default --replicas 2")
    confirm(page, "Restart", "keelson rollout restart deployments.apps/sized -n default")
    sized = get("deployment", "sized")["spec"]
    same((sized["replicas"], list(sized["template"]["metadata"]["annotations"])), (2, ["kubectl.kubernetes.io/restartedAt"]))
    visit(page, "object?kind=nodes&name=node-1")
    expect(page.get_by_role("region", name="Disks")).to_contain_text(re.compile("The node's directory.* free of "))
    expect(page.get_by_role("region", name="Its pods")).to_contain_text("sized")
    is_accessible(page)
    k("delete", "deployment", "sized")


def a_deleted_configmap_is_found_compared_and_restored(page):
    k("create", "configmap", "settings", "--from-literal=colour=red")
    patch("configmap/settings", {"data": {"colour": "blue"}}, "--field-manager=painter")
    visit(page, "history?ns=default&kind=configmaps")
    page.get_by_role("link", name=re.compile("changed.*settings.*by kubernetes-admin with painter.*data.colour")).click()
    expect(page.locator("del")).to_have_text("-   colour: red")
    expect(page.locator("ins")).to_have_text("+   colour: blue")
    k("delete", "configmap", "settings")
    page.get_by_role("link", name=re.compile("deleted.*settings")).click()
    expect(page.locator("del", has_text="colour: blue")).to_be_visible()
    is_accessible(page)
    page.get_by_role("button", name="Restore as before").click()
    expect(page.get_by_role("dialog")).to_contain_text("would create configmaps default/settings")
    is_accessible(page)
    page.get_by_role("button", name="Cancel").click()
    same(k("get", "configmap", "settings", "--ignore-not-found"), "")
    confirm(page, "Restore as before", "keelson history configmaps/settings -n default --restore r", "Plan: 1 to create")
    same(get("configmap", "settings")["data"], {"colour": "blue"})


def the_readmes_set_shows_its_commit_drift_and_history(page):
    with open(ROOT + "/README.md") as readme:
        script = re.search(r"The cluster follows.*?```sh\n(.*?)```", readme.read(), re.DOTALL)[1]
    # A reader takes a few seconds between the commands.
    write, edit, show = script.splitlines()
    wait = f"keelson wait --timeout={PATIENCE}s configmap/greeting --for="
    lines = ['keelson() { "$KEELSON" "$@"; }', write, wait + "create", edit, wait + "jsonpath={.data.text}=hello", show]
    subprocess.run(["bash", "-ec", "\n".join(lines)], check=True)
    visit(page, "sync")
    expect(page.get_by_role("region", name="Drift of manifests")).to_contain_text(re.compile('Corrected.*greeting.*"hello" → "edited"kubernetes-admin'))
    expect(page.get_by_role("region", name="History of manifests")).to_contain_text(re.compile("[0-9a-f]{8}Ready"))
    page.get_by_role("link", name="Show the objects of manifests").click()
    expect(page.get_by_role("region", name="Objects of manifests")).to_contain_text("ConfigMapdefaultgreeting")
    is_accessible(page)
    page.get_by_role("link", name="Compare").first.click()
    shows(page, "greeting")


def a_secret_is_hidden_until_asked_for(page):
    encoded = base64.b64encode(b"hunter2").decode()
    apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "password"}, "data": {"word": encoded}})
    revision = get("secret", "password")["metadata"]["resourceVersion"]
    for view in "object?kind=secrets&in=default&name=password", f"history?change={revision}/secrets/default/password":
        visit(page, view)
        expect(page.locator("main .diff" if "history" in view else "main .code")).to_contain_text("(hidden)")
        assert encoded not in page.content()
        page.get_by_role("button", name="Show values").click()
        shows(page, encoded)


def markup_stays_text_and_logs_and_responses_stream(page):
    alerts = []
    page.on("dialog", lambda dialog: alerts.append(dialog.message) or dialog.dismiss())
    apply({"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": {"name": MARKUP.split("<script")[0], "annotations": {"a": MARKUP}}})
    until(lambda: apply({"apiVersion": "example.org/v1", "kind": "Boat", "metadata": {"name": "dinghy"}, "spec": {"motto": MARKUP}}))

    def is_text(text=MARKUP):
        shows(page, text)
        same(page.locator("main img, main script").count(), 0)

    visit(page, "objects?kind=boats.example.org")
    expect(page.get_by_role("columnheader", name="Motto")).to_be_visible()
    is_text()
    is_accessible(page)
    page.get_by_label("Kind").select_option("roles.rbac.authorization.k8s.io")
    page.get_by_role("link", name="<img").click()
    is_text()
    page.get_by_role("link", name="Its history").click()
    page.get_by_role("link", name=re.compile("created.*<img")).click()
    is_text()

    visit(page, "object?kind=pods&in=default&name=talker&tab=logs")
    expect(page.locator("#log")).to_contain_text(MARKUP)
    open(SCRATCH + "/talk", "w").close()
    expect(page.locator("#log")).to_contain_text("later")
    is_text()
    is_accessible(page)

    visit(page, "model?in=default&name=chat")
    page.get_by_label("Body").fill(SCRATCH + "/finish")
    page.get_by_role("button", name="Send").click()
    expect(page.locator(".completion")).to_have_text(MARKUP)
    open(SCRATCH + "/finish", "w").close()
    expect(page.locator(".completion")).to_have_text(MARKUP + " the end")
    is_text("HTTP 200 from chat")
    same(alerts, [])


def tokens_are_plotted_once_a_gateway_reports_them(page):
    chat = get("modeldeployment", "chat")
    revision = chat["status"]["latestCreatedRevision"]
    owner = {"apiVersion": chat["apiVersion"], "kind": chat["kind"], "name": "chat", "uid": chat["metadata"]["uid"]}
    visit(page, "model?in=default&name=chat")
    counter = itertools.count(1)

    def is_plotted():
        count = next(counter)
        report = {"revisions": {revision: {"requests": count}}, "usage": {"revisions": {revision: {"counts": [count, 0, 500 * count, 0]}}}}
        apply(thing("Lease", "chat-elsewhere", {}, "coordination.k8s.io/v1", ownerReferences=[owner],
                    labels={"models.keelson.dev/deployment": "chat"}, annotations={"models.keelson.dev/report": json.dumps(report)}))
        page.wait_for_timeout(2_000)  # The page's sampling period.
        return page.get_by_role("img", name=re.compile(r"^Tokens: \S+ [1-9]")).count()

    until(is_plotted)


def a_bad_canary_is_seen_to_be_rolled_back(page):
    visit(page, "models")
    expect(page.get_by_role("region", name="Versions")).to_contain_text("iris:3")
    is_accessible(page)
    page.get_by_role("link", name="iris", exact=True).click()
    with Load(iris.ready(), 1, 0.1):
        expect(page.get_by_role("img", name=re.compile(r"^Requests: \S+ [0.]*[1-9]"))).to_be_visible()
        iris.change(2, canaryTrafficPercent=50)
        expect(page.locator("[aria-current=step]")).to_contain_text("50%")
        expect(page.get_by_role("region", name="Evidence")).to_contain_text(re.compile("Requests[1-9]"))
        # From now on the canary fails, whichever revision this request reaches first.
        until(lambda: iris.ask(path="/break") == (500, "2"), 0.1)
        expect(page.locator(".steps .failed")).to_contain_text("50%")
    expect(page.locator("p.reason")).to_contain_text("AnalysisFailed")
    expect(page.get_by_role("region", name="Revisions")).to_contain_text(re.compile("iris:2Rolled back.*iris:1Promoted100%"))
    # The load has ended, and a page that is opened now still shows it.
    page.reload()
    shown = page.get_by_role("img", name=re.compile(r"^Requests: ")).locator("path[class*=series]")
    expect(shown.last).to_have_attribute("d", re.compile(r" (?!114\.0)\d+\.\dh0"))
    is_accessible(page)
    confirm(page, "Undo", "keelson rollout undo modeldeployments.models.keelson.dev/iris -n default")
    same(get(iris.what)["spec"]["model"]["version"], "1")


def a_rollout_is_aborted_and_promoted(page):
    visit(page, "model?in=default&name=iris")
    iris.change(3, canaryTrafficPercent=10)
    iris.reaches("rollout.phase", "Paused")
    confirm(page, "Abort", "keelson rollout abort")
    expect(page.locator("p.reason")).to_contain_text("RolloutAborted")
    k("rollout", "restart", iris.what)
    iris.reaches("rollout.phase", "Paused")
    confirm(page, "Promote", "keelson rollout promote")
    until(lambda: same(iris.status("latestReadyRevision"), iris.status("latestCreatedRevision")))


def a_tenant_sees_and_restores_only_their_namespace(_):
    k("create", "configmap", "foreign", "--from-literal=a=b")
    k("create", "configmap", "own", "--from-literal=size=small", TENANT)
    before = "r" + get("configmap", "own", TENANT)["metadata"]["resourceVersion"]
    patch("configmap/own", {"data": {"size": "large"}}, TENANT)
    with Dashboard(TENANT) as own, opened(browser, own) as page:
        shows(page, re.compile("All is well.*Members, nodes and backups are hidden"))
        for view in "history", f"moment?at={before}", "objects?kind=configmaps", "compare?from=" + before:
            visit(page, view)
            expect(page.locator("main").get_by_text("own", exact=True).first).to_be_visible()
            assert "foreign" not in page.inner_text("main")
        expect(page.locator("ins")).to_have_text("+   size: large")
        is_accessible(page)
        confirm(page, "Restore this namespace", f"keelson history -n team --restore {before} {TENANT}", '.data.size: "large" -> "small"')
        same(at(get("configmap", "own", TENANT), "data.size"), "small")
        for view in "history?ns=default", "history?ns=*", f"moment?ns=default&at={before}", "objects?ns=default&kind=configmaps", "workloads?ns=*", "models?ns=default":
            visit(page, "nowhere")
            shows(page, "No such page")
            visit(page, view)
            shows(page, "You may not read this")


def read_only_offers_no_change_and_a_lost_server_is_told(_):
    with Dashboard("--read-only") as own, opened(browser, own) as page:
        visit(page, "model?in=default&name=iris")
        shows(page, "Versions and lineage")
        same(page.locator("main button").count(), 0)
        visit(page, "moment?ns=default&change=configmaps/default/kube-root-ca.crt")
        expect(page.get_by_role("region", name="YAML")).to_be_visible()
        same(page.locator("main button").count(), 0)
        is_accessible(page)
        same(call(own, "POST", "/run", {"action": "restore", "namespace": "default", "at": "1s"})[0], 403)
        same(call(own, "POST", "/request", {"namespace": "default", "service": "chat", "method": "GET", "path": "/"})[0], 403)
        visit(page, "objects?kind=configmaps")
        shows(page, "kube-root-ca.crt")
        own.crash()
        expect(page.locator(".banner")).to_contain_text("Run keelson dashboard again")


def call(server, method, path, body=None, **headers):
    connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=PATIENCE)
    connection.request(method, path, body and json.dumps(body), {"Authorization": "Bearer " + server.token, **headers})
    response = connection.getresponse()
    return response.status, response.read(), response.headers


def other_sites_and_users_are_refused(_):
    pods = "/cluster/api/v1/namespaces/default/pods"
    same(call(dashboard, "GET", pods)[0], 200)
    for status, headers in (401, {"Authorization": ""}), (401, {"Authorization": "Bearer " + "0" * 64}), (403, {"Host": f"example.org:{dashboard.port}"}), \
            (403, {"Origin": "http://127.0.0.1:1"}), (403, {"Origin": "null"}):
        same(call(dashboard, "GET", pods, **headers)[0], status)
        same(call(dashboard, "POST", "/run", {"action": "status"}, **headers)[0], status)
    for path in pods + "/talker/exec?command=id", pods + "/talker/proxy/", pods + "/talker%2Fexec", "/cluster/keelson/v1/history/../tokens", "/cluster/keelson/v1/tokens":
        same(call(dashboard, "GET", path)[0], 403)
    same(call(dashboard, "DELETE", pods)[0], 404)
    same(call(dashboard, "POST", "/run", {"action": "undo", "resource": "--server=x", "name": "a"})[0], 400)
    same(call(dashboard, "POST", "/run", {"action": "x" * (2 << 20)})[0], 413)
    for name in os.listdir(PAGE):
        status, body, headers = call(dashboard, "GET", "/" + name, Authorization="")
        assert status == 200 and body, f"{name} is not in CDashboardPage.c"
        assert "default-src 'none'" in headers["Content-Security-Policy"] and "unsafe" not in headers["Content-Security-Policy"]


def watches_resume_after_a_restart_of_the_cluster(page):
    visit(page, "objects?kind=configmaps")
    shows(page, "kube-root-ca.crt")
    k("down")
    expect(page.locator(".banner")).to_contain_text("Live updates are lost")
    until(lambda: k("up", "--runtime", "process"))
    k("create", "configmap", "afterwards")
    shows(page, "afterwards")
    expect(page.locator(".banner")).to_have_count(0)


columns = [{"name": "Motto", "type": "string", "jsonPath": ".spec.motto"}]
schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
apply(
    runtime("stub"), runtime("chat", command=["/usr/bin/python3", "-u", HERE + "/streamer.py"]),
    deployment("needy", host_pod("sleep 3600", envFrom=[{"configMapRef": {"name": "lacking"}}])),
    thing("Pod", "talker", host_pod(f"echo '{MARKUP}'; until [ -e {SCRATCH}/talk ]; do sleep 0.3; done; echo later; sleep 3600"), "v1"),
    thing("CustomResourceDefinition", "boats.example.org", {
        "group": "example.org", "scope": "Namespaced", "names": {"kind": "Boat", "plural": "boats"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema, "additionalPrinterColumns": columns}]}, "apiextensions.k8s.io/v1"))
iris = Served("iris", "one", "fragile", "three")
Served("chat", "data:;base64," + base64.b64encode(MARKUP.encode()).decode(), format="chat")
until(lambda: k("get", "boats"))

CASES = [
    other_sites_and_users_are_refused, the_reason_of_an_unready_pod_is_found, a_stuck_rollout_opens_its_path_with_the_log_and_the_change,
    a_workload_is_scaled_and_restarted_and_a_node_shows_its_disk, a_deleted_configmap_is_found_compared_and_restored, the_readmes_set_shows_its_commit_drift_and_history,
    a_secret_is_hidden_until_asked_for, markup_stays_text_and_logs_and_responses_stream, tokens_are_plotted_once_a_gateway_reports_them,
    a_bad_canary_is_seen_to_be_rolled_back, a_rollout_is_aborted_and_promoted, a_tenant_sees_and_restores_only_their_namespace,
    read_only_offers_no_change_and_a_lost_server_is_told, watches_resume_after_a_restart_of_the_cluster,
]
words = [word for word in sys.argv[1:] if not word.startswith("-")] or [""]
with Dashboard() as dashboard, chromium() as browser, opened(browser, dashboard) as main:
    for case in [case for case in CASES if any(word in case.__name__ for word in words)]:
        start = time.monotonic()
        case(main)
        print(f"{case.__name__}: {time.monotonic() - start:.0f} s", flush=True)
