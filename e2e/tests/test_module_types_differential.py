"""Random commands of the extension types, to Redis's modules and to copies of slotmesh."""

import dataclasses
import os
import random
import unittest

from benchmark.contenders import loading
from differential.commands import MODULE_FAMILIES, Generator
from differential.compare import Exceptions
from differential.driver import Player, Tester
from differential.module_types import time_series
from differential.pair import Pair
from differential.values import Values
from harness.node import Node
from harness.settings import rounds
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from peer_data.peers import PEERS

COMMANDS = int(os.environ.get("SLOTMESH_COMMANDS") or rounds(1000, nightly=40_000))
SEED = os.environ.get("SLOTMESH_SEED", "1")
MODULES = [path for path in os.environ.get("SLOTMESH_REDIS_MODULES", "").split(":") if path]
# No package has the modules, and a skipped test fails CI. So these tests exist only with the files.
COMPARED_FAMILIES = MODULE_FAMILIES if MODULES else ()
BATCH = 250
OPTIONS = {"enable-debug-command": "yes", "repl-diskless-sync-delay": 0}


def batches(family):
    names = {*MODULE_FAMILIES[family], b"DEL", b"RENAME", b"COPY"}
    generator = Generator(Values(random.Random(SEED)), family, names)
    return ([generator.next() for _ in range(BATCH)] for _ in range(max(1, COMMANDS // BATCH)))


def payloads(node):
    with node.connect() as connection:
        return {key: connection.call("DUMP", key) for key in connection.call("KEYS", "*")}


@slotmesh_only("Debian's Redis lacks these types")
class NodesTest(E2eTest):
    def started(self, settings, options):
        node = Node(settings, self.folder, {**OPTIONS, **options}, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node


@expand_cases
class RedisModulesTest(NodesTest):
    """SLOTMESH_REDIS_MODULES has the files of Redis's three modules, with colons between them."""

    def setUp(self):
        redis = dataclasses.replace(
            self.settings, kind="redis", redis_binary=PEERS["redis"].program)
        peer = self.started(redis, {"crash-log-enabled": "no", **loading(MODULES, self.folder)})
        self.pair = Pair(peer, self.started(self.settings, {}))
        self.addCleanup(self.pair.close)
        self.exceptions = Exceptions.load_for_modules()

    @cases(*COMPARED_FAMILIES)
    def test_random_commands_for(self, family):
        required = MODULE_FAMILIES[family].keys() - time_series.NEWER
        self.assertLessEqual(required, self.pair.supported)
        tester = Tester(self.pair, self.exceptions, family, SEED)
        tester.run(COMMANDS)
        if tester.reports:
            self.fail("\n\n".join(tester.reports.values()))
        self.assertGreater(tester.compared, tester.sent / 5, "most sequences end early")
        self.assertLess(tester.errors, 0.7 * tester.compared, "the generator mostly makes errors")

    @cases(*COMPARED_FAMILIES)
    def test_each_server_restores_the_payloads_of_the_other_for(self, family):
        for commands in batches(family):
            # Redis's payloads have no compaction rules.
            sent = [one for one in commands if not (
                self.exceptions.skips(one) or b"DB" in one or one[0].upper() == b"TS.CREATERULE")]
            for source, target in (self.pair.nodes, reversed(self.pair.nodes)):
                self.pair.clean()
                try:
                    with source.connect() as connection:
                        connection.pipeline(sent)
                except ConnectionError:
                    self.assertEqual(source.settings.kind, "redis", "only its crashes are known")
                    continue
                for key, payload in payloads(source).items():
                    target.call("RESTORE", key, 0, payload)
                difference = Player(self.pair, self.exceptions).compare_keys()
                self.assertIsNone(difference, f"from {source.settings.kind}")


@expand_cases
class OwnCopiesTest(NodesTest):
    def test_each_command_has_a_generator(self):
        # e2e/search_model generates the commands of search.
        names = self.started(self.settings, {"builtin-search": "no"}).call("COMMAND", "LIST")
        dotted = {name.upper().partition(b"|")[0] for name in names if b"." in name}
        # Only valkey-bloom has BF.LOAD, whose argument is a whole filter in its own encoding.
        self.assertEqual(dotted.difference(*MODULE_FAMILIES.values()), {b"BF.LOAD"})

    @cases(*MODULE_FAMILIES)
    def test_a_replica_and_the_append_only_file_have_the_same_values_for(self, family):
        """Both begin with a snapshot of the first batch, and get the others as commands."""
        primary, replica = (self.started(self.settings, {}) for _ in range(2))
        connection = self.enterContext(primary.connect())
        for number, commands in enumerate(batches(family)):
            connection.pipeline(commands)
            if number == 0:
                replica.call("REPLICAOF", primary.host, primary.port)
                replica.await_link()
                connection.call("CONFIG", "SET", "appendonly", "yes")
                primary.await_idle()
            connection.call("WAIT", 1, 0)
            expected = payloads(primary)
            self.assertEqual(payloads(replica), expected, f"after batch {number}")
        connection.call("DEBUG", "LOADAOF")
        self.assertEqual(payloads(primary), expected)


if __name__ == "__main__":
    unittest.main()
