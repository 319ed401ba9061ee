load("//bazel:groups.bzl", "cc_library", "compile_in_groups")

package(default_visibility = ["//admin:__subpackages__"])

cc_library(
    name = "import",
    srcs = [
        "identity.cc",
        "import.cc",
        "library_copy.cc",
        "plain_copy.cc",
        "routes.cc",
        "shard_copy.cc",
        "source.cc",
        "source_map.cc",
        "stream_copy.cc",
        "writer.cc",
    ],
    hdrs = [
        "identity.h",
        "import.h",
        "library_copy.h",
        "plain_copy.h",
        "routes.h",
        "shard_copy.h",
        "source.h",
        "source_map.h",
        "stream_copy.h",
        "writer.h",
    ],
    deps = [
        "//admin/resp:locate",
        "//admin/resp:resp_client",
        "//node/codec:dump",
        "//node/codec:rdb_format",
        "//node/codec:rdb_reader",
        "//node/codec:rdb_writer",
        "//node/resp:errors",
        "//node/resp:reply_reader",
        "//node/resp:request_text",
        "//node/types:stream",
        "//slots:hash_slot",
        "//slots:ids",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
    ],
)

compile_in_groups()
