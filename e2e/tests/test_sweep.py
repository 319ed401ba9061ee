"""The workloads of `e2e/bench --sweep` cover the server's commands, and do what their names say."""

import collections
import dataclasses
import unittest

from benchmark import instructions
from benchmark.contenders import OURS, formed
from benchmark.documents import RECORD_BYTES, record
from benchmark.sweep.run import Result, measure, text
from benchmark.sweep.subject import InvalidWorkload, Subject
from benchmark.sweep.tables import WORKLOADS, hashes, lists, sets, strings
from benchmark.sweep.unmeasured import UNMEASURED
from benchmark.sweep.workload import Workload
from harness.suite import E2eTest, slotmesh_only


@slotmesh_only("the workloads follow slotmesh's table of commands")
class SweepTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cluster = cls.enterClassContext(formed(cls.settings, cls.folder, 1))
        cls.subject = Subject(OURS, cluster.nodes[0])

    def run_once(self, workload):
        with self.subject.prepared(workload, clients=1) as load:
            load.run(seconds=0)

    def test_each_command_has_either_a_workload_or_a_reason(self):
        table = self.subject.table
        measured = set().union(*(workload.command_names(table) for workload in WORKLOADS))
        containers = {name.partition("|")[0] for name in table if "|" in name}
        self.assertEqual(table - containers - measured - UNMEASURED, set(),
                         "add a workload to e2e/benchmark/sweep/tables")
        self.assertEqual(measured & UNMEASURED, set())
        self.assertEqual((measured | UNMEASURED) - table, set())

    def test_each_workload_is_valid(self):
        for workload in WORKLOADS:
            with self.subTest(workload.name):
                self.run_once(workload)

    def test_names_are_distinct(self):
        counts = collections.Counter(workload.name for workload in WORKLOADS)
        self.assertEqual([name for name, count in counts.items() if count > 1], [])

    def test_json_records_have_the_stated_size(self):
        self.assertEqual({len(record(number)) for number in range(0, 900_000, 997)}, {RECORD_BYTES})

    def test_invalid_workloads_are_refused(self):
        mislabelled = dataclasses.replace(hashes.SMALL, encoding="hashtable")
        for data, cycle, complaint in (
            (lists.SMALL, "GET <key>", "error reply: WRONGTYPE"),
            (lists.SMALL, "MULTI; GET <key>; EXEC", "error replies: .*WRONGTYPE"),
            (mislabelled, "HLEN <key>", "the encoding is b'listpack'"),
            (sets.NUMBERS, "SADD <key> word", "the encoding is b'hashtable'"),
            (lists.SMALL, "LPOP <key>", "the sizes of its keys change"),
            (hashes.SMALL, "HGET <key> misspelt", "finds nothing"),
        ):
            with self.subTest(cycle), self.assertRaisesRegex(InvalidWorkload, complaint):
                self.run_once(Workload(data, cycle))

    def test_the_load_generator_counts_what_the_server_ran(self):
        # A pipeline of these requests, and its replies, are larger than a socket's buffer.
        large = dataclasses.replace(strings.LARGE, keys=1, value="v" * 300_000)
        with self.subject.prepared(Workload(large, "GETSET <key> <value>"), clients=2) as load:
            self.subject.node.call("CONFIG", "RESETSTAT")
            pipelines = load.run(seconds=0.1)
            stats = self.subject.node.info("commandstats")["cmdstat_getset"]
        self.assertEqual(stats.partition(",")[0], f"calls={32 * pipelines}")

    def test_a_measurement_has_a_figure_for_each_round(self):
        result = measure(WORKLOADS[0], [self.subject], rounds=2, seconds=0)
        self.assertEqual([len(figures) for figures in result.cpu_us.values()], [2])


class SweepReportTest(unittest.TestCase):
    def test_it_compares_with_the_better_peer_and_begins_with_the_worst(self):
        results = [
            Result("ahead", {OURS: [1.0], "a": [8.0], "b": [10.0]}),
            Result("alone", {OURS: [3.0]}),
            Result("behind", {OURS: [4.0], "b": [2.0]}),
        ]
        lines = text(results, [OURS, "a", "b"]).splitlines()
        self.assertEqual([line.split() for line in lines[2:-1]], [
            ["2.00", "4.00", "-", "2.00", "behind"],
            ["0.12", "1.00", "8.00", "10.00", "ahead"],
            ["-", "3.00", "-", "-", "alone"],
        ])
        self.assertEqual(lines[-1], "1 of 2 workloads are above 0.9; the geometric mean is 0.50")


class InstructionsTest(unittest.TestCase):
    def test_its_workloads_are_those_of_the_sweep(self):
        self.assertEqual(set(instructions.NAMES) - {one.name for one in WORKLOADS}, set())

    def test_it_fails_for_one_dearer_workload_or_without_any_comparison(self):
        ours = {"old": 100.0, "new": 900.0}
        baselines = ({"old": 96}, {"old": 95}, {})
        self.assertEqual([instructions.judge(ours, one)[1] for one in baselines], [0, 1, 1])


if __name__ == "__main__":
    unittest.main()
