# Build rules of the repository. BUILD files load them; nothing is built here.

package(default_visibility = ["//visibility:public"])

exports_files([
    "binaries.sh",
    "count_tests",
    "packages.txt",
    "report_tests",
])

# --config=fuzz: fuzz_test targets become libFuzzer programs.
config_setting(
    name = "fuzz_mode",
    values = {"define": "fuzz=on"},
)

# Set by the sanitizer configurations, which bring their own malloc and need shared libraries.
config_setting(
    name = "libc_malloc",
    values = {"define": "malloc=libc"},
)

# --config=alone: each source is compiled by itself.
config_setting(
    name = "alone",
    values = {"define": "groups=no"},
)

# Set by the configurations that use Clang, which cannot read GCC's precompiled headers.
config_setting(
    name = "not_precompiled",
    values = {"define": "precompiled=no"},
)

config_setting(
    name = "optimised",
    values = {"compilation_mode": "opt"},
)

config_setting(
    name = "sanitized",
    define_values = {"optimise": "cold"},
    values = {"compilation_mode": "opt"},
)

cc_library(
    name = "shared_data",
    testonly = True,
    srcs = ["shared_data.cc"],
    hdrs = ["shared_data.h"],
    data = ["@shared//:rdb"],
    visibility = ["//visibility:public"],
    deps = ["@absl"],
)

cc_library(
    name = "peer_data",
    testonly = True,
    srcs = ["peer_data.cc"],
    hdrs = ["peer_data.h"],
    visibility = ["//visibility:public"],
    deps = ["@absl"],
)

cc_library(
    name = "corpus",
    testonly = True,
    srcs = ["corpus.cc"],
    hdrs = ["corpus.h"],
    visibility = ["//visibility:public"],
    deps = [
        "//gossip/bus",
        "@absl",
        "@gtest",
    ],
)
