# Users and their rules.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "acl",
    deps = [
        "//node/resp",
        "//slots",
        "@absl",
        "@openssl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":acl"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":acl",
        ":testing",
    ],
)

fuzz_test(
    name = "users_fuzz_test",
    corpus = ["corpus/users.acl"],
    runs = 5000,
    deps = [
        ":acl",
        ":testing",
    ],
)
