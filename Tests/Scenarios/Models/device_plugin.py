"""A device plugin for example.com/widget: python3 device_plugin.py SOCKET-DIRECTORY STATE-DIRECTORY

Each file in STATE-DIRECTORY is a device and holds its health. The highest IDs are preferred.
"""

import concurrent.futures
import os
import sys
import time

import grpc

sockets, state = sys.argv[1:]


def field(number, value):
    value = value.encode() if isinstance(value, str) else value
    size = len(value)
    return bytes([number << 3 | 2] + ([size] if size < 128 else [size & 127 | 128, size >> 7])) + value


def values(message, wanted):
    """Of a message whose lengths and numbers are below 128."""
    found = []
    while message:
        tag, size, message = message[0], message[1], message[2:]
        value, message = (message[:size], message[size:]) if tag & 7 == 2 else (size, message)
        found += [value] * (tag >> 3 == wanted)
    return found


def list_and_watch(_, context):
    last = None
    while context.is_active():
        devices = {name: open(f"{state}/{name}").read() for name in os.listdir(state)}
        if devices != last:
            last = devices
            yield b"".join(field(1, field(1, name) + field(2, health)) for name, health in devices.items())
        time.sleep(0.2)


def prefer(request, _):
    container = values(request, 1)[0]
    return field(1, b"".join(field(1, name) for name in sorted(values(container, 1))[-values(container, 3)[0]:]))


def allocate(request, _):
    names = b",".join(sorted(values(values(request, 1)[0], 1)))
    return field(1, field(1, field(1, "WIDGETS") + field(2, names))
                 + field(2, field(1, "/mnt") + field(2, state) + b"\x18\x01")
                 + field(3, field(1, "/dev/widget") + field(2, "/dev/zero") + field(3, "r")))


def pre_start(request, _):
    print("reset", b",".join(sorted(values(request, 1))).decode(), flush=True)
    return b""


unary = grpc.unary_unary_rpc_method_handler
methods = {
    "GetDevicePluginOptions": unary(lambda *_: b"\x08\x01\x10\x01"), "Allocate": unary(allocate),
    "GetPreferredAllocation": unary(prefer), "PreStartContainer": unary(pre_start),
    "ListAndWatch": grpc.unary_stream_rpc_method_handler(list_and_watch),
}
while True:
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(4), [grpc.method_handlers_generic_handler("v1beta1.DevicePlugin", methods)])
    server.add_insecure_port(f"unix:{sockets}/widget.sock")
    server.start()
    with grpc.insecure_channel(f"unix:{sockets}/kubelet.sock", [("grpc.default_authority", "localhost")]) as channel:
        register = channel.unary_unary("/v1beta1.Registration/Register")
        for version, endpoint, name in (("v1", "a", "a.b/c"), ("v1beta1", "", "a.b/c"), ("v1beta1", "a", "cpu")):
            try:
                register(field(1, version) + field(2, endpoint) + field(3, name), wait_for_ready=True)
            except grpc.RpcError as error:
                print("refused:", error.details(), flush=True)
        register(field(1, "v1beta1") + field(2, "widget.sock") + field(3, "example.com/widget"), wait_for_ready=True)
    while os.path.exists(sockets + "/widget.sock"):
        time.sleep(0.2)
    server.stop(0).wait()
