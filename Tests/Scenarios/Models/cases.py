"""Model serving as a user sees it, on the runtime that $RUNTIME names."""

import concurrent.futures
import functools
import hashlib
import http.server
import json
import os
import subprocess
import threading

import grpc

from serving import (
    PATIENCE,
    SCRATCH,
    Load,
    Served,
    apply,
    at,
    attempt,
    get,
    k,
    listed,
    node,
    patch,
    run,
    runtime,
    same,
    thing,
    until,
)

HAS_POD_NETWORK = os.environ["RUNTIME"] == "containerd"
WEB = SCRATCH + "/web"


class Files(http.server.SimpleHTTPRequestHandler):
    asked = []

    def log_request(self, *_):
        self.asked.append(self.path)

    def log_message(self, *_):
        pass


def publish(path, text):
    os.makedirs(os.path.dirname(f"{WEB}/{path}"), exist_ok=True)
    # A download that is being retried must not find the file empty.
    with open(f"{SCRATCH}/draft-{threading.get_ident()}", "w") as file:
        file.write(text)
    os.rename(file.name, f"{WEB}/{path}")
    return f"{SITE}/{path}"


def a_canary_gets_its_share_of_one_connection_and_one_channel():
    ports = [{"name": "http", "containerPort": 8080}, {"name": "grpc", "containerPort": 8081}]
    apply(runtime("two-ports", "--grpc", ports=ports))
    model = Served("share", "one", "two", format="two-ports").ready()
    connection = model.connection()
    call = grpc.insecure_channel(model.address + ":8081").unary_unary("/t/Version")
    same((model.ask(over=connection), call(b"", timeout=PATIENCE)), ((200, "1"), b"1"))
    model.change(2, canaryTrafficPercent=20)
    until(lambda: model.ask(over=connection) == (200, "2"), 0.1)
    over_http = [model.ask(over=connection)[1] for _ in range(300)].count("2")
    over_grpc = [call(b"", timeout=PATIENCE) for _ in range(300)].count(b"2")
    assert abs(over_http - 60) <= 3 and abs(over_grpc - 60) <= 3, (over_http, over_grpc)


def a_slow_request_ends_at_the_timeout():
    model = Served("patient", "slow", timeoutSeconds=1, minReplicas=1, maxReplicas=3).settled()
    until(lambda: same(model.ask()[0], 504))


def a_directory_is_a_model():
    publish("directory/MLmodel", "")
    publish("directory/model.pkl", "")
    same(Served("directory", f"file://{WEB}/directory").ready().ask("GET"), (200, "MLmodel model.pkl"))


def a_node_port_answers_another_machine_or_is_warned_of():
    Served("outside", "one").ready()
    apply(thing("Service", "outside-port", {
        "type": "NodePort", "selector": {"models.keelson.dev/deployment": "outside"},
        "ports": [{"port": 80, "targetPort": "http", "nodePort": 30080}]}, "v1"))
    if not HAS_POD_NETWORK:
        return until(lambda: "NeedsPodNetwork" in k("get", "events", "--field-selector=involvedObject.name=outside-port"))
    patch("service/outside", {"spec": {"type": "NodePort"}})
    own = get("service", "outside")["spec"]["ports"][0]["nodePort"]
    curl = "nsenter --net=/run/netns/outside curl -s -m 30 http://192.0.2.2:"
    until(lambda: same(subprocess.getoutput(curl + "30080/"), "one"))
    until(lambda: "keelson_model_requests_total" in subprocess.getoutput(f"{curl}{own}/-/metrics"))


def an_extended_resource_is_named_until_the_node_has_it():
    model = Served("gpu", "one", resources={"limits": {"nvidia.com/gpu": 1}})
    until(lambda: "Insufficient nvidia.com/gpu" in model.failure())
    one = {"nvidia.com/gpu": "1"}
    patch("node/" + node()["metadata"]["name"], {"status": {"capacity": one, "allocatable": one}}, "--subresource=status")
    model.ready()

    def lease():
        return get("leases", "-n", "kube-node-lease")["items"][0]["spec"]["renewTime"]
    before = lease()
    until(lambda: lease() != before, 2)
    same(node()["status"]["allocatable"]["nvidia.com/gpu"], "1")


def a_hub_repository_is_downloaded_once_for_the_node():
    publish("api/models/o/n/revision/main", json.dumps({"sha": "c" * 40}))
    oid = hashlib.sha1(b"blob 2\0{}").hexdigest()
    publish("api/models/o/n/tree/" + "c" * 40, json.dumps([{"type": "file", "path": "config.json", "size": 2, "oid": oid}]))
    publish(f"o/n/resolve/{'c' * 40}/config.json", "{}")
    k("create", "secret", "generic", "hub", "--from-literal=HF_ENDPOINT=" + SITE)
    model = Served("hub", "hf://o/n", source={"secretName": "hub"}, replicas=2).ready()
    same(model.ask("GET"), (200, "config.json"))
    same(sum("/resolve/" in path for path in Files.asked), 1)


def a_pod_reaches_a_model_by_name():
    Served("named", "one").ready()
    command = ["curl", "-sSf", "--retry", "20", "--retry-all-errors", "http://named.default.svc.cluster.local/-/metrics"]
    pod = {"restartPolicy": "Never", "containers": [{"name": "main", "image": "host", "command": command}]}
    apply(thing("Job", "look-up", {"backoffLimit": 0, "template": {"spec": pod}}, "batch/v1"))
    until(lambda: at(get("job", "look-up"), "status.succeeded"))


def no_request_is_lost_while_a_model_wakes():
    model = Served("idle", "one", replicas=0, minReplicas=0, maxReplicas=3, scaleDownDelaySeconds=2)
    for _ in range(2):
        model.reaches("modelStatus.states.activeModelState", "Standby")
        until(lambda: "Scaled to zero" in json.dumps(model.status("conditions")))
        until(lambda: model.ask("GET", "/-/metrics")[0] == 200 and not model.pods())
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            same(list(pool.map(lambda _: model.ask(), range(20))), [(200, "1")] * 20)
        until(lambda: not model.pods())


def a_model_that_does_not_fit_twice_says_so_and_can_be_recreated():
    most = int(node()["status"]["allocatable"]["memory"].removesuffix("Ki")) * 6 // 10
    model = Served("big", "one", "two", resources={"requests": {"memory": f"{most}Ki"}}).ready()
    model.change(2)
    until(lambda: "Insufficient memory" in model.failure())
    with Load(model, 2, 0.1) as load:
        model.change(rollout={"strategy": "Recreate"})
        until(lambda: (200, "2") in load.answers)
    same(load.failures(), [])


def a_version_that_answers_500_fails_at_most_20_requests():
    model = Served("faulty", "one", "broken", "broken too").ready()
    for version, share in ((2, 20), (3, None)):
        with Load(model, 8, 0.05) as load:
            model.change(version, canaryTrafficPercent=share)
            model.rolled_back()
        assert 0 < len(load.failures()) <= 20, load.failures()
        assert "requests failed" in model.failure()
        same({model.ask() for _ in range(20)}, {(200, "1")})


def a_crash_soon_after_ready_is_rolled_back():
    model = Served("brief", "one", "fragile", rollout={"verifySeconds": 3600}).ready()
    model.change(2)
    until(lambda: model.ask() == (200, "2"))
    model.ask(path="/exit")
    assert "crashed after it was ready" in model.rolled_back().failure()
    until(lambda: model.ask() == (200, "1"))


def a_version_that_fails_after_its_promotion_is_rolled_back():
    model = Served("later", "one", "fragile", "fragile too", rollout={"verifySeconds": 1}).ready()
    for version, path in ((2, "/break"), (3, "/exit")):
        model.change(version)
        model.settled()
        until(lambda: len(model.pods()) == 1)
        same({model.ask() for _ in range(500)}, {(200, str(version))})
        with Load(model, 2) as load:
            model.ask(path=path)
            model.rolled_back()
            until(lambda: (200, "1") in load.answers)
        assert path == "/exit" or len(load.failures()) <= 20, load.failures()


def a_digest_of_an_s3_object_is_checked():
    publish("models/iris.joblib", "one")
    k("create", "secret", "generic", "s3", "--from-literal=AWS_ENDPOINT_URL=" + SITE,
      "--from-literal=AWS_ACCESS_KEY_ID=id", "--from-literal=AWS_SECRET_ACCESS_KEY=made-up-key")
    model = Served("bucket", "s3://models/iris.joblib", source={"secretName": "s3", "sha256": "0" * 64})
    until(lambda: hashlib.sha256(b"one").hexdigest() in model.failure())
    assert "made-up-key" not in k("get", "modeldeployments,models,pods,events", "-o", "json")


def two_versions_at_one_url_have_their_own_bytes():
    url = publish("moving", "one")
    model = Served("stale", url, url).ready()
    publish("moving", "two")
    model.change(2)
    until(lambda: model.ask("GET") == (200, "two"))


def an_old_server_on_all_addresses_does_not_make_the_new_one_ready():
    k("delete", "modeldeployments", "--all")
    until(lambda: not get("pods", "-l", "models.keelson.dev/deployment")["items"])
    apply(runtime("wide", "--wide"))
    model = Served("wide", "good", "corrupt", format="wide", rollout={"verifySeconds": 0}).ready()
    with Load(model, 2, 0.1) as load:
        model.change(2)
        until(lambda: "the weights are corrupt" in model.failure())
    same(set(load.answers), {(200, "1")})
    same(model.status("rollout.phase"), "Loading")
    assert model.status("rollout.startTime") is None


def a_version_that_was_given_up_can_be_tried_again():
    model = Served("late", "one", SITE + "/late", SITE + "/later").ready()
    for version, path, again in (
        (2, "late", lambda: None), (3, "later", lambda: k("rollout", "restart", model.what)),
    ):
        model.change(version, progressDeadlineSeconds=2)
        model.rolled_back()
        publish(path, path)
        model.change(progressDeadlineSeconds=600)
        again()
        until(lambda: model.ask("GET") == (200, path))


def a_file_uri_needs_permission_to_create_pods():
    k("create", "serviceaccount", "scientist")
    k("create", "role", "models", "--verb=create,get,patch", "--resource=models,modeldeployments")
    k("create", "rolebinding", "models", "--role=models", "--serviceaccount=default:scientist")
    user, format = "--as=system:serviceaccount:default:scientist", {"name": "stub"}
    publish("private", "made up")

    def model(name, uri):
        return thing("Model", name, {"modelName": name, "version": "1", "format": format, "uri": uri})

    def refused(*words, given=None):
        code, text = attempt(*words, user, given=given)
        assert code != 0 and "permission to create pods" in text, text

    uri = f"file://{WEB}/private"
    until(lambda: k("create", "-f", "-", user, given=listed(model("inline", "data:,one"))))
    refused("create", "-f", "-", given=listed(model("private", uri)))
    refused("create", "-f", "-", given=listed(thing("ModelDeployment", "private", {"model": {"uri": uri, "format": format}})))
    refused("patch", "model/inline", "--type=merge", "-p", json.dumps({"spec": {"uri": uri}}))
    refused("apply", "--server-side", "-f", "-", given=listed(model("private", uri)))
    assert attempt("create", "-f", "-", user, given=listed(model("capitals", f"FILE://{WEB}/private")))[0] != 0
    # What an administrator has registered stays usable, but cannot be pointed elsewhere.
    apply(model("shared", uri))
    patch("model/shared", {"metadata": {"labels": {"team": "a"}}}, user)
    refused("patch", "model/shared", "--type=merge", "-p", json.dumps({"spec": {"uri": uri + "2"}}))
    k("create", "role", "pods", "--verb=create", "--resource=pods")
    k("create", "rolebinding", "pods", "--role=pods", "--serviceaccount=default:scientist")
    until(lambda: k("create", "-f", "-", user, given=listed(model("private", uri))))


os.makedirs(WEB)
site = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Files, directory=WEB))
threading.Thread(target=site.serve_forever, daemon=True).start()
SITE = "http://127.0.0.1:%d" % site.server_address[1]
apply(runtime("stub"))
# In loopback mode a server on all addresses takes the port from every other.
run([
    a_version_that_fails_after_its_promotion_is_rolled_back,
    no_request_is_lost_while_a_model_wakes,
    a_version_that_was_given_up_can_be_tried_again,
    a_version_that_answers_500_fails_at_most_20_requests,
    an_extended_resource_is_named_until_the_node_has_it,
    a_canary_gets_its_share_of_one_connection_and_one_channel,
    a_model_that_does_not_fit_twice_says_so_and_can_be_recreated,
    a_crash_soon_after_ready_is_rolled_back,
    two_versions_at_one_url_have_their_own_bytes,
    a_slow_request_ends_at_the_timeout,
    a_directory_is_a_model,
    a_node_port_answers_another_machine_or_is_warned_of,
    a_hub_repository_is_downloaded_once_for_the_node,
    a_pod_reaches_a_model_by_name,
    a_digest_of_an_s3_object_is_checked,
    a_file_uri_needs_permission_to_create_pods,
], [an_old_server_on_all_addresses_does_not_make_the_new_one_ready])
