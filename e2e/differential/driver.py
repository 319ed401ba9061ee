"""Sends random sequences to both servers and finds the few commands behind each difference."""

import dataclasses
import json
import random
import time

from differential import races, server
from differential.commands import MODULE_FAMILIES, Generator
from differential.compare import comparable_events
from differential.pair import CLOSED, LOST, exchange
from differential.replies import elements, head
from differential.rules import Call
from differential.shrink import smallest, with_fewer_words
from differential.values import MEMBERS, Values
from differential.ways import EVENTS, OF_FAMILY, WAYS, unwrapped

_SEQUENCE = 250
_SHRINK_SECONDS = 20  # Of looking for the few commands behind a difference.
_CONTAINERS = (b"ACL", b"CLIENT", b"COMMAND", b"CONFIG", b"DEBUG", b"FUNCTION", b"LATENCY",
               b"MEMORY", b"OBJECT", b"PUBSUB", b"SCRIPT", b"SLOWLOG", b"XGROUP", b"XINFO")
_MARK = b"the end"
_DATABASES = (0, 1, 15)  # Those that the generators name.
_CLOCK_SECONDS = 0.01  # A server's cached clock may be this old when a sequence starts.
# The command that reads a key of each type after a sequence. None stands for the key.
_LOOKS = {
    "string": [[b"GET", None]],
    "list": [[b"LRANGE", None, b"0", b"-1"]],
    "set": [[b"SMEMBERS", None]],
    "hash": [[b"HGETALL", None],
             [b"HPEXPIRETIME", None, b"FIELDS", b"%d" % len(MEMBERS), *MEMBERS]],
    "zset": [[b"ZRANGE", None, b"0", b"-1", b"WITHSCORES"]],
    "stream": [[b"XRANGE", None, b"-", b"+"], [b"XINFO", b"STREAM", None],
               [b"XINFO", b"GROUPS", None], [b"XINFO", b"STREAM", None, b"FULL", b"COUNT", b"0"]],
    "ReJSON-RL": [[b"JSON.GET", None]],
    "MBbloom--": [[b"BF.DEBUG", None], [b"BF.SCANDUMP", None, b"1"],
                  [b"BF.MEXISTS", None, *MEMBERS]],
    "MBbloomCF": [[b"CF.INFO", None], [b"CF.SCANDUMP", None, b"1"],
                  [b"CF.MEXISTS", None, *MEMBERS]],
    "CMSk-TYPE": [[b"CMS.INFO", None], [b"CMS.QUERY", None, *MEMBERS]],
    "TopK-TYPE": [[b"TOPK.LIST", None, b"WITHCOUNT"], [b"TOPK.COUNT", None, *MEMBERS]],
    "TDIS-TYPE": [[b"TDIGEST.INFO", None], [b"TDIGEST.QUANTILE", None, b"0", b"0.3", b"0.8", b"1"]],
    "TSDB-TYPE": [[b"TS.INFO", None], [b"TS.RANGE", None, b"-", b"+"]],
}
# Errors that depend on what a key holds. An expiry cannot cause any other.
_DATA_ERRORS = (b"-ERR ", b"-WRONGTYPE ", b"-NOGROUP ", b"-BUSYKEY ", b"-BUSYGROUP ")


@dataclasses.dataclass(frozen=True)
class Difference:
    """The first reply, event or key of a sequence that differs."""

    what: bytes
    theirs: bytes
    ours: bytes
    may_be_expiry: bool = False  # A key may have expired on one server only.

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
        self._start = 0.0  # Of the sequence.
        self._succeeded = []  # Its commands so far.

    def play(self, sequence, commands):
        """The first Difference, None if there is none."""
        way = sequence.way
        self._start, self._succeeded = time.monotonic(), []
        self._pair.clean(
            [(b"notify-keyspace-events", sequence.events), *way.directives.items()],
            sequence.directives,
        )
        if any(_title(command) == [b"CLIENT", b"LIST"] for command in commands):
            self._pair.await_no_clients()
        listeners = self._listen() if sequence.events else ()
        connections = self._pair.connect(way.protocol)
        try:
            requests = way.requests(commands)
            replies = exchange(connections, [sent for sent, _ in requests])
            replies = [unwrapped(sent, *both) for (sent, _), both in zip(requests, replies)]
            difference, whole = self._compare([command for _, command in requests], replies)
            if difference is None and whole and listeners:
                difference = self._compare_events(listeners)
            if difference is None and whole:
                difference = self.compare_keys()
            return difference
        finally:
            for connection in (*connections, *listeners):
                connection.close()

    def _compare(self, commands, replies):
        """(the first Difference, whether all of them were compared)"""
        seconds, previous = self._seconds(), b""
        for command, theirs, ours in _results(commands, replies):
            what = b" ".join(_title(command))
            if theirs == ours == CLOSED and self._has_deleted_own_user():
                return None, False
            is_lost = LOST in (theirs[:1], ours[:1])
            if is_lost and not self._exceptions.ends(command, theirs, ours):
                return Difference(what, theirs, ours), False
            if not self._exceptions.same(Call(command, seconds, previous), theirs, ours):
                if self._exceptions.ends(command, theirs, ours):
                    return None, False
                return self._difference(what, theirs, ours, command), False
            previous = ours
            self.compared += 1
            if theirs[:1] == b"-":
                self.errors += 1
                if self._exceptions.ends(command, theirs, ours):
                    return None, False  # The same error has left other data.
            else:
                self._succeeded.append(command)
        return None, True

    def _has_deleted_own_user(self) -> bool:
        logins = [one[1] for one in self._succeeded if _title(one) == [b"AUTH"] and len(one) == 3]
        if not logins:
            return False
        last = self._succeeded[-1]
        return _title(last) == [b"ACL", b"DELUSER"] and logins[-1] in last[2:]

    def _seconds(self):
        return time.monotonic() - self._start + _CLOCK_SECONDS

    def _difference(self, what, theirs, ours, command):
        is_data = ours[:1] != b"-" or ours.startswith(_DATA_ERRORS)
        expiry = is_data and races.expiry_explains(self._succeeded, command, self._seconds())
        return Difference(what, theirs, ours, expiry)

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
        shown = [b", ".join(b" ".join(event) for event in events[at : at + 3]) for events in lists]
        if any(self._exceptions.ends(command, *shown) for command in self._succeeded):
            return None
        keys = [_key(*event) for events in lists for event in events[at : at + 1]]
        return self._difference(b"events " + names, *shown, [b"EXISTS", *keys])

    def compare_keys(self):
        """The first Difference between the servers' data, None if there is none."""
        looks = []
        with self._pair.nodes[0].connect() as peer:
            for database in _DATABASES:
                if database < self._pair.databases:
                    looks += _looks(peer, database)
        connections = self._pair.connect(2)
        try:
            return self._compare(looks, exchange(connections, looks))[0]
        finally:
            for connection in connections:
                connection.close()


def _results(commands, replies):
    """(command, the peer's reply, ours). A queued command comes with its part of EXEC's reply."""
    queued = []  # Since MULTI.
    for command, (theirs, ours) in zip(commands, replies):
        name = command[0].upper()
        if theirs == ours == b"+QUEUED\r\n":
            queued.append(command)
            continue
        if name == b"EXEC" and head(theirs) == head(ours) == b"*%d" % len(queued):
            yield from zip(queued, elements(theirs), elements(ours))
        else:
            yield command, theirs, ours
        if name == b"EXEC" or (name in (b"MULTI", b"DISCARD", b"RESET") and theirs[:1] == b"+"):
            queued = []


def _looks(peer, database):
    """The commands that read all that the peer has in a database."""
    looks = [[b"SELECT", b"%d" % database], [b"KEYS", b"*"]]
    keys = sorted(peer.pipeline(looks)[1])
    for key, kind in zip(keys, peer.pipeline([[b"TYPE", key] for key in keys])):
        for look in ([b"PEXPIRETIME", None], *_LOOKS.get(kind, [])):
            looks.append([key if word is None else word for word in look])
    return looks


def _key(channel, text):
    return channel.partition(b":")[2] if channel.startswith(b"__keyspace") else text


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
        # Differences that a second play did not show, and that an expiry can explain.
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
        commands = races.without_ties(generator.next() for _ in range(_SEQUENCE))
        commands = [one for one in commands
                    if not self._exceptions.skips(one) and not way.omits(one)]
        directives = server.NAMES if self._family == "server" else ()
        # Redis refuses a subscription while its memory is full.
        is_deaf = self._family in MODULE_FAMILIES and b"maxmemory" in way.directives
        sequence = Sequence(way, b"" if is_deaf else chance.choice(EVENTS), directives)
        self.sent += len(commands)
        player = Player(self._pair, self._exceptions)
        found = player.play(sequence, commands)
        self.compared += player.compared
        self.errors += player.errors
        if found is None or found.kind in self.reports:
            return
        if found.ours.startswith(LOST) and not self._pair.nodes[1].is_running():
            raise AssertionError(self._report(f"{name} (crash)", sequence, commands, found))

        end = time.monotonic() + _SHRINK_SECONDS

        def fails(fewer):
            if time.monotonic() > end:
                return False
            again = player.play(sequence, fewer)
            return again is not None and again.kind == found.kind

        if not fails(commands):
            report = self._report(f"{name} (once)", sequence, commands, found)
            if found.may_be_expiry:
                self.unrepeated.append(report)
            else:
                self.reports[found.kind] = report
            return
        commands = with_fewer_words(smallest(commands, fails), fails)
        found = player.play(sequence, commands) or found
        self.reports[found.kind] = self._report(name, sequence, commands, found)

    def _report(self, name, sequence, commands, found):
        lines = [f"{name}: {found.what.decode('latin-1')}"]
        if sequence.events:
            lines.append(f"  (notify-keyspace-events {sequence.events.decode()})")
        lines += [f"    {show(command)[:300]}" for command in commands[-12:]]
        lines.append(f"  the peer:      {found.theirs[:4000]!r}")
        lines.append(f"  slotmesh-node: {found.ours[:4000]!r}")
        return "\n".join(lines)


def show(command):
    """A command as redis-cli would take it."""
    return " ".join(
        word.decode("latin-1") if word.isalnum() else json.dumps(repr(word)[2:-1])
        for word in command
    ).replace("\\\\", "\\")
