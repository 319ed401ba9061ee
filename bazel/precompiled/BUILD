# Headers that are parsed once for many groups. options.bzl says which folders use each one.
# Sources include what they use all the same, which --config=alone checks.

load(":options.bzl", "precompiled_header")

# The variants for tests add this file.
exports_files(["test_headers.cc"])

# Bazel does not watch the compiler and the system's headers. Each precompiled header begins with
# their versions, so an upgrade compiles it and its users again.
genrule(
    name = "system",
    srcs = [
        "@compiler",
        "@installed_packages",
    ],
    outs = ["system.txt"],
    cmd = "(cat $(location @compiler); dpkg-query --show libc6-dev libabsl-dev libgtest-dev " +
          "libprotobuf-dev libgrpc++-dev) | sed 's|^|// |' >$@",
    tags = ["manual"],  # With Clang, //... must not reach the check of GCC's version.
)

precompiled_header(
    name = "headers",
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
    name = "link",
    deps = [
        "//node/cluster/link",
        "//slots/ledger",
    ],
)
