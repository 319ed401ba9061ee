"""The model's connections, one for each node. One thread at a time may use them."""

from collections.abc import Callable
from typing import Any

from harness.node import Node
from harness.resp import Connection, RespError
from harness.waits import wait_until
from search_model.documents import Command

SECONDS = 20
_REDIRECTIONS = 4


class Client:
    def __init__(self, nodes: list[Node], connect: Callable[[Any], Connection]) -> None:
        self.nodes = nodes
        self._connect = connect
        self._connections: dict[Node, Connection] = {}

    def close(self) -> None:
        """Later requests connect again."""
        while self._connections:
            self._connections.popitem()[1].close()

    def send(self, node: Node, *commands: Command) -> Any:
        """Returns the last reply, which may be a RespError, or the OSError of the connection."""
        try:
            if node not in self._connections:
                self._connections[node] = self._connect(node)
            return self._connections[node].pipeline(commands)[-1]
        except TimeoutError:
            raise
        except OSError as error:
            self.close()
            return error

    def call(self, *command: object) -> Any:
        """Repeats an idempotent command until the owner of its key acknowledges it."""
        return wait_until(lambda: [self._follow(command)], SECONDS, f"{command} succeeds")[0]

    def _follow(self, command: Command) -> Any:
        reply = self.send(next(node for node in self.nodes if node.is_running()), command)
        for _ in range(_REDIRECTIONS):
            if isinstance(reply, RespError) and reply.code in ("MOVED", "ASK"):
                node = next((one for one in self.nodes if str(reply).endswith(f":{one.port}")),
                            None)
                if node is None:
                    break
                asking = [("ASKING",)] if reply.code == "ASK" else []
                reply = self.send(node, *asking, command)
        if isinstance(reply, Exception):
            raise reply
        return reply
