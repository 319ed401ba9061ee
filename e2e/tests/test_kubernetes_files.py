"""The files in admin/kubernetes agree with the chart, the alerts and the tests."""

import os
import re
from pathlib import Path

import yaml
from harness import EMPTY_ENV
from harness.process import run
from harness.recording import RULES
from harness.suite import E2eTest, slotmesh_only
from kube import page, programs

# Each value of the chart at commit 7446290f, with a setting that is not its default.
RELEASED_VALUES = {
    "config": {"maxmemory": "2gb"},
    "image": {"pullPolicy": "Always", "repository": "example/slotmesh", "tag": 7},
    "imagePullSecrets": [{"name": "pull"}],
    "monitoring": {"enabled": True, "labels": {"release": "prometheus"}},
    "nodeSelector": {"pool": "memory"},
    "podAnnotations": {"team": "shop"},
    "primaries": "4",
    "priorityClassName": "high",
    "replicasPerPrimary": 0,
    "resources": {"requests": {"cpu": 2}, "limits": None},
    "secretName": "keys",
    "singlePort": {"enabled": True, "serviceType": "NodePort"},
    "storage": {"className": "fast", "size": "8Gi"},
    "strictPlacement": True,
    "terminationGracePeriodSeconds": 60,
    "tolerations": [{"operator": "Exists"}],
    "zoneFromNode": False,
}


@slotmesh_only("slotmesh's manifests")
class KubernetesFilesTest(E2eTest):
    def with_helm(self, *words, check=True):
        path = f"{programs.folder(programs.HELM)}:{os.defpath}"
        return run([*EMPTY_ENV, f"PATH={path}", f"HOME={self.folder}", *words], check=check)

    def objects(self, values):
        file = Path(self.path("values.yaml"))
        file.write_text(yaml.safe_dump(values))
        text = self.with_helm("sh", "-c", 'helm template one "$0" --values "$1" 2>/dev/null',
                              page.FOLDER / "chart", file)
        return list(yaml.safe_load_all(text))

    def rendered(self, values):
        """The chart's objects for `values`, by kind."""
        return {item["kind"]: item for item in self.objects(values)}

    def pod(self, values):
        return self.rendered(values)["StatefulSet"]["spec"]["template"]["spec"]

    def directives(self, values):
        return self.rendered(values)["ConfigMap"]["data"]["slotmesh.conf"].splitlines()

    def output(self, name, *options):
        """What Helm prints for a release, or its complaint."""
        return self.with_helm("helm", "template", name, page.FOLDER / "chart", *options,
                              check=False)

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

    def test_the_backups_directives_name_the_files_of_its_secrets(self):
        values = {"backup": {"target": "s3://b/a b", "keepDays": 30, "keySecretName": "k",
                             "credentialsSecretName": "c", "s3Endpoint": "http://store:9000"}}
        self.assertEqual([line for line in self.directives(values) if line.startswith("backup")], [
            'backup-target "s3://b/a b"', "backup-base-every 86400", "backup-keep 2592000",
            "backup-spool-limit 1gb", 'backup-s3-endpoint "http://store:9000"',
            "backup-s3-credentials-file /etc/slotmesh-s3/credentials",
            "backup-key-file /etc/slotmesh-backup/key"])
        pod = self.pod(values)
        secrets = {one["name"]: one.get("secret", {}).get("secretName") for one in pod["volumes"]}
        mounted = {one["mountPath"]: secrets.get(one["name"])
                   for one in pod["containers"][0]["volumeMounts"]}
        self.assertEqual((mounted["/etc/slotmesh-s3"], mounted["/etc/slotmesh-backup"]), ("c", "k"))

    def test_backups_can_use_a_role_a_private_ca_and_a_kms_key(self) -> None:
        role = {"eks.amazonaws.com/role-arn": "arn"}
        values = {"serviceAccountAnnotations": role, "backup": {
            "s3Profile": "p", "s3Addressing": "virtual", "s3Proxy": "none", "s3Sse": "aws:kms",
            "s3SseKmsKeyId": "k", "caSecretName": "ca"}}
        self.assertEqual([line for line in self.directives(values) if line.startswith("backup")], [
            'backup-s3-profile "p"', 'backup-s3-addressing "virtual"', 'backup-s3-proxy "none"',
            'backup-s3-sse "aws:kms"', 'backup-s3-sse-kms-key-id "k"',
            "backup-s3-ca-file /etc/slotmesh-s3-ca/ca.crt"])
        self.assertIn({"name": "slotmesh-s3-ca", "secret": {"secretName": "ca"}},
                      self.pod(values)["volumes"])
        self.assertEqual(self.rendered(values)["ServiceAccount"]["metadata"]["annotations"], role)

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

    def test_extra_variables_containers_and_labels_follow_those_of_the_chart(self):
        variable, sidecar = {"name": "TZ", "value": "UTC"}, {"name": "proxy", "image": "proxy"}
        values = {"extraEnv": [variable], "extraContainers": [sidecar], "podLabels": {"a": "b"}}
        spec = self.rendered(values)["StatefulSet"]["spec"]
        node, last = spec["template"]["spec"]["containers"]
        self.assertEqual((node["env"][-1], last), (variable, sidecar))
        self.assertEqual(spec["template"]["metadata"]["labels"],
                         {**spec["selector"]["matchLabels"], "a": "b"})

    def test_hosts_and_zones_are_strict_separately(self):
        for value, due in (("strictHosts", (True, False)), ("strictZones", (False, True)),
                           ("strictPlacement", (True, True))):
            pod = self.pod({value: True})
            (host_rule,) = pod["affinity"]["podAntiAffinity"]
            (zone_rule,) = pod["topologySpreadConstraints"]
            self.assertEqual((host_rule.startswith("required"),
                              zone_rule["whenUnsatisfiable"] == "DoNotSchedule"), due, value)

    def test_the_openshift_example_names_no_user_and_no_group(self):
        self.assertEqual(set(self.pod(page.values("OpenShift"))["securityContext"]),
                         {"runAsNonRoot", "fsGroupChangePolicy", "seccompProfile"})

    def test_the_security_context_reaches_each_container_of_the_chart(self):
        context = {"readOnlyRootFilesystem": None, "seLinuxOptions": {"level": "s0"}}
        pod = self.pod({"securityContext": context, "modules": [{"image": "a", "path": "/a.so"}]})
        due = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]},
               "seLinuxOptions": {"level": "s0"}}
        self.assertEqual([container["securityContext"]
                          for container in pod["initContainers"] + pod["containers"]], 3 * [due])

    def test_modules_load_in_order_with_their_arguments(self):
        modules = [{"path": "/my modules/a.so", "args": ["two words", 8_000_000_000]},
                   {"path": "/b.so", "image": "bundle"}]
        values = {"modules": modules, "zoneFromNode": False}
        self.assertEqual([line for line in self.directives(values) if "loadmodule" in line], [
            'loadmodule "/my modules/a.so" "two words" "8000000000"',
            'loadmodule "/data/module-1.so"'])
        (copier,) = self.pod(values)["initContainers"]
        self.assertEqual(copier["command"][-2:], ["/b.so", "/data/module-1.so"])

    def test_service_values_reach_their_services(self):
        families = {"ipFamilyPolicy": "RequireDualStack", "ipFamilies": ["IPv6", "IPv4"]}
        single = {"annotations": {"a": "1"}, "loadBalancerSourceRanges": ["10.0.0.0/8"]}
        values = {**families, "singlePort": single, "service": {"annotations": {"b": "2"}}}
        found = {}
        for item in self.objects(values):
            if item["kind"] == "Service":
                self.assertLess(families.items(), item["spec"].items())
                found[item["metadata"]["name"]] = (item["metadata"].get("annotations"),
                                                   item["spec"].get("loadBalancerSourceRanges"))
        self.assertEqual(found, {"one": ({"b": "2"}, None), "one-members": (None, None),
                                 "one-single": ({"a": "1"}, ["10.0.0.0/8"])})

    def test_the_monitor_may_have_a_user_of_its_own(self):
        objects = self.rendered({"monitoring": {"enabled": True, "secretName": "scraper"},
                                 "config": {"http-auth": "yes"}})
        (endpoint,) = objects["PodMonitor"]["spec"]["podMetricsEndpoints"]
        self.assertEqual(endpoint["basicAuth"],
                         {key: {"name": "scraper", "key": key} for key in ("username", "password")})
        self.assertNotIn("Secret", objects)

    def test_each_misspelt_value_is_refused(self):
        defaults = yaml.safe_load((page.FOLDER / "chart/values.yaml").read_text())
        names = [*defaults, "modules[0].path"]
        for group, values in defaults.items():
            # The node checks directives, and the API server checks security contexts.
            if isinstance(values, dict) and not re.search("config|ecurityContext", group):
                names += [f"{group}.{name}" for name in values]
        complaint = self.output("one", "--set", ",".join(f"{name}X=1" for name in names))
        self.assertIn("schema", complaint)
        self.assertCountEqual(re.findall(r"'(\w+)X'", complaint),
                              [name.rpartition(".")[2] for name in names])

    def test_the_released_values_pass_the_schema_with_those_of_a_parent_chart(self):
        objects = self.rendered({**RELEASED_VALUES, "global": {"a": 1}, "enabled": True})
        self.assertEqual(objects["StatefulSet"]["spec"]["replicas"], 4)

    def test_a_name_that_would_get_no_pod_is_refused(self):
        self.assertIn("kind: StatefulSet", self.output(52 * "a"))
        self.assertIn("at most 52 characters", self.output(53 * "a"))
