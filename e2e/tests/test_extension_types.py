"""JSON documents, sketches and time series take part in all that the server does with keys."""

import json
import os

from harness.backups import QUICK, BackupTest
from harness.copies import writing
from harness.resp import RespError
from harness.shared_config import SECONDS
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import wait_until

# By type: the command that creates a key, and one that changes it with a number as its last word.
TYPES = {
    "ReJSON-RL": ("JSON.SET $ []", "JSON.ARRAPPEND $"),
    "MBbloom--": ("BF.RESERVE 0.001 20", "BF.ADD"),
    "MBbloomCF": ("CF.RESERVE 2000", "CF.ADD"),
    "CMSk-TYPE": ("CMS.INITBYDIM 50 3", "CMS.INCRBY item"),
    "TopK-TYPE": ("TOPK.RESERVE 3 4 2 0.9", "TOPK.ADD"),
    "TDIS-TYPE": ("TDIGEST.CREATE COMPRESSION 10", "TDIGEST.ADD"),
    "TSDB-TYPE": ("TS.CREATE CHUNK_SIZE 48 DUPLICATE_POLICY sum LABELS a b", "TS.ADD 5"),
}
KEYS = [f"{{t}}{name}" for name in TYPES]
BIG_KEYS = ["{t}big filter", "{t}big document"]
DUMP_DIGEST = "return redis.sha1hex(redis.call('DUMP', KEYS[1]))"
SLOT = hash_slot("t")


def request(line, key, *more):
    name, *words = line.split()
    return (name, key, *words, *more)


def change(client, numbers):
    for number in numbers:
        for key, (_, line) in zip(KEYS, TYPES.values(), strict=True):
            client.call(*request(line, key, number))


def fill(client):
    for key, (line, _) in zip(KEYS, TYPES.values(), strict=True):
        client.call(*request(line, key))
    change(client, range(1, 100))
    # One allocation, which is larger than what a snapshot saves in one step.
    client.call("BF.INSERT", BIG_KEYS[0], "CAPACITY", 7_000_000, "ITEMS", *range(100))
    client.call("JSON.SET", BIG_KEYS[1], "$", json.dumps([{"n": n} for n in range(50_000)]))


def digests(node):
    found = node.call("DEBUG", "DIGEST-VALUE", *KEYS, *BIG_KEYS)
    assert len(set(found) - {"0" * 40}) == len(found), found
    return found


@slotmesh_only("its built-in types")
class ExtensionTypesTest(BackupTest):
    def filled(self, node):
        client = self.enterContext(node.connect())
        fill(client)
        return client

    def test_files_are_written_without_a_child_and_restore_the_values(self):
        node = self.standalone({"appendonly": "yes", "appendfsync": "no"})
        self.filled(node)
        for preamble in ("yes", "no"):
            node.call("CONFIG", "SET", "aof-use-rdb-preamble", preamble)
            for command in ("BGSAVE", "BGREWRITEAOF"):
                node.call(command)
                node.await_idle()
            self.assertEqual(node.info("stats")["total_forks"], "0")
            change(node, range(100, 110))
            before = digests(node)
            node.kill()
            node.start()
            self.assertEqual(digests(node), before)
        report = self.tool("check-rdb", os.path.join(node.folder, "dump.rdb"), node=node)
        self.assertIn("9 keys read", report)

    def test_backups_and_imports_keep_and_compare_the_contents(self):
        node, copy = self.adopt(self.standalone()), self.standalone()
        client = self.filled(node)
        client.call("CONFIG", "SET", "backup-target", self.target)
        node.await_field("persistence", "backup_state", "recording")
        change(client, range(100, 200))
        self.restore(copy, "--at", self.checkpoint())
        self.assertEqual(digests(copy), digests(node))
        self.assertEqual(self.verify("--deep")["faults"], [])
        self.assertNotIn("type only", self.tool("compare", node.address, node=copy))
        change(client, [777] * 50)
        report = self.tool("compare", node.address, node=copy, code=1)
        self.assertEqual([key for key in KEYS + BIG_KEYS if key in report], KEYS)
        client.call("SAVE")
        for source in ([os.path.join(node.folder, "dump.rdb")], [node.address, "--once"]):
            copy.call("FLUSHALL")
            self.tool("import", *source, node=copy)
            self.assertEqual(digests(copy), digests(node))

    def test_values_survive_both_kinds_of_move_under_writes_and_a_failover(self):
        options = {**QUICK, "write-safety": "synced", "repl-diskless-sync-delay": 0}
        nodes = self.form(6, replicas=1, options=options)
        source = self.cluster.node_of(self.cluster.owners()[SLOT])
        target = next(node for node in nodes[:3] if node is not source)
        model = self.standalone()
        clients = [self.filled(model), self.filled(source)]

        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(SLOT, source, target)
        for client in reversed(clients):
            change(client, range(100, 200))
            client.call("JSON.NUMINCRBY", BIG_KEYS[1], "$[-1].n", 1)
        source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        self.assertEqual(await_move(source)["state"], "success")
        self.cluster.wait_healthy()
        self.assertEqual(digests(target), digests(model))
        self.assertEqual(source.info("stats")["total_forks"], "0")

        source.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", target.node_id())
        target.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", source.node_id())
        for keys in (BIG_KEYS, KEYS):
            for node in (target, model):
                change(node, range(200, 203))
            target.call("MIGRATE", source.host, source.port, "", 0, 30_000, "KEYS", *keys)
        for node in (source, target):
            node.call("CLUSTER", "SETSLOT", SLOT, "NODE", source.node_id())
        for client in clients:
            change(client, range(300, 400))

        replica = self.cluster.replica_of(source)
        source.kill()
        replica.await_field("replication", "role", "master")
        self.assertEqual(digests(replica), digests(model))

    def test_a_replica_that_joins_under_writes_ends_with_the_same_values(self):
        primary, replica = self.standalone({"repl-diskless-sync-delay": 0}), self.standalone()
        client = self.filled(primary)
        with writing(primary, "JSON.NUMINCRBY", BIG_KEYS[1], "$[-1].n", 1):
            replica.call("REPLICAOF", primary.host, primary.port)
            replica.await_link()
        change(client, range(100, 300))
        self.assertEqual(client.call("WAIT", 1, SECONDS * 1000), 1)
        self.assertEqual(digests(replica), digests(primary))

    def test_a_whole_database_counts_limits_and_moves_them(self):
        cluster = self.second_cluster(3)
        owner, entry, target = cluster.nodes
        cluster.create_database(1, owner, "--maxmemory", "20mb")
        client = self.enterContext(entry.connect_single(1))
        fill(client)
        with self.assertRaisesRegex(RespError, "OOM .* the database's limit"):
            client.call("BF.RESERVE", "second", 0.01, 10_000_000)
        biggest = self.json("keys", "--big", "--exact", node=entry)["keys"][:2]
        self.assertEqual([(key["name"], key["type"]) for key in biggest],
                         [(BIG_KEYS[0], "MBbloom--"), (BIG_KEYS[1], "ReJSON-RL")])
        before = [client.call("EVAL", DUMP_DIGEST, 1, key) for key in KEYS + BIG_KEYS]
        cluster.move_database(1, target)
        after = [client.call("EVAL", DUMP_DIGEST, 1, key) for key in KEYS + BIG_KEYS]
        self.assertEqual(after, before)
        client.call("DEL", BIG_KEYS[0])
        self.assertEqual(client.call("BF.RESERVE", "second", 0.01, 10_000_000), "OK")

    def test_writes_reach_those_who_track_watch_or_subscribe(self):
        node = self.standalone()
        client = self.filled(node)
        watcher = self.enterContext(node.connect(protocol=3))
        watcher.call("CLIENT", "TRACKING", "ON")
        for key, (name, (_, line)) in zip(KEYS, TYPES.items(), strict=True):
            self.assertEqual(watcher.pipeline([("TYPE", key), ("WATCH", key)]), [name, "OK"])
            client.call("EVAL", "return redis.call(unpack(ARGV))", 1, key, *request(line, key, 500))
            self.assertEqual(watcher.read(), [b"invalidate", [key.encode()]])
            self.assertEqual(watcher.pipeline([("MULTI",), ("EXEC",)]), ["OK", None])
        client.call("CONFIG", "SET", "notify-keyspace-events", "Ed")
        watcher.call("SUBSCRIBE", "__keyevent@0__:json.set")
        client.call("JSON.SET", "new", "$", 1)
        self.assertEqual(watcher.read(), [b"message", b"__keyevent@0__:json.set", b"new"])

    def test_eviction_makes_room_for_a_filter_that_can_fit(self):
        node = self.standalone({"maxmemory": "40mb"})
        client = self.filled(node)
        reserve = ("BF.RESERVE", "second", 0.01, 23_000_000)
        self.assertRegex(str(client.try_call(*reserve)), "OOM .* 'maxmemory'")
        client.call("PEXPIRE", BIG_KEYS[0], 1_000_000)
        client.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru")
        self.assertRegex(str(client.try_call("BF.RESERVE", "huge", 0.01, 40_000_000)), "OOM")
        self.assertEqual(client.call(*reserve), "OK")
        wait_until(lambda: not client.call("EXISTS", BIG_KEYS[0]), SECONDS, "the filter is evicted")
