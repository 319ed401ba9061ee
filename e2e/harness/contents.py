"""What servers hold, for comparing servers of different kinds."""

from harness.node import Node
from harness.resp import Connection

Digests = dict[tuple[str, bytes], object]


def _of_sorted_set(connection: Connection, key: bytes) -> object:
    """Servers write the same score in different ways (0.1, 0.10000000000000001)."""
    members = connection.call("ZRANGE", key, "0", "-1", "WITHSCORES")
    scores = [float(score) for score in members[1::2]]
    return members[::2], scores, connection.call("PTTL", key) >= 0


def contents(node: Node) -> Digests:
    """All keys by database and name, with digests of their values; sorted sets as they are."""
    held: Digests = {}
    with node.connect() as connection:
        for database in node.info("keyspace"):
            connection.call("SELECT", database.removeprefix("db"))
            keys = connection.call("KEYS", "*")
            digests = connection.call("DEBUG", "DIGEST-VALUE", *keys) if keys else []
            types = connection.pipeline([("TYPE", key) for key in keys])
            for key, digest, type_ in zip(keys, digests, types, strict=True):
                sorted_set = type_ == "zset"
                value = _of_sorted_set(connection, key) if sorted_set else (type_, digest)
                held[database, key] = value
    return held
