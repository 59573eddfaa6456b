"""Makes the disk, kernel and initramfs of a Debian release, and caches them."""

import hashlib
import lzma
import os
import shutil
import subprocess
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import debian

GUEST: Path = Path(__file__).resolve().parent / "Guest"
PACKAGES: list[str] = [
    # What a stock server has.
    *("systemd-sysv", "systemd-resolved", "udev", "dbus", "apparmor", "kmod", "sudo", "procps"),
    # The guest has no mirror, so it gets what the package depends on and recommends beforehand,
    *("libcurl4", "liblmdb0", "libyaml-0-2", "libarchive13", "tzdata", "ca-certificates"),
    *("conntrack", "iproute2", "iptables", "nftables", "restic"),
    *("containerd", "runc", "containernetworking-plugins"),
    # and what the docs and the tests use.
    *("python3", "curl", "busybox-static", "kubernetes-client", "ufw", "nfs-kernel-server"),
    "selinux-policy-default",
]
# The Debian package does not run on it. It has a stock server's packages, and none for containers.
BARE_RELEASE: str = "11"
BARE_PACKAGES: list[str] = [
    *("systemd-sysv", "udev", "dbus", "apparmor", "kmod", "sudo", "procps", "ca-certificates"),
    *("iproute2", "nftables", "python3", "curl", "busybox-static"),
]
BOOT_MODULES: list[str] = ["virtio_pci", "virtio_blk", "virtio_net", "virtio_console", "ext4"]


@dataclass(frozen=True)
class Image:
    disk: Path
    kernel: Path
    initramfs: Path


def run(*command: str | Path) -> str:
    return subprocess.check_output(["nice", *command], text=True)


def once(cache: Path, name: str, recipe: bytes, make: Callable[[Path], None]) -> Path:
    """A directory that `make` has filled, and fills anew when the recipe changes."""
    directory: Path = cache / f"{name}-{hashlib.sha256(recipe).hexdigest()[:12]}"
    if not directory.exists():
        print(f"making {directory}", flush=True)
        run("rm", "-rf", "--one-file-system", *cache.glob(f"{name}-*"))
        unfinished: Path = cache / f"{name}-unfinished"
        unfinished.mkdir()
        make(unfinished)
        unfinished.rename(directory)
    return directory


def packages_of(release: str) -> list[str]:
    return BARE_PACKAGES if release == BARE_RELEASE else PACKAGES


def cached(release: str, cache: Path) -> Image:
    packages: bytes = " ".join(packages_of(release)).encode()
    stock: Path = once(cache, f"debian-{release}", packages, partial(bootstrap, release))
    files: list[Path] = [Path(__file__), *sorted(filter(Path.is_file, GUEST.iterdir()))]
    recipe: bytes = b"".join(file.read_bytes() for file in files)
    directory: Path = once(cache, f"image-{release}", recipe, partial(assemble, stock))
    return Image(directory / "disk", directory / "kernel", directory / "initramfs")


def bootstrap(release: str, output: Path) -> None:
    """Installs the release in `root`, and unpacks its kernel in `root.kernel`."""
    codename: str = debian.CODENAMES[release]
    # The kernel is only unpacked: its installation would make an initramfs that is not used.
    download_kernel: str = (
        'cd "$1/tmp" && export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" && apt-get -qq download'
        " $(apt-cache depends linux-image-cloud-amd64 | grep -o 'linux-image-[0-9].*')"
        ' && dpkg-deb -x linux-image-*.deb "$1.kernel" && rm linux-image-*.deb'
    )
    run(
        *("unshare", "--mount", "mmdebstrap", "--quiet", "--variant=apt"),
        "--include=" + ",".join(packages_of(release)),
        "--dpkgopt=force-unsafe-io",
        f"--customize-hook={download_kernel}",
        '--customize-hook=rm "$1"/etc/dpkg/dpkg.cfg.d/99mmdebstrap',
        *(codename, output / "root", debian.source(codename)),
    )


def assemble(stock: Path, output: Path) -> None:
    root: Path = output / "root"
    kernel: Path = stock / "root.kernel"
    run("cp", "-a", stock / "root", root)
    version: str = install_modules(kernel, root)
    shutil.copy(kernel / f"boot/config-{version}", root / "boot")
    (output / "kernel").write_bytes(uncompressed(kernel / f"boot/vmlinuz-{version}"))
    write_initramfs(root, version, output / "initramfs")
    run(GUEST / "customize", root)
    run("mke2fs", "-q", "-t", "ext4", "-E", "lazy_itable_init=0", "-d", root, output / "disk", "8G")
    run("rm", "-rf", "--one-file-system", root, root.with_suffix(".initramfs"))


def install_modules(kernel: Path, root: Path) -> str:
    """Copies the modules into the root, uncompressed, and returns the kernel's version."""
    source: Path = next(kernel.glob("**/lib/modules/*"))
    modules: Path = shutil.copytree(source, root / "lib/modules" / source.name, symlinks=True)
    for packed in list(modules.glob("**/*.ko.xz")):
        packed.with_suffix("").write_bytes(lzma.decompress(packed.read_bytes()))
        packed.unlink()
    run("chroot", root, "depmod", modules.name)
    return modules.name


def uncompressed(kernel: Path) -> bytes:
    """The ELF file inside a bzImage, which qemu starts without emulating its decompression."""
    data: bytes = kernel.read_bytes()

    def field(offset: int, size: int) -> int:
        return int.from_bytes(data[offset : offset + size], "little")

    # setup_sects, payload_offset and payload_length of Linux's x86 boot protocol. The payload ends
    # with its uncompressed size.
    start: int = (field(0x1F1, 1) + 1) * 512 + field(0x248, 4)
    payload: bytes = data[start : start + field(0x24C, 4) - 4]
    tools: dict[bytes, str] = {b"\xfd7": "xz", b"\x28\xb5": "zstd", b"\x02\x21": "lz4"}
    return subprocess.check_output([tools[payload[:2]], "-dc"], input=payload)


def write_initramfs(root: Path, version: str, output: Path) -> None:
    tree: Path = root.with_suffix(".initramfs")
    for name in ("dev", "root", "modules"):
        (tree / name).mkdir(parents=True)
    shutil.copy(GUEST / "init", tree)
    shutil.copy(root / "bin/busybox", tree)
    listing: str = run("chroot", root, "modprobe", "-aDS", version, *BOOT_MODULES)
    paths: list[str] = [line.split()[1] for line in listing.splitlines() if "insmod " in line]
    for index, path in enumerate(dict.fromkeys(paths)):
        shutil.copy(f"{root}{path}", tree / f"modules/{index:02}-{os.path.basename(path)}")
    output.write_bytes(
        subprocess.check_output("find . | ./busybox cpio -o -H newc", shell=True, cwd=tree)
    )
