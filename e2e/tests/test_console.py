"""The console, in Chromium. The screenshots go into the class's folder."""

import json

from harness.browser import DARK, LAPTOP, PHONE
from harness.console import BrowserTest, part
from harness.node import Node
from harness.on_call import page
from harness.skewed import repeated, send_all
from harness.slot_moves import begin_move
from harness.slots import hash_slot, tag_of_each_slot
from harness.suite import slotmesh_only
from harness.waits import node_timeout, wait_until

MARKUP = "<img/src=x/onerror=alert(1)>" + "long" * 30
USER = "opérateur"


@slotmesh_only("its console")
class ConsoleTest(BrowserTest):
    def tour(self, node, state, texts):
        """Visits each view of `texts` on both devices. Each must show its texts."""
        dark = "phone" if state == "healthy" else "laptop"
        for name, device in (("laptop", LAPTOP), ("phone", PHONE)):
            self.browser.open(f"http://{node.metrics_address}/",
                              {**device, **(DARK if name == dark else {})})
            for view, parts in texts.items():
                self.browser.do("click", f"nav a[href='#{view}']")
                if view == "keys":
                    self.browser.await_text("Log in")
                    self.inspect(f"{state}-{name}-login")
                    self.browser.log_in(USER, "pass:wörd")
                self.browser.await_text(*parts)
                self.inspect(f"{state}-{name}-{view}")

    def test_each_view_on_each_device_while_healthy_and_in_an_outage(self):
        # Chromium keeps all cores busy, and a false failover would end the held move.
        options = {"enable-debug-command": "yes", "cluster-node-timeout": node_timeout(3000)}
        for zone in "abcabc":
            self.make_node({**options, "availability-zone": f"zone-{zone}"})
        first, second, third = self.form(6, 1)[:3]
        self.tool("users", "set", USER, "on", ">pass:wörd", "~*", "+@all")
        self.tool("backup", "start", "--to", self.path("backups"))
        names = self.fill(first, 12_000, 1000) + self.fill(second, 12_000, 300)
        self.fill(third, 8000, 100)
        [hot] = self.fill(first, 1, 500_000, MARKUP)
        reads = [("STRLEN", hot), ("GET", names[-1])]
        with first.connect() as named, repeated(self.cluster, reads):
            named.call("CLIENT", "SETNAME", MARKUP)
            named.call("DEBUG", "SLEEP", 0.02)
            self.tool("config", "set", "slowlog-log-slower-than", -1)
            named.try_call("EVAL", "error(ARGV[1])", 0, MARKUP)
            texts = {
                "overview": ("6 of 6", "zone zone-b", "lag ", "Slots 0-5460", "restorable moment"),
                "nodes": (f"replica of {first.address}", "zone-c"),
                "slots": (f"Slot {hash_slot(hot)}", "Sizes were measured"),
                "charts": ("p99", " MB"),
                "events": (f"{second.address} joined", USER),
                "keys": (hot, "string"),
                "slowlog": ("DEBUG SLEEP", MARKUP),
                "functions": ("(script)", MARKUP, "line 1"),
                "users": ("default",),
                "clients": (MARKUP,),
            }
            self.tour(second, "healthy", texts)
            first.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
            begin_move(hash_slot(hot), first, second)
            for node in (self.cluster.replica_of(third), third):
                node.kill()
            lacking = ("lacks the numbers of", third.address)
            texts["overview"] = ("4 of 6", "failed", "Copy", "Moves")
            for view in texts.keys() - {"overview", "nodes", "events"}:
                texts[view] += lacking
            self.tour(first, "outage", texts)
            self.browser.do("click", "nav a[href='#overview']")
            self.browser.await_text(first.address, second.address, within="[data-key=Moves]")

    def test_updates_keep_the_selection_and_the_focus_and_a_command_can_be_copied(self):
        first, second, _ = self.form(3)
        # This host name is no secure context, so the page lacks navigator.clipboard.
        self.browser.open(f"http://{first.metrics_address.replace('127.0.0.1', 'console.test')}/")
        self.browser.await_text("healthy", within="#health")
        self.browser.evaluate("""document.querySelector(".command button").focus();
            getSelection().selectAllChildren(document.querySelector(".shard a"))""")
        kept = "[String(getSelection()), document.activeElement.ariaLabel]"
        before = self.browser.evaluate(kept)
        second.kill()
        self.browser.await_text("2 of 3", "Findings", "failed")
        self.assertEqual(self.browser.evaluate(kept), before)
        self.assertNotRegex(self.browser.await_text("", within="[data-key=Findings]"), r"\.[.:]")
        self.browser.do("click", ".last-resort summary")
        self.browser.do("click", ".last-resort button")
        copied = self.browser.evaluate("String(getSelection())")
        self.assertIn(copied, [one["command"] for one in json.loads(
            page(first, "/api/cluster")[1])["findings"] if one["command"]])
        self.browser.do("click", "nav a[href='#keys']")
        self.browser.await_text("travels unencrypted")
        self.browser.do("click", "[name=user]")
        for key in ("Control+a", "Control+v"):
            self.browser.do("press", key)
        self.assertEqual(self.browser.evaluate("document.activeElement.value"), copied)
        self.assert_no_problems()
        first.stop()
        self.browser.await_text("The node does not answer. This is from")
        first.start()
        wait_until(lambda: "not answer" not in self.browser.await_text("Log in"), 20, "it is back")
        self.assertEqual(self.browser.evaluate("document.activeElement.value"), copied)

    def test_the_keyboard_reaches_a_slot_and_the_charts_show_one_shard(self):
        first, _ = self.form(2)
        self.tool("database", "create", 4, "--on", first.address)
        first.call_single("SET", "data", 1, database=4)
        name = tag_of_each_slot()[129]
        send_all(self.cluster, [("SET", name, 1)] + [("SET", f"{{a}}{i}", 1) for i in range(40)])
        self.browser.open(f"http://{first.metrics_address}/")
        self.browser.await_text("1 whole database")
        for key in ("Tab", "Tab", "Tab", "Enter"):
            self.browser.do("press", key)
        self.browser.await_text("Sizes were measured", "database 4")
        for _ in range(12):
            self.browser.do("press", "Tab")
        self.browser.do("type", "slot 129")
        # The filter also matches the other slots of a node whose port has these digits.
        (row,) = (row for row in self.each(f"{part('Heaviest')} tbody tr") if "Slot 129\t" in row)
        self.assertRegex(row, rf"^Slot 129\s+{first.address}\s.*\s1$")
        self.assertNotIn("database 4", self.browser.await_text("", within=part("Heaviest")))
        self.browser.do("click", "nav a[href='#charts']")
        self.browser.await_text("42", within="[data-key=Keys]")
        self.browser.do("select", "select", 3)
        self.browser.await_text("40", within="[data-key=Keys]")
        self.assert_no_problems()

    def test_a_standalone_node_behind_http_auth_needs_no_second_login(self):
        self.password = "secret"
        node = self.adopt(Node(self.settings, self.home,
                               {"requirepass": "secret", "http-auth": "yes"}, cluster=False))
        node.start()
        node.call("SET", "only", 1)
        self.browser.open(f"http://default:secret@{node.metrics_address}/", PHONE)
        self.browser.await_text("Standalone", "1 key")
        self.inspect("standalone")
        self.assertNotIn("Slots", self.browser.await_text("Charts", within="nav"))
        self.browser.do("click", "a.node")
        self.browser.await_text("Uptime", "Last RDB save", "CONFIG GET '*'")
        self.inspect("standalone-node")
        self.browser.do("click", "nav a[href='#keys']")
        self.browser.await_text("Logged in as default", "only")
        self.assert_no_problems()

    def test_users_data_needs_a_user_whose_rules_allow_it(self):
        node = self.form(2)[0]
        self.fill(node, 1, 10, "private:")
        self.tool("users", "set", "slow", "on", ">pw", "+slowlog|get")
        self.tool("users", "set", "some", "on", ">pw", "~public:*", "+@all")
        self.tool("users", "set", "viewer", "on", ">pw", "%R~*", "+serverload", "+client|list")
        self.tool("users", "set", "tenant", "on", ">pw", "~*", "+@all")
        self.tool("database", "create", 0, "--user", "tenant", "--isolated")
        expected = {None: [401] * 3, "default:": [401] * 3, "slow:wrong": [401] * 3,
                    "slow:pw": [403, 200, 403], "some:pw": [403, 200, 200], "tenant:pw": [403] * 3,
                    "viewer:pw": [200, 403, 200]}
        self.assertEqual({login: [self.status(node, f"/api/{name}", login) for name in
                                  ("keys", "slowlog", "clients")] for login in expected}, expected)
        for name in ("cluster", "slots", "history", "events", "login"):
            self.assertEqual(self.status(node, f"/api/{name}"), 200)
            self.assertNotIn("private:", page(node, f"/api/{name}")[1])
        self.assertEqual(self.status(node, "/api/cluster", method="POST"), 405)
        self.browser.open(f"http://{node.metrics_address}/#slowlog")
        self.browser.log_in("slow", "wrong")
        self.browser.await_text("Wrong name or password")
        self.browser.log_in("slow", "pw")
        self.browser.await_text("Logged in as slow")
        self.browser.do("click", "nav a[href='#clients']")
        self.browser.await_text("slow may not see", "Log in as a user who may run CLIENT LIST")
        self.browser.do("click", "[data-action=logOut]")
        wait_until(lambda: "Logged in" not in self.browser.await_text("Log in"), 10, "logged out")
        self.assert_no_problems()

    def status(self, node, path, login=None, method="GET"):
        def final():
            status, _ = page(node, path, login, method)
            return status != 202 and status

        return wait_until(final, 10, f"{path} has its answer")
