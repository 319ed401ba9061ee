"""Tests in Python, run by the system's interpreter (Debian's python3 packages are for that one)."""

_COMMON = "//bazel/common"

def python_test(name, main, srcs = [], data = [], args = ["--verbose"], tags = [], **kwargs):
    """A test that runs `main`, an executable file that starts with #!/usr/bin/python3.

    Args:
      name: the test.
      main: the script; its folder is on the module path.
      srcs: modules that it imports. With //bazel/common, that folder is on the module path too.
      data: other files that it reads.
      args: its arguments. With the default, unittest prints the reason of each skip.
      tags: further tags. bazel/arm64 skips the tag "python", which each such test has.
      **kwargs: size and the like.
    """
    native.sh_test(
        name = name,
        srcs = [main],
        args = args,
        data = [src for src in srcs if src != main] + data,
        env = {"PYTHONPATH": "bazel/common"} if _COMMON in srcs else {},
        tags = tags + ["python"],
        **kwargs
    )
