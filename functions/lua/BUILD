# Lua as a script engine.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")

cc_folder(
    name = "lua",
    deps = [
        "//functions/engine",
        "//node/engine",
        "//node/registry",
        "//node/resp",
        "//node/threads",
        "//slots",
        "@absl",
        "@luajit",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":lua"],
)

fuzz_test(
    name = "cmsgpack_fuzz_test",
    corpus = ["corpus/cmsgpack.bin"],
    deps = [":lua"],
)

fuzz_test(
    name = "json_fuzz_test",
    corpus = ["corpus/json.txt"],
    deps = [":lua"],
)
