"""TLS refusals, shared ports, health, membership, alarms, metrics, snapshots, corruption checks and fencing, as in etcd 3.6."""

import json
import os
import re
import shutil
import signal
import socket
import ssl
import subprocess
import unittest

from stores import ETCD, ETCDCTL, ETCDUTL, KEELSON, PATIENCE, Case, Store, b64, free_port, run, until

# The basic metrics of etcd 3.6's own tests, without those of Go and promhttp.
BASIC = """etcd_cluster_version etcd_debugging_auth_revision etcd_debugging_disk_backend_commit_rebalance_duration_seconds
etcd_debugging_disk_backend_commit_spill_duration_seconds etcd_debugging_disk_backend_commit_write_duration_seconds
etcd_debugging_lease_granted_total etcd_debugging_lease_renewed_total etcd_debugging_lease_revoked_total
etcd_debugging_lease_ttl_total etcd_debugging_mvcc_compact_revision etcd_debugging_mvcc_current_revision
etcd_debugging_mvcc_db_compaction_keys_total etcd_debugging_mvcc_db_compaction_last
etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds etcd_debugging_mvcc_db_compaction_total_duration_milliseconds
etcd_debugging_mvcc_events_total etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds etcd_debugging_mvcc_keys_total
etcd_debugging_mvcc_pending_events_total etcd_debugging_mvcc_slow_watcher_total etcd_debugging_mvcc_total_put_size_in_bytes
etcd_debugging_mvcc_watch_stream_total etcd_debugging_mvcc_watcher_total etcd_debugging_server_lease_expired_total
etcd_debugging_snap_save_marshalling_duration_seconds etcd_debugging_snap_save_total_duration_seconds
etcd_debugging_store_expires_total etcd_debugging_store_watch_requests_total etcd_debugging_store_watchers
etcd_debugging_store_writes_total etcd_disk_backend_commit_duration_seconds etcd_disk_backend_defrag_duration_seconds
etcd_disk_backend_snapshot_duration_seconds etcd_disk_defrag_inflight etcd_disk_wal_fsync_duration_seconds
etcd_disk_wal_write_bytes_total etcd_disk_wal_write_duration_seconds etcd_grpc_proxy_cache_hits_total
etcd_grpc_proxy_cache_keys_total etcd_grpc_proxy_cache_misses_total etcd_grpc_proxy_events_coalescing_total
etcd_grpc_proxy_watchers_coalescing_total etcd_mvcc_db_open_read_transactions etcd_mvcc_db_total_size_in_bytes
etcd_mvcc_db_total_size_in_use_in_bytes etcd_mvcc_delete_total etcd_mvcc_hash_duration_seconds etcd_mvcc_hash_rev_duration_seconds
etcd_mvcc_put_total etcd_mvcc_range_total etcd_mvcc_txn_total etcd_network_client_grpc_received_bytes_total
etcd_network_client_grpc_sent_bytes_total etcd_network_known_peers etcd_server_apply_duration_seconds
etcd_server_client_requests_total etcd_server_go_version etcd_server_has_leader etcd_server_health_failures
etcd_server_health_success etcd_server_heartbeat_send_failures_total etcd_server_id etcd_server_is_leader etcd_server_is_learner
etcd_server_leader_changes_seen_total etcd_server_learner_promote_successes etcd_server_proposals_applied_total
etcd_server_proposals_committed_total etcd_server_proposals_failed_total etcd_server_proposals_pending
etcd_server_quota_backend_bytes etcd_server_range_duration_seconds etcd_server_read_indexes_failed_total
etcd_server_slow_apply_total etcd_server_slow_read_indexes_total etcd_server_snapshot_apply_in_progress_total etcd_server_version
etcd_snap_db_fsync_duration_seconds etcd_snap_db_save_total_duration_seconds etcd_snap_fsync_duration_seconds
grpc_server_handled_total grpc_server_msg_received_total grpc_server_msg_sent_total grpc_server_started_total os_fd_limit
os_fd_used""".split()
DOCS = os.path.dirname(os.path.abspath(__file__)) + "/../../../../docs/"


def metric(store, name):
    return sum(float(value) for value in re.findall(rf"^{name}(?:{{.*}})? (\S+)$", store.get("/metrics")[1], re.M))


def alarms(store):
    return [(int(alarm.get("memberID", 0)), alarm["alarm"]) for alarm in store.call("maintenance/alarm").get("alarms", [])]


def start(members, *flags):
    for member in members:
        member.launch(*flags)
    for member in members:
        member.ready()


class Connections(Case):
    def request(self, port, certificate=None):
        """The response's first line, or the alert."""
        context = ssl.create_default_context(cafile=self.ca)
        if certificate:
            context.load_cert_chain(*certificate)
        try:
            with context.wrap_socket(socket.create_connection(("127.0.0.1", port), PATIENCE), server_hostname="127.0.0.1") as tls:
                tls.sendall(b"GET /version HTTP/1.1\r\nHost: a\r\n\r\n")
                return tls.recv(12).decode()
        except ssl.SSLError as error:
            return error.reason

    def test_a_refused_certificate_gets_an_alert_and_a_line_in_the_log(self):
        store = Store(self, scheme="https", peer_scheme="https")
        store.start(*self.tls_flags("member"), *self.tls_flags("peer", "peer-"), "--peer-cert-allowed-cn=peer",
                    "--client-cert-allowed-hostname=good.example")
        self.openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=foreign",
                     "-keyout", "foreign.key", "-out", "foreign.pem")
        foreign, other = (self.root + "/foreign.pem", self.root + "/foreign.key"), self.certificate("other")
        self.assertEqual(self.request(store.port, self.certificate("good", "DNS:good.example")), "HTTP/1.1 200")
        for port, certificate, alert, line in [
                (store.port, foreign, "UNKNOWN_CA", "unknown authority"),
                (store.port, None, "CERTIFICATE_REQUIRED", "sent no certificate"),
                (store.port, other, "BAD_CERTIFICATE", "none of the allowed host names"),
                (int(store.peer.split(":")[2]), other, "BAD_CERTIFICATE", "common name is not allowed")]:
            self.assertIn(alert, self.request(port, certificate))
            store.process.await_log(line)
            self.assertRegex(store.log(), f"rejected TLS connection.*127.0.0.1.*{line}")
        until("a repetition that is only counted", lambda: self.request(store.port) and "rejected more" in store.log(), pause=0.5)

    def test_one_port_serves_http_and_https(self):
        store = Store(self)
        certificate, key = self.certificate("member")
        secure = store.url.replace("http:", "https:")
        store.start(f"--listen-client-urls={store.url},{secure}", f"--cert-file={certificate}", f"--key-file={key}",
                    "--host-whitelist=127.0.0.1")
        store.must("put", "a", "1")
        self.assertEqual(run(ETCDCTL, "--endpoints", secure, "--cacert", self.ca, "--dial-timeout=60s", "--command-timeout=60s",
                             "get", "a"), (0, "a\n1"))
        # The list of hosts is only for requests without TLS.
        self.assertEqual(self.request(store.port), "HTTP/1.1 200")
        self.assertEqual(store.get("/version", headers={"Host": "a"})[0], 421)


class Members(Case):
    def test_a_second_member_is_listed_and_the_first_stays_healthy_without_a_leader(self):
        store = Store(self).start()
        url = f"http://127.0.0.1:{free_port()}"
        store.call("cluster/member/add", {"peerURLs": [url]})
        self.assertIn([url], [member["peerURLs"] for member in store.call("cluster/member/list")["members"]])
        until("no leader", lambda: metric(store, "etcd_server_has_leader") == 0)
        response = subprocess.run(
            ["curl", "--silent", "--http2-prior-knowledge", "-H", "content-type: application/grpc", "--data-binary", "@-",
             store.url + "/grpc.health.v1.Health/Check"], input=bytes(5), capture_output=True, check=True).stdout
        self.assertEqual(response[5:], b"\x08\x01")
        self.assertEqual(store.get("/health")[0], 503)

    def test_a_member_is_added_only_while_a_majority_of_one_more_is_connected(self):
        members = self.members(4)
        start(members)
        members[3].kill()

        def add():
            return members[0].call("cluster/member/add", {"peerURLs": [f"http://127.0.0.1:{free_port()}"], "isLearner": True})
        until("a learner with three of four", lambda: len(members[0].call("cluster/member/list")["members"]) == 5 or not add(), pause=0.5)
        members[2].kill()
        until("a refusal with two of four", lambda: "unhealthy cluster" in add().get("message", ""), pause=0.5)

    def test_a_member_with_other_entries_of_the_same_index_stops(self):
        members = self.members(3)
        start(members)

        def history(value):
            """Writes on a copy of the original, and gives the last entries of the members' logs."""
            for member in members:
                member.kill()
            for member in members:
                if not os.path.exists(member.directory + ".original"):
                    shutil.copytree(member.directory, member.directory + ".original")
                shutil.rmtree(member.directory)
                shutil.copytree(member.directory + ".original", member.directory)
            start(members)
            for member in members:
                member.must("get", "key")
            members[0].must("put", "key", value)
            for member in members:
                member.must("get", "key")
            ends = {(status["raftTerm"], status["raftIndex"]) for status in [member.call("maintenance/status") for member in members]}
            for member in members:
                member.kill()
            return ends

        def diverge():
            """The same elections lead to the same index, and only the terms' random digits tell the logs apart."""
            first = history("one")
            shutil.rmtree(self.root + "/odd", ignore_errors=True)
            shutil.copytree(members[2].directory, self.root + "/odd")
            second = history("two")
            self.assertNotEqual(first, second)
            return len({(int(term) // 1_000_000, index) for term, index in first | second}) == 1
        until("two histories with the same elections", diverge, patience=5 * PATIENCE)
        for member in members:
            shutil.copytree(member.directory, member.directory + ".even")
        start(members, "--corrupt-check-time=200ms")
        until("a check of all", lambda: any("3 of 3" in member.log() for member in members))
        self.assertEqual(alarms(members[0]), [])
        for member, source in zip(members, [members[0].directory + ".even", members[1].directory + ".even", self.root + "/odd"]):
            member.kill()
            shutil.rmtree(member.directory)
            shutil.copytree(source, member.directory)
        start(members[:2], "--corrupt-check-time=200ms")
        self.assert_third_diverged(members)

    def assert_third_diverged(self, members):
        self.assertIn("has diverged", members[2].refusal())
        self.assertNotIn("ready to serve", members[2].log())
        until("a member that names it", lambda: any(
            f"history diverged: member {members[2].name} " in error
            for member in members[:2] for error in member.call("maintenance/status").get("errors", [])))
        members[0].must("put", "key", "three")
        self.assertEqual(alarms(members[0]), [])
        for member in members[:2]:
            member.kill()
        self.assertIn("has diverged", members[2].refusal())
        members[2].start("--force-new-cluster")
        self.assertEqual(members[2].must("get", "key", "--print-value-only").strip(), "one")

    def test_a_member_that_is_ahead_of_a_reverted_majority_stops(self):
        members = self.members(3)
        start(members)
        for member in members:
            member.kill()
            shutil.copytree(member.directory, member.directory + ".old")
        start(members)
        for _ in range(20):
            members[2].must("put", "key", "one")
        members[2].stop()
        for member in members[:2]:
            member.kill()
            shutil.rmtree(member.directory)
            os.rename(member.directory + ".old", member.directory)
        start(members[:2])
        self.assert_third_diverged(members)

    def test_the_initial_check_compares_hashes_before_a_member_serves(self):
        members = self.members(3)
        start(members)
        members[0].must("put", "key", "one")
        for member in members:
            member.must("get", "key")
        members[2].stop()
        members[2].start("--feature-gates=InitialCorruptCheck=true")
        self.assertRegex(members[2].log(), r"(?s)initial corruption check passed[^\n]*2 of 2 peers.*ready to serve")

    def test_the_periodic_check_stops_a_member_whose_file_is_damaged(self):
        members = self.members(3)
        start(members, "--corrupt-check-time=200ms")
        members[2].must("put", "key", "an intact value")

        def stored():
            for directory, _, names in os.walk(members[2].directory + "/member/backend"):
                for name in names:
                    with open(f"{directory}/{name}", "rb") as file:
                        yield from ((file.name, match.start()) for match in re.finditer(b"an intact value", file.read()))
        # A member reads recent values from memory until it restarts.
        until("the value in the backend's file", lambda: list(stored()))
        members[2].stop()
        members[2].start("--corrupt-check-time=200ms")
        for path, offset in list(stored()):
            with open(path, "r+b") as file:
                os.pwrite(file.fileno(), b"a damaged value", offset)
        self.assertNotEqual(members[2].process.wait(PATIENCE), 0)
        self.assertIn("is damaged", members[2].log())
        members[0].must("put", "key", "another value")


class Maintenance(Case):
    def test_alarms_are_named_as_in_etcd(self):
        def responses(store):
            return [sorted(json.dumps(alarm) for alarm in store.call("maintenance/alarm", request).get("alarms", [])) for request in [
                {"action": "ACTIVATE", "alarm": "NOSPACE"},
                {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 7}, {"memberID": 9}, {"alarm": "CORRUPT"},
                {"action": "DEACTIVATE"}, {"action": "DEACTIVATE", "alarm": "NOSPACE"}, {}]]
        self.assertEqual(responses(Store(self).start()), responses(Store(self, "etcd", program=ETCD).start()))

    def test_a_cleared_alarm_returns_only_with_a_write(self):
        store = Store(self).start("--quota-backend-bytes=300000")
        until("a full store", lambda: "code" in store.call("kv/put", {"key": b64("k"), "value": b64("v" * 100_000)}), pause=0.2)
        self.assertEqual(metric(store, "etcd_debugging_server_alarms"), 1)
        store.must("alarm", "disarm")
        # The member checks its quota many times between two commits.
        commits = metric(store, "etcd_disk_backend_commit_duration_seconds_count")
        until("two commits", lambda: store.call("kv/deleterange", {"key": b64("k")})
              and metric(store, "etcd_disk_backend_commit_duration_seconds_count") > commits + 1, pause=0.5)
        self.assertEqual(alarms(store), [])
        self.assertIn("database space exceeded", store.ctl("put", "k", "v")[1])
        self.assertEqual(len(alarms(store)), 1)

    def test_each_basic_metric_is_served_or_documented(self):
        store = Store(self).start()
        lease = store.call("lease/grant", {"TTL": 600})["ID"]
        store.call("lease/grant", {"TTL": 1})
        for _ in range(3):
            revision = store.call("kv/put", {"key": b64("key"), "value": b64("12345")})["header"]["revision"]
        store.must("lease", "keep-alive", "--once", f"{int(lease):x}")
        store.call("lease/revoke", {"ID": lease})
        with store.stream("watch", {"create_request": {"key": b64("key"), "start_revision": revision}}) as watch:
            until("the event", lambda: b"events" in watch.readline())
        for words in ["compact", revision], ["defrag"], ["endpoint", "hashkv"], ["snapshot", "save", self.root + "/s"]:
            store.must(*words)
        store.must("get", "--prefix", "k")
        store.get("/health")
        for name, value in {
                "debugging_lease_granted_total": 2, "debugging_lease_renewed_total": 1, "debugging_lease_revoked_total": 2,
                "debugging_server_lease_expired_total": 1, "debugging_lease_ttl_total_count": 2, "debugging_mvcc_events_total": 1,
                "debugging_mvcc_total_put_size_in_bytes": 24, "debugging_mvcc_db_compaction_keys_total": 2,
                "debugging_mvcc_db_compaction_total_duration_milliseconds_count": 1, "disk_backend_defrag_duration_seconds_count": 1,
                "disk_defrag_inflight": 0, "mvcc_hash_rev_duration_seconds_count": 1, "disk_backend_snapshot_duration_seconds_count": 1,
                "server_health_success": 1, "network_known_peers": 1}.items():
            until(f"etcd_{name} to be {value}", lambda name=name, value=value: metric(store, "etcd_" + name) == value)
        self.assertGreater(metric(store, "etcd_server_apply_duration_seconds_count"), 5)
        self.assertGreater(metric(store, "etcd_server_range_duration_seconds_count"), 0)
        self.assertEqual(metric(store, 'etcd_server_request_duration_seconds_count{success="true",type="Put"}'), 3)
        served = set(re.findall(r"^# TYPE (\S+)", store.get("/metrics")[1], re.M))
        with open(DOCS + "reference/compatibility/etcd.md") as page:
            table = page.read().split("## Metrics")[1].split("\n## ")[0]
        listed = [name.replace("*", ".*") for name in re.findall(r"`(.*?)`", " ".join(re.findall(r"^\|(.*?)\|", table, re.M)))]
        for name in BASIC:
            self.assertNotEqual(name in served, any(re.fullmatch(pattern, name) for pattern in listed), name)

    def test_etcdutl_takes_a_snapshot_in_its_format(self):
        store = Store(self).start("--snapshot-format=etcd")
        for number in range(9):
            store.call("kv/put", {"key": b64(f"k{number}"), "value": b64("v" * 100_000)})
        store.must("snapshot", "save", self.root + "/etcd.db")
        self.assertEqual(json.loads(run(ETCDUTL, "snapshot", "status", self.root + "/etcd.db", "-w", "json")[1])["revision"], 10)
        etcd = Store(self, "etcd", program=ETCD)
        self.assertEqual(run(ETCDUTL, "snapshot", "restore", self.root + "/etcd.db", *etcd.identity())[0], 0)
        self.assertEqual(etcd.start().must("get", "k8", "--print-value-only"), "v" * 100_000)
        self.assertEqual(run(KEELSON, "snapshot", "save", self.root + "/own", "--endpoints", store.url)[0], 0)
        self.assertNotEqual(run(ETCDUTL, "snapshot", "status", self.root + "/own")[0], 0)
        until("no temporary file", lambda: not os.listdir(store.directory + "/member/export"))

    def test_a_locks_revision_fences_off_a_paused_holder(self):
        store = Store(self).start()

        def holder(name, ttl):
            process = self.spawn(name, [ETCDCTL, "--endpoints", store.url, "--dial-timeout=60s", "lock", f"--ttl={ttl}", "printer"])
            key = process.until("the lock", lambda: re.search(r"^printer/\w+$", process.log(), re.M))[0]
            return process, key, store.call("kv/range", {"key": b64(key)})["kvs"][0]["create_revision"]

        def write(key, revision, value):
            return store.ctl("txn", stdin=f'create("{key}") = "{revision}"\n\nput report {value}\n\n\n')[1].split()[0]
        first, *old = holder("first", 10)
        self.assertEqual(write(*old, "first"), "SUCCESS")
        first.send_signal(signal.SIGSTOP)
        _, *new = holder("second", 600)
        self.assertEqual(write(*new, "second"), "SUCCESS")
        first.send_signal(signal.SIGCONT)
        self.assertEqual(write(*old, "late"), "FAILURE")
        self.assertEqual(store.must("get", "report", "--print-value-only"), "second")
        self.assertGreater(int(new[1]), int(old[1]))


unittest.main()
