"""What the steps of one release share: its machines, the packages and a client."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import network
from api import API, CORE, Object, has_condition
from checks import ERRORS, eventually
from image import Image
from manual import follow
from vm import Machine


@dataclass
class Lab:
    release: str
    image: Image
    keelson: Path
    peer: network.Peer
    directory: Path
    seed: int
    machines: dict[int, Machine] = field(default_factory=dict)
    # Set while the first machine runs a server.
    client: API | None = None

    @property
    def server(self) -> Machine:
        return self.machines[2]

    @property
    def api(self) -> API:
        assert self.client is not None
        return self.client

    def boot(self, number: int, package: str = "current", kernel_arguments: str = "") -> Machine:
        """Starts a new machine, on which `make package` or `make dist` seems to have run."""
        if number in self.machines:
            self.machines[number].cut_power()
        machine: Machine = Machine(self.image, number, self.directory)
        self.machines[number] = machine
        machine.start(kernel_arguments)
        machine.run(
            f"curl -fsS --retry 100 --retry-delay 1 --retry-all-errors"
            f" -o /etc/ssl/certs/registry.pem http://{network.GATEWAY}/registry.crt"
        )
        self.copy_package(machine, package)
        return machine

    def copy_package(self, machine: Machine, package: str) -> None:
        place, pattern = ("dist", "*.tar.gz") if package == "dist" else ("package", "*.deb")
        name: str = next((self.peer.files / package).glob(pattern)).name
        machine.run(
            "rm -rf .build && curl -fsS --create-dirs"
            f" -o .build/{place}/{name} http://{network.GATEWAY}/{package}/{name}",
            user="user",
        )

    def install(self, package: str = "current") -> None:
        """Replaces the first machine by a new one that runs a server."""
        self.client = None
        self.boot(2, package)
        follow(self.server, "install")
        follow(self.server, "start")
        self.connect()
        self.ready_node("one")

    def connect(self) -> None:
        kubeconfig: str = self.server.run("cat /var/lib/keelson/server/kubeconfig")
        self.client = API(self.keelson, kubeconfig, self.server.address, self.directory)
        network.route_services(self.server.address)
        eventually("the API responds", lambda: self.api.get(f"{CORE}/serviceaccounts/default"))

    def power_on(self) -> None:
        self.api.disconnect()
        self.server.start()
        # Waiting in the guest costs less than a TLS handshake every second.
        self.server.run("systemctl is-system-running --wait || systemctl is-active keelson-server")
        eventually("the API responds", lambda: self.api.get(f"{CORE}/serviceaccounts/default"))

    def ready_node(self, name: str) -> Object:
        def ready() -> Object | None:
            node: Object = self.api.get(f"/api/v1/nodes/{name}")
            return node if has_condition(node) else None

        return eventually(f"the node {name} is Ready", ready)

    def close(self) -> None:
        for machine in self.machines.values():
            machine.cut_power()
        self.machines.clear()
        self.client = None

    def logs(self) -> Iterator[str]:
        for machine in self.machines.values():
            yield from machine.logs()
        if self.client is not None and self.server.is_running:
            try:
                yield self.api.cli("get", "nodes,pods", "-o", "wide", "--request-timeout=60s")
                yield self.api.cli("get", "events", "--field-selector=type=Warning")
            except ERRORS as error:
                yield str(error)
