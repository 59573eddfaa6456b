"""Dagster Pipes reads its messages from a pod's log, and drops each whose time sorts before the last one's."""

import dagster
import dagster_k8s

COUNT = 500
SCRIPT = f"""
from dagster_pipes import open_dagster_pipes
with open_dagster_pipes() as pipes:
    for number in range({COUNT}):
        pipes.report_custom_message(number)
"""
received = []


@dagster.asset
def numbers(context: dagster.AssetExecutionContext, client: dagster_k8s.PipesK8sClient):
    result = client.run(context=context, image="localhost/dagster:1", command=["/usr/bin/python3", "-c", SCRIPT], namespace="default")
    received.extend(result.get_custom_messages())
    return result.get_materialize_result()


assert dagster.materialize([numbers], resources={"client": dagster_k8s.PipesK8sClient(poll_interval=1.0)}).success
assert received == list(range(COUNT)), f"{len(received)} of {COUNT} messages arrived"
