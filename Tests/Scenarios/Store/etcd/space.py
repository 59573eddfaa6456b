"""A full quota, and what a defragmentation leaves in the files."""

import glob
import os
import unittest

from stores import KEELSON, PATIENCE, Case, Store, b64, free_port, run, until


class Space(Case):
    def test_a_compacted_value_is_in_neither_data_file_nor_backup_after_defrag(self):
        store = Store(self).start()
        store.must("put", "secret", "correct horse")
        for number in range(60):
            store.call("kv/put", {"key": b64(f"k{number}"), "value": b64("v" * 500)})

        def holders():
            store.must("snapshot", "save", self.root + "/backup")
            paths = glob.glob(store.directory + "/member/backend/*/data.mdb") + [self.root + "/backup"]
            self.assertEqual(len(paths), 2)
            return [path for path in paths if run("grep", "-q", "correct horse", path)[0] == 0]
        self.assertIn(self.root + "/backup", holders())
        store.must("del", "secret")
        revision = store.call("kv/put", {"key": b64("last")})["header"]["revision"]
        store.must("compact", revision)
        store.must("defrag")
        self.assertEqual(holders(), [])
        self.assertEqual(store.must("get", "k7", "--print-value-only"), "v" * 500)

    def test_a_server_reports_a_full_quota_starts_with_it_and_recovers(self):
        def start():
            return self.spawn("server", [
                KEELSON, "server", "--roles=store,api", f"--data-dir={self.root}/d", f"--api-listen=127.0.0.1:{port}",
                "--quota-backend-bytes=6000000", "--wal-segment-bytes=1048576"]).await_log("kubeconfig")

        def keelson(*words):
            return run(KEELSON, *words)
        os.environ["KUBECONFIG"] = self.root + "/d/kubeconfig"
        port, value = free_port(), self.write("value", "x" * 900_000)
        server = start()
        names = []

        def is_full():
            if keelson("create", "configmap", f"big{len(names)}", "--from-file", value)[0] == 0:
                names.append(f"big{len(names)}")
            # With less than 90 % of the quota in use, the server clears the alarm by itself.
            return len(names) >= 6 and "NOSPACE" in keelson("get", "--raw", "/readyz")[1]
        until("/readyz to fail", is_full)
        self.assertIn("the store is full", keelson("create", "configmap", "small")[1])
        server.terminate()
        server.wait(PATIENCE)
        start()
        self.assertEqual(keelson("get", "--raw", "/livez"), (0, "ok"))
        self.assertEqual(keelson("delete", "configmap", "--ignore-not-found", *names)[0], 0)
        until("a write", lambda: keelson("create", "configmap", "small")[0] == 0)
        until("/readyz", lambda: keelson("get", "--raw", "/readyz") == (0, "ok"))


unittest.main()
