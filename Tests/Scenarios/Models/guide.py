"""The models guide word for word, on a node that has no model server."""

import os
import re
import subprocess

from serving import KEELSON, ROOT, SCRATCH, same


def the_guide():
    """Runs each `sh` block. The `text` block after it has lines of its output, in which … stands for anything."""
    os.makedirs(SCRATCH + "/bin")
    os.symlink(KEELSON, SCRATCH + "/bin/keelson")
    blocks = re.findall(r"```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?", open(ROOT + "/docs/guides/MODELS.md").read().split("\n## Reference\n")[0], re.S)
    assert len(blocks) >= 4
    for commands, expected in blocks:
        done = subprocess.run(["bash", "-ec", commands], cwd=SCRATCH, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={**os.environ, "PATH": SCRATCH + "/bin:/usr/bin:/bin"})
        print(done.stdout, flush=True)
        same(done.returncode, 1 if expected.startswith("error:") else 0)
        for line in expected.splitlines():
            assert re.search(".*".join(map(re.escape, line.split("…"))), done.stdout), line


the_guide()
