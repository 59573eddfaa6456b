"""`archive.py BINARY DIRECTORY` writes the relocatable archive and the OCI image.

Both are made of this machine's Debian packages (docs/reference/PACKAGE.md).
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import notices
from relocation import make_relocatable

HERE: Path = Path(__file__).resolve().parent
# Sources/Base/HostSystem/Distribution.swift makes this link.
LIBRARY_LINK: str = "/run/keelson/lib"
# By package, as in NodePackage.swift.
NODE_PROGRAMS: dict[str, list[str]] = {
    "containerd": ["containerd", "ctr", "containerd-shim-runc-v2"],
    "runc": ["runc"],
    "containernetworking-plugins": ["bridge", "host-local", "loopback", "portmap"],
    "nftables": ["nft"],
    "iproute2": ["ip", "bridge", "ss"],
    "conntrack": ["conntrack"],
    "iptables": ["xtables-nft-multi"],
    "restic": ["restic"],
}
LOADED_LATER: list[str] = [
    *("libarchive.so.13", "libcrypt.so.1", "libsystemd.so.0"),
    # The machine's NSS modules must get these parts of the same C library.
    *("libdl.so.2", "libm.so.6", "libpthread.so.0", "libresolv.so.2", "librt.so.1", "libutil.so.1"),
]
IPTABLES: str = f"""\
#!/bin/sh
XTABLES_LIBDIR={LIBRARY_LINK}/xtables exec "${{0%/*}}/xtables-nft-multi" "${{0##*/}}" "$@"
"""
USER: int = 65532


def run(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True, env=os.environ | {"LC_ALL": "C"})


def installed(name: str, package: str) -> Path:
    """A program of a node. Docker's package of containerd and runc serves too."""
    is_plugin: bool = package == "containernetworking-plugins"
    places: str = "/usr/lib/cni:/opt/cni/bin" if is_plugin else "/usr/sbin:/usr/bin:/sbin:/bin"
    found: str | None = shutil.which(name, path=places)
    if found is None:
        raise SystemExit(f"error: {name} is missing: install the package {package}")
    return Path(found)


class Tree:
    """An installation below one prefix, and the files that were taken from this machine for it."""

    def __init__(self, prefix: Path) -> None:
        self.libraries: Path = prefix / "lib/keelson"
        self.notices: Path = prefix / "share/doc/keelson/third-party"
        self.taken: set[Path] = set()
        self.noted: set[str] = set()

    def take(self, source: Path, name: str) -> Path:
        target: Path = self.libraries / name
        target.parent.mkdir(parents=True, exist_ok=True)
        if not target.exists():
            shutil.copy(source, target)
        self.taken.add(source.resolve())
        return target

    def take_libraries(self, *programs: Path) -> None:
        listing: str = run("ldd", *programs)
        if "not found" in listing:
            raise SystemExit(f"error: a library is missing:\n{listing}")
        for name, path in re.findall(r"^\t(\S+) => (\S+)", listing, re.MULTILINE):
            self.take(Path(path), name)
        self.take(Path(re.findall(r"^\t(/\S+)", listing, re.MULTILINE)[0]), "ld.so").chmod(0o755)

    def write_notices(self, *packages: str) -> None:
        """For these packages, and those of the files taken so far. Others are the toolchain's."""
        # dpkg knows a file with or without /usr, and complains of the other form.
        paths: set[str] = {str(each).removeprefix(top) for each in self.taken for top in ("", "/usr")}
        search: list[str] = ["dpkg-query", "-S", *paths]
        found: str = subprocess.run(search, capture_output=True, text=True, check=False).stdout
        owners: set[str] = {*packages, *re.findall(r"^(\S+): /", found, re.MULTILINE)}
        notices.add_debian(self.notices, owners - self.noted)
        self.noted |= owners


def add_runtime(tree: Tree, binary: Path) -> None:
    """What every command may need."""
    tree.take_libraries(binary)
    system: Path = next(path.parent for path in tree.taken if path.name.startswith("libc.so"))
    for name in LOADED_LATER:
        tree.take(system / name, name)
    tree.take_libraries(*(system / name for name in LOADED_LATER))
    # Not /etc/ssl, which has this machine's own CAs too.
    authorities: list[Path] = sorted(Path("/usr/share/ca-certificates/mozilla").glob("*.crt"))
    (tree.libraries / "ca-certificates.crt").write_bytes(b"".join(map(Path.read_bytes, authorities)))
    unused: tuple[str, ...] = ("posix", "right", "localtime", "*.*")
    shutil.copytree(
        "/usr/share/zoneinfo", tree.libraries / "zoneinfo", ignore=shutil.ignore_patterns(*unused)
    )
    tree.write_notices("ca-certificates", "tzdata")


def add_node_programs(tree: Tree) -> None:
    for package, names in NODE_PROGRAMS.items():
        for name in names:
            source: Path = installed(name, package)
            program: Path = tree.take(source, f"programs/{package}/{name}")
            if "(NEEDED)" not in run("readelf", "-d", source):
                continue
            tree.take_libraries(source)
            # In the other order, patchelf 0.18 breaks containerd.
            run("patchelf", "--force-rpath", "--set-rpath", LIBRARY_LINK, program)
            run("patchelf", "--set-interpreter", f"{LIBRARY_LINK}/ld.so", program)
            trial: list[str | Path] = [tree.libraries / "ld.so", program, "--help"]
            if subprocess.run(trial, stdin=subprocess.DEVNULL, capture_output=True).returncode < 0:
                raise SystemExit(f"error: {source} crashes after patchelf has relocated it")
    extensions: list[Path] = sorted(Path("/usr/lib").glob("*/xtables/lib[ix]*t_*.so"))
    for extension in extensions:
        tree.take(extension, f"xtables/{extension.name}")
    tree.take_libraries(*extensions)
    for name in ("iptables", "iptables-restore"):
        wrapper: Path = tree.libraries / "programs/iptables" / name
        wrapper.write_text(IPTABLES)
        wrapper.chmod(0o755)
    tree.write_notices()


def pack(directory: Path, member: str, file: Path, *options: str) -> None:
    fixed: list[str] = ["--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--mode=a+rX"]
    run("tar", *fixed, *options, "-C", directory, "-cf", file, member)
    print(file)


def write_image(prefix: Path, work: Path, version: str, architecture: str, file: Path) -> None:
    """From a prefix that has no node programs yet."""
    root: Path = work / "image-root"
    local: Path = root / "usr/local"
    for part in ("bin", "lib/keelson"):
        shutil.copytree(prefix / part, local / part, copy_function=os.link)
    third_party: str = "share/doc/keelson/third-party"
    notices.add_debian(shutil.copytree(prefix / third_party, local / third_party), ["catatonit"])
    shutil.copy("/usr/bin/catatonit", local / "bin")
    # An image cannot count on the owner of a directory: platforms choose other users.
    for directory in ("tmp", "var/lib/keelson"):
        (root / directory).mkdir(parents=True)
        (root / directory).chmod(0o1777)
    (root / "etc").mkdir()
    (root / "etc/passwd").write_text(f"keelson:x:{USER}:{USER}::/var/lib/keelson:/nonexistent\n")
    (root / "etc/group").write_text(f"keelson:x:{USER}:\n")
    layer: Path = work / "layer.tar"
    run("tar", "--sort=name", "--owner=0", "--group=0", "--mode=a+rX", "-C", root, "-cf", layer, ".")
    image: str = f"{work}/image:localhost/keelson:{version}"
    run("umoci", "init", "--layout", work / "image")
    run("umoci", "new", "--image", image)
    run("umoci", "raw", "add-layer", "--image", image, layer)
    entrypoint: list[str] = ["/usr/local/bin/catatonit", "--", "/usr/local/bin/keelson"]
    run(
        *("umoci", "config", "--image", image, "--architecture", architecture, "--os", "linux"),
        *(f"--config.entrypoint={word}" for word in entrypoint),
        *("--config.env=PATH=/usr/local/bin", "--config.env=HOME=/var/lib/keelson"),
        *(f"--config.user={USER}:{USER}", "--config.workingdir=/var/lib/keelson"),
        f"--config.label=org.opencontainers.image.version={version}",
    )
    run("umoci", "gc", "--layout", work / "image")
    pack(work / "image", ".", file)


def main(binary: Path, output: Path) -> None:
    os.umask(0o022)
    version: str = run(binary, "--version").split()[1]
    architecture: str = run("dpkg", "--print-architecture").strip()
    name: str = f"keelson-{version}-linux-{architecture}"
    output.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as directory:
        work: Path = Path(directory)
        prefix: Path = work / name
        # install.sh replaces this prefix in the units.
        run(HERE / "install", binary, "/usr/local", work)
        (work / "usr/local").rename(prefix)
        tree: Tree = Tree(prefix)
        notices.add_linked(binary, tree.notices)
        add_runtime(tree, binary)
        run(HERE / "strip", prefix / "bin/keelson")
        make_relocatable(prefix / "bin/keelson")
        write_image(prefix, work, version, architecture, output / f"{name}.oci.tar")
        add_node_programs(tree)
        shutil.copy(HERE / "install.sh", prefix)
        level: str = os.environ.get("COMPRESSION", "6")
        pack(work, name, output / f"{name}.tar.gz", f"--use-compress-program=gzip -n -{level}")


if __name__ == "__main__":
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]))
