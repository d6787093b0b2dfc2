"""The signatures of real requests, held against those of botocore, the library of the AWS CLI."""

import random
import re
import string
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, quote, unquote
from xml.sax.saxutils import escape

from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

from cli.root import RootTest

BASE64 = string.ascii_letters + string.digits + "+/=" * 5
IN_KEYS = "aZ9 ü日" + string.punctuation.replace("/", "")


class Store(BaseHTTPRequestHandler):
    """Lists its one object on a second page, and refuses its download."""

    def do_GET(self):  # noqa: N802
        self.server.requests.append((self.path, self.headers))
        token = f"<NextContinuationToken>{self.server.token}</NextContinuationToken>"
        page = f"<IsTruncated>true</IsTruncated>{token}"
        if "continuation-token=" in self.path:
            page = f"<Contents><Key>{escape(self.server.key)}</Key><Size>9</Size></Contents>"
        self.send_response(200 if "?" in self.path else 404)
        self.end_headers()
        self.wfile.write(f"<ListBucketResult>{page}</ListBucketResult>".encode())

    def log_message(self, *_):
        pass


def botocore_signature(target, headers, signer):
    """From the decoded path and query, so that their encoding is botocore's, too."""
    path, _, query = target.partition("?")
    url = f"http://{headers['Host']}{quote(unquote(path), safe='/~')}"
    signed = {name: value for name, value in headers.items() if name not in ("Accept", "Authorization")}
    request = AWSRequest("GET", url, signed, params=dict(parse_qsl(query, keep_blank_values=True)))
    request.context["timestamp"] = headers["X-Amz-Date"]
    return signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)


class Signatures(RootTest):
    def test_they_are_botocores_for_random_keys_queries_and_credentials(self):
        store = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Store))
        threading.Thread(target=store.serve_forever, daemon=True).start()
        self.addCleanup(store.shutdown)
        for seed in range(40):
            draw = random.Random(seed)
            secret, session, store.token = ("".join(draw.choices(BASE64, k=40)) for _ in range(3))
            store.key = "/".join("".join(draw.choices(IN_KEYS, k=9)) for _ in range(draw.randint(1, 3)))
            store.requests, session = [], draw.choice(["", session])
            region = draw.choice(["us-east-1", "eu-central-2", "auto"])
            variables = {"AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": secret, "AWS_SESSION_TOKEN": session}
            variables |= {"AWS_REGION": region, "AWS_ENDPOINT_URL": f"http://127.0.0.1:{store.server_port}"}
            done = self.run_here("etcd", "verify", f"s3://b/{store.key}", env=variables | {"TMPDIR": "/tmp"})
            self.assertEqual(unquote(store.requests[-1][0]), f"/b/{store.key}", done.stderr)
            signer = S3SigV4Auth(Credentials("test", secret, session), "s3", region)
            for target, headers in store.requests:
                self.assertEqual(headers.get("X-Amz-Security-Token", ""), session)
                ours = re.search("Signature=(.*)", headers["Authorization"])[1]
                self.assertEqual(ours, botocore_signature(target, headers, signer), f"seed {seed}: {target}")
