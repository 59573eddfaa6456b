"""What the judge and the balancer make of real traffic."""

import concurrent.futures
import contextlib
import http.client
import json

from serving import PATIENCE, Load, Served, apply, get, k, run, runtime, same, until


def many(count, work):
    with concurrent.futures.ThreadPoolExecutor(count) as pool:
        return list(pool.map(lambda _: work(), range(count)))


def ask(model, **headers):
    with contextlib.closing(model.connection()) as connection:
        connection.request("POST", "/", b"x", {name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        return response.read().decode(), response.headers["x-keelson-revision"]


def a_version_that_never_answers_or_refuses_everything_is_rolled_back():
    model = Served("mute", "one", "stall", "picky", rollout={"verifySeconds": 3600}).ready()

    def impatient():
        with contextlib.closing(http.client.HTTPConnection(model.address, timeout=3)) as connection:
            with contextlib.suppress(TimeoutError):
                model.ask(over=connection)

    for version in (2, 3):
        model.change(version)
        until(lambda: many(4, impatient) and model.status("rollout.phase") == "RolledBack")
        assert "replayed" in model.failure(), model.failure()
        until(lambda: model.ask() == (200, "1"))


def bad_input_leaves_a_sound_version_in_place():
    model = Served("sound", "one", "two", rollout={"verifySeconds": 1}).ready()
    model.change(2)
    until(lambda: model.status("fallback.revision") and len(model.pods()) == 1)
    same({model.ask(path="/nonsense")[0] for _ in range(15)}, {500})
    until(lambda: model.ask() == (200, "2"))
    until(lambda: len(model.pods()) == 1)
    same((model.settled().failure(), model.ask()), ("", (200, "2")))


def health_checks_pass_no_step_and_a_scrape_wakes_nothing():
    model = Served("idle", "one", "broken", rollout={"steps": [{"percent": 50}]}).ready()
    same(model.ask(), (200, "1"))
    model.change(2)
    model.reaches("rollout.phase", "Progressing")
    for path in ["/", "/v2/health/ready"] * 60:
        model.ask("GET", path)
    until(lambda: model.ask() and model.status("rollout.phase") == "RolledBack", 0.05)
    assert "Promoted" not in k("rollout", "history", model.what).splitlines()[-1]
    model.change(1, minReplicas=0, scaleDownDelaySeconds=1)
    until(lambda: not model.pods())
    same(model.ask("GET", "/metrics")[0], 503)
    same(model.pods(), [])


def checks_decide_before_any_traffic():
    checks = [{"path": "/"}, {"path": "/infer", "body": "{}", "contains": "3"}]
    model = Served("checked", "one", "two", "three", rollout={"verifySeconds": 1}).ready()
    with Load(model, 2) as load:
        model.change(2, rollout={"checks": checks, "verifySeconds": 1})
        model.rolled_back()
    same(set(load.answers), {(200, "1")})
    assert 'check 2 (POST /infer) failed: expected a body that contains "3", got "2"' in model.failure()
    model.change(3)
    same(model.settled().ask(), (200, "3"))


def headers_choose_a_revision_and_responses_name_it():
    model = Served("steered", "one", "two", rollout={"sessionHeader": "X-User"}).ready()
    model.change(2, canaryTrafficPercent=50)
    until(lambda: ask(model, x_keelson_revision="canary") == ("2", model.status("rollout.revision")))
    same({ask(model, x_keelson_revision="stable")[0] for _ in range(10)}, {"1"})
    sessions = [{ask(model, x_user=str(user))[0] for _ in range(4)} for user in range(30)]
    assert all(len(seen) == 1 for seen in sessions) and set().union(*sessions) == {"1", "2"}, sessions
    targets = json.loads(model.ask("GET", "/-/replicas")[1])
    same({entry["targets"][0] for entry in targets}, {pod["status"]["podIP"] + ":8080" for pod in model.pods()})
    metrics = model.ask("GET", "/-/metrics")[1]
    assert 'code="200"' in metrics and f'node="{model.pods()[0]["spec"]["nodeName"]}"' in metrics, metrics


def a_failing_replica_is_ejected_and_busy_ones_get_no_more_than_their_limit():
    model = Served("pair", "fragile", replicas=2, containerConcurrency=2).ready()
    until(lambda: len(json.loads(model.ask("GET", "/-/replicas")[1])) == 2)
    same(set(many(12, lambda: model.ask(path="/sleep/0.5"))), {(200, "1")})
    assert max(int(model.ask(path="/peak")[1]) for _ in range(4)) <= 2
    model.ask(path="/break")
    assert sum(model.ask()[0] == 500 for _ in range(60)) <= 10


def a_name_with_a_dot_is_served_and_its_alias_moves_back():
    env = [{"name": "WHO", "value": "{{.Name}}:{{.Version}}"}]
    model = Served("qwen2.5", "one", "two", source={"aliases": ["champion"]}, env=env, rollout={"verifySeconds": 1})
    same(model.ready().ask("GET", "/env/WHO"), (200, "qwen2.5:1"))
    assert model.status("url").startswith("http://qwen2-5-")
    until(lambda: "keelson set alias model/qwen2.5-1 champion" in json.dumps(get("model/qwen2.5-1")["status"]))
    k("set", "alias", "model/qwen2.5-1", "champion")
    same([get("model", name)["spec"].get("aliases", []) for name in ("qwen2.5-1", "qwen2.5-2")], [["champion"], []])
    until(lambda: "AliasShadowed" not in json.dumps(get("model/qwen2.5-1")["status"]))


def a_refused_write_shows_in_the_status():
    k("create", "namespace", "full")
    space = {"namespace": "full"}
    stub = runtime("stub")
    stub["metadata"].update(space)
    apply(stub, {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "q", **space},
                 "spec": {"hard": {"services": "0"}}})
    until(lambda: get("-n", "full", "resourcequota/q").get("status", {}).get("hard"))
    k("create", "modeldeployment", "m", "-n", "full", "--uri", "data:,one", "--format", "stub")
    until(lambda: "exceeded quota" in json.dumps(get("-n", "full", "mdep/m").get("status")))
    until(lambda: "WriteRefused" in k("get", "events", "-n", "full"))
    k("delete", "-n", "full", "resourcequota/q")
    k("wait", "-n", "full", "--for=condition=Ready", "mdep/m", f"--timeout={PATIENCE:.0f}s")
    assert "WriteRefused" not in json.dumps(get("-n", "full", "mdep/m")["status"])


apply(runtime("stub"))
run([
    a_version_that_never_answers_or_refuses_everything_is_rolled_back, bad_input_leaves_a_sound_version_in_place,
    health_checks_pass_no_step_and_a_scrape_wakes_nothing, checks_decide_before_any_traffic,
    headers_choose_a_revision_and_responses_name_it, a_name_with_a_dot_is_served_and_its_alias_moves_back,
    a_failing_replica_is_ejected_and_busy_ones_get_no_more_than_their_limit, a_refused_write_shows_in_the_status,
])
