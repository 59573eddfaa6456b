"""An OpenID Connect provider on loopback, whose keys and signatures are those of `openssl`.

    identity_provider.py prepare DIRECTORY        writes its certificate, tls.crt
    identity_provider.py serve DIRECTORY PORT     publishes every key of the directory
    identity_provider.py sign DIRECTORY ALGORITHM CLAIMS [unpublished]
                                                  prints a token; makes the key if there is none
"""
import base64
import http.server
import json
import pathlib
import ssl
import subprocess
import sys

CURVES = {"ES256": ("P-256", 32), "ES384": ("P-384", 48), "ES512": ("P-521", 66)}


def openssl(*words, data=None):
    return subprocess.run(["openssl", *map(str, words)], input=data, check=True, capture_output=True).stdout


def encoded(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def public_key(path):
    if path.stem in CURVES:
        curve, size = CURVES[path.stem]
        point = openssl("pkey", "-in", path, "-pubout", "-outform", "DER")[-2 * size:]
        return {"kid": path.stem, "kty": "EC", "crv": curve,
                "x": encoded(point[:size]), "y": encoded(point[size:])}
    modulus = openssl("rsa", "-in", path, "-modulus", "-noout").decode().split("=")[1]
    return {"kid": path.stem, "kty": "RSA", "e": "AQAB", "n": encoded(bytes.fromhex(modulus))}


def sign(directory, algorithm, claims, suffix="published"):
    name = algorithm if algorithm in CURVES else "RSA"
    key = directory / f"{name}.{suffix}"
    if not key.exists():
        kind = ["EC", "-pkeyopt", "ec_paramgen_curve:" + CURVES[name][0]] if name in CURVES else ["RSA"]
        openssl("genpkey", "-algorithm", *kind, "-out", directory / "new")
        (directory / "new").rename(key)
    text = encoded(json.dumps({"alg": algorithm, "kid": name}).encode()) + "." + encoded(claims.encode())
    if algorithm == "none":
        return text + "."
    padding = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"]
    signature = openssl("dgst", "-sha" + algorithm[2:], "-sign", key,
                        *(padding if algorithm.startswith("PS") else []), data=text.encode())
    if name in CURVES:
        lines = openssl("asn1parse", "-inform", "DER", data=signature).decode().splitlines()[1:]
        signature = b"".join(int(line.split(":")[-1], 16).to_bytes(CURVES[name][1], "big") for line in lines)
    return text + "." + encoded(signature)


def serve(directory, port):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            issuer = f"https://127.0.0.1:{port}"
            document = {"issuer": issuer, "jwks_uri": issuer + "/keys"}
            if self.path != "/.well-known/openid-configuration":
                document = {"keys": [public_key(path) for path in directory.glob("*.published")]}
            body = json.dumps(document).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "tls.crt", directory / "tls.key")
    server = http.server.ThreadingHTTPServer(("127.0.0.1", int(port)), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    server.serve_forever()


def prepare(directory):
    openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=provider",
            "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", directory / "tls.key", "-out", directory / "tls.crt")


if __name__ == "__main__":
    command = {"prepare": prepare, "serve": serve, "sign": sign}[sys.argv[1]]
    print(command(pathlib.Path(sys.argv[2]), *sys.argv[3:]) or "")
