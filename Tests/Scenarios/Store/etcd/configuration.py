"""etcd's flags, its configuration file, and data directories that etcd gets to see."""

import json
import os
import re
import socket
import ssl
import unittest

from stores import ETCD, KEELSON, Case, Store, free_port, run, until


class TLS(Case):
    def admits(self, store, client=None, version=None, ciphers=None):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        if version:
            context.minimum_version = context.maximum_version = version
        if ciphers:
            context.set_ciphers(ciphers)
        if client:
            context.load_cert_chain(*client)
        try:
            with socket.create_connection(("127.0.0.1", store.port), 60) as plain:
                with context.wrap_socket(plain) as secure:
                    secure.sendall(b"GET /health HTTP/1.1\r\nHost: a\r\n\r\n")
                    return b'"health":"true"' in secure.recv(4096)
        except OSError:
            return False

    def test_versions_and_suites(self):
        old, new = ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3
        store = Store(self, scheme="https").start("--auto-tls", "--tls-min-version=TLS1.3")
        self.assertEqual([self.admits(store, version=v) for v in (old, new)], [False, True])
        store.stop()
        store.start("--auto-tls", "--tls-max-version=TLS1.2",
                    "--cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305")
        self.assertFalse(self.admits(store, version=new))
        self.assertTrue(self.admits(store, ciphers="ECDHE-ECDSA-CHACHA20-POLY1305"))
        self.assertFalse(self.admits(store, ciphers="ECDHE-ECDSA-AES128-GCM-SHA256"))

    def test_revocation_and_allowed_hosts(self):
        flags = self.tls_flags("server")
        good, lost = self.certificate("good", "DNS:a.test"), self.certificate("lost", "DNS:a.test")
        other = self.certificate("other", "DNS:b.test")
        self.write("index", "")
        self.write("ca.cnf", "[ca]\ndefault_ca=c\n[c]\ndatabase=index\ndefault_md=sha256\n"
                   "default_crl_days=1\ncertificate=ca.pem\nprivate_key=ca.key\n")
        self.openssl("ca", "-config", "ca.cnf", "-gencrl", "-out", "crl")
        store = Store(self, scheme="https")
        self.assertIn("holds no CRL", store.refusal(*flags, "--client-crl-file=ca.cnf"))
        store.start(*flags, "--client-crl-file=crl", "--client-cert-allowed-hostname=x,a.test")
        self.assertEqual([self.admits(store, c) for c in (good, lost, other)], [True, True, False])
        self.openssl("ca", "-config", "ca.cnf", "-revoke", lost[0])
        self.openssl("ca", "-config", "ca.cnf", "-gencrl", "-out", "crl")
        self.assertEqual([self.admits(store, c) for c in (good, lost)], [True, False])

    def test_a_peer_certificate_must_match_its_address(self):
        first, second = self.members(2, peer_scheme="https")
        flags = self.tls_flags("peer", "peer-")
        certificate, key = self.certificate("peer2", "IP:127.0.0.9")
        second.launch(*flags, f"--peer-client-cert-file={certificate}", f"--peer-client-key-file={key}")
        first.launch(*flags)
        until("the refusal", lambda: "does not match its address" in first.log())
        first.kill()
        first.launch(*flags, "--peer-skip-client-san-verification", "--peer-cert-allowed-cn=peer")
        until("an election without a winner", lambda: "no leader" in first.log())
        first.kill()
        first.start(*flags, "--peer-skip-client-san-verification", "--peer-cert-allowed-cn=x,peer2")

    def test_peers_by_name_and_with_generated_certificates(self):
        members = self.members(2, peer_scheme="https")
        certificate, key = self.certificate("named", "DNS:localhost")
        for member in members:
            member.launch(*self.tls_flags(member.name, "peer-"),
                          f"--peer-client-cert-file={certificate}", f"--peer-client-key-file={key}")
        for member in members:
            member.ready()
        for member in members:
            member.kill()
        for member in members:
            member.launch("--peer-auto-tls")
        self.assertEqual(members[0].ready().must("put", "k", "v"), "OK")


class Directories(Case):
    def test_etcd_stops_on_our_directory(self):
        store = Store(self).start()
        store.must("put", "k", "v")
        store.stop()
        store.program = ETCD
        self.assertIn("snap", store.refusal())
        # Release 495e27a left no such obstacle, so etcd may have run here.
        os.remove(store.directory + "/member/snap")
        store.start().stop()
        store.program = None
        self.assertEqual(store.start().must("get", "k"), "k\nv")
        self.assertTrue(os.path.exists(store.directory + "/etcd-leftover-1/member/snap/db"))
        self.assertTrue(os.path.isfile(store.directory + "/member/snap"))

    def test_we_stop_on_a_directory_of_etcd(self):
        store = Store(self, program=ETCD).start()
        store.stop()
        store.program = None
        self.assertIn("keelson snapshot restore", store.refusal())
        self.assertEqual(sorted(os.listdir(store.directory + "/member")), ["snap", "wal"])

    def test_a_volume_with_group_access(self):
        store = Store(self)
        os.mkdir(store.directory)
        os.chmod(store.directory, 0o2777)
        self.assertIn("world-writable", store.start().log())
        store.must("put", "k", "v")
        store.stop()
        run("chmod", "-R", "g+rwX", store.directory)
        self.assertEqual(store.start().must("get", "k"), "k\nv")

    def test_the_log_moves_to_its_own_directory_and_is_never_forgotten(self):
        store = Store(self).start()
        store.must("put", "k", "1")
        store.kill()
        store.start("--wal-dir=fast").must("put", "l", "2")
        store.kill()
        self.assertTrue(any(name.endswith(".wal") for name in os.listdir(self.root + "/fast/log")))
        self.assertIn("--wal-dir", store.refusal())
        self.assertIn("does not exist", store.refusal("--wal-dir=other"))
        self.assertIn("another data directory", Store(self, "b").refusal("--wal-dir=fast"))
        self.assertEqual(store.start("--wal-dir=fast").must("get", "k", "m"), "k\n1\nl\n2")


class Flags(Case):
    def test_every_flag_of_etcd_is_known(self):
        usage = run("sh", "-c", f"{ETCD} --help 2>&1")[1]
        names = re.findall(r"^  (--[a-z0-9-]+)", usage, re.M)
        self.assertGreater(len(names), 80)
        self.assertEqual(run(KEELSON, "store", *[name + "=" for name in names], "--help")[0], 0)

    def test_a_configuration_file(self):
        store = Store(self)
        path = self.write("etcd.yml", f"""
name: from-file
data-dir: {store.directory}
wal-dir:
listen-client-urls: &url {store.url}
advertise-client-urls: *url
listen-peer-urls: {store.peer}
grpc-keepalive-interval: 7200000000000
auto-compaction-retention: "1"
strict-reconfig-check: no
proxy: off
log-outputs: [stderr, store.log]
log-format: json
client-transport-security: {{cert-file: null, auto-tls: false}}
no-such-setting: 1
""")
        store.start("--config-file", path)
        self.assertIn("from-file", store.must("member", "list"))
        with open(self.root + "/store.log") as log:
            lines = [json.loads(line) for line in log]
        self.assertTrue(any("no-such-setting" in line.get("flags", "") for line in lines))
        broken = self.write("broken.yml", "name: a\ndata-dir: [\n")
        self.assertIn("broken.yml:3:", Store(self, "b").refusal("--config-file", broken))

    def test_discovery_is_refused_only_where_it_would_count(self):
        store = Store(self)
        self.assertIn("--initial-cluster", store.refusal("--discovery-srv=example.test"))
        store.start("--discovery-srv=").stop()
        self.assertIn("discovery-srv", store.start("--discovery-srv=example.test").log())

    def test_unix_sockets(self):
        directory = self.root + "/" + "d" * 120
        os.mkdir(directory)
        members = self.members(2)
        for member in members:
            member.url, member.peer = f"unix://{directory}/{member.name}", f"unix://{member.name}:1"
        for member in members:
            member.launch()
        members[0].ready().kill()
        members[0].start()
        code, text = run(KEELSON, "member", "list", "--endpoints", members[0].url, "--command-timeout=60s")
        self.assertEqual((code, text.count("unix://m")), (0, 2), text)
        taken = Store(self, "taken")
        taken.url = members[0].url
        self.assertIn("already in use", taken.refusal())

    def test_http_apart_from_grpc(self):
        port = free_port()
        store = Store(self).start(f"--listen-client-http-urls=http://127.0.0.1:{port}",
                                  "--host-whitelist=127.0.0.1", "--cors=http://a.test")
        self.assertEqual(store.must("put", "k", "v"), "OK")
        self.assertEqual((store.get("/health")[0], store.get("/health", port=port)[0]), (404, 200))
        self.assertEqual(store.get("/health", port=port, headers={"Host": "b.test"})[0], 421)
        for origin, allowed in ("http://a.test", "http://a.test"), ("http://b.test", None):
            with store.open("GET", "/version", port=port, headers={"Origin": origin}) as response:
                self.assertEqual(response.getheader("access-control-allow-origin"), allowed)

    def test_metrics_of_calls_and_peers(self):
        members = [member.launch("--metrics=extensive") for member in self.members(3)]
        members[0].ready().must("put", "k", "v")
        put = r'grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"'
        for line in [rf"grpc_server_started_total{{{put}}} 1",
                     rf'grpc_server_handled_total{{grpc_code="OK",{put}}} 1',
                     rf"grpc_server_handling_seconds_count{{{put}}} 1",
                     r"etcd_network_client_grpc_received_bytes_total [1-9]",
                     r"etcd_network_client_grpc_sent_bytes_total [1-9]",
                     r'etcd_network_peer_round_trip_time_seconds_count{To="\w+"} [1-9]',
                     r'etcd_network_peer_sent_failures_total{To="\w+"} \d',
                     r"etcd_server_proposals_failed_total \d"]:
            until(line, lambda: re.search("^" + line, members[0].get("/metrics")[1], re.M))


unittest.main()
