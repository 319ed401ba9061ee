"""The applications of the soak test. Each belongs to one thread, which repeats its `turn`."""

import itertools
import random
import time

from soak.account import CREATE_INDEX, Account, check_index
from soak.client import Client

_STEPS_PER_TURN = 10
_RECONNECT_SHARE = 0.05
_CACHE_TAGS = 500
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
        self._random = random.Random(seed)
        for account in self.accounts:
            account.create(client.route(account.tag))
        client.route("")(*CREATE_INDEX.split())

    def turn(self) -> None:
        for account in self._random.choices(self.accounts, k=_STEPS_PER_TURN):
            account.step(self.client.route(account.tag))
        self.check(self._random.choice(self.accounts))
        if self._random.random() < _RECONNECT_SHARE:
            self.client.disconnect()
        self.turns += 1

    def check(self, account: Account) -> None:
        call = self.client.route(account.tag)
        account.check(call, time.time(), time.time())
        check_index(call, {one: one.steps for one in self.accounts}, account.steps)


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
