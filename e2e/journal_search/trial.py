"""One move under the writes of one seed.

1. The keys are prepared. A filler that is larger than the stream's window lies between the early
   and the late ones.
2. The target is stopped just before the walk begins. The walk therefore stalls within the filler,
   and the writes arrive while it is under way.
3. The target resumes. Some seeds hold the move before its fence, and send further writes.
4. The source's keys are read. They are what the target must have in the end.
5. The move finishes under writers of other keys. A twin gets each acknowledged write of a client,
   and the module counts the writes of its timer and its thread.
"""

import contextlib
import itertools
import time
from collections.abc import Callable, Iterator

from harness import metrics
from harness.copies import RunningCopy
from harness.node import Node
from harness.resp import Connection, RespError
from harness.single_port import SETTLE_SECONDS
from harness.slot_moves import migrations
from harness.waits import PATIENCE, wait_until
from journal_search import states
from journal_search.generators import Write
from journal_search.site import Layout, Site
from journal_search.workload import BACKGROUND_WRITERS, commands_of

_FILLER_KEYS = 96
_FILLER_BYTES = 32 << 10  # Together they exceed kStreamWindowBytes by a half.
_FENCED_STEM = b"fenced/"  # Of the keys that are written until the move ends.
# The timer and the thread, each by itself and through a notification and a job, in both ways.
_BACKGROUND_LISTS = 2 * 3 * 2
_NOT_RUN = ("MOVED", "TRYAGAIN")
_WRITES_PER_PIPELINE = 8
_PAUSE_SECONDS = 0.002  # Between two such pipelines.

# Returns None while the move runs, then "" or the reason of its failure.
_Outcome = Callable[[], str | None]


def _metric(node: Node, name: str, **labels: str) -> float:
    lines = (line for line in metrics.fetch(node.metrics_address).splitlines() if name in line)
    return float(metrics.total("\n".join(lines), name, **labels))


def _is_moving(node: Node) -> bool:
    """CLUSTER GETSLOTMIGRATIONS would omit whole databases."""
    return _metric(node, "slotmesh_migrations_running") > 0


def _outcome_of_tool(tool: RunningCopy) -> str | None:
    if tool.is_running():
        return None
    code = tool.exit_code()
    return f"exit code {code}: {' '.join(tool.log().split())}" if code else ""


def _await(condition: Callable[[], object], what: str) -> None:
    wait_until(condition, SETTLE_SECONDS, what)


class Trial:
    """With `tool_words`, the tool moves the slots instead of CLUSTER MIGRATESLOTS."""

    def __init__(self, site: Site, layout: Layout, folder: str, *tool_words: object) -> None:
        self._site = site
        self._layout = layout
        self._folder = folder
        self._source, self._target = site.ends_of(layout)
        self._tool_words = tool_words
        if layout.whole:
            self._tool_words = ("database", "move", layout.databases[0], "--to",
                                self._target.address)
        self._exit = contextlib.ExitStack()
        self._workload = self._exit.enter_context(site.workload(layout))
        self._client = self._connect()
        self._outcome: _Outcome = lambda: None

    def run(self) -> list[str]:
        """Returns what went wrong. Call it once."""
        with self._exit:
            # The state of the keys that no writer changes after step 4.
            expected = self._write_until_fence()
            acknowledged = self._write_through_fence()
            counts = self._stop_module()
            failure = self._outcome()
        owner = self._source if failure else self._target
        self._await_end()
        with self._layout.connect(owner) as connection:
            connection.call("UNLINK", *self._filler())
            lengths = dict(zip(counts, connection.pipeline([("LLEN", key) for key in counts]),
                               strict=True))
        found = self._layout.read(self._site.primaries)
        fenced = {name: found.pop(name) for name in list(found) if _FENCED_STEM in name[1]}
        followed = {name: item for name, item in fenced.items() if name[1] not in counts}
        return [
            *([f"the move failed: {failure}"] if failure else []),
            *states.differences("the owner", expected, found),
            *states.differences("the twin", followed, self._follow(acknowledged), same_times=False),
            *(f"the module wrote {count} elements to {key!r}, which has {lengths[key]}"
              for key, count in counts.items() if lengths[key] != count),
        ]

    def _connect(self) -> Connection:
        return self._exit.enter_context(self._layout.connect(self._source))

    def _filler(self) -> list[bytes]:
        prefix = self._layout.prefix(1).replace(b"/", b"-")  # The seed's pattern omits these keys.
        return [b"%s%d" % (prefix, number) for number in range(_FILLER_KEYS)]

    def _send(self, writes: list[Write]) -> None:
        """Many generated commands are meant to fail, but each must reach its handler."""
        replies = self._client.pipeline(commands_of(writes))
        refusals = [one for one in replies if isinstance(one, RespError) and one.code in _NOT_RUN]
        assert not refusals, f"the source refuses writes before its fence: {refusals[0]}"

    # --- Steps 1 to 4 ---

    def _write_until_fence(self) -> states.State:
        workload = self._workload
        held = workload.has("a held move")
        during, after = workload.batch("walk"), workload.batch("held") if held else []
        # Without earlier writes, the keys of the random generators would all be absent.
        earlier = [write for write in workload.batch("earlier") if write.missing_prefix]
        self._client.pipeline([
            *(("SETRANGE", key, _FILLER_BYTES - 1, "x") for key in self._filler()),
            *commands_of(earlier),
            *(command for write in during + after for command in write.preparation),
        ])
        self._source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", int(held))
        with self._stalled_walk():
            self._write_during_walk(during)
            if not held:
                return self._settled_keys()
        self._send(after)
        if workload.has("shared changes"):
            self._site.change_shared(self._layout, workload.shared())
        expected = self._settled_keys()
        self._source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        return expected

    def _write_during_walk(self, writes: list[Write]) -> None:
        middle = len(writes) // 2
        self._send(writes[:middle] + (self._workload.flushes() if self._layout.whole else []))
        if self._workload.has(BACKGROUND_WRITERS):
            self._exit.callback(self._source.call, "SCRIBE.STOP")
            prefix = self._workload.places[1].prefix + _FENCED_STEM + b"module"
            self._client.call("SCRIBE.START", prefix)
            _await(lambda: len(self._source.call("SCRIBE.COUNTS")) == 2 * _BACKGROUND_LISTS,
                   "all background writers have written")
        served = self._workload.served()
        waiters = [self._block(*write.preparation[0]) for write in served]
        self._send(served + writes[middle:])
        for waiter in waiters:
            reply = waiter.read()
            assert reply and not isinstance(reply, RespError), f"a blocked client got {reply}"

    def _block(self, *command: object) -> Connection:
        """Returns a new connection once the command has blocked it."""
        before, connection = self._blocked_clients(), self._connect()
        connection.send(*command)
        _await(lambda: self._blocked_clients() > before, f"{command} blocks")
        return connection

    def _blocked_clients(self) -> int:
        return int(self._source.info("clients")["blocked_clients"])

    def _settled_keys(self) -> states.State:
        state = self._layout.read([self._source])
        assert state, "the writes have left no keys"
        return {name: item for name, item in state.items() if _FENCED_STEM not in name[1]}

    @contextlib.contextmanager
    def _stalled_walk(self) -> Iterator[None]:
        """Begins the move. Within the block, its walk has begun and cannot end."""

        def sent() -> float:
            return _metric(self._source, "slotmesh_migration_bytes_total", direction="sent")

        # The walk waits for a module's blocked command (SAFETY 20).
        self._block("SCRIBE.HOLD", self._workload.places[0].prefix)
        before = sent()
        self._outcome = self._begin()
        probe = self._await_greeting()
        self._target.process.pause()
        try:
            self._source.call("SCRIBE.RELEASE")
            probe.read()
            _await(lambda: sent() > before or self._outcome(), "the walk has begun")
            yield
            assert sent() - before < _FILLER_KEYS * _FILLER_BYTES, "the walk has not stalled"
        finally:
            self._target.process.resume()

    def _begin(self) -> _Outcome:
        source, layout = self._source, self._layout
        if self._tool_words:
            tool = RunningCopy(source.settings, self._folder, *self._tool_words, "--node",
                               source.address)
            self._exit.callback(tool.stop)
            return lambda: _outcome_of_tool(tool)
        source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", layout.first_slot, layout.last_slot,
                    "NODE", self._target.node_id())

        def outcome() -> str | None:
            move = migrations(source)[0]
            return {"success": "", "failed": str(move["message"])}.get(move["state"])

        return outcome

    def _await_greeting(self) -> Connection:
        """Waits until the source knows that the target has accepted the move.

        It then delays the write commands of modules. Returns a connection with such a command.
        """
        key, probe = self._workload.places[0].prefix, self._connect()
        request = ("SCRIBE.CALL", key, "EXISTS", key)
        before = self._blocked_clients()
        probe.send(*request)

        def is_delayed() -> bool:
            if probe.read_available():
                probe.send(*request)
            return self._blocked_clients() > before or self._outcome() is not None

        _await(is_delayed, "the walk waits for the module")
        return probe

    # --- Step 5 ---

    def _write_through_fence(self) -> list[Write]:
        """Writes until the move has ended. Returns the writes that have run, in their order."""
        writes = itertools.cycle(self._workload.repeatable_batch(_FENCED_STEM))
        other = self._exit.enter_context(self._layout.connect(self._target))
        client, acknowledged = self._client, []
        deadline = time.monotonic() + SETTLE_SECONDS * PATIENCE
        ended = False
        while not ended:
            assert time.monotonic() < deadline, "the move does not end"
            ended = self._outcome() is not None
            pipeline = list(itertools.islice(writes, _WRITES_PER_PIPELINE))
            replies = iter(client.pipeline(commands_of(pipeline)))
            redirected = False
            for write in pipeline:
                own = [next(replies) for _ in write.commands]
                if any(isinstance(one, RespError) and one.code in _NOT_RUN for one in own):
                    redirected = True
                else:
                    acknowledged.append(write)
            if redirected:
                client, other = other, client
            time.sleep(_PAUSE_SECONDS)
        return acknowledged

    def _stop_module(self) -> dict[bytes, int]:
        """The number of accepted writes to each list of the background writers."""
        if not self._workload.has(BACKGROUND_WRITERS):
            return {}
        with self._source.connect(protocol=3) as connection:
            connection.call("SCRIBE.STOP")
            return dict(connection.call("SCRIBE.COUNTS"))

    def _await_end(self) -> None:
        _await(lambda: not (_is_moving(self._source) or _is_moving(self._target)),
               "the move has ended on both nodes")

    def _follow(self, writes: list[Write]) -> states.State:
        """The twin's keys after these writes."""
        with self._layout.connect(self._site.twin) as connection:
            connection.pipeline(commands_of(writes))
        return self._layout.read([self._site.twin], _FENCED_STEM)
