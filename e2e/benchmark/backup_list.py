"""The time of `backup list` for a week of ten shards, in a folder and behind a distant S3 server.

A real cluster records for a moment. Empty files then continue its logs, because a listing reads
only their names.
"""

import argparse
import http.server
import json
import os
import statistics
import subprocess
import threading
import time
import urllib.parse
from pathlib import Path

from benchmark.contenders import formed
from harness.backups import seconds_of
from harness.settings import Settings

_SHARDS = 10
_WEEK_MS = 7 * 86_400_000
_SEGMENT_MS = 10_000
_PAGE_NAMES = 1000
_REPLY_SECONDS = 0.03


def _continue_for_a_week(log: Path) -> None:
    *run_id, _, end, _, last_ms, _ = max([*map(int, name.split("-"))] for name in os.listdir(log))
    for step, ms in enumerate(range(last_ms, last_ms + _WEEK_MS, _SEGMENT_MS)):
        numbers = (*run_id, end + step, end + step + 1, ms + 1, ms + _SEGMENT_MS, 0)
        (log / "-".join(map(str, numbers))).touch()


def _pages(prefix: str, names: list[str]) -> list[bytes]:
    """The listing of one folder, with the fields that AWS sends."""
    entries = [f"<Contents><Key>{prefix}{name}</Key><LastModified>2027-01-31T14:05:00.000Z"
               f"</LastModified><ETag>&quot;{0:032}&quot;</ETag><Size>1000</Size>"
               "<StorageClass>STANDARD</StorageClass></Contents>" for name in sorted(names)]
    pages: list[bytes] = []
    for first in range(0, max(len(entries), 1), _PAGE_NAMES):
        more = first + _PAGE_NAMES < len(entries)
        token = f"<NextContinuationToken>{len(pages) + 1}</NextContinuationToken>" if more else ""
        pages.append(f"<ListBucketResult><IsTruncated>{json.dumps(more)}</IsTruncated>{token}"
                     f"{''.join(entries[first:first + _PAGE_NAMES])}</ListBucketResult>".encode())
    return pages


def _serve(root: Path) -> http.server.HTTPServer:
    """Prepares all listings, so that the server's own work does not count."""
    listings = {}
    for parent, folders, files in os.walk(root):
        prefix = f"{Path(parent).relative_to(root)}/"
        listings[prefix] = _pages(prefix, folders + files)

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_GET(self) -> None:
            url = urllib.parse.urlsplit(self.path)
            if query := dict(urllib.parse.parse_qsl(url.query)):
                pages = listings.get(query["prefix"]) or _pages("", [])
                body = pages[int(query.get("continuation-token", 0))]
            else:
                body = (root / url.path.removeprefix("/bucket/")).read_bytes()
            time.sleep(_REPLY_SECONDS)
            self.send_response_only(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    class Server(http.server.ThreadingHTTPServer):
        request_queue_size = 2 * _SHARDS

    server = Server(("127.0.0.1", 0), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def _seconds_of_list(settings: Settings, words: list[str]) -> float:
    keys = {"AWS_ACCESS_KEY_ID": "unchecked", "AWS_SECRET_ACCESS_KEY": "unchecked"}
    begin = time.monotonic()
    output = subprocess.check_output([settings.cli_binary, "backup", "list", "-o", "json", *words],
                                     env={**os.environ, **keys})
    seconds = time.monotonic() - begin
    row, = json.loads(output)["backups"]
    if (seconds_of(row["to"]) - seconds_of(row["from"])) * 1000 < _WEEK_MS:
        raise AssertionError(f"the listing lacks a part of the week: {row}")
    return seconds


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    root = Path(folder, "backups")
    with formed(settings, folder, _SHARDS, 0) as cluster:
        for words in (["start", "--to", str(root)], ["stop"]):
            subprocess.run([settings.cli_binary, "--node", cluster.nodes[0].address, "backup",
                            *words], stdout=subprocess.DEVNULL, check=True)
    for log in root.glob("shards/*/log"):
        _continue_for_a_week(log)
    lines = []
    with _serve(root) as server:
        remote = ["s3://bucket", "--s3-endpoint", f"http://127.0.0.1:{server.server_port}"]
        for name, words in (("a folder", [str(root)]), ("S3, 30 ms for each reply", remote)):
            times = [_seconds_of_list(settings, words) for _ in range(options.rounds)]
            lines.append(f"{name}: median {statistics.median(times):.2f} s, "
                         f"from {min(times):.2f} to {max(times):.2f}")
        server.shutdown()
    return "\n".join(lines)
