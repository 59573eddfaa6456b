"""The pods that the steps run. None has a probe, which would keep the guest busy."""

import network
from api import CORE, Object, container_status, has_condition
from checks import eventually, expect
from lab import Lab

PULLED: str = "docker.io/library/nginx:1"
IMPORTED: str = "localhost/hello:1"
GREETING: str = "Hello from a container"


def pod_spec(image: str, script: str, container: Object | None = None, **fields: object) -> Object:
    main: Object = {"name": "main", "image": image, "command": ["sh", "-c", script]}
    return {"terminationGracePeriodSeconds": 1, "containers": [main | (container or {})]} | fields


def pod(app: str, spec: Object) -> Object:
    metadata: Object = {"name": app, "labels": {"app": app}}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}


def served(app: str, spec: Object) -> list[Object]:
    """A Deployment, and a Service for its port 8080."""
    labels: Object = {"app": app}
    template: Object = {"metadata": {"labels": labels}, "spec": spec}
    return [
        {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": app, "labels": labels},
            "spec": {"selector": {"matchLabels": labels}, "template": template},
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": app, "labels": labels},
            "spec": {"selector": labels, "ports": [{"port": 80, "targetPort": 8080}]},
        },
    ]


def web_server(image: str, **fields: object) -> Object:
    return pod_spec(image, "exec httpd -f -p 8080 -h /www", **fields)


def host_server() -> Object:
    """Serves the machine's /etc, with a memory limit."""
    limits: Object = {"resources": {"limits": {"memory": "64Mi"}}}
    return pod_spec("host", "exec /usr/bin/busybox httpd -f -p 8080 -h /etc", limits)


def ready_pod(lab: Lab, app: str) -> Object:
    def ready() -> Object:
        pods: list[Object] = lab.api.pods(app)
        expect(
            len(pods) == 1
            and has_condition(pods[0])
            and "deletionTimestamp" not in pods[0]["metadata"],
            str([container_status(each) or each["status"] for each in pods]),
        )
        return pods[0]

    return eventually(f"one pod of {app} is ready", ready)


def response(lab: Lab, service: str, path: str = "/", body: bytes | None = None) -> str:
    """Waits for the Service to respond at its ClusterIP."""
    address: str = lab.api.get(f"{CORE}/services/{service}")["spec"]["clusterIP"]
    return eventually(f"the Service {service} responds", lambda: network.fetch(address, path, body))


def remove(lab: Lab, *apps: str) -> None:
    selector: str = f"app in ({','.join(apps)})"
    lab.api.cli("delete", "deployments,services,pods", "-l", selector, "--wait=false")
    for app in apps:
        eventually(f"the pods of {app} are gone", lambda app=app: not lab.api.pods(app))


def site(lab: Lab) -> Object:
    """The Deployment that stays from step to step. Its page is in a volume, and written once."""
    if not lab.api.pods("site"):
        claim: Object = {
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            "metadata": {"name": "site"},
            "spec": {
                "accessModes": ["ReadWriteOnce"],
                "resources": {"requests": {"storage": "1Mi"}},
            },
        }
        spec: Object = pod_spec(
            PULLED,
            "cd /data; [ -e index.html ] ||"
            " { cat /proc/sys/kernel/random/uuid > new; sync new; mv new index.html; sync .; };"
            " exec httpd -f -p 8080",
            {"volumeMounts": [{"name": "data", "mountPath": "/data"}]},
            volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": "site"}}],
        )
        lab.api.apply(claim, *served("site", spec))
    return ready_pod(lab, "site")


def site_by_name(lab: Lab, client: str = "site") -> str:
    """The site's page as a pod gets it, through DNS and the Service."""
    return eventually(
        f"{client} reaches http://site/",
        lambda: lab.api.exec(ready_pod(lab, client), "timeout 30 wget -qO- http://site/"),
    )


def process_of(lab: Lab, item: Object) -> int:
    """The guest's oldest process that has the pod's name as its HOSTNAME."""
    found: str = lab.server.attempt(
        f"grep -lzx HOSTNAME={item['metadata']['name']} /proc/[0-9]*/environ 2> /dev/null"
    )[1]
    expect(found, f"{item['metadata']['name']} has no process")
    return min(int(path.split("/")[2]) for path in found.split())
