"""A real Prometheus scrapes every node and answers queries with the right numbers."""

import json
import unittest
import urllib.parse
import urllib.request
from pathlib import Path

from harness import metrics, transcripts
from harness.ports import lease_port
from harness.process import Process, run
from harness.settings import ROOT
from harness.suite import ClusterTest, E2eTest, FreshClusterTest, slotmesh_only
from harness.terminal import Terminal
from harness.waits import wait_until

KEYS = 1000
SCRAPE_SECONDS = 60
CONFIGURATION = """
global:
  scrape_interval: 1s
scrape_configs:
  - job_name: slotmesh
    static_configs:
      - targets: [{targets}]
"""


class Prometheus:
    """Debian's prometheus with an empty database. `configuration` is its file's text."""

    def __init__(self, folder, configuration):
        self._lease = lease_port()
        self.port = self._lease.port
        words = ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data"]
        words.append(f"--web.listen-address=127.0.0.1:{self.port}")
        self._process = Process(words, folder, "prometheus.log")
        with open(f"{folder}/prometheus.yml", "w", encoding="utf-8") as file:
            file.write(configuration)

    def start(self):
        self._process.start()
        self._process.wait_ready(self._ready, 30, "prometheus is ready")

    def _ready(self):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/-/ready", timeout=5) as reply:
            return reply.status == 200

    def query(self, expression):
        """[(labels, number)] of an instant query."""
        address = f"http://127.0.0.1:{self.port}/api/v1/query?"
        address += urllib.parse.urlencode({"query": expression})
        with urllib.request.urlopen(address, timeout=10) as reply:
            rows = json.load(reply)["data"]["result"]
        return [(row["metric"], float(row["value"][1])) for row in rows]

    def number(self, expression):
        """The only number of an instant query, None if it has none."""
        rows = self.query(expression)
        return rows[0][1] if len(rows) == 1 else None

    def release(self):
        self._process.stop()
        self._lease.release()


@slotmesh_only("its own README")
class ReadmePrometheusTest(E2eTest):
    def test_the_command_scrapes_each_node_of_the_trial_cluster(self):
        terminal = self.enterContext(Terminal(self.settings, self.folder))
        terminal.ports[9099] = terminal.ports[6379]
        terminal.settle_seconds = SCRAPE_SECONDS
        terminal.up()
        (terminal.home / "admin/monitoring").mkdir(parents=True)
        for name in ("admin/monitoring/prometheus.yml", "admin/monitoring/alerts.yml"):
            (terminal.home / name).write_text(terminal.localised(Path(ROOT, name).read_text()))
        blocks = transcripts.blocks(Path(ROOT, "README.md").read_text())
        (command,) = [block.text for block in blocks if block.text.startswith("prometheus ")]
        terminal.run(f"{command.strip()} &>prometheus.log & echo $! >prometheus.pid")
        for function, value in (("count", 6), ("sum", 16384)):
            query = f"query={function}(slotmesh_cluster_slots_owned)"
            terminal.expect(f"curl -s 127.0.0.1:9099/api/v1/query -d '{query}'", f'..."{value}"...')


@slotmesh_only("metrics")
class MetricsTest(ClusterTest):
    def test_prometheus_answers_with_the_right_numbers(self):
        self.flush()
        words = ["redis-cli", "-c", "-p", self.cluster.nodes[0].port]
        run(words, stdin="".join(f"SET key:{i} {i}\n" for i in range(KEYS)))
        targets = ", ".join(f"'{node.metrics_address}'" for node in self.cluster.nodes)
        prometheus = Prometheus(self.folder, CONFIGURATION.format(targets=targets))
        self.addCleanup(prometheus.release)
        prometheus.start()
        wait_until(lambda: prometheus.number("sum(up)") == 3, SCRAPE_SECONDS, "all nodes are up")
        self.expect(prometheus, "sum(slotmesh_keys)", KEYS)
        self.expect(prometheus, "sum(slotmesh_cluster_slots_owned)", 16384)
        self.expect(prometheus, "min(slotmesh_cluster_ok)", 1)
        for node in self.cluster.nodes:
            query = f'sum(slotmesh_keys{{instance="{node.metrics_address}"}})'
            self.expect(prometheus, query, node.call("DBSIZE"))
        sets = prometheus.number('sum(slotmesh_command_duration_seconds_count{command="set"})')
        self.assertGreaterEqual(sets, KEYS)

    def expect(self, prometheus, query, number):
        def right():
            return prometheus.number(query) == number

        seen = f"{query} is {number}"
        wait_until(right, SCRAPE_SECONDS, seen)

    def test_promtool_finds_nothing_to_improve(self):
        for node in self.cluster.nodes:
            text = metrics.fetch(node.metrics_address)
            self.assertEqual(run(["promtool", "check", "metrics"], stdin=text).strip(), "")

    def test_build_info_names_the_node(self):
        for node in self.cluster.nodes:
            text = metrics.fetch(node.metrics_address)
            own_id = node.call("CLUSTER", "MYID").decode()
            self.assertEqual(metrics.total(text, "slotmesh_build_info", node=own_id), 1)

    def test_the_pages_hold_what_operators_ask_for(self):
        """A sample of each promised group; units are in the names."""
        text = metrics.fetch(self.cluster.nodes[0].metrics_address)
        names = {name for name, _, _ in metrics.samples(text)}
        for part in (
            "command", "connect", "memory", "key", "expired", "slots", "bus", "ledger", "migrat",
        ):
            self.assertTrue(any(part in name for name in names), part)
        self.assertTrue(all(name.startswith(("slotmesh_", "process_")) for name in names), names)


@slotmesh_only("metrics")
class ElectionMetricsTest(FreshClusterTest):
    def total(self, name, nodes):
        return sum(metrics.total(metrics.fetch(node.metrics_address), name) for node in nodes)

    def test_the_survivors_count_the_election_after_the_leader_dies(self):
        nodes = self.cluster.nodes
        wait_until(lambda: self.total("slotmesh_ledger_voter", nodes) == 3, 30, "all nodes vote")
        survivors = [node for node in nodes if not self.total("slotmesh_ledger_leader", [node])]
        before = self.total("slotmesh_ledger_elections_total", survivors)
        (leader,) = [node for node in nodes if node not in survivors]
        leader.kill()
        wait_until(lambda: self.total("slotmesh_ledger_elections_total", survivors) > before, 30,
                   "a survivor counts an election")


if __name__ == "__main__":
    unittest.main()
