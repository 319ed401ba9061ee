# --config=sanitize links this library into every program, in the place of an allocator.
cc_library(
    name = "options",
    srcs = ["options.cc"],
    visibility = ["//visibility:public"],
    alwayslink = True,
)
