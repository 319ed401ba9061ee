load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "testing",
    testonly = True,
    optimise = COLD,
    deps = [
        "//functions",
        "//functions/engine",
        "//node/commands/testing",
        "//slots",
        "@absl",
    ],
)
