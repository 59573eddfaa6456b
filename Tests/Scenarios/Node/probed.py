"""Servers for probes, on the address given: HTTP 8080, HTTPS 8443 and gRPC health 9090."""
import concurrent.futures
import socket
import ssl
import sys
import threading

import grpc

address, certificate = sys.argv[1:]
RESPONSES = {
    b"/open": b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
    b"/moved": b"HTTP/1.1 302 Found\r\nLocation: /broken\r\nContent-Length: 0\r\n\r\n",
    b"/broken": b"HTTP/1.1 500 Internal Server Error\r\nContent-Length: 0\r\n\r\n",
}


def respond(connection, context):
    """Leaves it to the client to close the connection."""
    with context.wrap_socket(connection, server_side=True) if context else connection as stream:
        while request := stream.recv(4096):
            stream.sendall(RESPONSES[request.split()[1]])


def serve(port, context):
    server = socket.create_server((address, port))
    while True:
        threading.Thread(target=respond, args=(server.accept()[0], context)).start()


def check(request, _):
    """NOT_SERVING for the service `sick`, else SERVING."""
    return b"\x08\x02" if b"sick" in request else b"\x08\x01"


health = grpc.server(concurrent.futures.ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler(
    "grpc.health.v1.Health", {"Check": grpc.unary_unary_rpc_method_handler(check)})])
health.add_insecure_port(f"{address}:9090")
health.start()
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(certificate)
threading.Thread(target=serve, args=(8443, tls)).start()
serve(8080, None)
