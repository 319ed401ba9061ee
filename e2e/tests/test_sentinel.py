"""Clients that are configured for Sentinel outlive the node that they use."""

import os
import shutil
import unittest

import redis.sentinel
from harness.process import Process
from harness.settings import E2E
from harness.single_port import SinglePortTest
from harness.waits import node_timeout, wait_until

SECONDS = 40
CLIENTS = os.path.join(E2E, "clients")


class QuorumCheckTest(SinglePortTest):
    options = {"cluster-node-timeout": node_timeout(1000)}

    def test_the_check_fails_without_a_majority(self):
        first, *others = self.cluster.nodes
        connection = self.connect(first)
        for node in others:
            node.kill()
        wait_until(lambda: "NOQUORUM" in str(connection.try_call("SENTINEL", "CKQUORUM", "any")),
                   20, "the check fails")


class SentinelListTest(SinglePortTest):
    def listed(self, node):
        entries = self.connect(node, protocol=3).call("SENTINEL", "sentinels", "any")
        return [(entry[b"ip"].decode(), int(entry[b"port"])) for entry in entries]

    def test_the_other_nodes_are_listed_under_the_address_that_they_announce(self):
        first, *others = self.cluster.nodes
        self.assertCountEqual(self.listed(first), [(n.host, n.single_port) for n in others])
        for node in self.cluster.nodes:
            node.call("CONFIG", "SET", "sentinel-announce-ip", "lb.example",
                      "sentinel-announce-port", 6380)
        self.assertEqual(self.listed(first), [("lb.example", 6380)])
        self.assertEqual(first.call_single("SENTINEL", "get-master-addr-by-name", "any"),
                         [b"lb.example", b"6380"])


class SentinelClientsTest(SinglePortTest):
    options = {"cluster-node-timeout": node_timeout(1000)}

    def start(self, name, *command):
        process = Process([str(word) for word in command], self.folder, f"{name}.log")
        self.addCleanup(process.stop)
        process.start()

    def await_counting(self, node, names):
        def counts():
            return [int(count or 0) for count in node.call_single("MGET", *names)]

        before = counts()
        wait_until(lambda: all(now > then + 2 for now, then in zip(counts(), before, strict=True)),
                   SECONDS, f"{names} count on from {before}")

    @unittest.skipUnless(shutil.which("node") and shutil.which("ruby"), "./test installs both")
    def test_clients_continue_after_the_death_of_their_node(self):
        doomed, owner, third = self.cluster.nodes
        self.cluster.create_database(0, owner)
        for library in ("ioredis", "node-redis"):
            self.start(library, "node", f"{CLIENTS}/sentinel_client.js", library,
                       doomed.single_port)
        # These two libraries learn no other Sentinels, so they need two addresses.
        self.start("redis-rb", "ruby", f"{CLIENTS}/sentinel_client.rb", doomed.single_port,
                   third.single_port)
        sentinel = redis.sentinel.Sentinel([(n.host, n.single_port) for n in (doomed, third)],
                                           socket_timeout=SECONDS)
        python = sentinel.master_for("mymaster")
        for client in (python, *sentinel.sentinels):
            self.addCleanup(client.connection_pool.disconnect)
        python.set("redis-py", "before")
        # Jedis asks once, and then only listens.
        listener, application = self.connect(third), self.connect(third)
        listener.call("SENTINEL", "get-master-addr-by-name", "jobs")
        listener.call("SUBSCRIBE", "+switch-master")
        application.call("PSUBSCRIBE", "*")
        names = ["ioredis", "node-redis", "redis-rb"]
        self.await_counting(owner, names)

        doomed.kill()
        self.await_counting(owner, names)
        self.assertEqual(python.get("redis-py"), b"before")
        addresses = f"{doomed.host} {doomed.port} {third.host} {third.single_port}"
        heard = [listener.read()[2].decode()]
        while not heard[-1].startswith("mymaster"):
            heard.append(listener.read()[2].decode())
        self.assertEqual(heard[-2:], [f"jobs {addresses}", f"mymaster {addresses}"])
        self.assertEqual(application.call("PING"), [b"pong", b""])
