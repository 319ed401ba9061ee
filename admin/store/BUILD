# The places that hold backups: a folder, or a bucket of S3.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//node:__subpackages__",
])

cc_library(
    name = "crypto",
    srcs = ["crypto.cc"],
    hdrs = ["crypto.h"],
    deps = [
        "//slots:check",
        "@openssl",
    ],
)

cc_library(
    name = "folder_store",
    srcs = ["folder_store.cc"],
    hdrs = ["folder_store.h"],
    deps = [
        ":crypto",
        ":object_store",
        "//node/persist:output_file",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "object_store",
    hdrs = ["object_store.h"],
    deps = ["@absl"],
)

cc_library(
    name = "open_store",
    srcs = ["open_store.cc"],
    hdrs = ["open_store.h"],
    deps = [
        ":folder_store",
        ":object_store",
        ":s3_store",
        "@absl",
    ],
)

cc_library(
    name = "s3_credentials",
    srcs = ["s3_credentials.cc"],
    hdrs = ["s3_credentials.h"],
    deps = [
        ":object_store",
        "//admin/view:text_file",
        "//node/resp:text_lines",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "s3_replies",
    srcs = ["s3_replies.cc"],
    hdrs = ["s3_replies.h"],
    deps = ["@boost"],
)

cc_library(
    name = "s3_store",
    srcs = ["s3_store.cc"],
    hdrs = ["s3_store.h"],
    deps = [
        ":object_store",
        ":s3_credentials",
        ":s3_replies",
        ":sigv4",
        "//admin/http:http_client",
        "//admin/view:member_name",
        "//admin/view:plain_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "sigv4",
    srcs = ["sigv4.cc"],
    hdrs = ["sigv4.h"],
    deps = [
        ":crypto",
        ":s3_credentials",
        "//admin/http:http_client",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "s3_credentials_test",
    size = "small",
    srcs = ["s3_credentials_test.cc"],
    deps = [
        ":s3_credentials",
        "@gtest",
    ],
)

cc_test(
    name = "s3_replies_test",
    size = "small",
    srcs = ["s3_replies_test.cc"],
    deps = [
        ":s3_replies",
        "@gtest",
    ],
)

cc_test(
    name = "sigv4_test",
    size = "small",
    srcs = ["sigv4_test.cc"],
    deps = [
        ":sigv4",
        "@gtest",
    ],
)

compile_in_groups()
