"""Reads what the members of a stored cluster share.

The entry `shared` of `contents.json` has these parts:

    config   the result of config(), which a backup restores too
    events   the result of events()
    secret   the cluster's secret after a rotation
"""

import json
import typing

from harness.cluster import Cluster
from harness.node import Node
from harness.resp import RespError

from promises import whole

ENTRY = "shared"
TENANT = whole.Name(0, "shop")  # The database of an isolated user.
# Each is a user and a password. The cluster refuses some of them.
_LOGINS = ("app first", "app second", "app revoked", "reader word", "disabled word", "deleted word",
           "member word")
_REQUESTS = ("GET app:1", "SET app:1 x", "GET other", "SET other x", "DEL cache:1", "FLUSHALL",
             "PUBLISH news x", "PUBLISH other x", "CONFIG GET port", "CONFIG SET timeout 0")
_SETTINGS = ("timeout", "maxmemory-policy", "slowlog-max-len", "user-limits")


def _rights(node: Node, user: str, password: str) -> list[str] | str:
    """The requests that the user may send, or the error code of the login."""
    with node.connect() as connection:
        reply = connection.try_call("AUTH", user, password)
    if isinstance(reply, RespError):
        return reply.code
    return [request for request in _REQUESTS
            if node.call("ACL", "DRYRUN", user, *request.split()) == "OK"]


def _libraries(node: Node, name: whole.Name) -> list[str]:
    with whole.connect(node, name) as connection:
        return sorted(library[1].decode() for library in connection.call("FUNCTION", "LIST"))


def _search_indexes(node: Node) -> dict[str, typing.Any]:
    """The number of documents under each name or alias that exists."""
    with node.connect() as ordinary, whole.connect(node, TENANT) as tenant:
        replies = {name: connection.try_call("FT.SEARCH", name, "*", "LIMIT", 0, 0)
                   for name, connection in (("alias", ordinary), ("own", tenant))}
    return {f"search index {name}": reply[0] for name, reply in replies.items()
            if not isinstance(reply, RespError)}


def config(node: Node) -> dict[str, typing.Any]:
    """Logins with their rights, settings, roles, namespaces and indexes. Needs whole.prepare()."""
    return {
        **{f"login {login}": _rights(node, *login.split()) for login in _LOGINS},
        **{f"setting {name}": node.call("CONFIG", "GET", name)[1].decode() for name in _SETTINGS},
        "roles": sorted(name.decode() for name in node.call("ACL", "ROLES")),
        **{f"libraries in {name}": _libraries(node, name) for name in (whole.Name(0), TENANT)},
        **_search_indexes(node),
    }


def events(cluster: Cluster) -> list[str]:
    """Leaves out the times, because a member may have seen an event earlier than the others."""
    rows = json.loads(cluster.slotmesh("events", "--count", 1000, "-o", "json"))["events"]
    return [f"{row['kind']}: {row['text']} ({row['cause']})" for row in rows]
