# A blocking client of a node's client port.
load("//bazel:folder.bzl", "cc_folder")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "resp",
    optimise = COLD,
    deps = [
        "//admin/repository",
        "//admin/view",
        "//node/resp",
        "//node/tls",
        "//slots",
        "@absl",
    ],
)
