"""The same commands to Valkey and to slotmesh-node."""

import os
import random
import signal
import unittest
from unittest import mock

from differential import crowd, protocol
from differential.commands import FAMILIES
from differential.compare import Exceptions
from differential.driver import Tester
from differential.pair import Pair, exchange
from differential.rules import Call
from harness.node import Node
from harness.settings import rounds
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.valkey import as_valkey, needs_valkey

# Commands of each family in each way, sequences of several clients, odd requests.
COMMANDS = int(os.environ.get("SLOTMESH_COMMANDS") or rounds(500, nightly=40_000))
CROWDS = rounds(10, nightly=1000)
REQUESTS = rounds(1000, nightly=100_000)
COMMANDS_PER_RACE = 25_000  # Short expiries race with the two servers; that often is normal.
SEED = os.environ.get("SLOTMESH_SEED", "1")
# Valkey has these flags but hides them. Releases of slotmesh have shown them.
HIDDEN_FLAGS = {"may_replicate", "protected", "touches_arbitrary_keys"}
NEWER_FLAGS = {"script_runner"}  # Of Redis 8.10.
COMMAND_INFO_DIFFERENCES = {
    ("cluster|flushslot", "categories"),  # With @keyspace, stored users' rights would change.
    ("cluster|forget", "arity"),  # It takes ACCEPT-DATA-LOSS.
    ("cluster|getslotmigrations", "flags"),  # valkey-cli needs its reply while the node loads.
    ("exec", "arity"),  # It takes the conditions of Valkey 9.2, which have keys.
    ("exec", "flags"),
    ("exec", "key specs"),
    ("hgetex", "key specs"),  # Valkey lets a user who may only read a key expire its fields.
    ("move", "arity"),  # It takes the REPLACE of Valkey 9.2.
    ("script|debug", "arity"),  # Without a debugger, it takes no name of an engine.
    ("script|kill", "arity"),  # These two take FORCE.
    ("function|kill", "arity"),
    ("sismember", "arity"),  # It takes the XX of Valkey 9.2.
}


def command_facts(rows):
    """Yields ((command, subject), value) for a reply of COMMAND, without the notes of key specs."""
    for name, arity, flags, *keys, categories, tips, specs, subcommands in rows:
        facts = {"arity": arity, "flags": set(flags) - HIDDEN_FLAGS - NEWER_FLAGS, "keys": keys,
                 "categories": set(categories), "tips": set(tips),
                 "key specs": [spec[spec.index(b"flags"):] for spec in specs]}
        yield from (((name.decode(), subject), value) for subject, value in facts.items())
        yield from command_facts(subcommands)


@slotmesh_only("it has a peer of its own")
@needs_valkey
@expand_cases
class DifferentialTest(E2eTest):
    """SLOTMESH_SEED and SLOTMESH_COMMANDS give other sequences and longer runs."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        options = {"enable-debug-command": "yes", "slowlog-log-slower-than": "-1"}
        cls.peer = Node(as_valkey(cls.settings), cls.folder, options, cluster=False)
        cls.ours = Node(cls.settings, cls.folder, options, cluster=False)
        for node in (cls.peer, cls.ours):
            cls.addClassCleanup(node.release)
            node.start()
        cls.exceptions = Exceptions.load()
        cls.pair = Pair(cls.peer, cls.ours)
        cls.addClassCleanup(cls.pair.close)

    @cases(*FAMILIES)
    def test_random_commands_for(self, family):
        tester = Tester(self.pair, self.exceptions, family, SEED)
        tester.run(COMMANDS)
        self.assert_none(tester.reports.values())
        if len(tester.unrepeated) > 2 + tester.sent // COMMANDS_PER_RACE:
            self.assert_none(tester.unrepeated)
        self.assertGreater(tester.compared, tester.sent / 5, "most sequences end early")
        self.assertLess(tester.errors, 0.7 * tester.compared, "the generator mostly makes errors")

    def test_a_crash_of_slotmesh_fails_the_comparison(self):
        victim = Node(self.settings, self.folder, cluster=False)
        self.addCleanup(victim.release)
        victim.start()
        victim.expect_exit(-signal.SIGSEGV)
        victim.expect_crash_report()
        self.pair.clean()  # A new pair takes the peer's directives for the defaults.
        pair = Pair(self.peer, victim)
        self.addCleanup(pair.close)
        self.addCleanup(self.peer.call, "CONFIG", "SET", "notify-keyspace-events", "")
        self.addCleanup(self.peer.call, "FLUSHALL")

        def crash_and_exchange(connections, commands):
            os.kill(victim.process.pid, signal.SIGSEGV)
            victim.process.wait(30)
            return exchange(connections, commands)

        with mock.patch("differential.driver.exchange", crash_and_exchange):
            with self.assertRaisesRegex(AssertionError, r"\(crash\)"):
                Tester(pair, self.exceptions, "lists", SEED).run(COMMANDS)
        self.assertFalse(victim.is_running())

    def assert_none(self, reports):
        """Fails with the whole text of the reports; assertEqual would cut a long one."""
        if reports:
            self.fail("\n\n".join(reports))

    def test_several_clients_at_once(self):
        reports = crowd.Crowd(self.pair, self.exceptions).run(SEED, CROWDS)
        self.assert_none(reports.values())

    def test_client_reply_also_silences_reset_and_a_queued_subscription(self):
        for lines in ((b"CLIENT REPLY SKIP", b"RESET", b"PING"),
                      (b"CLIENT REPLY OFF", b"MULTI", b"SUBSCRIBE c", b"RESET")):
            steps = [[b"0", *line.split()] for line in lines]
            self.assertIsNone(crowd.Crowd(self.pair, self.exceptions).play(steps))

    def test_a_rename_and_each_flush_invalidate_in_valkeys_order(self):
        lines = (b"3 CLIENT TRACKING ON", b"0 MSET a 1 b 2", b"3 MGET a b", b"0 RENAME a b",
                 b"2 MULTI", b"2 FLUSHALL", b"2 FLUSHDB", b"2 EXEC")
        steps = [line.split() for line in lines]
        self.assertIsNone(crowd.Crowd(self.pair, self.exceptions).play(steps))

    def test_own_changes_and_last_pops_invalidate_after_their_messages(self):
        lines = (b"3 CLIENT TRACKING ON", b"3 PSUBSCRIBE __keyevent*", b"3 EXISTS a",
                 b"3 RPUSH a x", b"3 EXISTS a", b"0 RPOP a", b"0 ZADD a 1 x", b"3 EXISTS a",
                 b"0 ZPOPMIN a")
        steps = [line.split() for line in lines]
        self.assertIsNone(crowd.Crowd(self.pair, self.exceptions).play(steps))

    def test_msetex_stores_keys_whose_deadline_has_passed(self):
        lines = (b"MULTI", b"MSETEX 1 a v PXAT 1000", b"DBSIZE", b"GET a", b"DBSIZE", b"EXEC")
        self.pair.clean()
        for node in self.pair.nodes:
            with node.connect() as connection:
                replies = connection.pipeline([line.split() for line in lines])
            self.assertEqual(replies[-1], [1, 1, None, 0])

    def test_command_info_differs_only_where_listed(self):
        theirs, ours = (dict(command_facts(node.call("COMMAND"))) for node in self.pair.nodes)
        differing = {key for key in theirs.keys() & ours.keys() if theirs[key] != ours[key]}
        self.assertEqual(differing, COMMAND_INFO_DIFFERENCES)
        self.assertEqual({name for name, _ in theirs.keys() - ours.keys()}, {"cluster|syncslots"})

    def test_more_arguments_than_a_mebi(self):
        members = [b"%d" % number for number in range((1 << 20) + 24)]
        for command in ([b"SADD", b"s"], [b"DEL"], [b"RPUSH", b"l"]):
            self.assertEqual(*self.pair.ask([[*command, *members]]), command)

    def test_odd_requests_get_the_same_answers_and_a_close(self):
        """Bytes that no client library sends, and those of other protocols."""
        chance = random.Random(SEED)
        differences = []
        for _ in range(REQUESTS):
            request = protocol.request(chance)
            theirs, ours = protocol.answers(self.pair, request)
            if theirs == ours:
                continue
            if not self.exceptions.same(Call([b"REQUEST", request]), theirs, ours):
                differences.append(f"{request!r}\n    {theirs!r}\n    {ours!r}")
            self.pair.clean()  # What one of both has run is not to make further differences.
        self.assert_none(differences[:20])

    def test_scan_gives_every_key_that_stays(self):
        """Orders differ, so what counts is the set over a whole scan."""
        names = [f"scan:{i}".encode() for i in range(3000)]
        for node in (self.peer, self.ours):
            with node.connect() as connection:
                connection.call("FLUSHALL")
                connection.pipeline([("SET", name, "v") for name in names])
                self.assertEqual(self.scan(connection), sorted(names))
                self.assertEqual(
                    self.scan(connection, "MATCH", "scan:1??"),
                    sorted(n for n in names if len(n) == 8 and n[5:6] == b"1"),
                )

    def scan(self, connection, *options):
        found, cursor = set(), b"0"
        while True:
            cursor, keys = connection.call("SCAN", cursor, *options, "COUNT", 100)
            found.update(keys)
            if cursor == b"0":
                return sorted(found)

    def test_malformed_requests_get_the_same_error_and_a_close(self):
        for request in (
            b"*1\r\n$x\r\n", b"*x\r\n", b"*1\r\n+PING\r\n", b"*1\r\n$-5\r\n",
            b"*1\r\n$536870913\r\n", b"*-1\r\nPING\r\n", b"*0\r\nPING\r\n", b'"unbalanced\r\n',
            b"SET a \"b\"c\r\n", b"\r\n\r\nPING\r\n", b"PING\r\n", b"+PING\r\n",
        ):
            replies = [self.raw(node, request) for node in self.pair.nodes]
            self.assertEqual(replies[0], replies[1], request[:40])

    def raw(self, node, request):
        """All bytes that come back until the server closes or has answered the PING after it."""
        with node.connect(timeout=5) as connection:
            received = []
            try:
                connection.send_raw(request)
                connection.send_raw(b"*2\r\n$4\r\nECHO\r\n$3\r\nend\r\n")
                while True:
                    received.append(connection.read_raw())
                    if received[-1] == b"$3\r\nend\r\n":
                        break
            except (OSError, ValueError) as error:
                # Reset or closed: which one depends on what was still unread.
                received.append(b"closed" if isinstance(error, ConnectionError) else repr(error))
            return received


if __name__ == "__main__":
    unittest.main()
