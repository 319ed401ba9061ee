"""Runs the parts that match --filter, with --keys documents."""

import argparse
import re

from benchmark.search import counts, reports, text, vectors, writes
from harness.settings import Settings

_PARTS = {"text": text.run, "vectors": vectors.run, "counts": counts.run, "writes": writes.run,
          "reports": reports.run}


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    parts = [part for name, part in _PARTS.items() if re.search(options.filter, name)]
    if not parts:
        raise SystemExit(f"--filter matches none of: {', '.join(_PARTS)}")
    for part in parts:
        print(part(options, settings, folder), flush=True)
    return ""
