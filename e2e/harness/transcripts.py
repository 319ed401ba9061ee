"""The examples of a Markdown page, and the rules by which an output agrees with them.

A `console` block has commands after `$ `, each followed by its output. A line `...` stands for any
number of lines, and `...` within a line for any part of that line. Dates with times, node ids and
the widths of columns may differ. A command may fail only if the page shows its error, or if it
ends with a comment such as `# exit code 1`.
"""

import re
import textwrap
from typing import NamedTuple

_BLOCK = re.compile(r"^( *)```(\w*)\n(.*?)^\1```", re.MULTILINE | re.DOTALL)
# A command continues after a backslash and within quotes.
_STEP = re.compile(
    r"""^\$ ((?:\\[\s\S]|"(?:\\[\s\S]|[^"\\])*"|'[^']*'| #.*|.)*)\n((?:(?!\$ ).*\n)*)""",
    re.MULTILINE,
)
_ERROR = re.compile(r"^(\(error\) |error |slotmesh: (?!warning))", re.MULTILINE)
_EXIT_CODE = re.compile(r"# exit code (\d+)$")
_UNFINISHED_PROGRESS = re.compile(r"^ +\d+%  .*\n", re.MULTILINE)
_TIME = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(\.\d+)?")
_ID = re.compile(r"\b[0-9a-f]{40}\b")
_ROWS_OF_NODES = re.compile(r"(^127\.0\.0\.1:\d+\b.*\n)+", re.MULTILINE)


class Block(NamedTuple):
    language: str
    text: str

    @property
    def is_example(self) -> bool:
        """True for a shell's or Python's session with its output."""
        return self.language == "console" or self.text.startswith(">>> ")


class Step(NamedTuple):
    command: str
    shown: str

    def accepts(self, code: int, output: str) -> bool:
        if declared := _EXIT_CODE.search(self.command):
            ended_as_shown = code == int(declared[1])
        else:
            # redis-cli exits with 0 after an error reply.
            failed = code != 0 or _ERROR.search(output)
            ended_as_shown = not failed or bool(_ERROR.search(self.shown))
        shown, output = _normalised(self.shown), _normalised(output)
        return ended_as_shown and (
            _matches(shown, output) or _matches(_sorted_rows(shown), _sorted_rows(output)))


def blocks(page: str) -> list[Block]:
    return [Block(language, textwrap.dedent(text)) for _, language, text in _BLOCK.findall(page)]


def steps(session: str) -> list[Step]:
    if not session.startswith("$ "):
        raise AssertionError(f"a console block must begin with a command:\n{session}")
    return [Step(*found) for found in _STEP.findall(session)]


def _normalised(output: str) -> str:
    output = _ID.sub("ID", _TIME.sub("TIME", _UNFINISHED_PROGRESS.sub("", output)))
    return "".join(" ".join(line.split()) + "\n" for line in output.splitlines() if line.strip())


def _sorted_rows(output: str) -> str:
    """Some tables list the nodes in the order of their random ids."""
    return _ROWS_OF_NODES.sub(lambda rows: "".join(sorted(rows[0].splitlines(True))), output)


def _matches(shown: str, output: str) -> bool:
    pattern = "".join(
        r"(?:.*\n)*" if line == "..." else ".*".join(map(re.escape, line.split("..."))) + "\n"
        for line in shown.splitlines()
    )
    return re.fullmatch(pattern, output) is not None
