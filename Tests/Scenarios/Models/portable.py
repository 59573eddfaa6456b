"""One manifest serves a real model under `restricted`, on Keelson and on a stock Kubernetes."""

import os
import subprocess

from iris import RUNTIME, Iris, inline
from serving import HERE, ROOT, SCRATCH, Load, apply, k, run, same, until


def a_good_version_is_promoted_a_bad_one_rolled_back_and_the_model_wakes():
    good, bad = inline(SCRATCH + "/iris.joblib"), inline(SCRATCH + "/iris.joblib.narrow")
    model = Iris("iris", good, good, bad, format="sklearn", rollout={"steps": [{"percent": 50}], "verifySeconds": 1}).ready()
    with Load(model, 2, 0.1) as load:
        model.change(2)
        model.settled()
    same(load.failures(), [])
    promoted = model.status("latestReadyRevision")
    with Load(model, 2, 0.1) as load:
        model.change(3)
        assert "requests failed" in model.rolled_back().failure(), model.failure()
    assert 0 < len(load.failures()) <= 20, load.failures()
    model.change(2, minReplicas=0, scaleDownDelaySeconds=1)
    until(lambda: not model.pods())
    same((model.ask()[0], model.status("latestReadyRevision")), (200, promoted))


subprocess.run([ROOT + "/.build/tools/mlserver/bin/python3", "-B", HERE + "/mlserver_image.py", SCRATCH + "/mlserver.tar",
                SCRATCH + "/iris.joblib"], check=True)
k("image", "import", "--data-dir", os.environ["DATA"], SCRATCH + "/mlserver.tar")
k("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
apply(RUNTIME)
run([a_good_version_is_promoted_a_bad_one_rolled_back_and_the_model_wakes])
