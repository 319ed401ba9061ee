"""A cluster of many shards with one replica each, with checks that stay cheap at that size."""

from collections.abc import Callable, Sequence

from harness.cluster import Cluster
from harness.node import Node
from harness.on_call import page, page_json
from harness.process import run
from harness.recording import value
from harness.slots import SLOT_COUNT, hash_slot
from harness.waits import wait_until

SECONDS = 120
_WAIT_SECONDS = 20


class LargeCluster(Cluster):
    def create(self, cli: str | None = None) -> None:
        """Forms the cluster with that valkey-cli or redis-cli, or else with `slotmesh create`."""
        addresses = [node.address for node in self.nodes]
        run([cli, "--cluster", "create", *addresses, "--cluster-replicas", 1, "--cluster-yes"]
            if cli else [self.settings.cli_binary, "create", *addresses, "--replicas", 1], SECONDS)
        self.await_whole()

    def await_whole(self) -> None:
        """Waits until each node serves, knows all replicas, and is linked if it is a replica."""

        def whole(node: Node) -> bool:
            return (node.cluster_info()["cluster_state"] == "ok"
                    and node.call("CLUSTER", "NODES").count(b"slave") == len(self.nodes) // 2
                    and node.info("replication").get("master_link_status", "up") == "up")

        await_each(self.nodes, whole, "sees the whole cluster")

    def primaries(self) -> dict[Node, str]:
        """Each primary, with a key that it serves."""
        owners = self.owners()
        keys = {owners[hash_slot(key)]: key for key in map("key{}".format, range(SLOT_COUNT))}
        return {self.node_of(port): key for port, key in sorted(keys.items())}

    def voters(self) -> list[Node]:
        if self.settings.kind != "slotmesh":
            return []
        shards = page_json(self.nodes[0], "/api/cluster")["shards"]
        voting = {one["address"] for shard in shards for one in shard["members"] if one["voter"]}
        return [node for node in self.nodes if node.address in voting]

    def leader(self) -> Node:
        return next(node for node in self.voters() if value(node, "slotmesh_ledger_leader"))

    def write_everywhere(self) -> None:
        for primary, key in self.primaries().items():
            with primary.connect() as connection:
                connection.call("SET", key, "value")
                connection.call("WAIT", 1, SECONDS * 1000)

    def a_third(self, with_leader: bool) -> dict[Node, tuple[Node, str]]:
        """A third of the primaries and of the voters among them, each with its replica and key."""
        primaries, voters = self.primaries(), self.voters()
        leader = self.leader() if voters else None
        order = sorted(primaries, key=lambda node: (node is not leader, node not in voters))
        replicas = {node.info("replication").get("master_port"): node for node in self.nodes}
        return {node: (replicas[str(node.port)], primaries[node])
                for node in order[0 if with_leader else 1::3]}

    def replace(self, shards: dict[Node, tuple[Node, str]]) -> None:
        """Kills the primaries, and waits until all their replicas take writes."""
        for primary in shards:
            primary.kill()
        keys = dict(shards.values())
        await_each(list(keys), lambda node: node.call("SET", keys[node], "value"), "takes writes")

    def restart_all(self) -> None:
        """Saves and stops all nodes, and then starts them."""
        for node in self.nodes:
            node.call("SAVE")
        for node in self.nodes:
            node.kill()
        self.start()
        self.await_whole()

    def operations(self, node: Node, folder: str) -> dict[str, Callable[[], object]]:
        """What operators do through `node`, by name. Each raises an error if it fails."""

        def tool(*words: object) -> Callable[[], object]:
            return lambda: run([self.settings.cli_binary, "--node", node.address, *words], SECONDS)

        def console() -> None:
            for path in ("/api/cluster", "/api/slots", "/api/events"):
                wait_until(lambda path=path: page(node, path)[0] == 200, _WAIT_SECONDS, path)

        heavier = next(iter(self.primaries())).address
        return {
            "status": tool("status"),
            "check": tool("check"),
            "top": tool("top", "--count", 1),
            "the console": console,
            "users set": tool("users", "set", "app", "on", ">secret", "~*", "+@read"),
            "backup now": tool("backup", "now", "--to", folder),
            "rebalance": tool("rebalance", "--weight", f"{heavier}=2"),
            "a restart of all nodes": self.restart_all,
        }


def await_each(nodes: Sequence[Node], holds: Callable[[Node], object], what: str) -> None:
    """Asks one node at a time, so that the polling takes little of the nodes' CPU."""
    for node in nodes:
        wait_until(lambda node=node: holds(node), _WAIT_SECONDS, f"{node} {what}")


def bus_frames(node: Node) -> float:
    """The frames that the node has sent and received."""
    return value(node, "slotmesh_bus_frames_total")
