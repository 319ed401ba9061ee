"""One server's run through a case: the load, the event, and at last the primary's crash."""

import contextlib
import math
import time

from benchmark.latency import percentiles
from benchmark.pressure import clues
from benchmark.pressure.events import EVENTS
from benchmark.pressure.generator import COUNTER, COUNTER_START, Generator, Record
from benchmark.pressure.shard import Shard
from benchmark.pressure.verdicts import Measure, Outcome
from benchmark.pressure.workload import CLIENTS, HOT, MAIN, Workload
from harness.pressure import MB, harm_to, limit_memory, memory_samples, repeating, used_memory
from harness.resp import RespError
from harness.waits import SLOWNESS, wait_until

_WARM_UP_SECONDS = 0.2
_POLL_SECONDS = 0.02
_POLICIES = {"evicting": "volatile-lru", "refusing": "noeviction"}
_ROOM_BYTES = 2 * MB  # A full node also has room for one value from each client.
_EVENT_SECONDS = 8
_EVENT_SECONDS_PER_GB = 200
_WAIT_MEASURES = {MAIN: (Measure.TAIL, Measure.LONGEST),
                  HOT: (Measure.HOT_TAIL, Measure.HOT_LONGEST)}


class Trial:
    """The measurement lasts as long as the event, and at least `seconds`."""

    def __init__(self, shard: Shard, workload: Workload, seconds: float) -> None:
        self._shard = shard
        self._workload = workload
        self._seconds = seconds
        self._gigabytes = used_memory(shard.primary) / 1e9
        self._outcome = Outcome()

    def _load(self, rate: float, adds_keys: bool = False) -> contextlib.closing[Generator]:
        shard = self._shard
        return contextlib.closing(Generator(
            shard.primary.port, shard.tls.context() if shard.tls else None,
            self._workload.flows(rate, shard.ours, adds_keys)))

    def peak_rate(self) -> float:
        """Pipelines a second, without an event and without a limit of memory."""
        primary = self._shard.primary
        enough = int(primary.call("GET", COUNTER)) + 2 * CLIENTS
        with self._load(math.inf) as load:
            begin = time.monotonic()
            time.sleep(self._seconds / 2)
            wait_until(lambda: int(primary.call("GET", COUNTER)) >= enough, _EVENT_SECONDS,
                       "enough pipelines have run to give a rate")
            rate = len(load.finish()[MAIN].answered) / (time.monotonic() - begin)
        self._shard.settle()
        primary.call("MEMORY", "PURGE")  # These buffers must not count as the event's peak.
        self._outcome.clues["peak pipelines a second"] = rate
        return rate

    def run(self, rate: float) -> Outcome:
        """Uses the shard up."""
        shard, case = self._shard, self._shard.case
        with self._load(rate, case.adds_keys) as load:
            time.sleep(_WARM_UP_SECONDS)
            if case.memory in _POLICIES:
                limit_memory(shard.primary, _POLICIES[case.memory],
                             _ROOM_BYTES + CLIENTS * case.value_bytes)
            begin, end = self._watch_event()
            replaced = shard.primary.info("replication")["role"] != "master"
            records = self._crash(load) if shard.replicated and not replaced else load.finish()
        self._outcome.figures[Measure.FAILOVERS] = int(replaced and case.event != "failover")
        for flow in records.keys() & _WAIT_MEASURES.keys():
            waits = percentiles(records[flow].waits(begin, end) or [0.0])
            tail, longest = _WAIT_MEASURES[flow]
            self._outcome.figures.update({tail: waits[99.9] * 1000, longest: waits[100] * 1000})
            if records[flow].first_disconnect < end:
                self._outcome.failure = self._outcome.failure or "the server dropped a client"
        if replaced and case.event == "failover":
            shard.primary, shard.replica = shard.replica, shard.primary
            shard.settle()
            with self._load(rate) as load:
                time.sleep(self._seconds / 2)
                self._crash(load)
        for node in shard.nodes:
            node.kill()  # An election or a load would disturb the next trial.
        return self._outcome

    def _watch_event(self) -> tuple[float, float]:
        """Returns when the measurement began and ended."""
        shard = self._shard
        for node in shard.nodes:
            node.call("CONFIG", "RESETSTAT")
        lags: list[int] = []
        sizes: list[int] = [shard.primary.call("DBSIZE")]

        def sample() -> None:
            lags.append(shard.lag_bytes())
            sizes.append(shard.primary.call("DBSIZE"))

        # Reading the PSS walks all page tables, so a larger node gets longer pauses.
        with (memory_samples(shard.primary, 0.1 + self._gigabytes / 2) as memory,
              repeating(sample, 0.1), clues.gathering(shard.primary, self._outcome.clues),
              contextlib.ExitStack() as stack):
            begin = time.monotonic()
            self._run_event(stack)
            self._outcome.clues["the event, s"] = time.monotonic() - begin
            time.sleep(max(0, begin + self._seconds - time.monotonic()))
            end = time.monotonic()
        harm = harm_to(*shard.nodes)
        # A key that makes room for a new one is no harm.
        displaced = sizes[0] - min(sizes)
        # The empty process counts by the scale too. It would otherwise decide every small run.
        discount = shard.empty_bytes * max(0, 1 - shard.case.scale)
        self._outcome.figures.update({
            Measure.EVICTED: displaced if shard.case.adds_keys else harm.evicted_keys,
            Measure.REFUSED: harm.refused_writes,
            Measure.FULL_SYNCS: harm.full_syncs,
            Measure.MEMORY: (max(memory) - discount) / MB,
            **({Measure.LAG: max(lags) / MB} if shard.replicated else {}),
        })
        return begin, end

    def _run_event(self, stack: contextlib.ExitStack) -> None:
        limit = (_EVENT_SECONDS + _EVENT_SECONDS_PER_GB * self._gigabytes) * SLOWNESS
        deadline = time.monotonic() + limit
        try:
            finished = EVENTS[self._shard.case.event](self._shard, stack)
            while not finished():
                assert time.monotonic() < deadline, f"the event has not ended after {limit:.0f} s"
                time.sleep(_POLL_SECONDS)
        except (AssertionError, RespError) as error:
            self._outcome.failure = str(error)

    def _crash(self, load: Generator) -> dict[str, Record]:
        """Kills the primary under the load, and counts the writes that its replica lacks."""
        replica = self._shard.replica
        self._shard.primary.kill()
        records = load.finish()
        wait_until(lambda: replica.info("replication").get("master_link_status") != "up", 10,
                   "the replica has read all that was sent")
        replica.await_field("persistence", "loading", "0")
        replica.call("READONLY")
        copied = int(replica.call("GET", COUNTER) or COUNTER_START)
        lost = max(0, records[MAIN].acknowledged - copied)
        self._outcome.figures[Measure.LOST] = lost * self._workload.writes_per_pipeline
        return records
