"""Models from the Hugging Face hub on ONNX Runtime and llama.cpp, asked by the stock openai client."""

import json
import textwrap

from chatting import chat, metric, new_key, send
from serving import ROOT, SCRATCH, get, k, run, same, until
from shipped import Deployed, install, python, smollm


def client(program, key="none"):
    return python("model-clients", f"import openai; client = openai.OpenAI(base_url='http://{ENDPOINT}/v1', api_key='{key}', max_retries=0)\n" + textwrap.dedent(program))


def onnx_embeddings_tell_related_sentences_from_others():
    Deployed("embed", """
        apiVersion: models.keelson.dev/v1alpha1
        kind: ModelDeployment
        metadata: {name: embed}
        spec:
          model:
            format: {name: onnx-embeddings}
            uri: hf://Xenova/all-MiniLM-L6-v2
            include: [tokenizer.json, onnx/model_quantized.onnx]
        """).loaded()
    size, related, other = json.loads(client("""
        texts = ["The cat sleeps on the sofa.", "A kitten is napping on the couch.", "Interest rates rose again."]
        a, b, c = [item.embedding for item in client.embeddings.create(model="embed", input=texts).data]
        print([len(a), sum(x * y for x, y in zip(a, b)), sum(x * y for x, y in zip(a, c))])"""))
    assert size == 384 and related > 0.5 and other < 0.2, (size, related, other)


def smollm_streams_its_answer():
    Deployed("chat", f"""
        apiVersion: models.keelson.dev/v1alpha1
        kind: ModelDeployment
        metadata: {{name: chat}}
        spec:
          model: {{format: {{name: gguf}}, uri: "file://{smollm()}"}}
          args: [--ctx-size, "512", --threads, "1", --parallel, "1"]
        """).loaded()
    pieces = json.loads(client("""
        import json
        assert "chat" in [model.id for model in client.models.list()]
        question = [{"role": "user", "content": "What is the capital of France?"}]
        stream = client.chat.completions.create(model="chat", messages=question, temperature=0, max_tokens=20, stream=True)
        print(json.dumps([chunk.choices[0].delta.content or "" for chunk in stream if chunk.choices]))"""))
    assert len(pieces) > 3 and "Paris" in "".join(pieces), pieces


def keys_limits_counts_names_and_adapters_work_on_llama_cpp():
    python("model-clients", """
        import gguf, numpy
        writer, dice = gguf.GGUFWriter("noise.gguf", "llama"), numpy.random.default_rng(1)
        writer.add_type("adapter")
        writer.add_string("adapter.type", "lora")
        writer.add_float32("adapter.lora.alpha", 4)
        for name, shape in {"a": (4, 576), "b": (576, 4)}.items():
            writer.add_tensor("blk.0.attn_output.weight.lora_" + name, dice.normal(size=shape).astype("<f4"))
        writer.write_header_to_file(), writer.write_kv_data_to_file(), writer.write_tensors_to_file()""")
    model = Deployed("keyed", f"""
        apiVersion: models.keelson.dev/v1alpha1
        kind: ModelDeployment
        metadata: {{name: keyed}}
        spec:
          model: {{format: {{name: gguf}}, uri: "file://{smollm()}"}}
          args: [--ctx-size, "512", --threads, "1", --parallel, "1", --metrics, --no-cache-prompt, --lora, {SCRATCH}/noise.gguf]
          openAI: {{servedNames: [HuggingFaceTB/SmolLM2], adapters: [{{name: noise, index: 0}}]}}
          maxReplicas: 2
          scaleMetrics: ["llamacpp:requests_processing", "llamacpp:requests_deferred"]
        """).loaded()
    key, small = new_key("team", "--model", "HuggingFaceTB/SmolLM2"), new_key("trial", "--model=keyed", "--tokens-per-minute=10")
    until(lambda: send(model.address, "GET", "/health")[0] == 401 and send(model.address, "GET", "/health", key=small)[0] == 200)
    ask = """
        import json
        def ask(model="HuggingFaceTB/SmolLM2"):
            question = [{"role": "user", "content": "What is the capital of France?"}]
            try:
                # Without the grammar the adapter's noise is no UTF-8, which the server reports as an error.
                stream = client.chat.completions.create(model=model, messages=question, temperature=0, max_tokens=12, stream=True,
                                                        extra_body={"grammar": "root ::= [ -~]+"})
                return "".join(chunk.choices[0].delta.content or "" for chunk in stream)
            except (openai.AuthenticationError, openai.RateLimitError) as error:
                return [error.status_code, error.code]
        print(json.dumps([%s]))"""
    base, adapted = json.loads(client(ask % "ask(), ask('noise')", key))
    assert "Paris" in base and adapted != base, (base, adapted)
    same(json.loads(client(ask % "ask()", "sk-wrong")), [[401, "invalid_api_key"]])
    same(json.loads(client(ask % "ask(), ask()", small)), [base, [429, "rate_limit_exceeded"]])
    same(chat(ENDPOINT, "keyed", key, max_tokens=5)[0], 200)
    own = dict(line.split() for line in send(model.address, "GET", "/metrics", key=key)[1].splitlines() if line[0] != "#")
    same([metric(model.address, "tokens_total", kind) for kind in ("prompt", "completion")],
         [float(own[f"llamacpp:{name}_total"]) for name in ("prompt_tokens", "tokens_predicted")])
    until(lambda: "engineLoad" in k("get", "leases", "-l", "models.keelson.dev/deployment=keyed", "-o", "yaml"))
    print(k("top", "models", "keyed"), k("top", "models", "keyed", "--by-key"), sep="")


install(onnx_embeddings="model-clients", llama_cpp="llama")
k("apply", "-f", ROOT + "/manifests/runtimes/openai-endpoint.yaml")
ENDPOINT = until(lambda: get("service", "openai")["spec"]["clusterIP"])
run([onnx_embeddings_tell_related_sentences_from_others, smollm_streams_its_answer], [keys_limits_counts_names_and_adapters_work_on_llama_cpp])
