"""Lists every stable kind that the Python client knows, with an object of each seed in it."""

import pathlib
import re
import sys

import kubernetes
import urllib3
import yaml

import conformance
import servers

urllib3.disable_warnings()
with servers.keelson(sys.argv[1], "store,api,controllers") as server:
    assert kubernetes.__version__.split(".")[0] == server.get("/version")["minor"], kubernetes.__version__
    comparison = conformance.Comparison(server, server)
    for seed in yaml.safe_load(pathlib.Path(__file__).with_name("seeds.yaml").read_text()):
        seed = dict(seed, metadata={"name": "seed"})
        code, body, _ = server.request("POST", comparison.path(seed), seed)
        assert code == 201, body
    client = kubernetes.config.new_client_from_config_dict({
        "current-context": "test", "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{server.port}", "insecure-skip-tls-verify": True}}],
        "users": [{"name": "test", "user": {"token": servers.TOKEN}}]})
    groups = [getattr(kubernetes.client, name)(client) for name in dir(kubernetes.client) if re.fullmatch(r"\w+V\dApi", name)]
    counts = [len(getattr(group, name)().items) for group in groups for name in dir(group)
              if re.fullmatch(r"list_(?!namespaced_)\w+(?<!_http_info)(?<!_preload_content)", name)]
    assert counts
    print(f"client {kubernetes.__version__} lists {len(counts)} kinds with {sum(counts)} objects")
