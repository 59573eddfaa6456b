"""Starts the programs of `keelson envtest` with the flags and certificates that controller-runtime
gives them, and checks what a suite relies on."""

import contextlib
import os
import ssl
import subprocess
import sys
import time

import servers
from servers import free_port, until

POD = {"containers": [{"name": "main", "image": "web:1"}]}


def certify(directory, name, subject, signer=None, *more):
    signing = ["-CA", f"{signer}.crt", "-CAkey", f"{signer}.key"] if signer else []
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-addext", "keyUsage=digitalSignature,keyCertSign", "-subj", subject,
                    "-keyout", f"{name}.key", "-out", f"{name}.crt", *signing, *more],
                   cwd=directory, check=True, capture_output=True)


def client(directory, port, user):
    context = ssl.create_default_context(cafile=f"{directory}/serving-ca.crt")
    context.load_cert_chain(f"{directory}/{user}.crt", f"{directory}/{user}.key")
    return servers.Server(port, context)


@contextlib.contextmanager
def control_plane(assets, choice):
    with servers.scratch() as directory:
        certify(directory, "serving-ca", "/CN=serving")
        certify(directory, "client-ca", "/CN=clients")
        certify(directory, "apiserver", "/CN=localhost", "serving-ca", "-addext", "subjectAltName=IP:127.0.0.1")
        certify(directory, "admin", "/CN=admin/O=system:masters", "client-ca")
        certify(directory, "alice", "/CN=alice", "client-ca")
        subprocess.run(["openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", "accounts.key"],
                       cwd=directory, check=True)
        store, port = f"http://127.0.0.1:{free_port()}", free_port()
        etcd = [f"{assets}/etcd", f"--advertise-client-urls={store}", f"--listen-client-urls={store}",
                f"--data-dir={directory}/etcd", f"--listen-peer-urls=http://127.0.0.1:{free_port()}"]
        apiserver = ["env", f"KEELSON_ENVTEST={choice}", f"{assets}/kube-apiserver", "--allow-privileged=true",
                     "--authorization-mode=RBAC", "--bind-address=127.0.0.1", f"--cert-dir={directory}",
                     f"--client-ca-file={directory}/client-ca.crt", "--disable-admission-plugins=ServiceAccount",
                     f"--etcd-servers={store}", f"--secure-port={port}", "--service-account-issuer=https://a/",
                     f"--service-account-key-file={directory}/accounts.key",
                     f"--service-account-signing-key-file={directory}/accounts.key",
                     "--service-cluster-ip-range=10.0.0.0/24"]
        start = time.monotonic()
        with servers.process(etcd, directory) as first, servers.process(apiserver, directory) as child:
            admin = client(directory, port, "admin")
            child.until("readiness", lambda: admin.request("GET", "/healthz")[0] == 200, pause=0.01, ignoring=(OSError,))
            admin.processes, admin.ready_seconds = [first, child], time.monotonic() - start
            yield admin, client(directory, port, "alice")


def create(server, path, name, **fields):
    code, body, _ = server.request("POST", path, {"metadata": {"name": name, **fields.pop("metadata", {})}, **fields})
    assert code == 201, body
    return body


def by_default(admin, alice):
    assert alice.request("GET", "/api/v1/pods")[0] == 403
    assert admin.get("/api/v1/namespaces/default/services/kubernetes")["spec"]["clusterIP"] == "10.0.0.1"
    assert admin.get("/apis/storage.k8s.io/v1/storageclasses")["items"] == []
    create(admin, "/api/v1/namespaces", "shop")
    spec = create(admin, "/api/v1/namespaces/shop/pods", "web", spec=POD)["spec"]
    assert "serviceAccountName" not in spec and "volumes" not in spec, spec
    assert admin.request("DELETE", "/api/v1/namespaces/shop")[1]["status"]["phase"] == "Terminating"
    for number in range(20):
        create(admin, "/api/v1/namespaces", f"later-{number}")
    admin.get("/api/v1/namespaces/shop/pods/web")
    assert admin.get("/api/v1/nodes")["items"] == admin.get("/api/v1/serviceaccounts")["items"] == []


def with_controllers(admin, _):
    create(admin, "/api/v1/namespaces", "shop")
    apps, jobs = "/apis/apps/v1/namespaces/shop/deployments", "/apis/batch/v1/namespaces/shop/jobs"
    create(admin, apps, "web", spec={"replicas": 3, "selector": {"matchLabels": {"a": "b"}},
                                     "template": {"metadata": {"labels": {"a": "b"}}, "spec": POD}})
    until("a ready Deployment", lambda: admin.get(apps + "/web")["status"].get("availableReplicas") == 3)
    assert len(admin.get("/api/v1/nodes")["items"]) == 2
    admin.request("DELETE", apps + "/web")
    until("collected pods", lambda: not admin.get("/api/v1/pods")["items"])
    create(admin, jobs, "once", spec={"template": {"spec": dict(POD, restartPolicy="Never")}})
    until("a complete Job", lambda: admin.get(jobs + "/once")["status"].get("succeeded") == 1)

    secret = "/api/v1/namespaces/shop/secrets"
    accounts = "/api/v1/namespaces/shop/serviceaccounts"
    create(admin, accounts, "ci", secrets=[{"name": "brief"}, {"name": "lasting"}])
    create(admin, secret, "brief", type="kubernetes.io/service-account-token",
           metadata={"annotations": {"kubernetes.io/service-account.name": "ci"}})
    until("a token", lambda: admin.get(secret + "/brief").get("data"))
    admin.request("DELETE", secret + "/brief")
    until("the account to drop the Secret", lambda: admin.get(accounts + "/ci")["secrets"] == [{"name": "lasting"}])
    create(admin, secret, "lasting", type="kubernetes.io/service-account-token",
           metadata={"annotations": {"kubernetes.io/service-account.name": "ci"}})
    until("a token", lambda: admin.get(secret + "/lasting").get("data", {}).keys() == {"token", "ca.crt", "namespace"})
    admin.request("DELETE", "/api/v1/namespaces/shop/serviceaccounts/ci")
    until("the Secret to go with its account", lambda: admin.request("GET", secret + "/lasting")[0] == 404)

    admin.request("DELETE", "/api/v1/namespaces/shop")
    until("a deleted namespace", lambda: admin.request("GET", "/api/v1/namespaces/shop")[0] == 404)


def main():
    with servers.scratch() as directory:
        assets = subprocess.check_output([sys.argv[1], "envtest", f"{directory}/it's here"], text=True).strip()
        for program in ("etcd", "kube-apiserver"):
            subprocess.run([f"{assets}/{program}", "--help"], check=True, capture_output=True)
        for choice, check in (("", by_default), ("all,nodes=2", with_controllers)):
            with control_plane(assets, choice) as users:
                check(*users)
        wrong = subprocess.run([f"{assets}/kube-apiserver", "--cert-dir=.", "--etcd-servers=http://127.0.0.1:1"],
                               env={**os.environ, "KEELSON_ENVTEST": "gc"}, capture_output=True, text=True)
        assert wrong.returncode == 1 and 'unknown word "gc"' in wrong.stderr, wrong


if __name__ == "__main__":
    main()
