# Headers that are parsed, and whose templates are instantiated, once for many groups.
# options.bzl says which other header each one extends, and which folders use it.
# Sources include what they use all the same, which --config=alone checks.

load(":options.bzl", "precompiled_header")

# The variants for tests add this file.
exports_files(["test_headers.cc"])

precompiled_header(
    name = "headers",
    deps = [":system"],
)

# Bazel does not watch the system's headers, so a change of any package parses them again.
cc_library(
    name = "system",
    textual_hdrs = ["@installed_packages"],
)

precompiled_header(
    name = "engine",
    deps = [
        "//node/codec",
        "//node/config",
        "//node/engine",
        "//node/stats",
        "//node/types",
    ],
)

precompiled_header(
    name = "cluster",
    deps = [
        "//node/cluster/link",
        "//slots/ledger",
    ],
)

precompiled_header(
    name = "link",
    deps = [
        "//node/cluster/link",
        "//slots/ledger",
    ],
)

precompiled_header(
    name = "admin",
    deps = [
        "//admin/view",
    ],
)

precompiled_header(
    name = "tool",
    deps = [
        "//admin/rpc",
        "//admin/view",
    ],
)

precompiled_header(
    name = "member",
    deps = [
        "//admin/declared",
        "//admin/monitoring",
        "//admin/operations",
        "//admin/repository",
        "//admin/service",
        "//functions",
        "//node/cluster/all_nodes",
        "//node/cluster/commands",
        "//node/cluster/driver",
        "//node/cluster/migration",
        "//node/cluster/pubsub",
        "//node/cluster/serving",
        "//node/cluster/shared",
        "//node/cluster/single",
        "//node/engine",
        "//node/net",
        "//node/persist",
        "//node/replication",
    ],
)
