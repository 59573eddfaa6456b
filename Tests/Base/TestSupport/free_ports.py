"""Ports for the servers of test scripts that run side by side."""

import os
import socket

# Apart from TestPorts.swift, node ports and the kernel's ephemeral ports.
PORTS = range(21_000, 30_000)


def free_port():
    """A port that no other script gets while this one runs, whether or not it is bound."""
    for offset in range(len(PORTS)):
        port = PORTS[(os.getpid() * 97 + offset) % len(PORTS)]
        claim = socket.socket(socket.AF_UNIX)
        try:
            # An abstract address is exclusive in its network namespace, and ends with its process.
            claim.bind(f"\0keelson-test-port-{port}")
            with socket.socket() as probe:
                probe.bind(("127.0.0.1", port))
        except OSError:
            claim.close()
            continue
        claim.detach()
        return port
    raise OSError("no free port")
