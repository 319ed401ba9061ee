"""Makes the faults of a scenario happen to a testbed, and ends them."""

import contextlib
import functools
import os
import shutil
import time
from collections.abc import Callable

from harness.disks import fill_disk
from harness.network import NetworkNode
from harness.pressure import repeating
from harness.resp import Connection
from harness.watched import NodeProcess

from fault_search.scenario import PRESSURES, Cut, Fault, Member, Mishap, NodeFault, Port
from fault_search.testbed import NODE_TIMEOUT, Testbed

_HOUR_MS = 3_600_000
_SLOW_SYNC_MS = int(2000 * NODE_TIMEOUT)
# A starved process alternates between a stop and a run of these lengths.
_STOP_SECONDS = NODE_TIMEOUT / 10
_RUN_SECONDS = NODE_TIMEOUT / 40
_Command = tuple[object, ...]
# The commands that make a node refuse clients, and the command that ends this.
_OVERLOADS: dict[Mishap, tuple[list[_Command], _Command]] = {
    Mishap.PAUSED: ([("CLIENT", "PAUSE", _HOUR_MS, "WRITE")], ("CLIENT", "UNPAUSE")),
    Mishap.AT_MAXCLIENTS: (
        [("CONFIG", "SET", "maxclients", 1), ("CLIENT", "KILL", "TYPE", "normal")],
        ("CONFIG", "SET", "maxclients", 1000),
    ),
    Mishap.AT_MAXMEMORY: ([("CONFIG", "SET", "maxmemory", 1)], ("CONFIG", "SET", "maxmemory", 0)),
}


class Injector:
    def __init__(self, bed: Testbed, moves: bool) -> None:
        """With `moves`, a member that is rolled back restarts at another port."""
        self._bed = bed
        self._moves = moves
        self._mends: list[Callable[[], object]] = []
        self.copies: list[NetworkNode] = []  # Second processes with a member's id.
        self.killed: list[Member] = []
        self.stopped: list[Member] = []
        bed.stack.callback(self._kill_all)

    def _kill_all(self) -> None:
        """A stopped or busy node would not react to SIGTERM."""
        for node in self._bed.running().values():
            node.kill()

    def snapshot(self, members: list[Member]) -> None:
        """Copies the members' folders, as a snapshot of a machine does. Then the ledger grows."""
        if not members:
            return
        for node in map(self._bed.members.__getitem__, members):
            node.process.pause()
            shutil.copytree(node.folder, _snapshot_of(node), ignore=shutil.ignore_patterns("log"))
            node.process.resume()
        source, target = self._bed.members["p1"].address, self._bed.members["p2"].address
        self._bed.operator.type_command(
            f"slotmesh reshard --from {source} --to {target} --slots 1 --yes --node {source}"
        )

    def strike(self, fault: Fault) -> None:
        """REQUIRES: snapshot() has copied the members that are copied or rolled back."""
        self._bed.note(str(fault))
        if isinstance(fault, Cut):
            self._set_links(fault, False)
            self._mends.append(functools.partial(self._set_links, fault, True))
        else:
            for member in fault.members:
                self._strike_member(fault, member)
            if fault.mishap in PRESSURES:  # A new name makes the voters write a ledger entry.
                node = self._bed.members[fault.members[0]]
                node.call("CONFIG", "SET", "cluster-announce-human-nodename", "struck")

    def mend(self) -> None:
        """Ends all faults. A member that is no longer in `killed` stays down."""
        self._bed.note("the faults end")
        while self._mends:
            self._mends.pop()()
        for member in self.killed:
            self._bed.members[member].start()
        self.killed, self.stopped = [], []

    def _set_links(self, cut: Cut, possible: bool) -> None:
        for link in cut.links:
            sender, receiver = map(self._bed.members.__getitem__, link)
            if cut.port == Port.ALL:
                sender.at.reach(receiver.at, possible)
            else:
                port = receiver.port if cut.port == Port.CLIENT else self._bed.bus_port(receiver)
                receiver.at.admit(sender.at, port, possible)

    def _strike_member(self, fault: NodeFault, member: Member) -> None:
        node = self._bed.members[member]
        match fault.mishap:
            case Mishap.KILLED:
                node.kill()
                self.killed.append(member)
            case Mishap.STOPPED:
                node.process.pause()
                self.stopped.append(member)
                self._mends.append(node.process.resume)
            case Mishap.COPIED:
                self._start_copy(node)
            case Mishap.ROLLED_BACK:
                _roll_back(node, node.port + 1 if self._moves else node.port)
            case Mishap.WRONG_SECRET:
                self._misconfigure(node, {"cluster-secret": "mistyped"})
            case Mishap.WRONG_CERTIFICATE:
                self._misconfigure(node, self._bed.issue_certificates(member).options())
            case Mishap.IN_SCRIPT:
                self._connect(node).send("EVAL_RO", "while true do end", 0)
                self._end_with(node, ("SCRIPT", "KILL"))
            case Mishap.SLOW_DISK:
                self._until_mended(self._bed.disks[node].slow(_SLOW_SYNC_MS))
            case Mishap.HANGING_DISK:
                self._until_mended(self._bed.disks[node].hanging())
            case Mishap.FULL_DISK:
                self._mends.append(functools.partial(os.unlink, fill_disk(node.options["dir"])))
            case Mishap.STARVED:
                self._until_mended(repeating(lambda: _stop_briefly(node), _RUN_SECONDS))
            case _:
                commands, ending = _OVERLOADS[fault.mishap]
                connection = self._end_with(node, ending)
                for command in commands:
                    connection.call(*command)

    def _until_mended(self, fault: contextlib.AbstractContextManager[object]) -> None:
        stack = self._bed.stack.enter_context(contextlib.ExitStack())
        stack.enter_context(fault)
        self._mends.append(stack.close)

    def _start_copy(self, original: NetworkNode) -> None:
        """The copy may exit at once, so this does not wait for it."""
        bed = self._bed
        copy = NetworkNode(bed.settings, bed.folder, bed.new_host())
        bed.stack.callback(copy.release)
        copy.port = original.port
        copy.options = {**original.options, "dir": copy.folder}
        copy.move_to(copy.at.address)
        os.rename(_snapshot_of(original), copy.folder)
        process = NodeProcess(copy.command(), copy.folder)
        process.start()
        process.expect_exit(1)
        bed.stack.callback(process.kill)
        bed.note(f"the copy is {copy.address}, in {copy.folder}")
        self.copies.append(copy)
        self._mends.append(process.kill)

    def _misconfigure(self, node: NetworkNode, options: dict[str, str]) -> None:
        right = node.options
        _restart(node, right | options)
        self._mends.append(lambda: _restart(node, right))

    def _connect(self, node: NetworkNode) -> Connection:
        return self._bed.stack.enter_context(node.connect())

    def _end_with(self, node: NetworkNode, command: _Command) -> Connection:
        """mend() sends the command on the returned connection, as a full node accepts no other."""
        connection = self._connect(node)

        def end() -> None:
            # The operator's command may have ended the fault and closed the connection.
            with contextlib.suppress(ConnectionError):
                connection.try_call(*command)

        self._mends.append(end)
        return connection


def _snapshot_of(node: NetworkNode) -> str:
    return f"{node.folder}.snapshot"


def _stop_briefly(node: NetworkNode) -> None:
    node.process.pause()
    time.sleep(_STOP_SECONDS)
    node.process.resume()


def _restart(node: NetworkNode, options: dict[str, object]) -> None:
    node.kill()
    node.options = options
    node.start()


def _roll_back(node: NetworkNode, port: int) -> None:
    node.kill()
    node.port = node.options["port"] = port
    shutil.move(node.process.log_path, _snapshot_of(node))
    shutil.rmtree(node.folder)
    os.rename(_snapshot_of(node), node.folder)
    node.start()
