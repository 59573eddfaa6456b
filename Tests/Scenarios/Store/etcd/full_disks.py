"""Members on small file systems that fill up. As root; it mounts them in a namespace of its own."""

import os
import signal
import sys
import unittest

from stores import Case, Store, b64, run, until

if "OWN_MOUNTS" not in os.environ:
    os.environ["OWN_MOUNTS"] = "yes"
    os.execvp("unshare", ["unshare", "--mount", sys.executable, "-B", *sys.argv])

SEGMENTS = "--wal-segment-bytes=4194304"


class FullDisks(Case):
    def mount(self, store):
        os.mkdir(store.directory)
        self.assertEqual(run("mount", "-t", "tmpfs", "-o", "size=40m,mode=700", "none", store.directory), (0, ""))
        self.addCleanup(run, "umount", "--lazy", store.directory)

    def fill(self, store):
        """Takes all free room, once the store has made its reserve and its next segment."""
        for name in "reserve", "log/spare":
            # The reserve is empty until all its room is allocated.
            path = f"{store.directory}/member/{name}"
            until(name, lambda: os.path.exists(path) and os.path.getsize(path))
        self.top_up(store)

    def top_up(self, store):
        self.assertIn("No space", run("sh", "-c", f"cat /dev/zero >> {store.directory}/filler")[1])

    def make_room(self, store):
        """Log and backend each hold all that was written, which is more than the filler took."""
        self.assertEqual(run("mount", "-o", "remount,size=400m", store.directory), (0, ""))

    def put(self, store, key, size=10):
        return store.call("kv/put", {"key": b64(key), "value": b64("v" * size)})

    def test_the_majority_goes_on_and_the_full_member_comes_back(self):
        members = self.members(3)
        full, other = members[0], members[1]
        self.mount(full)
        for member in members:
            member.launch(SEGMENTS)
        for member in members:
            member.ready()
        self.fill(full)
        keys = iter(range(10_000))

        def steps_aside():
            # A put may be lost while the full member hands leadership over, but none is refused.
            self.assertNotEqual(self.put(other, f"k{next(keys)}", 100_000).get("code"), 8)
            return "stopped replicating" in full.log()
        full.process.until("the member to step aside", steps_aside)
        for number in range(30):
            until("a put", lambda: "code" not in self.put(other, f"later{number}", 100_000))
        self.assertEqual(full.get("/readyz")[0], 503)
        self.assertEqual(other.must("alarm", "list"), "")
        self.make_room(full)
        until("the member to return", lambda: "code" not in self.put(full, "back"))
        self.assertEqual(len(full.must("get", "later29", "--print-value-only")), 100_000)

    def test_a_full_member_survives_a_backlog_larger_than_its_reserve(self):
        members = self.members(3)
        full, other = members[0], members[1]
        self.mount(full)
        # It joins late, so it does not lead.
        for member in members[1:]:
            member.launch(SEGMENTS)
        other.ready()
        self.fill(full.start(SEGMENTS))
        full.process.send_signal(signal.SIGSTOP)
        for number in range(60):
            until("a put", lambda: other.ctl("put", f"k{number}", stdin="v" * 500_000)[0] == 0)
        full.process.send_signal(signal.SIGCONT)
        full.process.await_log("stopped replicating")
        self.make_room(full)
        full.process.until("the member to return", lambda: "code" not in self.put(full, "back"))

    def test_a_single_member_lives_on_its_reserve_starts_and_deletes(self):
        store = Store(self)
        self.mount(store)
        self.fill(store.start(SEGMENTS))
        self.assertNotIn("code", self.put(store, "first", 500_000))
        until("the reserve to be used", lambda: "using reserved space" in store.log())
        self.top_up(store)
        store.stop()
        self.top_up(store)
        store.start(SEGMENTS)
        keys = iter(range(10_000))
        until("the alarm", lambda: self.put(store, f"k{next(keys)}", 50_000).get("code") == 8)
        self.assertEqual(store.must("del", "first"), "1")
        self.make_room(store)
        until("the alarm to clear", lambda: "code" not in self.put(store, "back"))


unittest.main()
