"""What each view of the console says about a healthy cluster."""

import json
import os
import time

from harness.browser import PHONE
from harness.console import BrowserTest, part
from harness.console_data import api
from harness.node import Node
from harness.on_call import Operator, page
from harness.ports import lease_ports
from harness.process import attempt
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import node_timeout, wait_until

OPTIONS = {"cluster-node-timeout": node_timeout(3000)}


@slotmesh_only("its console")
class ConsoleViewsTest(BrowserTest):
    def test_each_shards_bar_names_its_heavy_slots_and_databases_also_after_a_rebalance(self):
        first, second = self.form(2, options=OPTIONS)
        self.tool("database", "create", 4, "--on", second.address)
        second.call_single("SET", "data", "x" * 300_000, database=4)
        self.fill(first, 3000, 900)
        heavy = f"Slot {hash_slot(self.fill(first, 1, 2_500_000, 'big:')[0])}"
        self.visit(first, "slots")
        # The very first ranking is right, although the nodes begin with estimates.
        self.assertIn(heavy, self.browser.await_text("Slot", within=f"{part('Heaviest')} tbody tr"))
        self.browser.await_text(first.address, heavy, "other slots with keys", within=".bars li")
        self.browser.await_text(second.address, "Whole database 4", within=".bars li + li")
        [share] = self.each(part(heavy), "one.offsetWidth / one.parentNode.offsetWidth")
        self.assertAlmostEqual(share, 0.45, delta=0.1)
        self.tool("rebalance", "--by", "memory")
        self.visit(first, "slots")
        self.browser.await_text("Sizes were measured")
        self.browser.await_text(heavy, "Whole database 4", within=".bars")
        self.assertLessEqual(len(self.each(".segment")), 4)
        self.inspect("rebalanced")

    def test_tables_sort_and_filter_and_each_node_has_a_page(self):
        nodes = self.form(3, options=OPTIONS)
        for node, count in zip(nodes, (20, 1100, 3), strict=True):
            self.fill(node, count, 1)
        self.visit(nodes[0], "nodes")
        counts = "td[data-label=Keys]"
        wait_until(lambda: self.each(counts) == ["20", "1,100", "3"], 20, "all report", pause=0.1)
        self.browser.do("click", "th [name=Keys]")
        self.assertEqual(self.each(counts), ["1,100", "20", "3"])
        self.browser.do("press", "Enter")
        self.assertEqual(self.each(counts), ["3", "20", "1,100"])
        self.browser.do("click", "[type=search]")
        self.browser.do("type", f"PRIMARY {nodes[1].address}")
        self.fill(nodes[1], 1, 1, "more:")
        wait_until(lambda: self.each(counts) == ["1,101"], 20, "the filter stays", pause=0.1)
        self.browser.do("click", "td a")
        self.browser.await_text(f"Node {nodes[1].address}", nodes[1].node_id(), "1,101", "Errors")
        self.assertEqual(list(self.lines("Keys")), [nodes[1].address])
        self.inspect("node")
        self.visit(nodes[0], "node/nobody")
        self.browser.await_text("no member with this id")

    def test_nodes_are_grouped_by_machine_and_show_their_slots_and_votes(self):
        for name in ("", "rack-1", ""):
            self.make_node({**OPTIONS, **({"cluster-machine": name} if name else {})})
        first, apart, third = self.form(3)
        self.visit(first, "nodes")
        wait_until(lambda: len(self.each(".group")) == 2, 20, "two machines", pause=0.1)
        groups = self.each("tbody", "[...one.querySelectorAll('a')].map((link) => link.text)")
        self.assertCountEqual(groups, [[first.address, third.address], [apart.address]])
        slots = [len(self.cluster.slots_of(node)) for node in (first, apart, third)]
        self.browser.await_text("2 nodes", "2 primaries", f"{slots[0] + slots[2]:,} slots")
        self.browser.do("select", "select", 1)
        self.assertEqual(self.each(".group"), [])
        self.assertEqual(self.each("td[data-label=Slots]"), [f"{one:,}" for one in slots])
        wait_until(lambda: sorted(self.each("td[data-label=Voter]")) == ["leader", "yes", "yes"],
                   20, "all vote", pause=0.1)
        self.assert_no_problems()

    def test_a_nodes_page_has_uptime_and_persistence_and_commands_for_what_is_private(self):
        own, other, _ = self.form(3, options={**OPTIONS, "maxclients": 777})
        own.call("CONFIG", "SET", "masterauth", "hush-hush")
        own.call("SAVE")
        operator = Operator(self.settings, self.home)
        self.visit(own, f"node/{own.node_id()}")
        self.assertRegex(self.browser.await_text("Last RDB save", within=part("Persistence")),
                         r"Append-only file\s+\d.*B\s+Last RDB save\s+\d+ s ago")
        self.assertRegex(self.browser.await_text(within=part("Uptime")), r"^Uptime\s+\d+ \w+$")
        self.browser.await_text("777", within=part("Settings"))
        self.assertNotIn("hush-hush", self.browser.await_text())
        for title, shown in (("Persistence", "aof_enabled:1"), ("Settings", "maxclients"),
                             ("Log", "DB saved on disk")):
            self.assertIn(shown, operator.type_command(*self.each(f"{part(title)} code")))

        self.visit(own, f"node/{other.node_id()}")
        self.browser.await_text("≥", "since it joined", within=part("Uptime"))
        self.assertNotIn("Last RDB save", self.browser.await_text("no failed save"))
        other.stop()
        other.start()
        self.browser.await_text("since its last recorded restart", within=part("Uptime"))
        # A folder in the place of the RDB file makes the save fail.
        rdb = os.path.join(other.call("CONFIG", "GET", "dir")[1].decode(), "dump.rdb")
        if os.path.exists(rdb):
            os.remove(rdb)
        os.mkdir(rdb)
        self.addCleanup(os.rmdir, rdb)
        other.call("BGSAVE")
        self.browser.await_text("background save failed", within=part("Persistence"))
        self.inspect("other-node")

    def test_close_marks_become_one_above_the_lines_and_each_view_offers_the_period(self):
        [node] = self.form(1)
        now = int(time.time())
        history = api(node, "history")
        step = {**dict.fromkeys(history["columns"], 1), "unix_seconds": now // 10 * 10 - 3000}
        history.update(steps=[step], nodes=[{"id": node.node_id(), "steps": [[*step.values()]]}])
        events = [{"unix_ms": (now - age) * 1000, "kind": "failover", "text": "", "outage": ""}
                  for age in (100, 130, 160, 1500)]
        answers = {"api/events": {"events": events}, "api/history*": history}
        self.browser.open(f"http://{node.metrics_address}/", answers=answers)
        self.browser.await_text("◆ failover")
        self.assertEqual(self.marks("Requests", "muted"), 2)
        self.browser.do("select", "[data-action=period]", 2)
        span = "Chart.getChart(one).scales.x.max - Chart.getChart(one).scales.x.min"
        self.assertEqual(set(self.each("canvas", span)), {300})
        self.assertEqual(self.marks("Requests", "muted"), 3)
        self.browser.do("click", "a.node")
        self.browser.await_text("Engine CPU")
        self.assertEqual(set(self.each("canvas", span)), {300})
        self.browser.do("select", "[data-action=period]", 1)
        self.assertEqual(set(self.each("canvas", span)), {900})
        self.assert_no_problems()

    def test_the_backups_card_warns_of_an_old_moment_and_its_command_finds_the_repository(self):
        [node] = self.form(1)
        repository = self.path("my backups")
        self.tool("backup", "start", "--to", repository)
        self.visit(node)
        self.assertNotIn(repository, self.browser.await_text("up to date"))
        [command] = self.each(f"{part('Backups')} code")
        listed = Operator(self.settings, self.home).type_command(command)
        self.assertEqual(listed.split()[0], self.tool("backup", "list", repository).split()[0])
        cluster = api(node, "cluster")
        for age, warnings in ((60, 0), (61, 1), (None, 1)):
            answers = {"api/cluster": {**cluster, "backup_age_seconds": age}}
            self.browser.open(f"http://{node.metrics_address}/", answers=answers)
            self.browser.await_text("behind" if warnings else "up to date", within=part("Backups"))
            self.assertEqual(len(self.each(f"{part('Backups')} .card.warning")), warnings)
        self.tool("backup", "stop")
        self.visit(node)
        self.browser.await_text("No continuous backup", within=part("Backups"))
        self.assert_no_problems()

    def test_charts_show_errors_evictions_and_lag_with_a_line_for_each_shard(self):
        first, second = self.form(4, 1, OPTIONS)[:2]
        self.visit(first, "charts")
        self.browser.await_text("Evictions")
        [text] = self.fill(first, 1, 1)
        self.fill(second, 500, 1000)
        replica = self.cluster.replica_of(first)
        replica.call("CLIENT", "PAUSE", 600_000, "WRITE")
        self.addCleanup(replica.call, "CLIENT", "UNPAUSE")
        with first.connect() as connection:
            connection.pipeline([("INCR", text)] * 500 + [("APPEND", text, "x" * 5000)])
        second.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", 1)
        self.await_points("Errors", first, 10)
        self.await_points("Evictions", second, 10)
        self.await_points("Replica lag in bytes", first, 5000)
        self.assertEqual({name: any(points) for name, points in self.lines("Evictions").items()},
                         {first.address: False, second.address: True})
        self.browser.do("select", "select", 1)
        self.assertEqual(list(self.lines("Keys")), ["All shards"])
        self.browser.do("select", "select", 2)
        self.assertEqual(list(self.lines("Keys")), [first.address, replica.address])
        self.assert_no_problems()

    def test_keys_shows_prefixes_and_whole_databases_and_clients_folds_the_clusters_links(self):
        node = self.form(2, 1, OPTIONS)[0]
        self.tool("users", "set", "viewer", "on", ">pw", "~*", "+@all")
        self.fill(node, 300, 1000, "cart:")
        node.call_single("SET", "job:1", "x" * 50_000, database=4)
        self.visit(node, "keys")
        self.browser.log_in("viewer", "pw")
        self.assertRegex(self.browser.await_text("cart", "job", within=part("Memory by prefix")),
                         r"(?s)cart:?\s+0\s+300\s+3\d\d kB.*job:?\s+4 whole\s+1\s")
        self.browser.await_text("job:1", "4 whole", within=f"{part('Big keys')} tbody tr")
        with node.connect() as connection:
            connection.call("CLIENT", "SETNAME", "shop")
            self.go_to("clients")
            self.assertNotIn("replconf", self.browser.await_text("shop", "cluster itself uses"))
        self.browser.do("click", "summary")
        self.browser.await_text("replica", "primary", within=part("Links"))
        self.inspect("links")

    def test_the_header_names_the_cluster(self):
        [node] = self.form(1)
        self.visit(node, device=PHONE)
        self.browser.await_text(node.address, within="header")
        name = "<img src=x> café ".ljust(63, "w")
        self.tool("config", "set", "cluster-name", name)
        self.browser.await_text(name, within="header")
        self.assertIn(name, self.browser.evaluate("document.title"))
        self.inspect("named")
        with node.connect() as connection:
            for wrong in (name + "w", "a\nb", "a\tb", b"\xff"):
                refusal = connection.try_call("CONFIG", "SET", "cluster-name", wrong)
                self.assertIn("it must", str(refusal))

    def test_events_have_the_tools_times_and_their_user_and_are_compact_on_a_phone(self):
        [node] = self.form(1)
        for number in range(40):
            self.tool("config", "set", "timeout", 1000 + number)
        latest = json.loads(page(node, "/api/events")[1])["events"][0]
        self.visit(node, "events", {**PHONE, "timezoneId": "Asia/Tokyo"})
        self.browser.await_text(latest["time"][:19].replace("T", " ") + " UTC")
        self.browser.await_text(f"{latest['user'] or 'secret'} at {latest['address']}")
        self.assertLess(self.browser.evaluate("document.body.scrollHeight"), 2500)
        self.browser.do("click", "[data-action=more]")
        self.assertGreaterEqual(len(self.each("tbody tr")), 40)

    def open_private_views(self, address: str) -> None:
        """Runs the one command that the page names, as it is printed."""
        self.browser.open(f"http://{address}/#keys")
        self.browser.await_text("Log in")
        [command] = self.each(".command code")
        Operator(self.settings, self.home).type_command(command)
        self.browser.do("click", "[data-action=logInAsProposed]")
        self.browser.await_text("Logged in as console")
        for link in self.each("nav a", "one.hash"):
            self.go_to(link[1:])
            self.assertEqual(self.each("form, [role=alert]"), [], link)
        self.assert_no_problems()

    def test_after_dev_up_one_named_command_opens_every_view(self):
        leases = lease_ports(3)
        for lease in leases:
            self.addCleanup(lease.release)
        cli, folder = self.settings.cli_binary, self.path("dev")
        path = os.path.dirname(os.path.realpath(self.settings.node_binary))
        self.addCleanup(attempt, cli, "dev", "down", "--dir", folder)
        code, text = attempt(cli, "dev", "up", "--port", leases[0].port, "--dir", folder,
                             environment=dict(os.environ, PATH=f"{path}:{os.environ['PATH']}"))
        self.assertEqual(code, 0, text)
        self.open_private_views(text.partition("http://")[2].partition("/")[0])

    def test_a_standalone_node_names_such_a_command_too(self):
        node = self.adopt(Node(self.settings, self.home, cluster=False))
        node.start()
        self.open_private_views(node.metrics_address)
