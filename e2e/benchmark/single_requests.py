"""Requests without pipelining, durable writes and new connections, beside Valkey and Redis.

Each server is a cluster of one shard, whose nodes share one core. The load generator has another.
The servers take turns in each round.
"""

import argparse
import contextlib
import dataclasses
import os
import re
import time
from collections.abc import Callable, Iterator, Mapping

from benchmark.comparison import Comparison
from benchmark.contenders import contenders, cpu_seconds, formed, pinned
from benchmark.latency import percentiles
from harness.node import Node
from harness.ports import lease_port
from harness.process import Process
from harness.process import run as run_program
from harness.resp import Connection
from harness.settings import Settings
from harness.tls import Certificates

_CLIENTS = 50
_KEYS = 100_000
# The first clients of a storm get this long to connect.
_STORM_BEGIN_SECONDS = 0.1
# The storm has the core for so many seconds between two probes.
_PROBE_PAUSE = 0.001


@dataclasses.dataclass(frozen=True)
class _Shard:
    primary: Node
    certificates: Certificates
    seconds: float  # The aimed length of a measurement.

    def generator(self, requests: int, words: str, tls: bool = False) -> list[object]:
        port = self.primary.options["tls-port" if tls else "port"]
        return ["redis-benchmark", "-q", "-p", port, "-c", _CLIENTS, "-r", _KEYS, "-n", requests,
                *(self.certificates.redis_cli() if tls else []), *words.split()]

    def times_us(self, exchange: Callable[[], object], pause: float = 0) -> dict[float, float]:
        """The percentiles of the time that `exchange` takes, with `pause` seconds between two."""
        times, end = [], time.perf_counter() + self.seconds
        while (begin := time.perf_counter()) < end:
            exchange()
            times.append((time.perf_counter() - begin) * 1e6)
            if pause:
                time.sleep(pause)
        return dict(percentiles(times))


_Measure = Callable[[_Shard], float]


def _cpu_us(words: str, rate: int, tls: bool = False) -> _Measure:
    """`rate` is a guess of the requests a second, which gives all servers the same number."""

    def measure(shard: _Shard) -> float:
        requests = max(1, round(rate * shard.seconds))
        before = cpu_seconds(shard.primary)
        shard.primary.call("CONFIG", "RESETSTAT")
        run_program(shard.generator(requests, words, tls), timeout=600)
        seconds = cpu_seconds(shard.primary) - before
        return seconds / int(shard.primary.info("stats")["total_commands_processed"]) * 1e6

    return measure


def _synced_set_us(pipelined: bool) -> _Measure:
    """The peers get SET and WAIT, either in one packet or one after the other."""

    def measure(shard: _Shard) -> float:
        with shard.primary.connect() as connection:
            commands = [["SET", "key", "value"]]
            if shard.primary.settings.kind == "slotmesh":
                connection.call("CONFIG", "SET", "write-safety", "synced")
            else:
                commands.append(["WAIT", "1", "0"])
            if (replies := connection.pipeline(commands)) != ["OK", 1][:len(commands)]:
                raise AssertionError(f"{shard.primary} replied {replies}")
            packets = [commands] if pipelined else [[command] for command in commands]
            return shard.times_us(lambda: [connection.pipeline(one) for one in packets])[50]

    return measure


def _get_in_storm_us(percent: float) -> _Measure:
    def measure(shard: _Shard) -> float:
        # At the lowest priority, the storm's own handshakes do not delay the probe on their core.
        words = ["chrt", "--idle", 0, *shard.generator(10**9, "-k 0 -t get", tls=True)]
        storm = Process(words, os.path.join(shard.primary.folder, "storm"))
        port = shard.primary.options["tls-port"]
        with Connection(port, tls=shard.certificates.context()) as connection:
            storm.start()
            try:
                time.sleep(_STORM_BEGIN_SECONDS)
                return shard.times_us(lambda: connection.call("GET", "key"), _PROBE_PAUSE)[percent]
            finally:
                storm.kill()

    return measure


@dataclasses.dataclass(frozen=True)
class _Setup:
    rows: Mapping[str, _Measure]
    directives: Mapping[str, str] = dataclasses.field(default_factory=dict)
    replicas: int = 0


_SETUPS = (
    _Setup({
        "CPU of GET": _cpu_us("-t get", 100_000),
        "CPU of SET": _cpu_us("-t set", 100_000),
        "CPU of GET in pipelines of 16": _cpu_us("-t get -P 16", 800_000),
        "CPU of SET in pipelines of 16": _cpu_us("-t set -P 16", 800_000),
        "CPU of GET with TLS": _cpu_us("-t get", 150_000, tls=True),
        "CPU of a new connection": _cpu_us("-t get -k 0", 10_000),
        "CPU of a new connection with TLS": _cpu_us("-t get -k 0", 1000, tls=True),
        "p50 of GET in a storm of handshakes": _get_in_storm_us(50),
        "p99 of GET in a storm of handshakes": _get_in_storm_us(99),
    }),
    _Setup({"CPU of SET with appendfsync always": _cpu_us("-t set", 40_000)},
           {"appendonly": "yes", "appendfsync": "always", "auto-aof-rewrite-percentage": "0"}),
    _Setup({"p50 of a synced SET, or SET and then WAIT": _synced_set_us(pipelined=False),
            "p50 of a synced SET, or both in a pipeline": _synced_set_us(pipelined=True)},
           replicas=1),
)


@contextlib.contextmanager
def _shard(
    setup: _Setup, settings: Settings, certificates: Certificates, options: argparse.Namespace
) -> Iterator[_Shard]:
    with contextlib.ExitStack() as stack:
        directives: dict[str, object] = {**setup.directives}
        if not setup.replicas:
            lease = lease_port()
            stack.callback(lease.release)
            directives |= {**certificates.options(), "tls-port": lease.port}
        cluster = stack.enter_context(formed(settings, certificates.folder, 1, setup.replicas,
                                             pinned(options.server_core), directives))
        shard = _Shard(cluster.node_of(cluster.owners()[0]), certificates, options.seconds)
        run_program(shard.generator(3 * _KEYS, "-t set -P 100"), timeout=600)
        yield shard


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """Measures the rows whose names match --filter."""
    if not any(re.search(options.filter, row) for setup in _SETUPS for row in setup.rows):
        raise SystemExit(f"no row's name matches {options.filter}")
    table = Comparison(f"microseconds, {_CLIENTS} clients")
    servers = contenders(settings, not options.no_peer, options.baseline)
    certificates = Certificates(folder)
    # The peers bring their own OpenSSL, which does not read the system's choice of curves.
    os.environ["OPENSSL_CONF"] = os.devnull
    os.sched_setaffinity(0, {options.client_core})
    for setup in _SETUPS:
        rows = [row for row in setup.rows if re.search(options.filter, row)]
        with contextlib.ExitStack() as stack:
            shards = {name: stack.enter_context(_shard(setup, own, certificates, options))
                      for name, own in servers.items() if rows}
            for row in rows:
                for _ in range(options.rounds):
                    for name, shard in shards.items():
                        table.add(row, name, setup.rows[row](shard))
    return table.text()
