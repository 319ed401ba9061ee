# The commands of the sketches.
load("//bazel:folder.bzl", "cc_folder")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "sketches",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/registry",
        "//node/sketches",
        "//slots",
        "@absl",
    ],
)

script_test(
    name = "sketches_script_test",
    srcs = ["sketches_script_test.cc"],
    scripts = glob(["scripts/*.script"]),
    deps = [
        ":sketches",
        "//node/commands/generic",
        "//node/commands/strings",
    ],
)
