"""The cases of one state: each request, with each choice of keys, in each way of sending it."""

import dataclasses
import hashlib
from collections.abc import Iterable, Iterator, Sequence

from differential.cluster.table import KEY, NEVER_RUN, Request

Command = Sequence[str]

# Hash tags. The first two are in different slots of the shard under test.
TAG = "{b}"
SECOND_TAG = "{c}"
FOREIGN_TAG = "{a}"

_BODY = "return redis.call(unpack(ARGV))"
SCRIPT = "return(1)"
SCRIPT_SHA1 = hashlib.sha1(SCRIPT.encode()).hexdigest()
# The flags that a script or a function declares, by the name of the function.
_FLAGS = {
    "plain": (),
    "no_writes": ("no-writes",),
    "allow_oom": ("allow-oom",),
    "allow_stale": ("allow-stale",),
    "stale_reads": ("no-writes", "allow-stale"),
    "cross_slot": ("allow-cross-slot-keys",),
    "no_cluster": ("no-cluster",),
}


def _registration(name: str, flags: Iterable[str]) -> str:
    listed = ",".join(f"'{flag}'" for flag in flags)
    fields = f"function_name='{name}', flags={{{listed}}}, callback=function(_, ARGV) {_BODY} end"
    return f"redis.register_function{{{fields}}}"


FUNCTIONS = "#!lua name=cases\n" + "\n".join(_registration(*one) for one in _FLAGS.items())


@dataclasses.dataclass(frozen=True)
class Way:
    """How a request is sent."""

    name: str
    runner: tuple[str, ...] = ()  # The first two words of the EVAL or FCALL that runs it.
    declares_keys: bool = True
    before: tuple[Command, ...] = ()  # KEY stands for the request's first key.
    after: tuple[Command, ...] = ()

    def commands(self, words: Command, keys: Sequence[str]) -> list[Command]:
        declared = keys if self.declares_keys else ()
        main = (*self.runner, str(len(declared)), *declared, *words) if self.runner else words
        first = keys[0] if keys else f"{TAG}absent"
        before = [[first if word == KEY else word for word in one] for one in self.before]
        return [*before, main, *self.after]


def _script(flags: str) -> str:
    listed = ",".join(_FLAGS[flags])
    return f"#!lua{' flags=' if listed else ''}{listed}\n{_BODY}"


def _script_ways() -> Iterator[Way]:
    runners = {"eval": ("EVAL", _BODY), "eval_ro": ("EVAL_RO", _BODY)}
    runners["eval-pcall"] = ("EVAL", _BODY.replace("call", "pcall"))
    runners.update({f"eval-{flags}": ("EVAL", _script(flags)) for flags in _FLAGS})
    runners["eval_ro-plain"] = ("EVAL_RO", _script("plain"))
    for flags in ("plain", "no_writes", "allow_oom", "stale_reads"):
        runners[f"fcall-{flags}"] = ("FCALL", flags)
    runners["fcall_ro-no_writes"] = ("FCALL_RO", "no_writes")
    for name, runner in runners.items():
        yield Way(name, runner)
        yield Way(f"{name}-undeclared", runner, declares_keys=False)


_MULTI, _EXEC = ("MULTI",), ("EXEC",)
_QUEUED = Way("queued", before=(_MULTI,), after=(("DISCARD",),))
_WAYS = (
    Way("plain"),
    Way("multi", before=(_MULTI,), after=(_EXEC,)),
    Way("multi-read", before=(_MULTI, ("EXISTS", KEY)), after=(_EXEC,)),
    Way("multi-eval", ("EVAL", _BODY), before=(_MULTI,), after=(_EXEC,)),
    *_script_ways(),
)

# For the first key and for the others: the tag, and whether the key exists. "repeated" names one
# key throughout.
_KEYS = {
    "present": ((TAG, True), (TAG, True)),
    "absent": ((TAG, False), (TAG, False)),
    "foreign": ((FOREIGN_TAG, False), (FOREIGN_TAG, False)),
}
_SEVERAL_KEYS = {
    "mixed": ((TAG, True), (TAG, False)),
    "repeated": ((TAG, False), (TAG, False)),
    "cross-slot": ((TAG, True), (SECOND_TAG, False)),
}


@dataclasses.dataclass(frozen=True)
class Case:
    request: Request
    way: Way
    keys_name: str
    commands: list[Command]
    present: tuple[str, ...]  # The keys that must exist. No other case uses them.

    def __str__(self) -> str:
        return f"{self.way.name} {self.keys_name} {self.request.name}"


def _ways_of(request: Request) -> list[Way]:
    ways = [way for way in _WAYS if way.declares_keys or request.key_count > 0]
    if request.name not in NEVER_RUN:
        return ways
    refused = [way for way in ways if way.runner and "noscript" in request.flags]
    return refused if request.name == "QUIT" else [*refused, _QUEUED]


def _case(request: Request, way: Way, keys_name: str, number: int) -> Case:
    choice = {**_KEYS, **_SEVERAL_KEYS}.get(keys_name, ())
    keys, present = [], []
    for at in range(request.key_count):
        tag, exists = choice[min(at, 1)]
        keys.append(f"{tag}{number}.{0 if keys_name == 'repeated' else at}")
        if exists:
            present.append(keys[-1])
    names = iter(keys)
    words = [next(names) if word == KEY else word for word in request.words]
    return Case(request, way, keys_name, way.commands(words, keys), tuple(present))


def _rank(request: Request) -> int:
    """Requests without keys come last, because some remove the keys or scripts of other cases."""
    if request.key_count > 0:
        return 0
    return 2 if "write" in request.flags or request.name == "SCRIPT FLUSH" else 1


def cases_of(requests: Iterable[Request]) -> list[Case]:
    """In an order in which any subset can run."""
    cases: list[Case] = []
    for request in sorted(requests, key=_rank):
        choices = ["none"] if request.key_count == 0 else list(_KEYS)
        if request.key_count > 1:
            choices += _SEVERAL_KEYS
        for way in _ways_of(request):
            for keys_name in choices:
                cases.append(_case(request, way, keys_name, len(cases)))
    return cases
