"""Restores and imports of values that exceed one request, or the tool's memory."""

import os
import random
from pathlib import Path
from typing import Any

from harness.backups import QUICK, BackupTest
from harness.contents import contents
from harness.modules import module
from harness.node import Node
from harness.process import run
from harness.settings import rounds
from harness.single_port import Options
from harness.suite import sanitized, slotmesh_only
from harness.valkey import as_valkey, needs_valkey

MB = 1 << 20
LOW_LIMIT: Options = {"proto-max-bulk-len": "1mb"}
YEAR_2100_MS = 4_102_444_800_000


def elements(count: int = 1200, size: int = 4000) -> list[bytes]:
    """By default, they exceed what the tool loads from a backup."""
    chance = random.Random(62)
    return [chance.randbytes(size) for _ in range(count)]


def fill_collections(node: Node) -> None:
    with node.connect() as client:
        for number, text in enumerate(elements(), 1):
            client.pipeline([("RPUSH", "list", text, number), ("SADD", "a}set", text, number),
                             ("ZADD", "zset", number / 7, text), ("HSET", "hash", number, text),
                             ("XADD", "stream", number, "text", text, number, "")])
        client.call("ZADD", "zset", "-inf", "least")
        client.call("PEXPIREAT", "list", YEAR_2100_MS)
        client.call("HPEXPIREAT", "hash", YEAR_2100_MS, "FIELDS", 2, 1, 900)
        for group, count in (("first", 20), ("second", 4)):
            client.call("XGROUP", "CREATE", "stream", group, 0)
            client.call("XREADGROUP", "GROUP", group, "ann", "COUNT", count,
                        "STREAMS", "stream", ">")
        client.call("XGROUP", "CREATECONSUMER", "stream", "first", "idle")
        client.call("XCLAIM", "stream", "first", "bob", 0, 9)
        client.call("XTRIM", "stream", "MINID", 3)  # These two remove pending entries.
        client.call("XDEL", "stream", 7, 1200)


def details(node: Node) -> list[Any]:
    """What fill_collections has written beyond the elements, in a form that all servers share."""
    with node.connect(protocol=3) as client:
        stream = client.call("XINFO", "STREAM", "stream", "FULL", "COUNT", 50)
        return [client.call("HPEXPIRETIME", "hash", "FIELDS", 3, 1, 2, 900),
                [stream[name] for name in (b"length", b"last-generated-id", b"entries-added",
                                           b"max-deleted-entry-id")],
                [(group[b"name"], group[b"last-delivered-id"], group[b"entries-read"],
                  group[b"pending"], [one[b"name"] for one in group[b"consumers"]])
                 for group in stream[b"groups"]]]


@slotmesh_only("backups")
class LargeValueTest(BackupTest):
    def assert_same(self, node: Node, source: Node) -> None:
        got, wanted = contents(node), contents(source)
        self.assertEqual([key for key in {*got, *wanted} if got.get(key) != wanted.get(key)], [])

    def test_each_type_returns_from_a_backup_a_file_and_a_server(self) -> None:
        loaded: Options = {**QUICK, "loadmodule": module("values")}
        source = self.standalone(loaded)
        fill_collections(source)
        text = b"".join(elements())
        source.call("MSET", "string", text, "shorter", text[:2 * MB], "zeros", bytes(5 * MB))
        source.call("HSET", "one field", "field", text)
        source.call("values.set", "module", 5, text)
        source.call("ARSET", "array", 1000, *elements())
        source.call("ARSEEK", "array", 77)
        for number, attribute in enumerate(elements(30, 80_000)):
            source.call("VADD", "vectors", "VALUES", 2, number, 1, number,
                        "SETATTR", f'{{"a":"{attribute.hex()}"}}')
        self.backup("now", node=source)
        primary, replica = self.form(2, 1, {**loaded, **LOW_LIMIT})
        replica.await_link()
        files = os.path.join(self.home, "files")
        self.restore(primary, "--to-rdb", files)
        for words in (("restore", self.target, "--without-config"), ("restore", files),
                      ("import", source.address, "--once")):
            with self.subTest(words):
                primary.call("FLUSHALL")
                self.tool(*words, node=primary)
                self.assert_same(primary, source)
                self.assertEqual(details(primary), details(source))
                self.assertAlmostEqual(primary.call("PEXPIRETIME", "list"), YEAR_2100_MS,
                                       delta=60_000 if words[0] == "import" else 0)
        with primary.connect() as client:
            client.call("DEL", "zeros")
            client.call("WAIT", 1, 0)
        self.assertEqual(replica.call("DEBUG", "DIGEST"), primary.call("DEBUG", "DIGEST"))
        self.restore(primary, "--match", "hash", "--replace", "--expiries", "shift")
        shifted, lasting, _ = details(primary)[0]
        self.assertEqual((shifted > YEAR_2100_MS, lasting), (True, -1))
        self.assertEqual(self.verify("--deep", "--module", module("values"))["faults"], [])

    def test_whole_databases_take_large_values_through_each_port(self) -> None:
        source = self.standalone()
        source.call("RPUSH", "list", *elements())
        source.call("SET", "string", b"".join(elements()))
        nodes = self.form(2, options={**QUICK, **LOW_LIMIT})

        def check_and_flush() -> None:
            self.assertTrue(nodes[0].call_single("LRANGE", "list", 0, -1) == elements())
            self.assertTrue(nodes[0].call_single("GET", "string") == b"".join(elements()))
            self.assertEqual(nodes[0].call_single("DBSIZE"), 2)
            nodes[0].call_single("FLUSHDB")

        for node in nodes:
            self.tool("import", source.address, "--once",
                      "--node", f"{node.host}:{node.single_port}")
            self.backup("now")
            check_and_flush()
        self.restore(nodes[0])
        check_and_flush()

    @needs_valkey
    def test_valkey_takes_collections_and_refuses_a_long_string_before_any_write(self) -> None:
        source = self.standalone()
        fill_collections(source)
        limits = {**LOW_LIMIT, "client-query-buffer-limit": "1mb", "enable-debug-command": "yes"}
        valkey = Node(as_valkey(self.settings), self.home, limits, cluster=False)
        self.addCleanup(valkey.release)
        valkey.start()
        self.tool("import", source.address, "--once", node=valkey)
        self.assertEqual(details(valkey), details(source))
        for node in (source, valkey):  # Their digests of a field's deadline differ.
            node.call("HPERSIST", "hash", "FIELDS", 2, 1, 900)
        self.assert_same(valkey, source)
        valkey.call("FLUSHALL")
        valkey.call("CONFIG", "SET", "client-query-buffer-limit", "1gb")
        source.call("SET", "string", b"".join(elements()))
        source.call("SAVE")
        self.backup("now", node=source)
        for words in (("restore", self.target, "--dry-run"), ("restore", self.target),
                      ("import", f"{source.folder}/dump.rdb")):
            self.assertRegex(self.json(*words, node=valkey, code=1)["error"],
                             f'"string".* proto-max-bulk-len allows {MB}')
            self.assertEqual(valkey.call("DBSIZE"), 0)

    def test_the_tools_memory_does_not_grow_with_a_value(self) -> None:
        source, destination = self.standalone({"rdbcompression": "no"}), self.standalone()
        texts = elements(16, MB // 16)
        with source.connect() as client:
            for megabyte in range(rounds(110, 550)):
                client.pipeline([("HSET", "hash", f"{megabyte} {number}", text)
                                 for number, text in enumerate(texts)])
        source.call("HPEXPIREAT", "hash", YEAR_2100_MS, "FIELDS", 1, "0 0")
        self.backup("now", node=source)
        peak, files = Path(self.home, "peak"), Path(self.home, "files")
        # ASan's quarantine would count memory that the tool has freed.
        measure = ("env", "ASAN_OPTIONS=quarantine_size_mb=0", "time", "-f", "%M", "-o", peak)
        # The tables of the sanitizers occupy more than the limit, even in an idle tool.
        run([*measure, self.settings.cli_binary, "--version"])
        tables = int(peak.read_text()) if sanitized() else 0
        for words in (("--dry-run",), ("--to-rdb", files), (), ("--replace",)):
            run([*measure, self.settings.cli_binary, "restore", self.target,
                 "--node", destination.address, "--without-config", *words], 600)
            self.assertLess(int(peak.read_text()) - tables, 100_000, words)
            if not words:  # The last run can only send one RESTORE.
                self.assert_same(destination, source)
                destination.call("HDEL", "hash", "1 1")
                destination.call("ACL", "SETUSER", "default", "-multi")
                destination.call("CONFIG", "SET", "proto-max-bulk-len", "1gb")
        self.assert_same(destination, source)

    def test_the_log_needs_no_room_in_the_work_folder(self) -> None:
        source, destination = self.standalone(), self.standalone()
        self.backup("start", node=source)
        writes = [words for text in elements(600) for words in (("SET", "a", text), ("INCR", "n"))]
        with source.connect() as client:
            client.pipeline([*writes, ("MULTI",), *writes, ("EXEC",), *writes])
            client.pipeline([("SET", "zeros", bytes(3 * MB)), ("DEL", "zeros")])
        self.checkpoint(source)
        run(["prlimit", f"--fsize={MB}", self.settings.cli_binary, "restore", self.target,
             "--node", destination.address, "--server-binary", self.settings.node_binary])
        self.assert_same(destination, source)

    def test_join_checks_its_keys_and_its_payload(self) -> None:
        node = self.standalone({"appendonly": "yes", "propagation-error-behavior": "panic"})
        node.call("SET", "string", "value")
        payload = node.call("DUMP", "string")
        node.call("RPUSH", "good", payload[:3], payload[3:])
        node.call("RPUSH", "bad", payload[2:])
        with node.connect() as client:
            for pieces, key, reply in (("none", "new", "no such key"), ("bad", "new", "checksum"),
                                       ("string", "new", "WRONGTYPE"), ("good", "good", "BUSYKEY"),
                                       ("good", "new", "OK")):
                self.assertIn(reply, str(client.try_call("SERVERBACKUP", "JOIN", pieces, key)))
        node.stop()
        node.start()
        self.assertEqual((node.call("DBSIZE"), node.call("GET", "new")), (2, b"value"))
