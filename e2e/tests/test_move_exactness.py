"""A slot move carries each write as a replica would get it, and its fence holds for modules too."""

import contextlib
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness.modules import module
from harness.process import json_in
from harness.resp import RespError
from harness.single_port import SinglePortCluster
from harness.slot_moves import await_move, begin_move, newest_move
from harness.slots import hash_slot
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.synced_shard import form_shard
from harness.waits import wait_until

SECONDS = 30
# The walk visits the slots in ascending order: 3300 for {b}, and 15495 for {a}.
EARLY, LATE = "{b}", "{a}"
# A stopped target takes at most 4 MiB, so the walk cannot get past so much filler.
FILLER = [("SET", f"{EARLY}filler:{i}", "x" * 10_000) for i in range(1000)]
STREAM_BUFFER_BYTES = 6 << 20  # A full window counts three times.
LIST = LATE + "list"


class TwoPrimariesTest(E2eTest):
    """A source with all slots, and a target without any."""

    size = 2
    # The tests stop the target for a moment, which must not count as a failure.
    options: dict[str, object] = {"cluster-node-timeout": 30_000}

    def setUp(self) -> None:
        options = {"enable-debug-command": "yes", "enable-module-command": "yes",
                   "cluster-allow-replica-migration": "no", "loadmodule": module("unruly"),
                   **self.options}
        folder = self.path(self._testMethodName)
        self.cluster = SinglePortCluster(self.settings, folder, self.size, options)
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        form_shard(self.cluster, self.size - 1)
        self.source, self.target = self.cluster.nodes[0], self.cluster.nodes[-1]
        self.client = self.source.connect()
        self.addCleanup(self.client.close)

    def moves_in_status(self) -> Any:
        """Unlike GETSLOTMIGRATIONS, this includes whole databases."""
        return json_in(self.cluster.slotmesh("status", "-o", "json"))["migrations"]

    def await_state(self, state: str) -> None:
        wait_until(lambda: newest_move(self.source)["state"] == state, SECONDS, state)

    def assert_moved(self) -> None:
        ended = await_move(self.source)
        self.assertEqual(ended["state"], "success", ended["message"])
        self.cluster.wait_agreed(self.cluster.nodes)

    @contextlib.contextmanager
    def stopped_target(self) -> Iterator[None]:
        self.target.process.pause()
        try:
            yield
        finally:
            self.target.process.resume()

    @contextlib.contextmanager
    def copied(self, slot: int) -> Iterator[None]:
        """Runs the block between the snapshot and the fence of a move."""
        self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(slot, self.source, self.target)
        self.await_state("waiting-to-pause")
        yield
        self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)

    @contextlib.contextmanager
    def fenced(self) -> Iterator[None]:
        """Runs the block while the slot of LIST is fenced, before the commit is proposed."""
        with contextlib.ExitStack() as stack:
            with self.copied(hash_slot(LIST)):
                stack.enter_context(self.stopped_target())
            self.await_state("fenced")
            yield

    def counts(self) -> dict[str, int]:
        counted = self.source.call("unruly.counts")
        return dict(zip(("accepted", "refused", "avoided", "missed"), counted, strict=True))

    def await_more(self, count: str) -> None:
        before = self.counts()[count]
        wait_until(lambda: self.counts()[count] > before, SECONDS, f"a write is {count}")


@slotmesh_only("its slot moves")
@expand_cases
class WritesDuringTheWalkTest(TwoPrimariesTest):
    def hold_walks(self) -> None:
        """A slow save makes the next snapshot wait for its turn."""
        self.source.call("CONFIG", "SET", "rdb-key-save-delay", 100_000)
        self.source.call("BGSAVE")

    @contextlib.contextmanager
    def stalled_walk(self) -> Iterator[None]:
        """Runs the block while the walk of the move that has begun is stuck in the filler."""
        wait_until(lambda: [row["state"] for row in self.moves_in_status()] == ["copying"], SECONDS,
                   "it waits")
        with self.stopped_target():
            self.source.call("BGSAVE", "CANCEL")
            wait_until(lambda: self.source.info()["rdb_bgsave_in_progress"] == "0"
                       and int(self.source.info()["mem_snapshot_buffers"]) > STREAM_BUFFER_BYTES,
                       SECONDS, "the walk has filled the stream")
            yield

    def move_all_around(self, *writes: tuple[object, ...]) -> list[object]:
        self.client.pipeline(FILLER)
        self.hold_walks()
        words = ("SLOTSRANGE", 0, 16383, "NODE", self.target.node_id())
        self.source.call("CLUSTER", "MIGRATESLOTS", *words)
        with self.stalled_walk():
            replies = self.client.pipeline(list(writes))
            digest = self.source.call("DEBUG", "DIGEST")
        self.assert_moved()
        self.assertEqual(self.target.call("DEBUG", "DIGEST"), digest)
        return replies

    def test_pfcount_stores_its_count_on_the_target_too(self) -> None:
        key = LATE + "count"
        self.assertEqual(self.move_all_around(("PFADD", key, "x"), ("PFCOUNT", key)), [1, 1])

    def test_sort_finds_the_keys_of_its_patterns(self) -> None:
        self.client.call("RPUSH", LATE + "ids", "x", "y")
        for name, price in (("x", 2), ("y", 1)):
            self.client.call("MSET", f"{LATE}price:{name}", price, f"{LATE}name:{name}", name * 3)
        self.move_all_around(("SORT", LATE + "ids", "BY", LATE + "price:*", "GET", LATE + "name:*",
                              "STORE", LATE + "sorted"))
        self.assertEqual(self.target.call("LRANGE", LATE + "sorted", 0, -1), [b"yyy", b"xxx"])

    def test_a_command_of_a_module_finds_an_undeclared_key_as_it_was(self) -> None:
        self.client.call("SET", LATE + "original", "first")
        self.move_all_around(("unruly.mirror", LATE + "mirror", LATE + "original"),
                             ("unruly.mirror", LATE + "again", LATE + "mirror"),
                             ("SET", LATE + "mirror", "second"))
        self.assertEqual(self.target.call("GET", LATE + "again"), b"first")

    def test_a_command_of_a_module_may_write_and_reply_with_an_error(self) -> None:
        (reply,) = self.move_all_around(("unruly.attempt", LATE + "attempts"))
        self.assertIsInstance(reply, RespError)
        self.assertEqual(self.target.call("GET", LATE + "attempts"), b"1")
        self.assertEqual(self.target.info("stats")["unexpected_error_replies"], "0")

    def test_a_module_may_replicate_a_write_before_it_applies_it(self) -> None:
        self.client.call("RPUSH", LIST, "old")
        self.move_all_around(("unruly.tell", "RPUSH", LIST, "new"),
                             ("unruly.quietly", "RPUSH", LIST, "new"))
        self.assertEqual(self.target.call("LRANGE", LIST, 0, -1), [b"old", b"new"])

    def test_a_module_may_use_scripts_and_their_rules(self) -> None:
        self.target.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.client.call("SET", LATE + "n", 10)
        script = ("EVAL", "return redis.call('INCR', KEYS[1])", 1, LATE + "n")
        self.move_all_around(("unruly.strict", LATE + "n", "INCR", LATE + "n"),
                             ("unruly.quietly", *script), ("unruly.tell", *script))
        self.assertEqual(self.target.call("GET", LATE + "n"), b"12")

    @cases("kept", "flushed")
    def test_a_command_of_a_module_sees_all_of_a_whole_database_that_is(self, fate: str) -> None:
        self.cluster.create_database(1, self.source)
        with self.source.connect_single(1) as client, ThreadPoolExecutor() as pool:
            client.pipeline(FILLER)
            self.hold_walks()
            move = pool.submit(self.cluster.move_database, 1, self.target)
            with self.stalled_walk():
                client.call("unruly.size", "before")
                if fate == "flushed":
                    client.call("FLUSHDB")
                client.call("unruly.size", "after")
                sizes = client.call("MGET", "before", "after")
            move.result()
        self.assertEqual(sizes, [b"1000", b"1001"] if fate == "kept" else [None, b"0"])
        self.assertEqual(self.target.call_single("MGET", "before", "after", database=1), sizes)


@slotmesh_only("its slot moves")
@expand_cases
class EffectsOfModulesTest(TwoPrimariesTest):
    @cases("first", "last")
    def test_a_deletion_across_slots_is_split_if_the_moving_key_comes(self, place: str) -> None:
        keys = [LATE, EARLY] if place == "first" else [EARLY, LATE]
        for key in (*keys, LATE + "other"):
            self.client.call("SET", key, 1)
        with self.copied(hash_slot(LATE)):
            self.client.pipeline([*(("unruly.quietly", "DEL", key) for key in keys),
                                  ("unruly.tell", "DEL", *keys)])
        self.assert_moved()
        self.assertEqual(self.target.call("KEYS", "*"), [b"{a}other"])

    def test_a_write_across_slots_that_cannot_be_split_aborts_the_move(self) -> None:
        with self.copied(hash_slot(LATE)):
            self.client.call("unruly.tell", "RENAME", EARLY, LATE)
        self.assertIn("RENAME with keys both inside", await_move(self.source)["message"])

    def test_a_failed_write_is_reported_as_propagation_error_behavior_says(self) -> None:
        self.client.call("SET", LATE, "text")
        self.target.call("CONFIG", "SET", "propagation-error-behavior", "panic-on-replicas")
        with self.copied(hash_slot(LATE)):
            self.client.call("unruly.tell", "INCR", LATE)
        self.assertIn("incr failed on the target", await_move(self.source)["message"])

        self.target.call("CONFIG", "SET", "propagation-error-behavior", "ignore")
        with self.copied(hash_slot(LATE)):
            self.client.call("unruly.tell", "INCR", LATE)
        self.assert_moved()
        self.assertIn("continues although incr failed on the target", self.target.process.log())
        self.assertEqual(self.target.info("stats")["unexpected_error_replies"], "2")

    def test_a_target_that_lacks_the_module_aborts_the_move(self) -> None:
        self.source.call("MODULE", "LOAD", module("later"))
        with self.copied(hash_slot(LATE)):
            self.client.call("later.put", LATE, 1)
        self.assertIn("lacks the command 'later.put'", await_move(self.source)["message"])
        self.assertEqual(self.source.call("GET", LATE), b"1")


@slotmesh_only("its fence")
@expand_cases
class FenceTest(TwoPrimariesTest):
    def assert_all_accepted_writes_have_moved(self) -> None:
        self.assert_moved()
        self.assertEqual(self.target.call("LLEN", LIST), 1 + self.counts()["accepted"])

    def test_a_module_learns_of_it_and_its_job_cannot_write_through_it(self) -> None:
        self.client.call("RPUSH", LIST, "first")
        self.client.call("unruly.start", "job", "rude", LIST)
        self.client.call("SET", EARLY, 1)
        self.assertEqual(self.client.call("unruly.avoids"), 0)
        with self.fenced():
            self.assertEqual(self.client.call("unruly.avoids"), 1)
            self.client.call("SET", EARLY, 2)
            self.assertEqual(self.counts(), {"accepted": 1, "refused": 1, "avoided": 0,
                                             "missed": 0})
        self.assert_all_accepted_writes_have_moved()
        self.assertEqual(self.client.call("unruly.avoids"), 0)

    def test_a_job_that_obeys_it_misses_no_write_to_another_slot(self) -> None:
        staying = EARLY + "list"
        self.client.call("RPUSH", staying, "first")
        self.client.call("unruly.start", "job", "polite", staying)
        self.client.call("SET", EARLY, 1)
        with self.fenced():
            self.client.send("SET", EARLY, 2)
            self.source.await_field("clients", "blocked_clients", "1")
        self.assertEqual(self.client.read(), "OK")
        self.assertEqual(self.client.call("LLEN", staying), 3)

    def test_a_change_through_a_pointer_aborts_the_move_in_time(self) -> None:
        self.client.call("SET", LIST, "00")
        self.client.call("unruly.start", "job", "in-place", LIST)
        with self.fenced():
            self.client.call("SET", EARLY, 1)
        self.assertIn("a fenced slot was changed", await_move(self.source)["message"])
        self.assertEqual(self.client.call("GET", LIST), b"01")

    @cases("polite", "rude", "replicate-first")
    def test_migrate_takes_each_accepted_write_of_a_timer_that_is(self, manner: str) -> None:
        self.client.call("RPUSH", LIST, "first")
        slot = hash_slot(LIST)
        self.target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", self.source.node_id())
        self.source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", self.target.node_id())
        self.client.call("unruly.start", "timer", manner, LIST)
        with self.stopped_target():
            self.client.send("MIGRATE", self.target.host, self.target.port, LIST, 0, 600_000)
            self.await_more("avoided" if manner == "polite" else "missed")
        self.assertEqual(self.client.read(), "OK")
        with self.target.connect() as reader:
            _, length = reader.pipeline([("ASKING",), ("LLEN", LIST)])
        self.assertEqual(length, 1 + self.counts()["accepted"])

    @cases("timer_polite", "thread_polite", "timer_rude", "thread_rude", "thread_replicate-first",
           "thread_call", "thread_call-and-replicate")
    def test_moves_succeed_and_keep_each_accepted_write_of_a(self, writer: str) -> None:
        self.client.call("RPUSH", LIST, "first")
        length = 1
        for _ in range(6):
            self.source.call("unruly.start", *writer.split("_"), LIST)
            self.await_more("accepted")
            begin_move(hash_slot(LIST), self.source, self.target)
            self.assert_moved()
            self.source.call("unruly.stop")
            length += self.counts()["accepted"]
            self.assertEqual(self.target.call("LLEN", LIST), length)
            self.source, self.target = self.target, self.source


@slotmesh_only("its fence")
class LongFenceTest(TwoPrimariesTest):
    """The source has a replica, which relays."""

    size = 3

    def test_clients_of_the_single_port_outwait_it_and_their_requests_run_once(self) -> None:
        self.cluster.create_database(0, self.source)
        replica = self.cluster.await_replica(self.source)
        nodes = (self.source, replica)
        writers = [self.enterContext(node.connect_single()) for node in nodes]
        transactions = [self.enterContext(node.connect_single()) for node in nodes]
        for number, connection in enumerate(transactions):
            connection.pipeline([("MULTI",), ("INCR", f"in-transaction:{number}")])

        self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        pool = ThreadPoolExecutor()
        self.addCleanup(pool.shutdown, wait=False)  # After a failure, the move may still be held.
        move = pool.submit(self.cluster.move_database, 0, self.target)
        wait_until(lambda: [row["state"] for row in self.moves_in_status()] == ["copying"], SECONDS,
                   "the database moves")
        # The slot's move begins later, so the database reaches its fence no later than the slot.
        with self.fenced():
            for number, connection in enumerate(writers):
                connection.send("INCR", f"alone:{number}")
            for connection in transactions:
                connection.send("EXEC")
            self.source.await_field("clients", "blocked_clients", "4")
            # Without a majority, the source cannot end the fence by aborting the move.
            replica.process.pause()
            self.addCleanup(replica.process.resume)
            # This refusal shows that the others have waited longer than the ordinary port allows.
            self.assertEqual(self.client.try_call("RPUSH", LIST, "late").code, "TRYAGAIN")
            replica.process.resume()
        move.exception()  # Waits for its end. It may have been aborted.
        self.assertEqual([connection.read() for connection in writers], [1, 1])
        self.assertEqual([connection.read() for connection in transactions], [[1], [1]])


@slotmesh_only("its leases")
@expand_cases
class LeaseTest(TwoPrimariesTest):
    """The source has a replica."""

    size = 3
    options = {}

    def setUp(self) -> None:
        super().setUp()
        self.replica = self.cluster.await_replica(self.source)
        self.client.call("RPUSH", LIST, "first")

    @cases("polite", "rude", "replicate-first", "call", "call-and-replicate")
    def test_a_hand_over_keeps_each_accepted_write_of_a_timer_that_is(self, manner: str) -> None:
        self.client.call("unruly.start", "timer", manner, LIST)
        self.await_more("accepted")
        self.cluster.slotmesh("failover", self.replica.address)
        self.assertEqual(self.replica.call("LLEN", LIST), 1 + self.counts()["accepted"])

    # "call-and-replicate" is missing, because Call also fails while the cluster is down. A module
    # that then replicates anyway makes its replica differ, as on Valkey.
    @cases("rude", "replicate-first", "call")
    def test_a_thread_cannot_write_until_the_lease_is_back_if_it_is(self, manner: str) -> None:
        self.client.call("unruly.start", "thread", manner, LIST)
        # The replica must not take over when it resumes.
        self.replica.call("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        self.replica.process.pause()
        self.addCleanup(self.replica.process.resume)
        with self.stopped_target():
            wait_until(lambda: self.counts()["refused"] > 0, SECONDS, "the lease has ended")
            accepted = self.counts()["accepted"]
            self.await_more("refused")
            self.assertEqual(self.counts()["accepted"], accepted)
        self.replica.process.resume()
        self.await_more("accepted")
        self.client.call("unruly.stop")
        wait_until(lambda: self.client.call("LLEN", LIST) == 1 + self.counts()["accepted"]
                   and self.replica.call("DEBUG", "DIGEST") == self.source.call("DEBUG", "DIGEST"),
                   SECONDS, "both copies have exactly the accepted writes")

    def test_a_module_learns_that_the_lease_has_ended(self) -> None:
        self.client.call("unruly.start", "timer", "polite", LIST)
        self.replica.kill()
        self.target.kill()
        self.await_more("avoided")
        self.assertEqual(self.client.call("unruly.avoids"), 1)

    def test_a_replica_does_not_get_the_writes_of_a_reloaded_aof_again(self) -> None:
        self.source.call("CONFIG", "SET", "appendonly", "yes")
        self.source.await_idle()
        self.client.pipeline([("RPUSH", LIST, "second"), ("DEBUG", "LOADAOF"),
                              ("RPUSH", LIST, "third"), ("WAIT", 1, 0)])
        self.assertEqual(self.client.call("LLEN", LIST), 3)
        self.assertEqual(self.replica.call("DEBUG", "DIGEST"), self.source.call("DEBUG", "DIGEST"))

    def test_a_replica_applies_the_scripts_of_a_module_and_its_calls_by_their_rules(self) -> None:
        script = ("EVAL", "return redis.call('INCR', KEYS[1])", 1, LATE)
        self.client.pipeline([("unruly.strict", LATE, "INCR", LATE), ("unruly.quietly", *script),
                              ("unruly.tell", *script), ("WAIT", 1, 0)])
        with self.replica.connect() as reader:
            self.assertEqual(reader.pipeline([("READONLY",), ("GET", LATE)]), ["OK", b"2"])


@slotmesh_only("its cluster has a single port")
class CancelledKeyByKeyMoveTest(TwoPrimariesTest):
    def give_up_a_move(self) -> None:
        slot, owner = hash_slot(LATE), self.source.node_id()
        self.source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", self.target.node_id())
        self.target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", owner)
        for node in (self.source, self.target):
            self.assertEqual(node.call("CLUSTER", "SETSLOT", slot, "NODE", owner), "OK")

    def test_setslot_node_closes_an_empty_slot_on_its_owner(self) -> None:
        self.give_up_a_move()
        self.assertEqual(self.client.call("MSET", LATE + "1", 1, LATE + "2", 2), "OK")
        self.assertNotIn(b"->-", self.source.call("CLUSTER", "NODES"))

    def test_a_slot_with_keys_stays_open(self) -> None:
        self.client.call("SET", LATE, 1)
        self.give_up_a_move()
        self.assertEqual(self.client.try_call("GET", LATE + "absent").code, "ASK")
