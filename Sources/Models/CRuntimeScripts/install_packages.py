# Installs a runtime's pythonPackages, and becomes its command. That holds a shared lock on NAME.use, across its exec.
# Pods get the text below the first empty line. It is hashed into the names of revisions, so any change to it restarts models.
# ruff: noqa: E401
# mypy: allow-untyped-defs, allow-untyped-calls

import fcntl, glob, hashlib, json, os, shutil, subprocess, sys, time
node = json.loads(os.environ.pop("KEELSON_PYTHON", "{}"))
root = node.get("directory") or os.path.expanduser("~/.cache/keelson/python")
packages = json.loads(sys.argv[1])
home = root + "/" + hashlib.sha256(repr((sorted(packages), sys.version_info[:2])).encode()).hexdigest()[:24]
os.makedirs(root, exist_ok=True)

def lock(path, mode):
    file = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
    fcntl.flock(file, mode)
    return file

def install(python):
    shutil.rmtree(home, ignore_errors=True)
    print("installing", *packages, "with", python, flush=True)
    variables = dict(os.environ, **node.get("variables", {}))
    pip = [home + "/bin/python", "-m", "pip", "install", "--quiet", "--no-compile", "--no-cache-dir"]
    return all(subprocess.call(step, env=variables) == 0 for step in ([python, "-m", "venv", home], pip + packages))

use = lock(home + ".use", fcntl.LOCK_SH)
os.set_inheritable(use, True)
os.utime(use)
turn = lock(home + ".install", fcntl.LOCK_EX)
if not os.path.exists(home + "/complete"):
    for old in glob.glob(glob.escape(root) + "/*.use"):
        try:
            if time.time() - os.path.getmtime(old) > 30 * 86400:
                unused = lock(old, fcntl.LOCK_EX | fcntl.LOCK_NB)
                if os.path.exists(old[:-4] + "/complete"):
                    os.remove(old[:-4] + "/complete")
                shutil.rmtree(old[:-4], ignore_errors=True)
                os.close(unused)
        except BlockingIOError:
            pass
    # A package may not support the newest Python yet.
    found = filter(None, map(shutil.which, ["python3", "python3.12", "python3.11", "python3.10"]))
    if not any(map(install, dict.fromkeys(map(os.path.realpath, found)))):
        shutil.rmtree(home, ignore_errors=True)
        sys.exit("cannot install the runtime's packages: the node needs a Python that they support, "
                 "its venv module (python3-venv), and a way to the package index")
    subprocess.call(["sync", "--file-system", home])
    open(home + "/complete", "w").close()
os.close(turn)
os.environ["PATH"] = home + "/bin:" + os.environ.get("PATH", os.defpath)
os.execvp(sys.argv[2], sys.argv[2:])
