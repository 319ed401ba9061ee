"""slotmesh on Kubernetes, with the commands of docs/operating/kubernetes.md.

Every test also fails if a container crashes or is killed, or if a stop hook fails.
"""

import base64
import contextlib
import http.client
import re
import socket
import ssl
import subprocess
from pathlib import Path

from harness.modules import module
from harness.process import run
from harness.resp import Connection, RespError
from harness.suite import slotmesh_only
from harness.tls import Certificates
from harness.waits import retry_unless, text_if_present, wait_until
from kube import page
from kube.api import ApiError
from kube.deployment import Deployment
from kube.kubelet import ZONES, nodes_in, zone_of
from kube.probes import LIVENESS, READINESS
from kube.suite import NODE_TIMEOUT, PODS, SIZE, KubernetesSuite

GONE = "A node is gone for good"
VERSION_MARK = b"@(#)slotmesh "
SINGLE_PORT, HTTP_PORT = 26379, 36379
LINGER_SECONDS = 5  # The default of `slotmesh pod-stop --linger`.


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
            pod = self.kubelet.pods().get(name)
            return pod and pod.probes and pod.probes.passes(LIVENESS) and pod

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
        check = re.search(r"`(.*)` prints:", page.sections()["Installing"])[1]
        self.assertIn(page.blocks("text")["Installing"][0].strip(),
                      self.cluster.shell(check).splitlines())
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

    def test_changing_the_password_and_the_secret_causes_no_error(self):
        heading = "Changing the password and the secret"
        password, secret = "p" * 64, "s" * 64
        with self.scenario(planned=True) as mesh:
            old = mesh.password
            self.follow_page(heading, PASSWORD=password, SECRET=secret)
            mesh.password = mesh.login.password = password
            self.follow_page(heading, 1)
            mesh.settle(SIZE)
            for pod in mesh.pods().values():
                self.assertRaises(RespError, mesh.call, pod.address, "AUTH", old)
                self.assertEqual(mesh.call(pod.address, "CONFIG", "GET", "cluster-secret")[1],
                                 secret.encode())

    def test_a_rollout_waits_for_the_other_pod_of_a_shard(self):
        mesh = self.take_installation()
        with mesh.under_traffic(planned=True):
            before = mesh.settle(SIZE)
            last = mesh.pods()[PODS[-1]]
            away = partner_of(before, last.name)
            self.shared.held.add(away)
            self.cluster.shell(f"kubectl delete pod {away}")
            # The partition ends this rollout after its first pod, which saves five restarts.
            self.cluster.api.patch(
                "/apis/apps/v1/namespaces/default/statefulsets/slotmesh",
                {"spec": {"updateStrategy": {"rollingUpdate": {"partition": SIZE - 1}}}})
            self.cluster.shell("kubectl rollout restart statefulset/slotmesh")
            reason = wait_until(lambda: text_if_present(last.hook_log), 20, "the hook prints")
            self.assertIn("The stop waits, because", reason)
            # A hook that did not wait would let the node stop within this time.
            with self.assertRaises(subprocess.TimeoutExpired):
                last.container.wait(LINGER_SECONDS + 2)
            self.assertIn("A planned stop of this node waits, because",
                          self.cluster.shell(f"kubectl logs {last.name}"))
            mesh.await_writes()
            self.shared.held.clear()
            wait_until(lambda: mesh.pods().get(last.name, last) is not last, 30, "a new pod")
            self.cluster.shell("kubectl rollout status statefulset/slotmesh")
            self.assertEqual(ids(mesh.settle(SIZE)), ids(before))

    def test_a_lost_shard_leaves_the_other_pods_in_the_single_service(self):
        with self.scenario(planned=False) as mesh:
            members, pods = mesh.settle(SIZE), mesh.pods()
            shards = [(name, partner_of(members, name)) for name, member in members.items()
                      if member["role"] == "primary"]
            # The other pods keep the majority if the shard with the fewest voters is lost.
            lost, (owner, _), _ = sorted(
                shards, key=lambda shard: sum(members[name]["voter"] for name in shard))
            self.cluster.shell(f"kubectl exec {owner} -- "
                               f"slotmesh database create 0 --on {members[owner]['id']}")
            nodes = [pods.pop(name).node for name in lost]
            self.kubelet.power_off(nodes)
            for pod in pods.values():
                wait_until(lambda at=pod.address: b"cluster_state:fail" in
                           mesh.call(at, "CLUSTER", "INFO"), 20, f"{pod.name} misses the shard")
            for pod in pods.values():
                wait_until(lambda one=pod: one.probes.passes(READINESS), 5, f"{pod.name} is ready")
            due = sorted((pod.address, SINGLE_PORT) for pod in pods.values())
            wait_until(lambda: sorted(self.cluster.endpoints("slotmesh-single", "default")) == due,
                       10, "the service has the other pods")
            for count, endpoint in enumerate(due, 1):
                with mesh.connect(*endpoint) as connection:
                    self.assertEqual(connection.call("INCR", "visits"), count)
            self.kubelet.power_on(nodes)
            mesh.settle(SIZE)
            self.cluster.shell(f"kubectl exec {owner} -- slotmesh database delete 0 --yes")

    def test_a_pod_stops_although_it_cannot_save_and_then_removes_unfinished_files(self):
        with self.scenario(planned=True) as mesh:
            pod = mesh.pods()[first_primary(mesh.settle(SIZE))]
            # The node cannot rename its new snapshot to a folder's name.
            obstacle = pod.container.source_of("/data") / "dump.rdb"
            obstacle.unlink(missing_ok=True)
            obstacle.mkdir()
            self.shared.held.add(pod.name)
            self.cluster.shell(f"kubectl delete pod {pod.name} --wait=false")
            wait_until(lambda: pod.removed, 10, "the pod has stopped")
            self.assertFalse(obstacle.is_file())
            obstacle.rmdir()
            unfinished = obstacle.with_name("temp-4711.rdb")
            unfinished.write_bytes(b"REDIS")
            self.shared.held.clear()
        self.assertFalse(unfinished.exists())

    def back_up(self, mesh, options=""):
        """Follows the page. Returns the number of keys in each file, by its primary's id."""
        self.follow_page("Backups", HOST=mesh.pods()[f"{mesh.name}-0"].address,
                         PASSWORD=mesh.password, OPTIONS=options)
        sizes = {}
        for file in Path(self.folder).glob("*.rdb"):
            report = run([self.settings.cli_binary, "check-rdb", file])
            sizes[file.stem] = int(re.search(r"(\d+) keys read", report)[1])
            file.unlink()
        return sizes

    def test_a_backup_has_the_keys_of_all_shards(self):
        mesh = self.take_installation()
        with contextlib.closing(mesh.client()) as client:
            for number in range(30):
                client.call("SET", f"saved:{number}", number)
        sizes = {member["id"]: mesh.call(member["host"], "DBSIZE")
                 for member in mesh.settle(SIZE).values() if member["role"] == "primary"}
        self.assertEqual(self.back_up(mesh), sizes)
        self.keep(mesh)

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

    def test_with_helm_the_example_installs_without_zones_upgrades_and_uninstalls(self):
        self.clear()
        self.kubelet.label_zones(False)
        self.addCleanup(self.kubelet.label_zones, True)
        self.write_values("With Helm")
        self.follow_helm_page("flat", "With Helm")
        wait_until(lambda: len(self.cluster.endpoints("carts", "flat")) == 3, 20, "3 pods serve")
        self.assertEqual(len({pod.node for pod in self.kubelet.pods().values()}), 3)
        self.shared.held.add("carts-3")
        self.cluster.shell("kubectl scale statefulset/carts --namespace flat --replicas=4")
        self.follow_helm_page("flat", "With Helm", 2)
        wait_until(lambda: "carts-3" not in self.kubelet.pods(), 20, "the fourth pod is gone")
        stateful_set = self.cluster.api.get("/apis/apps/v1/namespaces/flat/statefulsets/carts")
        self.assertEqual(stateful_set["spec"]["replicas"], 3)
        self.follow_helm_page("flat", "With Helm", 3)
        self.assert_uninstalling_ends_a_wait("flat")

    def assert_uninstalling_ends_a_wait(self, namespace):
        """Helm removes the stop hook's rights, so the hook cannot see the deletion."""
        self.shared.held.add("carts-1")
        self.cluster.shell(f"kubectl delete pod carts-1 --namespace {namespace}\n"
                           f"kubectl delete pod carts-2 --namespace {namespace} --wait=false")
        log = self.kubelet.pods()["carts-2"].hook_log

        def waits_for_majority():
            # The hook first logs another reason if carts-0 answers late.
            text = text_if_present(log)
            retry_unless(re.search("The stop waits, because .*majority", text), text)
            return True

        wait_until(waits_for_majority, 20, "the hook waits")
        self.follow_helm_page(namespace, "With Helm", 4)
        wait_until(lambda: not self.kubelet.pods(), 20, "the pods have stopped")
        self.shared.incidents[:] = [text for text in self.shared.incidents
                                    if "allow the pod's service account" not in text]

    def install_for_production(self, namespace):
        """Installs the page's examples together. The module's image is a stand-in."""
        self.clear()
        (example,) = page.values("Modules")["modules"]
        self.cluster.load_image(self.image, example["image"])
        self.cluster.add_program(example["image"], "/usr/bin/cp")
        self.cluster.add_files(example["image"], {example["path"]: module("values")})
        names = re.findall(r"`([^`]*\.shop\.svc)`", page.sections()["TLS"])
        authority = Certificates(self.folder, days=90)  # `check` warns of an early expiry.
        listed = ",".join(f"DNS:{name}" for name in names).replace("shop", namespace)
        Path(self.folder, "names").write_text(f"subjectAltName={listed}")
        self.cluster.shell("cp node.key tls.key\n"
                           "openssl x509 -req -in node.csr -CA ca.crt -CAkey ca.key -days 90 "
                           "-extfile names -out tls.crt")
        for kind in ("PodMonitor", "PrometheusRule"):
            self.cluster.define_kind("monitoring.coreos.com", kind)
        user = 1000680000  # As OpenShift assigns one.
        self.write_values(
            "With Helm", "TLS", "Users", "Modules", "IPv6 and dual stack", "A load balancer",
            config={"http-auth": True}, monitoring={"enabled": True},
            podSecurityContext={"runAsUser": user, "runAsGroup": user, "fsGroup": user})
        self.shared.held.update(f"carts-{number}" for number in range(3))
        self.follow_helm_page(namespace, "With Helm")
        self.cluster.shell(f"kubectl label namespace {namespace} "
                           "pod-security.kubernetes.io/enforce=restricted")
        self.follow_helm_page(namespace, "TLS")
        self.follow_helm_page(namespace, "Users")
        self.shared.held.clear()
        mesh = Deployment(self.cluster, "carts", namespace, shard_size=3)
        mesh.login.user, mesh.login.tls = "admin", ssl.create_default_context(cafile=authority.ca)
        return mesh

    def assert_monitor_logs_in(self, mesh, address):
        def secret(name, key):
            item = self.cluster.api.get(f"/api/v1/namespaces/{mesh.namespace}/secrets/{name}")
            return base64.b64decode(item["data"][key])

        def status(**headers):
            with contextlib.closing(http.client.HTTPConnection(address, HTTP_PORT)) as connection:
                connection.request("GET", endpoint["path"], headers=headers)
                return connection.getresponse().status

        path = f"/apis/monitoring.coreos.com/v1/namespaces/{mesh.namespace}/podmonitors/carts"
        (endpoint,) = self.cluster.api.get(path)["spec"]["podMetricsEndpoints"]
        login = b":".join(secret(**endpoint["basicAuth"][key]) for key in ("username", "password"))
        self.assertEqual(status(), 401)
        self.assertEqual(status(Authorization=b"Basic " + base64.b64encode(login)), 200)

    def test_with_helm_tls_users_and_a_module_work_on_both_ip_families(self):
        self.enterContext(self.cluster.dual_stack())
        mesh = self.install_for_production("production")
        members = mesh.settle(3)
        primary = mesh.pods()[first_primary(members)]
        # Kubernetes updates the endpoints of each service separately, after a pod is ready.
        wait_until(lambda: len(self.cluster.endpoints("carts-single", mesh.namespace)) == 2 * 3, 20,
                   "each pod serves the single port on both families")
        for endpoint in self.cluster.endpoints("carts-single", mesh.namespace):
            with mesh.connect(*endpoint) as connection:
                connection.call("INCR", "visits")
        for address in primary.addresses:
            self.assert_monitor_logs_in(mesh, address)
        for port in (6379, SINGLE_PORT):
            with Connection(port, primary.address) as plain, self.assertRaises(OSError):
                plain.call("PING")
        (options,) = re.findall(r'`OPTIONS="(.*?)"`', page.sections()["Backups"])
        self.assertEqual(self.back_up(mesh, options), {members[primary.name]["id"]: 1})
        with mesh.connect(primary.address) as connection:
            self.assertEqual(connection.call("ACL", "USERS"), [b"admin", b"app", b"default"])
            self.assertRaises(RespError, connection.call, "AUTH", "default", mesh.password)
            for name in ("tls-cluster", "tls-replication"):
                self.assertEqual(connection.call("CONFIG", "GET", name)[1], b"yes")
            connection.call("values.set", "value", 8, "first")
        # The stop hook needs TLS and the user. The new pod copies and loads the module again.
        with mesh.under_traffic(planned=True):
            self.cluster.shell(f"kubectl delete pod {primary.name} --namespace {mesh.namespace}")
            self.assertEqual(ids(mesh.settle(3)), ids(members))
        self.assertIn("has taken over", primary.hook_log.read_text())
        with contextlib.closing(mesh.client()) as client:
            self.assertEqual(client.call("values.get", "value"), [8, b"first"])

    def test_with_helm_a_new_certificate_authority_causes_no_error(self):
        mesh = self.install_for_production("authority")
        mesh.settle(3)
        new = Certificates(self.path("new"), days=90)
        mesh.login.tls.load_verify_locations(new.ca)
        steps = ("cat new/ca.crt >> ca.crt",
                 "cp new/node.key tls.key\n"
                 "openssl x509 -req -in new/node.csr -CA new/ca.crt -CAkey new/ca.key -days 90 "
                 "-extfile names -out tls.crt",
                 "cp new/ca.crt ca.crt")
        with mesh.under_traffic(planned=True):
            for step in steps:
                self.cluster.shell(step)
                self.follow_helm_page(mesh.namespace, "TLS", 1)
            mesh.login.tls = ssl.create_default_context(cafile=new.ca)
            mesh.settle(3)

    def test_when_it_is_removed_nothing_is_left(self):
        self.take_installation()
        self.follow_page("Removing")
        left = self.cluster.shell("kubectl get all,pvc,secrets,pdb,clusterroles -o name")
        self.assertNotIn("slotmesh", left)
