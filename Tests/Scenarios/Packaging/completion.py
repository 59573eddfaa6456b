"""`completion.py SHELL` types lines with a tab into that shell, and checks what it makes of them."""

import os
import pty
import select
import sys
import time
from pathlib import Path

# Each starts a shell in which Ctrl-T writes the line to the file `line`, and clears it.
SHELLS: dict[str, tuple[list[str], str]] = {
    "bash": (
        ["bash", "--norc"],
        "alias k=keelson; source <(keelson completion bash);"
        """ bind -x '"\\C-t": echo "$READLINE_LINE" > line; READLINE_LINE='""",
    ),
    "zsh": (
        ["zsh", "-f"],
        "autoload compinit; compinit -u -D; alias k=keelson; source <(keelson completion zsh);"
        " save() { print -r -- $BUFFER > line; BUFFER= }; zle -N save; bindkey '^T' save",
    ),
    "fish": (
        ["fish", "--no-config"],
        "alias k keelson; keelson completion fish | source; bind \\t complete; bind \\ct 'commandline > line; commandline \"\"'",
    ),
}
LINES: dict[str, str] = {
    "get --context sta": "get --context staging",
    "config use-context ": "config use-context staging",
    "up --service ag": "up --service agent",
    "server --api-l": "server --api-listen",
}


def wait_for(file: Path, terminal: int) -> str:
    screen: bytes = b""
    deadline: float = time.monotonic() + int(os.environ["PATIENCE"])
    while not (file.exists() and file.read_text().endswith("\n")):
        if time.monotonic() > deadline:
            sys.exit(f"no {file} in time; the terminal has {screen!r}")
        if select.select([terminal], [], [], 0.05)[0]:
            screen += os.read(terminal, 65536)
    text: str = file.read_text()
    file.unlink()
    return text.strip()


def main(shell: str) -> None:
    command, setup = SHELLS[shell]
    process, terminal = pty.fork()
    if process == 0:
        os.execvp(command[0], command)
    os.write(terminal, f"{setup}; echo > ready\n".encode())
    wait_for(Path("ready"), terminal)
    for program in ("keelson", "k"):
        for typed, expected in LINES.items():
            os.write(terminal, f"{program} {typed}\t\x14".encode())
            line: str = wait_for(Path("line"), terminal)
            if line != f"{program} {expected}":
                sys.exit(f"{shell} makes {line!r} of {program} {typed}")


if __name__ == "__main__":
    main(sys.argv[1])
