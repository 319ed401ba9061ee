"""A node is called and probed as the start scripts of the common container images do it."""

import contextlib
import os
import signal
import subprocess
import unittest

from harness import network
from harness.installed import InstalledNode, read_file, write_file
from harness.process import children_of, run
from harness.settings import valkey_binary
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until

PASSWORD = "of-the-image"
# The server is process 1 of a container. The kernel drops the signals that process 1 does not ask
# for.
AS_PROCESS_1 = ["unshare", "--pid", "--fork", "--mount-proc", "--kill-child"]


def require_process_namespace() -> None:
    if subprocess.run([*AS_PROCESS_1, "true"], capture_output=True, check=False).returncode:
        raise unittest.SkipTest("no process namespace can be made here")


def cli(*arguments):
    """The images pass the password to their probes in the environment."""
    valkey = valkey_binary()
    program = os.path.join(os.path.dirname(valkey), "valkey-cli") if valkey else "redis-cli"
    return run(["env", f"REDISCLI_AUTH={PASSWORD}", program, *arguments], check=False).strip()


def probe(node, *command):
    return cli("-h", node.host, "-p", node.port, *command)


@slotmesh_only("slotmesh-node under other names")
@expand_cases
class ContainerTest(E2eTest):
    def node(self, program):
        node = InstalledNode(self.settings, self.path(self._testMethodName), program)
        self.addCleanup(node.release)
        return node

    @cases("ASSERT", "SEGFAULT")
    def test_process_1_exits_after_the_crash_report_of(self, crash):
        require_process_namespace()
        node = self.node("valkey-server")
        node.words = [*AS_PROCESS_1, node.program, "--bind", node.host, "--port", node.port,
                      "--enable-debug-command", "yes"]
        node.start()
        with node.connect() as connection:
            connection.send("DEBUG", crash)
            wait_until(lambda: not node.is_running(), 20, "the container has stopped")
        cause = signal.SIGABRT if crash == "ASSERT" else signal.SIGSEGV
        node.expect_exit(128 + cause)
        node.expect_crash_report()
        self.assertEqual(node.process.exit_code(), 128 + cause)
        self.assertIn("BUG REPORT END", node.process.log())

    @cases("redis", "valkey")
    def test_the_official_entry_point_runs_it_as_process_1(self, image):
        require_process_namespace()
        node = self.node(f"{image}-server")
        node.environment = {"PATH": f"{os.path.dirname(node.program)}:{os.environ['PATH']}"}
        node.words = [*AS_PROCESS_1, "sh", "-c", 'umask 0077; cd data; exec "$@"', "entry-point",
                      f"{image}-server", "--bind", node.host, "--port", node.port,
                      "--save", 60, 1, "--loglevel", "warning", "--requirepass", ""]
        for count, stop in ((1, signal.SIGTERM), (2, signal.SIGINT)):
            node.start()
            self.assertEqual(node.info("server")["process_id"], "1")
            self.assertEqual(node.call("INCR", "starts"), count)
            node.expect_exit(0)
            os.kill(children_of(node.process.pid)[0], stop)
            wait_until(lambda: not node.is_running(), 10, "the container has stopped")
            self.assertEqual(node.process.exit_code(), 0)
            # Redis's entry point repairs the volume's owner only if it finds no other files.
            self.assertEqual(os.listdir(node.data), ["dump.rdb"])
        self.assertEqual(os.stat(f"{node.data}/dump.rdb").st_mode & 0o077, 0)

    def test_clients_leave_descriptors_for_a_save_under_a_low_limit(self):
        node = self.node("valkey-server")
        # Without this capability, root cannot raise the hard limit either.
        unprivileged = ["setpriv", "--bounding-set=-sys_resource"] if os.geteuid() == 0 else []
        node.words = [*unprivileged, "prlimit", "--nofile=256:256", node.program,
                      "--bind", node.host, "--port", node.port]
        node.start()
        with contextlib.ExitStack() as stack:
            first, *_, last = [stack.enter_context(node.connect(timeout=5)) for _ in range(300)]
            self.assertEqual(first.call("CONFIG", "GET", "maxclients")[1], b"128")
            self.assertIn("max number of clients reached", str(last.read()))
            self.assertEqual(first.call("SAVE"), "OK")

    def of_chart(self, *arguments):
        """Bitnami's chart passes the settings as arguments and included files."""
        node = self.node("redis-server")
        common = node.configure("appendonly yes", 'save ""', 'logfile ""')
        role = write_file(f"{node.folder}/role.conf", 'rename-command FLUSHALL ""\n')
        node.words += ["--requirepass", PASSWORD, "--masterauth", PASSWORD, "--include", common,
                       "--include", role, "--repl-diskless-sync-delay", 0, *arguments]
        return node

    def test_bitnamis_probes_and_stop_script_understand_a_primary_and_a_replica(self):
        primary = self.of_chart()
        replica = self.of_chart("--replicaof", primary.host, primary.port,
                                "--replica-serve-stale-data", "no")
        replica.start()
        # The liveness probe accepts this first word, and the readiness probe only PONG.
        self.assertEqual(probe(replica, "ping").split()[0], "MASTERDOWN")
        primary.start()
        self.assertEqual(probe(primary, "set", "key", "value"), "OK")
        wait_until(lambda: probe(replica, "get", "key") == "value", 20, "the replica has the key")
        self.assertIn("unknown command", probe(primary, "flushall"))
        # Like Valkey, a replica refuses SHUTDOWN while it writes its first append-only file.
        idle = {"aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"}
        wait_until(lambda: idle <= set(probe(replica, "info", "persistence").split()), 20,
                   "the replica has written its file")
        for node in (replica, primary):
            self.assertEqual(probe(node, "ping"), "PONG")
            self.assertEqual(int(read_file(node.pid_file)), node.process.pid)
            node.expect_exit(0)
            self.assertEqual(probe(node, "shutdown"), "")
            wait_until(lambda node=node: not node.is_running(), 10, "the server has stopped")
            self.assertEqual(node.process.exit_code(), 0)


@slotmesh_only("slotmesh-node under other names")
class BitnamiClusterTest(E2eTest):
    def container(self, number):
        host = network.Host(number)
        self.addCleanup(host.close)
        node = InstalledNode(self.settings, self.folder, "valkey-server")
        self.addCleanup(node.release)
        node.host = host.address
        config = node.configure(
            "bind 0.0.0.0 ::", "protected-mode yes", 'logfile ""', "appendonly yes",
            "cluster-enabled yes", f"cluster-config-file {node.data}/nodes.conf",
            f"cluster-announce-ip {host.address}", "cluster-preferred-endpoint-type ip",
            f"requirepass {PASSWORD}", f"primaryauth {PASSWORD}", "io-threads 2")
        extra_flags = ["--cluster-bind", "0.0.0.0", "--cluster-secret", "of-this-test"]
        node.words = [*host.enter, node.program, config, "--daemonize", "no", *extra_flags]
        return node

    def await_ready(self, nodes):
        wait_until(lambda: all("cluster_state:ok" in probe(node, "cluster", "info")
                               for node in nodes), 30, "all readiness probes pass")
        wait_until(lambda: "All 16384 slots covered" in cli("--cluster", "check", nodes[0].address),
                   30, "the creator's check passes")

    def test_the_creator_forms_a_cluster_that_survives_a_restart(self):
        network.join()
        nodes = [self.container(number) for number in range(2, 8)]
        for node in nodes:
            node.start()
        addresses = [node.address for node in nodes]
        created = cli("--cluster", "create", *addresses, "--cluster-replicas", 1, "--cluster-yes")
        self.assertIn("All 16384 slots covered", created)
        self.await_ready(nodes)
        wait_until(lambda: probe(nodes[0], "-c", "set", "key", "value") == "OK", 10, "a write")
        for node in nodes:
            self.assertEqual(node.stop(), 0)
            # The creator forms a new cluster unless this file exists.
            self.assertTrue(os.path.isfile(f"{node.data}/nodes.conf"))
        for node in nodes:
            node.start()
        self.await_ready(nodes)
        wait_until(lambda: probe(nodes[0], "-c", "get", "key") == "value", 10, "the key is back")
