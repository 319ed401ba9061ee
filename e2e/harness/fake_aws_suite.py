"""The base class of the tests of backups against harness.fake_aws."""

import os
from unittest import mock

from harness.backups import BackupTest
from harness.fake_aws import FakeAws
from harness.node import Node
from harness.s3 import ACCESS_KEY, SECRET_KEY
from harness.shared_config import SECONDS
from harness.waits import retry_unless, wait_until


class FakeAwsTest(BackupTest):
    """A test may change os.environ, whose variables lead to `aws` with the keys of "user"."""

    def setUp(self) -> None:
        super().setUp()
        os.makedirs(self.home)
        self.target = "s3://bucket/shop"
        self.aws = self.serve()
        kept = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
        self.enterContext(mock.patch.dict(os.environ, kept, clear=True))
        os.environ.update(AWS_ENDPOINT_URL=self.aws.endpoint, AWS_ACCESS_KEY_ID=ACCESS_KEY,
                          AWS_SECRET_ACCESS_KEY=SECRET_KEY, HOME=self.home)

    def serve(self, certificate: dict[str, str] | None = None, scheme: str = "http") -> FakeAws:
        server = FakeAws(certificate, scheme)
        self.addCleanup(server.close)
        return server

    def configure(self, text: str) -> None:
        """Writes ~/.aws/config."""
        os.environ.pop("AWS_CONFIG_FILE", None)
        os.makedirs(os.path.join(self.home, ".aws"), exist_ok=True)
        self.write(".aws/config", text)

    def back_up_both_ways(self, node: Node | None = None) -> None:
        """Takes a full and a continuous backup, and reads all their objects back."""
        node = node or self.standalone()
        node.call("SET", "key", os.urandom(2 << 20))
        self.backup("now", node=node)
        self.backup("start", node=node)
        self.assertEqual(self.verify(node=node)["faults"], [])

    def await_error(self, node: Node, text: str) -> None:
        def shown() -> bool:
            error = node.info("persistence").get("backup_error", "")
            retry_unless(text in error, error)
            return True

        wait_until(shown, SECONDS, "the node shows the error", pause=0.1)
