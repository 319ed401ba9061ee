"""slotmesh import from a server whose DUMP payloads are newer than any that slotmesh knows."""

import dataclasses
import os

from harness.node import Node
from harness.rewriting_proxy import RewritingProxy
from harness.settings import REDIS_PACKAGE, conda_folder
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until
from harness.watched import ToolProcess

# Replaces DUMP. The payload gets RDB version 16, the form ARGV[1] unless that is empty, and a
# checksum of 0, which stands for none from version 15 on.
NEWER_DUMP = r"""
local payload = redis.call('DUMP', KEYS[1])
if not payload then return false end
local form = ARGV[1] == '' and payload:sub(1, 1) or ARGV[1]
return form .. payload:sub(2, -11) .. '\16' .. string.rep('\0', 9)
"""
UNKNOWN_FORM = b"\x63"


def values_of(node: Node) -> dict[str, object]:
    with node.connect() as connection:
        call = connection.call
        fields = call("HGETALL", "hash")
        stream = call("XINFO", "STREAM", "stream")
        return {
            "keys": sorted(call("KEYS", "*")),
            "string": (call("GET", "string"), call("PTTL", "string") > 0, call("PTTL", "list")),
            "list": call("LRANGE", "list", 0, -1),
            "set": sorted(call("SMEMBERS", "set")),
            "zset": call("ZRANGE", "zset", 0, -1, "WITHSCORES"),
            "hash": dict(zip(fields[::2], fields[1::2], strict=True)),
            "expiries": call("HPEXPIRETIME", "hash", "FIELDS", 2, "field 1", "field 2"),
            "entries": call("XRANGE", "stream", "-", "+"),
            "counters": [stream[stream.index(name) + 1] for name in
                         (b"last-generated-id", b"max-deleted-entry-id", b"entries-added")],
            "groups": call("XINFO", "GROUPS", "stream"),
            "pending": [(entry, owner, idle // 1_000_000, deliveries) for entry, owner, idle,
                        deliveries in call("XPENDING", "stream", "group", "-", "+", 5000)],
        }


@slotmesh_only("it is our command")
class ImportNewerTest(E2eTest):
    def setUp(self):
        program = os.path.join(conda_folder(REDIS_PACKAGE), "bin", "redis-server")
        if not os.path.exists(program):
            self.skipTest("Redis 8 is not installed (e2e/install_valkey)")
        redis = dataclasses.replace(self.settings, kind="redis", redis_binary=program)
        folder = self.path(self._testMethodName)
        self.source = Node(redis, folder, cluster=False)
        self.target = Node(self.settings, folder, cluster=False)
        for node in (self.source, self.target):
            self.addCleanup(node.release)
            node.start()
        commands = [("SET", "string", "value", "EX", 1000)]
        for i in range(1, 1201):  # More than one page of each.
            commands += [("RPUSH", "list", i), ("SADD", "set", f"member {i}"),
                         ("ZADD", "zset", i / 7, i), ("HSET", "hash", f"field {i}", i),
                         ("XADD", "stream", f"{i}-1", "field", i)]
        commands += [
            ("ZADD", "zset", "-inf", "lowest"),
            ("HEXPIRE", "hash", 1000, "FIELDS", 1, "field 1"),
            ("XGROUP", "CREATE", "stream", "group", 0),
            ("XGROUP", "CREATECONSUMER", "stream", "group", "idle"),
            ("XREADGROUP", "GROUP", "group", "reader", "COUNT", 1100, "STREAMS", "stream", ">"),
            ("XCLAIM", "stream", "group", "other", 0, "2-1", "IDLE", 5_500_000, "RETRYCOUNT", 7),
            ("XNACK", "stream", "group", "FAIL", "IDS", 1, "3-1"),
            ("XDEL", "stream", "1200-1"),
            ("XGROUP", "CREATE", "empty stream", "group", "$", "MKSTREAM"),
        ]
        with self.source.connect() as connection:
            connection.pipeline(commands)

    def import_once(self, form: bytes) -> tuple[int, str]:
        proxy = RewritingProxy(self.source, lambda words: (
            ["EVAL", NEWER_DUMP, 1, words[-1], form] if words[0] == b"DUMP" else words))
        self.addCleanup(proxy.close)
        words = ["import", proxy.address, "--node", self.target.address, "--verify"]
        tool = ToolProcess([self.settings.cli_binary, *words, "--once"],
                           os.path.dirname(self.target.folder))
        tool.start()
        self.addCleanup(tool.stop)
        wait_until(lambda: not tool.is_running(), 60, "the import ends")
        return tool.exit_code(), tool.log()

    def test_known_forms_of_a_newer_version_are_restored(self):
        self.source.call("ARSET", "array", 5, "element")
        code, says = self.import_once(b"")
        self.assertEqual(code, 0, says)
        self.assertNotIn("ordinary commands", says)
        self.assertEqual(values_of(self.target), values_of(self.source))

    def test_unknown_forms_are_read_with_ordinary_commands(self):
        code, says = self.import_once(UNKNOWN_FORM)
        self.assertEqual(code, 0, says)
        self.assertIn("7 values have a newer encoding", says)
        self.assertEqual(values_of(self.target), values_of(self.source))

    def test_the_error_names_a_key_that_cannot_be_read_either_way(self):
        self.source.call("ARSET", "odd one", 5, "element")
        code, says = self.import_once(UNKNOWN_FORM)
        self.assertEqual(code, 1, says)
        self.assertIn('"odd one": it cannot load a value of the type array', says)
