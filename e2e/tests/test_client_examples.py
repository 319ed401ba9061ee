"""The examples of docs/clients.md work, as they are written, with a production cluster."""

import os
import shutil
import signal
import sys
import unittest
from pathlib import Path

from harness import network, transcripts
from harness.machines import Machines
from harness.process import Process
from harness.settings import E2E, REDISVL_PACKAGE, ROOT, conda_folder
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until

PAGE = Path(ROOT, "docs/clients.md").read_text("utf-8")
# Each language's interpreter, and code that follows an example. The three keys are on three shards.
LANGUAGES = {
    "sh": ("bash -e", """
for key in a b c; do cluster set $key NAME; single set $key single-NAME; done"""),
    "python": (sys.executable, """
for key in "abc": cluster.set(key, "NAME"); single.set(key, "single-NAME")"""),
    "js": ("node --input-type=module", """
for (const key of 'abc') { await cluster.set(key, 'NAME'); await single.set(key, 'single-NAME'); }
process.exit();"""),
    "ruby": ("ruby", """
"abc".each_char { |key| cluster.set(key, "NAME"); single.set(key, "single-NAME") }"""),
    "php": ("php", """
foreach (['a', 'b', 'c'] as $key) {
    $cluster->set($key, 'NAME');
    $single->set($key, 'single-NAME');
}"""),
}
# Debian 12's redis-py 4.3 cannot follow a failover, so this one is from conda-forge.
NEW_PYTHON = os.path.join(conda_folder(REDISVL_PACKAGE), "bin", "python")
JS_COUNTER = ("node --input-type=module", """
for (let i = 0; i < 6000; i++) {
  await cluster.incr('KEY').catch(console.error);
  await new Promise((resolve) => setTimeout(resolve, 100));
}""")
# Each client's interpreter, and code that increments KEY in spite of errors, a bounded number of
# times.
COUNTERS = {
    "redis_py": (NEW_PYTHON, """
import time
for _ in range(6000):
    try: cluster.incr("KEY")
    except Exception as error: print(repr(error), flush=True)
    time.sleep(0.1)"""),
    "node_redis": JS_COUNTER,
    "ioredis": JS_COUNTER,
    "redis_rb": ("ruby", """
6000.times { begin; cluster.incr("KEY"); rescue => error; warn error.inspect; end; sleep 0.1 }"""),
    "phpredis": ("php", """
for ($i = 0; $i < 6000; $i++) {
    try { $cluster->incr('KEY'); } catch (Exception $error) { echo $error->getMessage(), "\\n"; }
    usleep(100000);
}"""),
}


def example_of(name):
    (section,) = (text for text in PAGE.split("\n## ")
                  if name.replace("_", "-") in text.partition("\n")[0].split())
    (example,) = transcripts.blocks(section)
    return example


class ExamplesTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        network.join()
        cls.machines = Machines(cls.settings, cls.folder, 3)
        cls.addClassCleanup(cls.machines.close)
        cls.machines.form(2)
        cls.machines.await_findings()
        (cls.machines.keys / "node_modules").symlink_to(Path(E2E, "clients/node_modules"))

    def script_for(self, name, interpreter, code):
        """Returns a shell script that runs a client's example, followed by `code`."""
        example = example_of(name)
        opening = "<?php\n" if example.language == "php" else ""
        (self.machines.keys / name).write_text(opening + example.text + code)
        return f"cd prod; export REDISCLI_AUTH=$(cat app.password); exec {interpreter} <{name}"

    def check_both_connections(self, name):
        interpreter, writes = LANGUAGES[example_of(name).language]
        self.machines.shell(self.script_for(name, interpreter, writes.replace("NAME", name)))

        get = ("REDISCLI_AUTH=$(cat app.password) "
               "redis-cli -h 10.0.0.12 --user app --tls --cacert ca.crt -c -p $port get $key")
        values = self.machines.shell(
            f"cd prod; for port in 7000 27000; do for key in a b c; do {get}; done; done")
        self.assertEqual(values.split(), [name] * 3 + [f"single-{name}"] * 3)


@slotmesh_only("its own manual")
@expand_cases
class ClientExamplesTest(ExamplesTest):
    @cases("redis_cli", "redis_py", "node_redis", "ioredis", "redis_rb")
    def test_both_connections_write_with(self, name):
        self.check_both_connections(name)


@slotmesh_only("its own manual")
class ClientFailoverTest(ExamplesTest):
    @classmethod
    def setUpClass(cls):
        if not (shutil.which("php") and os.path.exists(NEW_PYTHON)):
            raise unittest.SkipTest("./test --stage deploy installs PHP and a newer redis-py")
        super().setUpClass()

    def test_both_connections_write_with_phpredis(self):
        self.check_both_connections("phpredis")

    def test_clients_write_again_while_their_first_seed_stays_frozen(self):
        """A frozen primary closes no connection, so only the examples' options can help."""
        seed = self.machines.endpoint("10.0.0.11")
        tag, replica = wait_until(lambda: self.shard_led_by(seed), 10, "the seed is a primary")
        keys = {name: f"{{{tag}}}{name}" for name in COUNTERS}
        for name, key in keys.items():
            self.start_counter(name, key, seed)

        pid = int((self.machines.folder / seed.host / str(seed.port) / "node.pid").read_text())
        os.kill(pid, signal.SIGSTOP)
        self.addCleanup(os.kill, pid, signal.SIGCONT)
        wait_until(lambda: replica.call("DEL", *keys.values()) is not None, 30, "the failover")
        for name, key in keys.items():
            wait_until(lambda key=key: replica.call("GET", key), 30, f"{name} writes again")

    def start_counter(self, name, key, primary):
        interpreter, code = COUNTERS[name]
        script = self.script_for(name, interpreter, code.replace("KEY", key))
        client = Process(["bash", "-ec", script], self.folder, f"{name}.log")
        self.addCleanup(client.stop)

        def has_written():
            # On a busy machine, an example's timeout can end the client while it first connects.
            if not client.is_running():
                client.start()
            return primary.call("GET", key)

        wait_until(has_written, 30, f"{name} writes")

    def shard_led_by(self, node):
        """Returns a hash tag and the replica of the node's shard. Promotes the node if need be."""
        for first, last, primary, *replicas in node.call("CLUSTER", "SLOTS"):
            if primary[:2] == [node.host.encode(), node.port] and replicas:
                (tag,) = (key for key in "abc"
                          if first <= node.call("CLUSTER", "KEYSLOT", key) <= last)
                return tag, self.machines.endpoint(replicas[0][0].decode(), replicas[0][1])
        self.machines.tool(f"failover {node.address} --promote")
        return None
