"""slotmesh import of an RDB file, and into a single port whose shard has lost its replica."""

import dataclasses
import json
import os
import pathlib

from harness.contents import contents
from harness.node import Node
from harness.process import attempt
from harness.single_port import SinglePortTest
from harness.waits import wait_until
from tests.test_rdb import fill

DEBUG = {"enable-debug-command": "yes", "cluster-databases": 16}
YEAR_2100_MS = 4_102_444_800_123
# The end of a file whose writer computed no checksum.
END = b"\xff" + bytes(8)


def rdb(*records: bytes) -> bytes:
    return b"REDIS0010" + b"".join(records) + END


def select(number: int) -> bytes:
    return b"\xfe" + bytes([number])


def string(key: bytes) -> bytes:
    return b"\x00" + bytes([len(key)]) + key + b"\x01v"


class FileCase(SinglePortTest):
    def setUp(self):
        self.node = self.cluster.nodes[0]
        self.single_port = f"{self.node.host}:{self.node.single_port}"

    def write(self, data: bytes) -> str:
        path = self.path("made.rdb")
        pathlib.Path(path).write_bytes(data)
        return path

    def import_file(self, path, *options, to=None):
        return attempt(self.settings.cli_binary, "import", path, "--node", to or self.single_port,
                       *options)


class ImportFileTest(FileCase):
    options = DEBUG

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        redis = dataclasses.replace(cls.settings, kind="redis")
        cls.old = Node(redis, cls.folder, {"enable-debug-command": "yes"}, cluster=False)
        cls.addClassCleanup(cls.old.release)
        cls.old.start()
        with cls.old.connect() as connection:
            fill(connection)
            connection.call("SET", "dated", "1", "PXAT", YEAR_2100_MS)
            connection.call("SAVE")
        cls.file = pathlib.Path(cls.old.folder, "dump.rdb")

    def setUp(self):
        super().setUp()
        self.node.call_single("FLUSHALL")

    def test_each_database_keeps_its_number_on_the_single_port(self):
        before = self.file.read_bytes()
        code, says = self.import_file(self.file)
        self.assertEqual(code, 0, says)
        self.assertEqual(self.file.read_bytes(), before)
        new = self.connect(self.cluster.nodes[-1])
        self.assertEqual(sorted(new.call("KEYS", "*")), sorted(self.old.call("KEYS", "*")))
        for question in (("LRANGE", "list:1", 0, -1), ("XRANGE", "stream:0", "-", "+"),
                         ("XPENDING", "stream:0", "group"), ("PEXPIRETIME", "dated"),
                         ("PEXPIRETIME", "number:7")):
            self.assertEqual(new.call(*question), self.old.call(*question), question)
        self.assertEqual(len(new.call("FUNCTION", "LIST")), 1)
        self.assertEqual(self.node.call_single("KEYS", "*", database=9), [b"elsewhere"])

    def test_the_ordinary_port_spreads_the_keys_over_the_hash_slots(self):
        code, says = self.import_file(self.file, to=self.node.address)
        self.assertEqual(code, 0, says)
        held = {}
        for node in self.cluster.nodes:
            held.update(contents(node))
        self.assertEqual(held, contents(self.old))

    def test_expired_keys_are_left_out_and_counted(self):
        expired = b"\xfc" + (1000).to_bytes(8, "little") + string(b"old")
        code, says = self.import_file(self.write(rdb(expired, string(b"new"))), "-o", "json")
        self.assertEqual((code, json.loads(says)), (0, {"copied": 1, "expired": 1}))
        self.assertEqual(self.node.call_single("KEYS", "*"), [b"new"])

    def test_keys_in_any_database_of_the_file_need_replace(self):
        self.node.call_single("SET", "key", "old", database=3)
        path = self.write(rdb(select(3), string(b"key")))
        code, says = self.import_file(path)
        self.assertEqual(code, 1, says)
        self.assertIn("the cluster has 1 key already", says)
        self.assertEqual(self.import_file(path, "--replace")[0], 0)
        self.assertEqual(self.node.call_single("GET", "key", database=3), b"v")

    def test_a_bad_file_changes_nothing_and_the_error_names_the_cause(self):
        whole = self.file.read_bytes()
        of_module = b"\x07\x03doc\x81" + bytes(range(1, 9)) + b"\x00"
        for data, cause in (
            (whole[:-100], "is truncated or damaged"),
            (whole[:-1] + bytes([whole[-1] ^ 1]), "CRC error"),
            (whole + b"*1\r\n$4\r\nPING\r\n", "14 bytes behind its RDB data"),
            (b"", "is not an RDB file"),
            (b"port 6379\nsave 60 1\n", "is not an RDB file"),
            (b"REDIS0079" + END, "RDB format version 79"),
            (rdb(string(b"key"), of_module), '"doc": a value of a module'),
            (rdb(string(b"key"), select(40), string(b"key")), "has no database 40"),
        ):
            with self.subTest(cause):
                code, says = self.import_file(self.write(data))
                self.assertEqual(code, 1, says)
                self.assertIn(cause, says)
                self.assertEqual(self.node.call_single("DBSIZE"), 0)
        for path, cause in ((os.path.join(self.folder, "absent.rdb"), "No such file"),
                            (self.folder, "is not a regular file")):
            code, says = self.import_file(path)
            self.assertEqual(code, 2, says)
            self.assertIn(cause, says)


class ImportWithoutReplicaTest(FileCase):
    primaries = 2
    replicas = 1

    def test_the_import_outwaits_the_hold_of_synced_writes(self):
        self.cluster.create_database(0, self.node)
        self.node.call("CONFIG", "SET", "write-safety", "synced")
        self.cluster.await_replica(self.node).kill()
        wait_until(lambda: self.node.info("replication").get("in_sync_copies") == "1", 60,
                   "the replica has left the in-sync set")
        # The node holds a synced write for two node timeouts, which is longer than this.
        timeout = int(self.node.options["cluster-node-timeout"]) / 1000 * 1.5
        path = self.write(rdb(string(b"key")))
        code, says = self.import_file(path, "--timeout", timeout)
        self.assertEqual(code, 0, says)
        self.assertEqual(self.node.call_single("GET", "key"), b"v")

        self.node.call("CONFIG", "SET", "min-replicas-to-write", 1)
        code, says = self.import_file(path, "--replace", "--timeout", timeout)
        self.assertEqual(code, 1, says)
        self.assertIn("database 0 has too few replicas", says)
