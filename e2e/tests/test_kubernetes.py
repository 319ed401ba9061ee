"""slotmesh on Kubernetes, with the commands of admin/kubernetes/README.md.

Every test also fails if a container crashes or is killed, or if a stop hook fails.
"""

import re
import socket
from pathlib import Path

from harness.suite import slotmesh_only
from harness.waits import wait_until
from kube import page
from kube.api import ApiError
from kube.deployment import Deployment
from kube.kubelet import ZONES, nodes_in, zone_of
from kube.probes import LIVENESS, READINESS
from kube.suite import NODE_TIMEOUT, PODS, SIZE, KubernetesSuite

GONE = "A node is gone for good"
VERSION_MARK = b"@(#)slotmesh "


def ids(members):
    return {name: member["id"] for name, member in members.items()}


def first_primary(members):
    return min(name for name, member in members.items() if member["role"] == "primary")


def partner_of(members, name):
    """The other pod of a shard."""
    (other,) = (key for key, member in members.items()
                if key != name and member["shard"] == members[name]["shard"])
    return other


@slotmesh_only("slotmesh's manifests")
class KubernetesTest(KubernetesSuite):
    def await_alive(self, name):
        def alive():
            pod = self.kubelet.pods()[name]
            return pod.probes.passes(LIVENESS) and pod

        return wait_until(alive, 20, f"{name} passes its liveness probe", pause=0.1)

    def assert_waits(self, name, reason):
        """The pod logs `reason`. Kubernetes neither kills it nor sends it clients."""
        pod = self.await_alive(name)
        wait_until(lambda: re.search(reason, pod.log.read_text()), 20, f"{name} logs {reason}")
        self.assertTrue(pod.probes.passes(LIVENESS))
        self.assertFalse(pod.probes.passes(READINESS))
        return pod

    def test_a_cluster_forms_when_its_last_pod_starts(self):
        mesh = self.install_held()
        for count, number in enumerate((4, 0, 5, 2, 3), 1):
            self.shared.held.remove(PODS[number])
            pod = self.assert_waits(PODS[number], f"{count} of the 6")
            self.assertEqual(mesh.call(pod.address, "CLUSTER", "SLOTS"), [])
        self.assertEqual(self.cluster.endpoints("slotmesh", "default"), [])
        self.assertIn("not-formed", str(mesh.slotmesh(pod, "check")))
        self.shared.held.clear()
        self.assertEqual(self.follow_page("Connecting").splitlines()[-1], mesh.password)
        mesh.settle(SIZE)
        nodes = {pod.node for pod in mesh.pods().values()}
        self.assertEqual(sorted(map(zone_of, nodes)), sorted(2 * ZONES))
        with mesh.under_traffic(planned=True):
            self.assertIn(mesh.pods()[PODS[5]].address, self.follow_page("When `check` complains"))
        self.keep(mesh)

    def lose_primary(self, mesh, block):
        """Cuts a primary's power and follows the page. Returns its name and the ids around that."""
        before = mesh.settle(SIZE)
        name = first_primary(before)
        node = mesh.pods()[name].node
        self.kubelet.power_off([node])
        mesh.await_writes()
        self.follow_page(GONE, block, POD=name)
        after = mesh.settle(SIZE)
        self.assertNotEqual(mesh.pods()[name].node, node)
        return name, ids(before), ids(after)

    def test_a_lost_pod_returns_with_its_volume(self):
        with self.scenario(planned=False) as mesh:
            _, before, after = self.lose_primary(mesh, block=0)
            self.assertEqual(after, before)

    def test_a_lost_pod_returns_without_its_volume(self):
        with self.scenario(planned=False) as mesh:
            name, before, after = self.lose_primary(mesh, block=1)
            self.assertNotEqual(after.pop(name), before.pop(name))
            self.assertEqual(after, before)

    def test_a_lost_zone_leaves_every_slot_served(self):
        with self.scenario(planned=False) as mesh:
            members = mesh.settle(SIZE)
            leader = wait_until(lambda: mesh.slotmesh(mesh.pods()[PODS[0]], "status")["leader"],
                                20, "the ledger has a leader")
            (zone,) = (member["zone"] for member in members.values() if member["id"] == leader)
            # The zone of the ledger's leader may have no primary, so a second zone follows.
            for lost in dict.fromkeys((zone, members[first_primary(members)]["zone"])):
                self.kubelet.power_off(nodes_in(lost))
                mesh.await_writes()
                self.kubelet.power_on(nodes_in(lost))
                self.assertEqual(ids(mesh.settle(SIZE)), ids(members))

    def assert_same_members_at_new_addresses(self, before, after):
        self.assertEqual(ids(after), ids(before))
        hosts = {member["host"] for member in (*before.values(), *after.values())}
        self.assertEqual(len(hosts), 2 * SIZE)

    def test_all_pods_crash_and_return_at_new_addresses(self):
        with self.scenario(planned=False) as mesh:
            before = mesh.settle(SIZE)
            nodes = [pod.node for pod in mesh.pods().values()]
            self.kubelet.power_off(nodes)
            self.shared.held.update(PODS[1:])
            self.kubelet.power_on(nodes)
            alone = self.await_alive(PODS[0])
            wait_until(lambda: mesh.slotmesh(alone, "check")["findings"], 20, "the pod complains")
            self.assertTrue(alone.probes.passes(LIVENESS))
            self.assertFalse(alone.probes.passes(READINESS))
            self.shared.held.clear()
            self.assert_same_members_at_new_addresses(before, mesh.settle(SIZE))

    def test_all_pods_stop_at_size_zero_and_return_with_the_data(self):
        with self.scenario(planned=False) as mesh:
            before = mesh.settle(SIZE)
            self.cluster.shell("kubectl scale statefulset/slotmesh --replicas=0")
            wait_until(lambda: not mesh.pods(), 30, "the pods have stopped")
            self.cluster.shell(f"kubectl scale statefulset/slotmesh --replicas={SIZE}")
            self.assert_same_members_at_new_addresses(before, mesh.settle(SIZE))

    def test_a_pod_that_loads_is_alive_but_not_ready(self):
        with self.scenario(planned=True) as mesh:
            name = first_primary(mesh.settle(SIZE))
            # The pod owns a third of these keys, so the delay makes it load for 100 s.
            with mesh.connect(mesh.pods()[name].address) as connection:
                for batch in range(30):
                    connection.pipeline([("SET", f"load:{batch}:{n}", n) for n in range(1000)])
            usual = self.configure("key-load-delay 10000",
                                   "loading-process-events-interval-bytes 1024")
            self.cluster.shell(f"kubectl delete pod {name}")
            pod = self.await_alive(name)
            self.restore_configuration(usual)

            def loading():
                return b"\nloading:1" in mesh.call(pod.address, "INFO", "persistence")

            wait_until(loading, 20, "the pod loads")
            self.assertTrue(pod.probes.passes(LIVENESS))
            self.assertFalse(pod.probes.passes(READINESS))
            self.assertTrue(loading())
            mesh.call(pod.address, "CONFIG", "SET", "key-load-delay", "0")

    def evict(self, name):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
        self.cluster.api.create(f"/api/v1/namespaces/default/pods/{name}/eviction", eviction)

    def test_draining_both_nodes_of_a_shard_causes_no_error(self):
        with self.scenario(planned=True) as mesh:
            members = mesh.settle(SIZE)
            first = first_primary(members)
            second = partner_of(members, first)
            nodes = [mesh.pods()[name].node for name in (first, second)]
            self.shared.held.add(first)
            self.follow_page("Draining a node", NODE=nodes[0])
            with self.assertRaisesRegex(ApiError, "^429.*disruption budget"):
                self.evict(second)
            self.shared.held.clear()
            self.follow_page("Draining a node", NODE=nodes[1])
            self.assertEqual(ids(mesh.settle(SIZE)), ids(members))
            self.assertFalse({pod.node for pod in mesh.pods().values()} & set(nodes))
            self.cluster.shell(f"kubectl uncordon {' '.join(nodes)}")

    def load_next_release(self, tag):
        """Loads the image again, with a node whose version starts with 9."""
        self.cluster.load_image(self.image, tag)
        program = self.shared.images[tag].root / "usr/bin/slotmesh-node"
        before, mark, after = program.read_bytes().partition(VERSION_MARK)
        program.write_bytes(before + mark + b"9" + after[1:])

    def test_upgrade_stops_only_replicas_and_causes_no_error(self):
        self.load_next_release("localhost/slotmesh:next")
        stops = []
        with self.scenario(planned=True) as mesh:
            def record(name, address):
                others = [pod for key, pod in mesh.pods().items() if key != name]
                ready = sum(pod.probes.passes(READINESS) for pod in others)
                stops.append((name, mesh.call(address, "ROLE")[0], ready))

            before = mesh.settle(SIZE)
            self.shared.before_sigterm = record
            self.follow_page("Upgrading", IMAGE="localhost/slotmesh:next")
            after = mesh.settle(SIZE)
            self.assertEqual(stops, [(name, b"slave", SIZE - 1) for name in reversed(PODS)])
            self.assertEqual(ids(after), ids(before))
            self.assertEqual({member["version"][0] for member in after.values()}, {"9"})

    def test_scaling_up_and_down_causes_no_error(self):
        with self.scenario(planned=True) as mesh:
            before = ids(mesh.settle(SIZE))
            # The second round starts the new pods on the volumes of removed members.
            for _ in range(2):
                self.follow_page("Scaling", 0)
                mesh.settle(8)
                mesh.await_writes()
                self.follow_page("Scaling", 1)
                self.assertEqual(ids(mesh.settle(SIZE)), before)

    def test_monitoring_selects_the_pods_and_their_metrics(self):
        mesh = self.take_installation()
        for kind in ("PodMonitor", "PrometheusRule"):
            self.cluster.define_kind("monitoring.coreos.com", kind)
        self.follow_page("Monitoring")
        path = "/apis/monitoring.coreos.com/v1/namespaces/default/podmonitors/slotmesh"
        monitor = self.cluster.api.get(path)["spec"]
        labels = ",".join(map("=".join, monitor["selector"]["matchLabels"].items()))
        pods = self.cluster.api.items(f"/api/v1/namespaces/default/pods?labelSelector={labels}")
        self.assertEqual(len(pods), SIZE)
        (endpoint,) = monitor["podMetricsEndpoints"]
        for pod in pods:
            (port,) = (port["containerPort"] for port in pod["spec"]["containers"][0]["ports"]
                       if port["name"] == endpoint["port"])
            with socket.create_connection((pod["status"]["podIP"], port)) as connection:
                connection.sendall(f"GET {endpoint['path']} HTTP/1.0\r\n\r\n".encode())
                self.assertIn(b"\nslotmesh_cluster_ok 1\n", connection.makefile("rb").read())
        self.keep(mesh)

    def test_with_helm_new_pods_form_no_second_cluster_while_the_first_is_away(self):
        self.clear()
        values = Path(self.folder, "my-values.yaml")
        (text,) = page.blocks("yaml")["With Helm"]
        values.write_text(f"{text}  cluster-node-timeout: {NODE_TIMEOUT}\n")
        self.follow_page("With Helm", 0)
        mesh = Deployment(self.cluster, "carts", "shop", shard_size=3)
        before = ids(mesh.settle(3))
        with mesh.under_traffic(planned=False):
            self.shared.held.update(before)
            self.cluster.shell("kubectl delete pods --all --namespace shop --force")
            self.cluster.shell("kubectl scale statefulset/carts --namespace shop --replicas=6")
            for number in (3, 4, 5):
                pod = self.assert_waits(f"carts-{number}", "carts-0")
                self.assertEqual(mesh.call(pod.address, "CLUSTER", "SLOTS"), [])
            self.shared.held.clear()
            self.assertLess(before.items(), ids(mesh.settle(6)).items())
            pods = mesh.pods()
            values.write_text(values.read_text().replace("primaries: 1", "primaries: 2"))
            self.follow_page("With Helm", 1)
            self.cluster.shell("kubectl rollout status statefulset/carts --namespace shop")
            self.assertEqual(mesh.pods(), pods)

    def test_when_it_is_removed_nothing_is_left(self):
        self.take_installation()
        self.follow_page("Removing")
        left = self.cluster.shell("kubectl get all,pvc,secrets,pdb,clusterroles -o name")
        self.assertNotIn("slotmesh", left)
