"""Each state of docs/operating/outages.md happens, is described, and ends by the advice."""

import glob
import json
import os
import shutil
import ssl
import time
from typing import Any

import redis

from harness import network
from harness.modules import module
from harness.node import Node
from harness.on_call import await_reported_keys, page, shown_member
from harness.outages import KEYS, PERSISTENT, YEAR, OutageTest
from harness.ports import SINGLE_PORT_OFFSET
from harness.process import run
from harness.resp import Connection, RespError
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import node_timeout, retry_unless, wait_until

_SINGLE_PORT = 6379  # Only on hosts of the test's own network.


@slotmesh_only("the diagnosis")
class LostNodesTest(OutageTest):
    def test_node_down_ends_when_it_starts_again(self):
        first, second, _ = self.form(replicas=1)
        replica = self.cluster.replica_of(second)
        replica.kill()
        finding = self.operator.await_state(first, "node-down", first=True)
        self.assertEqual(finding["text"], f"{replica.address} has failed")
        self.assertEqual(page(first, "/healthz")[0], 200)
        replica.start()
        self.assert_healthy()

    def test_a_replica_stays_valid_while_the_majority_is_away(self):
        validity = {"cluster-replica-validity-factor": 3, "repl-ping-replica-period": 1}
        first, *others = self.form(replicas=1, **validity)
        replica = self.cluster.replica_of(first)
        first.await_field("replication", "in_sync_copies", "2")
        frozen = [*others, *map(self.cluster.replica_of, others)]
        for node in frozen:
            node.process.pause()
        first.kill()
        timeout = int(replica.call("CONFIG", "GET", "cluster-node-timeout")[1]) / 1000
        time.sleep(3 * timeout + 2)
        for node in frozen:
            node.process.resume()
        replica.await_field("replication", "role", "master")

    def test_disk_lost_with_the_identity_of_a_primary_that_has_a_replica(self):
        first, second, _ = self.form(replicas=1)
        second.kill()
        shutil.rmtree(second.folder)
        second.start()
        self.assertIn("add-node", self.operator.await_state(second, "not-formed")["advice"])
        self.operator.follow(first, "node-down")
        self.add_advised_replica(first, second)
        self.assert_healthy()

    def test_disk_lost_with_the_data_of_a_primary_without_a_replica(self):
        first, second, _ = self.form(**PERSISTENT)
        self.lose_data_files(second)
        self.operator.await_state(second, "data-missing", first=True)
        self.operator.await_state(first, "data-missing", first=True)
        self.assertEqual(page(first, "/healthz")[0], 503)
        self.operator.follow(first, "data-missing")
        self.assert_healthy(lost=(second,))

    def test_shard_down(self):
        first, second, _ = self.form()
        keys = second.call("DBSIZE")
        await_reported_keys(first, second, keys)
        second.kill()
        finding = self.operator.follow(first, "shard-down")
        self.assertIn(f"give up the {keys} keys", finding["advice"])
        self.assert_healthy(lost=(second,))

    def test_standby_is_primary_after_a_planned_stop(self):
        first, second, _ = self.form(replicas=1, **{"shutdown-on-sigterm": "failover"})
        self.cluster.replica_of(second).call("CONFIG", "SET", "cluster-replica-no-failover", "yes")
        second.stop()
        second.start()
        self.operator.follow(first, "standby-is-primary")
        self.assertEqual(second.call("ROLE")[0], b"master")
        self.assert_healthy()

    def test_failover_pending_for_a_replica_that_is_not_promoted_automatically(self):
        first, second, _ = self.form(replicas=1, **{"cluster-replica-no-failover": "yes"})
        second.kill()
        self.operator.follow(first, "failover-pending")
        second.start()
        self.assert_healthy()


@slotmesh_only("the diagnosis")
class SharedConfigOutageTest(OutageTest):
    def test_module_missing_and_config_not_applied_end_when_the_module_is_loaded(self):
        first, second, _ = self.form(loadmodule=module("watcher"), **PERSISTENT)
        self.cluster.slotmesh("modules", "require", "watcher")
        self.cluster.slotmesh("config", "set", "watcher.size", 77)
        second.stop()
        path = second.options.pop("loadmodule")
        second.start()
        for state, cause in (("module-missing", "watcher"), ("config-not-applied", "watcher.size")):
            finding = self.operator.await_state(first, state, command=True)
            self.assertIn(second.address, finding["text"])
            self.assertIn(cause, self.operator.try_command(finding["command"])[1])
        second.stop()
        second.options["loadmodule"] = path
        second.start()
        self.assert_healthy()

    def test_rotation_unfinished(self):
        first, _, _ = self.form(appendonly="yes", **{"cluster-secret": "before-the-rotation"})
        self.cluster.slotmesh("secret", "rotate", "--keep-old")
        self.operator.follow(first, "rotation-unfinished")
        finding = self.operator.await_state(first, "retired-secret", first=True, command=True)
        self.assertIn("cluster-secret", self.operator.try_command(finding["command"])[1])
        secret = first.call("CONFIG", "GET", "cluster-secret")[1].decode()
        for node in self.running():
            node.stop()
            node.options["cluster-secret"] = secret
            node.start()
        self.assert_healthy()


@slotmesh_only("the diagnosis")
class LostMajorityTest(OutageTest):
    def test_majority_away_ends_when_the_named_nodes_start(self):
        first, *others = self.form(**PERSISTENT)
        for node in self.nodes:
            node.kill()
        first.start()
        advice = self.operator.await_state(first, "majority-away", first=True)["advice"]
        self.assertNotIn("create", advice)
        for node in others:
            self.assertIn(node.address, advice)
            node.start()
        self.assert_healthy()

    def test_majority_away_for_good(self):
        first, *others = self.form(**PERSISTENT)
        for node in others:
            node.kill()
        self.operator.follow(first, "majority-away")
        self.operator.follow(first, "shard-down")
        self.operator.follow(first, "shard-down")
        self.assert_healthy(lost=tuple(others))

    def test_lost_voters_return_after_a_recovery_without_their_ledger(self):
        first, *others = self.form(**PERSISTENT)
        for node in others:
            node.call("CLUSTER", "SAVECONFIG")
            node.kill()
        self.operator.follow(first, "majority-away")
        advice = self.operator.await_state(first, "shard-down", first=True)["safe_step"]
        self.assertIn("first move its ledger folder and nodes.conf.map away", advice)
        for node in others:
            shutil.rmtree(os.path.join(node.folder, "ledger"))
            os.remove(os.path.join(node.folder, "nodes.conf.map"))
            node.start()
        self.assert_healthy()

    def test_address_changed_on_one_node_needs_no_command(self):
        _, second, _ = self.form(**PERSISTENT)
        second.kill()
        second.move_to("127.0.0.2")
        second.start()
        self.assert_healthy()

    def test_address_changed_on_all_nodes(self):
        first, _, _ = self.form(**PERSISTENT)
        for node in self.nodes:
            node.kill()
        for node in self.nodes:
            node.move_to("127.0.0.2")
            node.start()
        self.operator.follow(first, "address-changed")
        self.assert_healthy()

    def test_ledger_missing_on_one_node_ends_when_the_others_start(self):
        first, *others = self.form(**PERSISTENT)
        for node in self.nodes:
            node.kill()
        shutil.rmtree(os.path.join(first.folder, "ledger"))
        first.start()
        self.operator.await_state(first, "ledger-missing", first=True)
        for node in others:
            node.start()
        self.assert_healthy()

    def test_ledger_missing_on_all_nodes(self):
        first, _, _ = self.form(**PERSISTENT)
        for node in self.nodes:
            node.call("CLUSTER", "SAVECONFIG")
            node.stop()
        for node in self.nodes:
            shutil.rmtree(os.path.join(node.folder, "ledger"))
            node.start()
        self.operator.follow(first, "ledger-missing")
        self.assert_healthy()


@slotmesh_only("the diagnosis")
class CopiesTest(OutageTest):
    def test_shard_without_copy(self):
        first, second, _ = self.form(replicas=1)
        self.cluster.replica_of(second).call("CLUSTER", "REPLICATE", "NO", "ONE")
        self.operator.follow(first, "shard-without-copy")
        self.assert_healthy()

    def test_a_member_without_a_vote_names_the_leader(self) -> None:
        self.form(replicas=1)

        def shown_alike() -> bool:
            words = ("status", "-o", "json", "--node")
            views = [json.loads(run([self.settings.cli_binary, *words, node.address]))
                     for node in self.nodes]
            retry_unless(not all(member["voter"] for member in views[0]["nodes"]), views[0])
            return len({(view["leader"], view["term"]) for view in views}) == 1

        wait_until(shown_alike, 10, "all members show the same leader and term", pause=0.2)

    def test_too_few_copies(self):
        first, second, _ = self.form()
        second.call("CONFIG", "SET", "min-replicas-to-write", 1)
        self.operator.follow(first, "too-few-copies")
        self.assert_healthy()

    def test_a_replica_that_waits_for_a_delayed_copy_is_no_warning(self):
        first, _, _ = self.form(**{"repl-diskless-sync-delay": 3})
        new = self.make_node(**{"repl-diskless-sync-delay": 3})
        new.start()
        self.cluster.slotmesh("add-node", new.address)
        wait_until(lambda: new.call("CLUSTER", "REPLICATE", first.node_id()), 5, "it follows")
        seen = set()

        def linked():
            seen.update(new.cluster_info()["cluster_findings"].split(","))
            return new.info("replication").get("master_link_status") == "up"

        wait_until(linked, 10, "the replica has its copy")
        self.assertNotIn("replica-link-down", seen)

    def test_replica_lagging_and_full_syncs_repeat(self):
        first, second, _ = self.form(replicas=1, **{"repl-ping-replica-period": 1,
                                                    "enable-debug-command": "yes"})
        replica = self.cluster.replica_of(second)
        replica.call("CLIENT", "PAUSE", 600_000, "WRITE")
        wait_until(lambda: int(second.info("replication")["replicas_lag_seconds"]) >= 10, 30, "lag")
        finding = self.operator.await_state(first, "replica-lagging")
        self.assertIn(f"port={replica.port}", self.operator.type_command(finding["command"]))
        replica.call("CLIENT", "UNPAUSE")
        self.assert_healthy()
        for _ in range(3):
            second.call("DEBUG", "CHANGE-REPL-ID")
            second.call("CLIENT", "KILL", "TYPE", "replica")
            wait_until(lambda: "online" in second.info("replication").get("slave0", ""), 30, "sync")
        finding = self.operator.await_state(first, "full-syncs-repeat")
        self.assertIn("another replication history", self.operator.type_command(finding["command"]))

    def test_replica_link_down(self):
        first, second, _ = self.form(replicas=1)
        replica = self.cluster.replica_of(second)
        second.call("ACL", "SETUSER", "default", "-psync", "-sync")
        second.call("CLIENT", "KILL", "TYPE", "replica")
        finding = self.operator.await_state(first, "replica-link-down", first=True)
        self.assertIn(replica.address, finding["text"])
        wait_until(lambda: "NOPERM" in replica.process.log(), 5, "the replica has been refused")
        self.assertIn("NOPERM", self.operator.type_command(finding["command"]))
        # During each new handshake, the link shows as syncing.
        wait_until(lambda: shown_member(first, replica).get("link") == "down", 10, "the link shows")
        second.call("ACL", "SETUSER", "default", "+@all")
        self.assert_healthy()


@slotmesh_only("the diagnosis")
class ResourcesTest(OutageTest):
    def test_save_failing(self):
        first, second, _ = self.form()
        self.break_saving(second)
        finding = self.operator.await_state(first, "save-failing", first=True)
        self.assertIn("MISCONF", finding["consequence"])
        self.assertRaisesRegex(RespError, "MISCONF", second.call, "SET", self.key_of(second), 1)
        with redis.Redis(first.host, first.port) as client:
            self.assertEqual(client.execute_command("CLUSTER INFO")["cluster_health"], "error")
        self.repair_saving(second)
        self.operator.follow(first, "save-failing")
        self.assert_healthy()

    def test_memory_full(self):
        first, second, _ = self.form()
        self.fill_memory(second)
        self.assertRaisesRegex(RespError, "OOM", second.call, "SET", self.key_of(second), 1)
        self.assertEqual(self.operator.follow(first, "memory-full")["severity"], "error")
        self.assert_healthy()

    def test_memory_full_in_a_whole_database(self) -> None:
        second = self.make_node()
        single_port = second.options["single-port"] = second.port + SINGLE_PORT_OFFSET
        first = next(node for node in self.form() if node is not second)
        database = f"slotmesh database --node {second.address}"
        limit = "--maxmemory 1mb --maxmemory-policy noeviction"
        self.operator.type_command(f"{database} create 0 --on {second.address} {limit}")
        with Connection(single_port, second.host, 60) as client:
            client.call("SET", "ballast", "x" * 2_000_000)
            self.assertRaisesRegex(RespError, "OOM", client.call, "SET", "more", 1)
        finding = self.operator.await_state(first, "memory-full", first=True)
        self.assertIn(f"a whole database on {second.address}", finding["text"])
        self.operator.type_command(f"{database} set 0 --maxmemory 10mb")
        self.assert_healthy()

    def test_a_cache_that_is_full_by_design_is_healthy(self):
        _, second, _ = self.form(**{"maxmemory-policy": "allkeys-lru"})
        second.call("CONFIG", "SET", "maxmemory", int(second.info()["used_memory"]) + 2_000_000)
        tag = self.key_of(second)
        with second.connect() as connection:
            for number in range(200):
                connection.call("SET", f"{{{tag}}}:{number}", "x" * 50_000)
                self.assertIn(b"cluster_health:ok", connection.call("CLUSTER", "INFO"))
        self.assertGreater(int(second.info("stats")["evicted_keys"]), 0)

    def test_clock_jumped(self):
        jumping = self.make_node_with_own_clock()
        _, second, _ = self.form()
        self.clock.shift(3600)
        for node in (jumping, second):
            finding = self.operator.await_state(node, "clock-skew", first=True)
            self.assertRegex(finding["text"], f"the clock of {jumping.address} is .* ahead of")
        self.assertEqual(jumping.call("SET", self.key_of(jumping), self.key_of(jumping)), "OK")
        self.operator.type_command(finding["command"])
        self.assert_healthy()

    def test_certificate_expiring(self):
        first, second, _ = self.form()
        self.open_tls_port(second, seconds_left=86400)
        self.operator.await_state(first, "certificate-expiring", first=True)
        self.issue_certificate(YEAR)
        self.operator.follow(first, "certificate-expiring")
        self.assert_healthy()

    def test_certificate_expired(self):
        first, second, _ = self.form()
        port = self.open_tls_port(second, seconds_left=3)

        def ping():
            tls = ssl.create_default_context(cafile=os.path.join(self.home, "node.crt"))
            with Connection(port, second.host, 10, 2, tls) as connection:
                return connection.call("PING")

        def is_refused():
            try:
                ping()
            except ssl.SSLError as error:
                return "expired" in str(error)
            return False

        self.assertEqual(self.operator.await_state(first, "certificate-expired")["command"], "")
        wait_until(is_refused, 2, "a client refuses the certificate")
        self.issue_certificate(YEAR)
        self.assert_healthy()
        self.assertEqual(ping(), "PONG")

    def test_versions_mixed(self):
        first, second, _ = self.form(replicas=1)
        odd = self.cluster.replica_of(second)
        self.run_another_version(odd)
        finding = self.operator.follow(first, "versions-mixed")
        self.assertRegex(finding["text"], rf"9\.\S+ on {odd.address}")
        self.assert_healthy()


@slotmesh_only("the diagnosis")
class BlockedNodeTest(OutageTest):
    """The cluster has a secret, which the tool normally gets from the asked node's client port."""

    SECRET = {"cluster-secret": "only the nodes know it"}

    def send(self, node: Node, *words: object) -> None:
        """Sends a request without waiting for its reply."""
        connection = node.connect()
        self.addCleanup(connection.close)
        connection.send(*words)

    def test_busy_script(self) -> None:
        first, second, _ = self.form(**self.SECRET, **{"busy-reply-threshold": 100})
        second_id = second.node_id()
        self.send(second, "EVAL", "while true do end", 0)
        self.assertEqual(self.operator.await_checked(second, "node-busy")["node"], second_id)
        self.assertIn("Slow script", self.operator.type_command(f"slotmesh logs {second.address}"))
        self.assertEqual(page(second, "/healthz"), (503, "busy\nnode-busy\n"))
        self.assertIn('state="node-busy"', page(second, "/metrics")[1])
        self.assertIn("SCRIPT KILL", self.operator.follow(first, "node-busy")["command"])
        self.send(second, "EVAL", "while true do end", 0)
        self.operator.await_checked(second, "node-busy")
        self.assertIn("killed", self.operator.type_command(f"slotmesh unblock {second.address}"))
        self.assert_healthy()

    def test_stuck_engine(self) -> None:
        first, second, _ = self.form(**{"busy-reply-threshold": 600_000})
        self.send(second, "DEBUG", "SLEEP", 600)
        self.addCleanup(second.kill)
        wait_until(lambda: page(second, "/healthz")[0] != 200, 10, "the command has started")
        self.assertEqual(page(second, "/healthz"), (503, "busy\n"))
        self.assertIn("stuck", self.operator.await_checked(second, "node-busy")["text"])
        self.assertIn(second.address, self.operator.await_checked(first, "node-busy")["text"])

    def test_clients_full(self) -> None:
        first, second, _ = self.form(**self.SECRET)
        self.send(second, "CONFIG", "SET", "maxclients", 1)
        refusal = self.operator.await_checked(second, "clients-full")
        self.assertIn("SLOTMESH_SECRET", refusal["advice"])
        with_secret = f"SLOTMESH_SECRET='{self.SECRET['cluster-secret']}' slotmesh logs"
        self.assertIn("Ready", self.operator.type_command(f"{with_secret} {second.address}"))
        self.operator.follow(first, "clients-full")
        self.assert_healthy()

    def test_clients_paused(self) -> None:
        first, second, _ = self.form(**self.SECRET)
        for kind in ("WRITE", "ALL"):
            second.call("CLIENT", "PAUSE", 600_000, kind)
            self.assertNotEqual(self.operator.findings(first), [], "clients fail from the start")
            self.assertIn(kind, self.operator.follow(first, "clients-paused")["text"])
            self.assert_healthy()

    def test_requests_fail_for_a_reason_that_no_member_knows(self) -> None:
        first, second, _ = self.form()
        offset = second.info("replication")["master_repl_offset"]
        changes = second.info("persistence")["rdb_changes_since_last_save"]
        self.assertEqual(self.operator.findings(first), [])
        self.assertIn("cmdstat_setrange", second.info("commandstats"))
        self.assertEqual(second.info("replication")["master_repl_offset"], offset)
        self.assertEqual(second.info("persistence")["rdb_changes_since_last_save"], changes)
        self.send(second, "CONFIG", "SET", "bind", "127.0.0.2")
        self.assertIn(f"a connection to {second.address} fails",
                      self.operator.await_checked(first, "requests-fail")["text"])


@slotmesh_only("the diagnosis")
class SilentRisksTest(OutageTest):
    def test_files_missing(self) -> None:
        first, second, _ = self.form(replicas=1, **PERSISTENT)
        second.expect_exit(1)  # A node shuts down when it cannot write its ledger.
        for name in ("appendonlydir", "ledger"):
            shutil.rmtree(os.path.join(second.folder, name))
        for path in glob.glob(os.path.join(second.folder, "nodes.conf*")):
            os.remove(path)
        for verb in ("BGREWRITEAOF", "failover", "remove-node"):
            self.assertIn(verb, self.operator.follow(first, "files-missing")["command"])
        second.kill()
        self.add_advised_replica(first)
        self.assert_healthy()

    def test_users_and_settings_differ(self) -> None:
        first, second, _ = self.form(replicas=1, **PERSISTENT, **BlockedNodeTest.SECRET)
        replica = self.cluster.replica_of(second)
        replica.call("CONFIG", "SET", "appendonly", "no", "maxmemory", "100mb")
        for node in self.nodes:
            node.call("ACL", "SETUSER", "app", "on", ">old" if node is replica else ">new")
        users, settings = self.operator.findings(first)
        self.assertIn(f"'app' has other passwords on {replica.address} than", users["text"])
        self.assertIn("passwords", self.operator.type_command(users["command"]))
        self.assertIn("appendonly no instead of yes, maxmemory 104857600", settings["text"])
        self.operator.type_command(settings["command"])
        replica.call("ACL", "SETUSER", "app", "<old", ">new")
        self.assert_healthy()

    def test_a_node_with_a_wrong_secret_is_never_told_to_recover(self) -> None:
        first, second, _ = self.form(**PERSISTENT, **BlockedNodeTest.SECRET)
        second.kill()
        second.options["cluster-secret"] = "it was mistyped"
        second.start()
        commands = set()

        # For a moment, check shows only node-cut-off. No look may advise more than the log.
        def names_the_cause(node: Node) -> bool:
            findings = self.operator.findings(node)
            commands.update(finding["command"] for finding in findings)
            return bool(findings) and findings[0]["state"] == "wrong-credentials"

        for node in (second, first):
            wait_until(lambda n=node: names_the_cause(n), 30, f"check on {node} names the cause")
        for command in commands:
            self.assertRegex(command, "^(slotmesh logs .*)?$")


class NodeWithPages(network.NetworkNode):
    @property
    def metrics_address(self) -> str:
        return super().metrics_address.replace("127.0.0.1", self.host)


@slotmesh_only("the diagnosis")
class DroppedPacketsTest(OutageTest):
    """Each node is alone on a host of the test's own network."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        network.join()

    def make_node(self, **options: Any) -> network.NetworkNode:
        host = network.Host(len(self.nodes) + 2)
        common = {"cluster-node-timeout": node_timeout(1000), "http-bind": host.address}
        node = NodeWithPages(self.settings, self.home, host, {**common, **options})
        self.addCleanup(node.release)
        self.nodes.append(node)
        return node

    def test_a_replica_that_is_cut_from_the_client_port_of_its_primary(self) -> None:
        first, second, _ = self.form(replicas=1)
        replica = self.cluster.replica_of(second)
        rule = ["to", second.host, "ipproto", "tcp", "dport", str(second.port), "blackhole"]
        run([*replica.at.enter, "/usr/sbin/ip", "rule", "add", *rule])
        for node in (first, second, replica):
            finding = self.operator.await_state(node, "replica-link-down", first=True)
            self.assertIn(f"{replica.address} cannot replicate", finding["text"])
        run([*replica.at.enter, "/usr/sbin/ip", "rule", "del", *rule])
        self.assert_healthy()

    def test_a_replica_drops_a_link_that_acknowledges_nothing(self) -> None:
        _, second, _ = self.form(replicas=1, **{"repl-timeout": 3600})
        replica = self.cluster.replica_of(second)
        second.at.admit(replica.at, second.port, possible=False)
        replica.await_link("down")
        second.at.admit(replica.at, second.port)
        self.assert_healthy()
        self.assertEqual(second.info("stats")["sync_full"], "1")

    def test_relay_fails(self) -> None:
        first, second, third = self.form(**{"single-port": _SINGLE_PORT})
        self.operator.type_command(
            f"slotmesh database create 0 --on {second.address} --node {second.address}"
        )
        second.at.admit(first.at, second.port, possible=False)
        with Connection(_SINGLE_PORT, first.host, 120) as client:
            client.send("SET", "relayed", 1)
            finding = self.operator.await_state(third, "relay-fails", first=True)
            self.assertIn(f"{first.address} cannot reach {second.address}", finding["text"])
            second.at.admit(first.at, second.port)
            self.assertEqual(client.read(), "OK")
        self.assert_healthy()


@slotmesh_only("the diagnosis")
class SlotsTest(OutageTest):
    def test_slots_moving_without_progress(self):
        first, second, third = self.form()
        self.stall_move(second, third)
        finding = self.operator.follow(first, "move-stalled")
        self.assertRegex(finding["text"], r"has sent [1-9]\d* keys? in [1-9]")
        self.assert_healthy()

    def test_slots_open(self):
        first, second, third = self.form()
        slot = hash_slot(self.key_of(second))
        third.call("CLUSTER", "SETSLOT", slot, "IMPORTING", second.node_id())
        second.call("CLUSTER", "SETSLOT", slot, "MIGRATING", third.node_id())
        self.operator.follow(first, "slots-open")
        self.assert_healthy()

    def test_keys_stranded(self):
        first, second, third = self.form()
        key = self.key_of(second)
        third.call("CLUSTER", "SETSLOT", hash_slot(key), "IMPORTING", second.node_id())
        second.call("MIGRATE", third.host, third.port, key, 0, 60_000)
        third.call("CLUSTER", "SETSLOT", hash_slot(key), "STABLE")
        self.assertIsNone(second.call("GET", key))
        self.operator.follow(first, "keys-stranded")
        self.assert_healthy()

    def test_slots_unassigned(self):
        first, second, _ = self.form()
        used = {hash_slot(key) for key in KEYS}
        second.call("CLUSTER", "DELSLOTS", min(set(self.cluster.slots_of(second)) - used))
        self.operator.follow(first, "slots-unassigned")
        self.assert_healthy()
