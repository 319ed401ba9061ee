"""Reads the whole databases of a stored cluster.

They have two entries in `contents.json`:

    databases   the result of databases(): each database's name, primary, limit and keys
    indexes     for each node's port, the databases in its files and the index of each
"""

import json
import typing

from harness.cluster import Cluster
from harness.node import Node
from harness.ports import SINGLE_PORT_OFFSET
from harness.process import run
from harness.resp import Connection
from harness.waits import SLOWNESS, wait_until

from promises import stored

DATABASES = "databases"
INDEXES = "indexes"
# Files hold a whole database under an index from FIRST_INDEX up, and below ALL_INDEXES.
FIRST_INDEX = 16384
ALL_INDEXES = 17408
_SETTINGS = ("number", "user", "address", "maxmemory", "maxmemory_policy")

Databases = dict[str, dict[str, typing.Any]]


class Name(typing.NamedTuple):
    number: int
    user: str = ""  # Empty for a shared database.

    def __str__(self) -> str:
        return f"{self.user} {self.number}".lstrip()


def name_of(database: dict[str, typing.Any]) -> Name:
    return Name(database["number"], database["user"])


def prepare(nodes: list[Node], names: typing.Iterable[Name]) -> None:
    """Opens the nodes' single ports and creates the users of `names`. No file stores either."""
    users = {name.user for name in names if name.user}
    for node in nodes:
        node.call("CONFIG", "SET", "single-port", node.port + SINGLE_PORT_OFFSET)
        for user in users:
            node.call("ACL", "SETUSER", user, "on", "nopass", "~*", "+@all")


def connect(node: Node, name: Name) -> Connection:
    """A connection to the node's single port that has selected the database."""
    connection = Connection(node.port + SINGLE_PORT_OFFSET, node.host, 60 * SLOWNESS)
    if name.user:
        connection.call("AUTH", name.user, "any")
    connection.call("SELECT", name.number)
    return connection


def command(cluster: Cluster, *words: str) -> str:
    """Runs `slotmesh database WORDS`, and returns its output."""
    address = cluster.nodes[0].address
    return run([cluster.settings.cli_binary, "database", *words, "--node", address])


def _rows(cluster: Cluster) -> list[dict[str, typing.Any]]:
    return json.loads(command(cluster, "list", "-o", "json"))["databases"]


def await_count(cluster: Cluster, count: int) -> None:
    """Waits until the cluster lists at least `count` databases."""
    wait_until(lambda: len(_rows(cluster)) >= count, 30, f"the cluster has {count} databases")


def databases(cluster: Cluster, node: Node) -> Databases:
    """All databases by name, with their settings and the keys that `node` serves for them."""
    found = {}
    for row in _rows(cluster):
        name = name_of(row)
        with connect(node, name) as connection:
            keys = stored.keys_on(connection)
        found[str(name)] = {**{field: row[field] for field in _SETTINGS}, "keys": keys}
    return found


def by_index(node: Node) -> Databases:
    """The whole databases that have keys on a standalone server, by index."""
    found = {}
    with node.connect() as connection:
        for field in node.info("keyspace"):
            index = int(field.removeprefix("db"))
            if index >= FIRST_INDEX:
                connection.call("SELECT", index)
                found[str(index)] = {"keys": stored.keys_on(connection)}
    return found


def stored_by_index(contents: dict[str, typing.Any], port: str) -> Databases:
    """What by_index() must return for the files of the stored node `port`."""
    keys = {index: contents[DATABASES][name]["keys"]
            for name, index in contents[INDEXES][port].items()}
    return {str(index): {"keys": some} for index, some in keys.items() if some}


def differences(expected: Databases, found: Databases, where: str = "") -> list[str]:
    """What was lost, and the databases and keys that have reappeared or are in the wrong place."""
    lines = stored.lost(expected, found, where)
    for name, database in found.items():
        if name not in expected:
            lines.append(f"{where}/{name}: this database was not stored")
            continue
        surplus = sorted(database["keys"].keys() - expected[name]["keys"].keys())
        lines += [f"{where}/{name}/keys/{key}: this key was not stored" for key in surplus]
    return lines
