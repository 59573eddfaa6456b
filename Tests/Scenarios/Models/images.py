"""Images from the Python that runs this, and from programs of this machine. Tests reach no registry."""

import glob
import hashlib
import importlib.metadata
import io
import json
import os
import re
import subprocess
import sys
import sysconfig
import tarfile
import tempfile

import releases

PYTHON, PACKAGES = os.path.realpath(sys.executable), sysconfig.get_path("purelib")


def files_of(name, seen, extra=""):
    # An image of Python alone needs no such package.
    from packaging.requirements import Requirement

    distribution = importlib.metadata.distribution(name)
    if (distribution.name, extra) in seen:
        return
    seen.add((distribution.name, extra))
    for file in distribution.files:
        if "tests" not in file.parts and os.path.isfile(file.locate()):
            yield os.path.normpath(file.locate())
    for requirement in map(Requirement, distribution.requires or []):
        if not requirement.marker or requirement.marker.evaluate({"extra": extra}):
            for wanted in requirement.extras or [""]:
                yield from files_of(requirement.name, seen, wanted)


def add(archive, name, data):
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode = len(data), 0o755
    archive.addfile(entry, io.BytesIO(data))


def libraries(paths):
    """Those that the programs load, by the paths at which they are found."""
    linked = subprocess.run(["ldd", *paths], text=True, capture_output=True)
    return {os.path.normpath(path) for path in re.findall(r"^\s+(?:\S+ => )?(/\S+) \(", linked.stdout, re.M)}


def python_files(*packages):
    """Paths on this machine by their paths in the image, which has the packages in /opt/mlserver."""
    seen = set()
    installed = {path for name in packages for path in files_of(name, seen) if path.startswith(PACKAGES)}
    system = [PYTHON, *filter(os.path.isfile, glob.glob(sysconfig.get_path("stdlib") + "/**", recursive=True))]
    system += [path for path in libraries([PYTHON, *[path for path in [*system, *installed] if path.endswith(".so")]]) if path.startswith("/lib")]
    return {**{path: path for path in system}, **{"opt/mlserver" + path.removeprefix(PACKAGES): path for path in installed},
            "etc/passwd": b"mlserver:x:1000:1000::/tmp:/sbin/nologin\n"}


def write(path, tags, files, config):
    """A file is a path, or the bytes of a script."""
    with tempfile.NamedTemporaryFile(dir=os.path.dirname(path)) as layer:
        with tarfile.open(layer.name, "w", dereference=True) as archive:
            scratch = tarfile.TarInfo("tmp")
            scratch.type, scratch.mode = tarfile.DIRTYPE, 0o1777
            archive.addfile(scratch)
            for name, source in sorted(files.items()):
                add(archive, name, source) if isinstance(source, bytes) else archive.add(source, name)
        digest = hashlib.file_digest(layer, "sha256").hexdigest()
        with tarfile.open(path, "w") as image:
            image.add(layer.name, "layer.tar")
            add(image, "config.json", json.dumps({
                "architecture": subprocess.getoutput("dpkg --print-architecture"), "os": "linux", "config": config,
                "rootfs": {"type": "layers", "diff_ids": ["sha256:" + digest]}}).encode())
            add(image, "manifest.json", json.dumps([{"Config": "config.json", "RepoTags": tags, "Layers": ["layer.tar"]}]).encode())


def write_python(path, images):
    """A stand-in for uv's image among those, with the system libraries that wheels may rely on."""
    files = {**python_files(), "usr/bin/python3": PYTHON, "usr/bin/uv": str(releases.UV), "bin/sh": "/bin/dash", "bin/sync": "/bin/sync"}
    for name in "stdc++.so.6 gcc_s.so.1 gomp.so.1 rt.so.1 dl.so.2 pthread.so.0 util.so.1".split():
        files.update({found: found for found in glob.glob("/lib/*-linux-gnu/lib" + name)})
    files["etc/ssl/certs/ca-certificates.crt"] = "/etc/ssl/certs/ca-certificates.crt"
    del files["etc/passwd"]
    write(path, list({image for image in images if "/uv:" in image}), files, {"Env": ["PATH=/usr/bin:/bin"], "Cmd": ["/usr/bin/uv"]})
    return path
