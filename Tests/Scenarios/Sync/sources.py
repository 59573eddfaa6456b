"""Every kind of source and renderer, and what a repository cannot make the server do."""

import base64
import http.server
import json
import os
import pathlib
import socket
import ssl
import subprocess
import threading
import time

from cases import run_cases, says
from world import SETS, TOOLS, WORK, Cluster, Link, Repository, Submodule, free_port, path, run, thing, until, workload, write

CHART = {"Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}"}
DIRECTORY = pathlib.Path(WORK, "manifests")
cluster = Cluster("main", f"--manifests={DIRECTORY}")


def settings(colour="blue"):
    return thing("ConfigMap", "settings", data={"colour": colour})


def colour(site):
    return site.get("ConfigMap", "settings")["data"]["colour"]


def branches_tags_and_commits_are_followed(site):
    first = site.commit(settings("first"))
    run("git", "-C", site.repository.directory, "-c", "user.name=test", "-c", "user.email=test@example.org", "tag", "-m", "one", "v1")
    site.commit(settings("second"))
    for flag, expected in ("--tag=v1", "first"), ("--branch=main", "second"), ("--commit=" + first, "first"):
        site.add(flag)
        assert colour(site) == expected
    says("has no refs/heads/absent", site.add("--branch=absent", code=1))
    says("deploy: no such file", site.add("--path=deploy", code=1))
    site.add("--interval=1s")
    site.commit(files={"from Windows.yml": "\ufeff# note\r\n---\r\n" + json.dumps(settings("polled")) + "\r\n", ".github/ci.yaml": "on: push"})
    until("the next poll", lambda: colour(site) == "polled", pause=0.3)


class GitHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if "busy" in self.path:
            self.server.refusals += 1
            self.wfile.write(b"HTTP/1.0 429 No\r\nRetry-After: 600\r\nContent-Length: 0\r\n\r\n")
            return
        if self.headers["Authorization"] not in ("Bearer token", "Basic " + base64.b64encode(b"ci:pa ss$word").decode()):
            self.wfile.write(b'HTTP/1.0 401 No\r\nWWW-Authenticate: Basic realm="git"\r\nContent-Length: 0\r\n\r\n')
            return
        place, _, query = self.path.partition("?")
        output = subprocess.run(["git", "http-backend"], input=self.rfile.read(int(self.headers["Content-Length"] or 0)), capture_output=True, env={
            "GIT_PROJECT_ROOT": WORK + "/git", "GIT_HTTP_EXPORT_ALL": "1", "PATH_INFO": place, "QUERY_STRING": query, "REQUEST_METHOD": self.command,
            "CONTENT_TYPE": self.headers["Content-Type"] or "", "GIT_PROTOCOL": self.headers["Git-Protocol"] or ""}).stdout
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n" % len(output.partition(b"\r\n\r\n")[2]) + output)

    do_POST = do_GET


def https_takes_a_password_and_a_ca(site):
    certificate = run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost",
                      "-addext", "subjectAltName=DNS:localhost", "-keyout", WORK + "/git.key")
    context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), http.server.ThreadingHTTPServer(("127.0.0.1", 0), GitHandler)
    context.load_cert_chain(write("git.crt", certificate), WORK + "/git.key")
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    url = f"https://localhost:{server.server_port}/{site.name}"
    site.commit(settings())
    says("certificate", site.add(url=url, code=1))
    says("Authentication failed", site.add("--secret", site.secret("-wrong", {"ca.crt": certificate, "password": "wrong"}), url=url, code=1))
    site.add("--secret", site.secret("", {"ca.crt": certificate, "username": "ci", "password": "pa ss$word\n"}), url=url)
    site.add("--secret", site.secret("-user", {"caFile": certificate, "password": "pa ss$word"}), url=url.replace("//", "//ci@"))
    site.add("--secret", site.secret("-token", {"caFile": certificate, "bearerToken": "token"}), url=url)
    server.refusals = 0
    says("429", site.add("--secret", site.name, "--interval=1s", url=url + "-busy", code=1))
    refusals = server.refusals
    time.sleep(3)
    assert server.refusals == refusals


def ssh_takes_a_key_and_checks_the_host(site):
    port, home = free_port(), pathlib.Path(WORK, "ssh")
    home.mkdir()
    for name in "host", "client":
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", home / name)
    # Under another user ID, sshd needs no account for its privilege separation.
    (home / "passwd").write_text(f"git:x:1000:1000::{home}:/bin/sh\n")
    server = f"{TOOLS}/openssh/bin/sshd -De -f /dev/null -h {home}/host -o ListenAddress=127.0.0.1:{port} -o AuthorizedKeysFile={home}/client.pub -o StrictModes=no"
    cluster.spawn("sshd", "unshare", "--mount", "sh", "-c",
                  f"mount --bind {home}/passwd /etc/passwd && exec unshare --map-user=1000 --map-group=1000 {server}").await_log("listening")
    site.commit(settings())

    def add(trusted, code):
        secret = site.secret(trusted, {"identity": (home / "client").read_text(), "known_hosts": f"[127.0.0.1]:{port} " + (home / f"{trusted}.pub").read_text()})
        return site.add("--secret", secret, url=f"ssh://git@127.0.0.1:{port}{site.repository.directory}", code=code)
    says("Host key verification failed", add("client", 1))
    add("host", 0)
    run("ssh-keygen", "-q", "-p", "-P", "", "-N", "open sesame", "-f", home / "client")
    cluster.patch(path("Secret", "kube-system", site.name + "host"), {"stringData": {"identity": (home / "client").read_text(), "password": "open sesame"}})
    site.push(settings("red"))


def a_source_that_hangs_stops_no_correction(site):
    site.commit(settings())
    site.add()
    with socket.create_server(("127.0.0.1", 0)) as silent:
        site.configure(git={"url": f"git://127.0.0.1:{silent.getsockname()[1]}/x"})
        with silent.accept()[0]:
            site.k("patch", "configmap/settings", "-p", '{"data": {"colour": "red"}}')
            until("the correction", lambda: colour(site) == "blue")
            site.k("sync", "suspend", site.name)


def kustomize_uses_a_base_with_a_sops_file(site):
    key = run("age-keygen")
    plain = write("login.yaml", json.dumps(thing("Secret", "login", stringData={"word": "hunter2"})))
    files = {"base/login.yaml": run("sops", "--encrypt", "--age", run("age-keygen", "-y", text=key).strip(), "--encrypted-regex", "^stringData$", plain),
             "base/kustomization.yaml": "resources: [login.yaml]", "prod/kustomization.yaml": "{resources: [../base], namePrefix: prod-}"}
    site.commit(files=files)
    for place in "base", "prod":
        says("base/login.yaml is encrypted with SOPS", site.add("--path", place, code=1))
    site.add("--path=prod", "--sops-secret", site.secret("", {"age.agekey": key}))
    assert base64.b64decode(site.get("Secret", "prod-login")["data"]["word"]) == b"hunter2"
    site.push(files={"prod/login.encrypted": files["base/login.yaml"], "prod/kustomization.yaml": "resources: [login.encrypted]"})
    says("sops failed", site.push(files={**files, "base/login.yaml": files["base/login.yaml"].replace("login", "forged")}, code=1))


def a_chart_keeps_what_it_has_generated(site):
    def chart(size):
        return {**CHART, "templates/login.yaml": """{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {
            word: "{{ randAlphaNum 16 }}", key: {{ genPrivateKey "ecdsa" | quote }}, file: "token = {{ uuidv4 }}\\nsize = SIZE"}}""".replace("SIZE", size)}

    def values():
        return {key: base64.b64decode(value).decode() for key, value in site.get("Secret", "login")["data"].items()}
    site.commit(files=chart("small"))
    site.add()
    before = values()
    site.k("patch", "secret/login", "-p", '{"stringData": {"word": "rotated"}}')
    site.push(files=chart("large"))
    assert values() == {**before, "word": "rotated", "file": before["file"].replace("small", "large")}, values()


def submodules_and_remote_bases_come_from_allowed_hosts(site):
    base, inner = Repository(site.name + "-base"), Repository(site.name + "-inner")
    inner.commit(settings("inner"))
    pinned = base.commit(files={"app/kustomization.yaml": "resources: [../inner/]", "inner/kustomization.yaml": "resources: [module/ConfigMap-settings.yaml]",
                                "inner/module": Submodule(inner.head), ".gitmodules": f'[submodule "m"]\npath = inner/module\nurl = ../{site.name}-inner'})
    base.commit(files={"README": "later"})
    inner.commit(settings("later"))
    site.commit(files={"module": Submodule(inner.head), ".gitmodules": f'[submodule "m"]\npath = module\nurl = {inner.url}'})
    site.add()
    assert colour(site) == "later"
    os.mkdir(WORK + "/files")
    write("files/extra.yaml", json.dumps(thing("ConfigMap", "extra")))
    server = http.server.HTTPServer(("127.0.0.1", 0), lambda *arguments: http.server.SimpleHTTPRequestHandler(*arguments, directory=WORK + "/files"))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    host = f"127.0.0.1:{server.server_port}"
    says("--allow-host " + host, site.push(files={"kustomization.yaml": f"resources: ['{base.url}//app?ref={pinned}', 'http://{host}/extra.yaml']"}, code=1))
    site.add("--allow-host", host)
    assert colour(site) == "inner" and site.get("ConfigMap", "extra")
    says("is not an https", site.push(files={"module": Submodule(inner.head), ".gitmodules": f'[submodule "m"]\npath = module\nurl = {inner.directory}'}, code=1))


def sha256_is_followed(site):
    repository = Repository(site.name + "-long", "--object-format=sha256")
    repository.commit(settings())
    for flags in [], ["--commit", repository.head]:
        site.add(*flags, url=repository.url)
    assert colour(site) == "blue"


def an_lfs_pointer_is_refused_where_it_is_used(site):
    pointer = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'a' * 64}\nsize 5\n"
    site.commit(settings(), files={"logo.png": pointer})
    site.add()
    for tree in [{"big.yaml": pointer}, {**CHART, "values.yaml": pointer},
                 *({"logo.png": pointer, "kustomization.yaml": kind + "Generator: [{name: logo, files: [logo.png]}]"} for kind in ("configMap", "secret"))]:
        says("is a Git LFS pointer", site.push(files=tree, code=1))


def rendering_is_confined(site):
    """The files outside are valid manifests, so only the confinement keeps them out."""
    outside = pathlib.Path(WORK, "outside")
    outside.mkdir()
    files = {"map.yaml": json.dumps(settings("outside")), "kustomization.yaml": "resources: [map.yaml]"}
    for name, text in files.items():
        (outside / name).write_text(text)
    server = http.server.HTTPServer(("127.0.0.1", 0), lambda *arguments: http.server.SimpleHTTPRequestHandler(*arguments, directory=outside))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    site.commit(settings())
    site.add()
    for tree, message in [
            ({"map.yaml": Link(outside / "map.yaml")}, "link leaves the source"),
            ({**CHART, "templates/map.yaml": Link("../" * 20 + f"{outside}/map.yaml")}, "link leaves the source"),
            ({"kustomization.yaml": f"resources: [{'../' * 20}{outside}]"}, "kubectl failed"),
            ({"kustomization.yaml": f"resources: ['http://127.0.0.1:{server.server_port}/map.yaml']"}, "not in spec.allowedHosts"),
            ({"kustomization.yaml": f"patches: [{{path: 'http://127.0.0.1:{server.server_port}/map.yaml'}}]"}, "network is unreachable"),
            ({**CHART, "values.schema.json": json.dumps({"$ref": f"http://127.0.0.1:{server.server_port}/map.yaml"})}, "values.schema.json names the host .*not in spec.allowedHosts"),
            ({**CHART, "templates/big.yaml": "{{ until 1000000000 }}"}, "more than 1024 MiB of memory"),
            ({"big.yaml": "a: [" + "1," * 5_000_000 + "]"}, "big.yaml: .*8388608"),
            ({"loop": Link(".")}, "too many levels")]:
        says(message, site.push(files=tree, code=1))
    assert colour(site) == "blue"
    says("must be an https", site.add(url="file://" + site.repository.directory, code=1))


def the_manifests_directory_is_followed(_):
    until("the directory", DIRECTORY.is_dir)
    assert not cluster.get(SETS + "/manifests")
    for name in "one", "two":
        (DIRECTORY / f"{name}.yaml").write_text(json.dumps(thing("ConfigMap", name)))
    until("the object", lambda: cluster.get(path("ConfigMap", "default", "two")), pause=0.3)
    uid = cluster.get(path("ConfigMap", "default", "two"))["metadata"]["uid"]
    with open(DIRECTORY / "two.yaml", "w") as file:
        file.write("# The objects follow.\n")
        file.flush()
        says("two.yaml is open for writing", cluster.await_set("manifests", "SourceUnavailable")["problems"][0]["message"])
        file.truncate(0)
    says("two.yaml is empty", cluster.await_set("manifests", "Invalid")["problems"][0]["message"])
    (DIRECTORY / "two.yaml.skip").touch()
    (DIRECTORY / "linked.yaml").symlink_to(write("linked.yaml", json.dumps(thing("ConfigMap", "linked"))))
    until("the linked object", lambda: cluster.get(path("ConfigMap", "default", "linked")), pause=0.3)
    cluster.await_set("manifests", "Ready")
    assert cluster.get(path("ConfigMap", "default", "two"))["metadata"]["uid"] == uid
    for name in "two.yaml", "two.yaml.skip", "linked.yaml":
        os.remove(DIRECTORY / name)
    until("the prune", lambda: not cluster.get(path("ConfigMap", "default", "two")), pause=0.3)
    os.remove(DIRECTORY / "one.yaml")
    cluster.await_set("manifests", "SourceUnavailable")
    assert cluster.get(path("ConfigMap", "default", "one"))


def plan_drift_and_apply_take_a_kustomization(site):
    os.mkdir(WORK + "/local")
    write("local/web.yaml", json.dumps(workload("web")))
    write("local/kustomization.yaml", "resources: [web.yaml]")
    site.k("create", "namespace", site.name)
    site.k("create", "rolebinding", "viewer", "--clusterrole=view", "--user=viewer")
    flags = ["-k", WORK + "/local"]
    assert [item["action"] for item in json.loads(site.k("plan", *flags, "-o", "json"))["objects"]] == ["create"]
    says("successfully rolled out", site.k("apply", *flags, "--wait"))
    says("no drift", site.k("drift", *flags, "--as=viewer"))
    site.k("set", "env", "deployment/web", "DEBUG=1")
    difference, = json.loads(site.k("drift", *flags, "-o", "json", code=1))["objects"][0]["differences"]
    assert (difference["path"], difference["user"]) == ("spec.template.spec.containers[main].env", "alice"), difference
    says("DEBUG.*by alice with kubectl-set", site.k("drift", *flags, "--as=viewer", code=1))
    says("apply leaves.*DEBUG", site.k("plan", *flags))
    site.k("drift", "-k", WORK + "/absent", code=2)
    paused = workload("web", "app:2")
    paused["spec"]["paused"] = True
    site.k("set", "env", "deployment/web", "DEBUG-")
    site.k("apply", "-f", "-", text=json.dumps(paused))
    until("the drift", lambda: "does not run its declared version" in site.k("drift", "-f", "-", text=json.dumps(paused), code=None), pause=0.3)


run_cases(cluster, [
    the_manifests_directory_is_followed, branches_tags_and_commits_are_followed, https_takes_a_password_and_a_ca, ssh_takes_a_key_and_checks_the_host,
    a_source_that_hangs_stops_no_correction, kustomize_uses_a_base_with_a_sops_file, submodules_and_remote_bases_come_from_allowed_hosts, sha256_is_followed, rendering_is_confined,
    a_chart_keeps_what_it_has_generated, an_lfs_pointer_is_refused_where_it_is_used, plan_drift_and_apply_take_a_kustomization])
