"""`postgres_image.py FILE` writes localhost/postgres:1, with busybox for a shell."""

import glob
import os
import shutil
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.append(HERE + "/../Models")
import images  # noqa: E402

PREFIX = os.path.realpath(HERE + "/../../../.build/tools/postgresql")
programs = [f"{PREFIX}/bin/{name}" for name in ("postgres", "initdb", "psql", "pg_amcheck")]
programs += [f"{PREFIX}/lib/{name}.so" for name in ("plpgsql", "dict_snowball", "amcheck")]
busybox = shutil.which("busybox")
shared = [path for name in ("*", "extension/*", "timezonesets/*", "tsearch_data/*", "zoneinfo/UTC") for path in glob.glob(f"{PREFIX}/share/{name}")]
files = {path: path for path in [*programs, *images.libraries([*programs, busybox]), *filter(os.path.isfile, shared)]}
files |= {"bin/sh": busybox, "bin/true": busybox, "etc/passwd": b"postgres:x:999:999::/tmp:/bin/sh\n"}
images.write(sys.argv[1], ["localhost/postgres:1"], files, {"User": "999", "Env": [f"PATH={PREFIX}/bin:/bin", "PGHOST=127.0.0.1", "PGDATA=/data/pg"]})
