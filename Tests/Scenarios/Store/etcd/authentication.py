"""Users, roles and tokens, and the ways around permissions that etcd once had."""

import base64
import hashlib
import hmac
import json
import time
import unittest

from stores import KEELSON, Case, Store, b64, run, until

FAST = "--bcrypt-cost=4"
DENIED, EMPTY, INVALID = (
    "etcdserver: " + text for text in ("permission denied", "user name is empty", "invalid auth token"))


def secure(store):
    """Enables authentication with root, and ann, who may read r, write w and do both under a/."""
    for path, body in [
        ("user/add", {"name": "root", "password": "secret"}),
        ("user/grant", {"user": "root", "role": "root"}),
        ("user/add", {"name": "ann", "password": "pass"}), ("role/add", {"name": "team"}),
        ("user/grant", {"user": "ann", "role": "team"}),
        ("role/grant", {"name": "team", "perm": {"permType": "READ", "key": b64("r")}}),
        ("role/grant", {"name": "team", "perm": {"permType": "WRITE", "key": b64("w")}}),
        ("role/grant", {"name": "team", "perm": {
            "permType": "READWRITE", "key": b64("a/"), "range_end": b64("a0")}}),
        ("enable", {}),
    ]:
        store.case.assertNotIn("code", store.call("auth/" + path, body))
    return store


def login(store, name="ann", password="pass"):
    return store.call("auth/authenticate", {"name": name, "password": password})["token"]


def error(response):
    found = response.get("error")
    return found["message"] if isinstance(found, dict) else found


def key(text, **more):
    return {"key": b64(text), **more}


class Permissions(Case):
    def setUp(self):
        super().setUp()
        self.store = secure(Store(self).start(FAST))
        self.ann, self.admin = login(self.store), login(self.store, "root", "secret")

    def test_no_method_is_open(self):
        lease = {"ID": 1, "TTL": 60}
        for_users = {
            "kv/range": key("a/1"), "kv/put": key("a/1"), "kv/deleterange": key("a/1"),
            "kv/txn": {"success": [{"request_range": key("a/1")}]}, "lease/grant": lease,
            "lease/keepalive": lease, "lease/timetolive": lease, "lease/leases": {},
            "lease/revoke": lease, "cluster/member/list": {}, "maintenance/status": {},
            "maintenance/alarm": {}, "auth/user/get": {"name": "ann"},
            "auth/role/get": {"role": "team"}, "lock/lock": {"name": b64("a/l")},
            "lock/unlock": key("a/l"), "election/campaign": {"name": b64("a/e")},
            "election/leader": {"name": b64("a/e")}}
        for_root = {
            "kv/compaction": {"revision": 1}, "maintenance/alarm": {"action": "ACTIVATE"},
            "auth/user/get": {"name": "root"}, "auth/role/get": {"role": "root"},
            "lock/lock": {"name": b64("x")}, "election/observe": {"name": b64("x")},
            "election/leader": {"name": b64("x")}, "lock/unlock": key("x"),
            "election/proclaim": {"leader": key("x")}, "election/resign": {"leader": key("x")}}
        for names, prefix in [
            ("add remove update promote", "cluster/member/"),
            ("defragment hash hashkv snapshot transfer-leadership downgrade", "maintenance/"),
            ("enable disable user/add user/list user/delete user/changepw user/grant "
             "user/revoke role/add role/list role/delete role/grant role/revoke", "auth/")]:
            for_root.update({prefix + name: {} for name in names.split()})
        for table, refusal in (for_users, None), (for_root, DENIED):
            for path, body in table.items():
                with self.subTest(path):
                    self.assertEqual(error(self.store.call(path, body)), EMPTY)
                    self.assertEqual(error(self.store.call(path, body, "forged")), INVALID)
                    self.assertEqual(error(self.store.call(path, body, self.ann)), refusal)
        self.assertEqual(self.store.get("/health")[0], 200)
        self.assertTrue(self.store.call("auth/status", {})["enabled"])

    def test_bypasses(self):
        self.store.call("lease/grant", {"ID": 7, "TTL": 600}, self.admin)
        self.store.call("kv/put", key("secret", lease=7), self.admin)

        def nested(operation):
            return {"failure": [{"request_txn": {"success": [{"request_txn": {"failure": [operation]}}]}}]}

        operations = [
            ("put", key("r")), ("put", key("w", prev_kv=True)), ("put", key("w", lease=7)),
            ("delete_range", key("w", prev_kv=True)), ("delete_range", key("w", range_end=b64("\0"))),
            ("range", key("w")), ("range", key("r", range_end=b64("\0"))),
            ("range", key("a/", range_end=b64("a1"), serializable=True)),
            ("range", key("a/", range_end=b64("b"), count_only=True)),
            ("txn", {"compare": [key("secret", target="VALUE")]})]
        requests = [("kv/" + kind.replace("_", ""), body) for kind, body in operations]
        requests += [("kv/txn", nested({"request_" + kind: body})) for kind, body in operations]
        requests += [("lease/" + name, {"ID": 7, "keys": True})
                     for name in ("revoke", "keepalive", "timetolive", "leases")]
        for path, body in requests:
            with self.subTest(path=path, body=body):
                self.assertEqual(error(self.store.call(path, body, self.ann)), DENIED)
        self.assertEqual(self.store.call("kv/range", key("secret"), self.admin)["header"]["revision"], "2")

    def test_watches(self):
        wishes = [key("r"), key("r", range_end=b64("\0")), key("w"), key("r"), key("w")]
        body = "".join(json.dumps({"create_request": wish}) for wish in wishes)
        with self.store.stream("watch", body, self.ann) as stream:
            results = [json.loads(stream.readline())["result"] for _ in wishes]
            reason = "rpc error: code = PermissionDenied desc = " + DENIED
            self.assertEqual([result.get("cancel_reason") for result in results], [None, reason, reason, None, reason])
            for name in "s", "r":
                self.store.call("kv/put", key(name), self.admin)
            self.assertEqual(json.loads(stream.readline())["result"]["events"][0]["kv"]["key"], b64("r"))

    def test_changes_count_at_once(self):
        def read():
            return error(self.store.call("kv/range", key("r"), self.ann))

        self.store.call("auth/role/revoke", {"role": "team", "key": b64("r")}, self.admin)
        self.assertEqual(read(), DENIED)
        self.store.call("auth/user/changepw", {"name": "ann", "password": "new"}, self.admin)
        self.assertEqual(read(), INVALID)
        self.ann = login(self.store, password="new")
        self.store.call("auth/disable", {}, self.admin)
        self.assertIsNone(read())
        self.store.call("auth/enable")
        self.assertEqual(read(), INVALID)

    def test_it_survives_a_crash_and_a_restore_and_keeps_no_secrets(self):
        self.store.kill()
        for secret in "secret", self.ann:
            self.assertEqual(run("grep", "-rlF", "--", secret, self.root)[1], "")
        self.store.start(FAST)
        self.assertEqual(self.store.must("--user=ann:pass", "put", "a/1", "v"), "OK")
        connection = ["--endpoints", self.store.url, "--command-timeout=60s"]
        backup = self.root + "/backup"
        self.assertIn(DENIED, run(KEELSON, "snapshot", "save", backup, "--user=ann:pass", *connection)[1])
        self.assertIn("invalid user ID", run(KEELSON, "member", "list", "--user=ann:x", *connection)[1])
        code, text = run(KEELSON, "snapshot", "save", backup, "--user=root", "--password=secret", *connection)
        self.assertEqual(code, 0, text)
        restored = Store(self, "b")
        self.assertEqual(run(KEELSON, "snapshot", "restore", backup, *restored.identity())[0], 0)
        self.assertIn(EMPTY, restored.start().ctl("get", "a/1")[1])
        self.assertEqual(restored.must("--user=ann:pass", "get", "a/1"), "a/1\nv")


class Identities(Case):
    def test_a_token_is_good_on_every_member_and_leases_still_expire(self):
        members = [member.launch(FAST) for member in self.members(3)]
        secure([member.ready() for member in members][0])
        for issuer in members:
            token = login(issuer)
            for member in members:
                self.assertIsNone(error(member.call("kv/put", key("a/1"), token)))
                self.assertEqual(error(member.call("kv/put", key("a/1"))), EMPTY)
        lease = members[0].call("lease/grant", {"TTL": 3}, token)["ID"]
        members[0].call("kv/put", key("a/2", lease=lease), token)
        until("expiry", lambda: "kvs" not in members[1].call("kv/range", key("a/2"), token))

    def test_an_unused_token_expires(self):
        store = Store(self).start(FAST)
        secure(store).stop()
        store.start("--auth-token-ttl=1")
        token = login(store)
        until("expiry", lambda: time.sleep(1.5) or error(store.call("kv/range", key("r"), token)) == INVALID)

    def test_json_web_tokens(self):
        self.openssl("genpkey", "-algorithm", "RSA", "-out", "RS")
        self.openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-521", "-out", "ES")
        self.openssl("genpkey", "-algorithm", "ED25519", "-out", "Ed")
        self.write("HS", "a shared secret")
        store = secure(Store(self).start(FAST))
        for method, name in ("RS256", "RS"), ("PS384", "RS"), ("ES512", "ES"), ("EdDSA", "Ed"), ("HS256", "HS"):
            store.stop()
            store.start(f"--auth-token=jwt,priv-key={name},sign-method={method},ttl=1h")
            token = login(store)
            self.assertIsNone(error(store.call("kv/range", key("r"), token)), method)
            forged = token[:-9] + ("A" if token[-9] != "A" else "B") + token[-8:]
            self.assertEqual(error(store.call("kv/range", key("r"), forged)), INVALID, method)

        def made(algorithm="HS256", **claims):
            def part(data):
                return base64.urlsafe_b64encode(data).rstrip(b"=")
            text = b".".join(part(json.dumps(value).encode()) for value in ({"alg": algorithm}, claims))
            token = text + b"." + part(hmac.digest(b"a shared secret", text, hashlib.sha256))
            return error(store.call("kv/range", key("r"), token.decode()))

        self.assertIsNone(made(username="ann", revision=99, exp=time.time() + 600))
        for claims in [dict(username="ann", revision=99, exp=1), dict(username="ann"),
                       dict(revision=99), dict(username=1, revision="x"), dict(username="ann", revision=1),
                       dict(algorithm="none", username="ann", revision=99)]:
            self.assertEqual(made(**claims), INVALID, claims)
        store.stop()
        self.assertIn("holds no unencrypted EC key", store.refusal("--auth-token=jwt,priv-key=RS,sign-method=ES256"))

    def test_common_names(self):
        store = secure(Store(self).start(FAST))
        store.stop()
        store.url = store.url.replace("http", "https")
        store.start(*self.tls_flags("server"))

        def put(name, *words):
            certificate, private = self.certificate(name)
            return store.ctl("--cacert", self.ca, "--cert", certificate, "--key", private, "put", *words)[1]

        self.assertEqual(put("ann", "a/1", "v"), "OK")
        self.assertIn(DENIED, put("ann", "b", "v"))
        self.assertIn(DENIED, put("stranger", "a/1", "v"))
        self.assertEqual(put("stranger", "b", "v", "--user=root:secret"), "OK")


unittest.main()
