"""The length of the manual, without the generated pages of reference."""

from collections.abc import Iterator, Sequence

from sources import Finding, Source

RULE = "manual"
WORDS_MAX = 36_000


def _is_written_page(source: Source) -> bool:
    # reference_test keeps written pages out of docs/reference.
    in_manual = source.path.startswith("docs/") and source.suffix == ".md"
    return in_manual and source.folder != "docs/reference"


def check_all(sources: Sequence[Source]) -> Iterator[Finding]:
    """Counts as `wc -w` does, so code blocks and the bars of tables are words too."""
    words = sum(len(source.text.split()) for source in sources if _is_written_page(source))
    if words > WORDS_MAX:
        text = (f"the written pages have {words} words; at most {WORDS_MAX}. "
                "Delete repetitions, or move rare cases to bazel/reference/notes")
        yield Finding("docs", 0, RULE, text)
