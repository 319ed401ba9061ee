"""The continuous backup: restores to random moments agree with a model of the writes."""

import os
import random
import time
from pathlib import Path

from harness.backups import QUICK, BackupTest, ListWriter, moment_text, seconds_of
from harness.contents import contents
from harness.modules import module
from harness.ports import SINGLE_PORT_OFFSET
from harness.resp import Connection
from harness.shifted_clock import ShiftedClock
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import wait_until
from tests.test_backup_full import held
from tests.test_rdb import LIBRARY, fill

SYNCED = {**QUICK, "write-safety": "synced", "min-in-sync": 1, "appendonly": "yes"}


@slotmesh_only("backups")
class ModelTest(BackupTest):
    def check_moments(self, writer, first, last, skew=0.0, count=10):
        """The backup has no gap between the two times, and has the model's data at each moment."""
        ranges = self.rows("continuous")
        self.assertTrue(any(begin <= first and last <= end for begin, end in ranges),
                        (first, last, ranges))
        alone = self.standalone()
        chance = random.Random(first)
        for moment in [last, *(chance.uniform(first, last) for _ in range(count))]:
            alone.call("FLUSHALL")
            report = self.restore(alone, "--at", moment_text(moment), "--without-config")
            if not report["inexact_slots"]:
                writer.check(alone, moment - skew, moment)

    def move_key_by_key(self, key, target):
        slot = hash_slot(key)
        source = self.cluster.node_of(self.cluster.owners()[slot])
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id())
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id())
        source.call("MIGRATE", target.host, target.port, key, 0, 5000)
        for node in (target, source):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", target.node_id())

    def test_through_both_kinds_of_moves_and_a_new_shard(self):
        first, second = self.form(2, options=QUICK)
        self.backup("start", "--base-every", "2s")
        begin, writer = time.time(), ListWriter(self.nodes)
        with writer.running():
            writer.await_more()
            self.tool("reshard", "--from", first.address, "--to", second.address, "--slots", 3000,
                      "--yes")
            writer.await_more()
            for key in writer.keys[-3:]:
                owner = self.cluster.owners()[hash_slot(key)]
                self.move_key_by_key(key, first if owner == second.port else second)
            third = self.make_node(QUICK)
            third.start()
            self.tool("add-node", third.address, "--yes")
            self.tool("rebalance", "--yes")
            writer.await_more()
            self.tool("drain", first.address, "--yes")
            self.tool("remove-node", first.address, "--yes")
            first.stop()
            writer.await_more()
        self.check_moments(writer, begin, seconds_of(self.checkpoint()), count=20)
        segment = min(Path(self.target).glob("shards/*/log/*"))
        Path(f"{segment}.0123456789abcdef").write_text("an unfinished write is no fault")
        self.assertGreater(self.verify("--deep")["compared"], 3)

    def test_through_kills_failovers_and_restarts(self):
        first, second, third, *_ = self.form(6, 1, SYNCED)
        self.backup("start", "--base-every", "3s")
        begin, writer = time.time(), ListWriter(self.nodes)
        with writer.running():
            writer.await_more()
            successor = self.cluster.replica_of(first)
            with writer.crash():
                first.kill()
                successor.await_field("replication", "role", "master")
            first.start()
            first.await_link()
            self.tool("failover", self.cluster.replica_of(second).address, "--yes")
            writer.await_more()
            replica = self.cluster.replica_of(third)
            replica.kill()
            replica.start()
            replica.await_link()
            self.await_findings(set())
            self.tool("rolling-restart", "--yes")
            writer.await_more()
        self.check_moments(writer, begin, seconds_of(self.checkpoint()))
        self.assertEqual(self.verify("--deep")["faults"], [])

    def test_a_moment_within_a_slow_failover_has_all_earlier_writes(self):
        node, replica = self.standalone({"backup-target": self.target}), self.standalone()
        self.adopt(node).await_field("persistence", "backup_state", "recording")
        replica.call("REPLICAOF", node.host, node.port)
        replica.await_link()
        with node.connect() as connection:
            self.assertEqual(connection.pipeline([("SET", "key", 1), ("WAIT", 1, 0)]), ["OK", 1])
            self.checkpoint()
            replica.process.pause()
            self.assertEqual(connection.pipeline([("SET", "key", 2), ("FAILOVER",)]), ["OK"] * 2)
        moment = time.time() + 0.05
        wait_until(lambda: time.time() > moment + 0.05, 1, "the moment has passed")
        node.call("FAILOVER", "ABORT")
        replica.process.resume()
        self.checkpoint()
        alone = self.standalone()
        self.restore(alone, "--at", moment_text(moment), "--without-config")
        self.assertEqual(alone.call("GET", "key"), b"2")

    def test_a_server_restarts_without_a_gap(self):
        node = self.standalone({"appendonly": "yes", "appendfsync": "always",
                                "backup-target": self.target})
        self.adopt(node).await_field("persistence", "backup_state", "recording")
        begin, writer = time.time(), ListWriter([node])
        with writer.running():
            writer.await_more()
            node.stop()
            node.start()
            writer.await_more()
            with writer.crash():
                node.kill()
                node.start()
            writer.await_more()
        self.check_moments(writer, begin, seconds_of(self.checkpoint()))

    def test_with_a_clock_that_is_five_seconds_ahead(self):
        clock = ShiftedClock(os.path.join(self.home, "clock"))
        clock.shift(5)
        ahead, other = self.make_node(QUICK), self.make_node(QUICK)
        ahead.environment = clock.environment
        self.form(2)
        self.backup("start")
        begin, writer = time.time(), ListWriter(self.nodes)
        with writer.running():
            for source, target in ((ahead, other), (other, ahead)) * 2:
                writer.await_more(300)
                self.tool("reshard", "--from", source.address, "--to", target.address, "--slots",
                          4000, "--yes")
        self.check_moments(writer, begin + 5, seconds_of(self.checkpoint(ahead=5)), skew=5)
        self.assertGreater(self.restore(other, "--dry-run", "--replace")["spread_ms"], 3000)

    def test_through_random_expiries_flushes_databases_module_values_and_outages(self):
        loaded = {**QUICK, "loadmodule": module("values")}
        node, _ = self.form(2, options=loaded)
        self.backup("start", "--base-every", "2s")
        chance, model, states = random.Random(44), {}, []

        def write(number, key, step):
            command = chance.choice([("SET", key, step), ("SET", key, step, "EX", 3600),
                                     ("values.set", key, 5, step)])
            node.call_single("DEL", key, database=number)
            node.call_single(*command, database=number)
            model[f"db{number}", key.encode()] = (command[0] == "SET", "EX" in command)

        def expire(number, key, _):
            node.call_single("PEXPIRE", key, 1, database=number)
            wait_until(lambda: not node.call_single("EXISTS", key, database=number), 5, "its end")
            model.pop((f"db{number}", key.encode()), None)

        def flush(number, *_):
            node.call_single("FLUSHDB", database=number)
            for name in [name for name in model if name[0] == f"db{number}"]:
                del model[name]

        def reuse_slot(number, key, step):
            write(number, key, step)
            self.tool("database", "delete", number, "--yes")
            flush(number)

        def write_in_outage(*arguments):
            os.rename(self.target, self.target + ".away")
            self.write("backups", "a file in place of the folder")
            write(*arguments)
            time.sleep(0.3)  # Three uploads fail.
            os.remove(self.target)
            os.rename(self.target + ".away", self.target)

        changes = [write] * 12 + [expire, flush, reuse_slot] * 2
        chance.shuffle(changes)
        changes.insert(chance.randrange(len(changes)), write_in_outage)
        for step, change in enumerate(changes):
            change(chance.randrange(1, 3), chance.choice("ab"), step)
            states.append((self.checkpoint(), dict(model)))
        alone = self.standalone(loaded)
        for moment, wanted in states:
            alone.call("FLUSHALL")
            self.restore(alone, "--at", moment, "--module", module("values"),
                         "--without-module-data", "--without-config")
            found = {}
            with alone.connect() as connection:
                for database, key in contents(alone):
                    _, kind, ttl = connection.pipeline(
                        [("SELECT", database.removeprefix("db")), ("TYPE", key), ("TTL", key)])
                    found[database, key] = (kind == "string", ttl > 0)
            self.assertEqual(found, wanted, moment)

    def test_writes_that_a_failover_discards_return_only_on_request(self):
        nodes = self.form(6, 1, {**QUICK, "cluster-node-timeout": 3000})
        primary = self.cluster.node_of(self.cluster.owners()[hash_slot("b")])
        replica = self.cluster.replica_of(primary)
        replica.await_link()
        self.backup("start")
        with primary.connect() as connection:
            connection.pipeline([("SET", "b", "kept"), ("WAIT", 1, 0)])
        replica.call("CONFIG", "SET", "masterauth", "cuts the link")
        primary.call("CLIENT", "KILL", "TYPE", "replica")
        primary.call("SET", "b", "discarded")
        begin, writer = time.time(), ListWriter(nodes)
        with writer.running():
            writer.await_more(400)
        moment = self.checkpoint()
        lost = {key for key in writer.keys if self.cluster.owners()[hash_slot(key)] == primary.port}
        primary.kill()
        replica.await_field("replication", "role", "master")
        self.assertEqual(replica.call("GET", "b"), b"kept")
        self.checkpoint(next(node for node in nodes if node.is_running()))
        self.assertEqual(len(self.rows("discarded")), 1)
        alone = self.standalone()
        for words, value in (((), b"kept"), (("--at", moment), b"kept"),
                             (("--at", moment, "--with-discarded"), b"discarded")):
            self.restore(alone, "--replace", "--without-config", *words)
            self.assertEqual(alone.call("GET", "b"), value, words)
        chance = random.Random(begin)
        for at in (chance.uniform(begin, seconds_of(moment)) for _ in range(4)):
            for words, absent in (((), lost), (("--with-discarded",), set())):
                alone.call("FLUSHALL")
                self.restore(alone, "--without-config", "--at", moment_text(at), *words)
                writer.check(alone, at, at, absent)


@slotmesh_only("backups")
class ContinuousBackupTest(BackupTest):
    def test_all_types_flushes_and_swaps_of_a_server(self):
        node, alone = self.standalone(), self.standalone()
        self.backup("start", node=node)
        with node.connect() as connection:
            fill(connection)
        states = [(self.checkpoint(node), contents(node))]
        for command in (("SWAPDB", 0, 7), ("FLUSHDB",), ("FLUSHALL",), ("SET", "after", 1)):
            node.call(*command)
            states.append((self.checkpoint(node), contents(node)))
        self.json("backup", "stop", node=node)
        self.assertEqual(node.info("persistence")["backup_state"], "off")
        for moment, wanted in states:
            alone.call("FLUSHALL")
            self.restore(alone, "--at", moment)
            self.assertEqual(contents(alone), wanted)
        self.assertIn("The last one before it", self.restore(alone, "--at", "0s ago",
                                                             code=1)["error"])

    def test_a_key_that_once_had_an_expiry_is_not_lost(self):
        node, alone = self.standalone(), self.standalone()
        self.backup("start", node=node)
        with node.connect() as connection:
            connection.pipeline([
                ("MULTI",), ("SET", "counter", 10, "PX", 300), ("INCR", "counter"),
                ("PERSIST", "counter"), ("HSET", "hash", "f", 1), ("HPEXPIRE", "hash", 300,
                                                                   "FIELDS", 1, "f"),
                ("HPERSIST", "hash", "FIELDS", 1, "f"), ("EXEC",), ("SET", "brief", 1, "EX", 3)])
        moment = self.checkpoint(node)
        had_brief = seconds_of(moment) * 1000 < node.call("PEXPIRETIME", "brief")
        wait_until(lambda: not node.call("EXISTS", "brief"), 20, "the key has expired")
        report = self.restore(alone, "--at", moment)
        self.assertEqual(alone.call("MGET", "counter", "brief"), [b"11", None])
        self.assertEqual(alone.call("HGET", "hash", "f"), b"1")
        if had_brief:
            self.assertEqual(report["expired"], 1)
            self.assertEqual(self.restore(alone, "--at", moment, "--expiries", "shift", "--match",
                                          "brief")["restored"], 1)

    def test_whole_databases_outlast_a_flushall_and_a_reshard_and_their_slots_are_reused(self):
        first, second = self.form(2, options=QUICK)
        self.backup("start")
        self.tool("database", "create", 1, "--on", first.address)
        first.call_single("SET", "old", 1, database=1)
        self.cluster.node_of(self.cluster.owners()[hash_slot("b")]).call("SET", "b", 1)
        first.call("FUNCTION", "LOAD", LIBRARY)
        self.tool("users", "set", "app", "on", ">word")
        self.tool("call", "--primaries", "FLUSHALL")
        self.tool("reshard", "--from", first.address, "--to", second.address, "--slots", 8000,
                  "--yes")
        self.tool("database", "move", 1, "--to", second.address)
        first.call_single("SET", "moved", 1, database=1)
        before = self.checkpoint()
        self.tool("database", "delete", 1, "--yes")
        self.tool("database", "create", 2, "--on", second.address)
        first.call_single("SET", "new", 1, database=2)
        self.tool("functions", "delete", LIBRARY.split()[1].removeprefix("name="), "--yes")
        after = self.checkpoint()
        for moment, wanted in ((before, {("db1", b"old"), ("db1", b"moved")}),
                               (after, {("db2", b"new")})):
            alone = self.standalone()
            report = self.restore(alone, "--at", moment)
            self.assertEqual((set(contents(alone)), report["other_databases"]), (wanted, 0))
            self.assertEqual(report["libraries"], moment == before)
        self.assertIn(b"app", alone.call("ACL", "USERS"))

    def test_whole_databases_that_shared_a_shard_share_one_after_both_kinds_of_restore(self):
        first, second = self.form(2, options=QUICK)
        self.backup("start")
        for number, owner in enumerate((first, first, second, first, second)):
            self.tool("database", "create", number, "--on", owner.address)
            first.call_single("SET", "key", number, database=number)
        replayed = ("--at", self.checkpoint())
        self.json("backup", "stop")
        self.backup("now")
        for moment in (replayed, ()):
            other = self.second_cluster(3)
            node = other.nodes[0]
            self.assertEqual(self.restore(node, *moment)["restored"], 5)
            shards = {}
            for row in other.databases():
                shards.setdefault(row["address"], []).append(row["number"])
            self.assertCountEqual(shards.values(), [[0, 1, 3], [2, 4]])
            node.call_single("SWAPDB", 2, 4)
            self.assertEqual(node.call_single("GET", "key", database=2), b"4")

    def test_writes_through_a_relay_are_recorded_with_tls_and_a_password(self):
        files = Certificates(os.path.join(self.home, "tls"), days=30)
        self.tool_options, self.password = files.slotmesh_cli(), "secret"
        for _ in range(2):
            node = self.adopt(TlsNode(files, self.settings, self.home,
                                      {**QUICK, "requirepass": "secret", "masterauth": "secret"}))
            node.options["single-tls-port"] = node.port + SINGLE_PORT_OFFSET
        relay, owner = self.form(2)
        self.backup("start")
        self.tool("database", "create", 0, "--on", owner.address)
        with Connection(relay.options["single-tls-port"], tls=files.context()) as client:
            client.pipeline([("AUTH", "secret"), ("SET", "relayed", "kept")])
            moment = self.checkpoint()
            client.call("FLUSHDB")
            self.assertEqual(self.restore(relay, "--at", moment, "--without-config")["restored"], 1)
            self.assertEqual(client.call("GET", "relayed"), b"kept")

    def test_a_modules_commands_are_replayed_with_the_module(self):
        loaded = {**QUICK, "loadmodule": module("values")}
        first, second = self.form(2, options=loaded)
        self.backup("start")
        owner = self.cluster.node_of(self.cluster.owners()[0])
        owner.call("values.set", "{06S}", 5, "x")
        self.cluster.reshard(owner, first if owner is second else second, 8192)
        self.checkpoint()
        alone = self.standalone(loaded)
        self.assertIn("scratch node", self.restore(alone, code=1)["error"])
        self.restore(alone, "--module", module("values"), "--without-module-data")
        self.assertEqual(contents(alone), held([first, second]))
        self.assertEqual(len(contents(alone)), 1)

    def test_a_failing_target_leaves_no_gap_until_the_spool_is_full(self):
        node, alone = self.standalone({"backup-spool-limit": "2mb"}), self.standalone()
        self.backup("start", node=node)
        for values, gaps in ((1, 0), (40, 1)):
            os.rename(self.target, self.target + ".away")
            self.write("backups", "a file in place of the folder")
            for number in range(values):
                node.call("SET", f"key{number}", os.urandom(100_000))
            wait_until(lambda: self.all_findings(node), 20, "check reports the target")
            self.assertIn("restorable up to", self.tool("check", node=node))
            error = self.json("backup", "stop", node=node, code=1)["error"]
            self.assertIn("the repository lacks the last", error)
            os.remove(self.target)
            os.rename(self.target + ".away", self.target)
            self.checkpoint(node)
            self.assertEqual(len(self.rows("gap", node)), gaps)
            self.restore(alone, "--replace")
            self.assertEqual(contents(alone), contents(node))
        first, last = self.rows("gap", node)[0]
        error = self.restore(alone, "--at", moment_text((first + last) / 2), code=1)["error"]
        self.assertRegex(error, "no backup has the moment .* before it .* after it")

    def test_pruning_keeps_every_promised_moment(self):
        node = self.adopt(self.standalone())
        self.backup("start", "--base-every", "1s", "--keep", "3s")
        begin, writer = time.time(), ListWriter([node])
        with writer.running():
            wait_until(lambda: self.first_span()[0] > begin + 1, 30, "the start is pruned",
                       pause=0.2)
            self.json("backup", "stop")
        (first, last), = self.rows("continuous")
        self.assertLessEqual(first, last - 3)
        alone = self.standalone()
        self.restore(alone, "--at", moment_text(first + 0.001))
        writer.check(alone, first, first + 0.001)
        self.assertEqual(self.verify("--deep")["faults"], [])

    def test_a_missing_segment_is_named_and_no_older_moment_stands_in(self):
        node = self.adopt(self.standalone())
        self.backup("start")
        wait_until(lambda: len(self.objects("shards/standalone/log")) > 4, 20, "five segments")
        self.json("backup", "stop")
        segments = self.segments()
        os.remove(segments[2])
        self.assertIn(os.path.basename(segments[3]), self.verify(code=1)["faults"][0])
        self.assertIn("lacks the segments", self.restore(node, code=1)["error"])

    def test_an_emptied_target_gets_a_new_base(self):
        node, alone = self.adopt(self.standalone()), self.standalone()
        node.call("SET", "old", 1)
        self.backup("start")
        os.rename(self.target, self.target + ".old")
        self.checkpoint()
        self.assertEqual(self.restore(alone)["restored"], 1)

    def test_a_shard_that_has_lost_its_data_uploads_its_spool(self):
        self.form(3, options={**QUICK, "save": "3600 1"})
        self.backup("start")
        owner = self.cluster.node_of(self.cluster.owners()[hash_slot("b")])
        owner.call("CONFIG", "SET", "backup-key-file", "/missing")
        owner.call("SET", "b", "only in the spool")
        moment = time.time()
        wait_until(lambda: owner.info("persistence").get("backup_error"), 20, "its uploads fail")
        owner.kill()
        owner.start()
        wait_until(lambda: self.first_span()[1] > moment + 1, 20, "it is uploaded")
        self.await_findings({"data-missing"})
        self.tool("accept-empty", "--yes", node=owner)
        self.checkpoint()
        (restart, _), = self.rows("restart")
        alone = self.standalone()
        self.assertEqual(self.restore(alone)["restored"], 0)
        before = ("--at", moment_text(restart - 0.002), "--slots")
        self.assertEqual(self.restore(owner, *before, "0-9")["restored"], 0)
        self.assertEqual(self.restore(owner, *before, hash_slot("b"))["restored"], 1)
        self.assertEqual(self.rows("gap"), [])

    def test_a_standalone_replica_continues_after_its_promotion(self):
        primary = self.standalone({"repl-diskless-sync-delay": 0})
        replica, alone = self.standalone(), self.standalone()
        replica.call("REPLICAOF", primary.host, primary.port)
        replica.await_link()
        output = self.tool("backup", "start", "--to", self.target, node=primary)
        self.assertIn("each replica", output)
        self.backup("start", node=replica)
        primary.call("SET", "before", 1)
        self.checkpoint(primary)
        primary.kill()
        replica.call("REPLICAOF", "NO", "ONE")
        replica.call("SET", "after", 1)
        self.checkpoint(replica)
        self.assertEqual((self.restore(alone)["restored"], self.rows("gap", replica)), (2, []))

    def test_a_start_that_cannot_work_is_undone(self):
        self.form(2, options=QUICK)
        missing = os.path.join(self.home, "no-key")
        self.assertIn(missing, self.backup("start", "--key-file", missing, code=1)["error"])
        self.assertEqual(self.values("backup-target"), ["", ""])
        self.backup("start")
        self.assertEqual(len(self.rows("continuous")), 1)
        key = self.write("key", "k" * 40)
        error = self.backup("start", "--key-file", key, code=1)["error"]
        self.assertIn("keeps its settings", error)
        self.assertEqual(self.values("backup-key-file"), ["", ""])
        self.json("backup", "start", "--to", "s3:/bucket", code=2)
        wait_until(lambda: self.json("status")["backup_age_seconds"] is not None, 20,
                   "status has the age")
        self.assertIn("is running", self.json("backup", "start", "--to", missing, code=1)["error"])
        other = self.standalone()
        self.assertIn("another", self.backup("start", node=other, code=1)["error"])
