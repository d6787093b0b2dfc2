"""Notes each request as a JSON line, and admits whatever an API server asks about.

    inbox.py ADDRESS PORT RECORD [PEM]

With PEM it speaks TLS, with the key and certificate that this file has at each connection. While RECORD.refuse exists,
it answers 500.
"""

import json
import ssl
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


class Handler(BaseHTTPRequestHandler):
    def setup(self):
        if len(sys.argv) > 4:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(sys.argv[4])
            self.request = context.wrap_socket(self.request, server_side=True)
        super().setup()

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        refuses, answer = Path(sys.argv[3] + ".refuse").exists(), b"ok"
        if "AdmissionReview" in body:
            review = json.loads(body)
            answer = json.dumps(review | {"response": {"uid": review["request"]["uid"], "allowed": True}}).encode()
        elif not refuses:
            with Path(sys.argv[3]).open("a") as record:
                record.write(json.dumps({"path": self.path, "headers": dict(self.headers), "body": body}) + "\n")
        self.send_response(500 if refuses else 200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    do_GET = do_POST

    def log_message(self, *words):
        pass


if __name__ == "__main__":
    ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler).serve_forever()
