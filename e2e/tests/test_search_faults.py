"""Through failovers, outages and restores, an answer of search is complete or an error."""

from harness.resp import RespError
from harness.settings import rounds
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.suite import cases, expand_cases
from harness.waits import node_timeout, wait_until
from search_model.client import SECONDS
from search_model.model import HASH_TAGS, SHORT_TIMEOUT_MS, UNAVAILABLE
from search_model.suite import STEADY, SearchTest

FAILING = {**STEADY, "cluster-node-timeout": node_timeout(2000), "appendonly": "yes"}


class FaultTest(SearchTest):
    def check_at_rest(self, model):
        self.cluster.wait_healthy()
        self.await_findings(set())
        model.client.close()
        model.run(60)


@expand_cases
class FailoverTest(FaultTest):
    def fail_over(self, primary):
        successor = self.cluster.replica_of(primary)
        primary.kill()
        successor.await_field("replication", "role", "master")
        return successor

    @cases("with_writes", "without_writes")
    def test_answers_stay_exact_through_kills_and_hand_overs(self, load):
        nodes = self.form_synced(3, FAILING)
        model = self.model(nodes)
        with model.disturbed(load == "with_writes") as await_answers:
            for primary in nodes[:rounds(1, 3)]:
                self.fail_over(primary)
                await_answers()
                primary.start()
                primary.await_link()
                self.await_findings(set())
                self.tool("failover", primary.address, "--yes")
        self.check_at_rest(model)

    def test_a_replaced_primary_does_not_answer_from_its_old_documents(self):
        stale, *others = self.form_synced(3, FAILING)
        model, successor = self.model(self.nodes), self.cluster.replica_of(stale)
        stale.process.pause()
        self.addCleanup(stale.process.resume)
        successor.await_field("replication", "role", "master")
        self.cluster.wait_healthy(nodes=others)
        model.client = self.client(others)
        model.fill()
        with stale.connect() as waiting:
            waiting.send("FT.SEARCH", "hash", "*", "LIMIT", 0, 0)
            stale.process.resume()
            reply = waiting.read()
        if isinstance(reply, RespError):
            self.assertRegex(str(reply), UNAVAILABLE)
        else:
            self.assertEqual(reply, [sum(key.startswith("hash:") for key in model.documents)])
        for _ in range(20):
            model.query(stale, may_fail=True)
        others.append(stale)
        self.check_at_rest(model)

    def test_a_half_moved_slot_stays_complete_when_its_ends_fail_over(self):
        model = self.model(self.form_synced(3, FAILING))
        slot = hash_slot(HASH_TAGS[0])
        ends = self.open_slot(slot)
        self.migrate(*ends, ends[0].call("CLUSTER", "GETKEYSINSLOT", slot, 100)[::2])
        with model.disturbed(writes=False) as await_answers:
            successors = []
            for primary in ends:
                successors.append(self.fail_over(primary))
                await_answers()
                primary.start()
                primary.await_link()
            self.finish_move(slot, *successors)
        self.check_at_rest(model)


class MovesTest(FaultTest):
    def test_answers_stay_exact_through_many_moves_of_both_kinds(self):
        model = self.model(self.form(3, options=STEADY))
        with model.disturbed() as await_answers:
            for slot in map(hash_slot, HASH_TAGS * rounds(1, 20)):
                source, target = self.open_slot(slot)
                self.finish_move(slot, source, target)
                self.cluster.wait_agreed(self.nodes)
                begin_move(slot, target, source)
                self.assertEqual(await_move(target)["state"], "success")
                await_answers()
        self.check_at_rest(model)

    def test_a_backup_answers_alike_in_other_shapes(self):
        model = self.model(self.form(3, options=STEADY))
        model.run()
        self.backup("now")
        for nodes in ([self.standalone(STEADY)], self.second_cluster(2, STEADY).nodes):
            self.restore(nodes[0])
            model.client = self.client(nodes)
            model.check(100)
        model.run()


class OutageTest(FaultTest):
    def setUp(self):
        super().setUp()
        # These settings let commands with keys continue. Queries must fail all the same.
        self.form(3, options={**FAILING, "cluster-require-full-coverage": "no",
                              "cluster-allow-reads-when-down": "yes"})

    def assert_queries_fail(self, node):
        node.call("CONFIG", "SET", "search-timeout", SHORT_TIMEOUT_MS)
        for query in ("FT.SEARCH hash *", "FT.SEARCH json river WITHSCORES", "FT.INFO hash",
                      "FT.AGGREGATE json * GROUPBY 0 REDUCE COUNT 0"):
            with self.assertRaisesRegex(RespError, UNAVAILABLE, msg=query):
                node.call(*query.split())
        node.call("CONFIG", "SET", "search-timeout", STEADY["search-timeout"])

    def test_a_stalled_shard_fails_queries_and_its_late_answers_do_no_harm(self):
        model, (asked, stalled, _) = self.model(self.nodes), self.nodes
        model.check()
        stalled.process.pause()
        self.addCleanup(stalled.process.resume)
        self.assert_queries_fail(asked)
        stalled.process.resume()
        for _ in range(20):
            model.query(asked, may_fail=True)
        self.check_at_rest(model)

    def test_a_dead_shard_and_a_lost_majority_fail_queries_until_the_nodes_return(self):
        model, (asked, second, third) = self.model(self.nodes), self.nodes
        for node in (second, third):
            self.assertEqual(model.client.send(node, ("WAITAOF", 1, 0, 0)), [1, 0])
        second.kill()
        self.assert_queries_fail(asked)
        keys = asked.call("DBSIZE")
        asked.call("CONFIG", "SET", "search-timeout", 300)
        for index in asked.call("FT._LIST"):
            with self.assertRaisesRegex(RespError, "Timeout"):
                asked.call("FT.DROPINDEX", index, "DD")
        asked.call("CONFIG", "SET", "search-timeout", STEADY["search-timeout"])
        self.assertEqual(asked.call("DBSIZE"), keys)
        wait_until(lambda: asked.cluster_info()["cluster_slots_fail"] != "0", SECONDS,
                   "the shard counts as dead")
        self.assert_queries_fail(asked)
        third.kill()
        wait_until(lambda: asked.cluster_info()["cluster_state"] == "fail", SECONDS,
                   "the node notices that it has no majority")
        self.assert_queries_fail(asked)
        for node in (second, third):
            node.start(loaded=False)
        with model.disturbed(writes=False):
            self.cluster.wait_healthy()
        self.check_at_rest(model)
