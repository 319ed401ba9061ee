# The console's files, and the JSON that they read.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = [
    "//admin:__subpackages__",
    "//node/app:__pkg__",
])

genrule(
    name = "embed",
    srcs = [
        "web/api.js",
        "web/charts.js",
        "web/console.css",
        "web/dom.js",
        "web/format.js",
        "web/heat_map.js",
        "web/icon.svg",
        "web/index.html",
        "web/lists.js",
        "web/login.js",
        "web/main.js",
        "web/overview.js",
        "web/slots.js",
        "web/widgets.js",
        "@chart_js",
    ],
    outs = ["embedded_files.cc"],
    cmd = "$(location embed_files) $(SRCS) >$@",
    tools = ["embed_files"],
)

cc_library(
    name = "files",
    srcs = ["embedded_files.cc"],
    hdrs = ["files.h"],
    part = "files",
)

cc_library(
    name = "answers_json",
    srcs = ["answers_json.cc"],
    hdrs = ["answers_json.h"],
    deps = [
        ":load_json",
        "//admin/load:events",
        "//admin/load:reports",
        "//admin/load:totals",
    ],
)

cc_library(
    name = "cluster_json",
    srcs = ["cluster_json.cc"],
    hdrs = ["cluster_json.h"],
    deps = [
        "//admin/diagnosis:check",
        "//admin/view:cluster_view",
        "//admin/view:info_fields",
        "//admin/view:json_output",
        "//admin/view:ownership_text",
        "//admin/view:plain_text",
        "//slots:database_text",
    ],
)

cc_library(
    name = "load_json",
    srcs = ["load_json.cc"],
    hdrs = ["load_json.h"],
    deps = [
        "//admin/load:events",
        "//admin/load:reports",
        "//admin/view:json_output",
        "//admin/view:plain_text",
    ],
)

compile_in_groups()
