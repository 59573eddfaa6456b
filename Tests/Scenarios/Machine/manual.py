"""The guides' commands for an installed machine, whose blocks are named as in "```sh install"."""

import re
from pathlib import Path

from checks import expect
from vm import Machine

ROOT: Path = Path(__file__).resolve().parents[3]
GUIDES: str = "".join(
    (ROOT / f"docs/guides/{name}.md").read_text()
    for name in ("INSTALLING", "FORM-A-CLUSTER", "RECOVERY", "UPGRADING")
)
# steps_recovery.py, Backup/recovery.sh and Cluster/components.sh run the blocks that are left out.
BLOCKS: dict[str, str] = dict(
    re.findall(r"^```sh (?!machine-|store-alone)(\S+)\n(.*?)^```", GUIDES, re.MULTILINE | re.DOTALL)
)
followed: set[str] = set()


def follow(machine: Machine, name: str, placeholders: dict[str, str] | None = None) -> str:
    """Runs a block as an ordinary user with sudo, and returns its output."""
    script: str = BLOCKS[name]
    for placeholder, value in (placeholders or {}).items():
        expect(placeholder in script, f"the block {name} has no {placeholder}")
        script = script.replace(placeholder, value)
    followed.add(name)
    return machine.run(script, user="user")
