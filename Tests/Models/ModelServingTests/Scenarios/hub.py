"""Models from the Hugging Face hub on ONNX Runtime and llama.cpp, asked by the stock openai client."""

import json
import textwrap

from serving import HERE, ROOT, SCRATCH, apply, get, k, run, thing, until
from shipped import TOOLS, Deployed, install, python


def client(program):
    return python("model-clients", f"import openai; client = openai.OpenAI(base_url='http://{ENDPOINT}/v1', api_key='none')\n" + textwrap.dedent(program))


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
    # The repository has no GGUF file: a pod converts it.
    command = [TOOLS + "/model-clients/bin/python3", HERE + "/smollm_gguf.py", "$(MODEL_PATH)", SCRATCH + "/smollm.gguf"]
    source = {"uri": "hf://HuggingFaceTB/SmolLM2-135M-Instruct", "include": "config.json,tokenizer*.json,model.safetensors"}
    apply(thing("Pod", "convert", {
        "restartPolicy": "Never", "containers": [{"name": "main", "image": "host", "command": command}],
        "volumes": [{"name": "model", "csi": {"driver": "models.keelson.dev", "volumeAttributes": source}}]}, "v1"))
    until(lambda: get("pod", "convert")["status"]["phase"] in ("Succeeded", "Failed"), 2)
    assert get("pod", "convert")["status"]["phase"] == "Succeeded", k("logs", "convert")
    Deployed("chat", f"""
        apiVersion: models.keelson.dev/v1alpha1
        kind: ModelDeployment
        metadata: {{name: chat}}
        spec:
          model: {{format: {{name: gguf}}, uri: "file://{SCRATCH}/smollm.gguf"}}
          args: [--ctx-size, "512", --threads, "1", --parallel, "1"]
        """).loaded()
    pieces = json.loads(client("""
        import json
        assert "chat" in [model.id for model in client.models.list()]
        question = [{"role": "user", "content": "What is the capital of France?"}]
        stream = client.chat.completions.create(model="chat", messages=question, temperature=0, max_tokens=20, stream=True)
        print(json.dumps([chunk.choices[0].delta.content or "" for chunk in stream if chunk.choices]))"""))
    assert len(pieces) > 3 and "Paris" in "".join(pieces), pieces


install(onnx_embeddings="model-clients", llama_cpp="llama")
k("apply", "-f", ROOT + "/manifests/runtimes/openai-endpoint.yaml")
ENDPOINT = until(lambda: get("service", "openai")["spec"]["clusterIP"])
run([onnx_embeddings_tell_related_sentences_from_others, smollm_streams_its_answer])
