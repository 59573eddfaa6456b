"""The application that is broken: a web server that reads from a database, behind an Ingress with TLS."""

import base64
import contextlib
import json
import os
import subprocess
import threading
import time

SCRATCH, KEELSON = os.environ["T"], os.environ["KEELSON"]
PASSWORD = "correct-horse"
# Like most applications, it exits when it cannot log in to its database.
WEB = """trap 'exit 0' TERM
fetch() { timeout 3 wget -qO /tmp/page "http://$DB_HOST:5432/$PASSWORD" && mv /tmp/page /tmp/index.html; }
log_in() { fetch || { sleep 1; fetch; } || { echo "cannot log in to $DB_HOST with $PASSWORD"; exit 1; }; }
[ "$MODE" = production ] || { echo "unknown mode $MODE"; exit 2; }
[ -z "$CACHE_MB" ] || exec dd if=/dev/zero of=/dev/null "bs=${CACHE_MB}M"
log_in; httpd -p 8080 -h /tmp
while true; do sleep 2 & wait; log_in; done"""
# This one stays ready, as is usually advised, and answers with 500 instead.
PATIENT_WEB = r"""trap 'exit 0' TERM
mkdir -p /tmp/cgi-bin; cat > /tmp/cgi-bin/index.cgi <<'END'
#!/bin/sh
if [ "$MODE" = production ] && page=`timeout 2 wget -qO- "http://$DB_HOST:5432/$PASSWORD"`
then printf 'Content-Type: text/plain\r\n\r\n%s\n' "$page"; else printf 'HTTP/1.0 500 Error\r\n\r\n'; fi
END
chmod +x /tmp/cgi-bin/index.cgi; httpd -f -p 8080 -h /tmp & wait"""


def attempt(*words, text=None):
    result = subprocess.run([KEELSON, *words], input=text, capture_output=True, text=True, timeout=300)
    return result.returncode, result.stdout, result.stderr


def thing(version, kind, name, **fields):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


def pod(app, script, volumes=(), **container):
    return {"metadata": {"labels": {"app": app}}, "spec": {
        "terminationGracePeriodSeconds": 1, "volumes": [{"name": "tmp", "emptyDir": {}}, *volumes],
        "containers": [{"name": app, "image": "localhost/hello:1", "command": ["sh", "-c", script],
                        "volumeMounts": [{"name": name, "mountPath": "/" + name} for name in ["tmp", *(one["name"] for one in volumes)]], **container}]}}


def encoded(text):
    return base64.b64encode(text.encode()).decode()


class Shop:
    def __init__(self, namespace, is_stock, stays_ready=False):
        self.stays_ready = stays_ready
        self.namespace, self.host, self.is_stock = namespace, namespace + ".test", is_stock
        self.trusted = f"{SCRATCH}/{namespace}.crt"
        self.db_host = f"db.{namespace}.svc" if is_stock else "db"

    def k(self, *words, text=None):
        code, output, errors = attempt(*words, "-n", self.namespace, text=text)
        assert code == 0, f"keelson {' '.join(words)}: {output}{errors}"
        return output

    def apply(self, *objects):
        self.k("apply", "-f", "-", text="\n---\n".join(map(json.dumps, objects)))

    def patch(self, target, change, kind="strategic"):
        self.k("patch", target, "--type", kind, "-p", json.dumps(change))

    def certificate(self, host=None, days=2):
        """The data of a TLS Secret. The client trusts each of them."""
        def openssl(*words, text=None):
            return subprocess.run(["openssl", *words], input=text, capture_output=True, text=True, check=True).stdout
        key, host = f"{SCRATCH}/{self.namespace}.key", host or self.host
        request = openssl("req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", key,
                          "-subj", f"/CN={host}/O={os.urandom(4).hex()}", "-addext", "subjectAltName=DNS:" + host)
        certificate = openssl("x509", "-req", "-signkey", key, "-days", str(days), "-copy_extensions", "copy", text=request)
        with open(self.trusted, "a") as trusted, open(key) as private:
            trusted.write(certificate)
            return {"tls.crt": encoded(certificate), "tls.key": encoded(private.read())}

    def rules(self, service="web", port=None, host=None):
        backend = {"service": {"name": service, "port": port or {"number": 80}}}
        return [{"host": host or self.host, "http": {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}}]

    def install(self):
        def probe(**handler):
            return {"periodSeconds": 1, "timeoutSeconds": 10, **handler}
        self.k("create", "namespace", self.namespace)
        self.k("create", "rolebinding", "tenant", "--clusterrole", "edit", "--user", "tenant")
        self.apply(
            thing("v1", "ConfigMap", "settings", data={"DB_HOST": self.db_host, "MODE": "production"}),
            thing("v1", "ConfigMap", "pages", data={"about": "us"}),
            thing("v1", "Secret", "login", data={"password": encoded(PASSWORD)}),
            thing("v1", "Secret", "shop-tls", type="kubernetes.io/tls", data=self.certificate()),
            thing("v1", "Service", "db", spec={"selector": {"app": "db"}, "ports": [{"port": 5432}]}),
            thing("apps/v1", "StatefulSet", "db", spec={"serviceName": "db", "selector": {"matchLabels": {"app": "db"}}, "template": pod(
                "db", f"echo stock > /tmp/{PASSWORD}; exec httpd -f -p 5432 -h /tmp",
                ports=[{"containerPort": 5432}], readinessProbe=probe(tcpSocket={"port": 5432}))}))
        self.k("rollout", "status", "statefulset/db", "--timeout", "180s")
        self.apply(
            thing("apps/v1", "Deployment", "web", spec={"selector": {"matchLabels": {"app": "web"}}, "strategy": {"type": "Recreate"}, "template": pod(
                "web", PATIENT_WEB if self.stays_ready else WEB, [{"name": "pages", "configMap": {"name": "pages"}}], envFrom=[{"configMapRef": {"name": "settings"}}],
                env=[{"name": "PASSWORD", "valueFrom": {"secretKeyRef": {"name": "login", "key": "password"}}}],
                resources={"limits": {"memory": "64Mi"}}, ports=[{"name": "http", "containerPort": 8080}],
                readinessProbe=probe(tcpSocket={"port": 8080}) if self.stays_ready else probe(httpGet={"path": "/", "port": 8080}))}),
            thing("v1", "Service", "web", spec={"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": "http"}]}),
            thing("networking.k8s.io/v1", "Ingress", "shop", spec={"tls": [{"hosts": [self.host], "secretName": "shop-tls"}], "rules": self.rules()}))
        self.address = self.k("get", "service", "web", "-o", "jsonpath={.spec.clusterIP}")
        if self.is_stock:
            self.k("patch", "ingress/shop", "--subresource", "status", "-p", json.dumps({"status": {"loadBalancer": {"ingress": [{"ip": self.address}]}}}))

    @contextlib.contextmanager
    def visited(self):
        """Visitors keep coming, if only their requests can show an outage."""
        done = threading.Event()

        def visit():
            while not done.wait(0.5):
                self.serves()

        if self.stays_ready:
            threading.Thread(target=visit, daemon=True).start()
            time.sleep(12)
        try:
            yield
        finally:
            done.set()

    def serves(self):
        """A real request from another machine. The stock cluster has no ingress controller, so there it goes to the Service."""
        command = ["curl", "http://" + self.address] if self.is_stock else [
            "nsenter", "--net=/run/netns/outside", "curl", "--cacert", self.trusted, "--resolve", f"{self.host}:443:192.0.2.2", "https://" + self.host]
        return subprocess.run([*command, "-sf", "--max-time", "3"], capture_output=True, text=True).stdout == "stock\n"
