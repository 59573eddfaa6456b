"""A stand-in for pods and clients: `serve NAME`, `udp HOST PORT SOURCE_PORT [SECONDS]` or `dns [ADDRESS]`."""
import contextlib
import socket
import sys
import threading


def datagrams(port, reply):
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("0.0.0.0", port))
    while True:
        data, client = server.recvfrom(2048)
        server.sendto(reply(data, client), client)


def serve(name):
    """Tells each client, over HTTP and UDP, the server's name and the client's address."""
    def text(_, client):
        return f"{name} {client[0]}\n".encode()

    def respond(connection, client):
        with connection, contextlib.suppress(OSError):
            connection.recv(4096)
            connection.sendall(b"HTTP/1.0 200 OK\r\n\r\n" + text(None, client))

    threading.Thread(target=datagrams, args=(8080, text), daemon=True).start()
    server = socket.create_server(("0.0.0.0", 8080))
    while True:
        threading.Thread(target=respond, args=server.accept(), daemon=True).start()


def udp(host, port, source_port, seconds=60):
    client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    client.bind(("0.0.0.0", int(source_port)))
    client.settimeout(int(seconds))
    client.sendto(b"?", (host, int(port)))
    print(client.recv(2048).decode(), end="")


def dns(address="198.51.100.7"):
    """Answers every query with one address."""
    def answer(query, _):
        question = query[12:query.index(0, 12) + 5]
        return (query[:2] + bytes.fromhex("8180 0001 0001 0000 0000") + question
                + bytes.fromhex("c00c 0001 0001 0000003c 0004") + socket.inet_aton(address))

    datagrams(53, answer)


{"serve": serve, "udp": udp, "dns": dns}[sys.argv[1]](*sys.argv[2:])
