# The commands of JSON documents.
load("//bazel:folder.bzl", "cc_folder")
load("//node/commands/testing:scripts.bzl", "script_test")

cc_folder(
    name = "json",
    deps = [
        "//node/commands/common",
        "//node/engine",
        "//node/json",
        "//node/registry",
        "//slots",
        "@absl",
    ],
)

script_test(
    name = "json_script_test",
    srcs = ["json_script_test.cc"],
    scripts = glob(["scripts/*.script"]),
    deps = [
        ":json",
        "//node/commands/generic",
        "//node/commands/strings",
    ],
)
