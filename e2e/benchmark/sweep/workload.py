"""The form of the sweep's tables.

A workload is a cycle of commands on one kind of data. A cycle leaves the size of each key as it
found it, so it can repeat for any time. Its text separates commands by semicolons and arguments by
spaces. These arguments are replaced:

    <key>      a key that holds the data, and that only one client uses
    <other>    a key in the same slot with the same kind of data; half of the members are shared
    <out>      a key in the same slot that does not exist at first
    <missing>  a key or member that never exists
    <index>    a number below the data's size, which changes from cycle to cycle
    <member>   the member with that number
    <members>  ten members, from that one on
    <value>    the data's value
    <dump>     the server's own DUMP of the data

`Data.words` defines further ones.
"""

import dataclasses
import itertools
from collections.abc import Callable, Iterable, Mapping, Sequence

Word = str | bytes | int | float
Command = Sequence[Word]

VALUE = "v" * 16
# Keys of each client, for data that is small enough to have many copies.
SMALL_KEYS = 64
_MEMBERS = 10
# A workload's name leaves these out, because nearly every workload has them.
_UNNAMED = {"<key>", "<out>", "<index>", "<member>", "<value>", "<dump>"}


def text_member(index: int) -> str:
    return f"member:{index:05d}"


def id_member(index: int) -> int:
    """An id of nine digits. Different indexes give different ids, in no order."""
    return 100_000_000 + index * 618_033_989 % 900_000_000


@dataclasses.dataclass(frozen=True, eq=False)
class Data:
    """What a workload finds in its keys."""

    title: str
    # Returns the commands that create a key with the given member numbers.
    fill: Callable[["Data", str, range], Iterable[Command]] | None = None
    size: int = 1
    encoding: str = ""
    keys: int = 1  # Of each client.
    value: Word = VALUE
    member: Callable[[int], Word] = text_member
    words: Mapping[str, Command] = dataclasses.field(default_factory=dict)
    # The reply to this command is the encoding, or a list that contains it.
    encoding_query: str = "OBJECT ENCODING <key>"
    null_is_miss: bool = True  # False if a command replies with a null although it finds its key.

    @property
    def name(self) -> str:
        return self.title if self.encoding in self.title else f"{self.title}, {self.encoding}"

    def commands(self, text: str, key: str, index: int = 0, dump: bytes = b"") -> list[Command]:
        """The commands of `text`, with all replacements made."""
        words: dict[str, Command] = {
            "<key>": [key],
            "<other>": [other_key(key)],
            "<out>": [out_key(key)],
            "<missing>": [f"{{{key}}}missing"],
            "<index>": [index],
            "<member>": [self.member(index)],
            "<value>": [self.value],
            "<dump>": [dump],
            **self.words,
        }
        if "<members>" in text:
            words["<members>"] = [self.member((index + i) % self.size) for i in range(_MEMBERS)]
        return [
            [new for word in command for new in (words[word] if word[0] == "<" else [word])]
            for command in _split(text)
        ]


NO_DATA = Data("")


def other_key(key: str) -> str:
    return f"{{{key}}}other"


def out_key(key: str) -> str:
    return f"{{{key}}}out"


def _split(text: str) -> list[list[str]]:
    return [command.split() for command in text.split(";") if command]


@dataclasses.dataclass(frozen=True)
class Workload:
    data: Data
    cycle: str
    setup: str = ""  # Each client sends these commands once, before its first cycle.
    lacking: str = ""  # The name of a peer that has the commands, but lacks an option or the type.

    @property
    def name(self) -> str:
        texts = (" ".join(w for w in words if w not in _UNNAMED) for words in _split(self.cycle))
        runs = [(text, len(list(equal))) for text, equal in itertools.groupby(texts)]
        name = " + ".join(text if count == 1 else f"{count} x {text}" for text, count in runs)
        if self.setup:
            name += f" after {self.setup.replace(' <key>', '')}"
        return f"{name} ({self.data.name})" if self.data.name else name

    def command_names(self, table: set[str]) -> set[str]:
        """The cycle's commands as COMMAND LIST names them. `table` tells which are subcommands."""
        pairs = ("|".join(words[:2]).lower() for words in _split(self.cycle))
        containers = {name.partition("|")[0] for name in table if "|" in name}
        return {pair if (first := pair.partition("|")[0]) in containers else first
                for pair in pairs}


def on(
    data: Data | Iterable[Data], *cycles: str, setup: str = "", lacking: str = ""
) -> list[Workload]:
    """A workload for each cycle on each kind of data."""
    kinds = [data] if isinstance(data, Data) else data
    return [Workload(kind, cycle, setup, lacking) for kind in kinds for cycle in cycles]


def times(count: int, command: str) -> str:
    return "; ".join([command] * count)
