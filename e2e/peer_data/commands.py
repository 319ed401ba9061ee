"""A peer's replies to COMMAND and COMMAND DOCS, in the JSON form of Valkey's sources."""

from typing import Any

from peer_data.peers import running

Json = dict[str, Any]


def _decoded(reply: Any) -> Any:
    if isinstance(reply, dict):
        return {_decoded(key): _decoded(value) for key, value in reply.items()}
    if isinstance(reply, list):
        return [_decoded(item) for item in reply]
    return reply.decode() if isinstance(reply, bytes) else reply


def _search(search: Json) -> Json:
    """Converts the begin_search or the find_keys of a key spec."""
    names = {"index": "pos", "keystep": "step"}
    fields = {names.get(name, name): value for name, value in search["spec"].items()}
    return {search["type"]: fields or None}


def _key_spec(spec: Json) -> Json:
    return {
        "flags": [flag.upper() for flag in spec["flags"]],
        "begin_search": _search(spec["begin_search"]),
        "find_keys": _search(spec["find_keys"]),
    }


def _argument(docs: Json) -> Json:
    kept = ("name", "type", "token", "key_spec_index", "since", "deprecated_since")
    argument = {name: docs[name] for name in kept if name in docs}
    argument.update(dict.fromkeys(docs.get("flags", []), True))
    if docs.get("token") == "":
        argument["token"] = '""'
    if docs.get("display_text", docs["name"]) != docs["name"]:
        argument["display"] = docs["display_text"]
    if "arguments" in docs:
        argument["arguments"] = [_argument(inner) for inner in docs["arguments"]]
    return argument


def _add_command(info: list[Any], docs: Json, commands: Json) -> None:
    name, arity, flags, _, _, _, categories, tips, key_specs, subcommands = info
    kept = ("group", "since", "deprecated_since", "replaced_by", "doc_flags", "history")
    command = {field: docs[field] for field in kept if field in docs}
    command.update(arity=arity, command_flags=flags, command_tips=tips)
    command["acl_categories"] = [category.removeprefix("@") for category in categories]
    if key_specs:
        command["key_specs"] = [_key_spec(spec) for spec in key_specs]
    if "arguments" in docs:
        command["arguments"] = [_argument(argument) for argument in docs["arguments"]]
    commands[name.upper().replace("|", " ")] = command
    for subcommand in subcommands:
        _add_command(subcommand, docs["subcommands"][subcommand[0]], commands)


def commands_of(program: str) -> Json:
    """The commands of a server and its sentinel mode, by full name such as "CONFIG GET"."""
    commands: Json = {}
    # The server is last, because a sentinel has its own variants of some commands.
    for sentinel in (True, False):
        with running(program, sentinel=sentinel) as peer, peer.connect(protocol=3) as connection:
            docs = _decoded(connection.call("COMMAND", "DOCS"))
            for info in _decoded(connection.call("COMMAND")):
                _add_command(info, docs[info[0]], commands)
    return commands
