# The format of backups, and the plan for restoring one moment of them.
load("//bazel:folder.bzl", "cc_folder", "cc_testing", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "repository",
    optimise = COLD,
    deps = [
        "//admin/store",
        "//admin/view",
        "//node/persist",
        "//node/replication",
        "//node/resp",
        "//node/threads",
        "//slots",
        "@absl",
        "@nlohmann_json",
        "@zstd",
    ],
)

cc_testing(
    name = "testing",
    deps = [":repository"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":repository",
        ":testing",
    ],
)

fuzz_test(
    name = "repository_fuzz_test",
    corpus = glob(["corpus/*.bin"]),
    deps = [":repository"],
)
