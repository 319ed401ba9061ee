"""Which C++ sources one compilation may include together.

bazel/lint checks each group in one run. bazel/tidy keeps the local names in a group distinct.
"""

import os
import re

_ENTRY_POINT = re.compile(r"^int main\(|\bLLVMFuzzerTestOneInput\(|^BENCHMARK", re.MULTILINE)


def group_of(path: str, text: str) -> str:
    """A name that the sources of a group share.

    A folder has one group of tests and one of other sources. A source with an entry point stays
    alone.
    """
    if _ENTRY_POINT.search(text):
        return path
    return os.path.dirname(path) + ("/*_test.cc" if path.endswith("_test.cc") else "/*.cc")
