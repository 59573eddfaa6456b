"""Prefix routing beside least requests on llama.cpp, and what keys and counting cost the gateway.
Arguments select parts; `quick` shortens them.
"""

import concurrent.futures
import contextlib
import http.client
import json
import os
import random
import sys
import time

from chatting import chat, new_key, send
from measuring import CORES, cpu_seconds, gateway_pid, header, nginx_runtime, row, wrk
from serving import ROOT, Served, apply, get, k, until
from shipped import install, smollm

QUICK = "quick" in sys.argv
REPLICAS, CLIENTS, TURNS = 4, 2, 3
DOCUMENTS, WORDS, ROUNDS = (2, 400, 1) if QUICK else (8, 800, 3)
VOCABULARY = "the river city winter market letter garden engine music paper stone doctor window summer bridge story".split()


def stream(model, messages, key=None, tokens=8):
    """Gives the answer, the milliseconds until its first token, and the prompt tokens that were not in the cache."""
    body = json.dumps({"model": model, "messages": messages, "stream": True, "max_tokens": tokens, "temperature": 0, "ignore_eos": True,
                       "stream_options": {"include_usage": True}})
    with contextlib.closing(http.client.HTTPConnection(ENDPOINT, timeout=600)) as connection:
        start = time.monotonic()
        connection.request("POST", "/v1/chat/completions", body, {"Authorization": f"Bearer {key}"} if key else {})
        response = connection.getresponse()
        assert response.status == 200, (response.status, response.read())
        events = [(json.loads(line[5:]), time.monotonic()) for line in response if line.startswith(b"data: {")]
    pieces = [(event["choices"][0]["delta"].get("content"), at) for event, at in events if event["choices"]]
    pieces = [piece for piece in pieces if piece[0]]
    return "".join(text for text, _ in pieces), (pieces[0][1] - start) * 1e3, events[-1][0]["timings"]["prompt_n"]


def converse(document, user):
    messages, results = [{"role": "system", "content": "Answer questions about this text. " + document}], []
    for turn in range(TURNS):
        messages.append({"role": "user", "content": f"I am reader {user}. What does part {turn + 1} say?"})
        answer, *result = stream("chat", messages)
        messages.append({"role": "assistant", "content": answer})
        results.append(result)
    return results


def llama(replicas):
    # The threads of the BLAS library, which --threads does not limit, would spin against the other replicas'.
    env = [{"name": name + "_NUM_THREADS", "value": "1"} for name in ("OMP", "OPENBLAS", "MKL")]
    # In a build for any x86-64, flash attention on half floats takes as long for 57 tokens as for 850.
    attention = ["--flash-attn", "off", "--cache-type-k", "f32", "--cache-type-v", "f32"]
    # BLAS would convert weights of half floats anew for every batch, however few tokens it has.
    model = Served("chat", "file://" + smollm(float_bytes=4), format="gguf", replicas=replicas, openAI={}, env=env,
                   args=["--ctx-size", "2048", "--threads", "1", "--parallel", "1", *attention]).settled()
    until(lambda: len(json.loads(send(model.address, "GET", "/-/replicas")[1])) == replicas)
    return model


def routing():
    """Two conversations about each document. Each policy gets new documents of the same size, so its caches are cold."""
    model, dice, seen = llama(REPLICAS), random.Random(1), {}
    for policy in "LeastRequests", "Prefix":
        model.change(openAI={"routing": policy})
        until(lambda: policy in open(os.environ["DATA"] + "/node/gateway/routes.json").read())
        documents = [" ".join(dice.choices(VOCABULARY, k=WORDS)) for _ in range(DOCUMENTS)]
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            seen[policy] = sum(pool.map(converse, documents * 2, range(2 * DOCUMENTS)), [])
    header(f"{REPLICAS} replicas, {2 * DOCUMENTS * TURNS} requests", "prefix", "least")
    row("prompt tokens processed", *([sum(tokens for _, tokens in seen[policy])] for policy in ("Prefix", "LeastRequests")), "tokens")
    row("median time to first token", *([first for first, _ in seen[policy]] for policy in ("Prefix", "LeastRequests")), "ms")
    k("delete", model.what)


def compare(name, model, load):
    """`load` takes a key, and gives the number of its requests."""
    key, seen = new_key(model.name, "--model", model.name, "--requests-per-minute=1000000000", "--tokens-per-minute=1000000000000"), ([], [])
    for _ in range(ROUNDS):
        for costs, is_on in zip(seen, (True, False)):
            model.change(apiKeys="Required" if is_on else "Disabled", openAI={"countTokens": is_on})
            until(lambda: chat(ENDPOINT, model.name, max_tokens=1)[0] == (401 if is_on else 200) and model.settled())
            until(lambda: get("service", model.name)["metadata"]["annotations"]["keelson.dev/gateway"].count(f'"countTokens":{json.dumps(is_on)}'))
            before = cpu_seconds(gateway_pid())
            count = load(key if is_on else None)
            costs.append((cpu_seconds(gateway_pid()) - before) / count * 1e6)
    row(name, *seen, "us")
    k("delete", model.what)


def cost():
    header("CPU of the gateway for each request", "keys", "without")
    os.sched_setaffinity(gateway_pid(), CORES[-1:])
    messages = [{"role": "user", "content": " ".join(VOCABULARY * 20)}]
    answer = json.dumps({"choices": [{"message": messages[0]}], "usage": {"prompt_tokens": 330, "completion_tokens": 320}})
    apply(nginx_runtime("nginx", f"server {{ listen ADDRESS:8080; default_type application/json; return 200 '{answer}'; }}"))
    body = json.dumps({"model": "instant", "messages": messages})
    compare("2 KB each way, from nginx, 64 connections", Served("instant", "text", format="nginx", openAI={}).settled(),
            lambda key: wrk(f"http://{ENDPOINT}/v1/chat/completions", body, 64, 3, key)[0])
    compare("a stream of 64 tokens from llama.cpp", llama(1), lambda key: len([stream("chat", messages, key, 64) for _ in range(4)]))


install(llama_cpp="llama")
k("apply", "-f", ROOT + "/manifests/runtimes/openai-endpoint.yaml")
ENDPOINT = until(lambda: get("service", "openai")["spec"]["clusterIP"])
parts = [routing, cost]
for part in [part for part in parts if part.__name__ in sys.argv] or parts:
    part()
