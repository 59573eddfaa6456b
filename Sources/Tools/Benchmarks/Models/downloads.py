"""A download from a server that limits each connection's rate, beside curl's: `make benchmark-downloads`."""

import os
import subprocess
import time

import clouds
from serving import SCRATCH, apply, k, thing

clouds.BUCKET["weights"], clouds.state["rate"] = os.urandom(256 << 20), 8 << 20
url = clouds.URL + "/web/weights"
apply(thing("Model", "large", {"version": "1", "format": {"name": "none"}, "uri": url}))
start = time.monotonic()
subprocess.run(["curl", "-fsS", "-o", SCRATCH + "/weights", url], check=True)
middle = time.monotonic()
k("model", "prefetch", "large")
ours, theirs = time.monotonic() - middle, middle - start
print(f"256 MiB at 8 MiB/s a connection: keelson {ours:.1f} s, curl {theirs:.1f} s, ratio {ours / theirs:.2f} (target 0.30)")
