"""rclone's S3 server on loopback, which checks signatures. e2e/install_valkey installs it."""

import os
import socket
import unittest

from harness.ports import lease_port
from harness.process import Process
from harness.settings import RCLONE_PACKAGE, conda_folder

_RCLONE = os.path.join(conda_folder(RCLONE_PACKAGE), "bin", "rclone")
ACCESS_KEY = "AKIAOFTHETESTS"
SECRET_KEY = "the/secret+of-the-tests"

needs_rclone = unittest.skipUnless(os.path.exists(_RCLONE), "e2e/install_valkey installs rclone")


class S3Server:
    """Has the bucket "bucket", whose objects are the files in `bucket_folder`."""

    def __init__(self, folder: str, tls: dict[str, str] | None = None) -> None:
        """`tls` has a node's directives for a certificate."""
        self._lease = lease_port()
        self.endpoint = f"{'https' if tls else 'http'}://127.0.0.1:{self._lease.port}"
        self.bucket_folder = os.path.join(folder, "store", "bucket")
        os.makedirs(self.bucket_folder)
        command = [_RCLONE, "serve", "s3", os.path.dirname(self.bucket_folder), "--config", "",
                   "--addr", f"127.0.0.1:{self._lease.port}",
                   "--auth-key", f"{ACCESS_KEY},{SECRET_KEY}"]
        if tls:
            command += ["--cert", tls["tls-cert-file"], "--key", tls["tls-key-file"]]
        self.process = Process(command, folder, "rclone.log")

    def _listens(self) -> bool:
        socket.create_connection(("127.0.0.1", self._lease.port), 1).close()
        return True

    def start(self) -> None:
        self.process.start()
        self.process.wait_ready(self._listens, 30, "rclone listens")

    def release(self) -> None:
        if self.process.is_running():
            self.process.kill()
        self._lease.release()
