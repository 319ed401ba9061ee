"""slotmesh recover-keys returns the keys that an aborted key-by-key move has left behind."""

from harness.shared_config import SharedConfigTest
from harness.slots import hash_slot
from harness.suite import slotmesh_only

SLOT = hash_slot("b")
KEYS = [f"{{b}}{number}" for number in range(1100)]  # More than the tool lists at once.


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
        self.assertEqual(self.json("recover-keys", holder.address, "--discard"), {"discarded": 0})
        holder.call("CLUSTER", "SETSLOT", SLOT, "STABLE")
        self.await_findings({"keys-stranded"})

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
