"""The applications of the soak test. Each belongs to one thread, which repeats its `turn`."""

import contextlib
import itertools
import random
import time

from soak.account import CREATE_INDEX, Account, check_cursor, check_index, check_labels
from soak.client import Client, StartOver
from soak.deployment import LIMITED_RATE

_STEPS_PER_TURN = 10
_RECONNECT_SHARE = 0.05
_CURSOR_SHARE = 0.2
_CACHE_TAGS = 500
# A limited user may send a tenth of a second's requests at once.
_BURST_SECONDS = 0.1
# The expiry makes a key evictable. Each turn writes 128 kB.
_FILL = """
for i = 1, 32 do redis.call('SET', KEYS[1] .. ':' .. i, string.rep(i % 10, 4000), 'EX', ARGV[1]) end
"""


class Bank:
    """Accounts that must never lose a step. The first one has big keys."""

    def __init__(self, client: Client, size: int, seed: int) -> None:
        self.client = client
        self.accounts = [Account(f"account{i}", big=i == 0) for i in range(size)]
        self.turns = 0
        self.cursors = 0  # Those that were read to their end.
        self._random = random.Random(seed)
        for account in self.accounts:
            account.create(client.route(account.tag))
        client.route("")(*CREATE_INDEX.split())

    def turn(self) -> None:
        for _ in range(_STEPS_PER_TURN):
            self._step()
        account = self._random.choice(self.accounts)
        account.stumble(self.client.route(account.tag))
        self.check(account)
        if self._random.random() < _CURSOR_SHARE:
            with contextlib.suppress(StartOver):
                check_cursor(self.client.pin(""), self._steps(), self._step)
                self.cursors += 1
        if self._random.random() < _RECONNECT_SHARE:
            self.client.disconnect()
        self.turns += 1

    def check(self, account: Account) -> None:
        call = self.client.route(account.tag)
        account.check(call, time.time(), time.time())
        check_index(call, self._steps(), account.steps)
        check_labels(call, self._steps())

    def _step(self) -> None:
        account = self._random.choice(self.accounts)
        account.step(self.client.route(account.tag))

    def _steps(self) -> dict[Account, int]:
        return {one: one.steps for one in self.accounts}


class Cache:
    """Writes new keys without end, so that the nodes must evict. Some keys expire instead."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.turns = 0
        self._lifetimes = itertools.cycle([5] + 6 * [86400])

    def turn(self) -> None:
        tag = str(self.turns % _CACHE_TAGS)
        key = f"cache:{{{tag}}}:{self.turns}"
        self.client.route(tag)("EVAL", _FILL, 1, key, next(self._lifetimes))
        self.turns += 1


class Flood:
    """A limited user, which sends as fast as it may. Its limit must hold on each node."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.turns = 0

    def turn(self) -> None:
        tag = str(self.turns % _CACHE_TAGS)
        self.client.route(tag)("GET", f"{{{tag}}}")
        requests = LIMITED_RATE // 2
        begin = time.monotonic()
        with contextlib.suppress(StartOver):
            for _ in range(requests):
                self.client.pin(tag)("GET", f"{{{tag}}}")
            # Load on the machine only lengthens this time. Twice the burst allows for rounding.
            allowed = LIMITED_RATE * (time.monotonic() - begin + 2 * _BURST_SECONDS)
            assert requests <= allowed, f"{requests} requests have passed a limit of {allowed:.0f}"
        self.turns += 1
