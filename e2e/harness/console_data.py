"""Reads the JSON from which the console draws its views."""

from typing import Any

from harness.node import Node
from harness.on_call import page_json
from harness.waits import wait_until

SECONDS = 45


def api(node: Node, path: str, login: str | None = None) -> Any:
    """The answer of a route under /api/, once the node has asked the other members."""
    return wait_until(lambda: page_json(node, f"/api/{path}", login), SECONDS,
                      f"/api/{path} answers", pause=0.05)


def measured(node: Node, path: str, login: str | None = None) -> Any:
    """The answer of /api/slots or /api/keys, once all sizes are measured."""

    def answer() -> Any:
        latest = api(node, path, login)
        return latest["measured"] and latest

    return wait_until(answer, SECONDS, "the sizes are measured", pause=0.2)


def steps_by_node(history: Any) -> dict[str, list[dict[str, Any]]]:
    return {node["id"]: [dict(zip(history["columns"], row, strict=True)) for row in node["steps"]]
            for node in history["nodes"]}


def slots_by_number(answer: Any) -> dict[int, dict[str, int]]:
    columns, values = answer["columns"], answer["slots"]
    return {values[at]: dict(zip(columns, values[at:at + len(columns)], strict=True))
            for at in range(0, len(values), len(columns))}
