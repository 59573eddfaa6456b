"""Ranges that are too large to be served at once."""

import json
import struct
import subprocess
import unittest

from protobuf import Channel, fields
from stores import KEELSON, Case, Store, b64, run, until

COUNT, VALUE = 60, b"v" * 600_000


class Ranges(Case):
    def setUp(self):
        super().setUp()
        self.store = Store(self).start()
        self.keys = [b"k%03d" % number for number in range(COUNT)]
        for key in self.keys:
            self.assertEqual(self.store.ctl("put", key.decode(), stdin=VALUE.decode())[1], "OK")

    def begin(self, method, more=b""):
        """A call for all keys whose response waits in a pipe until it is read."""
        request = b"\x0a\x01k\x12\x01l" + more
        path = self.write("request", struct.pack(">BI", 0, len(request)) + request)
        curl = subprocess.Popen(
            ["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", "--data-binary", "@" + path, "-H",
             "content-type: application/grpc", f"{self.store.url}/etcdserverpb.KV/{method}"],
            stdout=subprocess.PIPE)
        self.addCleanup(curl.communicate)
        self.addCleanup(curl.kill)
        return curl.stdout

    def messages(self, output):
        while head := output.read(5):
            yield fields(output.read(struct.unpack(">I", head[1:])[0]))

    def test_a_range_keeps_its_revision_through_writes_and_a_compaction(self):
        output = self.begin("Range")
        output.peek(1)
        self.store.must("del", "k", "l")
        self.store.must("put", "k030", "new")
        self.store.must("compact", str(COUNT + 3))
        [response] = self.messages(output)
        self.assertEqual([(kv[1][0], kv[5][0] == VALUE) for kv in map(fields, response[2])],
                         [(key, True) for key in self.keys])
        self.assertEqual((fields(response[1][0])[3], response[4]), ([COUNT + 1], [COUNT]))

        # Once the range is over, the compaction goes on.
        def in_use():
            return int(self.store.call("maintenance/status")["dbSizeInUse"])
        until("the compaction", lambda: in_use() < 5 << 20)
        connection = ["--endpoints", self.store.url, "--command-timeout=60s"]
        self.assertIn("Finished defragmenting", run(KEELSON, "defrag", *connection)[1])
        self.store.call("maintenance/alarm", {"action": "ACTIVATE", "memberID": 7, "alarm": "NOSPACE"})
        for verb in "list", "disarm":
            self.assertRegex(run(KEELSON, "alarm", verb, *connection)[1], r"^memberID:\d+ alarm:NOSPACE$")
        self.assertEqual(run(KEELSON, "alarm", "list", *connection), (0, ""))

    def test_a_stream_has_header_and_count_in_its_last_message(self):
        parts = [fields(message[1][0]) for message in self.messages(self.begin("RangeStream", b"\x18\x32"))]
        self.assertGreater(len(parts), 2)
        self.assertEqual([fields(kv)[1][0] for part in parts for kv in part[2]], self.keys[:50])
        self.assertEqual([set(part) for part in parts], [{2}] * (len(parts) - 1) + [{1, 2, 3, 4}])
        self.assertEqual(parts[-1][4], [COUNT])
        parts = [fields(message[1][0]) for message in self.messages(self.begin("RangeStream", b"\x28\x02"))]
        self.assertGreater(len(parts), 2)
        self.assertEqual([fields(kv)[1][0] for part in parts for kv in part.get(2, [])], self.keys[::-1])
        found = json.loads(self.store.must("get", "k", "l", "--limit=9", "-w", "json"))
        self.assertEqual([kv["key"] for kv in found["kvs"]], [b64(key) for key in self.keys[:9]])

    def test_the_ranges_of_a_transaction_see_its_earlier_changes_only(self):
        every = {"key": b64("k"), "range_end": b64("l")}
        newest_first = {**every, "sort_order": "DESCEND", "sort_target": "MOD", "limit": 40}
        response = Channel(self.store).call("kv/txn", {"success": [
            {"request_range": every}, {"request_range": {"key": b64("k001")}},
            {"request_put": {"key": b64("k030"), "value": b64("new")}},
            {"request_txn": {"success": [{"request_range": newest_first}]}}]})
        before, single, _, nested = (next(iter(part.values())) for part in response["responses"])
        after = nested["responses"][0]["response_range"]
        old = b64(VALUE)

        def listed(found):
            return [(kv["key"], kv["value"] == old) for kv in found["kvs"]]
        self.assertEqual(listed(before), [(b64(key), True) for key in self.keys])
        self.assertEqual(listed(single), [(b64("k001"), True)])
        others = [(b64(key), True) for key in self.keys[::-1] if key != b"k030"]
        self.assertEqual(listed(after), [(b64("k030"), False)] + others[:39])
        self.assertEqual((after["more"], after["count"]), (True, str(COUNT)))


unittest.main()
