"""The clients and servers of proxy-comparison.sh. One process has sockets in all network namespaces."""
import asyncio
import contextlib
import ctypes
import itertools
import socket
import struct

ENDPOINTS = {
    "pod11": "10.244.0.201", "pod12": "10.244.0.202", "node1": "10.9.0.1",
    "pod21": "10.244.1.201", "pod22": "10.244.1.202", "node2": "10.9.0.2",
}
ADDRESSES = {**ENDPOINTS, "outside": "10.9.0.9"}
PORT = 8080
LIBC = ctypes.CDLL(None, use_errno=True)
HOME = open("/proc/self/ns/net")


class Datagrams(asyncio.DatagramProtocol):
    def __init__(self, name):
        self.name = name

    def connection_made(self, transport):
        self.transport = transport

    def datagram_received(self, data, client):
        self.transport.sendto(b"%s %s %s" % (self.name.encode(), client[0].encode(), data), client)


async def respond(name, reader, writer):
    """Answers each line with both names. After `echo SECONDS`, it returns all that follows that long after its end."""
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while line := await reader.readline():
            if line.startswith(b"echo"):
                data = await reader.read()
                await asyncio.sleep(int(line[5:]))
            else:
                data = b"%s %s %s" % (name.encode(), writer.get_extra_info("peername")[0].encode(), line)
            writer.write(data)
            await writer.drain()


class Network:
    """One of the two networks, by the prefix of its namespaces."""

    def __init__(self, prefix):
        self.namespaces = {name: open(f"/run/netns/{prefix}{name}") for name in ADDRESSES}
        self.servers = []
        # A UDP port that came back early would follow its old conntrack entry.
        self.ports = itertools.cycle(range(11000, 30000))

    def socket(self, place, protocol):
        assert LIBC.setns(self.namespaces[place].fileno(), 0) == 0
        made = socket.socket(socket.AF_INET, socket.SOCK_STREAM if protocol == "TCP" else socket.SOCK_DGRAM)
        assert LIBC.setns(HOME.fileno(), 0) == 0
        made.setblocking(False)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        return made

    async def serve(self):
        for name, address in ENDPOINTS.items():
            stream, datagrams = self.socket(name, "TCP"), self.socket(name, "UDP")
            for listener in (stream, datagrams):
                listener.bind((address, PORT))
            self.servers += [
                await asyncio.start_server(lambda *ends, name=name: respond(name, *ends), sock=stream, backlog=4096),
                await asyncio.get_running_loop().create_datagram_endpoint(lambda name=name: Datagrams(name), sock=datagrams),
            ]


class Client:
    """One connection, or one UDP flow."""

    def __init__(self, network, place, protocol, target):
        self.socket, self.target, self.asked = network.socket(place, protocol), target, 0
        if protocol == "UDP":
            self.socket.bind(("", next(network.ports)))
        # A reset leaves the conntrack table sooner than an orderly close.
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    def close(self):
        self.socket.close()

    async def send(self, data):
        self.asked += 1
        if self.asked == 1:
            await asyncio.get_running_loop().sock_connect(self.socket, self.target)
        await asyncio.get_running_loop().sock_sendall(self.socket, data)

    async def receive(self):
        return await asyncio.get_running_loop().sock_recv(self.socket, 1 << 18)

    async def ask(self, seconds):
        """Returns the endpoint that answers and the client's address as it sees it, or how the attempt has failed."""
        question = b"%d\n" % self.asked
        try:
            async with asyncio.timeout(seconds):
                await self.send(question)
                while answer := await self.receive():
                    if answer.endswith(b" " + question):
                        return tuple(answer.decode().split()[-3:-1])
                return "closed", None
        except TimeoutError:
            return "silent", None
        except OSError as error:
            return type(error).__name__, None

    async def echo(self, data, delay):
        """Sends data, closes its half of the connection, and returns what comes back."""
        received = bytearray()
        with contextlib.suppress(OSError):
            async with asyncio.timeout(delay + 40):
                await self.send(b"echo %d\n" % delay + data)
                self.socket.shutdown(socket.SHUT_WR)
                while piece := await self.receive():
                    received += piece
        return received
