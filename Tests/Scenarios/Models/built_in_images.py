"""python3 built_in_images.py LLAMA-PREFIX IMAGE...: writes python.tar and llama.tar, stand-ins for the built-in runtimes'
images with the user, the PATH and the programs' places of their makers' Dockerfiles."""

import glob
import os
import shutil
import sys

import images

llama, tags = os.path.realpath(sys.argv[1]), sys.argv[2:]
images.write_python(os.path.abspath("python.tar"), tags)
server, busybox = llama + "/bin/llama-server", shutil.which("busybox")
# MKL loads these by itself.
loaded = [path for part in "core def avx2 avx512 intel_lp64 intel_thread gnu_thread sequential".split()
          for path in glob.glob(f"{llama}/lib/libmkl_{part}.so.*")] + glob.glob(llama + "/lib/libiomp5.so")
files = {path.replace(llama, "/usr/local"): path for path in [*images.libraries([server, busybox]), *loaded]}
files.update({"app/llama-server": server, **{"usr/bin/" + name: busybox for name in ("sh", "find", "sort", "head")}})
images.write(os.path.abspath("llama.tar"), [tag for tag in tags if "llama.cpp" in tag], files, {
    "WorkingDir": "/app", "Entrypoint": ["/app/llama-server"],
    "Env": ["LLAMA_ARG_HOST=0.0.0.0", "LD_LIBRARY_PATH=/usr/local/lib", "PATH=/usr/bin:/bin"]})
