"""Busy engines, full memory, big values and slow replicas cost no data and hold up no client.

The tests count bytes, keys and replies, so the machine's speed does not change their results.
`e2e/bench --pressure` measures the times.
"""

import contextlib
import itertools
import os
import pathlib
import random
import re
import shutil
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from harness.cluster import Cluster
from harness.disks import FaultyDisk
from harness.node import Node
from harness.pressure import (
    MB,
    Harm,
    harm_to,
    lag_bytes,
    limit_memory,
    memory_samples,
    offset_of,
    repeating,
    used_memory,
)
from harness.process import run
from harness.resp import RespError
from harness.slot_moves import await_move
from harness.snapshots import (
    MOVED_TAG,
    Finished,
    begin_full_sync,
    begin_half_move,
    begin_save,
    frozen_full_sync,
)
from harness.suite import E2eTest, cases, expand_cases, not_sanitized, slotmesh_only
from harness.synced_shard import form_shard
from harness.tls import Certificates, TlsNode
from harness.waits import PATIENCE, SLOWNESS, node_timeout, wait_until
from tests.test_probes import probe

Command = Sequence[object]
Options = dict[str, object]

SECONDS = 30
BIG = MOVED_TAG + "big"
VALUE_BYTES = 4000
OPTIONS: Options = {
    "enable-debug-command": "yes",
    "repl-diskless-sync-delay": 0,
    "repl-timeout": 3600,
    "shutdown-timeout": 0,
}
LIMIT = "client-output-buffer-limit"


def send_all(node: Node, commands: Iterable[Command], depth: int = 200) -> None:
    remaining = iter(commands)
    with node.connect() as connection:
        while batch := list(itertools.islice(remaining, depth)):
            errors = [reply for reply in connection.pipeline(batch) if isinstance(reply, RespError)]
            assert not errors, errors[0]


def fill(node: Node, keys: int, prefix: str = "") -> None:
    """The keys expire late, so that a later EXPIRE needs no more memory."""
    send_all(node, (("SET", f"{prefix}{i}", random.randbytes(VALUE_BYTES), "EX", 100_000)
                    for i in range(keys)))


@contextlib.contextmanager
def client(node: Node, pipeline: Callable[[], list[Command]], pause: float = 0) -> Iterator[None]:
    """Repeats a pipeline during the block, and ignores the replies."""
    with node.connect(300) as connection, repeating(lambda: connection.pipeline(pipeline()), pause):
        yield


@contextlib.contextmanager
def no_fence(source: Node) -> Iterator[None]:
    """The node's moves stop short of their fence during the block."""
    source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
    yield
    source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)


class PressureTest(E2eTest):
    def standalone(self, options: Options | None = None, tls: Certificates | None = None) -> Node:
        arguments = (self.settings, self.path(self._testMethodName), OPTIONS | (options or {}))
        node = TlsNode(tls, *arguments, cluster=False) if tls else Node(*arguments, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def members(self, count: int, options: Options | None = None) -> list[Node]:
        """The first member has all slots. The others are empty primaries."""
        self.cluster = Cluster(self.settings, self.path(self._testMethodName), count,
                               OPTIONS | (options or {}))
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        form_shard(self.cluster, 1)
        return self.cluster.nodes

    def assert_moved(self, source: Node) -> None:
        move = await_move(source)
        self.assertEqual(move["state"], "success", move)
        self.cluster.wait_healthy()

    def assert_catches_up(self, primary: Node, replica: Node) -> None:
        replica.await_link()
        wait_until(lambda: lag_bytes(primary, replica) == 0, SECONDS, "the replica has caught up")
        self.assertEqual(replica.call("DEBUG", "DIGEST"), primary.call("DEBUG", "DIGEST"))


@expand_cases
class ReplicaPaceTest(PressureTest):
    @cases("plain", "threads", "tls", "tls_threads")
    def test_a_replica_keeps_pace_with_full_turns(self, case: str) -> None:
        tls = Certificates(self.path(case)) if "tls" in case else None
        primary = self.standalone({"io-threads": 2 if "threads" in case else 1}, tls)
        replica = self.standalone(tls=tls)
        wait_until(begin_full_sync(primary, replica), SECONDS, "the replica has its copy")
        primary.call("SET", "value", random.randbytes(200_000))
        # The sleep keeps the engine busy, and leaves the processor to the replica.
        copy = "redis.call('SET', 'copy', redis.call('GET', 'value'))"
        pipeline = [("DEBUG", "SLEEP", 0.005 * SLOWNESS), ("EVAL", copy, 0)]
        with contextlib.ExitStack() as clients:
            for _ in range(24):
                clients.enter_context(client(primary, lambda: pipeline))
            wait_until(lambda: offset_of(primary) > 100 * MB, SECONDS, "100 MB are written")
            lags = [lag_bytes(primary, replica)]
            while lags[-1] >= 16 * MB and offset_of(primary) < 200 * MB:
                lags.append(lag_bytes(primary, replica))
        self.assertLess(min(lags), 16 * MB)
        self.assert_catches_up(primary, replica)
        self.assertEqual(harm_to(primary), Harm(full_syncs=1))


@expand_cases
class BusyEngineTest(PressureTest):
    @cases("many_clients", "one_pipeline")
    def test_an_engine_that_finishes_requests_is_alive(self, case: str) -> None:
        ours = self.settings.kind == "slotmesh"
        # An engine counts as stuck after five node timeouts. The requests take eight.
        clients, depth = (80, 1) if case == "many_clients" else (1, 80)
        primary, replica, _ = self.members(3, {"cluster-node-timeout": node_timeout(1000),
                                               "busy-reply-threshold": 1000})
        wait_until(begin_full_sync(primary, replica), SECONDS, "the replica has its copy")
        pipeline = [("DEBUG", "SLEEP", 0.1 * SLOWNESS), ("INCR", "counter")] * depth
        statuses = {200}
        connections = [self.enterContext(primary.connect(300)) for _ in range(clients)]
        with (repeating(lambda: ours and statuses.add(probe(primary, "/livez")), 0.2),
              ThreadPoolExecutor(clients) as pool):
            writers = [pool.submit(connection.pipeline, pipeline) for connection in connections]
        self.assertEqual(statuses, {200})
        self.assertNotIn("The engine has been", primary.process.log())
        self.assertEqual([reply for writer in writers for reply in writer.result()
                          if isinstance(reply, RespError)], [])
        self.assertEqual(primary.call("ROLE")[0], b"master")
        self.assertEqual(int(primary.call("GET", "counter")), clients * depth)
        self.assert_catches_up(primary, replica)


@not_sanitized("the allocator has no counters")
@expand_cases
class FullMemoryTest(PressureTest):
    POLICIES = {"evicting": "allkeys-lru", "refusing": "noeviction"}

    @cases(*POLICIES)
    def test_a_save_with_a_hot_big_key_takes_no_room(self, case: str) -> None:
        node = self.standalone({"rdb-key-save-delay": 100})
        fill(node, 6000)
        send_all(node, (("HSET", BIG, i, random.randbytes(VALUE_BYTES)) for i in range(8000)))
        limit_memory(node, self.POLICIES[case], used_memory(node) // 4)
        with client(node, lambda: [("HINCRBY", BIG, "counter", 1)], 0.005):
            wait_until(begin_save(node), SECONDS, "the save has ended")
        self.assertEqual(harm_to(node), Harm())

    @cases(*POLICIES)
    def test_a_move_under_writes_takes_no_room(self, case: str) -> None:
        source, target = self.members(2)
        keys = 12_000
        fill(source, keys)

        def writes() -> list[Command]:
            # Full memory never refuses EXPIRE, but it refuses SET.
            expiries = [("EXPIRE", random.randrange(keys), 100_000) for _ in range(40)]
            return [*expiries, ("SET", 0, "small")]

        limit_memory(source, self.POLICIES[case], MB)
        with client(source, writes, 0.005):
            begin_half_move(source, target)
            self.assert_moved(source)
        self.assertEqual(harm_to(source, target), Harm())
        wait_until(lambda: source.call("DBSIZE") + target.call("DBSIZE") == keys, SECONDS,
                   "each key is on one node")

    @slotmesh_only("a peer serves nobody during MIGRATE")
    @cases(*POLICIES)
    def test_migrating_a_big_key_takes_no_room(self, case: str) -> None:
        source, target = self.standalone(), self.standalone()
        fill(source, 2000)
        source.call("SET", BIG, random.randbytes(30 * MB))
        limit_memory(source, self.POLICIES[case], MB)
        with source.connect() as mover:
            target.process.pause()
            mover.send("MIGRATE", target.host, target.port, BIG, 0, 600_000, "COPY")
            wait_until(lambda: used_memory(source) > 60 * MB or harm_to(source) != Harm(), SECONDS,
                       "the value is on its way")
            fill(source, 100)
            target.process.resume()
            self.assertEqual(mover.read(), "OK")
        fill(source, 100)  # The connection to the target is still open.
        self.assertEqual(harm_to(source), Harm())

    @slotmesh_only("its backups")
    def test_the_pieces_of_a_backup_take_no_room(self) -> None:
        node = self.standalone()
        fill(node, 2000)
        with node.connect() as reader:
            reader.call("SERVERBACKUP", "SNAPSHOT", "", "", 0)
            read = ("SERVERBACKUP", "READ", 0, 1_000_000)
            wait_until(lambda: reader.call("SERVERBACKUP", "READ", 7_500_000, 1_000_000), SECONDS,
                       "the snapshot is complete")
            limit_memory(node, "allkeys-lru", MB // 2)
            reader.pipeline([read, ("SET", 0, "small")] * 4)
        self.assertEqual(harm_to(node), Harm())

    @slotmesh_only("its backups")
    def test_a_burst_of_recorded_writes_takes_no_room(self) -> None:
        node = self.standalone({"backup-target": self.path("recorded"), "repl-backlog-size": MB})
        node.await_field("persistence", "backup_state", "recording")
        fill(node, 2000)
        node.call("SET", BIG, random.randbytes(100_000))
        burst = "for i = 1, 10 do redis.call('SET', KEYS[1], redis.call('GET', KEYS[1])) end"
        send_all(node, [("EVAL", burst, 1, BIG)] * 2)
        node.await_field("persistence", "backup_spool_bytes", "0")
        limit_memory(node, "allkeys-lru", 5 * MB)
        send_all(node, [("EVAL", burst, 1, BIG)] * 100)
        self.assertEqual(harm_to(node), Harm())

    def test_tls_clients_keep_no_buffer_of_a_big_request_or_reply(self) -> None:
        node = self.standalone(tls=Certificates(self.path("tls")))
        value = random.randbytes(MB)
        node.call("SET", "key", value)
        connections = [self.enterContext(node.connect()) for _ in range(50)]
        before = used_memory(node)
        for connection in connections:
            self.assertTrue(connection.call("SET", "key", value, "GET") == value)
        self.assertLess(used_memory(node) - before, len(connections) * 100_000)

    @cases(*POLICIES)
    def test_a_save_of_a_full_cache_takes_no_room(self, case: str) -> None:
        node = self.standalone({"rdb-key-save-delay": 100})
        fill(node, 8000)
        limit_memory(node, self.POLICIES[case], MB)
        request = ("SET", 0, "small") if case == "refusing" else ("GET", 0)
        with client(node, lambda: [request], 0.005):
            wait_until(begin_save(node), SECONDS, "the save has ended")
        self.assertEqual(harm_to(node), Harm())

    @cases(*POLICIES)
    def test_flushed_keys_that_a_save_still_needs_take_no_room(self, case: str) -> None:
        node = self.standalone({"rdb-key-save-delay": 100_000})
        fill(node, 4000)
        send_all(node, [("SELECT", 1), ("DEBUG", "POPULATE", 5000), ("SETRANGE", BIG, 30 * MB, 1)])
        limit_memory(node, self.POLICIES[case], 2 * MB)
        keys = node.info("keyspace")
        saved = begin_save(node)
        send_all(node, [("SELECT", 1), ("FLUSHDB", "SYNC")])
        fill(node, 4000, "new")
        node.call("CONFIG", "SET", "rdb-key-save-delay", 0)
        wait_until(saved, SECONDS, "the save has ended")
        self.assertEqual(harm_to(node), Harm())
        node.call("DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual(node.info("keyspace")["db1"], keys["db1"])


@expand_cases
class HangingDiskTest(PressureTest):
    def node_on_own_disk(self, options: Options) -> Node:
        node = self.standalone(options)
        node.stop()
        self.disk = FaultyDisk(os.path.join(node.folder, "disk"), node)
        node.start()
        return node

    @contextlib.contextmanager
    def hanging_sync(self, cause: Callable[[], object]) -> Iterator[None]:
        with self.disk.hanging():
            cause()
            wait_until(self.disk.has_hung, SECONDS, "a sync hangs")
            yield

    @not_sanitized("the allocator has no counters")
    @cases(*FullMemoryTest.POLICIES)
    def test_writes_that_wait_for_the_aof_take_no_room(self, case: str) -> None:
        node = self.node_on_own_disk({"appendonly": "yes", "auto-aof-rewrite-percentage": 0})
        fill(node, 5000)
        limit_memory(node, FullMemoryTest.POLICIES[case], 3 * MB)
        with self.hanging_sync(lambda: node.call("SET", "key", 1)):
            fill(node, 5000)
        node.await_field("persistence", "aof_buffer_length", "0")
        self.assertEqual(harm_to(node), Harm())
        digest = node.call("DEBUG", "DIGEST")
        node.kill()
        node.start()
        self.assertEqual(node.call("DEBUG", "DIGEST"), digest)

    @slotmesh_only("Redis lacks BGSAVE CANCEL")
    def test_a_cancelled_save_holds_up_nobody_and_spares_its_successor(self) -> None:
        node = self.node_on_own_disk({})
        with self.hanging_sync(lambda: node.call("BGSAVE")):
            node.call("BGSAVE", "CANCEL")
            self.assertEqual(list(pathlib.Path(node.folder).glob("*.rdb")), [])
            fill(node, 100)
            node.call("FLUSHDB", "ASYNC")
            node.await_field("memory", "lazyfree_pending_objects", "0")
            node.call("SET", "key", "later")
            saved = begin_save(node)
        wait_until(saved, SECONDS, "the second save has ended")
        node.call("DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual(node.call("GET", "key"), b"later")

    @slotmesh_only("the disk hangs at the calls that slotmesh makes")
    def test_a_background_save_holds_up_no_client(self) -> None:
        node = self.node_on_own_disk({})
        fill(node, 2000)
        with self.disk.hanging(at_new_files=True):
            saved = begin_save(node)
            wait_until(self.disk.has_hung, SECONDS, "the save hangs")
            self.assertEqual(node.call("INCR", "counter"), 1)
        wait_until(saved, SECONDS, "the save has ended")

    @slotmesh_only("the disk hangs at the calls that slotmesh makes")
    def test_a_diskless_full_sync_does_without_its_spill(self) -> None:
        node = self.node_on_own_disk({})
        fill(node, 2000)
        replica = self.standalone()
        node.call("CONFIG", "SET", "rdb-key-save-delay", 100_000)
        with self.disk.hanging(at_new_files=True):
            begin_full_sync(node, replica)
            node.await_field("persistence", "rdb_bgsave_in_progress", "1")
            fill(node, 8000)
            wait_until(self.disk.has_hung, SECONDS, "the spill hangs")
            node.call("CONFIG", "SET", "rdb-key-save-delay", 0)
            self.assert_catches_up(node, replica)


class PipelinedSaveTest(PressureTest):
    def test_a_save_lacks_the_writes_behind_it_in_a_pipeline(self) -> None:
        node = self.standalone()
        fill(node, 1000)
        digest = node.call("DEBUG", "DIGEST")
        send_all(node, [("BGSAVE",), ("SET", 0, "later"), ("FLUSHDB",)])
        node.await_idle()
        node.call("DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual(node.call("DEBUG", "DIGEST"), digest)

    def test_a_reload_works_during_a_save(self) -> None:
        node = self.standalone({"rdb-key-save-delay": 100_000})
        fill(node, 10)
        send_all(node, [("BGSAVE",), ("SET", "later", 1), ("DEBUG", "RELOAD")])
        self.assertEqual(node.call("DBSIZE"), 11)


class BigValueTest(PressureTest):
    io_threads = 1  # A starved I/O thread would let the requests of another overtake its own.
    FIELDS = 200_000
    OVERTAKING_MAX = 5

    def fill_big(self, node: Node) -> None:
        script = "for i = ARGV[1], ARGV[1] + 9999 do redis.call('HSET', KEYS[1], 'f' .. i, i) end"
        send_all(node, (("EVAL", script, 1, BIG, i) for i in range(0, self.FIELDS, 10_000)), 1)

    def assert_writes_pass(self, node: Node, finished: Finished) -> None:
        """Writes to the big key until `finished`.

        A write that waits for the snapshot is overtaken by another client's later requests.
        """
        deadline = time.monotonic() + SECONDS * PATIENCE
        writes = 0
        with node.connect() as writer, node.connect() as other:
            writer.call("PING")
            while writes == 0 or not finished():
                self.assertLess(time.monotonic(), deadline, "the snapshot does not end")
                writer.send("HINCRBY", BIG, "counter", 1)
                writes += 1
                overtaking = 0
                while int(other.call("HGET", BIG, "counter") or 0) < writes:
                    overtaking += 1
                    self.assertLessEqual(overtaking, self.OVERTAKING_MAX, "the write waits")
                self.assertEqual(writer.read(), writes)
                time.sleep(0.002)

    def test_a_write_does_not_wait_for_a_save(self) -> None:
        node = self.standalone()
        self.fill_big(node)
        digest = node.call("DEBUG", "DIGEST")
        self.assert_writes_pass(node, begin_save(node))
        node.kill()
        node.start()
        self.assertEqual(node.call("DEBUG", "DIGEST"), digest)

    @slotmesh_only("the log's wording")
    def test_a_child_saves_a_huge_element_and_its_memory_is_shown(self) -> None:
        node = self.standalone({"rdb-key-save-delay": 10**9})
        node.call("HSET", BIG, "field", random.randbytes(20 * MB))
        keys = 400
        send_all(node, [("SELECT", 1),
                        *(("SET", i, random.randbytes(100_000)) for i in range(keys))])
        digest = node.call("DEBUG", "DIGEST")
        saved = begin_save(node)
        wait_until(lambda: "in small parts" in node.process.log(), SECONDS, "the save forks")
        send_all(node, [("SELECT", 1), *(("SETRANGE", i, 0, bytes(100_000)) for i in range(keys))])
        wait_until(lambda: int(node.info("persistence")["current_cow_size"]) > 20 * MB, SECONDS,
                   "INFO shows the copied pages")
        node.call("CONFIG", "SET", "rdb-key-save-delay", 0)
        wait_until(saved, SECONDS, "the save has ended")
        info = node.info("persistence")
        self.assertEqual(info["current_cow_size"], "0")
        self.assertGreater(int(info["rdb_last_cow_size"]), 20 * MB)
        node.call("DEBUG", "RELOAD", "NOSAVE")
        self.assertEqual(node.call("DEBUG", "DIGEST"), digest)

    @slotmesh_only("atomic moves")
    def test_a_move_that_forks_shows_the_memory_of_its_child(self) -> None:
        source, target = self.members(2)
        source.call("HSET", BIG, "field", random.randbytes(20 * MB))
        begin_half_move(source, target)
        self.assert_moved(source)
        self.assertGreater(await_move(source)["cow_size"], 0)

    def test_a_write_does_not_wait_for_a_full_sync(self) -> None:
        primary, replica = self.standalone(), self.standalone()
        self.fill_big(primary)
        self.assert_writes_pass(primary, begin_full_sync(primary, replica))
        self.assert_catches_up(primary, replica)

    @not_sanitized("the allocator has no counters")
    def test_a_write_does_not_wait_for_a_move(self) -> None:
        source, target = self.members(2)
        self.fill_big(source)
        half = (used_memory(source) + used_memory(target)) // 2
        with no_fence(source):
            begin_half_move(source, target)
            self.assert_writes_pass(source, lambda: used_memory(target) > half)
            digest = source.call("DEBUG", "DIGEST-VALUE", BIG)
        self.assert_moved(source)
        self.assertEqual(target.call("DEBUG", "DIGEST-VALUE", BIG), digest)

    @slotmesh_only("backups")
    @not_sanitized("freed memory stays in quarantine")
    def test_a_backup_takes_a_value_of_few_large_elements_in_parts(self) -> None:
        node, restored = self.standalone(), self.standalone()
        fields = 100
        send_all(node, (("HSET", BIG, i, random.randbytes(MB)) for i in range(fields)), 1)
        tool, folder = self.settings.cli_binary, self.path("backups")
        with memory_samples(node) as samples:
            run([tool, "--node", node.address, "backup", "now", "--to", folder])
        self.assertLess(max(samples) - samples[0], fields * MB * 2 // 3)
        run([tool, "--node", restored.address, "restore", folder,
             "--server-binary", self.settings.node_binary])
        self.assertEqual(restored.call("DEBUG", "DIGEST"), node.call("DEBUG", "DIGEST"))


def engine_sleeps(node: Node) -> int:
    status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text(encoding="ascii")
    return int(re.findall(r"^voluntary_ctxt_switches:\s*(\d+)", status, re.MULTILINE)[0])


@expand_cases
class FrozenReplicaTest(PressureTest):
    def test_the_engine_neither_sleeps_nor_hoards_for_it(self) -> None:
        # The bounds of docs/concepts/snapshots.md, with 3 MiB for the stream and the clients.
        flooded_max, spilled_max = (41 + 3) << 20, (19 + 3) << 20
        node = self.standalone()
        keys = 24_000
        fill(node, keys)
        script = "for i = ARGV[1], ARGV[1] + 199 do redis.call('EXPIRE', i, 200000) end"
        memory = used_memory(node)
        with frozen_full_sync(node):
            node.await_field("persistence", "rdb_bgsave_in_progress", "1")
            sleeps = engine_sleeps(node)
            send_all(node, (("EVAL", script, 0, first) for first in range(0, keys, 200)))
            self.assertLess(engine_sleeps(node) - sleeps, keys // 20)
            self.assertLess(used_memory(node) - memory, flooded_max)
            wait_until(lambda: used_memory(node) - memory < spilled_max, SECONDS,
                       "the saved keys have spilled")

    @slotmesh_only("a peer has one child process at a time")
    @cases("save", "full_sync", "move")
    def test_it_holds_up_no_other(self, case: str) -> None:
        source, other = self.members(2)
        fill(source, 12_000, MOVED_TAG)
        digest = source.call("DEBUG", "DIGEST")
        with frozen_full_sync(source):
            source.await_field("persistence", "rdb_bgsave_in_progress", "1")
            begin = begin_full_sync if case == "full_sync" else begin_half_move
            finished = begin_save(source) if case == "save" else begin(source, other)
            wait_until(finished, 10, f"the {case} has ended")
        if case == "save":
            other = self.standalone()
            shutil.copy(f"{source.folder}/dump.rdb", other.folder)
            other.call("DEBUG", "RELOAD", "NOSAVE")
        self.cluster.wait_healthy()
        self.assertEqual(other.call("DEBUG", "DIGEST"), digest)


class OutputLimitTest(PressureTest):
    @slotmesh_only("a peer needs a second channel")
    def test_a_full_sync_under_writes_finishes_at_the_first_try(self) -> None:
        # The writes during the slowed sync amount to about four times the limit.
        primary = self.standalone({LIMIT: "replica 8mb 0 0",
                                   "rdb-key-save-delay": int(2000 * SLOWNESS)})
        replica = self.standalone()
        fill(primary, 2000)
        linked = begin_full_sync(primary, replica)
        value = random.randbytes(100_000)
        with client(primary, lambda: [("SET", random.randrange(50), value)], 0.01 * SLOWNESS):
            wait_until(lambda: linked() or harm_to(primary).full_syncs > 1, SECONDS,
                       "the first full sync has ended")
        self.assert_catches_up(primary, replica)
        self.assertEqual(harm_to(primary), Harm(full_syncs=1))

    def assert_dropped_and_logged(self, node: Node, flood: Command, name: str) -> None:
        def dropped() -> bool:
            send_all(node, [flood] * 40)
            return node.info("stats")["client_output_buffer_limit_disconnections"] != "0"

        def logged() -> bool:
            return any(LIMIT in line and name in line for line in node.process.log().splitlines())

        wait_until(dropped, 3, "the connection is dropped")
        wait_until(logged, 2, f"a log line has {LIMIT} and {name}")

    @slotmesh_only("the log's wording")
    def test_the_log_names_a_dropped_replica(self) -> None:
        primary, replica = self.standalone({LIMIT: "replica 2mb 0 0"}), self.standalone()
        wait_until(begin_full_sync(primary, replica), SECONDS, "the replica has its copy")
        with primary.connect() as connection:
            connection.call("SET", "key", 1)
            self.assertEqual(connection.call("WAIT", 1, 0), 1)
        replica.process.pause()
        self.assert_dropped_and_logged(primary, ("SET", "key", bytes(100_000)), replica.address)

    @slotmesh_only("the log's wording")
    def test_the_log_names_a_dropped_subscriber(self) -> None:
        node = self.standalone({LIMIT: "pubsub 2mb 0 0"})
        with node.connect() as subscriber:
            subscriber.call("CLIENT", "SETNAME", "sleeper")
            subscriber.call("SUBSCRIBE", "news")
            self.assert_dropped_and_logged(node, ("PUBLISH", "news", bytes(100_000)), "sleeper")

    @slotmesh_only("a peer logs nothing")
    def test_the_log_names_maxclients(self) -> None:
        node = self.standalone()
        with node.connect() as only:
            only.call("CONFIG", "SET", "maxclients", 1)
            with node.connect():
                wait_until(lambda: "its maxclients of 1." in node.process.log(), SECONDS,
                           "the refusal is logged")


@not_sanitized("the allocator has no counters")
class MoveUnderPressureTest(PressureTest):
    KEYS = 5000
    BYTES = KEYS * VALUE_BYTES

    @contextlib.contextmanager
    def copied_move(self, source: Node, target: Node) -> Iterator[None]:
        """The block runs after most keys have arrived, and before the fence."""
        fill(source, self.KEYS, MOVED_TAG)
        with no_fence(source):
            begin_half_move(source, target)
            wait_until(lambda: used_memory(target) > self.BYTES, SECONDS, "the keys have arrived")
            yield
        self.assert_moved(source)

    def test_a_new_replica_of_the_target_catches_up_before_the_fence(self) -> None:
        source, target, replica = self.members(3)
        with self.copied_move(source, target):
            wait_until(begin_full_sync(target, replica), SECONDS, "the replica is linked")
            wait_until(lambda: used_memory(replica) > self.BYTES, 5, "the replica has the keys")
        self.assert_catches_up(target, replica)
        self.assertEqual(replica.call("DBSIZE"), self.KEYS)

    def test_a_command_of_over_a_million_words_moves(self) -> None:
        source, target = self.members(2)
        elements = 1_100_000
        with self.copied_move(source, target):
            source.call("RPUSH", BIG, *[b"x"] * elements)
        self.assertEqual(target.call("LLEN", BIG), elements)
