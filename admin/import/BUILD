load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "import",
    srcs = [
        "identity.cc",
        "import.cc",
        "routes.cc",
        "shard_copy.cc",
        "source.cc",
        "source_map.cc",
        "writer.cc",
    ],
    hdrs = [
        "identity.h",
        "import.h",
        "routes.h",
        "shard_copy.h",
        "source.h",
        "source_map.h",
        "writer.h",
    ],
    deps = [
        "//admin/cli:resp_client",
        "//admin/cli:session",
        "//node/resp:request_text",
        "//slots:hash_slot",
        "//slots:ids",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
