"""`shop_images.py DIRECTORY` writes the images of the reference application: web.tar, api.tar and db.tar."""

import glob
import os
import shutil
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.append(HERE + "/../Models")
import images  # noqa: E402

TOOLS, TARGET = os.path.realpath(HERE + "/../../../.build/tools"), sys.argv[1]
USERS = {"etc/passwd": b"shop:x:999:999::/tmp:/bin/sh\n", "etc/group": b"shop:x:999:\n"}


def program(path):
    return {library: library for library in [path, *images.libraries([path])]}


nginx, psql = TOOLS + "/nginx/usr/sbin/nginx", TOOLS + "/postgresql/bin/psql"
images.write(TARGET + "/web.tar", ["localhost/shop-web:1"], {**program(nginx), **USERS}, {"User": "999", "Entrypoint": [nginx]})
# A pod of the API's image can mount Kubernetes' Python client, whose extensions need these.
extensions = {path: path for path in images.libraries(glob.glob(TOOLS + "/python/**/*.so", recursive=True)) if path.startswith("/lib")}
images.write(
    TARGET + "/api.tar", ["localhost/shop-api:1"],
    {**images.python_files(), **extensions, **program(psql), **USERS, "bin/sh": shutil.which("busybox"), "app/api.py": HERE + "/api.py"},
    {"User": "999", "Env": [f"PATH={os.path.dirname(psql)}:/bin"], "Entrypoint": [images.PYTHON, "-u", "/app/api.py"]})
subprocess.run([sys.executable, "-B", HERE + "/postgres_image.py", TARGET + "/db.tar"], check=True)
