"""`archive.py BINARY DIRECTORY` writes the relocatable archive and the OCI images.

All are made of Debian unstable's packages for the binary's architecture (docs/reference/PACKAGE.md).
Without arguments it only downloads those for this machine. With `--image` last, it writes only Keelson's image.
"""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import notices
import sources
from relocation import make_relocatable
from sysroot import Sysroot, native, run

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
    "rclone": ["rclone"],
    "wireguard-tools": ["wg"],
    "wireguard-go": ["wireguard-go"],
}
# The image has these too.
BACKUP_PROGRAMS: list[str] = ["restic", "rclone"]
PACKAGES: list[str] = [
    *NODE_PROGRAMS,
    *("ca-certificates", "catatonit", "libarchive13t64", "libcrypt1", "libcurl4t64", "liblmdb0"),
    *("libre2-11", "libstdc++6", "libsystemd0", "libyaml-0-2", "tzdata", "tzdata-legacy"),
]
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


class Tree:
    """An installation below one prefix, and the files that were taken for it."""

    def __init__(self, prefix: Path, root: Sysroot) -> None:
        self.root: Sysroot = root
        self.libraries: Path = prefix / "lib/keelson"
        self.notices: Path = prefix / "share/doc/keelson/third-party"
        self.loader: list[str] = [*root.emulator(), f"{self.libraries}/ld.so", "--library-path", str(self.libraries)]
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
        for name in sorted(set(re.findall(r"\(NEEDED\).*\[(.+)\]", run("readelf", "-d", *programs)))):
            source: Path = self.root.libraries / name
            if not source.exists():
                raise SystemExit(f"error: {programs[0]} needs {name}, which the archive's packages lack")
            if name.startswith("ld-linux"):
                self.take(source, "ld.so").chmod(0o755)
            elif not (self.libraries / name).exists():
                self.take_libraries(self.take(source, name))

    def write_notices(self, *packages: str) -> None:
        """For these packages, and those of the files taken so far."""
        owners: set[str] = {*packages, *self.root.owners(self.taken)}
        notices.add_debian(self.notices, self.root, owners - self.noted)
        self.noted |= owners


def add_runtime(tree: Tree, binary: Path) -> None:
    """What every command may need."""
    tree.take_libraries(binary)
    system: Path = tree.root.libraries
    for name in LOADED_LATER:
        tree.take(system / name, name)
    tree.take_libraries(*(system / name for name in LOADED_LATER))
    authorities: list[Path] = sorted(tree.root.path.glob("usr/share/ca-certificates/mozilla/*.crt"))
    (tree.libraries / "ca-certificates.crt").write_bytes(b"".join(map(Path.read_bytes, authorities)))
    unused: tuple[str, ...] = ("posix", "right", "localtime", "*.*")
    shutil.copytree(
        tree.root.path / "usr/share/zoneinfo", tree.libraries / "zoneinfo", ignore=shutil.ignore_patterns(*unused)
    )
    tree.write_notices("ca-certificates", "tzdata")


def replacements() -> dict[str, Path]:
    """The packager's own programs, from the directory that PROGRAMS names, by PACKAGE/PROGRAM."""
    if not (directory := os.environ.get("PROGRAMS")):
        return {}
    found: dict[str, Path] = {str(each.relative_to(directory)): each for each in Path(directory).rglob("*") if each.is_file()}
    packages: set[str] = {name.partition("/")[0] for name in found}
    expected: set[str] = {f"{package}/{name}" for package in packages for name in NODE_PROGRAMS.get(package, [])}
    if not found or expected != found.keys():
        raise SystemExit(
            f"error: {directory} must have all programs of a package, as in runc/runc; missing or unknown:"
            f" {', '.join(sorted(expected ^ found.keys())) or 'all'}"
        )
    return found


def add_programs(tree: Tree, own: dict[str, Path], packages: list[str]) -> None:
    for package in packages:
        for name in NODE_PROGRAMS[package]:
            pattern: str = "usr/lib*/cni/" if package == "containernetworking-plugins" else "usr/*bin/"
            source: Path = own.get(f"{package}/{name}") or next(tree.root.path.glob(pattern + name))
            program: Path = tree.take(source, f"programs/{package}/{name}")
            if "(NEEDED)" not in run("readelf", "-d", source):
                continue
            tree.take_libraries(source)
            # In the other order, patchelf 0.18 breaks containerd.
            run("patchelf", "--force-rpath", "--set-rpath", LIBRARY_LINK, program)
            run("patchelf", "--set-interpreter", f"{LIBRARY_LINK}/ld.so", program)
            trial: list[str | Path] = [*tree.loader, program, "--help"]
            if subprocess.run(trial, stdin=subprocess.DEVNULL, capture_output=True).returncode in (*range(-64, 0), 127):
                raise SystemExit(f"error: {source} does not start after patchelf has relocated it")
    tree.write_notices()


def add_node_programs(tree: Tree, own: dict[str, Path]) -> None:
    notices.add_versions(tree.notices, [f"{name} is the packager's own" for name in sorted(own)])
    add_programs(tree, own, [package for package in NODE_PROGRAMS if package not in BACKUP_PROGRAMS])
    extensions: list[Path] = sorted(tree.root.libraries.glob("xtables/lib[ix]*t_*.so"))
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


def write_layer(prefix: Path, work: Path, system: Sysroot) -> Path:
    """The files of an image, from a prefix that has only the programs for backups yet."""
    root: Path = work / "image-root"
    local: Path = root / "usr/local"
    for part in ("bin", "lib/keelson"):
        shutil.copytree(prefix / part, local / part, symlinks=True, copy_function=os.link)
    (local / "bin/etcd").symlink_to("keelson")
    third_party: str = "share/doc/keelson/third-party"
    notices.add_debian(shutil.copytree(prefix / third_party, local / third_party), system, ["catatonit"])
    shutil.copy(system.path / "usr/bin/catatonit", local / "bin")
    # An image cannot count on the owner of a directory: platforms choose other users.
    for directory in ("tmp", "var/lib/keelson"):
        (root / directory).mkdir(parents=True)
        (root / directory).chmod(0o1777)
    (root / "etc").mkdir()
    (root / "etc/passwd").write_text(f"keelson:x:{USER}:{USER}::/var/lib/keelson:/nonexistent\n")
    (root / "etc/group").write_text(f"keelson:x:{USER}:\n")
    layer: Path = work / "layer.tar"
    run("tar", "--sort=name", "--owner=0", "--group=0", "--mode=a+rX", "-C", root, "-cf", layer, ".")
    return layer


def write_image(layer: Path, name: str, user: int, version: str, architecture: str, file: Path) -> None:
    layout: Path = layer.parent / "image"
    image: str = f"{layout}:{name}"
    run("umoci", "init", "--layout", layout)
    run("umoci", "new", "--image", image)
    run("umoci", "raw", "add-layer", "--image", image, layer)
    entrypoint: list[str] = ["/usr/local/bin/catatonit", "--", "/usr/local/bin/keelson"]
    run(
        *("umoci", "config", "--image", image, "--architecture", architecture, "--os", "linux"),
        *(f"--config.entrypoint={word}" for word in entrypoint),
        *("--config.env=PATH=/usr/local/bin", "--config.env=HOME=/var/lib/keelson"),
        *(f"--config.user={user}:{user}", "--config.workingdir=/var/lib/keelson"),
        f"--config.label=org.opencontainers.image.version={version}",
    )
    run("umoci", "gc", "--layout", layout)
    add_docker_manifest(layout, name)
    pack(layout, ".", file)
    shutil.rmtree(layout)


def add_docker_manifest(layout: Path, name: str) -> None:
    """Docker's classic image store reads this instead of the OCI index."""

    def blob(descriptor: Any) -> str:
        return f"blobs/{descriptor['digest'].replace(':', '/')}"

    index: Any = json.loads((layout / "index.json").read_text())
    manifest: Any = json.loads((layout / blob(index["manifests"][0])).read_text())
    entry: dict[str, Any] = {"Config": blob(manifest["config"]), "RepoTags": [name], "Layers": list(map(blob, manifest["layers"]))}
    (layout / "manifest.json").write_text(json.dumps([entry]))


def main(binary: Path, output: Path, only_image: bool) -> None:
    os.umask(0o022)
    own: dict[str, Path] = replacements()
    root = Sysroot("archive", "arm64" if "AArch64" in run("readelf", "-h", binary) else "amd64", PACKAGES)
    output.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as directory:
        work: Path = Path(directory)
        prefix: Path = work / "usr/local"
        tree = Tree(prefix, root)
        notices.add_linked(binary, tree.notices)
        add_runtime(tree, binary)
        # The man pages and completions come from the binary, which may not run here by itself.
        launcher: Path = work / "keelson"
        launcher.write_text(f'#!/bin/sh\nexec {shlex.join([*tree.loader, str(binary)])} "$@"\n')
        launcher.chmod(0o755)
        version: str = run(launcher, "--version").split()[1]
        name: str = f"keelson-{version}-linux-{root.architecture}"
        # install.sh replaces this prefix in the units.
        run(HERE / "install", launcher, "/usr/local", work)
        shutil.copyfile(binary, prefix / "bin/keelson")
        run(HERE / "strip", prefix / "bin/keelson", root.triple)
        make_relocatable(prefix / "bin/keelson", root.triple)
        run(*root.emulator(), prefix / "bin/keelson", "--version")
        add_programs(tree, own, BACKUP_PROGRAMS)
        layer: Path = write_layer(prefix, work, root)
        write_image(layer, f"localhost/keelson:{version}", USER, version, root.architecture, output / f"{name}.oci.tar")
        if only_image:
            return
        # kubeadm names the image `etcd`, compares its tag with etcd's versions, and gives its keys to root.
        etcd_version: str = run(launcher, "store", "--version").split("etcd Version: ")[1].split()[0]
        file: Path = output / f"kubeadm-etcd-{version}-linux-{root.architecture}.oci.tar"
        write_image(layer, f"localhost/keelson/etcd:{etcd_version}-keelson.{version}", 0, version, root.architecture, file)
        add_node_programs(tree, own)
        shutil.copy(HERE / "install.sh", prefix)
        prefix.rename(work / name)
        level: str = os.environ.get("COMPRESSION", "6")
        pack(work, name, output / f"{name}.tar.gz", f"--use-compress-program=gzip -n -{level}")


if __name__ == "__main__":
    if sys.argv[1:]:
        main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]), sys.argv[3:] == ["--image"])
    else:
        unpacked = Sysroot("archive", native(), PACKAGES)
        sources.copyrights(unpacked, sources.go_libraries(unpacked, NODE_PROGRAMS))
