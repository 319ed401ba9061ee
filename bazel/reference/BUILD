# Writes docs/reference from the tables of the programs, and tests that its pages are current.

load("//bazel:python.bzl", "python_test")

SOURCES = glob(
    ["*.py"],
    exclude = ["*_test.py"],
)

TABLES = [
    "meanings.yml",
    "//:reference_pages",
    "//admin/monitoring:alerts.yml",
    "//admin/cli:print_subcommands",
    "//node/app:print_tables",
    "//node/config:directive_notes.yml",
]

sh_binary(
    name = "rewrite",
    testonly = True,
    srcs = ["reference.py"],
    data = SOURCES + TABLES,
)

python_test(
    name = "reference_test",
    size = "small",
    srcs = SOURCES,
    data = TABLES + ["//e2e:peer_directives"],
    main = "reference_test.py",
)
