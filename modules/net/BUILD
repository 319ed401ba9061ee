# What modules' work needs of the loop itself.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "net",
    deps = [
        "//modules/runtime",
        "@boost",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":net"],
)
