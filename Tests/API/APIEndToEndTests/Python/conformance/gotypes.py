"""Reads the struct types of a 64-bit Go program from its reflection data.

OpenAPI does not say which fields are pointers, which are `omitempty`, or what their protobuf
numbers are. The struct tags in the kube-apiserver binary do.
"""

import collections
import re
import struct

Field = collections.namedtuple("Field", "type tags")
BOOL, MAP, POINTER, SLICE, STRING, STRUCT = 1, 21, 22, 23, 24, 25


class Program:
    def __init__(self, path):
        data = path.read_bytes()
        table, = struct.unpack_from("<Q", data, 0x28)
        count, names = struct.unpack_from("<HH", data, 0x3C)
        headers = [struct.unpack_from("<IIQQQQ", data, table + 64 * n) for n in range(count)]
        sections = {}
        for name, _, _, address, offset, size in headers:
            start = headers[names][4] + name
            sections[data[start:data.index(0, start)].decode()] = address, data[offset:offset + size]
        # A position-independent program has its types where the loader relocates them.
        self.base, types = sections.get(".data.rel.ro") or sections[".rodata"]
        self.data = bytearray(types)
        for address, _, value in struct.iter_unpack("<QQQ", sections.get(".rela", (0, b""))[1]):
            if 0 <= address - self.base < len(types):
                struct.pack_into("<Q", self.data, address - self.base, value)
        links = (sections.get(".data.rel.ro.typelink") or sections[".typelink"])[1]
        self.structs = {}
        for offset, in struct.iter_unpack("<i", links):
            if self.kind(offset) == POINTER and self.kind(self.element(offset)) == STRUCT:
                self.structs[self.name(self.element(offset))] = self.element(offset)

    def kind(self, type):
        return self.data[type + 23] & 31

    def element(self, type):
        """What a pointer points to, a slice holds or a map maps to."""
        return self.pointer(type + (56 if self.kind(type) == MAP else 48))

    def name(self, type):
        """The name that OpenAPI gives a struct, as in io.k8s.api.core.v1.Pod."""
        if not self.data[type + 20] & 1:
            return ""
        short = self.text(struct.unpack_from("<i", self.data, type + 40)[0] + 1)[0]
        package = self.text(struct.unpack_from("<i", self.data, type + 80)[0] + 1)[0]
        host, *rest = package.split("/")
        return ".".join(host.split(".")[::-1] + rest + [short.split(".")[-1]])

    def fields(self, type):
        start = self.pointer(type + 56)
        for index in range(struct.unpack_from("<Q", self.data, type + 64)[0]):
            name = self.pointer(start + 24 * index)
            _, end = self.text(name + 1)
            tags = self.text(end)[0] if self.data[name] & 2 else ""
            yield Field(self.pointer(start + 24 * index + 8),
                        dict(re.findall(r'(\w+):"([^"]*)"', tags)))

    def pointer(self, offset):
        return struct.unpack_from("<Q", self.data, offset)[0] - self.base

    def text(self, offset):
        length = shift = 0
        while True:
            byte = self.data[offset]
            length |= (byte & 127) << shift
            offset, shift = offset + 1, shift + 7
            if byte < 128:
                return self.data[offset:offset + length].decode(errors="replace"), offset + length
