"""Sends the same seeded random requests to Keelson and to etcd, and compares the responses.

Each seed runs over gRPC and over JSON, with and without authentication.
SEEDS=FIRST..LAST tries other seeds.
The etcd here is 3.5.1, which lacks permission checks that 3.6 has. What meets those is left out for
users other than root: nested transactions, puts in transactions with a lease or prev_kv, and calls
on leases. authentication.py has them.
"""

import itertools
import os
import random
import unittest

from protobuf import Channel
from stores import ETCD, Case, Store, b64

KEYS = ["a", "a\0", "ab", "b", "ba", "c", "d", "\xff"]
USERS, ROLES = ["ann", "bob"], ["one", "two"]


class Requests:
    def __init__(self, seed):
        self.dice, self.revision = random.Random(seed), 1

    def maybe(self, chance, **fields):
        return fields if self.dice.random() < chance else {}

    def keys(self):
        first, last = sorted(self.dice.sample(KEYS, 2))
        return {"key": b64(first), **self.maybe(0.5, range_end=b64(self.dice.choice([last, last, "\0"])))}

    def some_revision(self):
        return max(1, self.revision - self.dice.randrange(-1, 12))

    def range(self):
        pick = self.dice.choice
        return {**self.keys(), **self.maybe(0.3, limit=pick([1, 2, 3])),
                **self.maybe(0.2, revision=self.some_revision()), **self.maybe(0.2, keys_only=True),
                **self.maybe(0.1, count_only=True), **self.maybe(0.2, serializable=True),
                **self.maybe(0.2, sort_order=pick(["ASCEND", "DESCEND"])),
                **self.maybe(0.2, sort_target=pick(["CREATE", "MOD"])),
                **self.maybe(0.1, min_mod_revision=self.some_revision()),
                **self.maybe(0.1, max_create_revision=self.some_revision())}

    def put(self, is_plain=False):
        put = {"key": b64(self.dice.choice(KEYS)), "value": b64(str(self.dice.randrange(3)))}
        return put if is_plain else {
            **put, **self.maybe(0.3, prev_kv=True), **self.maybe(0.2, lease=self.dice.randrange(1, 4))}

    def delete(self):
        return {**self.keys(), **self.maybe(0.4, prev_kv=True)}

    def txn(self, is_root, is_nested=False):
        def compare():
            target, operand = self.dice.choice([
                ("VERSION", {"version": self.dice.randrange(3)}), ("VALUE", {"value": b64("1")}),
                ("MOD", {"mod_revision": self.some_revision()}), ("CREATE", {"create_revision": 0})])
            return {**self.keys(), "target": target, **operand,
                    "result": self.dice.choice(["EQUAL", "GREATER", "LESS", "NOT_EQUAL"])}

        def bounded_delete():
            # A listed difference: etcd overlooks a put inside a deletion without an end.
            deletion = self.delete()
            return bounded_delete() if deletion.get("range_end") == b64("\0") else deletion

        def branch():
            makers = [("request_range", self.keys), ("request_put", lambda: self.put(not is_root)),
                      ("request_delete_range", bounded_delete)]
            if is_nested:
                # etcd overlooks some keys that are both put and deleted at different depths.
                makers = makers[:1]
            elif is_root:
                makers += [("request_range", self.range), ("request_txn", lambda: self.txn(True, True))]
            return [{name: make()} for name, make in self.dice.choices(makers, k=self.dice.randrange(4))]

        return {"compare": [compare() for _ in range(self.dice.randrange(3))],
                "success": branch(), "failure": branch()}

    def next(self, is_root):
        pick = self.dice.choice
        lease, user, role = self.dice.randrange(1, 4), pick(USERS), pick(ROLES + ["none"])
        options = [("kv/put", self.put()), ("kv/put", self.put()), ("kv/range", self.range()),
                   ("kv/range", self.range()), ("kv/deleterange", self.delete()),
                   ("kv/txn", self.txn(is_root)), ("kv/txn", self.txn(is_root)),
                   pick([("auth/user/get", {"name": user}), ("auth/user/list", {}),
                         ("auth/role/list", {}), ("auth/role/get", {"role": role})])]
        if is_root:
            permission = {**self.keys(), "permType": pick(["READ", "WRITE", "READWRITE"])}
            options += [
                pick([("lease/grant", {"ID": lease, "TTL": 9000}), ("lease/revoke", {"ID": lease}),
                      ("lease/grant", {"ID": lease, "TTL": 9000}),
                      ("kv/compaction", {"revision": self.some_revision()})]),
                ("auth/role/grant", {"name": role, "perm": permission}),
                pick([("auth/role/revoke", {"role": role, **self.keys()}),
                      ("auth/user/grant", {"user": user, "role": role}),
                      ("auth/user/revoke", {"name": user, "role": role}),
                      ("auth/role/add", {"name": pick(ROLES)})])]
        return pick(options)


def comparable(value):
    """Without what names the member, and without the `error` that etcd 3.6 no longer has."""
    if isinstance(value, list):
        return [comparable(item) for item in value]
    if not isinstance(value, dict):
        return value
    for response in value.get("responses", []):
        # A listed difference: the revision in the header of an operation before the first write.
        next(iter(response.values())).pop("header", None)
    if "perm" in value:
        value["perm"].sort(key=lambda entry: (entry.get("key"), entry.get("range_end", "")))
    return {name: comparable(item) for name, item in value.items()
            if name not in ("cluster_id", "member_id", "raft_term", "error")}


class Differential(Case):
    def compare(self, seed, uses_auth, uses_grpc):
        stores = [Store(self, f"k{seed}{uses_auth}{uses_grpc}").launch("--bcrypt-cost=4"),
                  Store(self, f"e{seed}{uses_auth}{uses_grpc}", program=ETCD).launch(
                      "--bcrypt-cost=4", "--unsafe-no-fsync")]
        tokens = [{}, {}]

        def both(path, body, user=None):
            ours, theirs = (comparable(client.call(path, body, known.get(user)))
                            for client, known in zip(clients, tokens))
            self.assertEqual(ours, theirs, f"seed {seed}, {user}: {path} {body}")
            return ours

        for store in stores:
            store.ready()
        clients = [Channel(store) for store in stores] if uses_grpc else stores
        for name in ["root"] + USERS:
            both("auth/user/add", {"name": name, "password": name})
        for user, role in zip(["root"] + USERS, ["root"] + ROLES):
            both("auth/role/add", {"name": role})
            both("auth/user/grant", {"user": user, "role": role})
        if uses_auth:
            both("auth/enable", {})
            for client, known in zip(clients, tokens):
                for name in ["root"] + USERS:
                    known[name] = client.call("auth/authenticate", {"name": name, "password": name})["token"]
        requests, refused = Requests(seed), 0
        for _ in range(400):
            user = requests.dice.choice(["root"] + USERS) if uses_auth else "root"
            path, body = requests.next(user == "root")
            if path == "auth/role/grant":
                # etcd may list a range twice if it is granted again; Keelson replaces it.
                both("auth/role/revoke", {"role": body["name"], **body["perm"]}, user)
            response = both(path, body, user)
            requests.revision = int(response.get("header", {}).get("revision", requests.revision))
            refused += response.get("code") == 7
        self.assertGreater(requests.revision, 20)
        self.assertEqual(refused > 0, uses_auth)
        for store in stores:
            store.kill()

    def test_responses_are_equal(self):
        self.maxDiff = None
        first, last = map(int, os.environ.get("SEEDS", "1..1").split(".."))
        for seed in range(first, last + 1):
            for uses_auth, uses_grpc in itertools.product([False, True], repeat=2):
                with self.subTest(seed=seed, uses_auth=uses_auth, uses_grpc=uses_grpc):
                    self.compare(seed, uses_auth, uses_grpc)


unittest.main()
