"""What the gateway pods of a stock Kubernetes do together."""

import json
import signal

from chatting import chat, llm_runtime, new_key, send
from serving import Load, Served, apply, get, k, run, runtime, same, server_down, signal_pod, until


def places(model):
    until(lambda: len(model.gateways()) == 2)
    return [pod["status"]["podIP"] + ":20000" for pod in model.gateways()]


def replace_gateway(model):
    places(model)
    oldest = min(model.gateways(), key=lambda pod: pod["metadata"]["creationTimestamp"])
    k("delete", "pod", oldest["metadata"]["name"], "--wait=false")
    places(model)


class Mixed(Served):
    """Short requests, long ones and streams, in turns. The replicas exit at once on SIGTERM."""
    count = 0

    def ask(self, method="POST", path="/", over=None):
        self.count += 1
        return super().ask(method, ["/sleep/0.3", "/sleep/4", "/stream/4", *[path] * 20][self.count % 23], over)


def thirty_rollouts_lose_no_request_while_controller_and_gateways_are_replaced():
    model = Mixed("busy", *["text"] * 31, replicas=2, rollout={"verifySeconds": 1}).ready()
    with Load(model, 8, 0.05) as load:
        for version in range(2, 32):
            model.change(version)
            if version % 10 == 5:
                with server_down(signal.SIGKILL if version != 15 else signal.SIGTERM):
                    replace_gateway(model)
                    before = len(load.answers)
                    until(lambda: len(load.answers) > before + 50)
            elif version % 4 == 0:
                replace_gateway(model)
            model.settled()
        until(lambda: (200, "31") in load.answers)
    print(len(load.answers), "requests")
    same(load.failures(), [])
    until(lambda: sum("report" in key for key in get("lease", "busy-gateway")["metadata"]["annotations"]) <= 2)


def a_replica_has_its_limit_of_requests_from_all_gateways_together():
    model = Served("narrow", "text", containerConcurrency=2).ready()

    class Turns:
        turn, addresses = 0, places(model)

        def connection(self):
            return None

        def ask(self, over):
            self.turn += 1
            return send(self.addresses[self.turn % 2], "POST", "/sleep/0.1", "x")[:2]

    with Load(Turns(), 8, 0) as load:
        until(lambda: len(load.answers) > 100)
    same((load.failures(), model.ask(path="/peak")), ([], (200, "2")))


def the_other_gateway_serves_when_the_one_with_the_counts_hangs():
    model = Served("counted", "text", containerConcurrency=2).ready()
    places(model)
    for hung, other in (pair := model.gateways(), pair[::-1]):
        signal_pod(hung, signal.SIGSTOP)
        try:
            for _ in range(5):
                same(send(other["status"]["podIP"] + ":20000", "POST", "/", "x")[0], 200)
        finally:
            signal_pod(hung, signal.SIGCONT)
        until(lambda: send(hung["status"]["podIP"] + ":20000", "POST", "/", "x")[0] == 200)


def a_request_that_never_ends_does_not_keep_its_replica():
    model = Served("stalled", "stall", template={"spec": {"terminationGracePeriodSeconds": 10}}).ready()
    (pod,) = model.pods()
    connection = model.connection()
    connection.request("POST", "/", "x")
    k("delete", "pod", pod["metadata"]["name"])
    same(connection.getresponse().status, 502)
    model.ready()


def keys_limits_and_prefixes_hold_across_gateways():
    model = Served("chat", "text", format="llm", apiKeys="Required", replicas=3).settled()
    first, second = places(model)
    short, free = new_key("short", "--tokens-per-minute=100"), new_key("zfree")
    for place in (first, second):
        until(lambda: chat(place, "chat", free)[0] == 200 and len(json.loads(send(place, "GET", "/-/replicas", key=free)[1])) == 3)
        same(chat(place, "chat")[0], 401)
    same(chat(first, "chat", short, max_tokens=95, stream=True)[0], 200)
    # Alone, the second would admit nine of these.
    assert 429 in [chat(second, "chat", short, max_tokens=1, pause=0.2)[0] for _ in range(6)]

    def pod(place, topic):
        answer = chat(place, "chat", free, messages=[{"role": "system", "content": f"Topic {topic}. " * 50}, {"role": "user", "content": "?"}])
        return json.loads(answer[1])["system_fingerprint"]["pod"]

    homes = [{pod(place, topic) for place in (first, second) * 2} for topic in range(12)]
    assert all(len(home) == 1 for home in homes) and len(set().union(*homes)) > 1, homes
    until(lambda: "zfree" in k("top", "models", "chat", "--by-key"))


apply(runtime("stub"), llm_runtime())
run([a_replica_has_its_limit_of_requests_from_all_gateways_together, keys_limits_and_prefixes_hold_across_gateways,
     the_other_gateway_serves_when_the_one_with_the_counts_hangs, a_request_that_never_ends_does_not_keep_its_replica],
    [thirty_rollouts_lose_no_request_while_controller_and_gateways_are_replaced])
