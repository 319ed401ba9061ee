"""The rules, the dashboard and their pages agree with the nodes and the tests."""

import json
import os
import re
import unittest
from pathlib import Path

from harness.recording import JOB, MONITORING, RULES, alert_names, await_value
from harness.settings import ROOT
from harness.suite import slotmesh_only
from harness.synced_shard import form_shard
from harness.tls import Certificates
from harness.waits import wait_until
from tests import test_alerts, test_alerts_cluster, test_cluster_disks
from tests.test_alerts import AlertTest, await_no_lag, write
from tests.test_metrics import Prometheus


@slotmesh_only("metrics")
class MonitoringFilesTest(AlertTest):
    def read_file(self, name):
        with open(os.path.join(MONITORING, name), encoding="utf-8") as file:
            return file.read()

    def test_every_alert_has_a_test(self):
        modules = (test_alerts, test_alerts_cluster, test_cluster_disks)
        classes = [one for module in modules for one in vars(module).values()]
        tested = {alert for cls in classes if isinstance(cls, type)
                  for test in vars(cls).values() for alert in getattr(test, "alerts", ())}
        self.assertEqual(tested, set(alert_names()))

    def test_every_alert_has_a_row_in_the_page(self):
        page = Path(ROOT, "docs/reference/metrics.md").read_text("utf-8")
        rows = re.findall(r"^\| `(Slotmesh\w+)`", page, re.MULTILINE)
        self.assertCountEqual(rows, alert_names())

    def test_a_real_prometheus_set_up_as_the_page_says_notices_a_dead_server(self):
        page = Path(ROOT, "docs/operating/monitoring.md").read_text("utf-8")
        node = self.server({"http-auth": "yes"})
        node.call("ACL", "SETUSER", *re.search(r"^user (.*)$", page, re.MULTILINE)[1].split())
        (text,) = re.findall(r"```yaml\n(.*?)```", page, re.DOTALL)
        text, replaced = re.subn(r"targets: \[.*\]", f'targets: ["{node.metrics_address}"]', text)
        self.assertEqual(replaced, 1)
        # The rules must bring their own interval.
        text = "global: {evaluation_interval: 1d}\n" + text.replace("15s", "1s")
        rules = Path(RULES).read_text("utf-8").replace("interval: 15s", "interval: 1s")
        Path(self.folder, "alerts.yml").write_text(rules, "utf-8")
        prometheus = Prometheus(self.folder, text)
        self.addCleanup(prometheus.release)
        prometheus.start()
        wait_until(lambda: prometheus.query("job_instance:slotmesh_build_info:seen"), 60,
                   "Prometheus knows the node")
        self.assertEqual(prometheus.query("ALERTS"), [])

        def active():  # Pending or firing.
            return {labels["alertname"] for labels, _ in prometheus.query("ALERTS")}

        node.kill()
        wait_until(lambda: active() == {"SlotmeshNodeDown", "SlotmeshAllNodesDown"}, 30,
                   "both alerts are active")

    def test_every_query_of_the_dashboard_has_a_result(self):
        options = {"appendonly": "yes", "maxmemory": "1gb"}
        cluster = self.members(2, options, timeout=10_000)
        form_shard(cluster, 2)
        primary = cluster.nodes[0]
        await_no_lag(primary)
        files = Certificates(self.path("certificates")).options()
        with_tls = self.server({**files, "tls-replication": "yes"})
        recording = self.record(*cluster.nodes, with_tls)
        write(primary, ["key"])
        primary.call("CLUSTER", "DELSLOTS", 7)
        await_value(primary, "slotmesh_cluster_findings", 1, state="slots-unassigned")
        recording.passes(1)
        for panel in json.loads(self.read_file("dashboard.json"))["panels"]:
            for target in panel["targets"]:
                recording.has_result(target["expr"].replace("$job", JOB))
        recording.verify()


if __name__ == "__main__":
    unittest.main()
