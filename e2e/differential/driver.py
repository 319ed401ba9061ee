"""Sends random sequences to both servers and finds the few commands behind each difference."""

import dataclasses
import json
import random
import time

from differential import server
from differential.commands import Generator
from differential.compare import comparable_events
from differential.pair import exchange
from differential.shrink import smallest, with_fewer_words
from differential.values import Values
from differential.ways import EVENTS, OF_FAMILY, WAYS

_SEQUENCE = 250
_SHRINK_SECONDS = 20  # Of looking for the few commands behind a difference.
_CONTAINERS = (b"ACL", b"CLIENT", b"COMMAND", b"CONFIG", b"DEBUG", b"FUNCTION", b"LATENCY",
               b"MEMORY", b"OBJECT", b"PUBSUB", b"SCRIPT", b"SLOWLOG", b"XGROUP", b"XINFO")
_MARK = b"the end"
# What a key of each type is read with, once a sequence is over.
_LOOKS = {
    "string": [[b"GET"]],
    "list": [[b"LRANGE", b"0", b"-1"]],
    "set": [[b"SMEMBERS"]],
    "hash": [[b"HGETALL"]],
    "zset": [[b"ZRANGE", b"0", b"-1", b"WITHSCORES"]],
    "stream": [[b"XRANGE", b"-", b"+"], [b"XINFO", b"STREAM"], [b"XINFO", b"GROUPS"]],
}


@dataclasses.dataclass(frozen=True)
class Difference:
    """The first reply, event or key of a sequence that differs."""

    what: bytes
    theirs: bytes
    ours: bytes

    @property
    def kind(self):
        """Equal for differences that one report is enough for."""
        return self.what, self.theirs[:1], self.ours[:1]


@dataclasses.dataclass(frozen=True)
class Sequence:
    """What comes before the commands: the way that they take, and which events are listened to."""

    way: object
    events: bytes
    directives: tuple = ()  # That the commands may change.


class Player:
    """Plays sequences to a differential.pair.Pair."""

    def __init__(self, pair, exceptions):
        self._pair = pair
        self._exceptions = exceptions
        self.compared = self.errors = 0  # Replies that agreed, and the errors among them.

    def play(self, sequence, commands):
        """The first Difference, None if there is none."""
        way = sequence.way
        self._pair.clean(
            [(b"notify-keyspace-events", sequence.events), *way.directives.items()],
            sequence.directives,
        )
        listeners = self._listen() if sequence.events else ()
        connections = self._pair.connect(way.protocol)
        try:
            requests = way.requests(commands)
            replies = exchange(connections, [sent for sent, _ in requests])
            difference, whole = self._compare([command for _, command in requests], replies)
            if difference is None and whole and listeners:
                difference = self._compare_events(listeners)
            if difference is None and whole:
                difference = self._compare_keys()
            return difference
        finally:
            for connection in (*connections, *listeners):
                connection.close()

    def _compare(self, commands, replies):
        """(the first Difference, whether all of them were compared)"""
        queued = []  # Since MULTI.
        for command, (theirs, ours) in zip(commands, replies):
            name = command[0].upper()
            concerned = [command]
            if name == b"EXEC":
                agreed = self._exceptions.same_transaction(queued, theirs, ours)
                concerned, queued = queued, []
            elif theirs == b"+QUEUED\r\n":
                queued.append(command)
                agreed = theirs == ours
            else:
                if name in (b"MULTI", b"DISCARD", b"RESET") and theirs[:1] == b"+":
                    queued = []
                agreed = self._exceptions.same(command, theirs, ours)
            if agreed:
                self.compared += 1
                self.errors += theirs[:1] == b"-"
                continue
            if "end" in map(self._exceptions.rule, concerned):
                return None, False
            return Difference(b" ".join(_title(command)), theirs, ours), False
        return None, len(replies) == len(commands)

    def _listen(self):
        connections = self._pair.connect(2)
        for connection in connections:
            connection.call("PSUBSCRIBE", "__key*", _MARK)
            connection.read()
        return connections

    def _compare_events(self, listeners):
        self._pair.ask([[b"PUBLISH", _MARK, b""]])
        lists = []
        for connection in listeners:
            events = []
            while True:
                _, _, channel, text = connection.read()
                if channel == _MARK:
                    break
                events.append((channel, text))
            lists.append(comparable_events(events))
        theirs, ours = lists
        if theirs == ours:
            return None
        at = next((i for i, (a, b) in enumerate(zip(theirs, ours)) if a != b),
                  min(len(theirs), len(ours)))
        names = b" and ".join(_event(events[at : at + 1]) for events in lists)
        shown = (b", ".join(b" ".join(event) for event in events[at : at + 3]) for events in lists)
        return Difference(b"events " + names, *shown)

    def _compare_keys(self):
        keys, ours = (sorted(reply[0]) for reply in self._pair.ask([[b"KEYS", b"*"]]))
        if keys != ours:
            return Difference(b"keys", b" ".join(keys), b" ".join(ours))
        types = self._pair.ask([[b"TYPE", key] for key in keys])[0]
        looks = [[b"PEXPIRETIME", key] for key in keys]
        for key, kind in zip(keys, types):
            for name, *words in _LOOKS.get(kind, []):
                looks.append([name, words[0], key] if name == b"XINFO" else [name, key, *words])
        connections = self._pair.connect(2)
        try:
            return self._compare(looks, exchange(connections, looks))[0]
        finally:
            for connection in connections:
                connection.close()


def _event(events):
    """The name of the first one."""
    for channel, text in events:
        return text if channel.startswith(b"__keyspace") else channel.partition(b":")[2]
    return b"none"


def _title(command):
    words = command[:2] if command[0].upper() in _CONTAINERS else command[:1]
    return [word.upper() for word in words]


class Tester:
    """Plays a family's sequences; `reports` has one text for each kind of difference."""

    def __init__(self, pair, exceptions, family, seed):
        self._pair = pair
        self._exceptions = exceptions
        self._family = family
        self._seed = seed
        self.reports = {}
        # Differences that a second play did not show, such as a key that expired in between.
        self.unrepeated = []
        self.sent = 0
        self.compared = self.errors = 0  # Of the first time that each sequence was played.

    def run(self, count, ways=None):
        """About `count` commands in each of `ways`, by default those of the family."""
        for way in ways or OF_FAMILY.get(self._family, WAYS):
            for number in range(max(1, count // _SEQUENCE)):
                self._run_sequence(way, f"{self._family}, {way.name}, {self._seed}.{number}")

    def _run_sequence(self, way, name):
        chance = random.Random(name)
        values = Values(chance)
        generator = Generator(values, self._family, self._pair.supported)
        commands = [generator.next() for _ in range(_SEQUENCE)]
        commands = [one for one in commands
                    if not self._exceptions.holds("skip", one) and not way.omits(one)]
        directives = server.NAMES if self._family == "server" else ()
        sequence = Sequence(way, chance.choice(EVENTS), directives)
        self.sent += len(commands)
        player = Player(self._pair, self._exceptions)
        found = player.play(sequence, commands)
        self.compared += player.compared
        self.errors += player.errors
        if found is None or found.kind in self.reports:
            return

        end = time.monotonic() + _SHRINK_SECONDS

        def fails(fewer):
            if time.monotonic() > end:
                return False
            again = player.play(sequence, fewer)
            return again is not None and again.kind == found.kind

        if not fails(commands):
            self.unrepeated.append(self._report(f"{name} (once)", sequence, commands, found))
            return
        commands = with_fewer_words(smallest(commands, fails), fails)
        found = player.play(sequence, commands) or found
        self.reports[found.kind] = self._report(name, sequence, commands, found)

    def _report(self, name, sequence, commands, found):
        lines = [f"{name}: {found.what.decode('latin-1')}"]
        if sequence.events:
            lines.append(f"  (notify-keyspace-events {sequence.events.decode()})")
        lines += [f"    {show(command)[:300]}" for command in commands[-12:]]
        lines.append(f"  valkey-server: {found.theirs[:400]!r}")
        lines.append(f"  slotmesh-node: {found.ours[:400]!r}")
        return "\n".join(lines)


def show(command):
    """A command as redis-cli would take it."""
    return " ".join(
        word.decode("latin-1") if word.isalnum() else json.dumps(repr(word)[2:-1])
        for word in command
    ).replace("\\\\", "\\")
