"""faults.py SECONDS SEED: one change or fault after the other. Only a node that is cut off may cost requests."""

import os
import random
import sys
import time

from serving import SCRATCH, Served, apply, k, runtime, same, until
from traffic import NODES, clients, drain, everywhere, lose_a_node, post, ready_everywhere, replace_gateway, scale


def roll_out():
    model.change(env=[{"name": "ROUND", "value": str(dice.random())}], containerConcurrency=dice.choice([0, 6]))
    model.settled()


def rescale():
    scale(model, dice.choice([2, 3, 4]))


def drain_a_node():
    drain(model)


def replace_a_gateway():
    replace_gateway(dice.choice(NODES))


def kill_a_node_process():
    with open(SCRATCH + "/restart", "w") as file:
        file.write(dice.choice(NODES))
    until(lambda: not os.path.exists(file.name) and k("get", "nodes"))


end, dice = time.monotonic() + int(sys.argv[1]), random.Random(sys.argv[2])
print("seed", sys.argv[2], flush=True)
apply(runtime("stub"))
model = ready_everywhere(Served("busy", "text", replicas=3, rollout={"verifySeconds": 1}))
requests = post(model, "/", "/sleep/2", "/stream/3")
while time.monotonic() < end:
    with clients(NODES, requests, pause=0.1) as answers:
        for fault in dice.sample([roll_out, roll_out, rescale, drain_a_node, replace_a_gateway, kill_a_node_process], 6):
            print(fault.__name__, flush=True)
            fault()
    print(len(answers), "requests", flush=True)
    same([answer for answer in answers if answer[0] != 200], [])
    scale(model, 3)
    lose_a_node(model, requests)
    until(lambda: len(model.settled().pods()) == 3)
    everywhere(lambda: all(model.ask()[0] == 200 for _ in range(6)))
