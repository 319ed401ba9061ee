# --config=sanitize links this library into every program.
cc_library(
    name = "options",
    srcs = ["options.cc"],
    visibility = ["//visibility:public"],
    alwayslink = True,
)
