load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//visibility:public"])

cc_library(
    name = "check",
    srcs = ["check.cc"],
    hdrs = ["check.h"],
)

cc_library(
    name = "ids",
    srcs = ["ids.cc"],
    hdrs = ["ids.h"],
    deps = [
        ":check",
        "@absl",
    ],
)

cc_library(
    name = "whole_slots",
    hdrs = ["whole_slots.h"],
    deps = [":ids"],
)

cc_library(
    name = "tenant_libraries",
    hdrs = ["tenant_libraries.h"],
)

cc_library(
    name = "slot_set",
    srcs = ["slot_set.cc"],
    hdrs = ["slot_set.h"],
    deps = [
        ":check",
        ":ids",
        ":whole_slots",
    ],
)

cc_library(
    name = "database_text",
    hdrs = ["database_text.h"],
    deps = [
        ":slot_set",
        ":strings",
        ":whole_slots",
    ],
)

cc_library(
    name = "slot_map",
    srcs = [
        "slot_map.cc",
        "slot_map_digest.cc",
        "slot_map_digest.h",
    ],
    hdrs = ["slot_map.h"],
    deps = [
        ":ids",
        ":slot_set",
        "@absl",
        "@xxhash",
    ],
)

cc_library(
    name = "crc16",
    srcs = ["crc16.cc"],
    hdrs = ["crc16.h"],
)

cc_library(
    name = "hash_slot",
    srcs = ["hash_slot.cc"],
    hdrs = ["hash_slot.h"],
    deps = [
        ":crc16",
        ":ids",
    ],
)

cc_library(
    name = "slot_tag",
    srcs = ["slot_tag.cc"],
    hdrs = ["slot_tag.h"],
    deps = [":ids"],
)

cc_test(
    name = "slot_tag_test",
    size = "small",
    srcs = ["slot_tag_test.cc"],
    deps = [
        ":hash_slot",
        ":slot_tag",
        "@gtest",
    ],
)

cc_library(
    name = "host_port",
    hdrs = ["host_port.h"],
    deps = [":strings"],
)

cc_library(
    name = "bitmask",
    hdrs = ["bitmask.h"],
)

cc_library(
    name = "varint",
    hdrs = ["varint.h"],
)

cc_library(
    name = "posted_tasks",
    hdrs = ["posted_tasks.h"],
)

cc_library(
    name = "strings",
    hdrs = ["strings.h"],
    deps = ["@absl"],
)

cc_library(
    name = "key_count",
    srcs = ["key_count.cc"],
    hdrs = ["key_count.h"],
    visibility = ["//visibility:private"],
)

cc_library(
    name = "key_spec",
    srcs = ["key_spec.cc"],
    hdrs = ["key_spec.h"],
    deps = [
        ":bitmask",
        ":key_count",
        ":strings",
        "@absl",
    ],
)

cc_library(
    name = "movable_keys",
    srcs = ["movable_keys.cc"],
    hdrs = ["movable_keys.h"],
    deps = [
        ":key_spec",
        ":strings",
        "@absl",
    ],
)

cc_test(
    name = "crc16_test",
    size = "small",
    srcs = ["crc16_test.cc"],
    deps = [
        ":crc16",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_test(
    name = "hash_slot_test",
    size = "small",
    srcs = ["hash_slot_test.cc"],
    deps = [
        ":crc16",
        ":hash_slot",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_binary(
    name = "crc16_bench",
    testonly = True,
    srcs = ["crc16_bench.cc"],
    deps = [
        ":crc16",
        ":hash_slot",
        "@benchmark",
    ],
)

cc_library(
    name = "sample_request",
    testonly = True,
    srcs = ["testing/sample_request.cc"],
    hdrs = ["testing/sample_request.h"],
    visibility = ["//visibility:private"],
    deps = ["@nlohmann_json"],
)

cc_test(
    name = "key_spec_commands_test",
    size = "small",
    srcs = ["key_spec_commands_test.cc"],
    data = ["//e2e:peer_commands"],
    deps = [
        ":key_spec",
        ":movable_keys",
        ":sample_request",
        "//bazel:peer_data",
        "@absl",
        "@gtest",
        "@nlohmann_json",
    ],
)

cc_library(
    name = "open_slots",
    srcs = ["open_slots.cc"],
    hdrs = ["open_slots.h"],
    deps = [
        ":check",
        ":ids",
        ":slot_set",
        "@absl",
    ],
)

cc_library(
    name = "router",
    srcs = ["router.cc"],
    hdrs = ["router.h"],
    deps = [
        ":bitmask",
        ":ids",
        ":open_slots",
        ":slot_map",
        "@absl",
    ],
)

cc_test(
    name = "router_test",
    size = "small",
    srcs = ["router_test.cc"],
    deps = [
        ":open_slots",
        ":router",
        ":slot_map",
        "@gtest",
    ],
)

cc_binary(
    name = "router_bench",
    testonly = True,
    srcs = ["router_bench.cc"],
    deps = [
        ":router",
        "@benchmark",
    ],
)

cc_library(
    name = "redirect",
    srcs = ["redirect.cc"],
    hdrs = ["redirect.h"],
    deps = [
        ":check",
        ":router",
        ":slot_map",
        ":strings",
    ],
)

cc_test(
    name = "redirect_test",
    size = "small",
    srcs = ["redirect_test.cc"],
    deps = [
        ":redirect",
        "@gtest",
    ],
)

cc_test(
    name = "posted_tasks_test",
    size = "small",
    srcs = ["posted_tasks_test.cc"],
    deps = [
        ":posted_tasks",
        "@gtest",
    ],
)

cc_test(
    name = "ids_test",
    size = "small",
    srcs = ["ids_test.cc"],
    deps = [
        ":ids",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "slot_set_test",
    size = "small",
    srcs = ["slot_set_test.cc"],
    deps = [
        ":slot_set",
        "@absl",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_test(
    name = "slot_map_test",
    size = "small",
    srcs = ["slot_map_test.cc"],
    deps = [
        ":ids",
        ":slot_map",
        ":slot_set",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "key_spec_test",
    size = "small",
    srcs = ["key_spec_test.cc"],
    deps = [
        ":key_spec",
        ":movable_keys",
        "@absl",
        "@gtest",
        "@rapidcheck",
    ],
)

cc_test(
    name = "movable_keys_test",
    size = "small",
    srcs = ["movable_keys_test.cc"],
    deps = [
        ":key_spec",
        ":movable_keys",
        "@absl",
        "@gtest",
        "@rapidcheck",
    ],
)

compile_in_groups()
