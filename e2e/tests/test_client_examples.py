"""The examples of docs/clients.md connect, as they are written, to a production cluster."""

import sys
from pathlib import Path

from harness import network, transcripts
from harness.machines import Machines
from harness.settings import E2E, ROOT
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only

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
}


@slotmesh_only("its own manual")
@expand_cases
class ClientExamplesTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        network.join()
        cls.machines = Machines(cls.settings, cls.folder, 3)
        cls.addClassCleanup(cls.machines.close)
        cls.machines.form(2)
        cls.machines.await_findings()
        (cls.machines.keys / "node_modules").symlink_to(Path(E2E, "clients/node_modules"))

    @cases("redis_cli", "redis_py", "node_redis", "ioredis", "redis_rb")
    def test_both_connections_write_with(self, name):
        (section,) = (text for text in PAGE.split("\n## ")
                      if name.replace("_", "-") in text.partition("\n")[0].split())
        (example,) = transcripts.blocks(section)
        interpreter, writes = LANGUAGES[example.language]
        (self.machines.keys / name).write_text(example.text + writes.replace("NAME", name))
        login = "cd prod; export REDISCLI_AUTH=$(cat app.password)"
        self.machines.shell(f"{login}; {interpreter} <{name}")

        get = "redis-cli -h 10.0.0.12 --user app --tls --cacert ca.crt -c -p $port get $key"
        values = self.machines.shell(
            f"{login}; for port in 7000 27000; do for key in a b c; do {get}; done; done")
        self.assertEqual(values.split(), [name] * 3 + [f"single-{name}"] * 3)
