"""Runs the test's commands in the guest, one JSON line each way.

It uses a virtio port, which costs less than ssh and works whatever happens to the network.
"""

import json
import os
import subprocess


def run(script: str, user: str) -> dict[str, object]:
    home: str = "/root" if user == "root" else f"/home/{user}"
    path: str = "/usr/sbin:/usr/bin:/sbin:/bin" if user == "root" else "/usr/bin:/bin"
    # A file, since a daemon that the script starts would keep a pipe open.
    with open(os.memfd_create("output"), "w+", errors="replace") as output:
        code: int = subprocess.call(
            ["/bin/bash", "-e", "-o", "pipefail", "-c", script],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            cwd=home,
            env={"HOME": home, "USER": user, "PATH": path, "LANG": "C.UTF-8"},
            user=user,
            group=user,
        )
        output.seek(0)
        return {"code": code, "output": output.read()}


def serve(port: int, request: dict[str, str]) -> None:
    response: dict[str, object] = run(request["script"], request["user"]) | {"id": request["id"]}
    rest: bytes = json.dumps(response).encode() + b"\n"
    while rest:
        rest = rest[os.write(port, rest) :]


def main() -> None:
    name: str = os.listdir("/sys/class/virtio-ports")[0]
    port: int = os.open(f"/dev/{name}", os.O_RDWR)
    os.write(port, b'{"id": "booted"}\n')
    with open(port, "rb") as requests:
        for line in requests:
            # In a process of its own, so that the journal can be read when a command hangs.
            if os.fork() == 0:
                serve(port, json.loads(line))
                os._exit(0)
            os.waitpid(-1, os.WNOHANG)


if __name__ == "__main__":
    main()
