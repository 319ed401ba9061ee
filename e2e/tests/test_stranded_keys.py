"""slotmesh recover-keys returns the keys that an aborted key-by-key move has left behind."""

from harness.shared_config import SharedConfigTest
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import retry_unless, wait_until

SLOT = hash_slot("b")
KEYS = [f"{{b}}{number}" for number in range(1100)]  # More than the tool lists at once.
STILL_RUNNING = -1


@slotmesh_only("its command line")
class StrandedKeysTest(SharedConfigTest):
    def strand(self, owner, holder):
        holder.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", owner.node_id())
        with owner.connect() as client:
            for database, keys in enumerate((KEYS, KEYS[:2])):
                client.call("SELECT", database)
                client.pipeline([("SET", key, "old", "EX", 5000) for key in keys])
                client.call("MIGRATE", holder.host, holder.port, "", database, 60_000,
                            "AUTH", self.password, "KEYS", *keys)
        self.assertIn(f"move of 1 slot ({SLOT}) is open",
                      self.tool("recover-keys", holder.address, "--discard", code=1))
        holder.call("CLUSTER", "SETSLOT", SLOT, "STABLE")
        self.await_findings({"keys-stranded"})

    def reports_slot(self, holder):
        """Asks the node through the RPC, because the tool refuses to ask while a slot is open."""
        with holder.connect() as client:
            code, message, *replies = client.call("SERVERADMIN", "CALL", "Holdings", "", "")
            while code == STILL_RUNNING:
                code, message, *later = client.call("SERVERADMIN", "NEXT")
                replies += later
        retry_unless(code == 0, message)
        return str(SLOT).encode() in replies[0]

    def test_no_key_is_overwritten_or_discarded_unasked(self):
        self.password = "of-this-test"
        owner, holder = self.form(2, options={"requirepass": self.password, "cluster-databases": 2})
        holder.call("SET", "a", "its own")
        self.strand(owner, holder)
        owner.call("SET", KEYS[0], "new")
        recover = ("recover-keys", holder.address)

        self.tool("users", "set", "reader", "on", ">pw", "+@all", "-@admin", "+config|get")
        self.assertIn("setslot",
                      self.tool(*recover, "--user", "reader", "--password", "pw", code=4))
        self.assertEqual(self.json(*recover, "--discard", "--dry-run")["steps"],
                         ["discard 1102 stranded keys"])
        self.assertEqual(self.json(*recover, code=1)["error"],
                         'recovered 1101 stranded keys, but the owners have their own "{b}0"')
        self.assertEqual(owner.call("MGET", *KEYS), [b"new"] + [b"old"] * (len(KEYS) - 1))
        self.assertIn("keys=2,expires=2", owner.info("keyspace")["db1"])

        self.await_findings({"keys-stranded"})
        self.assertEqual(self.json(*recover, "--discard"), {"discarded": 1})
        self.await_findings(set())
        self.assertEqual(owner.call("GET", KEYS[0]), b"new")
        self.assertEqual(holder.call("GET", "a"), b"its own")

    def test_a_script_can_recover_the_keys_right_after_it_aborts_a_move(self):
        owner, holder = self.form(2)
        holder.call("CONFIG", "SET", "hz", 1)  # The periodic search for such keys comes too late.
        for key in KEYS[:5]:
            owner.call("SET", key, "old")
            holder.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", owner.node_id())
            owner.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", holder.node_id())
            owner.call("MIGRATE", holder.host, holder.port, key, 0, 60_000)
            for node in (holder, owner):
                node.call("CLUSTER", "SETSLOT", SLOT, "STABLE")
            self.assertEqual(self.json("recover-keys", holder.address), {"recovered": 1})
            self.assertEqual(owner.call("GET", key), b"old")

    def test_keys_are_stranded_only_once_both_nodes_have_closed_their_slot(self):
        owner, holder = self.form(2)
        owner.call("SET", KEYS[0], "old")
        holder.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", owner.node_id())
        owner.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", holder.node_id())
        owner.call("MIGRATE", holder.host, holder.port, KEYS[0], 0, 60_000)
        for node in (holder, owner):
            self.assertFalse(self.reports_slot(holder))
            node.call("CLUSTER", "SETSLOT", SLOT, "STABLE")
        wait_until(lambda: self.reports_slot(holder), 10, "the holder reports the slot")

    def test_only_a_change_that_would_delete_them_needs_consent(self):
        self.password = "of-this-test"
        owner, holder = self.form(2, options={"requirepass": self.password, "cluster-databases": 2,
                                              "cluster-allow-replica-migration": "no"})
        self.strand(owner, holder)
        advice = f"run slotmesh recover-keys {holder.address} first"
        reshard = ("reshard", "--to", holder.address, "--slot-range")
        drain, remove = ("drain", holder.address), ("remove-node", holder.address)
        for asked in (owner, holder):
            wait_until(lambda one=asked: "keys-stranded" in one.cluster_info()["cluster_findings"],
                       20, "gossip has brought the report")
            for words in ((*reshard, SLOT), drain, remove):
                for mode in ("--yes", "--dry-run"):
                    self.assertIn(advice, self.tool(*words, mode, node=asked, code=1))
        self.assertIn("moved 1 slot\n", self.tool(*reshard, SLOT + 1, "--yes"))

        self.assertIn("stranded keys of 1 slot", self.tool(*drain, "--yes", "--accept-data-loss"))
        self.assertIn(advice, self.tool(*remove, "--yes", code=1))
        self.tool("recover-keys", holder.address)
        self.tool(*remove, "--yes")
        self.assertEqual(owner.call("MGET", *KEYS), [b"old"] * len(KEYS))
