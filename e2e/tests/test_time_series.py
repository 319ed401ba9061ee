"""Queries by label cover the cluster exactly, and compaction rules survive all that moves keys.

    SLOTMESH_QUERIES=10000 e2e/run --filter test_time_series.DisturbedTest
"""

import concurrent.futures
import os
import random
import threading

from harness.modules import module
from harness.resp import RespError
from harness.settings import rounds
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.waits import node_timeout, wait_until
from search_model.client import SECONDS
from search_model.model import HASH_TAGS, UNAVAILABLE
from search_model.suite import STEADY, SearchTest

QUERIES = int(os.environ.get("SLOTMESH_QUERIES") or rounds(300, nightly=10_000))
KEYS = sorted(f"{tag}{number}".encode() for tag in HASH_TAGS for number in range(5))
RAW, SUMS = b"{t}raw", b"{t}sums"
SLOT = hash_slot("t")


def fill(client):
    for key in KEYS:
        client.call("TS.ADD", key, 1, 0, "DUPLICATE_POLICY", "last", "LABELS", "kind", "heat")


def create_rule(client, source=RAW, target=SUMS):
    """The bucket from 10 on is open, with a sum of 5."""
    for key in (source, target):
        client.call("TS.CREATE", key, "LABELS", "kind", "linked")
    client.call("TS.CREATERULE", source, target, "AGGREGATION", "sum", 10)
    client.call("TS.MADD", source, 1, 1, source, 11, 2, source, 12, 3)


class SeriesTest(SearchTest):
    def assert_rule_goes_on(self, client, source=RAW, target=SUMS):
        client.call("TS.MADD", source, 13, 4, source, 20, 0)
        self.assertEqual(client.call("TS.RANGE", target, "-", "+"), [[0, "1"], [10, "9"]])


class Reader:
    """Raises the value of some series, and then checks the answer of some node."""

    def __init__(self, client):
        self._client = client
        self._random = random.Random(1)
        self._values = dict.fromkeys(KEYS, 0)
        self.answers = 0

    def step(self):
        if self._random.random() < 0.1:
            key = self._random.choice(KEYS)
            self._values[key] += 1
            self._client.call("TS.ADD", key, 1, self._values[key])
        total = str(sum(self._values.values()))
        query, expected = self._random.choice([
            ("TS.QUERYINDEX kind=heat", KEYS),
            ("TS.MGET FILTER kind=heat", [[key, [], [1, str(self._values[key])]] for key in KEYS]),
            ("TS.MRANGE - + FILTER kind=heat GROUPBY kind REDUCE sum",
             [[b"kind=heat", [], [[1, total]]]]),
        ])
        reply = self._client.send(self._random.choice(self._client.nodes), query.split())
        if isinstance(reply, RespError):
            assert UNAVAILABLE.search(str(reply)), reply
        elif not isinstance(reply, OSError):
            assert reply == expected, (query, reply)
            self.answers += 1

    def run(self, ending):
        while not ending.wait(0.002):
            self.step()


class DisturbedTest(SeriesTest):
    def move_both_ways(self, slot):
        source, target = self.open_slot(slot)
        self.finish_move(slot, source, target)
        self.cluster.wait_agreed(self.nodes)
        begin_move(slot, target, source)
        self.assertEqual(await_move(target)["state"], "success")

    def fail_over_and_back(self, primary):
        successor = self.cluster.replica_of(primary)
        primary.kill()
        successor.await_field("replication", "role", "master")
        primary.start()
        primary.await_link()
        self.await_findings(set())
        self.tool("failover", primary.address, "--yes")
        self.await_findings(set())

    def test_answers_stay_exact_through_moves_of_both_kinds_and_failovers(self):
        nodes = self.form_synced(3, {**STEADY, "cluster-node-timeout": node_timeout(2000),
                                     "appendonly": "yes"})
        fill(self.client(nodes))
        reader, ending, chance = Reader(self.client(nodes)), threading.Event(), random.Random(1)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            reading = pool.submit(reader.run, ending)
            try:
                while reader.answers < QUERIES and not reading.done():
                    for tag in chance.sample(HASH_TAGS, 5):
                        self.move_both_ways(hash_slot(tag))
                    self.fail_over_and_back(chance.choice(nodes[:3]))
            finally:
                ending.set()
        reading.result()


class RulesTest(SeriesTest):
    def test_a_rule_survives_an_atomic_move_and_a_failover(self):
        nodes = self.form_synced(3, {**STEADY, "cluster-node-timeout": node_timeout(2000)})
        client = self.client(nodes)
        create_rule(client)
        source = self.cluster.node_of(self.cluster.owners()[SLOT])
        target = next(node for node in nodes[:3] if node is not source)
        begin_move(SLOT, source, target)
        self.assertEqual(await_move(source)["state"], "success")
        successor = self.cluster.replica_of(target)
        target.kill()
        successor.await_field("replication", "role", "master")
        self.assert_rule_goes_on(client)

    def test_a_write_waits_while_a_move_by_keys_has_parted_the_two_keys(self):
        client = self.client(self.form(3, options=STEADY))
        for number, first in enumerate(("raw", "sums")):
            keys = {name: f"{{t}}{name}{number}".encode() for name in ("raw", "sums")}
            create_rule(client, *keys.values())
            source, target = self.open_slot(SLOT)
            self.migrate(source, target, [keys[first]])
            holder = target if first == "raw" else source
            refusal = client.send(holder, ("ASKING",), ("TS.ADD", keys["raw"], 20, 0))
            self.assertEqual(refusal.code, "TRYAGAIN")
            self.finish_move(SLOT, source, target)
            self.assert_rule_goes_on(client, *keys.values())

    def test_a_rule_survives_a_restore_and_each_kind_of_import(self):
        node = self.adopt(self.standalone())
        create_rule(node)
        self.backup("now")
        node.call("SAVE")
        nodes = self.second_cluster(2, STEADY).nodes
        client = self.client(nodes)
        copies = (lambda: self.restore(nodes[0]),
                  lambda: self.tool("import", os.path.join(node.folder, "dump.rdb"), node=nodes[0]),
                  lambda: self.tool("import", node.address, "--once", "--verify", node=nodes[0]))
        for copy in copies:
            copy()
            self.assertEqual(nodes[1].call("TS.QUERYINDEX", "kind=linked"), [RAW, SUMS])
            self.assert_rule_goes_on(client)
            client.call("DEL", RAW, SUMS)

    def test_a_comparison_notices_a_missing_rule_but_not_the_order_of_rules(self):
        """Redis reverses the rules when it restores a series."""
        nodes = [self.standalone(), self.standalone()]
        for node, targets in zip(nodes, ("xy", "yx"), strict=True):
            node.call("TS.CREATE", RAW)
            for target in targets:
                node.call("TS.CREATE", target)
                node.call("TS.CREATERULE", RAW, target, "AGGREGATION", "sum", 10)
        self.tool("compare", nodes[0].address, node=nodes[1])
        nodes[0].call("TS.DELETERULE", RAW, "x")
        self.assertIn(RAW.decode(), self.tool("compare", nodes[0].address, node=nodes[1], code=1))

    def test_an_import_warns_of_a_rule_between_two_slots(self):
        node, nodes = self.standalone(), self.form(3, options=STEADY)
        create_rule(node, "raw", "sums")
        report = self.tool("import", node.address, "--once")
        self.assertEqual(report.count('rule between "raw" and "sums" will not run'), 1, report)
        client = self.client(nodes)
        client.call("TS.ADD", "raw", 20, 0)
        self.assertEqual(client.call("TS.RANGE", "sums", "-", "+"), [[0, "1"]])

    def test_a_whole_database_keeps_its_rules_and_labels_to_itself_through_a_move(self):
        cluster = self.second_cluster(3, STEADY)
        owner, entry, target = cluster.nodes
        cluster.create_database(1, owner)
        client = self.enterContext(entry.connect_single(1))
        create_rule(client, "raw", "sums")
        cluster.move_database(1, target)
        self.assert_rule_goes_on(client, "raw", "sums")
        self.assertEqual(client.pipeline([("MULTI",), ("TS.QUERYINDEX", "kind=linked"), ("EXEC",)]),
                         ["OK", "QUEUED", [[b"raw", b"sums"]]])
        self.assertEqual(target.call("TS.QUERYINDEX", "kind=linked"), [])


class GuardsTest(SeriesTest):
    def test_a_user_sees_only_series_that_it_may_read(self):
        nodes = self.form(3, options=STEADY)
        client = self.client(nodes)
        fill(client)
        client.call("TS.ALTER", "{1}0", "LABELS", "kind", "heat", "mine", "yes")
        client.call("TS.ALTER", "{2}0", "LABELS", "kind", "heat", "secret", "yes")
        for node in nodes:
            node.call("ACL", "SETUSER", "tenant", "on", ">word", "%R~{1}0", "%W~*", "+@timeseries")
            tenant = self.log_in(node, "tenant", "word")
            self.assertEqual(tenant.call("TS.QUERYINDEX", "kind=heat"), [b"{1}0"])
            self.assertEqual(tenant.call("TS.QUERYLABELS", "LABELS"), [b"kind", b"mine"])
            self.assertEqual(tenant.call("TS.MGET", "FILTER", "mine=yes"),
                             [[b"{1}0", [], [1, "0"]]])
            for query in ("TS.MGET FILTER kind=heat",
                          "TS.MRANGE - + FILTER kind=heat GROUPBY kind REDUCE sum"):
                self.assertRegex(str(tenant.try_call(*query.split())), "permission")

    def test_a_query_fails_rather_than_omit_a_shard(self):
        asked, rival, lost = self.form(3, options={**STEADY, "enable-module-command": "yes"})
        query = ("TS.QUERYINDEX", "kind=heat")
        rival.call("MODULE", "LOAD", module("rival"), "timeseries", "command", "TS.ADD")
        self.assertRaisesRegex(RespError, "replaced by a module", asked.call, *query)
        rival.call("MODULE", "UNLOAD", "timeseries")
        self.assertEqual(asked.call(*query), [])
        asked.call("CONFIG", "SET", "search-timeout", 200)
        lost.kill()
        self.assertRaisesRegex(RespError, UNAVAILABLE, asked.call, *query)

    def test_a_replica_and_a_restarted_node_index_the_labels_that_they_load(self):
        primary, replica = self.standalone(STEADY), self.standalone()
        fill(primary)
        replica.call("REPLICAOF", primary.host, primary.port)
        replica.await_link()
        primary.call("SAVE")
        primary.kill()
        primary.start()
        for node in (primary, replica):
            found = wait_until(lambda node=node: [node.call("TS.QUERYINDEX", "kind=heat")], SECONDS,
                               "the node has loaded")
            self.assertEqual(found, [KEYS])

    def test_a_blocked_read_waits_for_its_count_of_samples_also_from_a_rule(self):
        node = self.standalone()
        create_rule(node)
        with node.connect() as reader:
            reader.send("TS.READ", SUMS, 10, "BLOCK", 0, 2)
            node.await_field("clients", "blocked_clients", "1")
            for time in (20, 30):
                node.call("TS.ADD", RAW, time, 7)
            self.assertEqual(reader.read(), [[10, "5"], [20, "7"]])
