"""Backups in stores that make demands, reply in unusual ways, or fail."""

import os
import signal
import time

from harness.backups import QUICK, BackupTest
from harness.contents import contents
from harness.disks import small_disk
from harness.fake_aws import Reply, Request, refusal
from harness.fake_aws_suite import FakeAwsTest
from harness.process import Process, run
from harness.s3 import ACCESS_KEY, SECRET_KEY
from harness.seaweed import Seaweed, needs_seaweed
from harness.shared_config import SECONDS
from harness.slot_moves import preload
from harness.suite import slotmesh_only
from tests.test_backup_full import held

SSE = "x-amz-server-side-encryption"


@slotmesh_only("backups")
class S3DemandsTest(FakeAwsTest):
    def test_object_lock_gets_an_md5(self) -> None:
        self.aws.intercept = lambda one: (
            refusal(400, "InvalidRequest") if one.method == "PUT" and not one.has_md5() else None)
        self.back_up_both_ways()

    def test_each_upload_and_nothing_else_names_the_kms_key(self) -> None:
        self.target_options = ["--s3-sse-kms-key-id", "alias/backups"]
        self.back_up_both_ways()
        sent = {(one.method == "PUT", one.headers.get(SSE),
                 one.headers.get(f"{SSE}-aws-kms-key-id")) for one in self.aws.requests}
        self.assertEqual(sent, {(True, "aws:kms", "alias/backups"), (False, None, None)})

    def test_the_bucket_in_the_host_name(self) -> None:
        host = f"localhost:{self.aws.server_port}"
        self.aws.bucket_path = ""
        self.target_options = ["--s3-endpoint", f"http://{host}", "--s3-addressing", "virtual"]
        self.back_up_both_ways()
        self.assertEqual({one.headers["host"] for one in self.aws.requests}, {f"bucket.{host}"})

    def test_an_endpoint_with_a_path(self) -> None:
        self.aws.bucket_path = "/storage/v1/bucket"
        self.target_options = ["--s3-endpoint", f"{self.aws.endpoint}/storage/v1/"]
        self.back_up_both_ways()

    def test_an_endpoint_that_lists_no_stored_object_takes_no_backup(self) -> None:
        """Such is an endpoint that names the bucket, which then appears twice in each path."""
        self.aws.intercept = lambda one: (
            refusal(404, "NoSuchKey") if "list-type" in one.url.query else None)
        node = self.standalone()
        for verb in ("now", "start"):
            self.assertIn("does not name the bucket", str(self.backup(verb, node=node, code=1)))

    def test_a_temporary_redirect(self) -> None:
        other = self.serve()
        self.aws.intercept = lambda one: (307, {"Location": other.endpoint + one.url.geturl()}, b"")
        self.back_up_both_ways()

    def test_interim_replies_and_closed_connections(self) -> None:
        self.aws.interim = b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 102 Processing\r\n\r\n"
        self.aws.hangs_up = True
        self.back_up_both_ways()

    def test_a_refusal_before_a_large_body_is_shown(self) -> None:
        self.aws.refuses_early = True
        node = self.standalone()
        node.call("SET", "key", os.urandom(2 << 20))
        self.assertIn("HTTP 413", self.backup("now", node=node, code=1)["error"])

    def test_an_error_with_the_status_200_has_stored_nothing(self) -> None:
        failures = [refusal(200, "InternalError")] * 2
        self.aws.intercept = lambda one: (
            failures.pop() if failures and one.method == "PUT" and "/full/" in one.url.path
            else None)
        node = self.standalone()
        self.backup("now", node=node)
        self.assertEqual((failures, len(self.rows("full", node))), ([], 1))
        self.assertEqual(self.verify(node=node)["faults"], [])

    def test_the_pages_of_a_listing_share_a_connection(self) -> None:
        node = self.standalone()
        self.backup("now", node=node)
        self.aws.objects.update({f"shop/full/!{number}": b"" for number in range(3500)})
        self.assertEqual(len(self.rows("full", node)), 1)
        ports = [one.client_port for one in self.aws.requests if "continuation" in one.url.query]
        self.assertEqual(ports[:3], [ports[0]] * 3)


@slotmesh_only("backups")
class FailingRepositoryTest(FakeAwsTest):
    def assert_blamed(self, output: str, cause: str) -> None:
        self.assertIn(cause, output)
        self.assertIn("Check that the repository", output)
        self.assertNotIn("node runs", output)

    def test_the_tool_outlasts_a_slowdown_at_the_end_of_a_backup(self) -> None:
        times = []

        def throttle(request: Request) -> Reply | None:
            if request.method != "PUT" or not request.url.path.endswith("manifest"):
                return None
            times.append(time.monotonic())
            return refusal(503, "SlowDown") if times[-1] - times[0] < 10 else None

        self.aws.intercept = throttle
        node = self.standalone()
        self.assertIn("SlowDown", self.tool("backup", "now", "--to", self.target, node=node))
        self.assertEqual(len(self.rows("full", node)), 1)

    def test_a_node_shows_a_slowdown_while_the_tool_retries_until_it_is_interrupted(self) -> None:
        self.aws.intercept = lambda _: refusal(503, "SlowDown")
        node = self.standalone({"backup-target": self.target})
        tool = Process([self.settings.cli_binary, "backup", "list", self.target], self.home)
        self.addCleanup(tool.stop)
        tool.start()
        self.await_error(node, "SlowDown")
        tool.wait_ready(lambda: "Retrying" in tool.log(), SECONDS, "the tool warns")
        os.kill(tool.pid, signal.SIGINT)
        self.assertEqual(tool.wait(SECONDS), 1)
        self.assert_blamed(tool.log(), "SlowDown")

    def test_a_full_or_read_only_folder(self) -> None:
        folder = os.path.join(self.home, "disk")
        node = self.standalone()
        node.call("SET", "key", os.urandom(2 << 20))
        words = ("backup", "now", "--to", folder)
        with small_disk(folder, 1 << 20):
            self.assert_blamed(self.tool(*words, node=node, code=1), "No space left")
            run(["mount", "-o", "remount,ro", folder])
            self.assert_blamed(self.tool(*words, node=node, code=1), "Read-only")


@slotmesh_only("backups")
@needs_seaweed
class SeaweedTest(BackupTest):
    def test_a_cluster_is_restored_from_a_locked_and_encrypted_bucket(self) -> None:
        server = Seaweed(os.path.join(self.home, "weed"))
        self.addCleanup(server.release)
        server.start()
        server.call("PUT", "/bucket", {"x-amz-bucket-object-lock-enabled": "true"})
        server.call("PUT", "/bucket?object-lock=", body=(
            b"<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>"
            b"<DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention>"
            b"</Rule></ObjectLockConfiguration>"))
        keys = f"aws_access_key_id={ACCESS_KEY}\naws_secret_access_key={SECRET_KEY}"
        self.target = "s3://bucket/a b&ü+1"
        self.target_options = ["--s3-endpoint", f"http://localhost:{server.port}",
                               "--s3-credentials-file", self.write("keys", keys),
                               "--s3-sse", "AES256", "--s3-proxy", "none"]
        nodes = self.form(2, options={**QUICK, "backup-upload-interval": 1000})
        self.backup("now")
        self.backup("start", "--s3-addressing", "virtual")
        preload(self.cluster, per_slot=1)
        self.checkpoint()
        self.json("backup", "stop")
        alone = self.standalone()
        self.restore(alone, "--s3-addressing", "virtual")
        self.assertEqual(contents(alone), held(nodes))
        self.assertEqual(self.verify()["faults"], [])
        stored = server.call("HEAD", "/bucket/a%20b%26%C3%BC%2B1/repository")
        self.assertEqual((stored[SSE], stored["x-amz-object-lock-mode"]), ("AES256", "COMPLIANCE"))
