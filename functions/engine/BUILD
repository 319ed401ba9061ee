# The interface that a scripting language implements.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "engine",
    deps = [
        "//node/clients",
        "//node/dispatch",
        "//node/engine",
        "//node/registry",
        "//node/resp",
        "//node/stats",
        "//slots",
        "@absl",
        "@openssl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":engine"],
)
