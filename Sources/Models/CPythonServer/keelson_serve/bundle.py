"""For `keelson model bundle`, which runs this in a replica: writes a tar archive of the model's
files and its lock's wheels."""

from __future__ import annotations

import http.client
import json
import os
import re
import sys
import tarfile
from pathlib import Path

from .environment import Installer
from .errors import Refusal
from .package_tools import obtain_uv
from .requirements import SUFFIXES, files_of, first


def write(installer: Installer) -> None:
    # A revision's first pod has found its lock itself, so that is not among its variables.
    server = http.client.HTTPConnection(os.environ["POD_IP"], 8080, timeout=60)
    server.request("GET", "/keelson/report/" + os.environ["KEELSON_TOKEN"])
    lock = json.load(server.getresponse())["lock"]
    wheels, path = installer.scratch / "wheels", Path(os.environ["MODEL_PATH"])

    def download(file: str, way: list[str]) -> None:
        installer.pip(
            "download",
            "--no-deps",
            "--only-binary=:all:",
            "--python-version",
            first(r"^# python (\S+)", lock),
            "--dest",
            str(wheels),
            *(re.sub(r"^--index=([\w.-]+=)?", "--index-url=", option) for option in way),
            "-r",
            file,
        )

    try:
        if direct := first(r"^(\S+) @ (?!file:)", lock):
            raise Refusal(
                f"{direct} is required by its URL. Put its wheel in wheels/ beside the model, and"
                " require it by name"
            )
        installer.fetch(lock, download)
        # A blank node of the process runtime has no uv.
        obtain_uv(lambda uv: installer.fetch(uv, download))
    except Refusal as error:
        sys.exit(str(error))
    # In the node's cache a single file has lost its name.
    suffix = SUFFIXES[os.environ["KEELSON_FORMAT"]][0]
    files = (
        {"model" + suffix if suffix[0] == "." else suffix: path}
        if path.is_file()
        else {str(file.relative_to(path)): file for file in files_of(path)}
    )
    files.update({"wheels/" + file.name: file for file in wheels.iterdir()})
    with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as archive:
        for name, file in sorted(files.items()):
            if "__pycache__" not in name:
                entry = tarfile.TarInfo(name)
                entry.size = file.stat().st_size
                with open(file, "rb") as content:
                    archive.addfile(entry, content)
