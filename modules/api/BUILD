# The functions that modules call, one file per group.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")

cc_folder(
    name = "api",
    # Only modules refer to these functions of argv_calls.cc. node/app/exports.lds lists them too.
    linkopts = [
        "-Wl,--undefined=%s,--export-dynamic-symbol=%s" % (name, name)
        for name in ("VM_CallArgv", "VM_CallArgvAbort", "VM_ReplyRaw")
    ],
    deps = [
        "//functions",
        "//functions/engine",
        "//modules",
        "//modules/runtime",
        "//modules/sdk:abi",
        "//node/acl",
        "//node/clients",
        "//node/commands/common",
        "//node/commands/zsets",
        "//node/config",
        "//node/dispatch",
        "//node/engine",
        "//node/journal",
        "//node/keyspace",
        "//node/resp",
        "//node/snapshot",
        "//node/stats",
        "//node/types",
        "//slots",
        "@absl",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":api",
        "//modules/sdk:signatures",
    ],
)
