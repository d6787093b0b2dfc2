"""token_service.py ADDRESS DIRECTORY USER: hands out tokens for Debian's docker-registry.

DIRECTORY has tls.crt, tls.key, signer.crt, signer.key and password. Below /v2/ it is a registry of its own, which
denies an unasked login as ghcr.io does, and has manifests but no blobs. Any other path is a login page.
"""

import base64
import json
import ssl
import subprocess
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

ADDRESS, DIRECTORY, USER = sys.argv[1], Path(sys.argv[2]), sys.argv[3]
LOGIN = "Basic " + base64.b64encode(f"{USER}:{(DIRECTORY / 'password').read_text()}".encode()).decode()


def encoded(raw):
    return base64.urlsafe_b64encode(raw).rstrip(b"=").decode()


def token(query):
    certificate = "".join((DIRECTORY / "signer.crt").read_text().splitlines()[1:-1])
    scopes = [scope.split(":") for scope in query.get("scope", [])]
    claims = {"iss": "lab", "sub": USER, "aud": query["service"][0], "nbf": 0, "exp": int(time.time()) + 300}
    claims["access"] = [{"type": kind, "name": name, "actions": actions.split(",")} for kind, name, actions in scopes]
    parts = ({"typ": "JWT", "alg": "RS256", "x5c": [certificate]}, claims)
    signed = ".".join(encoded(json.dumps(part).encode()) for part in parts)
    sign = ["openssl", "dgst", "-sha256", "-sign", DIRECTORY / "signer.key"]
    return f"{signed}.{encoded(subprocess.check_output(sign, input=signed.encode()))}"


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):  # noqa: N802
        url, login = urlsplit(self.path), self.headers.get("Authorization", "")
        if url.path == "/token":
            return self.respond(200, {"token": token(parse_qs(url.query))}) if login == LOGIN else self.respond(401)
        if not url.path.startswith("/v2/hollow/"):
            return self.respond(200, "please log in")
        if not login:
            return self.respond(401, challenge=f'Bearer realm="https://{ADDRESS}/token",service="hollow"')
        if login.startswith("Basic"):
            return self.respond(403)
        return self.respond(200, {"schemaVersion": 2}) if "/manifests/" in url.path else self.respond(404)

    def do_POST(self):  # noqa: N802
        """containerd tries OAuth first."""
        self.rfile.read(int(self.headers["Content-Length"]))
        self.respond(404)

    def respond(self, status, body=None, challenge=None):
        self.send_response(status)
        if challenge:
            self.send_header("WWW-Authenticate", challenge)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())


host, port = ADDRESS.split(":")
server = ThreadingHTTPServer((host, int(port)), Handler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(DIRECTORY / "tls.crt", DIRECTORY / "tls.key")
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
