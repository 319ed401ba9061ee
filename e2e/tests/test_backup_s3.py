"""Backups in an S3 bucket."""

import os
from pathlib import Path

from harness.backups import QUICK, BackupTest
from harness.contents import contents
from harness.s3 import ACCESS_KEY, SECRET_KEY, S3Server, needs_rclone
from harness.slot_moves import preload
from harness.suite import slotmesh_only
from harness.tls import DAY, issue_certificate
from tests.test_backup_full import held


@slotmesh_only("backups")
@needs_rclone
class S3BackupTest(BackupTest):
    def serve(self, tls=None, secret=SECRET_KEY):
        server = S3Server(os.path.join(self.home, "s3"), tls)
        self.addCleanup(server.release)
        server.start()
        self.target = "s3://bucket/a prefix/ü+1"
        self.target_options = ["--s3-endpoint", server.endpoint, "--s3-credentials-file",
                               self.credentials(secret)]
        return server

    def credentials(self, secret):
        return self.write("credentials", f"[default]\r\naws_access_key_id = {ACCESS_KEY}\r\n"
                                         f"aws_secret_access_key = {secret}\r\n")

    def test_a_cluster_records_through_an_outage_and_no_file_has_the_credentials(self):
        server = self.serve()
        self.target_options += ["--key-file", self.write("key", "k" * 64)]
        nodes = self.form(2, options=QUICK)
        self.backup("start")
        server.process.kill()
        preload(self.cluster, per_slot=1)
        self.await_findings({"backup-behind"})
        server.start()
        self.await_findings(set())
        self.checkpoint()
        alone = self.standalone()
        self.restore(alone)
        self.assertEqual(contents(alone), held(nodes))
        self.assertEqual((self.rows("gap"), self.verify()["faults"]), ([], []))
        self.json("backup", "stop")
        for folder in (server.bucket_folder, *(node.folder for node in nodes)):
            for file in filter(Path.is_file, Path(folder).rglob("*")):
                self.assertNotIn(SECRET_KEY.encode(), file.read_bytes(), file)

    def test_a_full_backup_over_https_is_listed_on_a_later_page(self):
        os.makedirs(self.home)
        tls = issue_certificate(os.path.join(self.home, "s3"), DAY)
        server = self.serve(tls)
        node, alone = self.standalone(), self.standalone()
        node.call("SET", "large", os.urandom(9 << 20))
        self.assertIn("certificate", self.tool("backup", "now", "--to", self.target,
                                               *self.target_options, node=node, code=None))
        self.target_options += ["--s3-ca-file", tls["tls-cert-file"]]
        full = Path(server.bucket_folder, self.target.split("/", 3)[3], "full")
        full.mkdir(parents=True)
        for number in range(1100):
            (full / f"!{number}").write_text("not ours")
        server.process.kill()
        server.start()
        self.backup("now", node=node)
        self.restore(alone)
        self.assertEqual(contents(alone), contents(node))

    def test_errors_of_the_store_name_their_cause(self):
        self.serve(secret="wrong")
        node = self.standalone()
        words = ("backup", "now", *self.target_options, "--to")
        self.assertIn("SignatureDoesNotMatch", self.tool(*words, self.target, node=node, code=None))
        self.credentials(SECRET_KEY)
        self.assertIn("NoSuchBucket", self.tool(*words, "s3://absent/x", node=node, code=None))
        self.assertIn("has no backup", self.tool("backup", "list", self.target,
                                                 *self.target_options, node=node, code=None))
