"""Which folder may include which, and the folders that may use outside libraries.

Each folder with production code is a layer, and includes only layers before it in LAYERS. A folder
`testing` belongs to its parent's layer. Tests may use any such folder, and the simulator.
"""

import re

LAYERS = (
    "slots/base",
    "slots",
    "slots/ledger",
    "gossip",
    "gossip/bus",
    "gossip/sim",
    "node/simd",
    "node/threads",
    "node/resp",
    "node/data",
    "node/codec",
    "node/types",
    "node/json",
    "node/records",
    "node/sketches",
    "node/timeseries",
    "node/keyspace",
    "node/journal",
    "node/snapshot",
    "node/config",
    "node/tls",
    "node/acl",
    "node/stats",
    "node/registry",
    "node/clients",
    "node/engine",
    "node/dispatch",
    "node/commands/common",
    "node/commands/generic",
    "node/commands/transactions",
    "node/commands/strings",
    "node/commands/bitmaps",
    "node/commands/hyperloglog",
    "node/commands/lists",
    "node/commands/sets",
    "node/commands/hashes",
    "node/commands/zsets",
    "node/commands/geo",
    "node/commands/streams",
    "node/commands/arrays",
    "node/commands/vector_sets",
    "node/commands/json",
    "node/commands/sketches",
    "node/commands/timeseries",
    "node/commands/sort",
    "node/commands/migrate",
    "node/commands/pubsub",
    "node/commands/acl",
    "node/commands/connection",
    "node/commands/server",
    "node/commands/sentinel",
    "node/commands",
    "node/extensions",
    "node/persist",
    "node/replication",
    "node/cluster/link",
    "node/cluster/serving",
    "node/cluster/migration",
    "node/cluster/policy",
    "node/cluster/all_nodes",
    "node/cluster/pubsub",
    "node/cluster/shared",
    "node/cluster/single",
    "node/cluster/commands",
    "node/cluster/offers",
    "node/cluster/control",
    "node/cluster/driver",
    "node/search/text",
    "node/search/parser",
    "node/search/indexes",
    "node/search/matching",
    "node/search/execution",
    "node/search/definitions",
    "node/search/local",
    "node/search/cluster",
    "node/search/commands",
    "node/search/labels",
    "node/net",
    "node/process",
    "functions/engine",
    "functions/lua",
    "functions",
    "modules/sdk",
    "modules/examples",
    "modules/runtime",
    "modules/net",
    "modules",
    "modules/api",
    "admin/load",
    "admin/view",
    "admin/planning",
    "admin/diagnosis",
    "admin/operations",
    "admin/declared",
    "admin/monitoring",
    "admin/http",
    "admin/console",
    "admin/rpc",
    "admin/service",
    "admin/store",
    "admin/repository",
    "node/backup",
    "node/load",
    "node/member/events",
    "node/member",
    "node/app",
    # The tool. The server includes none of these.
    "admin/resp",
    "admin/writer",
    "admin/import",
    "admin/session",
    "admin/restore",
    "admin/backup",
    "admin/setup",
    "admin/cli/syntax",
    "admin/cli",
    "admin/cli/view",
    "admin/cli/change",
    "admin/cli/setup",
    "admin/cli/import",
    "admin/cli/backup",
    "admin/cli/load",
)
_TOPS = {layer.split("/")[0] for layer in LAYERS} | {"bazel", "e2e"}
_SIMULATOR = "gossip/sim"
# A test in one of these folders may include all layers in it.
_TEST_GROUPS = ("node/commands/", "node/cluster/")
_WHERE = "see bazel/tidy/rules_include.py"

# (what, headers, folders that may include them; a folder covers those below it)
_LIBRARIES = (
    ("gRPC and Protobuf", r"grpc|grpcpp/|google/protobuf|.*\.pb\.h$",
     ("gossip/bus", "admin/load", "admin/rpc", "admin/service", "admin/session", "admin/setup",
      "admin/cli")),
    ("Asio and Beast", r"boost/(?:asio|beast)|asio",
     ("*/net", "node/cluster/driver", "admin/http", "node/member", "node/app")),
    ("prometheus-cpp", r"prometheus/", ("admin/monitoring",)),
    ("CLI11", r"CLI/", ("admin/cli/syntax",)),
    ("Highway", r"hwy/", ("node/simd",)),
    ("Lua", r"lua|.*/lua", ("functions/lua",)),
)
# Headers that nobody includes, with the reason.
_BANNED = {
    "regex": "<regex> is slow to build and to run",
    "format": "<format> is slow to build: use absl::StrFormat",
    "bits/stdc++.h": "include what you use",
}
_BANNED_IN_HEADERS = {"iostream": "<iostream> in a header slows every file that includes it"}
# slots/ is arithmetic: nothing of the outside world but for its ledger.
_NOT_IN_SLOTS = re.compile(
    r"chrono|ctime|thread|mutex|atomic|fstream|iostream|filesystem|sys/.*|unistd\.h|netinet/.*|"
    r"absl/time/.*|absl/synchronization/.*|fcntl\.h"
)
_INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*([<"])([^>"]+)[>"]', re.MULTILINE)


def check(source):
    if not source.is_cxx:
        return
    if source.folder.split("/")[0] not in _TOPS and "/" in source.path:
        yield source.finding(1, "include", f"{source.folder} is no layer: {_WHERE}")
        return
    for match in _INCLUDE.finditer(source.text):
        line = source.text.count("\n", 0, match.start()) + 1
        header = match.group(2)
        reason = _own(source, header) if _is_own(header) else _outside(source, header)
        if reason:
            yield source.finding(line, "include", f"{header}: {reason}")


def layer_of(folder):
    """The entry of LAYERS that `folder` belongs to, None if there is none."""
    folder = folder.partition("/testing")[0]
    return folder if folder in LAYERS else None


def _is_own(header):
    return header.split("/")[0] in _TOPS and "/" in header


def _own(source, header):
    if header.endswith(".pb.h"):
        reason = _outside(source, header)
        if reason:
            return reason
    if header.startswith("bazel/") or source.folder.startswith("bazel"):
        return None
    mine = layer_of(source.folder)
    other = layer_of(header.rpartition("/")[0])
    if "/testing/" in header or other == _SIMULATOR:
        return None if source.is_test or mine == _SIMULATOR else "only tests may include it"
    if other is None:
        return f"its folder is no layer: {_WHERE}"
    if source.is_test_support:
        return None
    if mine is None:
        return f"{source.folder} is no layer: {_WHERE}"
    if source.is_test and any(mine.startswith(g) and other.startswith(g) for g in _TEST_GROUPS):
        return None
    if LAYERS.index(other) > LAYERS.index(mine):
        return f"{mine} is a lower layer than {other}"
    return None


def _outside(source, header):
    if header in _BANNED:
        return _BANNED[header]
    if source.suffix == ".h" and header in _BANNED_IN_HEADERS:
        return _BANNED_IN_HEADERS[header]
    pure = layer_of(source.folder) == "slots" and not source.is_test
    if pure and _NOT_IN_SLOTS.fullmatch(header):
        return "slots/ is pure: no clock, thread or I/O"
    for what, pattern, folders in _LIBRARIES:
        if re.match(pattern, header) and not _within(source.folder, folders):
            return f"{what} may be used in {', '.join(folders)} only"
    return None


def _within(folder, allowed):
    for entry in allowed:
        if entry.startswith("*/"):
            if entry[1:] in "/" + folder:
                return True
        elif folder == entry or folder.startswith(entry + "/"):
            return True
    return False
