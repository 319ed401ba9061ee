"""Members that restart at new addresses find each other, and never mistake another node for one."""

import os
import subprocess
import unittest

from harness.cluster import Cluster
from harness.node import HostNode, Node
from harness.ports import lease_port
from harness.process import run
from harness.resp import RespError
from harness.slots import SLOT_COUNT
from harness.suite import E2eTest, slotmesh_only
from harness.waits import text_if_present, wait_until

KEY = "{06S}"  # In slot 0.

# Replaces addresses the way that the start scripts of Bitnami's images do: the file passes through
# a shell variable once for each node, and a mark keeps a new address from being replaced again.
REPLACE_ADDRESSES = r"""
file=$1; shift
while [ $# -gt 0 ]; do
  text=$(sed "s/ $1:/ $2<MARK>:/g" "$file")
  echo "$text" > "$file"
  shift 2
done
text=$(sed "s/<MARK>:/:/g" "$file")
echo "$text" > "$file"
"""


class NamedNode(HostNode):
    """A node that resolves names only from the file `hosts`, in a mount namespace of its own."""

    def __init__(self, settings, folder, host, options=None):
        super().__init__(settings, folder, host, options)
        self.hosts = os.path.join(folder, "hosts")
        self.switch = os.path.join(folder, "nsswitch.conf")
        os.makedirs(folder, exist_ok=True)
        write(self.switch, "hosts: files\n")
        write(self.hosts, "")

    def command(self):
        script = ('mount --bind "$1" /etc/hosts && mount --bind "$2" /etc/nsswitch.conf && '
                  'shift 2 && exec "$@"')
        return ["unshare", "--mount", "sh", "-c", script, "sh", self.hosts, self.switch,
                *super().command()]


def write(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def read(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def addresses_in(text):
    """Node id -> ip:port, from the lines of CLUSTER NODES or nodes.conf."""
    lines = (line.split() for line in text.splitlines() if not line.startswith("vars"))
    return {words[0]: words[1].partition("@")[0] for words in lines}


def conf_of(node):
    return os.path.join(node.folder, "nodes.conf")


def share_port(node, other):
    """Makes `node` use the ports of `other`, as the pods of one service do."""
    node.port = node.options["port"] = other.port
    node.options["http-port"] = -1


@slotmesh_only("Redis does not look for members that have moved")
class AddressesTest(E2eTest):
    def nodes(self, *hosts, kind=HostNode):
        folder = self.path(self._testMethodName)
        nodes = [kind(self.settings, folder, host, {"appendonly": "yes"}) for host in hosts]
        for node in nodes:
            self.addCleanup(node.release)
        return nodes

    def named_nodes(self, *hosts):
        try:
            subprocess.run(["unshare", "--mount", "true"], check=True, capture_output=True)
        except (OSError, subprocess.CalledProcessError):
            self.skipTest("no mount namespace can be made here")
        return self.nodes(*hosts, kind=NamedNode)

    def form(self, nodes, value="v"):
        """The first node owns all slots."""
        for node in nodes:
            node.start()
        nodes[0].call("CLUSTER", "ADDSLOTSRANGE", 0, SLOT_COUNT - 1)
        for node in nodes[1:]:
            node.call("CLUSTER", "MEET", nodes[0].host, nodes[0].port)
        self.await_together(nodes)
        wait_until(lambda: self.voters(nodes[0]) >= 3, 30, "there are three voters")
        wait_until(lambda: nodes[0].call("SET", KEY, value), 30, "the cluster takes writes")

    def voters(self, node):
        text = run([self.settings.cli_binary, "nodes", "--node", node.address, "-o", "json"])
        return text.replace(" ", "").count('"voter":true')

    def await_together(self, nodes):
        """Each node lists exactly these nodes at their current addresses, also in nodes.conf."""
        expected = {node.node_id(): node.address for node in nodes}

        def together():
            return all(addresses_in(node.call("CLUSTER", "NODES").decode()) == expected
                       and addresses_in(text_if_present(conf_of(node))) == expected
                       and node.cluster_info()["cluster_state"] == "ok" for node in nodes)

        wait_until(together, 30, f"all nodes list {expected}")

    def expect_recovery(self, nodes, value="v"):
        self.await_together(nodes)
        found = wait_until(lambda: nodes[0].call("GET", KEY), 30, "the cluster serves reads")
        self.assertEqual(found, value.encode())
        wait_until(lambda: nodes[0].call("SET", KEY, value), 30, "the cluster takes writes")

    def move(self, nodes, *hosts):
        for node in nodes:
            node.stop()
        for node, host in zip(nodes, hosts, strict=True):
            node.move_to(host)

    def start(self, nodes):
        for node in nodes:
            node.start()

    def test_one_member_that_keeps_its_address_is_enough(self):
        nodes = self.nodes(*(f"127.0.1.{i}" for i in range(1, 7)))
        self.form(nodes)
        self.move(nodes, *(f"127.0.2.{i}" for i in range(1, 6)), nodes[5].host)
        self.start(nodes)
        self.expect_recovery(nodes)

    def test_seeds_at_one_member_are_enough_and_make_no_fresh_node_join(self):
        *nodes, fresh = self.nodes("127.0.1.1", "127.0.1.2", "127.0.1.3", "127.0.1.4")
        self.form(nodes)
        self.move(nodes, "127.0.2.1", "127.0.2.2", "127.0.2.3")
        fresh.options["cluster-seeds"] = nodes[0].address
        nodes[0].options["cluster-seeds"] = fresh.address
        self.start([fresh, *nodes])
        wait_until(lambda: "is not a member of this cluster" in nodes[0].process.log(), 20,
                   "the member has looked at the fresh node")
        with self.assertRaisesRegex(RespError, "'oops' is not host:port"):
            nodes[1].call("CONFIG", "SET", "cluster-seeds", "oops")
        seed = f"{nodes[2].host}:1@{nodes[2].port + 10000}"
        nodes[1].call("CONFIG", "SET", "cluster-seeds", f"{nodes[0].address} {seed}")
        self.expect_recovery(nodes)
        self.assertEqual(fresh.cluster_info()["cluster_known_nodes"], "1")

    def test_host_names_are_resolved_again_until_they_lead_to_the_members(self):
        nodes = self.named_nodes("127.0.1.1", "127.0.1.2", "127.0.1.3")
        for i, node in enumerate(nodes):
            node.options["cluster-announce-hostname"] = f"db-{i}.test"
        self.form(nodes)
        self.move(nodes, "127.0.2.1", "127.0.2.2", "127.0.2.3")
        self.start(nodes)
        wait_until(lambda: "Cannot resolve db-1.test" in nodes[0].process.log(), 20,
                   "the first lookup fails")
        write(nodes[0].hosts, "".join(f"{node.host} db-{i}.test\n" for i, node in enumerate(nodes)))
        self.expect_recovery(nodes)

    def test_two_clusters_behind_one_service_name_swap_their_addresses(self):
        hosts = [f"127.0.1.{i}" for i in range(1, 7)]
        nodes = self.named_nodes(*hosts)
        for node in nodes:
            share_port(node, nodes[0])
            node.options["cluster-seeds"] = f"service.test:{node.port}"
            node.environment = {**os.environ, "RESOLV_MULTI": "on"}
        write(nodes[0].hosts, "".join(f"{host} service.test\n" for host in hosts))
        self.form(nodes[:3], "first")
        self.form(nodes[3:], "second")
        self.move(nodes, *hosts[3:], *hosts[:3])
        self.start(nodes)
        self.expect_recovery(nodes[:3], "first")
        self.expect_recovery(nodes[3:], "second")

    def test_a_start_script_replaces_the_addresses_in_nodes_conf(self):
        old = ["127.0.1.1", "127.0.1.2", "127.0.1.3"]
        new = ["127.0.1.2", "127.0.2.2", "127.0.2.3"]
        nodes = self.nodes(*old)
        self.form(nodes)
        self.move(nodes, *new)
        for node in nodes:
            pairs = [host for pair in zip(old, new, strict=True) for host in pair]
            run(["bash", "-c", REPLACE_ADDRESSES, "bash", conf_of(node), *pairs])
        # The script does not repeat its edits, so they must survive a start without a majority.
        for node in nodes:
            node.start()
            node.call("CLUSTER", "SAVECONFIG")
            node.stop()
        self.start(nodes)
        self.expect_recovery(nodes)

    def test_a_replica_copies_nothing_from_a_stranger_at_its_primarys_address(self):
        primary, replica, third, stranger = self.nodes(*(f"127.0.1.{i}" for i in range(1, 5)))
        replica.options["cluster-replica-no-failover"] = "yes"
        self.form([primary, replica, third])
        replica.call("CLUSTER", "REPLICATE", primary.node_id())
        wait_until(lambda: replica.call("DBSIZE") == 1, 30, "the replica has the key")
        primary.stop()
        share_port(stranger, primary)
        stranger.move_to(primary.host)
        stranger.start()
        wait_until(lambda: "another node answers" in replica.process.log(), 20,
                   "the replica notices the stranger")
        self.assertEqual(replica.call("DBSIZE"), 1)
        self.assertEqual(stranger.info("stats")["sync_full"], "0")

    def test_a_meet_whose_bus_cannot_be_reached_is_logged(self):
        (node,) = self.nodes("127.0.1.1")
        node.start()
        unused = lease_port()
        self.addCleanup(unused.release)
        node.call("CLUSTER", "MEET", "127.0.1.2", unused.port)
        wait_until(lambda: "CLUSTER MEET cannot reach" in node.process.log(), 20, "a log line")
        self.assertRegex(node.process.log(),
                         rf"127\.0\.1\.2:{unused.port + 10000}: .*(refused|failed to connect)"
                         r".*cluster-bind.*cluster-secret")

    def test_the_tool_names_cluster_bind_if_only_the_client_ports_answer(self):
        nodes = self.nodes("127.0.1.1", "127.0.1.2", "127.0.1.3")
        for node in nodes:
            del node.options["cluster-bind"]
            node.start()
        first, *others = (node.address for node in nodes)
        advice = "(?s)the bus at 127.0.1.1.*set cluster-bind"
        for words in (("create", first, *others), ("check", "--node", first),
                      ("add-node", others[0], "--node", first)):
            with self.assertRaisesRegex(AssertionError, advice):
                run([self.settings.cli_binary, *words])


class LoneNodeTest(E2eTest):
    def test_a_node_alone_does_not_send_clients_to_its_loopback_address(self):
        node = Node(self.settings, self.folder)
        node.host = node.options["bind"] = "127.0.1.1"  # Stands for an address on the network.
        cluster = Cluster.of(self.settings, [node])
        self.addCleanup(cluster.close)
        node.start()
        node.call("CLUSTER", "ADDSLOTSRANGE", 0, SLOT_COUNT - 1)

        def hosts():
            ((_, _, _, (member,), *_),) = node.call("CLUSTER", "SHARDS")
            return [node.call("CLUSTER", "SLOTS")[0][2][0],
                    member[member.index(b"endpoint") + 1],
                    node.call("CLUSTER", "NODES").split()[1].partition(b":")[0]]

        self.assertEqual(hosts(), [b""] * 3)
        node.call("CONFIG", "SET", "cluster-announce-ip", "127.0.1.1")
        self.assertEqual(hosts(), [b"127.0.1.1"] * 3)


if __name__ == "__main__":
    unittest.main()
