# Python modules that bazel/lint, bazel/tidy and bazel/changes share.

filegroup(
    name = "common",
    srcs = glob(["*.py"]),
    visibility = ["//bazel:__subpackages__"],
)
