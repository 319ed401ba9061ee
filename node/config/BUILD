# Settings: redis.conf files, command-line arguments, CONFIG.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

exports_files(["directive_notes.yml"])

cc_folder(
    name = "config",
    deps = [
        "//node/resp",
        "//node/timeseries",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    data = ["//e2e:peer_directives"],
    deps = [
        ":config",
        "//bazel:peer_data",
        "@nlohmann_json",
    ],
)

fuzz_test(
    name = "config_fuzz_test",
    corpus = ["corpus/redis.conf"],
    runs = 5000,
    deps = [":config"],
)
