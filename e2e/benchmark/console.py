"""The console's first paint with 200 simulated nodes, and what each open view costs a node."""

import argparse
import contextlib
import json
import operator
import statistics
import time
from typing import Any

from benchmark.contenders import cpu_seconds, formed
from harness.browser import Browser
from harness.cluster import Cluster
from harness.on_call import page
from harness.settings import Settings
from harness.skewed import send_all
from harness.slots import SLOT_COUNT

_SHARDS = 100
_VIEW_SECONDS = 24
# The time from the start of the navigation until the frame after the one that has the last shard.
_PAINTED = f"""new Promise(function look(resolve) {{
    const complete = document.querySelectorAll(".shard").length === {_SHARDS};
    requestAnimationFrame(() => complete ? setTimeout(() => resolve(performance.now()))
                                         : look(resolve));
}})"""


def _enlarged(cluster: dict[str, Any]) -> dict[str, Any]:
    """The answer to api/cluster, with copies of its first shard."""
    model = cluster["shards"][0]
    shards = [{**model, "id": f"{i:040}",
               "ranges": [[SLOT_COUNT * i // _SHARDS, SLOT_COUNT * (i + 1) // _SHARDS - 1]],
               "members": [{**member, "id": f"{i:020}{j:020}", "address": f"10.0.{j}.{i}:6379"}
                           for j, member in enumerate(model["members"])]} for i in range(_SHARDS)]
    return {**cluster, "shards": shards}


def _core_percents(cluster: Cluster) -> list[float]:
    before = [cpu_seconds(node) for node in cluster.nodes]
    time.sleep(_VIEW_SECONDS)
    return [100 * (cpu_seconds(node) - old) / _VIEW_SECONDS
            for node, old in zip(cluster.nodes, before, strict=True)]


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    with formed(settings, folder, 3, 1) as cluster, contextlib.closing(Browser()) as browser:
        node = cluster.nodes[0]
        send_all(cluster, (("SET", f"key:{i}", "x" * 100) for i in range(options.keys)))
        node.call("ACL", "SETUSER", "bench", "on", ">bench", "~*", "+@all")
        answers = {"api/cluster": _enlarged(json.loads(page(node, "/api/cluster")[1]))}
        paints = []
        for _ in range(max(options.rounds, 5)):
            browser.open(f"http://{node.metrics_address}/", answers=answers)
            paints.append(browser.evaluate(_PAINTED))
        lines = [f"first paint of {2 * _SHARDS} nodes: median {statistics.median(paints):.0f} ms, "
                 f"at most {max(paints):.0f} ms"]
        browser.open(f"http://{node.metrics_address}/#keys")
        browser.log_in("bench", "bench")
        browser.await_text("Big keys")
        used = {}
        for view in ("keys", "slots", "charts", "events", "slowlog", "clients", "overview"):
            browser.do("click", f"nav a[href='#{view}']")
            used[view] = _core_percents(cluster)
        browser.open("about:blank")
        idle = _core_percents(cluster)
        for view, percents in used.items():
            own, *others = map(operator.sub, percents, idle)
            lines.append(f"{view}: {own:.2f}% of a core on the node that serves it, "
                         f"at most {max(others):.2f}% on another")
    return "\n".join(lines)
