"""python3 smollm_gguf.py DIRECTORY FILE BYTES: writes a SmolLM2 checkpoint (bfloat16) as GGUF, with floats of that size."""

import json
import pathlib
import sys

import gguf
import numpy
import safetensors

directory = pathlib.Path(sys.argv[1])
config, tokenizer, chat = (json.loads((directory / f"{name}.json").read_text()) for name in ("config", "tokenizer", "tokenizer_config"))
writer = gguf.GGUFWriter(sys.argv[2], "llama")
for setting, key in {
    "block_count": "num_hidden_layers", "context_length": "max_position_embeddings", "embedding_length": "hidden_size",
    "feed_forward_length": "intermediate_size", "head_count": "num_attention_heads", "head_count_kv": "num_key_value_heads",
    "rope_freq_base": "rope_theta", "layer_norm_rms_eps": "rms_norm_eps", "vocab_size": "vocab_size",
    "bos_token_id": "bos_token_id", "eos_token_id": "eos_token_id",
}.items():
    getattr(writer, "add_" + setting)(config[key])
head_size = config["hidden_size"] // config["num_attention_heads"]
writer.add_rope_dimension_count(head_size)

tokens = [text for text, _ in sorted(tokenizer["model"]["vocab"].items(), key=lambda entry: entry[1])]
special = {token["id"] for token in tokenizer["added_tokens"]}
writer.add_tokenizer_model("gpt2")
writer.add_tokenizer_pre("smollm")
writer.add_token_list(tokens)
writer.add_token_types([gguf.TokenType.CONTROL if id in special else gguf.TokenType.NORMAL for id in range(len(tokens))])
writer.add_token_merges([" ".join(pair) if isinstance(pair, list) else pair for pair in tokenizer["model"]["merges"]])
writer.add_add_bos_token(False)
writer.add_chat_template(chat["chat_template"])

names = gguf.TensorNameMap(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
for name, tensor in safetensors.deserialize((directory / "model.safetensors").read_bytes()):
    # bfloat16 is the upper half of float32.
    values = numpy.left_shift(numpy.frombuffer(tensor["data"], "<u2"), 16, dtype="<u4").view("<f4").reshape(tensor["shape"])
    if name.endswith(("q_proj.weight", "k_proj.weight")):
        # llama.cpp rotates neighbouring rows of a head, the checkpoint its two halves.
        values = values[numpy.arange(len(values)).reshape(-1, 2, head_size // 2).transpose(0, 2, 1).ravel()]
    writer.add_tensor(names.get_name(name, [".weight"]), values.astype("<f" + sys.argv[3] if values.ndim > 1 else "<f4"))
writer.write_header_to_file()
writer.write_kv_data_to_file()
writer.write_tensors_to_file()
writer.close()
