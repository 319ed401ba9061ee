"""The levels of optimisation. Optimising is half of a build's time, so only hot code gets all."""

_COLD = ["-O1", "-mllvm=-inline-threshold=25", "-mllvm=-inlinehint-threshold=50"]

def _level(suffix, copts, sanitized = _COLD, group_size = 40):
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

# Code that most requests pass. Clang takes the end of a long row of checks for cold, and would
# inline nothing there. Most loops here are over the few words of a request.
HOTTEST = _level(".hottest", [
    "-fno-unroll-loops",
    "-mllvm=-inline-threshold=600",
    "-mllvm=-inline-cold-callsite-threshold=150",
])

# Code that runs for each request of some kind or for each key, and the protocols that the
# simulations run for millions of steps. A source takes about a second, so the groups are small.
HOT = _level(".hot", [], group_size = 16)

# Code that runs for each tick or administrative request, and tests that compute much. Only small
# functions are inlined, because -O1 alone saves little time.
COLD = _level(".cold", _COLD)

# Code that runs once in a process, and most tests.
ONCE = _level(".once", ["-O0"], sanitized = ["-O0"])

LEVELS = [HOTTEST, HOT, COLD, ONCE]

def rank_of(label):
    """A key that sorts the libraries of a program: hot ones, then COLD ones, then ONCE."""
    return [label.name.endswith(level.suffix) for level in (ONCE, COLD)]
