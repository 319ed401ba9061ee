load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "testing",
    testonly = True,
    optimise = COLD,
    deps = [
        "//node/commands/lists",
        "//node/commands/strings",
        "//node/commands/testing",
        "//node/net",
        "//slots",
        "@boost",
        "@gtest",
    ],
)
