"""The settings and requirements that a restore applies, or names and leaves out."""

from harness.backups import QUICK, BackupTest
from harness.modules import module
from harness.suite import slotmesh_only
from harness.valkey import FileNode


@slotmesh_only("backups")
class RestoreSettingsTest(BackupTest):
    def test_a_saved_maxmemory_never_evicts_the_restored_keys(self) -> None:
        source = self.standalone()
        source.call("DEBUG", "POPULATE", 4000, "key", 10_000)
        self.form(3, options=QUICK)
        self.tool("config", "set", "maxmemory", "32mb", "maxmemory-policy", "allkeys-lru")
        self.tool("import", source.address, "--once")
        self.backup("now")
        [small] = self.second_cluster(1).nodes
        report = self.restore(small)
        self.assertEqual(small.call("CONFIG", "GET", "maxmemory")[1], b"0")
        self.assertEqual((report["restored"], small.call("DBSIZE")), (4000, 4000))
        self.assertEqual((report["settings"], report["setting_names"]), (1, ["maxmemory-policy"]))
        [warning] = report["warnings"]
        self.assertRegex(warning, rf"maxmemory \w+ is left out.* {small.address} holds \d+ bytes")
        self.tool("config", "set", "maxmemory", "1gb")
        self.assertIn("Settings: 2 (maxmemory, maxmemory-policy).",
                      self.tool("restore", self.target, "--replace"))
        self.assertEqual(set(self.values("maxmemory")), {str(32 << 20)})

    def test_a_hidden_config_command_is_named_and_users_do_not_need_it(self) -> None:
        self.form(1, options=QUICK)
        self.tool("users", "set", "shop", "on", ">shop", "+get")
        self.backup("now")
        hidden = FileNode(self.settings, self.home, b'rename-command CONFIG ""\n')
        self.addCleanup(hidden.release)
        hidden.start()
        self.assertEqual(self.restore(hidden)["users"], 1)
        self.tool("config", "set", "timeout", 900)
        self.backup("now")
        self.assertRegex(self.tool("restore", self.target, node=hidden, code=1),
                         r"(?s)lacks the command CONFIG.*rename-command.*--without-config")

    def test_a_required_module_is_required_again_or_named(self) -> None:
        loaded = {**QUICK, "loadmodule": module("values")}
        self.form(1, options=loaded)
        self.backup("start")
        self.tool("modules", "require", "values", "--min-version", 1)
        self.checkpoint()
        words = ("--without-module-data", "--module", module("values"))
        [twin], [bare] = self.second_cluster(1, loaded).nodes, self.second_cluster(1).nodes
        report = self.restore(twin, *words)
        self.tool("modules", "release", "values", node=twin)
        self.assertEqual((report["required_modules"], report["warnings"]), (["values"], []))
        [warning] = self.restore(bare, *words)["warnings"]
        self.assertRegex(warning, f"modules require values --min-version 1.* {bare.address}")
        self.assertIn("not required", self.tool("modules", "release", "values", node=bare, code=1))
