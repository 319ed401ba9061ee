load("//bazel:folder.bzl", "cc_program")
load("//bazel:optimisation.bzl", "ONCE")

# The command line under the name that users know.
cc_program(
    name = "slotmesh",
    srcs = ["//admin/cli:main.cc"],
    # The tool uses parts of the server's folders, but not their shared libraries.
    linkopts = ["-Wl,--as-needed"],
    optimise = ONCE,
    visibility = ["//visibility:public"],
    deps = [
        "//admin/cli",
        "//node/cluster/driver",
    ],
)
