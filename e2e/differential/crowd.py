"""Several clients at once: they wait for keys, subscribe, track keys and end each other's waits.

One client sends at a time, and the next one only when the servers have nothing more to say: so what
happens does not depend on how fast anybody is.
"""

import random
import time
from collections.abc import Container, Iterable

from differential.driver import Difference, show
from differential.rules import Call
from differential.shrink import smallest, with_fewer_words

CLIENTS = 4  # The last two speak RESP3.
_STEPS = 150
# Answers of the control connection after which a command has run and its replies have left.
_SETTLED = 3
# How long one server may say less than the other, before that is a difference; and while the few
# steps behind it are looked for.
_HANGS_SECONDS = 20
_HANGS_AGAIN_SECONDS = 1
_SHRINK_SECONDS = 60
KEYS = (b"q1", b"q2", b"q3")
_CHANNELS = (b"c1", b"c2", b"__keyevent@0__:lpush", b"__keyspace@0__:q1")
_NOT_FOR_LONG = (b"0.01", b"0.05")
# The arguments that name the lists for which a command waits.
_POPPED_LISTS = {b"BLPOP": slice(1, -1), b"BRPOP": slice(1, -1), b"BLMPOP": slice(3, None),
                 b"BLMOVE": slice(1, 2), b"BRPOPLPUSH": slice(1, 2)}
_ANEW = b"redis.call('del', KEYS[1]) return redis.call('rpush', KEYS[1], 1, 2)"


def _some(chance, choices, low, high):
    return [chance.choice(choices) for _ in range(chance.randint(low, high))]


def _timeout(chance):
    return chance.choice((b"0", b"0", b"100", *_NOT_FOR_LONG, b"-1", b"x"))


def _waiting(chance):
    keys, timeout = _some(chance, KEYS, 1, 3), _timeout(chance)
    count = str(len(keys)).encode()
    block = chance.choice((b"0", b"0", b"10", b"-1"))
    ids = [chance.choice((b"$", b"0", b"5-1")) for _ in keys]
    return chance.choice([
        [b"BLPOP", *keys, timeout], [b"BRPOP", *keys, timeout],
        [b"BZPOPMIN", *keys, timeout], [b"BZPOPMAX", *keys, timeout],
        [b"BLMOVE", *_some(chance, KEYS, 2, 2), b"LEFT", b"RIGHT", timeout],
        [b"BRPOPLPUSH", *_some(chance, KEYS, 2, 2), timeout],
        [b"BLMPOP", timeout, count, *keys, b"LEFT", b"COUNT", b"2"],
        [b"BZMPOP", timeout, count, *keys, b"MIN"],
        [b"XREAD", b"BLOCK", block, b"STREAMS", *keys, *ids],
        [b"XREADGROUP", b"GROUP", b"g", b"me", b"BLOCK", block, b"STREAMS", keys[0], b">"],
    ])


def _changing(chance):
    key, other = _some(chance, KEYS, 2, 2)
    number = b"%d-*" % chance.randint(1, 40)
    return chance.choice([
        [b"LPUSH", key, *_some(chance, (b"a", b"b", b"c"), 1, 3)], [b"RPUSH", key, b"a"],
        [b"ZADD", key, b"1", b"a", b"2", b"b"], [b"XADD", key, number, b"f", b"v"],
        [b"DEL", key], [b"DEL", key, other], [b"RENAME", key, other], [b"SET", key, b"v"],
        [b"COPY", key, other, b"REPLACE"], [b"LMOVE", key, other, b"LEFT", b"LEFT"],
        [b"SORT", key, b"ALPHA", b"STORE", other], [b"EXPIRE", key, b"0"], [b"FLUSHALL"],
        [b"XGROUP", b"CREATE", key, b"g", b"$", b"MKSTREAM"], [b"XGROUP", b"DESTROY", key, b"g"],
        [b"EVAL", _ANEW, b"1", key],
        [b"GET", key], [b"LRANGE", key, b"0", b"-1"], [b"MGET", key, other], [b"EXISTS", key],
    ])


def _speaking(chance):
    channels = _some(chance, _CHANNELS, 1, 2)
    return chance.choice([
        [b"SUBSCRIBE", *channels], [b"PSUBSCRIBE", b"c*"], [b"PSUBSCRIBE", b"__keyevent*"],
        [b"UNSUBSCRIBE", *channels], [b"PUNSUBSCRIBE", b"c*"], [b"SSUBSCRIBE", b"c1"],
        [b"SUNSUBSCRIBE"], [b"PUBLISH", channels[0], b"hello"], [b"PUBLISH", b"c1", b""],
        [b"SPUBLISH", b"c1", b"x"], [b"PUBSUB", b"NUMSUB", *channels], [b"PUBSUB", b"NUMPAT"],
        [b"PING"], [b"PING", b"x"], [b"RESET"],
    ])


def _about_clients(chance):
    """<N> stands for the id of client N."""
    other = b"<%d>" % chance.randrange(CLIENTS)
    return chance.choice([
        [b"CLIENT", b"REPLY", b"OFF"], [b"CLIENT", b"REPLY", b"ON"], [b"CLIENT", b"REPLY", b"ON"],
        [b"CLIENT", b"REPLY", b"SKIP"], [b"CLIENT", b"UNBLOCK", other],
        [b"CLIENT", b"UNBLOCK", other, b"ERROR"], [b"CLIENT", b"UNBLOCK", other, b"TIMEOUT"],
        [b"CLIENT", b"TRACKING", b"ON"], [b"CLIENT", b"TRACKING", b"OFF"],
        [b"CLIENT", b"TRACKING", b"ON", b"NOLOOP"], [b"CLIENT", b"TRACKING", b"ON", b"OPTIN"],
        [b"CLIENT", b"TRACKING", b"ON", b"BCAST", b"PREFIX", b"q"], [b"CLIENT", b"CACHING", b"YES"],
        [b"CLIENT", b"TRACKING", b"ON", b"REDIRECT", other], [b"CLIENT", b"TRACKINGINFO"],
        [b"MULTI"], [b"EXEC"], [b"DISCARD"], [b"WATCH", chance.choice(KEYS)],
    ])


def steps(chance, count=_STEPS):
    """Random ones: [number of the client, command...]."""
    kinds = (_waiting, _changing, _speaking, _about_clients)
    return [
        [b"%d" % chance.randrange(CLIENTS), *chance.choices(kinds, (5, 8, 2, 2))[0](chance)]
        for _ in range(count)
    ]


class _Side:
    """The clients of one server."""

    def __init__(self, node):
        self.control = node.connect(timeout=30)
        self.clients = [node.connect(timeout=30, protocol=2 if at < CLIENTS - 2 else 3)
                        for at in range(CLIENTS)]
        self._ids = [client.call("CLIENT", "ID") for client in self.clients]
        self.heard = [[] for _ in self.clients]

    def send(self, at, command):
        words = command
        for number, id_ in enumerate(self._ids):
            words = [b"%d" % id_ if word == b"<%d>" % number else word for word in words]
        self.clients[at].send(*words)

    def listen(self):
        """Takes what has come for each client since the last forget()."""
        for _ in range(_SETTLED):
            self.control.call("PING")
        for client, heard in zip(self.clients, self.heard, strict=True):
            try:
                heard += map(self._without_ids, client.read_available())
            except (OSError, ValueError):
                if heard[-1:] != [b"closed"]:
                    heard.append(b"closed")

    def _without_ids(self, reply):
        """Each server counts its own connections, so CLIENT TRACKINGINFO gets <N> for an id."""
        for number, id_ in enumerate(self._ids):
            reply = reply.replace(b"redirect\r\n:%d\r\n" % id_, b"redirect\r\n+<%d>\r\n" % number)
        return reply

    def is_waiting(self, at):
        """Whether a client is blocked."""
        line = self.control.call("CLIENT", "LIST", "ID", self._ids[at])
        return b"b" in line.partition(b" flags=")[2].partition(b" ")[0]

    def forget(self):
        self.heard = [[] for _ in self.clients]

    def close(self):
        for connection in (self.control, *self.clients):
            connection.close()


class Crowd:
    """Plays steps to a differential.pair.Pair.

    `omits` selects steps to leave out, and `never_queued` names the commands to leave out after
    MULTI. `comparable` rewrites the list of what a client has heard.
    """

    def __init__(self, pair, exceptions, omits=lambda step: False, comparable=list,
                 never_queued: Container[bytes] = ()):
        self._omits = omits
        self._never_queued = never_queued
        self._comparable = comparable
        self._pair = pair
        self._exceptions = exceptions

    def play(self, sequence, hangs=_HANGS_SECONDS):
        """The first Difference, None if there is none."""
        self._pair.clean([(b"notify-keyspace-events", b"KEA")])
        sides = [_Side(node) for node in self._pair.nodes]
        waiting = {}  # The blocked clients, each with its command.
        queuing, gone = set(), set()
        try:
            for client, *command in sequence:
                at = int(client)
                if at in waiting or at in gone or self._exceptions.skips(command):
                    continue
                if self._omits([client, *command]):
                    continue
                if at in queuing and command[0] in self._never_queued:
                    continue
                for side in sides:
                    side.forget()
                    side.send(at, command)
                difference = self._hear(sides, at, command, waiting, hangs)
                if difference:
                    return None if self._ends(sides, at, command, waiting) else difference
                heard = sides[0].heard
                if command == [b"MULTI"] and b"+OK\r\n" in heard[at]:
                    queuing.add(at)
                elif command[0] in (b"EXEC", b"DISCARD", b"RESET"):
                    queuing.discard(at)
                if not _replies(self._comparable(heard[at])) and _may_wait(command):
                    waiting[at] = command
                waiting = {one: words for one, words in waiting.items() if not _replies(heard[one])}
                if _missed_sorted_list(sides[0], command, waiting.values()):
                    return None
                gone |= {number for number, replies in enumerate(heard) if b"closed" in replies}
            return None
        except OSError as error:
            return Difference(b" ".join(command[:1]), b"", repr(error).encode())
        finally:
            for side in sides:
                side.close()

    def _hear(self, sides, at, command, waiting, hangs):
        """Waits until both have said the same; what differs if they do not."""
        deadline = time.monotonic() + hangs
        while True:
            over = not _ends_soon(command) or not any(side.is_waiting(at) for side in sides)
            for side in sides:
                side.listen()
            theirs, ours = (list(map(self._comparable, side.heard)) for side in sides)
            if _may_wait(command) and not _ends_soon(command) and not ours[at]:
                over = sides[1].is_waiting(at) or not sides[0].is_waiting(at)
            same = all(map(self._same, [command] * CLIENTS, theirs, ours))
            if same and over:
                return None
            # Of an answer that is there and differs, nothing more will come.
            complete = over and all(len(a) == len(b) for a, b in zip(theirs, ours, strict=False))
            if complete or time.monotonic() > deadline or self._ends(sides, at, command, waiting):
                return None if same else _difference(command, theirs, ours)

    def _ends(self, sides, at, command, waiting):
        """Whether the sender's replies agree, and an exception explains a waiter's states."""
        theirs, ours = (_replies(side.heard[at]) for side in sides)
        states = ([b"+blocked" if side.is_waiting(one) else b"+woken" for side in sides]
                  for one in waiting)
        return theirs == ours and any(self._exceptions.ends(command, *both) for both in states)

    def _same(self, command, theirs, ours):
        return len(theirs) == len(ours) and all(
            self._exceptions.same(Call(command), a, b) for a, b in zip(theirs, ours, strict=True)
        )

    def run(self, seed, count):
        """One text for each kind of difference in `count` random sequences."""
        reports = {}
        for number in range(count):
            found_steps = steps(random.Random(f"{seed}.{number}"))
            found = self.play(found_steps)
            if found is None or found.kind in reports:
                continue

            end = time.monotonic() + _SHRINK_SECONDS

            def fails(fewer, kind=found.kind, end=end):
                if time.monotonic() > end:
                    return False
                again = self.play(fewer, _HANGS_AGAIN_SECONDS)
                return again is not None and again.kind == kind

            if fails(found_steps):
                found_steps = smallest(found_steps, fails, tries=150)
                found_steps = with_fewer_words(found_steps, fails, tries=60)
                found = self.play(found_steps) or found
            reports[found.kind] = "\n".join([
                f"several clients, {seed}.{number}: {found.what.decode('latin-1')}",
                *(f"    client {step[0].decode()}: {show(step[1:])}" for step in found_steps[-12:]),
                f"  valkey-server: {found.theirs[:400]!r}",
                f"  slotmesh-node: {found.ours[:400]!r}",
            ])
        return reports


def _replies(heard):
    """Without pushes, which also reach a client that still waits."""
    return [one for one in heard if one[:1] != b">"]


def _missed_sorted_list(peer: _Side, command: list[bytes], waits: Iterable[list[bytes]]) -> bool:
    """Whether Valkey still lets a client wait for the list that SORT has stored.

    slotmesh wakes that client (exceptions.txt), but a relay may deliver its reply a step later.
    """
    key = command[-1]
    if command[0] != b"SORT" or peer.control.call("TYPE", key) != "list":
        return False
    return any(key in words[_POPPED_LISTS[words[0]]] for words in waits
               if words[0] in _POPPED_LISTS)


def _may_wait(command):
    return command[0][:1] == b"B" or b"BLOCK" in command


def _ends_soon(command):
    """It waits, but shortly."""
    return _may_wait(command) and not {*_NOT_FOR_LONG, b"10"}.isdisjoint(command)


def _difference(command, theirs, ours):
    at = next(i for i, (a, b) in enumerate(zip(theirs, ours, strict=False)) if a != b)
    what = b" ".join([command[0], b"heard by client %d" % at])
    return Difference(what, b"".join(theirs[at]) or b"silence", b"".join(ours[at]) or b"silence")
