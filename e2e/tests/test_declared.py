"""A cluster with cluster-primaries forms, repairs and scales itself. Probes and pod commands."""

import collections
import concurrent.futures
import os
import shutil
import subprocess

from harness.api_server import ApiServer
from harness.node import Node
from harness.on_call import page
from harness.process import complete, result_in
from harness.resp import RespError
from harness.single_port import SinglePortNode
from harness.suite import E2eTest, slotmesh_only
from harness.tls import DAY, issue_certificate
from harness.waits import PATIENCE, wait_until

KEYS = [f"key:{i}" for i in range(200)]


class Pod(SinglePortNode):
    """A node named db-ORDINAL. It resolves no names, because its resolver reads only files."""

    def __init__(self, settings, folder, ordinal, options):
        super().__init__(settings, folder, {
            "appendonly": "yes",
            "cluster-announce-hostname": f"db-{ordinal}.test",
            "availability-zone": f"zone-{ordinal // 2 % 2}",
            **options,
        })
        self.name = f"db-{ordinal}"
        self.switch = os.path.join(folder, "nsswitch.conf")
        os.makedirs(folder, exist_ok=True)
        with open(self.switch, "w", encoding="utf-8") as file:
            file.write("hosts: files\n")

    def command(self):
        script = 'mount --bind "$1" /etc/nsswitch.conf && shift && exec "$@"'
        return ["unshare", "--mount", "sh", "-c", script, "sh", self.switch, *super().command()]

    def lose_volume(self):
        self.kill()
        shutil.rmtree(self.folder)


class CliTest(E2eTest):
    def cli(self, *words, variables=None):
        return complete(
            [self.settings.cli_binary, *words], capture_output=True, timeout=120 * PATIENCE,
            env={**os.environ, **(variables or {})},
        )

    def api_server(self, replicas):
        api = ApiServer(self.path(f"{self._testMethodName}-account"), replicas)
        self.addCleanup(api.close)
        return api


@slotmesh_only("Redis has no declared size")
class DeclaredTest(CliTest):
    def setUp(self):
        if subprocess.run(["unshare", "--mount", "true"], check=False).returncode != 0:
            self.skipTest("no mount namespace can be made here")

    def declare(self, primaries, replicas, extra=0):
        """Returns pods that have not started. The seeds name those of the declared size."""
        size = primaries * (1 + replicas)
        options = {"cluster-primaries": primaries, "cluster-replicas": replicas,
                   "cluster-auto-rebalance": "yes"}
        folder = self.path(self._testMethodName)
        pods = [Pod(self.settings, folder, i, options) for i in range(size + extra)]
        for pod in pods:
            self.addCleanup(pod.release)
            pod.options["cluster-seeds"] = " ".join(seed.address for seed in pods[:size])
        return pods

    def ask(self, command, pod):
        return result_in(self.cli(command, "--node", pod.address, "-o", "json").stdout)

    def await_finding(self, pod, state, text=""):
        def found():
            return any(finding["state"] == state and text in finding["advice"]
                       for finding in self.ask("check", pod)["findings"])

        wait_until(found, 30, f"{pod.name} reports {state}: {text}", pause=0.2)

    def await_layout(self, pods, shards):
        """Waits until the pods are the only members, are ready, and share the slots evenly.

        Returns the pods of each shard, the primary first.
        """
        by_id = {pod.node_id(): pod for pod in pods}

        def settled():
            if any(page(pod, "/readyz")[0] != 200 for pod in pods):
                return None
            views = [sorted(pod.call("CLUSTER", "SLOTS")) for pod in pods]
            sizes = collections.Counter()
            for first, last, *members in views[0]:
                ids = [member[2].decode() for member in members]
                sizes[(ids[0], *sorted(ids[1:]))] += last - first + 1
            known = {int(pod.cluster_info()["cluster_known_nodes"]) for pod in pods}
            even = all(abs(size * shards / 16384 - 1) <= 0.021 for size in sizes.values())
            agreed = all([(*row[:2], row[2][2]) for row in view]
                         == [(*row[:2], row[2][2]) for row in views[0]] for view in views)
            placed = sorted(member for shard in sizes for member in shard) == sorted(by_id)
            done = agreed and even and placed and len(sizes) == shards and known == {len(pods)}
            return [[by_id[member] for member in shard] for shard in sizes] if done else None

        return wait_until(settled, 60, f"{len(pods)} ready members in {shards} shards", pause=0.2)

    def call(self, pods, *command):
        """Follows redirects, and waits while a primary has no lease or a slot is fenced."""

        def answered():
            reply = None
            pod = pods[0]
            for _ in pods:
                with pod.connect() as connection:
                    reply = connection.try_call(*command)
                    if command[0] == "SET" and reply == "OK":
                        connection.call("WAIT", 1, 0)
                if not isinstance(reply, RespError):
                    return [reply]
                pod = next((other for other in pods if str(reply).endswith(other.address)), None)
                if reply.code != "MOVED" or pod is None:
                    break
            raise reply

        return wait_until(answered, 30, f"the cluster answers {command}")[0]

    def form(self, pods, shards):
        for pod in pods:
            if not pod.is_running():
                pod.start()
        layout = self.await_layout(pods, shards)
        for key in KEYS:
            self.call(pods, "SET", key, key)
        return layout

    def expect_keys(self, pods):
        self.assertEqual([self.call(pods, "GET", key) for key in KEYS], [k.encode() for k in KEYS])

    def stop_pod(self, pod, api):
        done = self.cli("pod-stop", "--node", pod.address, "--pod", pod.name, "--linger", 0,
                        *api.options, variables=api.variables)
        self.assertEqual(done.returncode, 0, done.stderr)
        pod.stop()
        return done.stdout

    def test_forms_when_the_last_node_starts_and_replaces_a_lost_primary(self):
        pods = self.declare(primaries=2, replicas=1)
        for pod in reversed(pods[1:]):
            pod.start()
        self.await_finding(pods[1], "not-formed", "does not answer")
        self.assertEqual([page(pods[1], path)[0] for path in ("/livez", "/readyz")], [200, 503])
        layout = self.form(pods, shards=2)
        for shard in layout:
            self.assertEqual(len({pod.options["availability-zone"] for pod in shard}), 2)

        lost, heir = layout[0]
        lost.lose_volume()
        lost.start()
        self.assertIn([heir, lost], self.await_layout(pods, shards=2))
        self.expect_keys(pods)

    def test_does_not_form_again_while_one_node_remembers(self):
        pods = self.declare(primaries=2, replicas=1)
        self.form(pods, shards=2)
        for pod in pods[:3]:
            pod.lose_volume()
        pods[3].stop()
        for pod in pods:
            pod.start()
        for pod in pods[:3]:
            self.await_finding(pod, "not-formed", "db-3.test remembers the cluster")
            self.assertEqual(pod.cluster_info()["cluster_known_nodes"], "1")
        self.await_finding(pods[3], "majority-away")
        self.assertGreater(self.ask("status", pods[3])["assigned_slots"], 0)

        done = self.cli("recover-quorum", "--yes", "--node", pods[3].address)
        self.assertEqual(done.returncode, 0, done.stderr)
        wait_until(lambda: all(pod.node_id().encode() in pods[3].call("CLUSTER", "NODES")
                               for pod in pods), 60, "the fresh nodes have joined the survivor")

    def test_a_shard_without_any_copy_waits_for_an_operator(self):
        pods = self.declare(primaries=3, replicas=1)
        (lost, _), (witness, _), _ = layout = self.form(pods, shards=3)
        former = lost.node_id()
        for pod in layout[0]:
            pod.kill()
        for pod in layout[0]:
            shutil.rmtree(pod.folder)
            pod.start()
        wait_until(lambda: witness.cluster_info()["cluster_known_nodes"] == "7"
                   and all(pod.node_id().encode() in witness.call("CLUSTER", "NODES")
                           for pod in layout[0]), 60, "only the lost primary is left over")
        self.await_finding(witness, "shard-down")
        self.assertEqual(page(lost, "/readyz")[0], 503)

        done = self.cli("remove-node", former, "--accept-data-loss", "--yes", "--node",
                        witness.address)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.await_layout(pods, shards=3)

    def test_a_replica_that_was_removed_while_down_keeps_the_last_copy(self):
        pods = self.declare(primaries=3, replicas=1)
        for pod in pods:
            pod.options["cluster-voters"] = 5
        (primary, replica), (witness, _), _ = self.form(pods, shards=3)
        keys, former = primary.call("DBSIZE"), replica.node_id()
        replica.stop()
        done = self.cli("remove-node", former, "--yes", "--node", witness.address)
        self.assertEqual(done.returncode, 0, done.stderr)
        primary.kill()
        replica.start()
        self.await_finding(witness, "shard-down")
        self.await_finding(replica, "copy-retained")
        wait_until(lambda: "has been down" in replica.process.log(), 30, "it has seen the outage")

        primary.start()
        self.expect_keys(pods)
        self.assertEqual(replica.call("DBSIZE"), keys, "the primary may have had older files")
        replica.call("FLUSHALL")
        self.await_layout(pods, shards=3)
        self.expect_keys(pods)

    def test_scales_up_and_down_and_takes_old_volumes_back(self):
        pods = self.declare(primaries=2, replicas=1, extra=2)
        self.form(pods[:4], shards=2)
        databases = range(6)
        for number in databases:
            # A first write would put them all on one shard.
            self.cli("database", "create", number, "--node", pods[0].address)
            pods[0].call_single("SET", "number", number, database=number)
        for pod in pods[4:]:
            pod.start()
        self.await_layout(pods, shards=3)
        members = self.ask("nodes", pods[0])["nodes"]
        self.assertEqual([row["database_count"] for row in members if row["slots"]], [2, 2, 2])

        # The last pod is down during the scale-down, and keeps its keys.
        api = self.api_server(replicas=3)
        pods[5].stop()
        with concurrent.futures.ThreadPoolExecutor() as hooks:
            for said in hooks.map(lambda pod: self.stop_pod(pod, api), pods[3:5]):
                self.assertIn("has left", said)
        self.await_layout(pods[:3], shards=1)
        self.expect_keys(pods[:3])
        for number in databases:
            self.assertEqual(int(pods[0].call_single("GET", "number", database=number)), number)

        for pod in pods[3:]:
            pod.start()
        self.await_layout(pods, shards=3)
        self.expect_keys(pods)

    def test_a_restart_hands_over_and_moves_no_slot(self):
        pods = self.declare(primaries=1, replicas=2)
        primary = self.form(pods, shards=1)[0][0]
        member = primary.node_id()
        self.assertIn("has taken over", self.stop_pod(primary, self.api_server(replicas=3)))
        primary.start()
        self.assertIn(primary, self.await_layout(pods, shards=1)[0][1:])
        self.assertEqual(primary.node_id(), member)
        self.expect_keys(pods)


@slotmesh_only("its probes and its command line")
class PodToolsTest(CliTest):
    def node(self, options):
        node = Node(self.settings, self.folder, options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def test_a_long_script_is_alive(self):
        node = self.node({"busy-reply-threshold": 10})
        with node.connect() as connection, concurrent.futures.ThreadPoolExecutor() as threads:
            script = threads.submit(connection.try_call, "EVAL", "while true do end", 0)
            with node.connect() as other:
                wait_until(lambda: "BUSY" in str(other.try_call("PING")), 10, "the script runs")
                alive = page(node, "/livez")
                other.call("SCRIPT", "KILL")
            self.assertIsInstance(script.result(), RespError)
        self.assertEqual(alive, (200, "alive\n"))
        self.assertEqual(page(node, "/readyz"), (200, "ready\n"))

    def test_a_stuck_engine_is_not_alive(self):
        node = self.node({"busy-reply-threshold": 10, "cluster-node-timeout": 100,
                          "enable-debug-command": "yes"})
        with node.connect() as connection, concurrent.futures.ThreadPoolExecutor() as threads:
            threads.submit(connection.try_call, "DEBUG", "SLEEP", 3600)
            try:
                wait_until(lambda: page(node, "/livez")[0] == 503, 10, "/livez fails")
            finally:
                node.kill()

    def test_pod_zone_writes_a_directive_that_a_node_reads(self):
        api = self.api_server(replicas=1)
        for machine, zone in (("machine-a", b"north-1"), ("machine-b", b"")):
            file = self.path(f"{machine}.conf")
            done = self.cli("pod-zone", machine, "--file", file, *api.options,
                            variables=api.variables)
            self.assertEqual(done.returncode, 0, done.stderr)
            node = self.node({"include": file})
            self.assertEqual(node.call("CONFIG", "GET", "availability-zone")[1], zone)

    def test_pod_zone_names_what_is_wrong(self):
        api = self.api_server(replicas=1)

        def error(machine):
            done = self.cli("pod-zone", machine, *api.options, variables=api.variables)
            self.assertNotEqual(done.returncode, 0)
            return done.stderr

        self.assertIn("with 404", error("machine-c"))
        with open(os.path.join(api.folder, "token"), "w", encoding="utf-8") as file:
            file.write("expired")
        self.assertIn("allow the pod's service account", error("machine-a"))
        issue_certificate(os.path.join(api.folder, "ca"), DAY)
        self.assertIn("certificate verify failed", error("machine-a"))
