"""The model server of the built-in Python runtimes (docs/reference/PYTHON-MODELS.md).

A pod gets this package in environment variables, and runs this file's text to unpack and start it.
`launch` and what it imports need only Python 3.9's standard library. The rest runs in the
model's environment.
"""

import base64
import gzip
import hashlib
import json
import os
import sys
import tempfile
from pathlib import Path


def unpack() -> None:
    node = json.loads(os.environ.pop("KEELSON_PYTHON", "{}"))
    cache = Path(node.get("directory", "/mnt/python"), f"user-{os.getuid()}")
    cache.mkdir(mode=0o700, parents=True, exist_ok=True)
    prefix = "KEELSON_MODULE_"
    modules = {
        name[len(prefix) :]: os.environ.pop(name)
        for name in sorted(os.environ)
        if name.startswith(prefix)
    }
    package = (
        cache
        / "servers"
        / hashlib.sha256(repr(modules).encode()).hexdigest()[:24]
        / "keelson_serve"
    )
    package.mkdir(parents=True, exist_ok=True)
    for name, text in modules.items():
        # The Base64 of every gzip stream begins with these characters.
        source = gzip.decompress(base64.b64decode(text)) if text[:4] == "H4sI" else text.encode()
        path = package / f"{name}.py"
        if not path.exists() or path.read_bytes() != source:
            with tempfile.NamedTemporaryFile(dir=package, delete=False) as draft:
                draft.write(source)
            os.replace(draft.name, path)
    sys.path.insert(0, str(package.parent))
    from keelson_serve import launch

    launch.main(cache, node.get("variables", {}))


if __name__ == "__main__":
    unpack()
