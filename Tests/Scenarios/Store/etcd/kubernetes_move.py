"""A stock kube-apiserver moves from etcd to Keelson and back, and sees the same objects."""

import json
import os
import ssl
import unittest
import urllib.request

from stores import ETCD, ETCDUTL, KEELSON, Case, Store, free_port, run, until

LISTS = ["api/v1/configmaps?labelSelector=moved", "api/v1/namespaces", "api/v1/services",
         "apis/apps/v1/deployments", "apis/rbac.authorization.k8s.io/v1/clusterroles"]


class Move(Case):
    def ask(self, path, body=None):
        request = urllib.request.Request(
            f"https://127.0.0.1:{self.port}/{path}", body and json.dumps(body).encode(),
            {"Authorization": "Bearer secret", "Content-Type": "application/json"})
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=self.ca)))
        with opener.open(request, timeout=60) as response:
            return response.read().decode()

    def serve(self, store):
        self.port = free_port()
        certificate, key = self.server
        server = self.spawn("kube", [
            os.environ["TOOLS"] + "/kubernetes/bin/kube-apiserver", "--etcd-servers=" + store.url,
            "--bind-address=127.0.0.1", f"--secure-port={self.port}", "--tls-cert-file=" + certificate,
            "--tls-private-key-file=" + key, "--service-account-issuer=https://kubernetes.default.svc",
            "--service-account-key-file=" + certificate, "--service-account-signing-key-file=" + key,
            "--token-auth-file=" + self.write("tokens", 'secret,admin,1,"system:masters"\n'),
            "--authorization-mode=RBAC", "--service-cluster-ip-range=10.0.0.0/24",
            "--advertise-address=192.0.2.1"])
        server.until("kube-apiserver", lambda: self.ask("readyz") == "ok" and "kubernetes" in self.ask("api/v1/services"),
                     ignoring=OSError)
        return server

    def objects(self):
        return [json.loads(self.ask(path))["items"] for path in LISTS]

    def leave(self, store, server, name):
        """Adds an object, stops the API server, and saves a snapshot."""
        self.ask("api/v1/namespaces/default/configmaps",
                 {"metadata": {"name": name, "labels": {"moved": "yes"}}, "data": {"from": name}})
        objects = until("the new object", lambda: (found := self.objects()) and
                        any(item["metadata"]["name"] == name for item in found[0]) and found)
        server.kill()
        server.wait()
        store.must("snapshot", "save", f"{self.root}/{name}.db")
        store.stop()
        return objects, f"{self.root}/{name}.db"

    def check_reading(self, before, after):
        """etcd's snapshot and Keelson's have the objects under their names, with every field."""
        code, text = run("sh", "-c", '"$0" snapshot status "$1" 2>&1', KEELSON, before)
        self.assertEqual(code, 0)
        for line in "deployments.apps 1", "services 1", "namespaces 4":
            self.assertIn(line, text.splitlines())
        self.assertNotIn("Warning", text)
        self.assertIn("+ configmaps default/keelson", run(KEELSON, "snapshot", "diff", before, after, "-n", "default")[1])
        self.assertEqual(run(KEELSON, "snapshot", "drill", before)[0], 0)
        other = Store(self, "other").start()
        refusal = run(KEELSON, "snapshot", "apply", before, "--all", "--endpoints=" + other.url)[1]
        self.assertIn("is a backup of a stock Kubernetes, and the store is not one's", refusal)

    def test_objects_and_resource_versions_stay(self):
        self.server = self.certificate("server")
        old, ours, back = Store(self, "old", program=ETCD), Store(self), Store(self, "back", program=ETCD)
        server = self.serve(old.start())
        labels = {"app": "web"}
        self.ask("apis/apps/v1/namespaces/default/deployments", {"metadata": {"name": "web"}, "spec": {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "a", "image": "a"}]}}}})
        objects, snapshot = self.leave(old, server, "etcd")
        self.assertGreater(sum(map(len, objects)), 50)
        self.assertEqual(run(KEELSON, "snapshot", "restore", snapshot, *ours.identity())[0], 0)
        server = self.serve(ours.start())
        self.assertEqual(self.objects(), objects)
        objects, backup = self.leave(ours, server, "keelson")
        self.check_reading(snapshot, backup)
        self.assertEqual(run(KEELSON, "snapshot", "export", "--format=etcd", backup, backup + ".etcd")[0], 0)
        self.assertEqual(run(ETCDUTL, "snapshot", "restore", backup + ".etcd", *back.identity())[0], 0)
        self.serve(back.start())
        self.assertEqual(self.objects(), objects)


unittest.main()
