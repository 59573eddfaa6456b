"""Lets a program find its loader and libraries by its own path, with the entry point of start.c."""

import struct
import subprocess
import tempfile
from pathlib import Path
from typing import NamedTuple

PT_LOAD: int = 1
PT_INTERP: int = 3
PT_PHDR: int = 6
READ_AND_EXECUTE: int = 5
# The largest page size of arm64.
ALIGNMENT: int = 1 << 16
SEGMENT: struct.Struct = struct.Struct("<IIQQQQQQ")
# The offsets of e_entry and e_phoff, and of e_phnum.
ENTRY_AT: int = 24
COUNT_AT: int = 56
LINKER_SCRIPT: str = "SECTIONS { .text 0 : { *(.entry) *(.text*) *(.rodata*) } }"


class Segment(NamedTuple):
    kind: int
    flags: int
    offset: int
    address: int
    physical_address: int
    file_size: int
    memory_size: int
    alignment: int


def start_code(program_entry: int, triple: str) -> bytes:
    """Position-independent code and constants, which begin with the entry point."""
    with tempfile.TemporaryDirectory() as directory:
        script, linked, code = (Path(directory, name) for name in ("script", "linked", "code"))
        script.write_text(LINKER_SCRIPT)
        subprocess.check_call(
            [
                *(f"{triple}-gcc", "-O2", "-Wall", "-Werror", "-ffreestanding", "-fPIE"),
                *("-fno-stack-protector", "-fvisibility=hidden", "-nostdlib", "-static"),
                *("-Wl,--build-id=none", f"-DPROGRAM_ENTRY={program_entry}", "-T", script),
                *(Path(__file__).with_name("start.c"), "-o", linked),
            ]
        )
        subprocess.check_call([f"{triple}-objcopy", "-O", "binary", "-j", ".text", linked, code])
        return code.read_bytes()


def aligned(number: int) -> int:
    return number + -number % ALIGNMENT


def make_relocatable(program: Path, triple: str) -> None:
    """Replaces its PT_INTERP by a segment with that code. Nothing may strip it afterwards."""
    data: bytearray = bytearray(program.read_bytes())
    entry, table = struct.unpack_from("<QQ", data, ENTRY_AT)
    (count,) = struct.unpack_from("<H", data, COUNT_AT)
    segments: list[Segment] = [
        Segment(*SEGMENT.unpack_from(data, table + index * SEGMENT.size)) for index in range(count)
    ]
    others: list[Segment] = [each for each in segments if each.kind != PT_INTERP]
    has_runpath: bool = b"(RUNPATH)" in subprocess.check_output(["readelf", "-d", program])
    if len(others) == count or segments[0].kind != PT_PHDR or not has_runpath:
        raise SystemExit("error: the binary must be as `make keelson` links it, with a RUNPATH")
    code: bytes = start_code(entry, triple)
    last: int = max(index for index, each in enumerate(others) if each.kind == PT_LOAD)
    offset: int = aligned(len(data))
    address: int = aligned(others[last].address + others[last].memory_size)
    size: int = len(code)
    others.insert(
        last + 1, Segment(PT_LOAD, READ_AND_EXECUTE, offset, address, address, size, size, ALIGNMENT)
    )
    for index, each in enumerate(others):
        SEGMENT.pack_into(data, table + index * SEGMENT.size, *each)
    struct.pack_into("<Q", data, ENTRY_AT, address)
    program.write_bytes(data.ljust(offset, b"\0") + code)
