"""slotmesh restore into a target that fails over, lags or is full."""

import concurrent.futures

from harness.backups import QUICK, BackupTest
from harness.suite import slotmesh_only
from harness.waits import node_timeout, wait_until
from harness.watched import ToolProcess

KEYS = 20_000


@slotmesh_only("backups")
class RestoreFaultTest(BackupTest):
    def setUp(self):
        super().setUp()
        source = self.standalone()
        source.call("DEBUG", "POPULATE", KEYS, "key", 500)
        self.backup("now", node=source)

    def shard_with_voter(self):
        """A primary with all slots, its replica, and a third node that gives them a majority."""
        options = {**QUICK, "cluster-node-timeout": node_timeout(2000)}
        primary, replica, voter = self.form(3, 2, options)
        voter.call("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        for node in (replica, voter):
            node.await_link()
        return primary, replica, voter

    def test_a_failover_loses_no_key_and_each_is_counted_once(self):
        primary, replica, voter = self.shard_with_voter()
        for node in (replica, voter):
            node.call("CLIENT", "PAUSE", 100_000, "WRITE")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            report = pool.submit(self.restore, primary, "--without-config")
            wait_until(lambda: primary.call("DBSIZE") > 0
                       and primary.info("clients")["blocked_clients"] == "1", 20,
                       "the tool waits for a replica")
            primary.kill()
            for node in (replica, voter):
                node.call("CLIENT", "UNPAUSE")
            self.assertEqual((report.result()["restored"], report.result()["existing"]), (KEYS, 0))
        self.assertEqual(replica.call("DBSIZE"), KEYS)

    def test_the_shard_still_promotes_a_replica_that_lags(self):
        primary, replica, voter = self.shard_with_voter()
        self.restore(primary, "--without-config")
        wait_until(lambda: replica.call("DBSIZE") == KEYS, 20, "the replica has the keys too")
        for node in (replica, voter):
            node.call("CONFIG", "SET", "masterauth", "cuts the link")
        primary.call("CLIENT", "KILL", "TYPE", "replica")
        primary.call("SET", "lost", 1)
        primary.await_field("replication", "in_sync_copies", "1")
        primary.kill()
        replica.await_field("replication", "role", "master")
        self.assertEqual(replica.call("DBSIZE"), KEYS)

    def test_a_key_that_appears_among_others_stays_and_mset_may_be_denied(self):
        node = self.standalone()
        node.call("CLIENT", "PAUSE", 100_000, "WRITE")
        with node.connect() as client, concurrent.futures.ThreadPoolExecutor() as pool:
            client.send("SET", "key:7", "own")
            node.await_field("clients", "blocked_clients", "1")
            report = pool.submit(self.restore, node, "--without-config")
            node.await_field("clients", "blocked_clients", "2")
            node.call("CLIENT", "UNPAUSE")
            self.assertEqual((report.result()["restored"], report.result()["existing"]),
                             (KEYS - 1, 1))
        self.assertEqual((node.call("DBSIZE"), node.call("GET", "key:7")), (KEYS, b"own"))
        node.call("ACL", "SETUSER", "default", "-mset")
        self.assertEqual(self.restore(node, "--without-config", "--replace")["restored"], KEYS)
        self.assertEqual(node.call("STRLEN", "key:7"), 500)

    def test_a_silent_replica_delays_it_and_its_shard_is_named(self):
        primary, replica = self.form(2, 1, {**QUICK, "cluster-node-timeout": 60_000})
        replica.await_link()
        replica.process.pause()
        self.addCleanup(replica.process.resume)
        report = self.restore(primary, "--without-config")
        self.assertEqual(report["restored"], KEYS)
        [warning] = report["warnings"]
        self.assertIn(f"the shard of {primary.address} has not confirmed", warning)

    def test_the_writer_waits_again_for_a_replica_that_joins_or_returns(self):
        """An import has the restore's writer, and lets the test decide when a batch is sent."""
        source, primary, replica = (self.standalone({"repl-diskless-sync-delay": 0})
                                    for _ in range(3))
        tool = ToolProcess([self.settings.cli_binary, "import", source.address,
                            "--node", primary.address], self.home)
        tool.start()
        self.addCleanup(tool.stop)

        def copy(key):
            """Returns once the key has arrived. The batch before it is then confirmed."""
            source.call("SET", key, 1)
            wait_until(lambda: primary.call("EXISTS", key), 20, f"{key} is copied")

        def owner_checks():
            """Changes when the writer has waited in vain, because it then sends an empty write."""
            return primary.info("commandstats")["cmdstat_setrange"]

        copy("first")
        copy("second")
        replica.call("REPLICAOF", primary.host, primary.port)
        self.addCleanup(replica.process.resume)
        for phase in ("joined", "returned"):
            with primary.connect() as client:
                client.call("SET", "mark", phase)
                self.assertEqual(client.call("WAIT", 1, 0), 1)
            replica.process.pause()
            before = owner_checks()
            copy(phase)
            copy(f"{phase} and silent")
            after = owner_checks()
            self.assertNotEqual(after, before, f"it has not waited for the replica that {phase}")
            copy(f"{phase} and still silent")
            self.assertEqual(owner_checks(), after, "it has waited twice for the silent replica")
            replica.process.resume()

    def test_a_full_node_is_named_with_the_keys_so_far_or_with_its_evictions(self):
        [node] = self.form(1, options=QUICK)
        node.call("CONFIG", "SET", "maxmemory", int(node.info("memory")["used_memory"]) + 6_000_000)
        self.assertRegex(self.restore(node, "--without-config", code=1)["error"],
                         rf"on {node.address}: OOM .* At least [1-9]\d+ of {KEYS} keys")
        node.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random")
        again = ("--without-config", "--replace")
        self.assertRegex(self.restore(node, *again, code=1)["error"],
                         rf"evicts about \d+ keys .* on {node.address}")
        [warning] = self.restore(node, *again, "--accept-data-loss")["warnings"]
        self.assertRegex(warning, rf"{node.address} .* evicted \d+ keys")
        # A cache that evicts anyway takes a few keys without consent.
        for i in range(10):
            node.call("DEL", f"key:{i}")
        node.call("CONFIG", "SET", "maxmemory", int(node.info("memory")["used_memory"]) - 200_000)
        self.assertEqual(self.restore(node, "--match", "key:?")["restored"], 10)
