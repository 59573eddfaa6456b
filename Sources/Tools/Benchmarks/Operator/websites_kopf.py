"""Websites.swift written with kopf, for compare.py.

It makes the same writes. It does less otherwise: it does not repair a Service or a directory entry
that somebody else changes.
"""
import datetime
import json
import logging
import os
import ssl

import aiohttp
import kopf

SERVER, TOKEN, CA = (os.environ[name] for name in ("API_SERVER", "API_TOKEN", "API_CA"))
WEBSITES = ("example.org", "v1", "websites")
LABEL = "example.org/website"


@kopf.on.login()
def login(**_):
    return kopf.ConnectionInfo(server=SERVER, token=TOKEN, ca_path=CA)


@kopf.on.startup()
async def start(settings, memo, **_):
    settings.posting.level = logging.WARNING
    settings.persistence.finalizer = "example.org/directory"
    memo.session = aiohttp.ClientSession(
        SERVER, headers={"Authorization": "Bearer " + TOKEN},
        connector=aiohttp.TCPConnector(ssl=ssl.create_default_context(cafile=CA)),
        timeout=aiohttp.ClientTimeout(total=None))


@kopf.on.cleanup()
async def stop(memo, **_):
    await memo.session.close()


async def send(memo, path, body, content_type):
    async with memo.session.patch(
            path, data=json.dumps(body), headers={"Content-Type": content_type}) as response:
        response.raise_for_status()
        return await response.json()


async def apply(memo, root, plural, body):
    metadata = body["metadata"]
    path = f"{root}/namespaces/{metadata['namespace']}/{plural}/{metadata['name']}"
    return await send(
        memo, path + "?fieldManager=kopf&force=true", body, "application/apply-patch+yaml")


def status(deployment):
    count = deployment.get("status", {}).get("readyReplicas", 0)
    ready = count >= deployment["spec"]["replicas"]
    now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    return {"readyReplicas": count, "conditions": [{
        "type": "Ready", "status": str(ready), "lastTransitionTime": now,
        "reason": "Available" if ready else "Progressing"}]}


@kopf.on.create(*WEBSITES)
@kopf.on.update(*WEBSITES)
async def reconcile(name, namespace, spec, patch, memo, **_):
    labels = {LABEL: name}
    deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "spec": {
        "replicas": spec["replicas"], "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels},
                     "spec": {"containers": [{"name": "web", "image": spec["image"]}]}}}}
    service = {"apiVersion": "v1", "kind": "Service",
               "spec": {"selector": labels, "ports": [{"port": 80}]}}
    for child in deployment, service:
        child["metadata"] = {"name": name, "namespace": namespace}
        kopf.append_owner_reference(child)
    running = await apply(memo, "/apis/apps/v1", "deployments", deployment)
    await apply(memo, "/api/v1", "services", service)
    await apply(memo, "/api/v1", "configmaps", {
        "apiVersion": "v1", "kind": "ConfigMap",
        "metadata": {"namespace": "kube-public", "name": f"{namespace}.{name}"},
        "data": {"url": f"http://{name}.{namespace}.svc"}})
    patch.status.update(status(running))


@kopf.on.event("apps", "v1", "deployments")
async def report(type, body, name, namespace, memo, **_):
    owners = body["metadata"].get("ownerReferences", [])
    if type == "MODIFIED" and any(owner["kind"] == "Website" for owner in owners):
        await send(memo, f"/apis/example.org/v1/namespaces/{namespace}/websites/{name}/status",
                   {"status": status(body)}, "application/merge-patch+json")


@kopf.on.delete(*WEBSITES)
async def unlist(name, namespace, memo, **_):
    path = f"/api/v1/namespaces/kube-public/configmaps/{namespace}.{name}"
    async with memo.session.delete(path) as response:
        if response.status != 404:
            response.raise_for_status()
