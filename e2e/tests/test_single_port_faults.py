"""Clients of the single port while their database moves and its primary changes."""

import contextlib
import hashlib
import threading
import time
from functools import partial

from harness.pressure import repeating
from harness.resp import Push, RespError
from harness.single_port import SinglePortTest
from harness.waits import node_timeout, wait_until

SECONDS = 30
WAIT_SECONDS = 0.3
BUSY_CLIENTS = 8
READS = [("GET", "n"), ("EVAL_RO", "return redis.call('GET', 'n')", 0)]


class Counter(threading.Thread):
    """Counts on one connection by INCR, a transaction and a script, and checks every reply."""

    def __init__(self, connection, key):
        super().__init__()
        self.connection, self.key = connection, key
        self.count = 0
        self.failure = None
        self.stopping = threading.Event()

    def run(self):
        incr = ("INCR", self.key)
        script = ("EVAL", "return redis.call('INCR', ARGV[1])", 0, self.key)
        try:
            while not self.stopping.wait(0.002):
                n = self.count
                replies = self.connection.pipeline([incr, script, ("MULTI",), incr, ("EXEC",)])
                if replies != [n + 1, n + 2, "OK", "QUEUED", [n + 3]]:
                    raise ValueError(f"after {n}: {replies}")
                self.count += 3
        except (OSError, ValueError) as error:
            self.failure = error

    def await_progress(self):
        before = self.count
        wait_until(lambda: self.failure or self.count > before + 6, SECONDS, f"{self.key} grows")


def delay_others(connection):
    with contextlib.suppress(OSError):  # The connection closes when its node stops.
        connection.call("DEBUG", "SLEEP", 0.004)


class SinglePortFaultsTest(SinglePortTest):
    replicas = 1
    options = {"cluster-node-timeout": node_timeout(1000), "enable-debug-command": "yes",
               "appendonly": "yes", "min-in-sync": "1"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster.create_database(0, cls.cluster.nodes[0])

    def setUp(self):
        super().setUp()
        self.owner = self.cluster.owner_of(0)
        self.replica = self.cluster.await_replica(self.owner)
        self.far = next(node for node in self.cluster.primaries() if node is not self.owner)
        self.far.call_single("FLUSHALL")

    def restart(self, node):
        node.kill()
        node.start()
        self.cluster.wait_healthy()

    def start_counters(self, nodes):
        counters = [Counter(self.connect(node), f"n{node.port}") for node in nodes]
        for counter in counters:
            counter.start()
            self.addCleanup(counter.stopping.set)
            counter.await_progress()
        return counters

    def assert_unbroken(self, counters):
        for counter in counters:
            counter.await_progress()
            counter.stopping.set()
            counter.join()
        self.assertEqual([counter.failure for counter in counters], [None] * len(counters))

    def await_blocked(self, count):
        wait_until(lambda: self.owner.info("clients")["blocked_clients"] == str(count),
                   SECONDS, f"{count} clients wait at the owner")

    def start_waiters(self, nodes):
        waiters = [self.connect(node) for node in nodes]
        for waiter in waiters:
            waiter.send("BLPOP", "jobs", "other", 0)
        self.await_blocked(len(nodes))
        return waiters

    def assert_served(self, waiters):
        jobs = [b"%d" % number for number in range(len(waiters))]
        self.far.call_single("RPUSH", "jobs", *jobs)
        replies = sorted(waiter.read() for waiter in waiters)
        self.assertEqual(replies, [[b"jobs", job] for job in jobs])

    def test_moves_are_invisible_on_every_node(self):
        counters = self.start_counters(self.cluster.nodes)
        waiters = self.start_waiters(self.cluster.nodes)
        for target in (self.far, self.owner, self.far):
            self.cluster.move_database(0, target)
        self.assert_unbroken(counters)
        self.assert_served(waiters)

    def test_planned_failovers_are_invisible_on_every_node(self):
        counters = self.start_counters(self.cluster.nodes)
        waiters = self.start_waiters(self.cluster.nodes)
        for successor in (self.replica, self.owner):
            successor.call("CLUSTER", "FAILOVER")
            wait_until(successor.is_primary, SECONDS, "the replica has taken over")
            self.cluster.await_replica(successor)
        self.assert_unbroken(counters)
        self.assert_served(waiters)

    def test_synced_waits_that_time_out_during_a_hand_over_keep_their_connections(self):
        for node in (self.owner, self.replica):
            node.call("CONFIG", "SET", "write-safety", "synced")
            self.addCleanup(node.call, "CONFIG", "SET", "write-safety", "async")
        self.far.call_single("SET", "synced", 1)
        waiters = [self.connect(node) for node in (self.owner, self.replica)]
        for waiter in waiters:
            waiter.call("GET", "synced")
            waiter.send("BLPOP", "nothing", WAIT_SECONDS)
        with contextlib.ExitStack() as frozen:  # The hand-over waits for the majority.
            for node in set(self.cluster.nodes) - {self.owner, self.replica}:
                node.process.pause()
                frozen.callback(node.process.resume)
            self.replica.call("CLUSTER", "FAILOVER")
            time.sleep(1.5 * WAIT_SECONDS)
        self.assertEqual([waiter.read() for waiter in waiters], [None, None])
        wait_until(self.replica.is_primary, SECONDS, "the replica has taken over")
        self.cluster.wait_healthy()

    def test_a_shutdown_that_hands_over_is_invisible_on_other_nodes(self):
        counters = self.start_counters([self.replica, self.far])
        waiters = self.start_waiters([self.replica, self.far])
        self.owner.call("CONFIG", "SET", "shutdown-on-sigterm", "failover")
        self.addCleanup(self.restart, self.owner)
        self.owner.stop()
        self.assert_unbroken(counters)
        self.assert_served(waiters)

    def restart_while_busy(self, owner, requests):
        """Raises if a relayed request fails. Slow clients keep its link in the run queue."""
        with contextlib.ExitStack() as clients:
            steps = [partial(delay_others, clients.enter_context(owner.connect()))
                     for _ in range(BUSY_CLIENTS)]
            steps += [partial(self.connect(self.far).call, *request) for request in requests]
            for step in steps:
                clients.enter_context(repeating(step, pause=0.002))
            clients.callback(self.restart, owner)
            for request in requests:  # Meanwhile, the queue fills.
                self.far.call_single(*request)
            owner.stop()

    def test_a_busy_owner_that_hands_over_closes_no_relayed_client(self):
        self.far.call("CONFIG", "SET", "write-safety", "synced")
        self.addCleanup(self.far.call, "CONFIG", "SET", "write-safety", "async")
        for owner in (self.owner, self.replica) * 2:
            self.cluster.await_replica(owner)
            owner.call("CONFIG", "SET", "shutdown-on-sigterm", "failover")
            self.restart_while_busy(owner, [("INCR", "n"), ("BLPOP", "none", 0.01), *READS] * 2)

    def test_a_busy_owner_that_shuts_down_closes_no_relayed_reader(self):
        self.restart_while_busy(self.owner, READS * 3)

    def test_scans_stay_complete_across_a_move_and_a_failover(self):
        client = self.connect(self.far)
        names = {b"%d" % number for number in range(2000)}
        pairs = [word for name in names for word in (name, name)]
        client.pipeline([("MSET", *pairs), ("HSET", "h", *pairs), ("SADD", "s", "x", *names),
                         ("ZADD", "z", *pairs)])
        cursors = dict.fromkeys([("SCAN",), ("HSCAN", "h"), ("SSCAN", "s"), ("ZSCAN", "z")], b"0")
        missing = {scan: set(names) for scan in cursors}

        def step():
            for scan, cursor in list(cursors.items()):
                cursors[scan], found = client.call(*scan, cursor, "COUNT", 600)
                missing[scan] -= set(found)
                if cursors[scan] == b"0":
                    del cursors[scan]

        step()
        self.cluster.move_database(0, self.far)
        step()
        successor = self.cluster.await_replica(self.far)
        successor.call("CLUSTER", "FAILOVER")
        wait_until(successor.is_primary, SECONDS, "the replica has taken over")
        while cursors:
            step()
        self.assertEqual([len(left) for left in missing.values()], [0] * 4)

    def test_a_move_breaks_a_watch_and_resets_tracking(self):
        clients = [self.connect(node, protocol=3) for node in (self.owner, self.replica, self.far)]
        caches = [self.connect(node, protocol=3) for node in (self.owner, self.replica, self.far)]
        for client, cache in zip(clients, caches, strict=True):
            client.pipeline([("WATCH", "w"), ("MULTI",), ("INCR", "n")])
            cache.pipeline([("CLIENT", "TRACKING", "ON"), ("GET", "k")])
        self.cluster.move_database(0, self.far)
        self.far.call_single("SET", "k", 1)
        self.assertEqual([client.call("EXEC") for client in clients], [None] * 3)
        self.assertIsNone(self.far.call_single("GET", "n"))
        for cache in caches:
            self.assertIn(cache.read(), [Push([b"invalidate", keys]) for keys in (None, [b"k"])])

    def test_a_death_closes_only_the_clients_whose_request_was_under_way(self):
        self.far.call("ACL", "SETUSER", "careful", "on", "nopass", "~*", "+@all", "synced-writes")
        idle, busy, reader = (self.connect(self.far) for _ in range(3))
        idle.call("AUTH", "careful", "")
        idle.call("XADD", "s", "1-1", "f", "old")
        reader.send("XREAD", "BLOCK", 0, "STREAMS", "s", "$")
        self.await_blocked(1)
        busy.call("SET", "ready", 1)
        # This write is never acknowledged, because the replica does not answer.
        self.replica.process.pause()
        self.addCleanup(self.replica.process.resume)
        busy.send_raw(b"CLIENT WRITE-SAFETY SYNCED\r\nINCR unsure\r\n")
        self.assertEqual(busy.read(), "OK")
        wait_until(lambda: self.owner.call_single("GET", "unsure"), SECONDS, "the write has run")
        self.addCleanup(self.restart, self.owner)
        self.owner.kill()
        self.replica.process.resume()
        self.assertRaises(ConnectionError, busy.read)
        self.assertEqual(idle.call("XADD", "s", "2-1", "f", "new"), b"2-1")
        self.assertEqual(reader.read(), [[b"s", [[b"2-1", [b"f", b"new"]]]]])
        self.assertEqual(idle.call("XLEN", "s"), 2)

    def test_a_key_of_another_type_does_not_end_a_wait_when_the_database_moves(self):
        requests = [("BLPOP", "text", 0), ("BLMOVE", "text", "to", "LEFT", "LEFT", 0),
                    ("BLMPOP", 0, 1, "text", "LEFT"), ("BZPOPMIN", "text", 0),
                    ("XREAD", "BLOCK", 0, "STREAMS", "old", "text", "$", "$")]
        self.far.call_single("XADD", "old", "1-1", "f", "v")
        nodes = (self.owner, self.far, self.replica)
        waiters = [(self.connect(node), request) for node in nodes for request in requests]
        for waiter, request in waiters:
            waiter.send(*request)
        self.await_blocked(len(waiters))
        self.far.call_single("SET", "text", "v")
        self.cluster.move_database(0, self.far)
        self.owner = self.far
        self.await_blocked(len(waiters))
        self.far.call_single("DEL", "text")
        self.far.call_single("RPUSH", "text", *["job"] * 9)
        self.far.call_single("ZADD", "text", 1, "a", 2, "b", 3, "c")
        self.far.call_single("XADD", "text", "1-1", "f", "v")
        for waiter, request in waiters:
            reply = waiter.read()
            self.assertTrue(reply and not isinstance(reply, RespError), f"{request}: {reply}")

    def test_a_script_that_came_by_eval_stays_known_after_a_move(self):
        client = self.connect(self.replica)
        script = b"return 'known'"
        client.call("EVAL", script, 0)
        self.cluster.move_database(0, self.far)
        self.assertEqual(client.call("EVALSHA", hashlib.sha1(script).hexdigest(), 0), b"known")

    def test_the_waiters_of_a_frozen_node_take_no_job(self):
        frozen = self.cluster.await_replica(self.far)
        waiters = self.start_waiters([frozen])
        self.addCleanup(frozen.process.resume)
        frozen.process.pause()
        self.await_blocked(0)
        self.far.call_single("RPUSH", "jobs", "kept")
        self.assertEqual(self.far.call_single("LLEN", "jobs"), 1)
        frozen.process.resume()
        self.assertEqual(waiters[0].read(), [b"jobs", b"kept"])

    def test_a_frozen_owner_is_left_for_its_successor(self):
        waiters = self.start_waiters([self.far, self.replica])
        stuck = self.connect(self.far)
        stuck.call("GET", "k")
        self.addCleanup(self.cluster.wait_healthy)
        self.addCleanup(self.owner.process.resume)
        self.owner.process.pause()
        stuck.send("INCR", "n")
        self.assertRaises(ConnectionError, stuck.read)
        self.assert_served(waiters)

    def test_too_few_copies_become_an_error_after_a_while(self):
        client = self.connect(self.far)
        client.call("CLIENT", "WRITE-SAFETY", "SYNCED")
        self.owner.call("CONFIG", "SET", "min-in-sync", 3)
        self.addCleanup(self.owner.call, "CONFIG", "SET", "min-in-sync", 1)
        reply = client.try_call("INCR", "n")
        self.assertIsInstance(reply, RespError)
        self.assertEqual(reply.code, "NOREPLICAS")
        self.assertIsNone(client.call("GET", "n"))
