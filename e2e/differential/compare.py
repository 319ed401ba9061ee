"""Whether two replies are the same: byte by byte, but for the exceptions of exceptions.txt."""

import fnmatch
import itertools
import os
import re

from harness.resp import RespError, parse

_RULES = ("ignore", "close", "sorted", "kind", "end")
# Those that hold besides the first of _RULES that matches, or are not about replies.
_OTHERS = ("wording", "numbers", "form", "skip")
_FORMS = re.compile(rb"\$\d\r\n(int|embstr|raw|listpack|skiplist)\r\n")
_SECONDS_APART = 3
_MILLISECONDS_APART = 3000
# Where an error comes from; Valkey 9.1 leaves out the name of the script.
_ERROR_TEXT = re.compile(rb"^(-\w+) [^\r\n]*", re.MULTILINE)
_BEHIND_ZERO = re.compile(rb"^([-+][^\0\r\n]*)\0[^\r\n]*", re.MULTILINE)
_SEVENTEEN_DIGITS = re.compile(rb",?-?[0.]*[1-9](\.?\d){16}")
_IN_SCRIPT = re.compile(rb" script: (?:\w+, )?on @user_(script|function):")


class Exceptions:
    """The lines of exceptions.txt."""

    def __init__(self, text):
        lines = []
        for number, line in enumerate(text.splitlines(), 1):
            if line.strip() and not line.startswith("#"):
                rule_and_pattern, _, reason = line.partition("  #")
                rule, _, pattern = rule_and_pattern.strip().partition(" ")
                if rule not in (*_RULES, *_OTHERS) or not pattern or not reason.strip():
                    raise ValueError(f"exceptions.txt:{number}: want RULE PATTERN  # reason")
                lines.append((rule, pattern.upper()))
        self._lines = [line for line in lines if line[0] in _RULES]
        self._others = {name: [pattern for rule, pattern in lines if rule == name]
                        for name in _OTHERS}

    @classmethod
    def load(cls):
        path = os.path.join(os.path.dirname(os.path.realpath(__file__)), "exceptions.txt")
        with open(path, encoding="utf-8") as file:
            return cls(file.read())

    def rule(self, command):
        """The rule for a command (list of bytes), None if its replies must be equal."""
        text = _text(command)
        return next((rule for rule, pattern in self._lines if _matches(text, pattern)), None)

    def holds(self, rule, command):
        """Whether one of _OTHERS holds for it."""
        text = _text(command)
        return any(_matches(text, pattern) for pattern in self._others[rule])

    def same(self, command, left, right):
        """Whether the raw replies to a command agree."""
        if left == right:
            return True
        if right[:1] in b"-*":
            left, right = _without_names(left), _without_names(right)
            if left == right:
                return True
        # The peers cut a status or an error at a zero byte.
        if left == _BEHIND_ZERO.sub(rb"\1", right):
            return True
        if self.holds("numbers", command):
            left, right = _with_equal_numbers(left, right)
        if self.holds("wording", command):
            left, right = (_ERROR_TEXT.sub(rb"\1", one) for one in (left, right))
        if self.holds("form", command):
            left, right = (_FORMS.sub(_form, one) for one in (left, right))
        return same(self.rule(command), left, right)

    def same_transaction(self, commands, left, right):
        """EXEC: each queued command's own rule decides about its part of the reply."""
        if left == right:
            return True
        if left[:1] != b"*" or right[:1] != b"*":
            return False
        parts = split_array(left), split_array(right)
        if len(parts[0]) != len(parts[1]) or len(parts[0]) != len(commands):
            return False
        return all(self.same(*one) for one in zip(commands, *parts))


def comparable_events(events):
    """A list of events (channel, text) with each run of misses sorted.

    SORT looks weights up in the order of a hash table.
    """
    runs = itertools.groupby(events, lambda event: b"keymiss" in b" ".join(event))
    return [event for misses, run in runs for event in (sorted(run) if misses else run)]


def _form(match):
    return b"sorted set" if match[1] in (b"listpack", b"skiplist") else b"string"


def _without_names(reply):
    """Valkey's errors say its name, where ours say "this command"."""
    reply = reply.replace(b"This Valkey command is", b"This command is")
    return _IN_SCRIPT.sub(rb" script: on @user_\1:", reply)


def _text(command):
    return b" ".join(command).decode("latin-1").upper()


def _matches(text, pattern):
    return fnmatch.fnmatchcase(text, pattern)


def same(rule, left, right):
    """Whether the raw replies agree under `rule` (None: byte by byte)."""
    if left == right or rule == "ignore":
        return True
    if rule in (None, "end") or left[:1] != right[:1]:
        return False
    if rule == "kind":
        return left[:1] != b"-"
    a, b = parse(left), parse(right)
    if isinstance(a, RespError) or isinstance(b, RespError):
        return False
    if rule == "sorted":
        return _unordered(a) == _unordered(b)
    return _close(a, b)


def _unordered(value):
    return sorted(map(_unordered, value), key=repr) if isinstance(value, list) else value


def _close(a, b):
    if isinstance(a, list) and isinstance(b, list):
        return len(a) == len(b) and all(_close(x, y) for x, y in zip(a, b))
    if isinstance(a, dict) and isinstance(b, dict):
        return a.keys() == b.keys() and all(_close(a[key], b[key]) for key in a)
    if not isinstance(a, int) or not isinstance(b, int) or min(a, b) < 0:
        return a == b
    both_large = min(a, b) > _MILLISECONDS_APART
    return abs(a - b) <= (_MILLISECONDS_APART if both_large else _SECONDS_APART)


def _with_equal_numbers(left, right):
    """Both replies; one for both if they differ in how numbers are written only."""
    parts = left.split(b"\r\n"), right.split(b"\r\n")
    if len(parts[0]) == len(parts[1]) and all(map(_equal_number, *parts)):
        return left, left
    return left, right


def _equal_number(a, b):
    """Whether our `b` has the value of the peer's `a`, which takes 17 digits or more."""
    if a == b or (a[:1] == b[:1] == b"$"):
        return True
    if not _SEVENTEEN_DIGITS.match(a) or len(b) > len(a):
        return False
    try:
        return float(a.lstrip(b",")) == float(b.lstrip(b","))
    except ValueError:
        return False


def split_array(data):
    """The raw elements of an array of flat replies or arrays."""
    parts = []
    at = data.index(b"\r\n") + 2
    while at < len(data):
        end = _end(data, at)
        parts.append(data[at:end])
        at = end
    return parts


def _end(data, at):
    line_end = data.index(b"\r\n", at)
    kind, rest = data[at : at + 1], data[at + 1 : line_end]
    at = line_end + 2
    if kind in (b"$", b"=", b"!"):
        return at if int(rest) < 0 else at + int(rest) + 2
    if kind in (b"*", b"~", b">", b"%"):
        for _ in range(int(rest) * (2 if kind == b"%" else 1)):
            at = _end(data, at)
    return at
