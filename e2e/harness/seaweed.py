"""SeaweedFS on loopback, as a second S3 server. It has Object Lock and virtual hosts."""

import contextlib
import hashlib
import http.client
import json
import os
import time
import unittest
import urllib.parse
from pathlib import Path

from harness.fake_aws import Request
from harness.ports import lease_port
from harness.process import Process
from harness.s3 import ACCESS_KEY, SECRET_KEY
from harness.settings import SEAWEED_PACKAGE, conda_folder
from harness.waits import NotYet

_WEED = os.path.join(conda_folder(SEAWEED_PACKAGE), "bin", "weed")

needs_seaweed = unittest.skipUnless(
    os.path.exists(_WEED), "e2e/install_valkey --seaweedfs installs SeaweedFS")


class Seaweed:
    def __init__(self, folder: str) -> None:
        # Each part also listens 10000 above its port, which the lease covers.
        self._leases = {part: lease_port() for part in ("master", "volume", "filer", "s3")}
        self.port = self._leases["s3"].port
        os.makedirs(folder)
        Path(folder, "s3.json").write_text(json.dumps({"identities": [{
            "name": "tests", "actions": ["Admin", "Read", "List", "Write"],
            "credentials": [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}]}]}))
        self.process = Process(
            [_WEED, "-logtostderr", "server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-dir=.",
             "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=64",
             "-volume.max=32", "-volume.minFreeSpace=0", "-filer.localSocket=filer.sock", "-s3",
             "-s3.config=s3.json", "-s3.domainName=localhost", "-s3.port.iceberg=0",
             "-s3.localSocket=s3.sock",
             *(f"-{part}.port={lease.port}" for part, lease in self._leases.items())],
            folder, "weed.log", {"HOME": folder})

    def call(self, method: str, path: str, headers: dict[str, str] | None = None,
             body: bytes = b"") -> http.client.HTTPMessage:
        """Sends a signed request that must succeed. Returns the reply's headers."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        headers = {**(headers or {}), "host": f"127.0.0.1:{self.port}", "x-amz-date": now,
                   "x-amz-content-sha256": hashlib.sha256(body).hexdigest()}
        scope, names = f"{now[:8]}/us-east-1/s3/aws4_request", ";".join(sorted(headers))
        signature = Request(method, urllib.parse.urlsplit(path), headers, body).signature(
            SECRET_KEY, scope, names)
        headers["authorization"] = (f"AWS4-HMAC-SHA256 Credential={ACCESS_KEY}/{scope},"
                                    f"SignedHeaders={names},Signature={signature}")
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request(method, path, body, headers)
            reply = connection.getresponse()
            if reply.status != 200:
                raise NotYet(reply.status, reply.read())
            return reply.headers

    def start(self) -> None:
        self.process.start()
        self.process.wait_ready(lambda: self.call("GET", "/"), 60, "SeaweedFS answers")

    def release(self) -> None:
        if self.process.is_running():
            self.process.kill()
        for lease in self._leases.values():
            lease.release()
