"""The node plugin of the CSI driver disks.test, whose volumes are directories that all nodes see.

    csi_driver.py NODE DISKS [KUBELET]

With the kubelet's directory, it runs outside a pod.

It reads each call with CSI's own descriptor, appends it to DISKS/calls, and writes what breaks the
specification to DISKS/violations. While DISKS/fail-METHOD exists, a call takes effect and then fails.
"""

import ctypes
import json
import sys
import threading
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc
from google.protobuf import json_format, message_factory
from google.protobuf.descriptor import MethodDescriptor, ServiceDescriptor

ROOT: Path = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT / "Tests/Node/ContainerTests/Support"))
import proto_peer  # noqa: E402

NAME: str = "disks.test"
KUBELET: str = "".join(sys.argv[3:])
ENDPOINT: str = f"{KUBELET}/csi.sock" if KUBELET else f"/var/lib/kubelet/plugins/{NAME}/csi.sock"
NODE: str = sys.argv[1]
DISKS: Path = Path(sys.argv[2])
MS_BIND: int = 4096
LIBC: ctypes.CDLL = ctypes.CDLL(None, use_errno=True)

Message = dict[str, Any]


def require(condition: object, rule: str) -> None:
    if not condition:
        raise ValueError(rule)


def is_mounted(path: str) -> bool:
    return f" {path} " in Path("/proc/self/mountinfo").read_text()


def bind(source: Path | str, target: str) -> None:
    if not is_mounted(target):
        failed: int = LIBC.mount(str(source).encode(), target.encode(), None, MS_BIND, None)
        require(not failed, f"mount: errno {ctypes.get_errno()}")


def unbind(target: str) -> None:
    if is_mounted(target):
        require(not LIBC.umount(target.encode()), f"umount: errno {ctypes.get_errno()}")


class Plugin:
    def GetInfo(self, _: Message) -> Message:
        return {
            "type": "CSIPlugin",
            "name": NAME,
            "endpoint": ENDPOINT,
            "supported_versions": ["1.0.0"],
        }

    def NotifyRegistrationStatus(self, request: Message) -> None:
        require(request.get("plugin_registered"), "registration failed")

    def NodeGetInfo(self, _: Message) -> Message:
        return {
            "node_id": f"id-{NODE}",
            "max_volumes_per_node": 64 if KUBELET else 8,
            "accessible_topology": {"segments": {f"{NAME}/rack": "one"}},
        }

    def NodeGetCapabilities(self, _: Message) -> Message:
        kinds: list[str] = ["STAGE_UNSTAGE_VOLUME", "EXPAND_VOLUME"]
        return {"capabilities": [{"rpc": {"type": kind}} for kind in kinds]}

    def NodeStageVolume(self, request: Message) -> None:
        volume, staging = request["volume_id"], request["staging_target_path"]
        require((DISKS / f"{volume}.attached").read_text() == NODE, "staged before it was attached")
        require(request["publish_context"] == {"node": NODE}, "not the attacher's context")
        require(Path(staging).is_dir(), "the staging path must exist")
        (DISKS / f"{volume}.staged").write_text(NODE)
        if "mount" in request["volume_capability"]:
            bind(DISKS / volume, staging)

    def NodePublishVolume(self, request: Message) -> None:
        volume, target = request["volume_id"], Path(request["target_path"])
        require(request["volume_capability"]["access_mode"], "no access mode")
        require(target.parent.is_dir(), "the target's parent must exist")
        if request["volume_context"]["csi.storage.k8s.io/ephemeral"] == "true":
            require("staging_target_path" not in request, "an inline volume is not staged")
            source: Path = DISKS / volume
            source.mkdir(exist_ok=True)
            (source / "secret").write_text(request.get("secrets", {}).get("key", ""))
        else:
            require((DISKS / f"{volume}.staged").read_text() == NODE, "published before staged")
            source = Path(request["staging_target_path"])
        if "block" in request["volume_capability"]:
            # Loop devices are shared by the whole machine, and a device of any kind will do.
            target.touch()
            source = Path("/dev/zero")
        else:
            require(source.parent == DISKS or is_mounted(str(source)), "staged before a reboot")
            target.mkdir(exist_ok=True)
        bind(source, str(target))

    def NodeExpandVolume(self, request: Message) -> None:
        require(is_mounted(request["volume_path"]), "expanded where it is not published")
        size: str = request["capacity_range"]["required_bytes"]
        (DISKS / request["volume_id"] / "size").write_text(size)

    def NodeUnpublishVolume(self, request: Message) -> None:
        unbind(request["target_path"])

    def NodeUnstageVolume(self, request: Message) -> None:
        volume: str = request["volume_id"]
        unbind(request["staging_target_path"])
        mounts: list[str] = Path("/proc/self/mountinfo").read_text().splitlines()
        published: list[str] = [line for line in mounts if f"/{volume} /var/lib/kubelet/" in line]
        require(not published, "unstaged while it is published")
        (DISKS / f"{volume}.staged").unlink(missing_ok=True)


LOCKS: dict[str, threading.Lock] = {}


def append(name: str, line: str) -> None:
    with (DISKS / name).open("a") as file:
        file.write(line + "\n")


def handler(method: MethodDescriptor, work: Callable[[Message], Any]) -> grpc.RpcMethodHandler:
    factory = message_factory.MessageFactory()

    def respond(data: bytes, context: grpc.ServicerContext) -> bytes:
        request = factory.GetPrototype(method.input_type).FromString(data)
        size: int = request.ByteSize()
        request.DiscardUnknownFields()
        named: Message = json_format.MessageToDict(request, preserving_proto_field_name=True)
        append("calls", f"{NODE} {method.name} {json.dumps(named, sort_keys=True)}")
        lock: threading.Lock = LOCKS.setdefault(named.get("volume_id", ""), threading.Lock())
        try:
            require(request.ByteSize() == size, "unknown fields")
            require(not lock.locked(), "two calls about one volume at a time")
            with lock:
                result: Message = work(named) or {}
        except (ValueError, KeyError, OSError) as error:
            append("violations", f"{NODE} {method.name}: {error!r}")
            context.abort(grpc.StatusCode.FAILED_PRECONDITION, repr(error))
        if (DISKS / f"fail-{method.name}").exists():
            context.abort(grpc.StatusCode.UNAVAILABLE, "the array does not respond")
        response = json_format.ParseDict(result, factory.GetPrototype(method.output_type)())
        return response.SerializeToString()

    return grpc.unary_unary_rpc_method_handler(respond)


def serve(service: ServiceDescriptor, socket: str) -> grpc.Server:
    handlers: dict[str, grpc.RpcMethodHandler] = {
        method.name: handler(method, getattr(Plugin(), method.name))
        for method in service.methods
        if hasattr(Plugin, method.name)
    }
    server: grpc.Server = grpc.server(ThreadPoolExecutor(4))
    server.add_generic_rpc_handlers(
        [grpc.method_handlers_generic_handler(service.full_name, handlers)]
    )
    server.add_insecure_port(f"unix://{socket}")
    server.start()
    return server


if __name__ == "__main__":
    csi = proto_peer.load(str(DISKS / "csi.pb.go"))
    registration = proto_peer.load(str(DISKS / "pluginregistration.proto"))
    registry: str = f"{KUBELET}/plugins_registry" if KUBELET else "/registration"
    servers: list[grpc.Server] = [
        serve(csi.services_by_name["Node"], ENDPOINT if KUBELET else "/csi/csi.sock"),
        serve(registration.services_by_name["Registration"], f"{registry}/{NAME}-reg.sock"),
    ]
    servers[0].wait_for_termination()
