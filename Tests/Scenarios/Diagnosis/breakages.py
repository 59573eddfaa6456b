"""Ways to break the shop. The kinds follow the analyzers of k8sgpt-ai/k8sgpt and the cases of
robusta-dev/kubernetes-demos; the last group is ours. The expected causes are model-labelled."""

import collections
import time

from shop import PASSWORD, encoded, pod, thing

# `cause` matches the headline of the right finding. `repair` is for a new object that never worked, which has no undo line.
Breakage = collections.namedtuple("Breakage", "name cause steps is_outage repair")
ALL = []


def add(name, cause, *steps, is_outage=True, repair=None):
    ALL.append(Breakage(name, cause, steps, is_outage, repair))


def run(line):
    return lambda shop: shop.k(*line.format(namespace=shop.namespace).split())


def merge(target, **fields):
    return lambda shop: shop.patch(target, fields, "merge")


def template(target="deployment/web", **spec):
    return lambda shop: shop.patch(target, {"spec": {"template": {"spec": spec}}})


def container(**fields):
    return template(containers=[{"name": "web", **fields}])


def create(version, kind, name, **spec):
    return lambda shop: shop.apply(thing(version, kind, name, spec=spec))


def route(**backend):
    return lambda shop: shop.patch("ingress/shop", {"spec": {"rules": shop.rules(**backend)}})


def certificate(keys=("tls.crt", "tls.key"), **options):
    return lambda shop: shop.patch("secret/shop-tls", {"data": {key: value for key, value in shop.certificate(**options).items() if key in keys}})


def mount(**source):
    return template(volumes=[{"name": "extra", **source}], containers=[{"name": "web", "volumeMounts": [{"name": "extra", "mountPath": "/extra"}]}])


def claim(**spec):
    return create("v1", "PersistentVolumeClaim", "files", accessModes=["ReadWriteOnce"], resources={"requests": {"storage": "1Mi"}}, **spec)


def policy(app, **spec):
    return create("networking.k8s.io/v1", "NetworkPolicy", "guard", podSelector={"matchLabels": {"app": app}} if app else {}, **spec)


def autoscaler(name):
    return create("autoscaling/v2", "HorizontalPodAutoscaler", "web", maxReplicas=2, scaleTargetRef={"apiVersion": "apps/v1", "kind": "Deployment", "name": name})


def job(script, **spec):
    once = pod("job", script, resources={"limits": {"memory": "32Mi"}})
    once["spec"]["restartPolicy"] = "Never"
    return {"backoffLimit": 0, "template": once, **spec}


def webhook(kind, service):
    return lambda shop: shop.apply(thing("admissionregistration.k8s.io/v1", kind + "WebhookConfiguration", shop.namespace, webhooks=[{
        "name": shop.namespace + ".example.org", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 1,
        "clientConfig": {"service": {"namespace": shop.namespace, "name": service, "port": 5432}},
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": shop.namespace}},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]}]))


def password(**reference):
    return container(env=[{"name": "PASSWORD", "valueFrom": {"secretKeyRef": reference}}])


RESTART = run("rollout restart deployment/web")
FILES = mount(persistentVolumeClaim={"claimName": "files"})
NO_PAGE = {"httpGet": {"path": "/healthz", "port": 8080}, "periodSeconds": 1, "initialDelaySeconds": 2, "failureThreshold": 1}

# k8sgpt: ingress, service, netpol.
add("ingress-backend", "`wbe` does not exist; `web` does", route(service="wbe"))
add("ingress-class", "IngressClass `nginx` does not exist", merge("ingress/shop", spec={"ingressClassName": "nginx"}))
add("tls-deleted", "`shop-tls` does not exist", run("delete secret shop-tls"))
add("ingress-tls-name", "`shop-tsl` does not exist; `shop-tls`", merge("ingress/shop", spec={"tls": [{"secretName": "shop-tsl"}]}))
add("service-deleted", "Service `web` does not exist", run("delete service web"))
add("service-selector", "service/web.*app=wep.*app=web", merge("service/web", spec={"selector": {"app": "wep"}}))
add("service-extra-label", "service/web.*tier=front", merge("service/web", spec={"selector": {"tier": "front"}}))
add("web-deleted", "service/web.*matches no pod", run("delete deployment web"))
add("policy-default-deny", "networkpolicy/guard", policy(None))
add("policy-port", "networkpolicy/guard.*service/web", policy("web", ingress=[{"ports": [{"port": 80}]}]))
add("policy-peer", "networkpolicy/guard.*service/db", policy("db", ingress=[{"from": [{"podSelector": {"matchLabels": {"app": "api"}}}]}]))
add("policy-egress", "networkpolicy/guard.*service/db", policy("web", policyTypes=["Egress"]))
# k8sgpt: pod, rs, deployment, statefulset, daemonset, pvc.
add("web-image-name", "cannot pull image `Not Valid`", container(image="Not Valid"))
add("web-image-never", "cannot pull image.*Never", container(image="localhost/absent:1", imagePullPolicy="Never"))
add("config-deleted", "ConfigMap `settings` does not exist", run("delete configmap settings"), RESTART)
add("config-deleted-unnoticed", "ConfigMap `pages` does not exist", run("delete configmap pages"), is_outage=False)
add("config-secret-deleted", "Secret `login` does not exist", run("delete secret login"), RESTART)
add("config-key-removed", "secret/login.*no key `password`", merge("secret/login", data={"password": None, "pass": encoded(PASSWORD)}), RESTART)
add("web-secret-name", "`logni` does not exist; `login`", password(name="logni"))
add("web-secret-key", "no key `passwrod`; it has `password`", password(key="passwrod"))
add("web-volume", "`page` does not exist; `pages`", mount(configMap={"name": "page"}))
add("web-host-path", "/nowhere", mount(hostPath={"path": "/nowhere", "type": "Directory"}))
add("web-command", "cannot start.*/nowhere", container(command=["/nowhere"]))
add("web-root", "root", container(securityContext={"runAsNonRoot": True, "runAsUser": 0}))
add("web-hook", "postStart", container(lifecycle={"postStart": {"exec": {"command": ["false"]}}}))
add("web-account", "ServiceAccount `robot` does not exist", template(serviceAccountName="robot"))
add("web-priority", "PriorityClass.*urgent", template(priorityClassName="urgent"))
add("admission-quota", "resourcequota/small", create("v1", "ResourceQuota", "small", hard={"pods": "1"}), RESTART)
add("admission-quota-requests", "resourcequota/cpu.*must specify", create("v1", "ResourceQuota", "cpu", hard={"requests.cpu": "1"}), RESTART)
add("admission-limit-range", "maximum memory", create("v1", "LimitRange", "small", limits=[{"type": "Container", "max": {"memory": "32Mi"}}]), RESTART)
add("admission-pod-security", "PodSecurity", run("label namespace {namespace} pod-security.kubernetes.io/enforce=restricted"), RESTART)
add("web-claim", "PersistentVolumeClaim `files` does not exist", FILES)
add("db-image", "statefulset/db.*cannot pull", template("statefulset/db", containers=[{"name": "db", "image": "localhost/hello:2"}]))
add("extra-daemonset", "daemonset/agent.*code 4", create("apps/v1", "DaemonSet", "agent", selector={"matchLabels": {"app": "agent"}}, template=pod("agent", "exit 4")),
    is_outage=False, repair="daemonset/agent")
# k8sgpt: hpa, pdb, cronjob, the two webhooks.
add("extra-autoscaler-target", "Deployment `wbe` does not exist", autoscaler("wbe"), is_outage=False)
add("extra-autoscaler-requests", "no cpu request", autoscaler("web"), is_outage=False)
add("extra-budget", "poddisruptionbudget/web.*matches no pod", create("policy/v1", "PodDisruptionBudget", "web", minAvailable=1, selector={"matchLabels": {"app": "www"}}),
    is_outage=False)
add("extra-cronjob", "cronjob/nightly.*code 5", create("batch/v1", "CronJob", "nightly", schedule="0 0 29 2 *", jobTemplate={"spec": job("exit 5")}),
    run("create job nightly-1 --from cronjob/nightly"), is_outage=False, repair="cronjob/nightly")
add("admission-webhook-service", "Service `gone` does not exist", webhook("Validating", "gone"), RESTART)
add("admission-webhook-call", "mutatingwebhookconfiguration.*failed calling", webhook("Mutating", "db"), RESTART)
# kubernetes-demos.
add("web-crash", "deployment/web.*code 2", container(env=[{"name": "MODE", "value": "prod"}]))
add("web-exits", "deployment/web.*code 0", container(command=["true"]))
add("web-init", "init container setup.*code 1", template(initContainers=[{"name": "setup", "image": "localhost/hello:1", "command": ["false"]}]))
add("web-image", "cannot pull image `localhost/hello:2`", container(image="localhost/hello:2"))
add("web-oom", "OOMKilled.*64Mi", container(env=[{"name": "CACHE_MB", "value": "200"}]))
add("web-readiness", "readiness probe.*404", container(readinessProbe=NO_PAGE))
add("web-readiness-port", "readiness probe.*8081", container(readinessProbe={"httpGet": {"port": 8081}}))
add("web-liveness", "liveness probe.*404", container(livenessProbe=NO_PAGE))
add("web-startup", "startup probe.*404", container(startupProbe=NO_PAGE))
add("web-node-selector", "no node.*selector", template(nodeSelector={"disk": "ssd"}))
add("web-resources", "Insufficient cpu", container(resources={"requests": {"cpu": "4000"}}))
add("web-storage-class", "(?i)StorageClass.*fast", claim(storageClassName="fast"), FILES, repair="pvc/files")
add("ingress-port", "no TCP port `8080`", route(port={"number": 8080}))
add("tls-expired", "certificate expired", certificate(days=-1))
add("extra-job", "job/once.*code 3", create("batch/v1", "Job", "once", **job("exit 3")), is_outage=False, repair="job/once")
add("extra-job-oom", "job/once.*OOMKilled", create("batch/v1", "Job", "once", **job("sleep 1; exec dd if=/dev/zero of=/dev/null bs=200M")), is_outage=False, repair="job/once")
add("extra-job-deadline", "job/once.*deadline", create("batch/v1", "Job", "once", **job("sleep 999", activeDeadlineSeconds=2)), is_outage=False, repair="job/once")
# Ours.
add("ingress-host", "rules are for `other", lambda shop: route(host="other-" + shop.host)(shop))
add("ingress-annotation", "cannot enforce", run("annotate ingress shop nginx.ingress.kubernetes.io/auth-type=basic"))
add("tls-host", "certificate is for other.test", certificate(host="other.test"))
add("tls-key", "key does not belong", certificate(keys=["tls.key"]))
add("service-port", "no TCP port `80`", merge("service/web", spec={"ports": [{"port": 81, "targetPort": "http"}]}))
add("service-target-name", "targetPort `www`", merge("service/web", spec={"ports": [{"port": 80, "targetPort": "www"}]}))
add("service-target-number", "targetPort `80`", merge("service/web", spec={"ports": [{"port": 80, "targetPort": 80}]}))
add("service-changed-again", "app=wep", merge("service/web", spec={"selector": {"app": "wep"}}), run("label service web team=shop"))
add("config-password", "deployment/web.*code 1", merge("secret/login", data={"password": encoded(PASSWORD + "s")}), RESTART)
add("config-host", "`bd` does not exist; `db`", merge("configmap/settings", data={"DB_HOST": "bd"}), RESTART)
add("db-scaled-down", "statefulset/db.*scaled to zero", run("scale statefulset db --replicas 0"))
add("db-service-deleted", "Service `db` does not exist", run("delete service db"))
add("db-target-port", "service/db.*`5433`", merge("service/db", spec={"ports": [{"port": 5432, "targetPort": 5433}]}))


def pause(_):
    """Separates two edits, which would otherwise count as one release."""
    time.sleep(4)


# Several changes: releases, and failed attempts at repair.
BAD_MODE = merge("configmap/settings", data={"MODE": "prod"})
CHECKSUM = merge("deployment/web", spec={"template": {"metadata": {"annotations": {"checksum/config": "2"}}}})
ROLLING = merge("deployment/web", spec={"strategy": {"type": "RollingUpdate"}})
add("several-release", "deployment/web.*code 2", BAD_MODE, CHECKSUM)
add("several-release-behind-an-old-pod", "deployment/web.*code 2", ROLLING, pause, BAD_MODE, pause, CHECKSUM, is_outage=False)
add("several-configurations", "deployment/web.*code 2", merge("secret/login", data={"password": encoded("other")}), pause, BAD_MODE, RESTART)
add("several-selectors", "app=www", merge("service/web", spec={"selector": {"app": "wep"}}), pause, merge("service/web", spec={"selector": {"app": "www"}}))
add("several-images", "hello:3", container(image="localhost/hello:2"), pause, container(image="localhost/hello:3"))
add("several-wrong-repair", "hello:2", BAD_MODE, RESTART, pause, container(image="localhost/hello:2"))
add("several-secret-names", "`lgoin`", password(name="logni"), pause, password(name="lgoin"))

# The web pods stay ready, so only the visitors' requests show these.
add("ready-db-scaled-down", "statefulset/db.*scaled to zero", run("scale statefulset db --replicas 0"))
add("ready-db-deleted", "service/db.*matches no pod", run("delete statefulset db"))
add("ready-db-service-deleted", "Service `db` does not exist", run("delete service db"))
add("ready-db-port", "deployment/web.*requests through the Ingress", merge("service/db", spec={"ports": [{"port": 5433, "targetPort": 5432}]}))
add("ready-db-selector", "service/db.*app=bd", merge("service/db", spec={"selector": {"app": "bd"}}))
add("ready-policy-peer", "networkpolicy/guard.*service/db", policy("db", ingress=[{"from": [{"podSelector": {"matchLabels": {"app": "api"}}}]}]))
add("ready-policy-egress", "networkpolicy/guard.*service/db", policy("web", policyTypes=["Egress"], egress=[{"ports": [{"port": 443}]}]))
add("ready-password", "deployment/web.*requests through the Ingress", merge("secret/login", data={"password": encoded("other")}), RESTART)
add("ready-release", "deployment/web.*requests through the Ingress", ROLLING, pause, BAD_MODE, CHECKSUM)
add("ready-wrong-repair", "deployment/web.*requests through the Ingress", BAD_MODE, RESTART, pause, pause, merge("configmap/settings", data={"MODE": "live"}), RESTART)
add("ready-restart-in-vain", "deployment/web.*requests through the Ingress",
    merge("service/db", spec={"ports": [{"port": 5433, "targetPort": 5432}]}), pause, pause, RESTART)
add("ready-ingress-deleted", "ingress/shop.*deleted while it had traffic", run("delete ingress shop"))


def other_site(shop):
    """Its certificate becomes the default, which the visitors of the first site refuse."""
    host = "other-" + shop.host
    shop.apply(thing("v1", "Secret", "other-tls", type="kubernetes.io/tls", data=shop.certificate(host=host)),
               thing("networking.k8s.io/v1", "Ingress", "other", spec={
                   "tls": [{"hosts": [host], "secretName": "other-tls"}], "rules": shop.rules("db", {"number": 5432}, host)}))


add("ready-ingress-deleted-beside-another", "ingress/shop.*deleted while it had traffic", other_site, pause, run("delete ingress shop"))
