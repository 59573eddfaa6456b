"""A peer that knows nothing but its own .proto file.

    proto_peer.py check PROTO SWIFT...   prints each field of ours that differs from the file
    proto_peer.py serve PROTO DIRECTORY  serves its methods on DIRECTORY/socket

The server appends each request to DIRECTORY/METHOD.requests as a line of JSON with the file's
names, and responds with DIRECTORY/METHOD.json or else an empty message.
"""

import gzip
import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc
from google.protobuf import (
    descriptor_pb2,
    descriptor_pool,
    json_format,
    message_factory,
    timestamp_pb2,  # noqa: F401 - CSI imports it
    wrappers_pb2,  # noqa: F401 - CSI imports it
)
from google.protobuf.descriptor import Descriptor, FieldDescriptor, FileDescriptor, MethodDescriptor

SCALARS: dict[int, str] = {
    FieldDescriptor.TYPE_STRING: "String",
    FieldDescriptor.TYPE_BYTES: "ProtobufBytes",
    FieldDescriptor.TYPE_BOOL: "Bool",
    FieldDescriptor.TYPE_INT32: "Int64",
    FieldDescriptor.TYPE_INT64: "Int64",
    FieldDescriptor.TYPE_UINT32: "Int64",
    FieldDescriptor.TYPE_UINT64: "Int64",
}
# Names that Swift reserves.
RENAMED: dict[str, str] = {"Protocol": "PortProtocol", "Type": "NodeCapability"}


def load_compiled(path: str) -> FileDescriptor:
    """The descriptor in generated Go code. Debian has CSI's specification only in this form."""
    literal: str = Path(path).read_text().split("gzipped FileDescriptorProto")[1].split("}")[0]
    packed: bytes = bytes.fromhex("".join(re.findall(r"0x(\w\w)", literal)))
    file = descriptor_pb2.FileDescriptorProto.FromString(gzip.decompress(packed))
    descriptor_pool.Default().Add(file)
    return descriptor_pool.Default().FindFileByName(file.name)


def load_embedded(program: str, name: str) -> FileDescriptor:
    """The descriptor of a .proto file inside a Go program."""
    data: bytes = Path(program).read_bytes()
    start: int = data.index(bytes([0x0A, len(name)]) + name.encode() + b"\x12")
    end: int = data.index(b"b\x06proto3", start) + 8
    descriptor_pool.Default().Add(descriptor_pb2.FileDescriptorProto.FromString(data[start:end]))
    return descriptor_pool.Default().FindFileByName(name)


def all_messages(messages: Iterable[Descriptor]) -> Iterator[Descriptor]:
    for message in sorted(messages, key=lambda each: each.name):
        yield from all_messages(message.nested_types)
        yield message


def load(path: str) -> FileDescriptor:
    if path.endswith(".go"):
        return load_compiled(path)
    with tempfile.TemporaryDirectory() as work:
        # The options of Go's generator need a file that is not in the package.
        Path(work, "api.proto").write_text(
            re.sub(r"(?m)^(import|option) .*gogo.*$|\[\(gogo.*\]", "", Path(path).read_text())
        )
        subprocess.check_call(["protoc", "-oset", "api.proto"], cwd=work)
        files = descriptor_pb2.FileDescriptorSet.FromString(Path(work, "set").read_bytes())
    descriptor_pool.Default().Add(files.file[0])
    return descriptor_pool.Default().FindFileByName("api.proto")


def plain(name: str) -> str:
    return name.replace("_", "").replace("`", "").lower()


def swift_types(field: FieldDescriptor) -> list[str]:
    """The Swift types that a field may have."""
    if field.message_type and field.message_type.GetOptions().map_entry:
        return ["[String: String]"]
    if field.message_type:
        types: list[str] = [f"Message<{field.message_type.name}>", "ProtobufBytes"]
    elif field.enum_type:
        types = [RENAMED.get(field.enum_type.name, field.enum_type.name)]
    else:
        types = [SCALARS[field.type]]
    if field.label != FieldDescriptor.LABEL_REPEATED:
        return types
    return ["ProtobufPacked" if name == "Int64" else f"[{name}]" for name in types]


def differences(file: FileDescriptor, swift: str) -> Iterator[str]:
    methods: dict[str, MethodDescriptor] = {
        method.name: method
        for service in file.services_by_name.values()
        for method in service.methods
    }
    # Of nested types with one name the last counts: in CSI, the Node service's.
    messages: dict[str, Descriptor] = {
        message.name: message
        for message in all_messages(file.message_types_by_name.values())
        if not message.full_name.startswith("csi.v1.PluginCapability.")
    }
    count: int = 0
    for name, body in re.findall(r"struct (\w+): Protobuf\w+ \{([^}]*)\}", swift):
        fields = re.findall(r"let (\S+):\s+Field<(.+)> =\s+(\d+)", body)
        count += len(fields)
        message = messages.get(name)
        if message is None:
            if name != "Empty":
                yield f"{name} is unknown"
            continue
        for response in re.findall(r"typealias Response = (\w+)", body):
            method: MethodDescriptor = methods[name.removesuffix("Request")]
            if method.input_type != message or response not in ("Empty", method.output_type.name):
                yield f"{method.name} has other messages"
        theirs: dict[str, FieldDescriptor] = {plain(field.name): field for field in message.fields}
        for ours, kind, number in fields:
            field: FieldDescriptor | None = theirs.get(plain(ours))
            if field is None:
                yield f"{name}.{ours} is unknown"
            elif int(number) != field.number or kind not in swift_types(field):
                yield f"{name}.{ours} is {swift_types(field)[0]} = {field.number}"
    if count != len(re.findall(r": +Field<", swift)) or count == 0:
        yield "some fields were not understood"
    enums = dict(file.enum_types_by_name)
    for message in messages.values():
        enums.update(message.enum_types_by_name)
    enums = {RENAMED.get(name, name): enum for name, enum in enums.items()}
    for name, cases in re.findall(r"enum (\w+): Int64, ProtobufEnum \{((?:\s+case .*)+)", swift):
        for number, case in enumerate(re.findall(r"(?:case|,) (\S+?)(?=,|\s|$)", cases)):
            value: str = enums[name].values_by_number[number].name
            if plain(case) not in (plain(value), plain(value.partition("_")[2])):
                yield f"{name}.{case} is {value}"


def handler(method: MethodDescriptor, directory: Path) -> grpc.RpcMethodHandler:
    factory = message_factory.MessageFactory()

    def respond(data: bytes, _: grpc.ServicerContext) -> bytes:
        request = factory.GetPrototype(method.input_type).FromString(data)
        size: int = request.ByteSize()
        request.DiscardUnknownFields()
        named = json_format.MessageToDict(request, preserving_proto_field_name=True)
        if request.ByteSize() != size:
            named["unknown fields"] = True
        with (directory / f"{method.name}.requests").open("a") as log:
            log.write(json.dumps(named, sort_keys=True) + "\n")
        response = factory.GetPrototype(method.output_type)()
        given: Path = directory / f"{method.name}.json"
        if given.exists():
            json_format.Parse(given.read_text(), response)
        return response.SerializeToString()

    return grpc.unary_unary_rpc_method_handler(respond)


def serve(file: FileDescriptor, directory: Path) -> None:
    server = grpc.server(ThreadPoolExecutor(1))
    server.add_generic_rpc_handlers(
        [
            grpc.method_handlers_generic_handler(
                service.full_name,
                {method.name: handler(method, directory) for method in service.methods},
            )
            for service in file.services_by_name.values()
        ]
    )
    server.add_insecure_port(f"unix://{directory}/socket")
    server.start()
    (directory / "ready").touch()
    server.wait_for_termination(600)


if __name__ == "__main__":
    if sys.argv[1] == "serve":
        serve(load(sys.argv[2]), Path(sys.argv[3]))
    else:
        sources: str = "".join(Path(path).read_text() for path in sys.argv[3:])
        print("\n".join(differences(load(sys.argv[2]), sources)))
