"""web_server.py ADDRESS PORT FOLDER: serves FOLDER/served/HOST/PATH over TLS, with the certificate of certify().

A file NAME.redirect holds the URL that NAME has moved to, and NAME.stall the number of bytes after which a download of
NAME hangs. FOLDER/requests gets a line for each file: the first byte that is sent, and the path. A host with a file
`issued` is a registry that wants the token in it, and one named cdn.* refuses any login. A host with a file
`challenge` refuses every request with that challenge. FOLDER/logins gets the host of each request that has a login.
NAME.busy holds answers that come before NAME's own, a line for each: the status, Retry-After, and the message.
It prints its port once it listens.
"""

import contextlib
import http.server
import json
import re
import ssl
import subprocess
import sys
from pathlib import Path

OCI_MANIFEST = "application/vnd.oci.image.manifest.v1+json"


def certify(folder, names):
    """A self-signed certificate for those host names; clients trust the file that is returned."""
    certificate = folder / "tls.crt"
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        + ["-keyout", folder / "tls.key", "-out", certificate, "-subj", "/CN=kcluster tests"]
        + ["-addext", "subjectAltName=" + ",".join(f"DNS:{name}" for name in names)],
        check=True,
        capture_output=True,
    )
    return certificate


def start(add_cleanup, folder, address, port, inside=()):
    """Runs behind the command `inside` until the cleanups are called, in reverse order. Returns the port."""
    argv = [*inside, sys.executable, __file__, address, str(port), str(folder)]
    server = subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
    add_cleanup(server.communicate)
    add_cleanup(server.kill)
    return int(server.stdout.readline())


class Files(http.server.SimpleHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def finish(self):
        """Clients that use OpenSSL 3, such as Debian 13's apt, reject a connection that ends without TLS's goodbye."""
        super().finish()
        with contextlib.suppress(OSError):
            self.connection.unwrap()

    def send_head(self):
        self.directory = f"{sys.argv[3]}/served/{Path(self.headers['Host'].partition(':')[0]).name}"
        moved = Path(self.translate_path(self.path) + ".redirect")
        host, login = self.headers["Host"], self.headers.get("Authorization")
        issued, challenge = Path(self.directory, "issued"), Path(self.directory, "challenge")
        if login:
            with Path(sys.argv[3], "logins").open("a") as log:
                print(host, file=log)
        if challenge.exists():
            return self.send_empty(401, "WWW-Authenticate", challenge.read_text())
        if issued.exists() and "/v2/" in self.path and login != f"Bearer {json.loads(issued.read_text())['token']}":
            return self.send_empty(401, "WWW-Authenticate", f'Bearer realm="https://{host}/issued",service="{host}"')
        if host.startswith("cdn.") and login:
            return self.send_error(400)
        if (busy := moved.with_suffix(".busy")).exists() and (answers := busy.read_text().splitlines()):
            busy.write_text("\n".join(answers[1:]))
            return self.send_refusal(*answers[0].split(maxsplit=2))
        if moved.exists():
            return self.send_empty(302, "Location", moved.read_text())
        return self.send_file_head(moved.with_suffix(""))

    def send_empty(self, status, header, value):
        self.send_response(status)
        self.send_header(header, value)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def send_refusal(self, status, seconds, message):
        body = json.dumps({"errors": [{"message": message}]}).encode()
        self.send_response(int(status))
        self.send_header("Retry-After", seconds)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def send_file_head(self, path):
        """Like some real servers, it ignores the range of a package."""
        wanted = re.fullmatch(r"bytes=(\d+)-", self.headers.get("Range", ""))
        first = int(wanted[1]) if wanted and "/blobs/" in self.path else 0
        with Path(sys.argv[3], "requests").open("a") as log:
            print(first, path.relative_to(f"{sys.argv[3]}/served"), file=log)
        if not first:
            return super().send_head()
        size = path.stat().st_size
        self.send_response(206)
        self.send_header("Content-Range", f"bytes {first}-{size - 1}/{size}")
        self.send_header("Content-Length", str(size - first))
        self.end_headers()
        source = path.open("rb")
        source.seek(first)
        return source

    def copyfile(self, source, outputfile):
        stall = Path(f"{getattr(source, 'name', '')}.stall")
        if stall.exists():
            outputfile.write(source.read(int(stall.read_text())))
            self.rfile.read()
        super().copyfile(source, outputfile)

    def guess_type(self, path):
        return OCI_MANIFEST if "/v2/" in path and "/manifests/" in path else super().guess_type(path)


if __name__ == "__main__":
    listener = http.server.ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Files)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{sys.argv[3]}/tls.crt", f"{sys.argv[3]}/tls.key")
    listener.socket = context.wrap_socket(listener.socket, server_side=True, do_handshake_on_connect=False)
    print(listener.server_port, flush=True)
    listener.serve_forever()
