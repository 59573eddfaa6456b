"""Steering and watching models with the CLI."""

import os
import re
import tarfile

from serving import HERE, SCRATCH, Load, Served, apply, at, attempt, get, k, patch, run, runtime, same, thing, until


def a_rollout_is_promoted_aborted_undone_and_restarted():
    model = Served("steered", "one", "two", "three", rollout={"verifySeconds": 0}).ready()
    model.change(2, canaryTrafficPercent=10)
    assert "is a canary" in k("rollout", "status", model.what)
    k("rollout", "promote", model.what)
    assert "successfully rolled out" in k("rollout", "status", model.what)
    model.change(3, canaryTrafficPercent=50)
    k("rollout", "status", model.what)
    k("rollout", "abort", model.what)
    assert "aborted" in model.rolled_back().failure() and attempt("rollout", "status", model.what)[0] == 1
    until(lambda: re.search(r"steered:1 +0% +Promoted.*steered:2 +100% +Promoted.*steered:3 +0% +RolledBack",
                            k("rollout", "history", model.what), re.S))
    for version in ("2", "1", "2"):
        k("rollout", "undo", model.what)
        model.settled()
        until(lambda: same({model.ask() for _ in range(10)}, {(200, version)}))
    before = {pod["metadata"]["uid"] for pod in model.pods()}
    k("rollout", "restart", model.what)
    model.settled()
    until(lambda: before.isdisjoint(pod["metadata"]["uid"] for pod in model.pods()))


def steps_wait_for_requests_and_promote():
    steps = [{"percent": 10, "minRequests": 5}, {"percent": 50, "minRequests": 5}]
    model = Served("stepped", "one", "two", rollout={"steps": steps, "verifySeconds": 0}).ready()
    model.change(2)
    model.reaches("rollout.percent", 10)
    with Load(model, 2) as load:
        model.settled()
    same((load.failures(), model.ask()), ([], (200, "2")))


def a_shadow_reports_disagreement_and_no_client_sees_it():
    model = Served("shadowed", "one", "two", rollout={"shadow": {"minSeconds": 3600}}).ready()
    with Load(model, 2, 0.1) as load:
        model.change(2)
        until(lambda: re.search(r"p95 .* ([1-9]\d*) of \1 shadowed responses differ", model.status("rollout.message") or ""))
        model.change(rollout={"analysis": {"maxDisagreementPercent": 10}})
        assert "differ" in model.rolled_back().failure()
    same(set(load.answers), {(200, "1")})


def a_slower_version_is_rolled_back():
    rollout = {"steps": [{"percent": 50, "minSeconds": 3600}], "analysis": {"maxLatencyIncreasePercent": 50}}
    model = Served("slower", "one", "heavy", rollout=rollout).ready()
    with Load(model, 4):
        model.change(2)
        assert "p95 latency" in model.rolled_back().failure()


def replicas_follow_the_load_and_top_shows_it():
    model = Served("elastic", "heavy", maxReplicas=3, scaleTarget=2, scaleDownDelaySeconds=2).ready()
    with Load(model, 12, 0) as load:
        model.reaches("readyReplicas", 3)
        until(lambda: re.search(r"elastic .* 3/3 +100% .* 0.0% .*ms +█", k("top", "models", "elastic")))
    model.reaches("replicas", 1)
    same(load.failures(), [])


def an_alias_moves_and_a_served_source_does_not():
    model = Served("registry", "one", "two", rollout={"verifySeconds": 0}).ready()
    until(lambda: at(get("model", "registry-1"), "status.firstServedTime"))
    assert "immutable" in attempt("patch", "model/registry-1", "--type=merge", "-p", '{"spec":{"uri":"data:,other"}}')[1]
    patch("model/registry-2", {"spec": {"aliases": ["champion"]}})
    model.change(model={"version": None, "alias": "champion"})
    until(lambda: model.settled().ask() == (200, "2"))
    patch("model/registry-1", {"spec": {"aliases": ["champion"]}})
    patch("model/registry-2", {"spec": {"aliases": []}})
    until(lambda: model.ask() == (200, "1"))


def one_line_deploys_and_settings_reach_the_pod():
    k("create", "modeldeployment", "line", "--uri", "data:,short", "--format", "stub")
    k("rollout", "status", "modeldeployment/line")
    k("create", "serviceaccount", "server")
    settings = {"serviceAccountName": "server", "terminationGracePeriodSeconds": 7}
    toleration = {"key": "gpu", "operator": "Exists"}
    model = Served("set", "one", args=["--batch", "8"], env=[{"name": "LEVEL", "value": "3"}], tolerations=[toleration], **settings).ready()
    same((model.ask("GET", "/arguments")[1], model.ask("GET", "/env/LEVEL")[1]), ("--batch 8", "3"))
    spec = model.pods()[0]["spec"]
    assert settings.items() <= spec.items() and toleration in spec["tolerations"], spec


def a_runtime_field_without_effect_is_warned_of():
    inert = runtime("inert")
    inert["spec"].update(multiModel=True, replicas=2)
    same(apply(inert).count("has no effect"), 2)


def an_archive_in_a_claim_is_unpacked():
    with tarfile.open(SCRATCH + "/model.tar.gz", "w:gz") as archive:
        archive.add(HERE + "/stand_in.py", "weights")
    os.mkdir(SCRATCH + "/volume")
    copy = {"name": "main", "image": "host", "command": ["cp", archive.name, SCRATCH + "/volume"],
            "volumeMounts": [{"name": "store", "mountPath": SCRATCH + "/volume"}]}
    apply(thing("PersistentVolumeClaim", "store", {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}, "v1"),
          thing("Pod", "train", {"restartPolicy": "Never", "containers": [copy],
                                 "volumes": [{"name": "store", "persistentVolumeClaim": {"claimName": "store"}}]}, "v1"))
    until(lambda: get("pod", "train")["status"]["phase"] == "Succeeded")
    same(Served("claimed", "pvc://store/model.tar.gz", source={"unpack": True}).ready().ask("GET"), (200, "weights"))


apply(runtime("stub"))
run([a_rollout_is_promoted_aborted_undone_and_restarted, steps_wait_for_requests_and_promote,
     a_shadow_reports_disagreement_and_no_client_sees_it, a_slower_version_is_rolled_back,
     replicas_follow_the_load_and_top_shows_it, an_alias_moves_and_a_served_source_does_not,
     one_line_deploys_and_settings_reach_the_pod, an_archive_in_a_claim_is_unpacked,
     a_runtime_field_without_effect_is_warned_of])
