# The headers of the standard library, Abseil and GoogleTest, parsed once for all sources. The
# macros that compile C++ include them first. Sources include what they use all the same.

load(":options.bzl", "precompiled_header")

# GCC 12 crashes on some sources if it is to use them and to add a sanitizer's checks.
config_setting(
    name = "only_text",
    define_values = {"precompiled": "no"},
)

precompiled_header(
    name = "headers",
    src = "headers.cc",
    deps = ["@absl"],
)

precompiled_header(
    name = "test_headers",
    src = "test_headers.cc",
    deps = [
        ":headers",
        "@gtest",
    ],
)
