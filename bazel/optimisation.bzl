"""The levels of optimisation. Optimising is half of a build's time, so only hot code gets all."""

def _level(suffix, copts, sanitized = ["-Og"], group_size = 40):
    """A level.

    Args:
      suffix: ends the name of each library that is compiled at this level.
      copts: the options of an ordinary build.
      sanitized: the options of a build with sanitizers.
      group_size: the most sources that are compiled as one file. Larger groups save little more
        time in the first build, and make the edit of one source cost more.
    """
    return struct(
        suffix = suffix,
        group_size = group_size,
        copts = select({
            "//bazel:optimised": copts,
            "//bazel:sanitized": sanitized,
            "//conditions:default": [],
        }),
    )

# Code that most requests pass. It inlines more, and a group's size does not limit that.
HOTTEST = _level(
    ".hottest",
    [
        "--param=max-inline-insns-auto=60",
        "--param=max-inline-insns-single=200",
        "--param=inline-unit-growth=200",
    ],
    sanitized = ["-O1"],  # xxHash's inline functions do not compile with -Og.
)

# Code that runs for each request of some kind or for each key, and the protocols that the
# simulations run for millions of steps. A source takes about a second, so the groups are small.
HOT = _level(".hot", [], group_size = 16)

# Code that runs for each tick or administrative request, and tests that compute much.
COLD = _level(".cold", ["-O1"])

# Code that runs once in a process, and most tests.
ONCE = _level(".once", ["-O0"], sanitized = ["-O0"])

LEVELS = [HOTTEST, HOT, COLD, ONCE]

def rank_of(label):
    """A key that sorts the libraries of a program: hot ones, then COLD ones, then ONCE."""
    return [label.name.endswith(level.suffix) for level in (ONCE, COLD)]
