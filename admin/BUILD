# The command line under the name that users know.
cc_binary(
    name = "slotmesh",
    visibility = ["//visibility:public"],
    deps = ["//admin/cli:main"],
)
