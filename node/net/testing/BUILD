package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "local_server",
    testonly = True,
    hdrs = ["local_server.h"],
    deps = [
        "//node/commands/strings",
        "//node/commands/testing:server_family",
        "//node/commands/testing:test_engine",
        "//node/net",
        "//node/stats:memory",
        "//node/tls",
        "//slots:strings",
        "@boost",
        "@gtest",
    ],
)
