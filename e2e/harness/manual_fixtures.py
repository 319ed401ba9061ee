"""What the examples of each page of the manual need. Pages are named by their paths in docs/."""

from collections.abc import Callable

from harness import s3
from harness.terminal import Terminal
from harness.waits import wait_until

# These pages need more than a terminal. The named module of e2e/tests runs their examples.
TESTED_ELSEWHERE = {
    "start.md": "test_tutorial",
    "operating/kubernetes.md": "test_kubernetes",
    "operating/production.md": "test_production",
}


def _no_cluster(_: Terminal) -> None:
    """The page starts its own servers."""


@s3.needs_rclone
def _cluster_and_bucket(terminal: Terminal) -> None:
    store = s3.S3Server(str(terminal.home))
    terminal.callback(store.release)
    store.start()
    terminal.replacements["s3://backups"] = "s3://bucket"
    terminal.environment.update(AWS_ENDPOINT_URL_S3=store.endpoint, AWS_ACCESS_KEY_ID=s3.ACCESS_KEY,
                                AWS_SECRET_ACCESS_KEY=s3.SECRET_KEY,
                                AWS_EC2_METADATA_DISABLED="true")
    terminal.up()
    terminal.run("redis-cli -c -p 7000 set cart:17 apples")


def _replicas_in_second_zone(terminal: Terminal) -> None:
    def can_switch() -> bool:
        terminal.run("slotmesh failover --to-zone b --dry-run")
        return True

    terminal.up("availability-zone a")
    terminal.run("slotmesh call --replicas config set availability-zone b")
    wait_until(can_switch, terminal.settle_seconds, "the members know the zones")


# A fixture runs before the first example. A page without one gets the cluster of ./up.
FIXTURES: dict[str, Callable[[Terminal], None]] = {
    "concepts/modules.md": _no_cluster,
    "operating/configuration.md": _no_cluster,
    "operating/declared-size.md": _no_cluster,
    "operating/installing.md": _no_cluster,
    "operating/machines.md": _no_cluster,
    "operating/s3.md": _cluster_and_bucket,
    "operating/sites.md": _replicas_in_second_zone,
}
