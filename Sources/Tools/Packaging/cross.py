"""`cross.py ARCHITECTURE BINARY` builds keelson for another architecture; as root.

Swift's own toolchain has only its machine's standard library, and Debian unstable has both. So
Debian's compiler runs in a chroot, with the other architecture's packages as its sysroot.
"""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from sysroot import MACHINES, ROOT, Sysroot, native

COMPILER: list[str] = ["swiftlang", "swiftlang-dev", "g++"]
LIBRARIES: list[str] = [
    *("libcurl4-openssl-dev", "liblmdb-dev", "libnghttp2-dev", "libre2-dev", "libssl-dev"),
    *("libyaml-dev", "libzstd-dev", "zlib1g-dev"),
]
# The mounts end with their namespace.
ENTER: str = """
    attach() { mkdir -p "$0$2" && mount --rbind "$1" "$0$2"; }
    attach "$1" /target; attach "$2" "$2"; attach /dev /dev; attach /proc /proc
    mkdir -p "$0/tmp"; shift 2
    exec chroot "$0" "$@"
"""


def main(architecture: str, binary: Path) -> None:
    if os.geteuid() != 0:
        raise SystemExit("error: a cross-build needs root, for its chroot")
    target = Sysroot("target", architecture, COMPILER + LIBRARIES)
    host = Sysroot("compiler", native(), [*COMPILER, "coreutils", "dash", "git"])
    places: list[str | Path] = ["--package-path", ROOT, "--scratch-path", ROOT / f".build-{architecture}"]
    # Outside, where git has its settings and the network its names.
    subprocess.check_call(["swift", "package", *places, "resolve"])
    toolchain: str = "usr/libexec/swift"
    resources: str = f"/target/{toolchain}/lib/swift_static"
    # The linker's driver looks there, whatever it is told.
    if not (link := target.path / "usr/lib/swift_static").is_symlink():
        link.symlink_to("../libexec/swift/lib/swift_static")
    triple: str = f"{MACHINES[architecture]}-unknown-linux-gnu"
    flags: list[str] = ["-use-ld=lld", "-sdk", "/target", "-resource-dir", resources]
    subprocess.check_call(
        [
            *("unshare", "--mount", "sh", "-ec", ENTER, host.path, target.path, ROOT),
            *("env", f"PATH=/{toolchain}/bin:/usr/bin", "HOME=/tmp", "TMPDIR=/tmp"),
            *("swift", "build", *places, "--skip-update", "--product", "keelson", "--configuration", "release"),
            *("--static-swift-stdlib", "-debug-info-format", "none", "--triple", triple, "--sdk", "/target"),
            *(word for flag in flags for word in ("-Xswiftc", flag)),
        ]
    )
    shutil.copy(ROOT / f".build-{architecture}/{triple}/release/keelson", binary)


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
