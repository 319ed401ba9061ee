"""The files in admin/kubernetes agree with the chart, the alerts and the tests."""

import os
from pathlib import Path

import yaml
from harness.process import run
from harness.recording import RULES
from harness.suite import E2eTest, slotmesh_only
from kube import page, programs


@slotmesh_only("slotmesh's manifests")
class KubernetesFilesTest(E2eTest):
    def with_helm(self, *words):
        path = f"{programs.folder(programs.HELM)}:{os.defpath}"
        return run(["env", "-i", f"PATH={path}", f"HOME={self.folder}", *words])

    def objects(self, values):
        file = Path(self.path("values.yaml"))
        file.write_text(yaml.safe_dump(values))
        text = self.with_helm("sh", "-c", 'helm template one "$0" --values "$1" 2>/dev/null',
                              page.FOLDER / "chart", file)
        return list(yaml.safe_load_all(text))

    def rendered(self, values):
        """The chart's objects for `values`, by kind."""
        return {item["kind"]: item for item in self.objects(values)}

    def test_the_plain_manifests_are_the_rendering_of_the_chart(self):
        self.with_helm(page.FOLDER / "render", self.folder)
        for name in ("slotmesh.yaml", "monitoring.yaml"):
            self.assertEqual((page.FOLDER / name).read_text(), Path(self.path(name)).read_text(),
                             "run admin/kubernetes/render")

    def test_the_rules_are_those_of_the_monitoring_folder(self):
        _, rules = yaml.safe_load_all((page.FOLDER / "monitoring.yaml").read_text())
        self.assertEqual(rules["spec"], yaml.safe_load(Path(RULES).read_text()))

    def test_values_become_directives(self):
        config = {"maxmemory": 8_000_000_000, "appendonly": False, "write-safety": None,
                  "save": "", "user": ["one on", "two off"]}
        lines = self.rendered({"config": config})["ConfigMap"]["data"]["slotmesh.conf"].splitlines()
        self.assertEqual([line for line in lines if line.split()[0] in config], [
            "appendonly no", "maxmemory 8000000000", 'save ""', "user one on", "user two off"])

    def test_directives_change_the_pods_and_the_size_does_not(self):
        usual, larger, other = (self.rendered(values)["StatefulSet"]["spec"] for values in (
            {}, {"primaries": 5}, {"config": {"maxmemory": "2gb"}}))
        self.assertEqual((larger["replicas"], larger["template"]), (10, usual["template"]))
        self.assertNotEqual(other["template"], usual["template"])

    def test_without_zones_the_chart_needs_no_rights_outside_its_namespace(self):
        objects = self.rendered({"zoneFromNode": False})
        self.assertNotIn("ClusterRole", objects)
        self.assertNotIn("zone.conf", str(objects))

    def test_the_single_service_leads_to_the_port_on_which_the_nodes_listen(self):
        values = {"singlePort": {"serviceType": "LoadBalancer"}}
        (service,) = (item["spec"] for item in self.objects(values)
                      if item["metadata"]["name"] == "one-single")
        self.assertEqual(service["type"], "LoadBalancer")
        objects = self.rendered(values)
        (container,) = objects["StatefulSet"]["spec"]["template"]["spec"]["containers"]
        ports = {port["name"]: port["containerPort"] for port in container["ports"]}
        self.assertIn(f"single-port {ports[service['ports'][0]['targetPort']]}\n",
                      objects["ConfigMap"]["data"]["slotmesh.conf"])
        self.assertNotIn("single", str(self.objects({"singlePort": {"enabled": False}})))

    def test_placement_values_reach_the_pods(self):
        values = {"imagePullSecrets": [{"name": "pull"}], "nodeSelector": {"pool": "memory"},
                  "tolerations": [{"operator": "Exists"}], "priorityClassName": "high"}
        pod = self.rendered(values)["StatefulSet"]["spec"]["template"]["spec"]
        self.assertEqual({name: pod[name] for name in values}, values)

    def test_extra_containers_and_volumes_follow_those_of_the_chart(self) -> None:
        copier = {"name": "modules", "image": "bundle", "command": ["cp", "a.so", "/modules"]}
        volume = {"name": "modules", "emptyDir": {}}
        mount = {"name": "modules", "mountPath": "/modules"}
        for zones, before in ((True, ["zone"]), (False, [])):
            values = {"extraInitContainers": [copier], "extraVolumes": [volume],
                      "extraVolumeMounts": [mount], "zoneFromNode": zones}
            pod = self.rendered(values)["StatefulSet"]["spec"]["template"]["spec"]
            *own, last = pod["initContainers"]
            self.assertEqual(([container["name"] for container in own], last), (before, copier))
            self.assertEqual(pod["volumes"][1:], [volume])
            self.assertEqual(pod["containers"][0]["volumeMounts"][2:], [mount])
