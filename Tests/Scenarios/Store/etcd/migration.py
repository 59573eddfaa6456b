"""Moves a store from etcd to Keelson and back."""

import gzip
import json
import os
import random
import unittest

from stores import ETCD, ETCDUTL, KEELSON, Case, Store, b64, run


class Migration(Case):
    def fill(self, store):
        """History with a compaction, deletions, leases, large and many values, users and roles."""
        store.call("lease/grant", {"ID": 7, "TTL": 9000})
        for batch in range(6):
            store.call("kv/txn", {"success": [
                {"request_put": {"key": b64(f"k/{batch % 4}/{number}"), "value": b64(str(batch) * 900)}}
                for number in range(100)]})
        for words in ["del k/2/ --prefix", "compact 6 --physical", "put leased v --lease=7",
                      "del k/3/5", "put k/3/5 again", "put large " + "x" * 100_000,
                      "user add root:secret", "user grant-role root root", "user add ann:pass",
                      "user add robot --no-password", "role add team", "user grant-role ann team",
                      "role grant-permission team read k/ --prefix", "del k/0/1", "auth enable"]:
            store.must(*words.split())

    def content(self, store):
        token = store.call("auth/authenticate", {"name": "root", "password": "secret"})["token"]
        everything = {"key": b64("\0"), "range_end": b64("\0")}
        found = []
        for path, body in [("kv/range", {**everything, "revision": number}) for number in range(5, 15)] + [
                ("lease/leases", {}), ("auth/user/list", {}), ("auth/user/get", {"name": "ann"}),
                ("auth/role/get", {"role": "team"}), ("auth/status", {})]:
            response = store.call(path, body, token)
            found.append({**response, "header": response.get("header", {}).get("revision")})
        with store.stream("watch", {"create_request": {**everything, "start_revision": 7}}, token) as stream:
            events = []
            while not events or events[-1]["kv"]["mod_revision"] != "13":
                events += json.loads(stream.readline())["result"].get("events", [])
        lease = store.call("lease/timetolive", {"ID": 7, "keys": True}, token)
        self.assertIn("permission denied", store.ctl("--user=ann:pass", "get", "leased")[1])
        return found, events, lease["keys"], lease["grantedTTL"]

    def keelson(self, *words):
        code, text = run(KEELSON, "snapshot", *words)
        self.assertEqual(code, 0, text)
        return text

    def test_in_and_back(self):
        old = Store(self, "old", program=ETCD).start("--bcrypt-cost=4")
        self.fill(old)
        expected = self.content(old)
        snapshot, backup, exported = (f"{self.root}/{name}.db" for name in ("etcd", "ours", "exported"))
        old.must("--user=root:secret", "snapshot", "save", snapshot)
        self.assertIn("revision 13, 301 keys", self.keelson("verify", snapshot))
        self.assertEqual(json.loads(self.keelson("status", snapshot, "-w", "json"))["compactRevision"], 6)
        self.assertIn("stop etcd", run(KEELSON, "snapshot", "status", old.directory)[1])
        old.stop()
        for name, source in ("a", snapshot), ("b", old.directory):
            ours = Store(self, name)
            self.keelson("restore", source, *ours.identity())
            self.assertTrue(self.content(ours.start()) == expected, name)
        ours.must("--user=root:secret", "snapshot", "save", backup)
        self.assertIn("--mark-compacted", run("sh", "-c", '"$0" snapshot export --format etcd --bump-revision 0 "$@" 2>&1', KEELSON, backup, exported)[1])
        back = Store(self, "back", program=ETCD)
        code, text = run(ETCDUTL, "snapshot", "status", exported)
        self.assertEqual(code, 0, text)
        code, text = run(ETCDUTL, "snapshot", "restore", exported, *back.identity())
        self.assertEqual(code, 0, text)
        self.assertTrue(self.content(back.start()) == expected)
        self.assertEqual(back.must("--user=root:secret", "put", "k/3/5", "written in etcd"), "OK")

    def test_a_revision_without_a_record_and_hashes_of_our_own_go_back(self):
        ours, bumped, back = Store(self).start("--bcrypt-cost=4"), Store(self, "b"), Store(self, "c", program=ETCD)
        for words in "put k v", "user add root:secret", "user grant-role root root", "snapshot save " + self.root + "/1":
            ours.must(*words.split())
        self.keelson("restore", self.root + "/1", "--bump-revision=100", "--no-mark-compacted", *bumped.identity())
        bumped.start().must("snapshot", "save", self.root + "/2")
        self.keelson("export", "--format=etcd", "--bump-revision=0", self.root + "/2", self.root + "/3")
        self.assertIn("revision 102, 1 keys", self.keelson("verify", self.root + "/3"))
        run(ETCDUTL, "snapshot", "restore", self.root + "/3", *back.identity())
        self.assertEqual(back.start().call("kv/range", {"key": b64("k")})["header"]["revision"], "102")
        back.must("auth", "enable")
        self.assertEqual(back.must("--user=root:secret", "get", "k"), "k\nv")

    def test_etcd_starts_above_the_revisions_after_the_snapshot(self):
        ours, back = Store(self).start(), Store(self, "back", program=ETCD)
        for words in "put k saved", "put gone v", "del gone", f"snapshot save {self.root}/1", "put k later":
            ours.must(*words.split())
        self.keelson("export", "--format=etcd", self.root + "/1", self.root + "/2")
        self.assertEqual(run(ETCDUTL, "snapshot", "restore", self.root + "/2", *back.identity())[0], 0)
        self.assertEqual(back.start().call("kv/range", {"key": b64("k")})["header"]["revision"], "1000000004")
        self.assertEqual(back.must("get", "", "--prefix"), "k\nsaved")
        with back.stream("watch", {"create_request": {"key": b64("k"), "start_revision": 6}}) as stream:
            stream.readline()
            self.assertEqual(json.loads(stream.readline())["result"]["compact_revision"], "1000000004")

    def test_etcd_3_4(self):
        old = Store(self, "old", program="/usr/bin/etcd").start()
        old.must("put", "k", "v")
        old.must("snapshot", "save", self.root + "/old.db")
        old.stop()
        for source in self.root + "/old.db", old.directory:
            self.assertIn("revision 2, 1 keys", self.keelson("verify", source))

    def test_a_log_that_is_ahead_is_refused(self):
        old = Store(self, "old", program=ETCD).start("--backend-batch-interval=1h")
        old.must("put", "k", "v")
        old.kill()
        code, text = run(KEELSON, "snapshot", "restore", old.directory, "--data-dir", self.root + "/new")
        self.assertEqual(code, 1)
        self.assertRegex(text, "ahead of its database.*etcdctl snapshot save")
        self.assertFalse(os.path.exists(self.root + "/new"))

    def test_damage_is_refused_with_an_offset_and_never_crashes(self):
        # Saved from etcd 3.5.1 after eight puts of 900 bytes, a deletion, a lease, a user and a role.
        # A new one would have other IDs and salts, so that each run would try other mutants.
        with gzip.open(os.path.dirname(os.path.abspath(__file__)) + "/etcd.snapshot.gz") as file:
            good = file.read()
        for bad in good[:9000], good[:-40] + b"x" + good[-39:]:
            code, text = run(KEELSON, "snapshot", "restore", self.write("bad", bad), "--data-dir", self.root + "/new")
            self.assertRegex(text, r"bad is damaged at offset \d+")
        # Without the hash, the reader alone must notice.
        dice, paths = random.Random(1), []
        places = [at for at, byte in enumerate(good[:-32]) if byte != ord("v") and any(good[at - 4:at + 4])]
        for number in range(int(os.environ.get("MUTANTS", 300))):
            bad = bytearray(good[:-32])
            for at in dice.sample(places, dice.randrange(1, 4)):
                bad[at] = dice.choice([0, 1, 2, 255, bad[at] ^ 1 << dice.randrange(8)])
            paths.append(self.write(f"mutant{number}", bad))
        code, text = run(KEELSON, "snapshot", "verify", *paths)
        self.assertEqual(code, 1, text[-2000:])
        # Those that were not refused are converted, and must then be whole.
        rest = [path for path in paths if path + " " not in text and path + ":" not in text]
        code, good = run(KEELSON, "snapshot", "verify", *rest)
        self.assertEqual((code, good.count(": good (")), (0, len(rest)), good[-2000:])
        self.assertGreater(text.count("is damaged at offset"), len(paths) // 10)


unittest.main()
