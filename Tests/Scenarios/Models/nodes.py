"""No request is lost, whichever node it came through. The replicas exit at once on SIGTERM."""

from chatting import chat, llm_runtime, new_key, send
from serving import Served, apply, k, run, runtime, same, until
from traffic import NODES, change_everything, clients, enter, everywhere, lose_a_node, post, ready_everywhere


def rollouts_scaling_a_drain_and_a_new_gateway_lose_no_request():
    count = 30
    model = ready_everywhere(Served("busy", *["text"] * (count + 1), replicas=2, rollout={"verifySeconds": 1}))
    change_everything(model, post(model, "/", "/sleep/0.3", "/sleep/4", "/stream/4"), count)
    k("delete", model.what)


def a_replica_has_its_limit_of_requests_from_all_nodes_together():
    model = ready_everywhere(Served("narrow", "text", "text", replicas=2, containerConcurrency=2, rollout={"verifySeconds": 1}))
    with clients(NODES, post(model, *["/sleep/0.1"] * 4), pause=0) as answers:
        until(lambda: len(answers) > 200)
        same([send(pod["status"]["podIP"] + ":8080", "POST", "/peak")[1] for pod in model.pods()], ["2", "2"])
        model.change(2)
        model.settled()
    same([answer for answer in answers if answer[0] != 200], [])
    k("delete", model.what)


def a_key_has_its_limits_on_all_nodes_together():
    model = Served("chat", "text", format="llm", apiKeys="Required").settled()
    few, short, last = new_key("few", "--requests-per-minute=30"), new_key("short", "--tokens-per-minute=100"), new_key("zlast")
    everywhere(lambda: chat(model.address, "chat", last)[0] == 200)
    enter("a1")
    same(chat(model.address, "chat", short, max_tokens=90, stream=True)[0], 200)
    with clients(NODES, [lambda: chat(model.address, "chat", few)], pause=0.3) as answers:
        until(lambda: len({answer[0][0] for answer in answers if answer[0] != 200}) == 3)
    admitted = sum(answer[0] == 200 for answer in answers)
    print(admitted, "requests of 30 were admitted")
    assert 30 <= admitted < 45, admitted
    for node in reversed(NODES):
        enter(node)
        same(chat(model.address, "chat", short)[0], 429)
    k("delete", model.what)


def a_lost_node_fails_only_the_requests_that_were_there():
    model = ready_everywhere(Served("spread", "text", replicas=3, containerConcurrency=8))
    lose_a_node(model, post(model, "/sleep/0.2", "/sleep/2", "/stream/2") * 2)


apply(runtime("stub"), llm_runtime())
run([a_replica_has_its_limit_of_requests_from_all_nodes_together, a_key_has_its_limits_on_all_nodes_together],
    [rollouts_scaling_a_drain_and_a_new_gateway_lose_no_request], [a_lost_node_fails_only_the_requests_that_were_there])
