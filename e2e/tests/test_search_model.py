"""Search answers as a plain scan of the documents does, wherever they are."""

from harness.settings import rounds
from harness.slots import hash_slot
from harness.tls import Certificates, TlsNode
from search_model.documents import INDEXES
from search_model.filters import draw_filter
from search_model.model import HASH_TAGS, LONG_TIMEOUT_MS
from search_model.suite import STEADY, SearchTest

SCORERS = ("BM25STD", "BM25", "TFIDF", "TFIDF.DOCNORM", "DISMAX")


def after(*command):
    """Makes connections that start with this command."""

    def connect(node):
        connection = node.connect()
        connection.call(*command)
        return connection

    return connect


class OneNodeTest(SearchTest):
    def setUp(self):
        super().setUp()
        self.node = self.standalone(STEADY)

    def test_each_query_sees_the_write_before_it(self):
        self.model([self.node]).run(rounds(500, 20_000))

    def test_expired_keys_and_fields_vanish_before_their_deletion(self):
        self.node.call("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        self.model([self.node]).run(200)

    def test_evicted_keys_vanish(self):
        model = self.model([self.node])
        victims = list(model.documents)[::2]
        for key in victims:
            model.client.call("EXPIRE", key, 100_000)
        model.check()
        self.node.call("CONFIG", "SET", "maxmemory-policy", "volatile-random", "maxmemory", 1)
        self.node.await_field("stats", "evicted_keys", str(len(victims)))
        self.node.call("CONFIG", "SET", "maxmemory", 0)
        for key in victims:
            del model.documents[key]
        model.check()

    def test_keys_are_followed_across_names_databases_and_types(self):
        model = self.model([self.node])
        for key in list(model.documents)[:10]:
            document = model.documents[key]
            for command, present in [
                (("RENAME", key, f"{key}+"), [f"{key}+"]),
                (("RENAME", f"{key}+", "outside"), []),
                (("COPY", "outside", key), [key]),
                (("SET", key, "a string"), []),
                (("RENAME", "outside", key), [key]),
                (("MOVE", key, 1), []),
            ]:
                model.client.call(*command)
                for name in (key, f"{key}+"):
                    model.documents.pop(name, None)
                model.documents.update(dict.fromkeys(present, document))
                model.check(5)

    def test_swapped_databases_answer_with_their_new_keys(self):
        first, second = self.model([self.node]), self.model([self.node], after("SELECT", 1))
        second.run(50)
        first.fill(20)
        self.node.call("SWAPDB", 0, 1)
        first.documents, second.documents = second.documents, first.documents
        first.run(50)
        second.run(50)

    def test_a_replica_answers_before_and_after_its_promotion(self):
        model, replica = self.model([self.node]), self.standalone(STEADY)
        replica.call("REPLICAOF", self.node.host, self.node.port)
        replica.await_link()
        for _ in range(60):
            model.write()
            self.assertEqual(model.client.call("WAIT", 1, LONG_TIMEOUT_MS), 1)
            model.query(replica)
        replica.call("REPLICAOF", "NO", "ONE")
        model.client = self.client([replica])
        model.run(50)


class ShardsTest(SearchTest):
    def test_every_node_answers_while_slots_move_to_a_new_shard_and_back(self):
        first, second, *_ = nodes = self.form(4, 1, STEADY)
        model = self.model(nodes)
        model.run()
        new = self.make_node(STEADY)
        new.start()
        self.tool("add-node", new.address, "--yes")
        nodes.append(new)
        with model.disturbed() as await_answers:
            for source, target in ((first, new), (second, first), (new, second)):
                self.reshard(source, target, 4000)
                await_answers()
        self.cluster.wait_healthy()
        model.run()

    def test_a_slot_that_moves_key_by_key_counts_each_key_once(self):
        model = self.model(self.form(3, options=STEADY))
        slot = hash_slot(HASH_TAGS[0])
        source, target = self.open_slot(slot)
        keys = sorted(source.call("CLUSTER", "GETKEYSINSLOT", slot, 100))[::2]
        self.migrate(source, target, keys, "COPY")
        model.check()
        for key in keys:  # The target's copies become stale.
            model.update(key.decode())
        model.check()
        self.migrate(source, target, keys)
        model.run()
        with model.disturbed():
            self.finish_move(slot, source, target)
        self.cluster.wait_healthy()
        model.run(40)

    def test_text_scores_are_equal_for_one_shard_and_three(self):
        alone = self.standalone(STEADY)
        first, second, third = self.form(3, options=STEADY)
        models = self.model([alone]), self.model(self.nodes)
        for model in models:
            for _ in range(100):
                model.write()
        self.reshard(first, second, 3000)
        random, scores = models[0].random, set()
        for _ in range(100):
            query = ("FT.SEARCH", random.choice(INDEXES), draw_filter(random, 2)[0], "NOCONTENT",
                     "WITHSCORES", "SCORER", random.choice(SCORERS), "DIALECT", 2)
            reply = alone.call(*query)
            self.assertEqual(third.call(*query), reply, query)
            scores.update(reply[2::2])
        self.assertGreater(len(scores), 50)

    def test_readonly_clients_get_exact_answers_from_synced_replicas(self):
        nodes = self.form_synced(2, STEADY)
        self.model(nodes, after("READONLY")).run()

    def test_shards_reach_each_other_with_tls_and_a_password(self):
        certificates = Certificates(self.path("tls"), days=300)
        self.tool_options, self.password = certificates.slotmesh_cli(), "sesame"
        options = {**STEADY, "requirepass": self.password, "masterauth": self.password}
        for _ in range(3):
            self.adopt(TlsNode(certificates, self.settings, self.home, options))
        self.model(self.form(3)).run(50)

    def test_a_whole_database_has_its_own_indexes_which_follow_its_move(self):
        first, second, third = self.form(3, options=STEADY)
        self.tool("database", "create", 0, "--on", second.address)
        sharded = self.model(self.nodes)
        self.assertEqual(first.call_single("FT._LIST"), [])
        whole = self.model(self.nodes, lambda node: node.connect_single())
        whole.run(50)
        with whole.disturbed():
            self.tool("database", "move", 0, "--to", third.address)
        whole.run(50)
        sharded.check()
