"""Runs `$KEELSON model-gateway` as a node agent does, and sends it requests."""

import concurrent.futures
import gzip
import hashlib
import http.client
import http.server
import json
import os
import socket
import subprocess
import sys
import threading
import time
import unittest

import grpc

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../Harness")
import harness
from harness import free_port, until

socket.setdefaulttimeout(120)


def is_listening(port):
    with open("/proc/net/tcp") as table:
        return " 0100007F:%04X 00000000:0000 0A " % port in table.read()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def pieces(self):
        if "Transfer-Encoding" in self.headers:
            while size := int(self.rfile.readline(), 16):
                yield self.rfile.read(size + 2)[:-2]
            self.rfile.readline()
        left = int(self.headers.get("Content-Length", 0))
        while left and (piece := self.rfile.read(min(left, 1 << 20))):
            left -= len(piece)
            yield piece

    def say(self, status, text):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(text.encode())

    def infer(self):
        """Compresses in two members, with the client's first encoding as the label."""
        data = [None if self.server.name == "nan" else 0.5] * 9000
        body = json.dumps({"id": os.urandom(8).hex(), "outputs": [{"data": data}]}).encode()
        encoding = self.headers["Accept-Encoding"].split(",")[0]
        if encoding != "identity":
            body = gzip.compress(body[:99]) + gzip.compress(body[99:])
        if self.path == "/huge/infer":
            body += gzip.compress(b" " * (1 << 20)) * 2000
        self.wfile.write(f"HTTP/1.1 200 OK\r\nContent-Encoding: {encoding}\r\nTransfer-Encoding: chunked\r\n\r\n".encode())
        for piece in body[:5], body[5:-3], body[-3:], b"":
            self.wfile.write(b"%x\r\n%s\r\n" % (len(piece), piece))

    def do_POST(self):
        server = self.server
        server.seen.append(self.path)
        if self.path == "/hints":
            self.wfile.write(b"HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n")
        if self.path == "/held":
            server.go.wait()
        digest = hashlib.sha256()
        for piece in self.pieces():
            digest.update(piece)
        if self.path in ("/digest", "/held"):
            self.say(200, digest.hexdigest())
        elif self.path == "/headers":
            self.say(200, str(self.headers))
        elif self.path.startswith("/hang-up/"):
            # As uvicorn after an exception, but late enough for the next request to be lost each time.
            self.say(int(self.path[9:]), "")
            self.close_connection = True
            self.rfile.read(1)
        elif self.path.endswith("/infer"):
            self.infer()
        elif self.path == "/crash":
            self.close_connection = True
        elif self.path in ("/events", "/flood"):
            self.close_connection = True
            self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\ndata: 1\n")
            for _ in range(200 if self.path == "/flood" else 0):
                self.wfile.write(bytes(1 << 20))
                server.sent += 1
            server.go.wait()
            self.wfile.write(b"data: 2\n")
        elif self.path == "/socket":
            self.close_connection = True
            self.wfile.write(b"HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
            self.wfile.write(self.rfile.readline().upper())
        else:
            self.say(500 if server.name == "bad" else 200, server.name)

    do_GET = do_HEAD = do_POST


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, *_):
        pass


class Methods(grpc.GenericRpcHandler):
    def __init__(self, name):
        self.name = name

    def service(self, call):
        if call.method == "/t/Echo":
            return grpc.stream_stream_rpc_method_handler(lambda requests, _: requests)
        if call.method == "/t/Name":
            return grpc.unary_unary_rpc_method_handler(lambda *_: self.name.encode())
        return None


class Case(harness.Case):
    def setUp(self):
        self.directory = self.root
        self.port, self.openai = free_port(), free_port()
        self.servers, self.replicas, self.control = {}, {}, None
        self.start()

    def start(self):
        self.process = self.spawn("output", [os.environ["KEELSON"], "model-gateway", self.directory])
        self.control = socket.socket(socket.AF_UNIX)
        self.addCleanup(self.control.close)
        self.process.until("the control socket", lambda: self.control.connect_ex(self.directory + "/control.sock") == 0)
        self.statuses = self.control.makefile()
        self.addCleanup(self.statuses.close)

    def replica(self, name):
        if name not in self.replicas:
            address = "127.0.0.%d" % (2 + len(self.replicas))
            if name == "dead":
                port = free_port()
            elif name.startswith("grpc"):
                server = grpc.server(concurrent.futures.ThreadPoolExecutor(4), [Methods(name)])
                port = server.add_insecure_port(address + ":0")
                server.start()
                self.addCleanup(server.stop, 0)
            else:
                server = self.servers[name] = Server((address, 0), Handler)
                server.name, server.seen, server.sent, server.go = name, [], 0, threading.Event()
                threading.Thread(target=server.serve_forever, daemon=True).start()
                port = server.server_address[1]
            self.replicas[name] = {"address": address, "revision": name, "ports": {"http": port}}
        return self.replicas[name]

    def route(self, shares, ingress=None, listeners=(), clients=None, peers=None, **settings):
        route = {
            "namespace": "n", "name": "m", "model": "llm", "mainPort": "http", "http2Ports": [],
            "shares": shares, "replicas": [self.replica(name) for name in shares],
            "queueLimit": 0, "queueSeconds": 120, **settings,
        }
        targets = [
            (self.port, {"route": {"key": "n/m", "port": "http"}}),
            (self.openai, {"openAI": {"namespace": "n"}}), *listeners,
        ]
        self.configuration = {
            "routes": {"n/m": route},
            "listeners": [{"address": "127.0.0.1", "port": p, "target": t} for p, t in targets],
            **({"ingress": ingress} if ingress else {}),
            **({"clients": clients} if clients else {}),
            **({"peers": peers} if peers else {}),
        }
        self.control.sendall(json.dumps({"apply": {"_0": self.configuration}}).encode() + b"\n")
        until("the routes", lambda: self.stored() == self.configuration)
        self.await_listeners()

    def await_listeners(self):
        for listener in self.configuration["listeners"]:
            until("a listener", lambda: is_listening(listener["port"]))

    def stored(self):
        try:
            with open(self.directory + "/routes.json") as file:
                return json.load(file)
        except FileNotFoundError:
            return None

    def report(self, condition):
        while not condition(status := json.loads(self.statuses.readline())):
            pass
        return status

    def client(self, port=None, source="127.0.0.1"):
        client = http.client.HTTPConnection("127.0.0.1", port or self.port, source_address=(source, 0))
        self.addCleanup(client.close)
        return client

    def ask(self, path="/", body=b"x", client=None, method="POST"):
        client = client or self.client()
        client.request(method, path, body)
        response = client.getresponse()
        return response.status, response.read().decode()

    def raw(self, data):
        with socket.create_connection(("127.0.0.1", self.port)) as connection:
            connection.sendall(data)
            return b"".join(iter(lambda: connection.recv(65536), b""))

    def curl(self, *words, data=None):
        return subprocess.run(["curl", "-sS", *words], input=data, capture_output=True).stdout.decode()

    def peak_megabytes(self):
        with open("/proc/%d/status" % self.process.pid) as file:
            return int(file.read().split("VmHWM:")[1].split()[0]) >> 10


def trial(candidate, shadows=False):
    return {"id": "1", "candidate": candidate, "stable": "a", "shadows": shadows,
            "margins": {"errorPercent": 5}}


class Splitting(Case):
    def test_one_keep_alive_connection_is_split_and_counted(self):
        self.route({"a": 80, "b": 20})
        client = self.client()
        names = [self.ask(client=client)[1] for _ in range(100)]
        self.assertEqual((names.count("a"), names.count("b")), (80, 20))
        self.assertIn(
            'keelson_model_requests_total{namespace="n",deployment="m",model="llm",node="",revision="b"} 20\n',
            self.ask("/-/metrics", None, method="GET")[1])

    def test_one_grpc_channel_is_split(self):
        self.route({"grpc1": 80, "grpc2": 20})
        with grpc.insecure_channel("127.0.0.1:%d" % self.port) as channel:
            names = [channel.unary_unary("/t/Name")(b"", timeout=120) for _ in range(100)]
            self.assertEqual(names.count(b"grpc2"), 20)
            messages = [os.urandom(700_000) for _ in range(4)]
            self.assertTrue(list(channel.stream_stream("/t/Echo")(iter(messages), timeout=120)) == messages)
            with self.assertRaises(grpc.RpcError) as caught:
                channel.unary_unary("/t/None")(b"", timeout=120)
            self.assertEqual(caught.exception.code(), grpc.StatusCode.UNIMPLEMENTED)
            self.route({})
            with self.assertRaises(grpc.RpcError) as caught:
                channel.unary_unary("/t/Name")(b"", timeout=120)
            self.assertEqual(caught.exception.details(), "m: no replica is ready")

    def test_a_shadow_gets_copies_and_no_client_sees_it(self):
        self.route({"a": 100, "b": 0}, trial=trial("b", shadows=True))
        self.assertEqual([self.ask() for _ in range(5)], [(200, "a")] * 5)
        self.report(lambda status: status["routes"]["n/m"]["trial"]["disagreements"] == 5)

    def infer(self, accepted, path="/v2/models/m/infer"):
        client = self.client()
        client.request("POST", path, b"{}", {"Accept-Encoding": accepted})
        response = client.getresponse()
        return response.headers["Content-Encoding"], response.read()

    def test_a_shadow_is_compared_whatever_encodings_the_client_accepts(self):
        self.route({"a": 100, "b": 0}, trial=trial("b", shadows=True))
        self.assertGreater(len(self.infer("gzip", "/huge/infer")[1]), 2_000_000)
        encodings = [self.infer(accepted)[0] for accepted in ("gzip, deflate", "br, GZIP", "zstd", "identity")]
        self.assertEqual(encodings, ["gzip", "gzip", "identity", "identity"])
        status = self.report(lambda status: status["routes"]["n/m"]["trial"]["compared"] == 4)
        self.assertEqual(status["routes"]["n/m"]["trial"]["disagreements"], 0)

    def test_compressed_answers_without_numbers_condemn_a_candidate(self):
        self.route({"a": 0, "nan": 100}, trial=trial("nan"))
        self.assertIn(b"0.5", [gzip.decompress(self.infer("gzip")[1]) for _ in range(20)][-1][:99])
        self.report(lambda status: "not a number" in status["routes"]["n/m"]["trial"].get("verdict", ""))


class Streaming(Case):
    def test_an_event_arrives_before_the_response_ends(self):
        self.route({"a": 100})
        client = self.client()
        client.request("GET", "/events")
        response = client.getresponse()
        self.assertEqual(response.readline(), b"data: 1\n")
        self.servers["a"].go.set()
        self.assertEqual(response.read(), b"data: 2\n")

    def test_a_slow_reader_slows_the_writer(self):
        self.route({"a": 100})
        self.ask()
        before = self.peak_megabytes()
        client = self.client()
        client.request("GET", "/flood")
        response = client.getresponse()
        time.sleep(1)
        self.assertLess(self.servers["a"].sent, 100)
        self.servers["a"].go.set()
        self.assertEqual(sum(map(len, iter(lambda: response.read(1 << 20), b""))), (200 << 20) + 16)
        self.assertLess(self.peak_megabytes() - before, 40)

    def test_large_uploads_pass_in_bounded_memory(self):
        self.route({"a": 100})
        self.ask()
        before, body = self.peak_megabytes(), os.urandom(1 << 20) * 80
        url = "http://127.0.0.1:%d/held" % self.port
        for flags in (["--http2-prior-knowledge"], ["-H", "Transfer-Encoding: chunked"]):
            self.servers["a"].go.clear()
            threading.Timer(1, self.servers["a"].go.set).start()
            self.assertEqual(
                self.curl(*flags, "--data-binary", "@-", url, data=body), hashlib.sha256(body).hexdigest())
        self.assertLess(self.peak_megabytes() - before, 40)

    def test_an_upgraded_connection_carries_bytes(self):
        self.route({"a": 100})
        with socket.create_connection(("127.0.0.1", self.port)) as connection:
            connection.sendall(b"GET /socket HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
            self.assertIn(b" 101 ", connection.recv(1000))
            connection.sendall(b"hello\n")
            self.assertEqual(connection.recv(1000), b"HELLO\n")


class Failures(Case):
    def test_a_refused_connection_is_retried_and_a_sent_request_is_not(self):
        self.route({"dead": 90, "a": 10})
        self.assertEqual([self.ask() for _ in range(5)], [(200, "a")] * 5)
        self.route({"a": 50, "b": 50})
        self.assertEqual(self.ask("/crash")[0], 502)
        self.assertEqual((self.servers["a"].seen + self.servers["b"].seen).count("/crash"), 1)

    def test_a_bad_request_fails_no_other_client(self):
        self.route({"a": 100})
        for status in 500, 400:
            self.assertEqual([self.ask(f"/hang-up/{status}"), self.ask()], [(status, ""), (200, "a")])

    def test_a_slow_request_times_out(self):
        self.route({"a": 100}, timeoutSeconds=1)
        self.assertEqual(self.ask("/held"), (504, '{"error":"m: the request exceeded timeoutSeconds (1)"}\n'))

    def test_a_failing_candidate_is_cut_off_without_the_controller(self):
        self.route({"a": 0, "bad": 100}, trial=trial("bad"))
        statuses = [self.ask()[0] for _ in range(20)]
        # Six confirmed failures condemn it, and ten hold it back while their replays are under way.
        self.assertIn(statuses, [[500] * count + [200] * (20 - count) for count in range(6, 11)])
        self.report(lambda status: "verdict" in status["routes"]["n/m"]["trial"])

    def test_requests_wait_in_a_bounded_queue(self):
        self.route({}, queueLimit=3)
        body = os.urandom(3 << 20)
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            waiting = [pool.submit(self.ask, "/digest", body) for _ in range(3)]
            self.report(lambda status: status["routes"]["n/m"]["queued"] == 3)
            self.assertEqual(self.ask()[0], 503)
            self.route({"a": 100})
            self.assertEqual([w.result() for w in waiting], [(200, hashlib.sha256(body).hexdigest())] * 3)
        self.route({}, queueLimit=3, queueSeconds=1)
        self.assertIn("no replica became ready", self.ask()[1])


class Framing(Case):
    def test_ambiguous_requests_are_refused(self):
        self.route({"a": 100})
        for rest in (
            b"Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n", b"Content-Length: +1\r\n\r\nx",
            b"Content-Length: 1\r\nContent-Length: 2\r\n\r\nxx", b"Content-Length : 1\r\n\r\nx",
            b"Transfer-Encoding: gzip\r\n\r\n", b"A: b\rC: d\r\n\r\n", b"A: b\r\n c\r\n\r\n",
            b"A: \0\r\n\r\n", b"Content-Length: 1x\r\n\r\nx", b"Content-Length: \r\n\r\n",
            b"Content-Length: 99999999999999999999\r\n\r\n",
        ):
            self.assertIn(b"HTTP/1.1 400 ", self.raw(b"POST / HTTP/1.1\r\nHost: h\r\n" + rest), rest)
        self.assertEqual(self.servers["a"].seen, [])

    def test_pipelined_head_and_http_10_requests(self):
        self.route({"a": 100})
        answer = self.raw(b"HEAD / HTTP/1.1\r\nHost: h\r\n\r\nGET / HTTP/1.1\r\nHost: h\r\n\r\nGET / HTTP/1.0\r\n\r\n")
        self.assertEqual([part[-1:] for part in answer.split(b"HTTP/1.1 200 ")[1:]], [b"\n", b"a", b"a"])

    def test_hop_by_hop_headers_stay_behind(self):
        self.route({"a": 100})
        url = "http://127.0.0.1:%d/headers" % self.port
        seen = self.curl("--http2", "-H", "X-Kept: Yes", url)
        self.assertIn("X-Kept: Yes", seen)
        self.assertNotIn("h2c", seen)

    def test_a_head_gives_the_same_headers_in_one_piece_and_in_many(self):
        self.route({"a": 100})
        request = b"POST /headers HTTP/1.1\r\nA: 1\r\ncOnnection: Keep-Alive\r\nHost: h\r\nContent-Length: 1\r\n\r\nx"
        for size in (len(request), 30, 1):
            with socket.create_connection(("127.0.0.1", self.port)) as connection:
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                for start in range(0, len(request), size):
                    connection.sendall(request[start:start + size])
                    time.sleep(0.002)
                response = http.client.HTTPResponse(connection)
                response.begin()
                self.assertEqual(response.read(), b"A: 1\nHost: h\nContent-Length: 1\nvia: 1.1 keelson\n\n")

    def connect_through(self, request):
        """Both ends of a request that has reached its replica."""
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.route({}, replicas=[{"address": "127.0.0.1", "revision": "", "ports": {"http": server.getsockname()[1]}}])
        client = self.enterContext(socket.create_connection(("127.0.0.1", self.port)))
        client.sendall(request)
        replica = self.enterContext(server.accept()[0])
        replica.recv(65536)
        return client, replica

    def test_a_half_closed_client_gets_a_late_response_and_one_that_left_ends_its_request(self):
        head, rest = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", b"4\r\nlate\r\n0\r\n\r\n"
        for has_begun, leaves in (False, False), (False, True), (True, False), (True, True):
            client, replica = self.connect_through(b"GET / HTTP/1.1\r\nHost: h\r\n\r\n")
            response = http.client.HTTPResponse(client)
            if has_begun:
                replica.sendall(head)
                response.begin()
            if leaves:
                response.close()
                client.close()
                self.assertEqual(replica.recv(1), b"")
                continue
            client.shutdown(socket.SHUT_WR)
            # The probe shows that the gateway has seen the end of the input.
            client.recv(1, socket.MSG_PEEK)
            replica.sendall(rest if has_begun else head + rest)
            response.begin()
            self.assertEqual((response.status, response.read(), client.recv(1)), (200, b"late", b""))

    def test_a_half_close_passes_through_a_tunnel(self):
        upgrade = b"Connection: Upgrade\r\nUpgrade: x\r\n\r\n"
        for request in b"\x16hello", b"GET / HTTP/1.1\r\nHost: h\r\n" + upgrade:
            client, replica = self.connect_through(request)
            replica.sendall(b"HTTP/1.1 101 OK\r\n" + upgrade)
            client.recv(65536)
            client.shutdown(socket.SHUT_WR)
            self.assertEqual(replica.recv(1), b"")
            replica.sendall(b"late")
            replica.close()
            self.assertEqual((client.recv(9), client.recv(1)), (b"late", b""))

    def test_other_protocols_pass_through(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            replica = {"address": "127.0.0.1", "revision": "", "ports": {"http": server.getsockname()[1]}}
            self.route({}, replicas=[replica])
            with concurrent.futures.ThreadPoolExecutor(1) as pool:
                answer = pool.submit(self.raw, b"\x16\x03hello")
                with server.accept()[0] as connection:
                    connection.sendall(connection.recv(100).upper())
                self.assertEqual(answer.result(), b"\x16\x03HELLO")


class Semantics(Case):
    def test_a_request_has_one_valid_host_and_target(self):
        self.route({"a": 100})
        for status, head in (
            (400, b"GET / HTTP/1.1"), (400, b"GET / HTTP/1.1\r\nHost: a\r\nHost: a"), (400, b"GET / HTTP/1.1\r\nHost: a b"),
            (400, b"GET / HTTP/1.1\r\nHost: u@a"), (400, b"GET / HTTP/1.1\r\nHost: a:x"), (400, b"GET a HTTP/1.1\r\nHost: a"),
            (400, b"GET * HTTP/1.1\r\nHost: a"), (400, b"GET /#a HTTP/1.1\r\nHost: a"), (400, b"GET http:/// HTTP/1.1\r\nHost: a"),
            (400, b"GET http://u@a/ HTTP/1.1\r\nHost: a"), (400, b"POST / HTTP/1.0\r\nTransfer-Encoding: chunked"),
            (501, b"POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: gzip, chunked"), (505, b"GET / HTTP/3.0\r\nHost: a"),
            (417, b"POST / HTTP/1.1\r\nHost: a\r\nExpect: more"), (200, b"OPTIONS * HTTP/1.0\r\nMax-Forwards: 0"),
        ):
            self.assertRegex(self.raw(head + b"\r\n\r\n"), b"(?s)^HTTP/1.1 %d .*date: ..., .. ... 2... ..:..:.. GMT" % status, head)
        self.assertEqual(self.servers["a"].seen, [])
        for chunk in (b"1\nx\r\n", b"1 x\r\nx\r\n", b"1\r\nx\n"):
            self.assertIn(b" 400 ", self.raw(b"POST /held HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" + chunk))

    def test_an_absolute_target_names_the_host(self):
        self.route({"a": 100})
        seen = self.raw(b"GET HTTP://b:1/headers HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
        self.assertTrue(seen.endswith(b"\r\n\r\nhost: b:1\nvia: 1.1 keelson\n\n"), seen)

    def test_via_interim_responses_and_the_real_ip(self):
        self.route({"a": 100})
        url = "http://127.0.0.1:%d/" % self.port
        for flag, version in (("--http1.0", "1.0"), ("--http1.1", "1.1"), ("--http2-prior-knowledge", "2")):
            seen = self.curl(flag, "-H", "Via: 1.1 first", "-H", "X-Real-IP: 192.0.2.1", url + "headers")
            self.assertRegex(seen, "(?s)ia: 1.1 first.*via: %s keelson" % version)
            self.assertNotIn("192.0.2.1", seen)
            seen = self.curl(flag, "-i", url + "hints")
            self.assertEqual(" 103 " in seen and "</a>" in seen, version != "1.0", seen)
            self.assertTrue(seen.endswith("\r\n\r\na"), seen)


class Policies(Case):
    """Pods are 127.0.0.0/24, and the node is 127.0.0.1."""

    def allow(self, known, settings={}, **replicas):
        def peers(hosts):
            return [{"peers": [[0x7F000000 + host] * 2 for host in hosts], "selectsIngress": False}]
        pods = {self.replica(name)["address"]: {"ingress": index} for index, name in enumerate(replicas)}
        self.route(**{"shares": {name: 50 for name in replicas}, **settings}, queueLimit=5, clients={
            "source": "127.0.0.1", "podRange": [0x7F000000, 0x7F0000FF], "subnet": [0x7F000000, 0x7F0000FF],
            "pods": {**pods, **{"127.0.0.%d" % host: {} for host in known}},
            "ruleSets": [peers(hosts) for hosts in replicas.values()], "namespaces": {"n": peers([10])},
        })

    def answers(self, host, port=None, **request):
        return {self.ask(client=self.client(port, "127.0.0.%d" % host), **request) for _ in range(4)}

    def test_a_client_gets_only_the_replicas_that_admit_it(self):
        self.allow([10, 11, 12], a=[10, 11], b=[10])
        denied = {(403, '{"error":"a NetworkPolicy does not allow this client"}\n')}
        for host, expected in ((1, {(200, "a"), (200, "b")}), (10, {(200, "a"), (200, "b")}), (11, {(200, "a")}), (12, denied)):
            self.assertEqual(self.answers(host), expected)
            self.assertEqual(self.answers(host, self.openai, body=b'{"model": "m"}'), expected)
        self.assertEqual(self.answers(12, path="/-/metrics", body=None, method="GET"), denied)
        self.assertEqual(self.answers(12, self.openai, path="/v1/models", body=None, method="GET"), denied)

    def test_shadows_and_replays_go_only_where_their_client_may(self):
        self.allow([10, 11], {"shares": {"a": 100, "b": 0}, "trial": trial("b", shadows=True)}, a=[10, 11], b=[10])
        self.answers(11, path="/private")
        self.answers(10, path="/public")
        until("the shadows", lambda: len(self.servers["b"].seen) >= 4)
        self.assertEqual(set(self.servers["b"].seen), {"/public"})
        self.servers["a"].seen.clear()
        self.allow([10, 11], {"shares": {"a": 0, "bad": 100}, "trial": {**trial("bad"), "id": "2"}}, a=[10], bad=[10, 11])
        self.answers(11, path="/private")
        self.answers(10, path="/public")
        until("a replay", lambda: self.servers["a"].seen)
        self.assertEqual(set(self.servers["a"].seen), {"/public"})

    def test_a_request_that_waited_is_judged_by_the_replica_that_came(self):
        self.allow([10, 12])
        self.assertEqual({status for status, _ in self.answers(12)}, {403})
        client = self.client(source="127.0.0.10")
        client.request("GET", "/")
        self.report(lambda status: status["routes"]["n/m"]["queued"] == 1)
        self.allow([10], a=[11])
        self.assertEqual(client.getresponse().status, 403)


class OpenAI(Case):
    def test_unfinished_bodies_share_a_budget(self):
        self.route({"a": 100})
        self.ask()
        before, clients = self.peak_megabytes(), [self.client(self.openai) for _ in range(12)]
        for client in clients:
            client.putrequest("POST", "/")
            client.putheader("Content-Length", str(60 << 20))
            client.endheaders(bytes(50 << 20))
        response = clients[0].getresponse()
        self.assertIn(response.status, (503, 408))
        self.assertEqual(self.ask("/", b'{"model": "m"}', self.client(self.openai)), (200, "a"))
        self.assertLess(self.peak_megabytes() - before, 250)

    def test_requests_are_routed_by_their_model(self):
        self.route({"a": 100})
        client = self.client(self.openai)
        listed = json.loads(self.ask("/v1/models", None, client, "GET")[1])
        self.assertEqual([model["id"] for model in listed["data"]], ["m"])
        for name in ("m", "llm"):
            body = json.dumps({"input": "x" * 2_000_000, "model": name}).encode()
            self.assertEqual(self.ask("/digest", body, client), (200, hashlib.sha256(body).hexdigest()))
        status, text = self.ask("/v1/embeddings", b'{"model": "\\"other"}', client)
        self.assertEqual((status, json.loads(text)["error"]["code"]), (404, "model_not_found"))
        self.assertEqual(self.ask("/v1/embeddings", b"{", client)[0], 400)


class Lifecycle(Case):
    def test_routes_outlive_the_process(self):
        self.route({"a": 100})
        self.process.crash()
        self.start()
        self.await_listeners()
        self.assertEqual(self.ask(), (200, "a"))

    def test_a_replica_that_left_is_in_use_until_its_request_ends(self):
        self.route({"a": 100})
        address = self.replica("a")["address"]
        client = self.client()
        client.request("POST", "/held", b"")
        until("the request", lambda: self.servers["a"].seen)
        self.route({"b": 100})
        status = self.report(lambda status: self.replica("b")["address"] in status["addressesInUse"])
        self.assertIn(address, status["addressesInUse"])
        self.servers["a"].go.set()
        self.assertEqual(client.getresponse().status, 200)
        self.report(lambda status: address not in status["addressesInUse"])

    def test_a_successor_takes_over_while_a_request_finishes(self):
        self.route({"a": 100})
        client, old, listeners = self.client(), self.process, self.listening_sockets()
        client.request("POST", "/held", b"")
        until("the request", lambda: self.servers["a"].seen)
        self.control.sendall(b'{"retire":{}}\n')
        self.statuses.read()
        self.start()
        self.servers["a"].go.set()
        self.assertEqual(client.getresponse().status, 200)
        self.assertEqual(old.wait(120), 0)
        self.assertEqual(self.ask(), (200, "a"))
        # The same socket has the same accept queue.
        self.assertEqual(self.listening_sockets(), listeners)

    def test_a_connection_is_not_closed_after_a_response_that_did_not_say_so(self):
        self.route({"a": 100})
        client = self.client()
        client.request("POST", "/events", b"")
        stream = client.getresponse()
        # A request without its body keeps the old gateway running.
        other = self.client()
        other.request("POST", "/", None, {"Content-Length": "1"})
        until("the request", lambda: len(self.servers["a"].seen) == 2)
        self.control.sendall(b'{"retire":{}}\n')
        self.statuses.read()
        self.start()
        self.servers["a"].go.set()
        stream.read()
        client.request("POST", "/", b"")
        self.assertEqual(client.getresponse().getheader("Connection"), "close")

    def listening_sockets(self):
        with open("/proc/net/tcp") as table:
            return {line.split()[9] for line in table if " 0100007F:%04X 00000000:0000 0A " % self.port in line}


class Limits(Case):
    """This gateway's node has the replicas; a second one is of another node."""

    def hold(self, gateway, count):
        clients = [gateway.client() for _ in range(count)]
        for client in clients:
            client.request("POST", "/held", b"")
        return clients

    def pair(self, shares):
        other, port = Case("setUp"), free_port()
        self.addCleanup(other.doCleanups)
        other.setUp()
        other.servers, other.replicas = self.servers, self.replicas
        for gateway, own, far, subnet in ((self, "127.0.1.1", "127.0.2.1", 0x7F000200), (other, "127.0.2.1", "127.0.1.1", 0x7F000000)):
            gateway.route(shares, concurrencyLimit=2, queueLimit=50, peers={"address": own, "port": port, "others": {far: [subnet, subnet + 255]}})
        return other, port

    def queued(self, gateway, count):
        gateway.report(lambda status: status["routes"].get("n/m", {}).get("queued") == count)

    def finish(self, clients):
        for server in self.servers.values():
            server.go.set()
        self.assertEqual({client.getresponse().status for client in clients}, {200})

    def test_the_limit_of_a_replica_holds_for_all_gateways_together(self):
        other, port = self.pair({"a": 100})
        clients = self.hold(other, 1)
        until("the first request", lambda: self.servers["a"].seen)
        clients += self.hold(self, 3)
        self.queued(self, 2)
        clients += self.hold(other, 3)
        self.queued(other, 3)
        until("the second request", lambda: len(self.servers["a"].seen) == 2)
        self.finish(clients)
        client = other.client()
        self.assertEqual({self.ask(client=client) for _ in range(20)}, {(200, "a")})
        with socket.create_connection(("127.0.1.1", port), source_address=("127.0.2.7", 0)) as stranger:
            self.assertEqual(stranger.recv(100), b"")

    def test_a_gateway_that_dies_gives_its_permits_back(self):
        other, _ = self.pair({"a": 100})
        self.hold(other, 2)
        until("the requests", lambda: len(self.servers["a"].seen) == 2)
        client = self.client()
        client.request("POST", "/", b"")
        self.queued(self, 1)
        other.process.crash()
        self.assertEqual(client.getresponse().status, 200)

    def test_a_successor_learns_of_the_requests_that_are_under_way(self):
        other, _ = self.pair({"a": 100})
        clients = self.hold(other, 1) + self.hold(self, 1)
        until("the requests", lambda: len(self.servers["a"].seen) == 2)
        self.control.sendall(b'{"retire":{}}\n')
        self.statuses.read()
        self.start()

        def must_wait():
            probe = self.client()
            probe.timeout = 2
            try:
                return not self.ask(client=probe)
            except TimeoutError:
                probe.close()
                return True

        until("the claims", must_wait)
        self.finish(clients)
        self.assertEqual(other.ask(), (200, "a"))

    def test_requests_that_waited_for_a_first_replica_leave_some_to_the_next(self):
        settings = {"queueLimit": 500, "backlog": {"replicas": 2, "requests": 1}}
        self.route({}, **settings)
        clients = self.hold(self, 100)
        self.queued(self, 100)
        first, second = ({**self.replica(name), "revision": ""} for name in "ab")
        self.route({}, replicas=[first], **settings)
        until("the first request", lambda: self.servers["a"].seen)
        self.route({}, replicas=[first, second], **settings)
        until("all requests", lambda: [len(self.servers[name].seen) for name in "ab"] == [50, 50])
        self.finish(clients)


class Ingress(Case):
    def test_hosts_paths_and_certificates(self):
        files = {}
        for host in ("a.test", "b.test"):
            files[host] = "%s/%s.pem" % (self.directory, host)
            subprocess.run(
                ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                 "-subj", "/CN=" + host, "-keyout", files[host], "-out", files[host]],
                check=True, capture_output=True)
        port, target = free_port(), {"route": {"key": "n/m", "port": "http"}}
        rule = {"host": "b.test", "path": "/headers", "isExact": False, "target": target}
        self.route({"a": 100}, {"rules": [rule], "certificates": files}, [(port, {"ingress": {"usesTLS": True}})])

        def get(host, path, *flags):
            return self.curl(
                "--cacert", files[host], "--resolve", "%s:%d:127.0.0.1" % (host, port), "--path-as-is",
                *flags, "https://%s:%d%s" % (host, port, path))

        for version in ("--http1.1", "--http2"):
            seen = get("b.test", "/headers", version, "-H", "X-Forwarded-For: 192.0.2.1", "-H", "X_Real_IP: 192.0.2.1")
            self.assertIn("x-forwarded-proto: https", seen)
            self.assertNotIn("192.0.2.1", seen)
        self.assertIn("no Ingress rule", get("a.test", "/headers"))
        self.assertIn("must not contain ..", get("b.test", "/headers/../x"))

    def test_an_outage_names_the_service_that_was_deleted_during_a_request(self):
        port = free_port()
        rule = {"host": "", "path": "/", "isExact": False, "target": {"route": {"key": "n/m", "port": "http"}}}
        self.route({"a": 100}, {"rules": [rule], "certificates": {}}, [(port, {"ingress": {"usesTLS": False}})])
        client = self.client(port)
        for _ in range(3):
            self.assertEqual(self.ask("/", None, client, "GET"), (200, "a"))
        client.request("GET", "/held")
        until("the request", lambda: "/held" in self.servers["a"].seen)
        deleted = {"routes": {}, "listeners": self.configuration["listeners"][-1:], "ingress": {"rules": [], "certificates": {}}}
        self.control.sendall(json.dumps({"apply": {"_0": deleted}}).encode() + b"\n")
        until("the deletion", lambda: self.stored() == deleted)
        self.servers["a"].go.set()
        self.assertEqual(client.getresponse().status, 200)

        def failing_hosts():
            self.assertEqual(self.ask("/", None, self.client(port), "GET")[0], 404)
            return self.report(lambda _: True).get("failingHosts")

        (failure,) = until("the outage", failing_hosts)
        self.assertEqual((failure["namespace"], failure["service"], failure["status"]), ("n", "m", 404))


unittest.main()
