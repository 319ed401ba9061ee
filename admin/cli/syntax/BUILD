# The declarations of subcommands, and what follows from them: parsing, help and completion.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:optimisation.bzl", "ONCE")

cc_folder(
    name = "syntax",
    optimise = ONCE,
    deps = [
        "//admin/repository",
        "//admin/session",
        "//slots",
        "@absl",
        "@cli11",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":syntax"],
)
