"""The LLM gateway, in front of a stand-in server."""

import concurrent.futures
import contextlib
import gzip
import json
import os

from chatting import chat, llm_runtime, metric, new_key, send
from serving import IS_STOCK, ROOT, Served, apply, attempt, get, k, listed, run, runtime, same, server_down, thing, until


def llm(name, *versions, **spec):
    return Served(name, *(versions or ["text"]), format="llm", **spec).settled()


def seen(answer):
    same(answer[0], 200)
    return json.loads(answer[1])["system_fingerprint"]


def error(answer):
    return answer[0], json.loads(answer[1])["error"]["code"]


def names(key=None):
    return [entry["id"] for entry in json.loads(send(ENDPOINT, "GET", "/v1/models", key=key)[1])["data"]]


def keys_admit_their_models_on_every_way_in_until_they_are_deleted():
    model, _ = llm("locked"), llm("other")
    apply(thing("Ingress", "locked", {"defaultBackend": {"service": {"name": "locked", "port": {"number": 80}}}}, "networking.k8s.io/v1"))
    ingress = until(lambda: get("-n", "kube-system", "service/ingress")["spec"]["clusterIP"])
    key, foreign = new_key("ann", "--model", "locked"), new_key("bob", "--model", "other")
    until(lambda: chat(ENDPOINT, "other", key)[0] == 403 and chat(ingress, "locked", key)[0] == 200)
    same(error(chat(ENDPOINT, "other", key)), (403, "model_not_allowed"))
    for address in ENDPOINT, model.address, ingress:
        assert "authorization" not in seen(chat(address, "locked", key))["headers"]
        for wrong in None, key[:-1], key + "0":
            same(error(chat(address, "locked", wrong)), (401, "invalid_api_key"))
        assert chat(address, "locked", foreign)[0] in (401, 403)
    same(send(model.address, "POST", "/anything", "x")[0], 401)
    same([name in names(key) for name in ("locked", "other")], [True, False])
    assert key not in k("get", "service,modeldeployment,events", "-o", "yaml")
    k("delete", "secret", "ann")
    until(lambda: chat(model.address, "locked", key)[0] == 401)
    same((model.status("apiKeys.count"), chat(model.address, "locked")[0]), (0, 401))
    k("create", "secret", "generic", "weak", "--type=models.keelson.dev/api-key", "--from-literal=key=short", "--from-literal=models=locked")
    until(lambda: "weak is not used: key must have at least" in (model.status("apiKeys.message") or ""))
    model.change(apiKeys="Disabled")
    until(lambda: chat(model.address, "locked")[0] == 200)


def limits_refuse_with_429_and_tokens_are_counted_for_streams_too():
    model = llm("metered", apiKeys="Required")
    keys = {name: new_key(name, "--model=metered", *flags) for name, flags in {
        "free": [], "few": ["--requests-per-minute=2"], "short": ["--tokens-per-minute=100"], "zleaver": ["--tokens-per-minute=1000"]}.items()}
    until(lambda: send(model.address, "GET", "/", key=keys["zleaver"])[0] == 200)
    same([chat(ENDPOINT, "metered", keys["few"])[0] for _ in range(3)], [200, 200, 429])
    same(chat(ENDPOINT, "metered", keys["short"], stream=True, max_tokens=90)[0], 200)
    refusal = chat(ENDPOINT, "metered", keys["short"])
    same((error(refusal), json.loads(refusal[1])["error"]["type"]), ((429, "rate_limit_exceeded"), "tokens"))
    assert 1 <= int(refusal[2]["Retry-After"]) <= 61
    plain = chat(model.address, "metered", keys["free"], stream=True)[1]
    asked = chat(ENDPOINT, "metered", keys["free"], stream=True, stream_options={"include_usage": True})[1]
    same([(text.count("data: "), '"choices": []' in text) for text in (plain, asked)], [(4, False), (5, True)])
    chat(ENDPOINT, "metered", keys["free"], max_tokens=7)
    same([metric(model.address, "tokens_total", 'key="free"', f'type="{kind}"') for kind in ("prompt", "completion")], [30, 13])
    same(metric(model.address, "time_to_first_token_seconds_count"), 3)
    with contextlib.closing(model.connection()) as connection:
        connection.request("POST", "/v1/chat/completions", '{"stream":true,"max_tokens":9999,"pause":0.1}', {"x-api-key": keys["zleaver"]})
        with connection.getresponse() as response:
            response.readline()
    until(lambda: metric(model.address, "tokens_total", 'key="zleaver"', "completion") > 0)
    until(lambda: "metered free 3 0 30 13" in " ".join(k("top", "models", "metered", "--by-key").split()))
    assert "TTFT" in k("top", "models", "metered")


def names_are_free_text_and_bodies_may_be_forms_or_packed():
    llm("named", openAI={"servedNames": ["Owner/Name 7B"], "adapters": [{"name": "sql", "index": 0}, {"name": "Owner/poems"}]})
    Served("tabular", "text", format="v2").settled()
    until(lambda: chat(ENDPOINT, "Owner/Name 7B")[0] == 200 and chat(ENDPOINT, "tabular")[0] == 200)
    same([name for name in names() if name in ("Owner/Name 7B", "sql", "Owner/poems", "named", "tabular")], ["Owner/Name 7B", "sql", "Owner/poems"])
    same(json.loads(send(ENDPOINT, "GET", "/v1/models/Owner%2FName%207B")[1])["id"], "Owner/Name 7B")
    sent = [json.loads(seen(chat(ENDPOINT, name))["body"]) for name in ("Owner/Name 7B", "sql", "Owner/poems")]
    same([(body["model"], body["lora"][0]["scale"]) for body in sent], [("named", 0), ("sql", 1), ("Owner/poems", 0)])
    form = '--b\r\nContent-Disposition: form-data; name="file"; filename="model"\r\n\r\nRIFF\r\n--b\r\nContent-Disposition: form-data; name="model"\r\n\r\n%s\r\n--b--\r\n'
    answer = send(ENDPOINT, "POST", "/v1/audio/transcriptions", form % "Owner/Name 7B", headers={"Content-Type": "multipart/form-data; boundary=b"})
    same(seen(answer)["body"], form % "named")
    packed = {"Content-Encoding": "gzip"}
    assert '"sql"' in seen(send(ENDPOINT, "POST", "/v1/embeddings", gzip.compress(b'{"model":"sql"}'), headers=packed))["body"]
    same(error(send(ENDPOINT, "POST", "/v1/embeddings", b"not gzip", headers=packed)), (400, "invalid_body"))
    same(error(send(ENDPOINT, "POST", "/v1/embeddings", gzip.compress(bytes(17 << 20)), headers=packed)), (413, "request_too_large"))
    code, text = attempt("apply", "-f", "-", given=listed(thing("ModelDeployment", "twice", {"model": {"name": "named"}, "openAI": {"servedNames": ["a", "a"]}})))
    assert code and "Duplicate" in text, text


def browsers_may_ask_from_the_allowed_origins():
    model = llm("web", openAI={"allowedOrigins": ["https://app.test"]})
    key, page = new_key("page", "--model=web"), {"Origin": "https://app.test"}
    until(lambda: chat(ENDPOINT, "web")[0] == 401)
    for address in ENDPOINT, model.address:
        status, _, headers = send(address, "OPTIONS", "/v1/chat/completions", headers={
            **page, "Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "authorization,content-type"})
        same((status, headers["Access-Control-Allow-Headers"]), (200, "authorization,content-type"))
        for answer in chat(address, "web", key, page), chat(address, "web", None, page):
            same(answer[2].get_all("Access-Control-Allow-Origin"), ["*"])
        same(error(chat(address, "web", key, {"Origin": "https://other.test"})), (403, "origin_not_allowed"))


def a_server_that_hangs_up_after_a_stream_costs_no_request():
    llm("abrupt")
    until(lambda: chat(ENDPOINT, "abrupt")[0] == 200)
    for _ in range(3):
        same(chat(ENDPOINT, "abrupt", stream=True, hang_up=True)[0], 200)


def a_conversation_stays_on_its_replica_unless_that_is_overloaded():
    model = llm("sticky", replicas=3)
    until(lambda: len(json.loads(send(model.address, "GET", "/-/replicas")[1])) == 3)

    def pods(topic):
        messages = [{"role": "system", "content": f"Topic {topic}. " * 50}]
        for turn in range(4):
            messages.append({"role": "user", "content": f"Question {turn}"})
            yield seen(chat(ENDPOINT, "sticky", messages=messages))["pod"]

    conversations = [set(pods(topic)) for topic in range(20)]
    assert all(len(one) == 1 for one in conversations) and len(set().union(*conversations)) > 1, conversations
    with contextlib.ExitStack() as stack:
        home = seen(chat(ENDPOINT, "sticky"))["pod"]
        for _ in range(2):
            connection = stack.enter_context(contextlib.closing(model.connection()))
            connection.request("POST", "/v1/chat/completions", json.dumps({
                "messages": [{"role": "user", "content": "Hello"}], "stream": True, "max_tokens": 9999, "pause": 0.5}))
            stack.enter_context(connection.getresponse())
        assert seen(chat(ENDPOINT, "sticky"))["pod"] != home
    model.change(openAI={"routing": "LeastRequests"})
    until(lambda: len(set(pods(0))) == 3)


def replicas_follow_the_queue_of_the_engine():
    model = llm("elastic", maxReplicas=3, scaleMetrics=["engine:waiting"], scaleTarget=5).ready()
    same(model.ask(path="/queue/7")[0], 200)
    model.reaches("scaling.desiredReplicas", 2)
    model.change(scaleMetrics=["absent"])
    until(lambda: "lacks one of absent" in (model.status("scaling.message") or ""))


def a_version_with_a_late_first_token_is_rolled_back():
    rollout = {"steps": [{"percent": 50, "minSeconds": 3600}], "analysis": {"maxTimeToFirstTokenIncreasePercent": 50}}
    model = llm("prompt", "text", "slow", openAI={}, rollout=rollout).ready()
    model.change(2)
    with concurrent.futures.ThreadPoolExecutor(24) as pool:
        until(lambda: list(pool.map(lambda _: chat(model.address, "prompt", stream=True), range(24))) and model.failure(), 0)
    assert "time to first token" in model.failure(), model.failure()


def keys_hold_while_the_server_is_down():
    model = llm("steady")
    key = new_key("steady", "--model=steady")
    until(lambda: chat(model.address, "steady")[0] == 401)
    with server_down():
        same([chat(model.address, "steady", given)[0] for given in (key, None)], [200, 401])


tabular = runtime("v2")
tabular["spec"]["protocolVersions"] = ["v2"]
apply(llm_runtime(), tabular)
if not IS_STOCK:
    k("apply", "-f", ROOT + "/manifests/runtimes/openai-endpoint.yaml")
    ENDPOINT = until(lambda: get("service", "openai")["spec"]["clusterIP"])
LONG = [a_version_with_a_late_first_token_is_rolled_back], [keys_hold_while_the_server_is_down]
run([
    keys_admit_their_models_on_every_way_in_until_they_are_deleted, limits_refuse_with_429_and_tokens_are_counted_for_streams_too,
    names_are_free_text_and_bodies_may_be_forms_or_packed, browsers_may_ask_from_the_allowed_origins,
    a_conversation_stays_on_its_replica_unless_that_is_overloaded, replicas_follow_the_queue_of_the_engine,
    a_server_that_hangs_up_after_a_stream_costs_no_request,
], *(LONG if os.environ["RUNTIME"] != "process" else []))
