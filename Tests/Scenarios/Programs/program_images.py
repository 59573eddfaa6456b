"""`program_images.py NAME FILE` writes localhost/NAME:1 for spark, dagster or patroni, with an entry point of our own."""

import glob
import os
import shutil
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.append(HERE + "/../Models")
import images  # noqa: E402

SPARK = b"""#!/bin/sh
[ "$1" != driver ] || { shift; exec java -cp '/opt/spark/jars/*' org.apache.spark.deploy.SparkSubmit \\
    --conf "spark.driver.bindAddress=$SPARK_DRIVER_BIND_ADDRESS" --deploy-mode client "$@"; }
exec java $(env | sed -n 's/^SPARK_JAVA_OPT_[0-9]*=//p') -cp '/opt/spark/jars/*' org.apache.spark.scheduler.cluster.k8s.KubernetesExecutorBackend \\
    --driver-url "$SPARK_DRIVER_URL" --executor-id "$SPARK_EXECUTOR_ID" --cores "$SPARK_EXECUTOR_CORES" --app-id "$SPARK_APPLICATION_ID" \\
    --hostname "$SPARK_EXECUTOR_POD_IP" --resourceProfileId "$SPARK_RESOURCE_PROFILE_ID" --podName "$SPARK_EXECUTOR_POD_NAME"
"""
PATRONI = b"""#!/bin/sh
cat > /tmp/patroni.yaml <<END
bootstrap: {dcs: {ttl: 20, loop_wait: 2, retry_timeout: 5, postgresql: {pg_hba: [host all all all md5, host replication all all md5],
  parameters: {unix_socket_directories: /tmp, dynamic_shared_memory_type: mmap}}}}
restapi: {connect_address: "$PATRONI_KUBERNETES_POD_IP:8008"}
postgresql: {connect_address: "$PATRONI_KUBERNETES_POD_IP:5432"}
END
exec /usr/bin/python3 -m patroni /tmp/patroni.yaml
"""


def tree(source, target=None):
    return {(target or source) + path.removeprefix(source): path for path in glob.glob(source + "/**", recursive=True) if os.path.isfile(path)}


def with_libraries(files):
    programs = [path for path in files.values() if isinstance(path, str) and (".so" in path or "/bin/" in path)]
    return {**{path: path for path in images.libraries(programs) if not path.startswith(images.PACKAGES)}, **files}


def spark():
    import pyspark
    java = os.path.dirname(os.path.dirname(os.path.realpath(shutil.which("java"))))
    files = {**tree(java + "/bin"), **tree(java + "/lib"), **tree(java + "/conf"), "entry": SPARK}
    files |= python()
    for part in "jars", "python/lib", "examples/src/main/python":
        files |= tree(f"{pyspark.__path__[0]}/{part}", "opt/spark/" + part)
    opened = " ".join(f"--add-opens=java.base/{name}=ALL-UNNAMED" for name in ("java.lang", "java.lang.invoke", "java.nio", "java.util", "sun.nio.ch"))
    return files, [f"PATH={java}/bin:/bin", "SPARK_HOME=/opt/spark", "JDK_JAVA_OPTIONS=-Xmx768m " + opened]


def python(*packages):
    return {**images.python_files(*packages), "usr/bin/python3": images.PYTHON}


def dagster():
    return python("dagster-pipes"), ["PYTHONPATH=/opt/mlserver"]


def patroni():
    prefix = os.path.realpath(HERE + "/../../../.build/tools/postgresql")
    names = "postgres initdb psql pg_ctl pg_controldata pg_basebackup pg_isready pg_rewind".split()
    files = {path: path for path in [*(f"{prefix}/bin/{name}" for name in names), *(f"{prefix}/lib/{name}.so" for name in ("plpgsql", "dict_snowball", "libpqwalreceiver"))]}
    for part in "*", "extension/*", "timezonesets/*", "tsearch_data/*", "zoneinfo/UTC":
        files |= {path: path for path in glob.glob(f"{prefix}/share/{part}") if os.path.isfile(path)}
    return {**files, **python("patroni", "psycopg2-binary"), "entry": PATRONI}, [f"PATH={prefix}/bin:/bin", "PYTHONPATH=/opt/mlserver"]


files, variables = {"spark": spark, "dagster": dagster, "patroni": patroni}[sys.argv[1]]()
files |= {"bin/" + name: shutil.which("busybox") for name in ("sh", "cat", "chmod", "env", "rm", "sed")}
files["etc/passwd"] = b"program:x:999:999::/tmp:/bin/sh\n"
images.write(sys.argv[2], [f"localhost/{sys.argv[1]}:1"], with_libraries(files), {"User": "999", "Env": variables, "Entrypoint": ["/entry"], "WorkingDir": "/tmp"})
