# The console's files, and the JSON that they read.
load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "COLD")

genrule(
    name = "embed",
    srcs = [
        "web/api.js",
        "web/backups.js",
        "web/charts.js",
        "web/cluster.js",
        "web/console.css",
        "web/dom.js",
        "web/events.js",
        "web/findings.js",
        "web/format.js",
        "web/history.js",
        "web/icon.svg",
        "web/index.html",
        "web/lists.js",
        "web/login.js",
        "web/main.js",
        "web/node_details.js",
        "web/nodes.js",
        "web/overview.js",
        "web/plot.js",
        "web/shard_card.js",
        "web/slots.js",
        "web/table.js",
        "web/widgets.js",
        "@chart_js",
    ],
    outs = ["embedded_files.cc"],
    cmd = "$(location embed_files) $(SRCS) >$@",
    tools = ["embed_files"],
)

cc_folder(
    name = "console",
    generated = ["embedded_files.cc"],
    optimise = COLD,
    deps = [
        "//admin/diagnosis",
        "//admin/load",
        "//admin/view",
        "//slots",
    ],
)
