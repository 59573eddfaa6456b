"""The cases of public-site.sh. Each has hosts of its own, and all run at once."""

import concurrent.futures
import hashlib
import http.server
import json
import os
import pathlib
import ssl
import subprocess
import sys
import threading
import traceback
import urllib.request

import grpc
from harness import Process, until

NODE, SCRATCH, TOOLS = "10.9.1.1", pathlib.Path(os.environ["T"]), os.environ["TOOLS"]


def output(*command, given=None, check=True):
    return subprocess.run(command, input=given, text=True, stdout=subprocess.PIPE, check=check).stdout


def k(*words, **options):
    return output(os.environ["KEELSON"], *words, **options)


def apply(kind, name, version="v1", metadata={}, **fields):
    k("apply", "-f", "-", given=json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name, **metadata}, **fields}))


def secret(name, entries):
    apply("Secret", name, stringData=entries)


def ingress(name, path="/", port=8000, host=None, kind="ImplementationSpecific", service="web", tls=(), **annotations):
    paths = [{"path": path, "pathType": kind, "backend": {"service": {"name": service, "port": {"number": port}}}}]
    apply("Ingress", name, "networking.k8s.io/v1", {"annotations": {"nginx.ingress.kubernetes.io/" + key.replace("_", "-"): value for key, value in annotations.items()}},
          spec={"ingressClassName": "keelson", "tls": tls, "rules": [{"host": host or name + ".test", "http": {"paths": paths}}]})


def ask(url, *flags, to=NODE + ":"):
    """The status, Location and challenge, with what the backend saw or the gateway's error."""
    text = output("curl", "-sg", "-m", "60", "--connect-timeout", "5", "--path-as-is", "--connect-to", "::" + to, *flags, url,
                  "-w", "\n%{http_code}\n%header{location}\n%header{www-authenticate}", check=False)
    body, status, location, challenge = text.rsplit("\n", 3)
    return {"status": int(status), "location": location, "challenge": challenge, **(json.loads(body) if body.startswith("{") else {})}


def gives(status, url, *flags, **wanted):
    found = ask(url, *flags)
    assert found["status"] == status and all(found.get(name.replace("_", "-")) == value for name, value in wanted.items()), (url, flags, wanted, found)
    return found


def soon(*words, **wanted):
    return until("the gateway", lambda: gives(*words, **wanted), pause=0.3, ignoring=AssertionError)


def is_reported(name, text):
    until(text, lambda: text in k("status", "ingress/" + name, check=False), pause=1)


def upload(size):
    """curl's flags for a body, and its digest."""
    data = os.urandom(size)
    digest = hashlib.sha256(data).hexdigest()
    (SCRATCH / digest).write_bytes(data)
    return ("--data-binary", f"@{SCRATCH / digest}"), digest


def passwords():
    ingress("open", host="auth.test")
    ingress("a-canary", "/admin", host="auth.test", canary="true", canary_weight="10")
    ingress("auth", "/admin", auth_type="basic", auth_secret="users", auth_realm='The "back" office')
    is_reported("auth", "`users` does not exist")
    soon(503, "auth.test/admin")
    users = {f"{form}{length}": ("pä:ß word" * 9)[:length] for form in "mB25sd" for length in (1, 6, 17, 40) if form != "d" or length < 8}
    secret("users", {"auth": "".join(output("htpasswd", "-nb" + user[0], user, password) for user, password in users.items())})
    soon(401, "auth.test/admin", challenge=r'Basic realm="The \"back\" office"')
    flags, digest = upload(300_000)
    for index, (user, password) in enumerate(users.items()):
        # The body arrives while the hash is checked.
        gives(200, "auth.test/admin", "-u", f"{user}:{password}", ("--http1.1", "--http2-prior-knowledge")[index % 2], *flags, body=digest, authorization=None)
        gives(401, "auth.test/admin", "-u", f"{user}:x{password}", *flags)
    for path in "ADMIN", "/admin/", "%61dmin;x/y", "admin.php":
        gives(401, "auth.test/" + path, "-u", "nobody:p")
    gives(200, "auth.test/")
    # An older gateway reads only these fields.
    rules = until("the stored routes", lambda: [rule for rule in json.loads((SCRATCH / "a1/node/gateway/routes.json").read_text())["ingress"]["rules"] if rule["path"] == "/admin"])
    assert all("refusal" in rule for rule in rules), rules


def a_map_of_passwords_changes():
    secret("map", {"ann": "not hashed"})
    settings = {"auth_type": "basic", "auth_secret": "team/map", "auth_secret_type": "auth-map"}
    ingress("map", **settings)
    ingress("either", "/(a|b)/(.*)", **settings, satisfy="any", whitelist_source_range="10.9.1.200", rewrite_target="/$2")
    is_reported("map", "no supported password hash")
    soon(503, "map.test")
    for password in "first", "second":
        secret("map", {"ann": output("htpasswd", "-nbB", "ann", password).partition(":")[2]})
        soon(200, "map.test", "-u", "ann:" + password)
    gives(401, "map.test", "-u", "ann:first")
    soon(401, "either.test/a/%0a%ff")
    gives(404, "either.test/c/")
    gives(200, "either.test/b/x", "-u", "ann:second", target="/x")
    gives(200, "either.test/b/x", "--interface", "10.9.1.200", target="/x")


def rewrites_equal_those_of_nginx():
    rules = [("/app(/|$)(.*)", "/$2"), ("/app", "/"), ("/(app|api)/v([0-9]+)/?(.*)", "/$3/$1?version=$2"), ("/app/(.*)", "/new/$1?"), ("/app", "/base$uri"), ("/app/(x)$", "https://$host/$1")]
    servers = ""
    for index, (path, target) in enumerate(rules):
        ingress(f"r{index}", path, rewrite_target=target)
        servers += f"""server {{ listen 127.0.0.1:8080; server_name r{index}.test; location / {{ return 404; }}
            location ~* "^{path}" {{ rewrite "(?i){path}" {target} break; proxy_pass http://10.9.1.254:8000; }} }}"""
    temporary = "".join(f"{name}_temp_path {SCRATCH}/nginx;" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (SCRATCH / "nginx.conf").write_text(f"daemon off; master_process off; pid {SCRATCH}/nginx.pid; events {{}} http {{ access_log off; {temporary} {servers} }}")
    with Process([TOOLS + "/nginx/usr/sbin/nginx", "-e", "stderr", "-c", SCRATCH / "nginx.conf"], SCRATCH / "nginx.log") as nginx:
        nginx.until("nginx", lambda: ask("r0.test/app", to="127.0.0.1:8080")["status"] == 200)
        soon(302, f"r{len(rules) - 1}.test/app/x")
        for index in range(len(rules)):
            for path in "app", "apple", "APP/x?a=%26&b", "api/v2/a//b?c", "app/v1/a%20b%3F%25%2F%C3%A4%ff+;=&", "x/app/":
                theirs, ours = ([found.get(name) for name in ("status", "target", "location")] for found in (ask(f"r{index}.test/{path}", to=to) for to in ("127.0.0.1:8080", NODE + ":")))
                assert theirs == ours, (rules[index], path, theirs, ours)
    ingress("root", "/files(.*)", rewrite_target="/public/$1", app_root="/files", x_forwarded_prefix="/files")
    soon(302, "root.test", location="http://root.test/files")
    gives(200, "root.test/files%0d%0aa", target="/public/%0D%0Aa", x_forwarded_prefix="/files")
    gives(400, "root.test/files../private")
    ingress("lookahead", "/(?!api)", use_regex="true")
    is_reported("lookahead", "not a usable RE2 expression")


def sizes_and_timeouts():
    ingress("small", proxy_body_size="100k", proxy_read_timeout="600")
    soon(200, "small.test")
    for form in (), ("-H", "Transfer-Encoding: chunked"), ("--http2-prior-knowledge", "-H", "Content-Length:"):
        flags, digest = upload(102_400)
        gives(200, "small.test", *form, *flags, body=digest)
        gives(413, "small.test", *form, *upload(102_401)[0])
    for name, protocol, flags in ("read", "HTTP", ()), ("send", "HTTP", upload(20_000_000)[0]), ("connect", "HTTPS", ()):
        ingress(name, port=8003, backend_protocol=protocol, **{f"proxy_{name}_timeout": "1"})
        soon(504, name + ".test", *flags, error=f"web: the backend exceeded proxy-{name}-timeout (1 s)")


def tls_to_backends():
    backend, client, key = ((SCRATCH / name).read_text() for name in ("backend.crt", "client.crt", "client.key"))
    secret("ca", {"ca.crt": backend})
    secret("other-ca", {"ca.crt": client})
    secret("identity", {"ca.crt": backend, "tls.crt": client, "tls.key": key})
    verified, cipher = {"proxy_ssl_verify": "on", "proxy_ssl_secret": "team/ca"}, "ECDHE-ECDSA-AES128-GCM-SHA256"
    for name, port, settings, status, seen in [
        ("unverified", 8001, {}, 200, {"tls": "TLSv1.3", "sni": None}),
        ("verified", 8001, {**verified, "proxy_ssl_server_name": "on", "proxy_ssl_verify_depth": "1"}, 200, {"sni": "web.team.svc"}),
        ("older", 8001, {"proxy_ssl_protocols": "TLSv1.2", "proxy_ssl_ciphers": cipher}, 200, {"tls": "TLSv1.2", "cipher": cipher}),
        ("misnamed", 8001, {**verified, "proxy_ssl_name": "other.test"}, 502, {}),
        ("untrusted", 8001, {**verified, "proxy_ssl_secret": "other-ca"}, 502, {}),
        ("foreign", 8001, {"proxy_ssl_secret": "default/ca"}, 403, {}),
        ("mutual", 8002, {**verified, "proxy_ssl_secret": "identity"}, 200, {}),
        ("anonymous", 8002, verified, 502, {}),
        ("automatic", 8000, {"backend_protocol": "AUTO_HTTP"}, 200, {"tls": None}),
    ]:
        ingress(name, port=port, **{"backend_protocol": "HTTPS", **settings})
        soon(status, name + ".test", **seen)
    flags, digest = upload(5_000_000)
    gives(200, "verified.test", *flags, body=digest)
    ingress("grpc", port=8004, backend_protocol="GRPCS", **verified)
    with grpc.insecure_channel(NODE + ":80", [("grpc.default_authority", "grpc.test")]) as channel:
        until("gRPC", lambda: channel.unary_unary("/t/Echo")(b"hello", timeout=60) == b"hello", ignoring=grpc.RpcError)


def only_a_trusted_proxy_is_believed():
    def forwarded(clients, scheme="https", source="10.9.1.200"):
        return "office.test", "--interface", source, "-H", "X-Forwarded-For: " + clients, "-H", "X-Forwarded-Proto: " + scheme, "-H", "X-Forwarded-Host: outer.test"

    ingress("office", whitelist_source_range="198.51.100.0/24", force_ssl_redirect="true")
    for clients in "198.51.100.7", "192.0.2.1, 198.51.100.7:4000, 10.9.1.201":
        soon(200, *forwarded(clients), x_real_ip="198.51.100.7", x_forwarded_for="198.51.100.7", x_forwarded_proto="https", x_forwarded_host="outer.test")
    gives(308, *forwarded("198.51.100.7", "http"), location="https://outer.test/")
    for last in "192.0.2.1", "unknown", "2001:db8::1":
        gives(403, *forwarded("198.51.100.7, " + last))
    gives(403, *forwarded("198.51.100.7", source="10.9.1.254"))


def present(token, proof, kind):
    """Creates cert-manager's Pod, Service and Ingress for a challenge, and checks them as it does."""
    name, path = "cm-acme-http-solver-" + kind.lower(), "/.well-known/acme-challenge/" + token
    labels = {"acme.cert-manager.io/http01-solver": "true", "acme.cert-manager.io/http-token": kind}
    script = f"mkdir -p /dev/shm{os.path.dirname(path)}; printf %s {proof} > /dev/shm{path}; exec httpd -f -p 8089 -h /dev/shm"
    apply("Pod", name, metadata={"labels": labels}, spec={
        "restartPolicy": "OnFailure", "automountServiceAccountToken": False, "terminationGracePeriodSeconds": 0,
        "securityContext": {"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}},
        "containers": [{"name": "acmesolver", "image": "localhost/hello:1", "command": ["sh", "-c", script], "ports": [{"name": "http", "containerPort": 8089}]}]})
    apply("Service", name, spec={"type": "NodePort", "selector": labels, "ports": [{"name": "http", "port": 8089}]})
    ingress(name, path, 8089, "shop.test", kind, name, whitelist_source_range="0.0.0.0/0,::/0")
    soon(200, "shop.test" + path)
    return name


class Relay(http.server.BaseHTTPRequestHandler):
    """Stands between lego and Pebble. lego writes a proof to a file and asks for its validation at once, so that request waits here for the solver."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path.startswith("/authZ/"):
            self.server.authorization = f"https://{self.headers['Host']}{self.path}"
        if is_challenge := self.path.startswith("/chalZ/"):
            pending = '{"status": "pending"}'
            self.wfile.write(f'HTTP/1.0 200 OK\r\nLink: <{self.server.authorization}>;rel="up"\r\nRetry-After: 2\r\nContent-Length: {len(pending)}\r\n\r\n{pending}'.encode())
            (file,) = (SCRATCH / ".well-known/acme-challenge").iterdir()
            self.server.solver = present(file.name, file.read_text(), self.server.kind)
        request = urllib.request.Request("https://127.0.0.1:14000" + self.path, body or None, dict(self.headers), method=self.command)
        with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=SCRATCH / "backend.crt")) as response:
            if is_challenge:
                return
            del response.headers["Transfer-Encoding"]
            head = "".join(f"{name}: {value}\r\n" for name, value in response.headers.items())
            self.wfile.write(f"HTTP/1.0 {response.status} OK\r\n{head}\r\n".encode() + response.read())

    do_GET = do_HEAD = do_POST


def a_certificate_is_issued_and_renewed():
    secret("staff", {"auth": output("htpasswd", "-nb", "ann", "secret")})
    ingress("shop", "/(.*)", tls=[{"hosts": ["shop.test"], "secretName": "shop"}], ssl_redirect="true", rewrite_target="/shop/$1", auth_type="basic", auth_secret="staff")
    certificate, key = f"{SCRATCH}/backend.crt", f"{SCRATCH}/backend.key"
    (SCRATCH / "pebble.json").write_text(json.dumps({"pebble": {
        "listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000", "certificate": certificate, "privateKey": key, "httpPort": 80}}))
    relay, context = http.server.ThreadingHTTPServer(("127.0.0.1", 14001), Relay), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    relay.socket = context.wrap_socket(relay.socket, server_side=True)
    threading.Thread(target=relay.serve_forever, daemon=True).start()
    environment = {"PEBBLE_VA_NOSLEEP": "1", "PEBBLE_WFE_NONCEREJECT": "0", "LEGO_CA_CERTIFICATES": certificate}
    program, issued, root = TOOLS + "/pebble/usr/bin/pebble", f"{SCRATCH}/lego/certificates/shop.test", f"{SCRATCH}/root.crt"
    lego = [TOOLS + "/lego/usr/bin/lego", "--server", "https://127.0.0.1:14001/dir", "--path", SCRATCH / "lego", "--accept-tos", "--email", "admin@shop.test",
            "--domains", "shop.test", "--http", "--http.webroot", SCRATCH]
    with (Process([program + "-challtestsrv", "-defaultIPv4", NODE, "-defaultIPv6", ""], SCRATCH / "dns.log"),
          Process([program, "-config", SCRATCH / "pebble.json", "-dnsserver", "127.0.0.1:8053"], SCRATCH / "pebble.log", env=environment) as pebble):
        pebble.until("its root", lambda: ask("https://127.0.0.1:15000/roots/0", "--cacert", certificate, "-o", root, to=":")["status"] == 200)
        # cert-manager has used both path types.
        for relay.kind, verb in ("ImplementationSpecific", ["run"]), ("Exact", ["renew", "--days", "9999", "--no-random-sleep"]):
            relay.solver = None
            with Process([*lego, *verb, "--always-deactivate-authorizations", "true"], SCRATCH / "lego.log", env=environment) as client:
                assert client.wait() == 0 and relay.solver
            k("delete", "pod,service,ingress", relay.solver)
            k("apply", "-f", "-", given=k("create", "secret", "tls", "shop", "--cert", issued + ".crt", "--key", issued + ".key", "--dry-run=client", "-o", "json"))
            output("openssl", "pkey", "-in", issued + ".key", "-pubout", "-out", issued + ".pub")
            soon(200, "https://shop.test/cart", "--cacert", root, "--pinnedpubkey", issued + ".pub", "-u", "ann:secret", target="/shop/cart")
            gives(308, "shop.test/cart")


def nothing_escapes_a_restriction():
    secret("members", {"auth": output("htpasswd", "-nbm", "ann", "right")})
    login = {"auth_type": "basic", "auth_secret": "members"}
    ingress("named", **login, configuration_snippet="proxy_set_header X-User $remote_user; proxy_set_header X-Subject $ssl_client_s_dn;")
    ingress("named-canary", "/api", host="named.test", canary="true", canary_by_header="x-beta")
    for name, restriction in ("certified", {"auth_tls_verify_client": "on"}), ("walled", {"server_snippet": "deny all;"}):
        ingress(name + "-api", "/api", host=name + ".test")
        soon(200, name + ".test/api")
        ingress(name, **restriction)
        soon(403, name + ".test/api")
    found = soon(200, "named.test", "-u", "ann:right", "-H", "X-User: admin", "-H", "X_User: admin", "-H", "X-Subject: admin", x_user="ann", x_subject=None)
    assert "x_user" not in found, found
    gives(401, "named.test/api", "-H", "x-beta: always")


def another_service_authenticates():
    """At /verdict, the backend responds with the status that a request's X-Verdict names."""
    handed = {"auth_response_headers": "X-User, X-Role"}
    ingress("asked", auth_url="http://web.team.svc.cluster.local:8000/verdict", **handed)
    ingress("signed", auth_url="https://$host/verdict", auth_signin="https://$host/start", **handed)
    ingress("signed-login", "/verdict", host="signed.test")
    flags, digest = upload(300_000)
    for host in "asked.test", "signed.test":
        soon(200, host + "/cart", "-H", "X-Verdict: 204", "-H", "X-User: admin", "-H", "X-Role: admin", *flags, body=digest, x_user=f"POST http://{host}/cart", x_role=None)
        gives(403, host, "-H", "X-Verdict: 403")
        gives(500, host, "-H", "X-Verdict: 404")
    gives(401, "asked.test", "-H", "X-Verdict: 401", challenge="Bearer")
    gives(302, "signed.test/a?b=c&d", "-H", "X-Verdict: 401", location="https://signed.test/start?rd=http://signed.test%2Fa%3Fb%3Dc%26d")
    ingress("lost", auth_url="http://absent.team.svc/")
    soon(500, "lost.test")
    is_reported("lost", "`absent` does not exist")


def redirects_aliases_cors_and_cookies():
    def headers(url, *flags):
        lines = output("curl", "-so", "/dev/null", "-D", "-", "--connect-to", f"::{NODE}:", *flags, url).lower().splitlines()
        return {"status": lines[0].split()[1], **dict(line.split(": ", 1) for line in lines[1:] if line)}
    ingress("moved", permanent_redirect="https://new.test$request_uri")
    ingress("main", from_to_www_redirect="true", server_alias="other.test, *.more.test", affinity="cookie", session_cookie_name="route", session_cookie_max_age="60",
            enable_cors="true", cors_allow_origin="https://*.app.test")
    soon(301, "moved.test/a?b", location="https://new.test/a?b")
    soon(308, "www.main.test/a", location="http://main.test/a")
    gives(200, "other.test", host="other.test")
    gives(200, "a.more.test")
    found = headers("main.test", "-X", "OPTIONS", "-H", "Origin: https://a.app.test")
    assert (found["status"], found["access-control-allow-origin"], found["access-control-allow-credentials"]) == ("204", "https://a.app.test", "true"), found
    found = headers("main.test", "-H", "Origin: https://evil.test/.app.test")
    assert "access-control-allow-origin" not in found and found["set-cookie"].endswith("; httponly; max-age=60; path=/"), found
    assert "set-cookie" not in headers("main.test", "-b", "a=b; " + found["set-cookie"].partition(";")[0])
    assert "set-cookie" in headers("main.test", "-b", "route=gone")
    said = subprocess.run([os.environ["KEELSON"], "annotate", "ingress/moved", "nginx.ingress.kubernetes.io/limit-rps=5"], capture_output=True, text=True, check=True).stderr
    assert "limit-rps" in said and "install Traefik" in said, said
    is_reported("moved", "limit-rps")


CASES = [nothing_escapes_a_restriction, another_service_authenticates, redirects_aliases_cors_and_cookies, passwords, a_map_of_passwords_changes, rewrites_equal_those_of_nginx, sizes_and_timeouts, tls_to_backends, only_a_trusted_proxy_is_believed, a_certificate_is_issued_and_renewed]
with concurrent.futures.ThreadPoolExecutor(len(CASES)) as pool:
    errors = [error for result in [pool.submit(case) for case in CASES] if (error := result.exception())]
for error in errors:
    traceback.print_exception(error)
sys.exit(len(errors))
