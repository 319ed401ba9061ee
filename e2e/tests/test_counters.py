"""Fields of INFO and metrics that stay 0 on a quiet node change when their cause happens."""

import os
import signal
import unittest

from harness import metrics
from harness.modules import module
from harness.node import Node
from harness.process import children_of
from harness.single_port import SinglePortTest
from harness.suite import ClusterTest, E2eTest, slotmesh_only
from harness.waits import node_timeout, wait_until

SECONDS = 30
MB = 1 << 20


def number(node, field):
    return float(node.info("everything", "debug")[field])


def as_dict(pairs):
    return dict(zip(pairs[::2], pairs[1::2], strict=True))


@slotmesh_only("the peers count some of these differently")
class ServerCountersTest(E2eTest):
    def start(self, options=None):
        options = {"enable-debug-command": "yes", "repl-diskless-sync-delay": 0, **(options or {})}
        node = Node(self.settings, self.path(self._testMethodName), options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def start_writable_replica(self, primary):
        replica = self.start({"replica-read-only": "no"})
        replica.call("REPLICAOF", primary.host, primary.port)
        replica.await_link()
        return replica

    def test_a_replica_counts_the_commands_of_its_primary_that_fail(self):
        primary = self.start()
        replica = self.start_writable_replica(primary)
        replica.call("SET", "key", "text")
        self.assertEqual(number(replica, "unexpected_error_replies"), 0)
        primary.call("LPUSH", "key", "element")
        replica.await_field("stats", "unexpected_error_replies", "1")

    def test_a_replica_counts_its_own_expiries_until_its_promotion(self):
        replica = self.start_writable_replica(self.start())
        replica.call("SET", "own", 1, "EX", 1000)
        self.assertEqual(number(replica, "slave_expires_tracked_keys"), 1)
        replica.call("REPLICAOF", "NO", "ONE")
        replica.await_field("stats", "slave_expires_tracked_keys", "0")

    def test_overdue_keys_of_all_databases_are_stale(self):
        node = self.start()
        node.call("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        with node.connect() as connection:
            connection.pipeline([("SET", key, 1, "EX", 1000) for key in range(300)])
            self.assertEqual(number(node, "expired_stale_perc"), 0)
            connection.pipeline([("SELECT", 1), *(("SET", key, 1, "PX", 1) for key in range(100))])
        node.await_field("stats", "expired_stale_perc", "25.00")
        node.call("DEBUG", "SET-ACTIVE-EXPIRE", 1)
        node.await_field("stats", "expired_stale_perc", "0.00")

    def test_only_checked_payloads_count_as_sanitized(self):
        node = self.start()
        node.call("HSET", "key", "field", 1)
        for setting, count in (("no", 0), ("yes", 1)):
            node.call("CONFIG", "SET", "sanitize-dump-payload", setting)
            node.call("RESTORE", setting, 0, node.call("DUMP", "key"))
            self.assertEqual(number(node, "dump_payload_sanitizations"), count)

    def test_writing_the_append_only_file_takes_time(self):
        node = self.start({"appendonly": "yes", "appendfsync": "always"})
        self.assertEqual(number(node, "eventloop_duration_aof_sum"), 0)
        node.call("SET", "key", bytes(MB))
        self.assertGreater(number(node, "eventloop_duration_aof_sum"), 0)

    def test_the_fork_of_a_module_is_counted_and_measured(self):
        node = self.start({"loadmodule": module("recorder")})
        node.call("recorder.fork")
        node.await_field("persistence", "module_fork_in_progress", "0")
        self.assertEqual(number(node, "total_forks"), 1)
        self.assertGreater(number(node, "latest_fork_usec"), 0)
        self.assertGreater(number(node, "module_fork_last_cow_size"), 0)

    def test_the_fork_of_a_save_is_counted_and_its_measurement_ages(self):
        node = self.start({"rdb-key-save-delay": 10**9})
        node.call("HSET", "huge", "field", os.urandom(40 * MB))
        node.call("BGSAVE")
        node.await_field("stats", "total_forks", "1")
        (child,) = children_of(node.process.pid)
        os.kill(child, signal.SIGSTOP)
        wait_until(lambda: number(node, "current_cow_size_age") > 0, SECONDS, "the age grows")
        os.kill(child, signal.SIGCONT)
        node.call("CONFIG", "SET", "rdb-key-save-delay", 0)
        node.await_idle()
        self.assertEqual(number(node, "current_cow_size_age"), 0)


@slotmesh_only("its own bus")
class BusCountersTest(ClusterTest):
    options = {"cluster-node-timeout": node_timeout(30_000)}

    def test_the_messages_for_a_frozen_node_fill_its_link(self):
        sender, frozen, _ = self.cluster.nodes
        wait_until(lambda: number(sender, "cluster_connections") >= 2, SECONDS, "links are counted")
        subscriber = self.enterContext(frozen.connect())
        subscriber.call("SUBSCRIBE", "news")
        sender.call("PUBLISH", "news", "first")
        subscriber.read()
        frozen_id = frozen.call("CLUSTER", "MYID")
        frozen.process.pause()
        self.addCleanup(frozen.process.resume)
        sender.call("EVAL", "for i = 1, 80 do redis.call('PUBLISH', 'news', ARGV[1]) end", 0,
                    bytes(4 * MB))
        self.assertEqual(sender.cluster_info()["total_cluster_links_buffer_limit_exceeded"], "1")
        full = [(link[b"direction"], link[b"node"])
                for link in map(as_dict, sender.call("CLUSTER", "LINKS"))
                if link[b"send-buffer-used"] > 256 * MB]
        self.assertEqual(full, [(b"to", frozen_id)])
        wait_until(lambda: number(sender, "mem_cluster_links") > 256 * MB, SECONDS, "INFO has it")
        self.assertGreater(as_dict(sender.call("MEMORY", "STATS"))[b"cluster.links"], 256 * MB)
        frozen.process.resume()
        sender.await_field("memory", "mem_cluster_links", "0")


class RelayCountersTest(SinglePortTest):
    primaries = 4

    def value(self, name, **labels):
        page = metrics.fetch(self.cluster.nodes[0].metrics_address)
        return metrics.total(page, f"slotmesh_relay_{name}", **labels)

    def test_the_metrics_follow_an_owner_that_freezes_and_dies(self):
        near, owner = self.cluster.nodes[:2]
        self.cluster.create_database(0, owner)
        in_doubt, unserved, blocked = (self.connect(near) for _ in range(3))
        in_doubt.pipeline([("PING",), ("SET", "key", 1), ("GET", "key")])
        blocked.send("BLPOP", "jobs", 0)
        owner.await_field("clients", "blocked_clients", "1")
        names = ("requests_total", "links", "waiting_clients", "longest_wait_seconds")
        self.assertEqual([self.value(name) for name in names], [3, 1, 0, 0])

        owner.process.pause()
        in_doubt.send("INCR", "key")
        wait_until(lambda: self.value("longest_wait_seconds") > 0.2, SECONDS, "the wait grows")
        self.assertEqual(self.value("waiting_clients"), 1)
        owner.kill()
        self.addCleanup(owner.start)
        self.assertRaises(ConnectionError, in_doubt.read)
        self.assertEqual(self.value("closed_clients_total", reason="link-lost"), 1)

        self.assertRaises(ConnectionError, unserved.call, "GET", "key")
        self.assertEqual(self.value("closed_clients_total", reason="no-owner"), 1)
        self.assertEqual([self.value(name) for name in names], [5, 0, 0, 0])

    def test_sentinels_are_the_other_members_under_their_lasting_ids(self):
        node, *others = self.cluster.nodes
        primary = as_dict(node.call_single("SENTINEL", "MASTER", "any"))
        self.assertEqual(primary[b"num-other-sentinels"], b"3")
        listed = map(as_dict, node.call_single("SENTINEL", "SENTINELS", "any"))
        self.assertCountEqual([one[b"runid"] for one in listed],
                              [other.call("CLUSTER", "MYID") for other in others])


if __name__ == "__main__":
    unittest.main()
