"""The JSON gateway's streams and refusals; differential.py compares its responses with etcd's."""

import base64
import hashlib
import json
import socket
import unittest
from concurrent.futures import ThreadPoolExecutor

from stores import Case, Store, b64, run, until


class Gateway(Case):
    def setUp(self):
        super().setUp()
        self.store = Store(self).start()

    def test_spellings(self):
        for body in ['{"key":"-_8","value":"dg","lease":"0","unknown":[{"a":"}\\""}]}',
                     '\n{"key":"\\u002b/8=","value":"dg==","lease":0.0,"prevKv":null}\n']:
            self.assertNotIn("code", self.store.call("kv/put", body))
        found = self.store.call("kv/range", {"key": "+/8=", "rangeEnd": "AA==", "sortOrder": 2})
        self.assertEqual([(kv["key"], kv["version"]) for kv in found["kvs"]], [("+/8=", "2")])
        self.assertEqual(self.store.call("maintenance/status", "")["version"][:4], "3.6.")
        code, text = run("curl", "-sf", "--noproxy", "*", "--http2-prior-knowledge", "-d", '{"key":"+/8="}',
                         self.store.url + "/v3beta/kv/range")
        self.assertEqual((code, json.loads(text)["count"]), (0, "1"))

    def test_bad_requests_change_nothing(self):
        for body in ['{"key":"aw=="', '{"key":"aw=="}{', '{"key":"!"}', '{"key":1}', "[]", '{"key":"aw==",}',
                     '{"key":"aw==","lease":"9223372036854775808"}', '{"key":"aw==","lease":1.5}',
                     '{"key":"aw==","key":"aw=="}', '{"key":"\\ud800"}', '{"a":' + "[" * 9999 + "}"]:
            with self.subTest(body[:40]), self.store.stream("kv/put", body) as response:
                self.assertEqual((response.status, json.load(response)["code"]), (400, 3))
        self.assertEqual(self.store.call("kv/range", {"key": "aw=="})["header"]["revision"], "1")
        self.assertEqual([self.store.get("/v3/kv/" + name)[0] for name in ("put", "none")], [405, 404])

    def test_a_watch_takes_requests_while_it_answers_and_ends_with_its_connection(self):
        with socket.create_connection(("127.0.0.1", self.store.port), 60) as link, link.makefile("rb") as lines:
            def ask(request):
                text = json.dumps(request).encode()
                link.sendall(b"%x\r\n%s\r\n" % (len(text), text))

            def result():
                return json.loads(next(line for line in lines if line.startswith(b"{")))["result"]

            link.sendall(b"POST /v3/watch HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n")
            ask({"create_request": {"key": b64("k"), "filters": ["NOPUT"]}})
            self.assertTrue(result()["created"])
            self.store.must("put", "k", "v")
            self.store.must("del", "k")
            self.assertEqual([event["type"] for event in result()["events"]], ["DELETE"])
            ask({"cancel_request": {}})
            self.assertTrue(result()["canceled"])
        with self.store.stream("watch", {"create_request": {"key": b64("k")}}) as stream:
            stream.readline()
        until("the end", lambda: "\netcd_debugging_mvcc_watch_stream_total 0" in self.store.get("/metrics")[1])

    def test_the_watches_of_a_stream_get_each_concurrent_write_once_and_in_order(self):
        body = json.dumps({"create_request": {"key": b64("k")}}) * 3
        with self.store.stream("watch", body) as stream:
            seen = {json.loads(stream.readline())["result"].get("watch_id"): [] for _ in range(3)}
            with ThreadPoolExecutor(20) as writers:
                list(writers.map(lambda _: self.store.call("kv/put", {"key": b64("k")}), range(200)))
            while any(len(revisions) < 200 for revisions in seen.values()):
                result = json.loads(stream.readline())["result"]
                seen[result.get("watch_id")] += [int(event["kv"]["mod_revision"]) for event in result["events"]]
                self.assertEqual(result["header"]["revision"], result["events"][-1]["kv"]["mod_revision"])
        self.assertEqual(list(seen.values()), [list(range(2, 202))] * 3)

    def test_a_snapshot(self):
        for number in range(4):
            self.store.call("kv/put", {"key": b64(str(number)), "value": b64("x" * 700_000)})
        with self.store.stream("maintenance/snapshot", {}) as stream:
            whole = b"".join(base64.b64decode(json.loads(line)["result"]["blob"]) for line in stream)
        self.assertGreater(len(whole), 2_800_000)
        self.assertEqual(hashlib.sha256(whole[:-32]).digest(), whole[-32:])

    def test_it_can_be_switched_off(self):
        self.store.stop()
        with self.store.start("--enable-grpc-gateway=false").stream("kv/range", {}) as response:
            self.assertEqual(response.status, 404)


unittest.main()
