"""Whether a cluster has recovered from its faults."""

from harness.node import Node
from harness.resp import RespError

from fault_search.testbed import Testbed


def ailment_of(bed: Testbed, since: float) -> str:
    """Why the cluster has not been healthy from `since` until now. Empty if it has."""
    if not bed.all_served_since(since):
        return "a shard takes no writes"
    try:
        return _ailment_of_members(bed)
    except (OSError, RespError) as error:
        return f"a member does not answer ({error!r})"


def _flags_by_address(node: Node) -> dict[str, list[str]]:
    rows = (line.split() for line in node.call("CLUSTER", "NODES").decode().splitlines())
    return {row[1].partition("@")[0]: row[2].split(",") for row in rows}


def _ailment_of_members(bed: Testbed) -> str:
    """A node that serves says who is a member, because the operator may have removed some."""
    serving = bed.members.get(bed.name_of(bed.writers[0].history.writes[-1].address))
    if serving is None:
        return "a copy serves"
    listed = _flags_by_address(serving)
    epoch = serving.cluster_info()["cluster_current_epoch"]
    running = {name: node for name, node in bed.running().items() if node.address in listed}
    for name, node in running.items():
        link = node.info("replication").get("master_link_status")
        if "slave" in listed[node.address] and link != "up":
            return f"{name} does not replicate"
        about = node.cluster_info()
        if about["cluster_state"] != "ok" or about["cluster_current_epoch"] != epoch:
            return f"{name} does not serve by the current map"
        # A member that the operator has given up counts as an error until it is removed.
        if about["cluster_health"] == "error" and len(running) == len(listed):
            return f"{name} reports {about['cluster_findings']}"
    return ""
