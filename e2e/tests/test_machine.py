"""slotmesh init, machine up and machine stop, on hosts without systemd."""

import datetime
import os
import re
import shutil
import signal
import socket
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import network
from harness.machines import Machines
from harness.process import Process
from harness.settings import ROOT
from harness.shard_writers import ShardWriters
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

A, B, C = "10.0.0.11", "10.0.0.12", "10.0.0.13"
UP = f"ssh {A} sudo slotmesh machine up"
BUNDLE = f"prod/{A}.bundle"


class _Machines(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        network.join()

    def setUp(self):
        self.machines = Machines(self.settings, self.path(self._testMethodName), 3)
        self.addCleanup(self.machines.close)
        self.shell = self.machines.shell

    def state(self):
        files = [*self.machines.folder.glob(f"{A}/*.*"), *self.machines.keys.glob("*")]
        times = {file: file.stat().st_mtime_ns for file in files if file.suffix != ".log"}
        return times, [self.machines.pids(host) for host in self.machines.hosts]

    def assert_refused(self, script, reason):
        before = self.state()
        code, output = self.machines.attempt(script)
        self.assertIn(code, (1, 2), output)
        self.assertIn(reason, output)
        self.assertNotRegex(output, "[0-9a-f]{64}")
        self.assertEqual(self.state(), before)


@slotmesh_only("slotmesh's tool")
class MachineUpTest(_Machines):
    def setUp(self):
        super().setUp()
        self.shell(f"slotmesh init prod --host {A},{B},{C} --nodes 2")

    def test_a_damaged_or_foreign_bundle_changes_nothing(self):
        for installed in (False, True):
            for source, reason in (
                (f"head -c 900 {BUNDLE}", "cut short"),
                (f"sed s/7000/7100/ {BUNDLE}", "checksum"),
                (f"iconv -t UTF-16 {BUNDLE}", "UTF-16"),
                ("true", "empty"),
                ("cat prod/cluster.json", "no bundle"),
                (f"cat prod/{B}.bundle", f"for the host {B}"),
            ):
                self.assert_refused(f"{source} | {UP} -", reason)
            self.assertEqual((self.machines.folder / A).exists(), installed)
            self.shell(f"sed 's/$/\\r/' {BUNDLE} | {UP} -")
        self.shell(f"XDG_CONFIG_HOME=$PWD/elsewhere slotmesh init prod --dir twin --host {A}")
        self.assert_refused(f"{UP} twin/{A}.bundle", "but this machine runs the cluster prod")
        self.shell(f"cp {BUNDLE} old; slotmesh init prod --renew; {UP} {BUNDLE}")
        self.assert_refused(f"{UP} old", "outdated")

    def test_repeating_changes_nothing_and_edits_are_kept(self):
        self.shell(f"{UP} {BUNDLE} --memory 200mb")
        admin = self.machines.endpoint(A, user="admin")
        self.assertEqual([admin.call("CONFIG", "GET", f"script-{name}")[1]
                          for name in ("time-limit", "max-memory")], [b"30000", b"10%"])
        admin.call("CONFIG", "REWRITE")
        self.shell(f"echo 'maxclients 77' >>{A}/cluster.conf; echo 'hz 11' >>{A}/machine.conf")
        before = self.state()
        self.shell(f"slotmesh init prod --host {A},{B},{C} --nodes 2; {UP} {BUNDLE}; {UP}")
        self.assertEqual(self.state(), before)
        self.assert_refused(f"{UP} --memory 300mb", "machine.conf was edited")
        self.shell(f"rm {A}/machine.conf; {UP} --memory 300mb")
        self.machines.machine(A, "stop")
        self.shell(UP)
        self.assertEqual(admin.call("CONFIG", "GET", "maxclients")[1], b"77")
        self.assertEqual(int(admin.call("CONFIG", "GET", "maxmemory")[1]), 150 << 20)
        self.assertEqual(len(set(self.shell(f"grep -h auto-aof {A}/700?.conf").splitlines())), 2)

    def test_a_taken_port_a_wrong_setting_and_a_foreign_node_are_refused(self):
        self.shell(f"mkdir {A}; echo 'no-such-directive 1' >{A}/cluster.conf")
        self.assert_refused(f"{UP} {BUNDLE}", "no-such-directive")
        self.shell(f"rm {A}/cluster.conf; echo 'port 7001' >{A}/7001.conf")
        self.assert_refused(f"{UP} {BUNDLE}", "7001.conf belongs to a node")
        self.shell(f"rm {A}/7001.conf")
        other = Process([self.machines.folder / "bin/ssh", A, "redis-server", "--port", 12001],
                        self.folder)
        other.start()
        self.addCleanup(other.kill)
        wait_until(lambda: "12001" in self.shell(f"ssh {A} ss -Hltn"), 10, "the port is taken")
        self.assert_refused(f"{UP} {BUNDLE}", "another program has the port 12001")

    def test_a_node_that_cannot_start_fails_the_command(self):
        self.shell(f"{UP} {BUNDLE}")
        self.machines.machine(A, "stop")
        code, output = self.machines.attempt(f"echo 'no-such-directive 1' >>{A}/7001.conf; {UP}")
        self.assertEqual(code, 1)
        self.assertRegex(output, "(?s)port 7001 has ended.*no-such-directive")

    def test_a_cluster_on_loopback_grows_and_shrinks(self):
        local = f"ssh {A} slotmesh"
        self.shell(f"{UP} --nodes 2 --memory 200mb; {local} call -c 7000 set key value")
        self.assert_refused(f"{UP} {BUNDLE}", "a cluster on loopback")
        self.assert_refused(f"{UP} --nodes 3", "--accept-data-loss")
        self.shell(f"{UP} --nodes 3 --memory 300mb")
        self.assertIn("cluster_size:3", self.shell(f"{local} call 7000 cluster info"))
        self.assert_refused(f"{UP} --nodes 2", "remove-node 127.0.0.1:7002")
        self.shell(f"{local} remove-node 7002; rm {A}/7002.conf; {UP} --nodes 2")
        self.assertEqual(len(self.machines.pids(A)), 2)
        self.machines.machine(A, "stop")
        self.assertEqual(self.machines.pids(A), [])
        self.shell(UP)
        self.assertIn("value", wait_until(lambda: self.shell(f"{local} call -c 7000 get key"), 20,
                                          "the cluster serves"))

    def test_create_names_a_host_that_does_not_run(self):
        self.shell(f"{UP} {BUNDLE}")
        code, output = self.machines.attempt("slotmesh create --profile prod --replicas 1")
        self.assertEqual(code, 3)
        self.assertIn(f"{B}.bundle on {B}", output)


@slotmesh_only("slotmesh's tool")
class InitTest(_Machines):
    def issue(self, name, usage="serverAuth,clientAuth"):
        self.shell(f"""mkdir -p own; cd own
            key="-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            [ -e ca.crt ] || openssl req -x509 $key -subj /CN=ca -keyout ca.key -out ca.crt
            openssl req -x509 $key -subj /CN={name} -CA ca.crt -CAkey ca.key -keyout {name}.key \\
                -out {name}.crt -addext subjectAltName=IP:{A} -addext extendedKeyUsage={usage}""")

    def test_it_overwrites_no_other_cluster(self):
        self.assertIn("--arbiter", self.shell(f"slotmesh init prod --host {A},{B}"))
        self.assert_refused(f"slotmesh init prod --host {C}", "--add-host")
        self.assert_refused(f"slotmesh init prod --dir new --host {C}", "another cluster")
        self.assert_refused(f"slotmesh init test --dir bin --host {C}", "has other files")
        self.assert_refused(f"slotmesh init prod --add-host {A}=z", "already")
        self.assert_refused("slotmesh init test --renew", "has no cluster")
        self.shell("mv prod/ca.key .")
        self.assert_refused("cd bin; slotmesh init prod --renew", "ca.key")

    def test_the_printed_name_fits_the_certificate_of_every_host(self):
        names = {host: f"db{number}.test" for number, host in enumerate(self.machines.hosts, 1)}
        (self.machines.folder / "hosts").write_text(
            "".join(f"{host} {name}\n" for host, name in names.items()))
        self.shell("unshare --mount sh -ec 'mount --bind hosts /etc/hosts; "
                   f"slotmesh init prod --nodes 1 --host {','.join(names.values())}'")
        for host, name in names.items():
            self.machines.machine(host, f"up prod/{name}.bundle")
        self.assertIn("rediss://app@db1.test:7000", self.shell("slotmesh create --profile prod"))
        for host in names:
            tls = self.machines.endpoint(host).tls()
            with socket.create_connection((host, 7000)) as plain:
                tls.wrap_socket(plain, server_hostname="db1.test").close()

    def test_it_prints_the_expiry_and_warns_of_a_lifetime_that_apple_rejects(self):
        printed = self.shell(f"slotmesh init prod --host {A},{B},{C}")
        self.assertNotIn("warning", printed)
        dates = self.shell("openssl x509 -in prod/operator.crt -noout -dates -dateopt iso_8601")
        start, end = map(datetime.datetime.fromisoformat, re.findall("=(.*)", dates))
        self.assertLess(end - start, datetime.timedelta(days=825))
        self.assertIn(f"Renew the certificates before {end:%Y-%m-%d %H:%M} UTC", printed)
        self.assertIn("825 days", self.shell("slotmesh init prod --renew --valid-for 1826d"))

    def test_certificates_of_another_ca_are_checked_and_used(self):
        init = f"slotmesh init prod --host {A} --nodes 1 --certificates own"
        self.issue("operator")
        self.assert_refused(init, f"{A}.crt")
        self.issue(A, "serverAuth")
        self.assert_refused(init, "clientAuth")
        self.issue(A)
        self.shell(f"{init}; {UP} {BUNDLE}; slotmesh create --profile prod")
        self.shell("cmp own/ca.crt prod/ca.crt")
        self.assert_refused("slotmesh init prod --renew", "--certificates")
        self.issue(B)
        self.assert_refused(f"slotmesh init prod --add-host {B} --certificates own", f"IP:{B}")

    def test_bundles_move_a_cluster_to_another_ca_in_three_steps(self):
        self.shell(f"slotmesh init prod --host {A} --nodes 1; {UP} {BUNDLE}")
        self.shell("slotmesh create --profile prod")
        pids = self.machines.pids(A)
        self.issue("operator")
        self.issue(A)
        self.shell("cp own/ca.crt new.crt; cat prod/ca.crt >>own/ca.crt")
        for before, renew in (("true", ""), ("true", "--renew"), ("cp new.crt own/ca.crt", "")):
            self.shell(f"{before}; slotmesh init prod --certificates own {renew}; {UP} {BUNDLE}")
            wait_until(lambda: self.machines.attempt("slotmesh --profile prod status")[0] == 0, 30,
                       "the tool and the node trust each other")
        self.shell("cmp new.crt prod/ca.crt")
        self.assertEqual(self.machines.pids(A), pids)

    def test_create_prints_the_ip_address_if_a_brought_certificate_lacks_the_name(self):
        self.issue("operator")
        self.issue("db1.test")
        (self.machines.folder / "hosts").write_text(f"{A} db1.test\n")
        self.shell("unshare --mount sh -ec 'mount --bind hosts /etc/hosts; "
                   "slotmesh init prod --nodes 1 --host db1.test --certificates own'")
        printed = self.shell(f"{UP} prod/db1.test.bundle; slotmesh create --profile prod")
        self.assertIn(f"rediss://app@{A}:7000", printed)

    def test_the_tool_outwaits_a_renewal_of_its_own_certificate(self):
        self.shell(f"slotmesh init prod --host {A} --nodes 1; {UP} {BUNDLE}")
        self.shell("slotmesh create --profile prod")
        key, status = "prod/operator.key", "slotmesh --profile prod status"
        self.shell(f"cp {key} old; slotmesh init prod --renew; mv {key} new; cp old {key}")
        self.assert_refused(status, "operator.key")
        # Each read gets a pipe of its own, and every other pipe has the old key.
        self.shell(f"""
            next_pipe() {{ mkfifo pipe; mv pipe {key}; }}
            serve() {{ {{ next_pipe; cat $1; }} >{key}; }}
            next_pipe
            while :; do serve old; serve new; done &
            trap 'kill $!' EXIT
            {status}""")

    def test_the_manuals_directives_make_a_valid_node(self):
        page = Path(ROOT, "docs/operating/security.md").read_text("utf-8")
        lines = re.search(r"by hand\n.*?```\n(.*?)```", page, re.DOTALL)[1]
        self.issue("node")
        (self.machines.folder / "node.conf").write_text(lines.replace("/etc/slotmesh", "own"))
        self.shell(f"ssh {A} slotmesh-node --check-config node.conf")

    def test_a_lost_host_is_replaced_at_its_address(self):
        self.machines.form(nodes=2)
        self.machines.await_findings()
        self.machines.kill(A)
        shutil.rmtree(self.machines.folder / A)
        self.assert_refused(f"slotmesh init prod --remove-host {A}", "still has members")
        for port in (7000, 7001):
            remove = f"slotmesh --profile prod remove-node {A}:{port}"
            wait_until(lambda remove=remove: self.shell(remove), 20, "the member is removed")
        self.shell(f"slotmesh init prod --remove-host {A} --add-host {A}")
        self.machines.install(A)
        self.machines.await_findings("primaries-uneven")
        roles = [node["role"] for node in self.machines.tool("status")["nodes"]]
        self.assertEqual(sorted(roles), ["primary"] * 3 + ["replica"] * 3)

    def test_a_removed_host_joins_again_with_its_old_files(self):
        self.machines.form(nodes=1, hosts=f"--host {A},{B}")
        self.shell(f"cp -a prod backup; slotmesh init prod --add-host {C}")
        self.machines.install(C)
        self.shell(f"slotmesh --profile prod remove-node {C}:7000")
        self.shell(f"slotmesh init prod --remove-host {C}; slotmesh init prod --add-host {C}")
        output = self.machines.machine(C, f"up prod/{C}.bundle")
        self.assertEqual(len(self.machines.members()), 3, output)

        self.shell(f"{UP} {BUNDLE}; rm -r prod; mv backup prod")
        self.assertIn(f"{C} has members, but no bundle", self.shell("slotmesh init prod"))
        self.shell("echo new >new; slotmesh --profile prod users set machine resetpass "
                   "--new-password-file new")
        self.assert_refused("slotmesh init prod", "machine.password")
        renew = "cp new prod/machine.password; slotmesh init prod; slotmesh init prod --renew"
        self.shell(f"{renew}; {UP} {BUNDLE}")


@slotmesh_only("slotmesh's tool")
class MachineStopTest(_Machines):
    def stop(self, host):
        return f"ssh {host} sudo slotmesh machine stop --wait 1s"

    def test_each_machine_stops_under_synced_writes_without_a_loss(self):
        self.machines.form(nodes=2)
        self.shell("slotmesh --profile prod secret rotate")
        with ShardWriters(self.machines.members()) as writers:
            for host in self.machines.hosts:
                self.machines.machine(host, "stop --wait 2m")
                self.assertEqual(self.machines.pids(host), [])
                writers.await_writes()
                self.machines.machine(host, "up")
        self.assertEqual((writers.lost(), writers.errors()), (0, {}))

    def test_it_refuses_while_the_cluster_needs_the_machine(self):
        self.machines.form(nodes=2)
        self.machines.await_findings()
        self.shell("slotmesh --profile prod config set min-in-sync 2")
        self.assert_refused(self.stop(A), "would refuse writes")
        self.shell("slotmesh --profile prod config reset min-in-sync")
        with ThreadPoolExecutor() as pool:
            scripts = [self.stop(host).replace("1s", "8s") for host in (A, B)]
            self.assertEqual(sorted(code for code, _ in pool.map(self.machines.attempt, scripts)),
                             [0, 1])
        self.assert_refused(self.stop(C), "cannot spare")
        os.kill(self.machines.pids(C)[0], signal.SIGSTOP)
        self.machines.machine(C, "stop --force")
        self.assertEqual(self.machines.pids(C), [])

    def test_two_hosts_can_spare_either_only_with_an_arbiter(self):
        self.machines.form(nodes=2, hosts=f"--host {A},{B}")
        self.machines.await_findings()
        voters = [node["host"] for node in self.machines.tool("status")["nodes"] if node["voter"]]
        needed = max(voters, key=voters.count)
        self.assert_refused(self.stop(needed), "majority")
        self.shell(f"slotmesh init prod --arbiter {C}")
        self.machines.install(C)
        with ShardWriters(self.machines.members()) as writers:
            self.machines.machine(needed, "stop --wait 2m")
        self.assertEqual((writers.lost(), writers.errors()), (0, {}))
