"""Locates the peers and writes their data, for the rules in bazel/peer_data.bzl."""

import argparse
import json
from collections.abc import Callable
from pathlib import Path

from peer_data.commands import commands_of
from peer_data.files import write_files
from peer_data.names import directives_of, module_functions_of
from peer_data.peers import PEERS

# Each of these sets has one JSON file for Valkey and one for Redis.
_QUERIES: dict[str, Callable[[str], object]] = {
    "commands": commands_of,
    "directives": directives_of,
    "module_functions": module_functions_of,
}


def _write(name: str, outputs: list[Path], programs: dict[str, str]) -> None:
    """Creates all `outputs`, because Bazel requires them. They stay empty if a peer is missing."""
    folder = outputs[0].parent
    for output in outputs:
        output.write_bytes(b"")
    needed = ["debian_redis"] if name == "files" else ["valkey", "redis"]
    if missing := [PEERS[peer].advice for peer in needed if peer not in programs]:
        (folder / "skip_reason").write_text(missing[0], encoding="utf-8")
    elif name == "files":
        write_files(programs["debian_redis"], folder)
    else:
        for peer in needed:
            text = json.dumps(_QUERIES[name](programs[peer]), indent=1, sort_keys=True)
            (folder / f"{peer}.json").write_text(text, encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser()
    actions = parser.add_subparsers(dest="action", required=True)
    actions.add_parser("locate", help="print each peer's name and path, installed or not")
    write = actions.add_parser("write", help="write one set of data")
    write.add_argument("name", choices=[*_QUERIES, "files"])
    write.add_argument("--outputs", type=Path, nargs="+", required=True, help="in one folder")
    write.add_argument("--programs", nargs="*", required=True, help="in folders named as peers")
    arguments = parser.parse_args()
    if arguments.action == "locate":
        print(json.dumps({name: peer.program for name, peer in PEERS.items()}))
    else:
        programs = {Path(program).parent.name: program for program in arguments.programs}
        _write(arguments.name, arguments.outputs, programs)


if __name__ == "__main__":
    main()
