"""The advice of slotmesh import and export names the options of the server that refuses."""

import dataclasses

from harness.node import Node, PasswordNode
from harness.process import attempt
from harness.single_port import SinglePortTest
from harness.tls import Certificates, TlsNode

EXIT_UNREACHABLE = 3
EXIT_NOT_LET_IN = 4
ROLES = {"import": "source", "export": "target"}
# As in docs/migrating.md.
SOURCE_RIGHTS = "~* +@read +@connection +info +cluster|slots +cluster|nodes +function|list"
# Earlier manuals gave these.
EXPORT_RIGHTS = "~* +@read +info +select +client|tracking +client|setname +cluster|slots " \
                "+function|list"
IMPORT_RIGHTS = "~* &* +@read +@connection +info +role +subscribe +cluster|slots +cluster|nodes " \
                "+function|list"


class CopyAccessTest(SinglePortTest):
    primaries = 2

    def setUp(self):
        self.node = self.cluster.nodes[0]
        self.node.call_single("FLUSHALL")
        self.single_port = f"{self.node.host}:{self.node.single_port}"
        self.redis = dataclasses.replace(self.settings, kind="redis")
        self.own_folder = self.path(self._testMethodName)

    def started(self, node):
        self.addCleanup(node.release)
        node.start()
        return node

    def expect(self, code, advice, command, other, *options, node=None):
        got, says = attempt(self.settings.cli_binary, command, other.address, "--once",
                            "--node", node or self.single_port, *options)
        self.assertEqual(got, code, says)
        self.assertIn(advice, says)
        self.assertNotIn("Warning", says)

    def test_a_missing_or_wrong_password(self):
        other = self.started(PasswordNode(self.redis, self.own_folder, cluster=False))
        for command, role in ROLES.items():
            option = f"--{role}-password"
            advice = f"{option}, or set SLOTMESH_{role.upper()}_PASSWORD"
            self.expect(EXIT_NOT_LET_IN, advice, command, other)
            self.expect(EXIT_NOT_LET_IN, advice, command, other, option, "wrong")
            self.expect(0, "", command, other, option, other.password)

    def test_a_missing_password_of_the_cluster(self):
        other = self.started(Node(self.redis, self.own_folder, cluster=False))
        locked = self.started(PasswordNode(self.settings, self.own_folder))
        for command in ROLES:
            self.expect(EXIT_NOT_LET_IN, "SLOTMESH_PASSWORD", command, other, node=locked.address)

    def test_a_port_with_tls(self):
        files = Certificates(self.path("tls"))
        for settings in (self.redis, self.settings):
            other = self.started(TlsNode(files, settings, self.own_folder,
                                         {"tls-auth-clients": "no"}, cluster=False))
            for command, role in ROLES.items():
                tls, ca = f"--{role}-tls", f"--{role}-tls-ca"
                self.expect(EXIT_UNREACHABLE, f"give {tls} and {ca}", command, other)
                # The system's CAs have not issued this certificate.
                self.expect(EXIT_NOT_LET_IN, f"Check {ca}", command, other, tls)
                self.expect(0, "", command, other, tls, ca, files.ca)

    def test_a_server_that_is_down(self):
        other = self.started(Node(self.redis, self.own_folder, cluster=False))
        other.stop()
        for command, role in ROLES.items():
            self.expect(EXIT_UNREACHABLE, f"Check that the {role} runs", command, other)

    def test_the_documented_rights_suffice_for_an_export(self):
        other = self.started(Node(self.redis, self.own_folder, cluster=False))
        self.node.call_single("SET", "key", 1, database=3)
        self.node.call_single("ACL", "SETUSER", "out", "on", ">word", "+sync", "+replconf")
        login = ("--user", "out", "--password", "word")
        self.expect(EXIT_NOT_LET_IN, "ACL SETUSER", "export", other, *login)
        self.node.call_single("ACL", "SETUSER", "out", "-@all", *EXPORT_RIGHTS.split())
        self.expect(0, "", "export", other, *login)
        self.assertIn("db3", other.info("keyspace"))

    def test_the_documented_rights_prove_a_move_and_the_way_back_over_tls(self):
        files = Certificates(self.path("tls"))
        other = self.started(TlsNode(files, self.redis, self.own_folder,
                                     {"tls-auth-clients": "no"}, cluster=False))
        for call in (other.call, self.node.call_single):
            call("ACL", "SETUSER", "reader", "on", ">word", *SOURCE_RIGHTS.split())
        reader = ("--user", "reader", "--password", "word")
        source = ("--source-user", "reader", "--source-password", "word", "--source-tls",
                  "--source-tls-ca", files.ca)
        proof = ("--mirror", "--verify")
        for port in (self.single_port, self.node.address):
            other.call("MSET", "a", 1, "b", 2)
            self.expect(0, "Verified", "import", other, *proof, *source, node=port)
            other.call("FLUSHALL")
            self.expect(0, "Verified", "export", other, *proof, *reader, "--target-tls",
                        "--target-tls-ca", files.ca, node=port)
            self.assertEqual(other.call("MGET", "a", "b"), [b"1", b"2"])
            code, says = attempt(self.settings.cli_binary, "compare", other.address, *source,
                                 *reader, "--node", port)
            self.assertEqual(code, 0, says)

    def test_a_missing_right_of_the_source_fails_the_import_and_deletes_nothing(self):
        other = self.started(Node(self.redis, self.own_folder, cluster=False))
        other.call("SET", "key", "new")
        self.node.call_single("SET", "key", "old")
        options = ("--replace", "--source-user", "in", "--source-password", "word")
        for denied in ("-pttl -pexpiretime", "-dump", "-scan"):
            other.call("ACL", "SETUSER", "in", "reset", "on", ">word", *IMPORT_RIGHTS.split(),
                       *denied.split())
            self.expect(EXIT_NOT_LET_IN, "ACL SETUSER", "import", other, *options)
            self.assertEqual(self.node.call_single("GET", "key"), b"old", denied)
        other.call("ACL", "SETUSER", "in", *IMPORT_RIGHTS.split()[2:])
        self.expect(0, "", "import", other, *options)
        self.assertEqual(self.node.call_single("GET", "key"), b"new")

    def test_a_target_that_denies_select_or_is_a_replica(self):
        other = self.started(Node(self.redis, self.own_folder, cluster=False))
        self.node.call_single("SET", "key", 1, database=3)
        other.call("ACL", "SETUSER", "w", "on", ">word", "~*", "+@all", "-select")
        self.expect(EXIT_NOT_LET_IN, "ACL SETUSER", "export", other,
                    "--target-user", "w", "--target-password", "word")
        self.node.call_single("FUNCTION", "LOAD", "REPLACE",
                              "#!lua name=one\nredis.register_function('one', function() end)")
        self.addCleanup(self.node.call_single, "FUNCTION", "FLUSH")
        primary = self.started(Node(self.redis, self.own_folder, cluster=False))
        other.call("REPLICAOF", primary.host, primary.port)
        self.expect(1, "Name its primary", "export", other)

    def test_several_single_ports_may_be_listed(self):
        other = self.started(Node(self.redis, self.own_folder, cluster=False))
        ports = ",".join(f"{node.host}:{node.single_port}" for node in self.cluster.nodes)
        for command in ROLES:
            self.expect(0, "", command, other, node=ports)
