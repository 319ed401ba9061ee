"""S3, STS, a container's agent and a proxy in one server on loopback, whose replies tests bend.

It checks signatures, session tokens and their expiry. It has the bucket "bucket", and never opens
a connection itself. As a proxy, it answers in place of the server that a request names.
"""

import base64
import dataclasses
import hashlib
import hmac
import http.server
import json
import math
import re
import secrets
import ssl
import sys
import threading
import time
import urllib.parse
from collections.abc import Callable
from xml.sax.saxutils import escape

from harness.s3 import ACCESS_KEY, SECRET_KEY

Reply = tuple[int, dict[str, str], bytes]
WEB_TOKEN = "web+token/of=the-tests"
_PAGE_KEYS = 1000


def refusal(status: int, code: str, message: str = "") -> Reply:
    return status, {}, f"<Error><Code>{code}</Code><Message>{message}</Message></Error>".encode()


def _elements(fields: dict[str, str]) -> str:
    return "".join(f"<{name}>{escape(value)}</{name}>" for name, value in fields.items())


@dataclasses.dataclass
class Identity:
    name: str
    secret: str
    token: str | None = None
    expiry: float = math.inf


@dataclasses.dataclass
class Request:
    method: str
    url: urllib.parse.SplitResult
    headers: dict[str, str]
    body: bytes
    client_port: int = 0
    proxied: bool = False
    signer: str = ""  # The identity's name, if the signature is valid.
    region: str = ""

    def signature(self, secret: str, scope: str, names: str) -> str:
        lines = "".join(f"{name}:{self.headers[name]}\n" for name in names.split(";"))
        query = "&".join(sorted(self.url.query.split("&")))
        canonical = "\n".join([self.method, self.url.path, query, lines, names,
                               hashlib.sha256(self.body).hexdigest()])
        text = "\n".join(["AWS4-HMAC-SHA256", self.headers["x-amz-date"], scope,
                          hashlib.sha256(canonical.encode()).hexdigest()])
        key = f"AWS4{secret}".encode()
        for part in (*scope.split("/"), text):
            key = hmac.digest(key, part.encode(), "sha256")
        return key.hex()

    def has_md5(self) -> bool:
        return self.headers.get("content-md5") == base64.b64encode(
            hashlib.md5(self.body).digest()).decode()


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "FakeAws"
    tunnelled = False

    def start_tls(self) -> None:
        self.request = self.server.tls.wrap_socket(self.request, server_side=True)
        self.setup()

    def handle(self) -> None:
        if self.server.endpoint.startswith("https"):
            self.start_tls()
        super().handle()

    def handle_expect_100(self) -> bool:
        if self.server.refuses_early:
            self.wfile.write(b"HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
            self.close_connection = True
        return not self.server.refuses_early and super().handle_expect_100()

    def tunnel(self) -> None:
        self.wfile.write(b"HTTP/1.1 200 Connected\r\n\r\n")
        self.tunnelled = True
        self.start_tls()

    def answer(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        status, headers, body = self.server.answer(Request(
            self.command, url, {name.lower(): value for name, value in self.headers.items()},
            self.rfile.read(int(self.headers.get("content-length", 0))), self.client_address[1],
            proxied=self.tunnelled or bool(url.netloc)))
        self.wfile.write(self.server.interim)
        self.send_response_only(status)
        for name, value in {**headers, "Content-Length": str(len(body))}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)
        self.close_connection = self.server.hangs_up

    do_GET = do_PUT = do_POST = do_DELETE = answer
    do_CONNECT = tunnel


class FakeAws(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, certificate: dict[str, str] | None = None, scheme: str = "http") -> None:
        """`certificate` has a node's directives. It serves https, and a proxy's tunnels."""
        super().__init__(("127.0.0.1", 0), _Handler)
        self.endpoint = f"{scheme}://127.0.0.1:{self.server_port}"
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        if certificate:
            self.tls.load_cert_chain(certificate["tls-cert-file"], certificate["tls-key-file"])
        self.identities = {ACCESS_KEY: Identity("user", SECRET_KEY)}
        self.objects: dict[str, bytes] = {}
        self.requests: list[Request] = []  # Those for S3.
        self.sts_forms: list[dict[str, str]] = []
        # Tests change the following.
        self.intercept: Callable[[Request], Reply | None] = lambda _: None  # Only for S3.
        self.bucket_path = "/bucket"
        self.interim = b""  # Precedes each reply.
        self.hangs_up = False  # After each reply, without announcing it.
        self.refuses_early = False  # Refuses each body that waits for a 100.
        self.web_token = WEB_TOKEN
        self.lifetime = 3600.0
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def handle_error(self, request: object, client_address: object) -> None:
        if not isinstance(sys.exception(), OSError):  # Clients may hang up.
            sys.excepthook(*sys.exc_info())

    def issue(self, name: str, token_field: str = "SessionToken") -> dict[str, str]:
        key, secret, token = (secrets.token_hex(10) for _ in range(3))
        expiry = time.time() + self.lifetime
        self.identities[key] = Identity(name, secret, token, expiry)
        return {"AccessKeyId": key, "SecretAccessKey": secret, token_field: token,
                "Expiration": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(expiry))}

    def answer(self, request: Request) -> Reply:
        if request.url.path == "/agent":
            if request.headers.get("authorization") != self.web_token:
                return 401, {}, b""
            return 200, {}, json.dumps(self.issue("container", "Token")).encode()
        if request.method == "POST":
            return self._sts(request)
        refused = self._authenticate(request, "s3")
        self.requests.append(request)
        return refused or self.intercept(request) or self._s3(request)

    def _authenticate(self, request: Request, service: str) -> Reply | None:
        match = re.fullmatch(
            rf"AWS4-HMAC-SHA256 Credential=(\w+)/(\d+/([^/]+)/{service}/aws4_request),"
            r"SignedHeaders=(.*),Signature=(\w+)", request.headers.get("authorization", ""))
        if not match or match[1] not in self.identities:
            return refusal(403, "InvalidAccessKeyId")
        key, scope, request.region, names, signature = match.groups()
        identity = self.identities[key]
        unsigned = set(request.headers) - set(names.split(";"))
        if (signature != request.signature(identity.secret, scope, names)
                or any(name.startswith(("x-amz-", "host")) for name in unsigned)):
            return refusal(403, "SignatureDoesNotMatch")
        if request.headers.get("x-amz-security-token") != identity.token:
            return refusal(400, "InvalidToken")
        if time.time() > identity.expiry:
            return refusal(400, "ExpiredToken")
        request.signer = identity.name
        return None

    def _sts(self, request: Request) -> Reply:
        """The new identity's name shows its origin, as in "user>role"."""
        form = dict(urllib.parse.parse_qsl(request.body.decode()))
        self.sts_forms.append(form)
        action = form["Action"]
        if form["Version"] != "2011-06-15" or "RoleSessionName" not in form:
            return refusal(400, "ValidationError")
        if action == "AssumeRoleWithWebIdentity":
            if form["WebIdentityToken"] != self.web_token:
                return refusal(400, "InvalidIdentityToken", form["WebIdentityToken"])
        elif refused := self._authenticate(request, "sts"):
            return refused
        keys = _elements(self.issue(f"{request.signer or 'web'}>{form['RoleArn']}"))
        return 200, {}, (f"<{action}Response>\n<{action}Result><Credentials>{keys}</Credentials>"
                         f"</{action}Result></{action}Response>").encode()

    def _s3(self, request: Request) -> Reply:
        path = urllib.parse.unquote(request.url.path)
        if not path.startswith(self.bucket_path):
            return refusal(404, "NoSuchBucket")
        key = path[len(self.bucket_path) + 1:]
        if not key:
            return self._list(dict(urllib.parse.parse_qsl(request.url.query)))
        if request.method == "PUT":
            self.objects[key] = request.body
            return 200, {}, b""
        if request.method == "DELETE":
            self.objects.pop(key, None)
            return 204, {}, b""
        content = self.objects.get(key)
        return refusal(404, "NoSuchKey") if content is None else (200, {}, content)

    def _list(self, query: dict[str, str]) -> Reply:
        prefix = query.get("prefix", "")
        names = sorted({prefix + "".join(key[len(prefix):].partition("/")[:2])
                        for key in list(self.objects) if key.startswith(prefix)})
        names = [name for name in names if name > query.get("continuation-token", "")]
        page = names[:_PAGE_KEYS]
        xml = "".join(f"<CommonPrefixes>{_elements({'Prefix': name})}</CommonPrefixes>"
                      if name.endswith("/") else f"<Contents>{_elements({'Key': name})}</Contents>"
                      for name in page)
        if page != names:
            xml += _elements({"IsTruncated": "true", "NextContinuationToken": page[-1]})
        return 200, {}, f"<ListBucketResult>{xml}</ListBucketResult>".encode()
