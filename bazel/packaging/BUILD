# The sources of ./package. Bazel builds nothing here, and e2e/tests/test_archive.py tests them.

filegroup(
    name = "all_files",
    srcs = glob(["**"]),
)
