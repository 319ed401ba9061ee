"""The vector index of a stored cluster, whose HNSW graph is in the files of the first shard."""

import re

from harness.node import Node
from harness.waits import wait_until

ENTRY = "graph"  # In `contents.json`: the number of vectors.
COUNT = 40
_CREATE = ("FT.CREATE", "near", "PREFIX", 1, "{b} point", "SCHEMA", "v", "VECTOR", "HNSW", 6,
           "TYPE", "FLOAT32", "DIM", 2, "DISTANCE_METRIC", "L2")


def _key(number: int) -> str:
    return f"{{b}} point {number}"


def _vector(number: int) -> str:
    """Two floats between 8 and 16, whose bytes are printable."""
    return f"00{chr(48 + number % 8)}A00{chr(48 + number // 8)}A"


def await_linked(node: Node) -> None:
    done = {"search_unlinked_vectors": "0", "search_scanning_indexes": "0"}
    wait_until(lambda: done.items() <= node.info("search").items(), 30, "all vectors are linked")


def fill(node: Node) -> None:
    node.call(*_CREATE)
    for number in range(COUNT):
        node.call("HSET", _key(number), "v", _vector(number))
    await_linked(node)


def restored_vectors(node: Node) -> list[int]:
    """The size of each graph that the node has loaded without a repair."""
    await_linked(node)
    line = r'in index "near" .* is restored with (\d+) distinct vectors. 0 are gone, and 0 are new'
    return [int(count) for count in re.findall(line, node.process.log())]


def missed_vectors(node: Node) -> list[int]:
    """The vectors for which a query does not find their own key."""
    def nearest(number: int) -> list[bytes]:
        return list(node.call("FT.SEARCH", "near", "*=>[KNN 1 @v $v]", "NOCONTENT",
                              "PARAMS", 2, "v", _vector(number), "DIALECT", 2)[1:])

    return [number for number in range(COUNT) if nearest(number) != [_key(number).encode()]]
