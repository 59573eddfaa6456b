"""Ingresses of the default class. On the pod network the client is another machine."""

import os
import subprocess

from serving import SCRATCH, Served, apply, at, attempt, get, k, run, runtime, same, server_down, thing, until

HAS_POD_NETWORK = os.environ["RUNTIME"] == "containerd"


def backend(name, port=80):
    return {"service": {"name": name, "port": {"number" if isinstance(port, int) else "name": port}}}


def ingress(name, host, *paths, annotations={}, **spec):
    listed = [{"path": path, "pathType": kind, "backend": target} for path, kind, target in paths]
    apply(thing("Ingress", name, {"rules": [{"host": host, "http": {"paths": listed}}], **spec},
                "networking.k8s.io/v1", annotations=annotations))


def curl(url, *flags):
    outside = ["nsenter", "--net=/run/netns/outside"] if HAS_POD_NETWORK else []
    command = [*outside, "curl", "-sS", "-m", "60", "--connect-to", f"::{ADDRESS}:", *flags, url]
    return subprocess.run(command, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT).stdout


def gives(url, text, *flags):
    def check():
        found = curl(url, *flags)
        assert text in found, f"{url}: {found}"
        return True
    until(check)


def warns(name, text):
    until(lambda: text in k("get", "events", "--field-selector=involvedObject.name=" + name))


def certificate(secret, host, file):
    path = f"{SCRATCH}/{file}"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", "/CN=" + host, "-keyout", path + ".key", "-out", path], check=True, capture_output=True)
    k("apply", "-f", "-", given=k("create", "secret", "tls", secret, "--cert", path, "--key", path + ".key", "--dry-run=client", "-o", "json"))
    return "--cacert", path


def hosts_and_paths_choose_the_backend():
    ingress("any", "*.wild.test", ("/", "Prefix", backend("model")), defaultBackend=backend("web", "plain"))
    for url, text in {
        "a.test/": "the web", "a.test/model": "the model", "A.test/model/x?y": "the model", "a.test/models": "the web",
        "a.test/model/exact": "the web", "a.test/model/exact/": "the model", "x.wild.test/": "the model",
        "x.y.wild.test/": "the web", "other.test/": "the web",
    }.items():
        gives("http://" + url, text)
    gives("http://a.test/headers", "x-forwarded-for: " + ("192.0.2.1" if HAS_POD_NETWORK else "127."))
    # The name of an InferenceService is such an alias.
    k("create", "service", "externalname", "alias", "--external-name", "model.default.svc.cluster.local")
    ingress("any", "alias.test", ("/", "Prefix", backend("alias")))
    gives("http://alias.test/", "the model")
    k("delete", "ingress", "any")
    gives("http://other.test/", "no Ingress rule")


def a_model_keeps_its_canary_behind_an_ingress():
    model = Served("split", "one", "two").ready()
    ingress("split", "split.test", ("/", "Prefix", backend("split")))
    model.change(2, canaryTrafficPercent=20)
    gives("http://split.test/", "two")
    assert abs(curl("http://split.test/[1-100]").count("two") - 20) <= 1


def certificates_come_from_secrets_and_are_renewed():
    ingress("secure", "b.test", ("/", "Prefix", backend("model")), tls=[{"hosts": ["b.test"], "secretName": "b"}])
    warns("secure", "Secret b does not exist")
    gives("https://b.test/", "the model", *certificate("b", "b.test", "b1"))
    gives("https://b.test/", "the model", "--http1.1", *certificate("b", "b.test", "b2"))
    gives("https://a.test/", "the web", *TRUST)
    k("create", "secret", "generic", "junk", "--from-literal=tls.crt=x", "--from-literal=tls.key=y")
    ingress("junk", "c.test", ("/", "Prefix", backend("model")), tls=[{"secretName": "junk"}])
    warns("junk", "not a PEM certificate")
    until(lambda: same(len(os.listdir(os.environ["DATA"] + "/node/gateway/certificates")), 2))


def what_cannot_be_served_is_said():
    root = ("/", "Prefix", backend("web", 8000))
    ingress("foreign", "foreign.test", root, ingressClassName="nginx")
    ingress("locked", "locked.test", root, annotations={"nginx.ingress.kubernetes.io/auth-type": "basic"})
    ingress("wrong", "wrong.test", root, ("/none", "Prefix", backend("none")), ("/port", "Prefix", backend("web", 1)),
            annotations={"nginx.ingress.kubernetes.io/enable-opentracing": "true"})
    ingress("rival", "a.test", ("/model", "Prefix", backend("web", 8000)))
    for name, text in (("locked", "cannot enforce"), ("wrong", "Service none does not exist"), ("wrong", "no TCP port 1"),
                       ("wrong", "enable-opentracing"), ("rival", "An earlier rule")):
        warns(name, text)
    gives("http://wrong.test/", "the web")
    gives("http://wrong.test/none", "503", "-i")
    gives("http://locked.test/", "cannot be enforced")
    gives("http://foreign.test/", "no Ingress rule")
    assert not at(get("ingress", "foreign"), "status.loadBalancer.ingress")


def annotations_restrict_clients_and_plain_http():
    def annotate(name, value):
        ingress("admin", "a.test", ("/admin", "Prefix", backend("model")), annotations={"nginx.ingress.kubernetes.io/" + name: value})

    own = "192.0.2.1" if HAS_POD_NETWORK else "127.0.0.0/8"
    annotate("whitelist-source-range", "198.51.100.0/24")
    for path in ("admin", "ADMIN;x/y"):
        gives("http://a.test/" + path, "does not admit", "-H", "X-Forwarded-For: 198.51.100.1")
    annotate("whitelist-source-range", own)
    gives("http://a.test/admin", "the model")
    gives("http://a.test/ADMIN", "the web")
    annotate("denylist-source-range", own)
    gives("http://a.test/admin", "does not admit")
    annotate("ssl-redirect", "true")
    gives("http://a.test/admin?x", "308 https://a.test/admin?x", "-w", "%{http_code} %{redirect_url}")
    annotate("allow-http", "false")
    gives("http://a.test/admin", "only over HTTPS")
    gives("https://a.test/admin", "the model", *TRUST)
    for path in ("keelson/baseline", "%6beelson%2Fexample"):
        gives("http://split.test/" + path, "not for the model's clients")


def it_serves_without_the_server_and_gives_up_its_ports_with_the_last_ingress():
    with server_down():
        same(curl("https://a.test/model", *TRUST), "the model")
    for _ in range(20):
        same(curl("https://a.test/model", *TRUST), "the model")
    k("delete", "ingress", "--all")
    until(lambda: "NotFound" in attempt("get", "service", "ingress", "-n", "kube-system")[1])


apply(runtime("stub"))
Served("model", "the model").ready()
with open(SCRATCH + "/text", "w") as file:
    file.write("the web")
server = runtime("web")["spec"]["containers"][0]
server["env"] += [{"name": "MODEL_PATH", "value": file.name}, {"name": "MODEL_VERSION", "value": "1"}]
apply(thing("Pod", "web", {"containers": [{**server, "image": "host"}]}, "v1", labels={"app": "web"}),
      thing("Service", "web", {"selector": {"app": "web"}, "ports": [{"name": "plain", "port": 8000, "targetPort": 8080}]}, "v1"))
TRUST = certificate("a", "a.test", "a")
ingress("main", "a.test", ("/", "Prefix", backend("web", 8000)), ("/model", "Prefix", backend("model", "http")),
        ("/model/exact", "Exact", backend("web", "plain")), tls=[{"hosts": ["a.test"], "secretName": "a"}])
ADDRESS = "192.0.2.2" if HAS_POD_NETWORK else until(lambda: get("service", "ingress", "-n", "kube-system")["spec"]["clusterIP"])
until(lambda: same(at(get("ingress", "main"), "status.loadBalancer.ingress"), [{"ip": ADDRESS}]))
same(until(lambda: get("ingressclass", "keelson"))["metadata"]["annotations"]["ingressclass.kubernetes.io/is-default-class"], "true")
run([hosts_and_paths_choose_the_backend, a_model_keeps_its_canary_behind_an_ingress, certificates_come_from_secrets_and_are_renewed],
    [what_cannot_be_served_is_said, annotations_restrict_clients_and_plain_http], [it_serves_without_the_server_and_gives_up_its_ports_with_the_last_ingress])
