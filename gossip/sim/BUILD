# Simulated time, hosts, network and disks, for the tests of every protocol. Nothing here knows a
# protocol.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "sim",
    testonly = True,
    deps = [
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":sim"],
)
