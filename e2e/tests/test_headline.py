"""`e2e/bench --compare` runs, and its chart shows its figures."""

import os
import unittest
from pathlib import Path
from xml.etree import ElementTree

from benchmark import chart
from benchmark.headline import core_pairs
from harness.process import run
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only


def texts(svg):
    return [one.text for one in ElementTree.fromstring(svg).findall("{*}text")]


@slotmesh_only("it starts the peers itself")
class HeadlineTest(E2eTest):
    def test_the_table_and_the_chart_have_the_same_rows(self):
        cores = ",".join(map(str, sorted(os.sched_getaffinity(0))[:4]))
        run(["taskset", "-c", cores, os.path.join(ROOT, "e2e", "bench"), "--compare", "--no-peer",
             "--rounds", 1, "--seconds", 0.01, "--size", 0.001, "--output", self.folder,
             "--node-binary", self.settings.node_binary, "--cli-binary", self.settings.cli_binary],
            timeout=600)
        table = Path(self.folder, "comparison.txt").read_text(encoding="utf-8")
        rows = [line.partition(") ")[0] + ")" for line in table.splitlines() if line.endswith("-")]
        drawn = texts(Path(self.folder, "comparison.svg").read_bytes())
        self.assertEqual(len(rows), 15)
        self.assertEqual([text for text in drawn if text in rows], rows)

    def test_bars_begin_at_zero_and_text_stays_text(self):
        svg = chart.svg("a < b", {"x & y": {"slotmesh": 1.0, "peer": 4.0}}, ["</svg>"])
        ours, theirs = ElementTree.fromstring(svg).findall("{*}rect[@x]")
        self.assertEqual(4 * float(ours.get("width")), float(theirs.get("width")))
        self.assertEqual(texts(svg),
                         ["a < b", "x & y", "slotmesh", "1.00", "peer", "4.00", "</svg>"])

    def test_each_pair_of_cores_gets_a_server(self):
        self.assertEqual(core_pairs([3]), [(3, 3)])
        self.assertEqual(core_pairs([0, 1, 4, 5, 9]), [(0, 1), (4, 5)])


if __name__ == "__main__":
    unittest.main()
