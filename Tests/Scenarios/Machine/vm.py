"""A virtual machine under qemu's software emulation."""

import json
import os
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any, BinaryIO

from checks import ERRORS, PATIENCE_SECONDS, Failure, eventually, expect
from image import Image

# All but the first line saves CPU. Without address randomisation qemu reuses its translation of
# a program's code at the next start.
KERNEL_ARGUMENTS: str = (
    "console=ttyS0 loglevel=5 panic=-1 systemd.show_status=error"
    " norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests nowatchdog"
    " no_timer_check tsc=reliable noreplace-smp rodata=off lsm=landlock,yama,apparmor"
)
NOISE: str = "pam_unix|mount: Deactivated|veth[0-9a-f]{8}|level=info"


class Machine:
    """Host `number` of 192.0.2.0/24, on a fresh copy of the image."""

    def __init__(self, image: Image, number: int, directory: Path) -> None:
        self.image: Image = image
        self.number: int = number
        self.address: str = f"192.0.2.{number}"
        self.disk: Path = directory / f"disk-{number}.qcow2"
        self.console: Path = directory / f"console-{number}.log"
        self.qemu: subprocess.Popen[bytes] | None = None
        self.port: socket.socket
        self.responses: BinaryIO
        self.requests: int = 0
        create: list[str] = ["qemu-img", "create", "-q", "-f", "qcow2", "-F", "raw"]
        subprocess.check_call([*create, "-b", image.disk, self.disk])

    def start(self, kernel_arguments: str = "") -> None:
        self.port, theirs = socket.socketpair()
        self.port.settimeout(PATIENCE_SECONDS)
        self.responses = self.port.makefile("rb")
        identity: str = f"systemd.machine_id={self.number:032}"
        with theirs:
            self.qemu = subprocess.Popen(
                [
                    *("setpriv", "--pdeathsig", "KILL", "qemu-system-x86_64"),
                    *("-nodefaults", "-display", "none", "-no-reboot", "-m", "2048"),
                    # One processor needs no emulation of atomic instructions and barriers.
                    *("-accel", "tcg,thread=single,tb-size=1024", "-smp", "1"),
                    *("-kernel", self.image.kernel, "-initrd", self.image.initramfs),
                    *("-append", f"{KERNEL_ARGUMENTS} {identity} {kernel_arguments}"),
                    *("-serial", f"file:{self.console}"),
                    # The host's page cache is the guest's disk: it outlives qemu.
                    *("-drive", f"file={self.disk},if=virtio,cache=unsafe"),
                    *("-netdev", f"tap,id=net,ifname=tap{self.number},script=no,downscript=no"),
                    "-device",
                    f"virtio-net-pci,netdev=net,mac=52:54:00:00:00:{self.number:02},romfile=",
                    *("-chardev", f"socket,id=agent,fd={theirs.fileno()}"),
                    *("-device", "virtio-serial-pci,max_ports=2"),
                    *("-device", "virtserialport,chardev=agent"),
                ],
                stdin=subprocess.DEVNULL,
                pass_fds=[theirs.fileno()],
            )
        self.response("booted")

    @property
    def is_running(self) -> bool:
        return self.qemu is not None and self.qemu.poll() is None

    def cut_power(self) -> None:
        """What the guest has not written to its disk is lost."""
        if self.qemu is not None:
            self.qemu.kill()
            self.qemu.wait()
            self.responses.close()
            self.port.close()
            self.qemu = None

    def shut_down(self) -> str:
        """Begins a reboot, waits for its end and returns the console's output. `start` boots."""
        self.send("systemctl reboot", "root")
        eventually("the machine shuts down", lambda: not self.is_running, pause=0.2)
        self.cut_power()
        return self.console.read_text(errors="replace")

    def send(self, script: str, user: str) -> str:
        self.requests += 1
        request: dict[str, str] = {"id": str(self.requests), "script": script, "user": user}
        self.port.sendall(json.dumps(request).encode() + b"\n")
        return request["id"]

    def response(self, identifier: str) -> dict[str, Any]:
        try:
            for line in self.responses:
                response: dict[str, Any] = json.loads(line)
                if response["id"] == identifier:
                    return response
        except TimeoutError:
            # A file that has timed out cannot be read again.
            self.responses = self.port.makefile("rb")
            raise Failure("the guest did not respond in time") from None
        raise Failure("qemu has ended")

    def attempt(self, script: str, user: str = "root") -> tuple[int, str]:
        """Runs bash in the guest, and returns its exit code and both outputs."""
        try:
            response: dict[str, Any] = self.response(self.send(script, user))
        except Failure as failure:
            raise Failure(f"{script}: {failure}") from None
        if os.environ.get("VERBOSE"):
            print(f"{user}@{self.address}$ {script}\n{response['output']}", end="", flush=True)
        return response["code"], response["output"].strip()

    def run(self, script: str, user: str = "root") -> str:
        code, output = self.attempt(script, user)
        expect(code == 0, f"`{script}` exited with {code}:\n{output}")
        return output

    def logs(self) -> Iterator[str]:
        yield f"-- console of {self.address}\n{self.console.read_text(errors='replace')[-3000:]}"
        if not self.is_running:
            return
        for script in (
            f"journalctl --no-hostname --lines 1000 | grep -vE '{NOISE}' | tail -n 100",
            "tail -n 20 /var/lib/keelson/*/node/containerd.log",
        ):
            try:
                yield f"-- {script} on {self.address}\n{self.attempt(script)[1]}"
            except ERRORS as error:
                yield f"-- {error}"
                return
