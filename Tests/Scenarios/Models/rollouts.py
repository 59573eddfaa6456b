"""Ten rollouts under load, with a restart and a crash of the server in the middle of two."""

import signal

from serving import Load, Served, apply, run, runtime, same, server_down, until


def ten_rollouts_and_two_restarts_lose_no_request():
    model = Served("steady", *[f"v{n}" for n in range(1, 12)], replicas=2, rollout={"verifySeconds": 0}).ready()
    with Load(model, 8, 0.05) as load:
        for version in range(2, 12):
            model.change(version)
            if stop := {4: signal.SIGTERM, 8: signal.SIGKILL}.get(version):
                with server_down(stop):
                    before = len(load.answers)
                    until(lambda: len(load.answers) > before + 100)
            model.settled()
            until(lambda: (200, str(version)) in load.answers)
        until(lambda: len(model.pods()) == 2)
    same(load.failures(), [])
    print(len(load.answers), "requests")


apply(runtime("stub"))
run([ten_rollouts_and_two_restarts_lose_no_request])
