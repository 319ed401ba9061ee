"""The procedures of the section "Rotation" in docs/operating/security.md, under traffic."""

import contextlib
import itertools
import re
import shlex
import shutil
import ssl
import threading
from pathlib import Path

from harness.resp import Connection, RespError
from harness.settings import ROOT
from harness.shared_config import SECONDS, SharedConfigTest
from harness.suite import slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import SLOWNESS, node_timeout, wait_until

OLD_SECRET = "the-first-secret-of-this-cluster"
SYNCED = {"write-safety": "synced", "min-in-sync": 1}


def page_commands(heading):
    """The words after `slotmesh` of each command, for each block under the heading."""
    text = Path(ROOT, "docs/operating/security.md").read_text("utf-8")
    section = text.partition(f"### {heading}\n")[2].partition("\n#")[0]
    return [[shlex.split(line)[1:] for line in block.splitlines()]
            for block in re.findall(r"```sh\n(.*?)```", section, re.DOTALL)]


class Visitor(threading.Thread):
    """Writes to each shard in turn. It logs in anew each time, and hides no error but MOVED."""

    def __init__(self, port, password, tls=None):
        super().__init__(daemon=True)
        self.port, self.password, self.tls = port, password, tls
        self.writes, self.errors = 0, []
        self.ending = threading.Event()

    def run(self):
        for key in itertools.cycle("abc"):
            if self.ending.wait(0.005):
                return
            try:
                while isinstance(reply := self.write(key), RespError):
                    if reply.code != "MOVED":
                        raise reply
                    self.port = int(str(reply).rpartition(":")[2])
                self.writes += 1
            except (OSError, RespError) as error:
                self.errors.append(repr(error))

    def write(self, key):
        with Connection(self.port, timeout=SECONDS * SLOWNESS, tls=self.tls) as connection:
            connection.call("AUTH", self.password)
            return connection.try_call("INCR", key)

    def await_writes(self):
        goal = self.writes + 6
        wait_until(lambda: self.writes > goal or self.errors, SECONDS, "each shard takes writes")


@slotmesh_only("its rotations")
class RotationTest(SharedConfigTest):
    def setUp(self):
        super().setUp()
        self.password = "old"
        self.options = {**SYNCED, "requirepass": "old", "masterauth": "old",
                        "cluster-node-timeout": node_timeout(2000)}

    @contextlib.contextmanager
    def traffic(self, tls=None):
        visitor = Visitor(self.nodes[0].port, self.password, tls)
        visitor.start()
        self.addCleanup(visitor.ending.set)
        visitor.await_writes()
        yield visitor
        visitor.await_writes()
        visitor.ending.set()
        visitor.join()
        self.assertEqual(visitor.errors, [])

    def reconnect(self, replica, findings=()):
        """The replica has to prove its secret, password and certificate anew."""
        replica.stop()
        replica.start()
        replica.await_link()
        self.await_findings(set(findings))

    def admits(self, node, secret):
        bus = ("--bus", f"{node.host}:{node.port + 10000}")
        output = self.tool(*bus, "--secret-file", self.write("secret", secret), "slots", code=None)
        return "secret" not in output

    def secret_in_force(self):
        (secret,) = set(self.values("cluster-secret"))
        return secret

    def rotate_secret(self, findings=()):
        *_, replica = self.form(6, 1, self.options)
        old = self.secret_in_force()
        with self.traffic():
            ((words,),) = page_commands("The secret")
            self.tool(*words)
            self.reconnect(replica, findings)
        for node in self.nodes:
            self.assertFalse(self.admits(node, old))
            self.assertTrue(self.admits(node, self.secret_in_force()))

    def test_an_agreed_secret(self):
        self.rotate_secret()
        joiner = self.make_node(self.options)
        joiner.start()
        self.tool("add-node", joiner.address)

    def test_a_configured_secret_although_the_files_keep_the_old_one(self):
        self.options["cluster-secret"] = OLD_SECRET
        self.rotate_secret({"retired-secret"})
        for node in self.nodes:
            node.kill()
        self.cluster.start()
        self.cluster.wait_healthy()
        self.assertFalse(self.admits(self.nodes[0], OLD_SECRET))

    def test_a_rotation_stops_for_a_member_that_is_down_and_can_be_run_again(self):
        *_, replica = self.form(6, 1, {**self.options, "cluster-secret": OLD_SECRET})
        new = "n" * 32
        rotate = ("secret", "rotate", "--new-secret-file", self.write("new", new + "\n"))
        with self.traffic():
            replica.stop()
            self.assertIn(replica.address, self.tool(*rotate, code=1))
            replica.start()
            self.await_findings({"rotation-unfinished"})
            self.tool(*rotate, "--keep-old")
            self.assertTrue(self.admits(replica, OLD_SECRET) and self.admits(replica, new))
            for _ in range(2):
                self.tool(*rotate)
            self.await_findings({"retired-secret"})
        self.assertEqual(self.secret_in_force(), new)
        self.assertFalse(self.admits(replica, OLD_SECRET))

    def test_a_password(self):
        *_, replica = self.form(6, 1, self.options)
        file = self.write("new.password", "new\n")
        add, retire = ([[file if word == "new.password" else word for word in words]
                        for words in block] for block in page_commands("A password"))
        with self.traffic() as visitor:
            for words in add:
                self.tool(*words)
                visitor.await_writes()
            self.password = visitor.password = "new"
            visitor.await_writes()
            self.tool(*retire[0])
            self.reconnect(replica, {"retired-secret"})  # The command lines keep the old one.
        self.assertFalse(any(self.log_in(node, "default", "old") for node in self.nodes))

    def test_the_certificate_authority(self):
        old, new, used = (Certificates(f"{self.home}/{name}", days=90)
                          for name in ("old", "new", "used"))

        def install(own, *trusted):
            shutil.copy(own.certificate, used.certificate)
            shutil.copy(own.key, used.key)
            Path(used.ca).write_text("".join(Path(one.ca).read_text() for one in trusted))

        install(old, old)
        self.tool_options = used.slotmesh_cli()
        for _ in range(6):
            self.adopt(TlsNode(used, self.settings, self.home, self.options))
        *_, replica = self.form(6, 1)
        ((reload,),) = page_commands("The certificate authority")
        with self.traffic(used.context()) as visitor:
            for step in ((old, old, new), (new, old, new), (new, new)):
                install(*step)
                visitor.tls = used.context()
                self.tool(*reload[:-1], used.certificate)
                self.reconnect(replica)
                visitor.await_writes()
        for node in self.nodes:
            self.assertRaises(ssl.SSLError, Connection, node.port, tls=old.context())
