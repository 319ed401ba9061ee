"""The names of a peer's directives and module functions."""

import re
from pathlib import Path

from peer_data.peers import running

# Names with the prefix of the module API that are not in its table of functions.
_OUTSIDE_THE_TABLE = re.compile(
    r"On(Load|Unload)(_\w+)?|Init|GetApi|CurrentCommandInfoVersion|EventListeners"
)


def _strings(program: str, pattern: bytes) -> set[str]:
    """The group of `pattern` in each C string of a program that matches it."""
    found = re.findall(rb"\0" + pattern + rb"(?=\0)", Path(program).read_bytes())
    return {text.decode() for text in found}


def directives_of(program: str) -> list[str]:
    """All directives and aliases that CONFIG GET knows.

    A pattern never matches a hidden directive, so the program's strings are tried by name too.
    """
    candidates = _strings(program, rb"([a-z][a-z0-9_-]+)")
    with running(program) as peer:
        names = peer.call("CONFIG", "GET", "*", *candidates)[::2]
    return sorted({name.decode() for name in names})


def module_functions_of(program: str) -> list[str]:
    """The functions of the module API, without their prefix.

    No command lists them, and no package has the header. The program contains their names.
    """
    names = _strings(program, rb"(?:Redis|Valkey)Module_(\w+)")
    return sorted(name for name in names if not _OUTSIDE_THE_TABLE.fullmatch(name))
