"""mlserver_nodes.py ROLLOUTS: see mlserver.sh."""

import sys

from iris import RUNTIME, Iris, inline
from serving import SCRATCH, apply, k, same
from traffic import change_everything, lose_a_node, ready_everywhere

ROLLOUTS = int(sys.argv[1])
apply(RUNTIME)
source = inline(SCRATCH + "/iris.joblib")
model = ready_everywhere(Iris("iris", *[source] * (ROLLOUTS + 1), format="sklearn", replicas=2, rollout={"verifySeconds": 1}))
command = model.pods()[0]["metadata"]["name"], "--", "/proc/1/exe", "-c", "import os; print(os.getuid())"
same(k("exec", *command).strip(), "1000")
change_everything(model, [model.ask], ROLLOUTS)
lose_a_node(model, [model.ask] * 2)
