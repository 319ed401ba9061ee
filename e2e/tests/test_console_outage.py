"""What the console and `slotmesh check` show before, during and after the death of a shard."""

from harness.browser import PHONE
from harness.console import BrowserTest, part
from harness.on_call import await_reported_keys, shown_member
from harness.skewed import repeated
from harness.suite import slotmesh_only
from harness.waits import node_timeout, wait_until

OPTIONS = {"cluster-node-timeout": node_timeout(3000)}
COLOUR = "getComputedStyle(one).color"


@slotmesh_only("its console")
class ConsoleOutageTest(BrowserTest):
    def test_the_safe_step_leads_and_the_destructive_command_is_folded_and_marked(self):
        first, dead, third = self.form(3, options=OPTIONS)
        dead.kill()
        self.visit(first)
        safe_step = f"Start {dead.address} again."
        text = self.browser.await_text("shard-down", safe_step, within=".finding")
        self.assertNotIn("--accept-data-loss", text)
        self.assertRegex(text, r"(?s)Do this first.*slotmesh check.*Last resort destructive")
        self.assertEqual(self.each("button", "one.ariaLabel")[0],
                         f"Copy slotmesh check --node {first.address}")
        self.assertRegex(self.browser.await_text("since", within=".finding .since"),
                         r"for \d+ s, since [\d-]+ [\d:]+ UTC")
        self.browser.do("click", ".last-resort summary")
        footer = self.each("footer")
        wait_until(lambda: self.each("footer") != footer, 20, "the page updates", pause=0.2)
        self.browser.await_text("cannot be undone", "--accept-data-loss", within=".last-resort")
        harmless, destructive = self.each(".finding button", COLOUR)[:2]
        self.assertNotEqual(harmless, destructive)
        self.inspect("last-resort")

        self.assertRegex(self.tool("check", code=1),
                         rf"\n +{safe_step}\n +Last resort, cannot be undone\. If the data")
        findings = self.json("check", code=1)["findings"]
        self.assertEqual([(one["destructive"], one["safe_step"]) for one in findings[:2]],
                         [(True, safe_step), (False, "")])
        third.kill()
        self.assertNotIn("recover-quorum", self.browser.await_text("majority-away", "Last resort"))

    def test_a_phone_shows_the_findings_first_and_the_nodes_values_in_columns(self):
        first, _, _, replica = self.form(4, 1, OPTIONS)
        replica.kill()
        self.visit(first, device=PHONE)
        self.browser.await_text("node-down", within=part("Findings"))
        findings, tiles = (self.each(one, "one.getBoundingClientRect().top")[0]
                           for one in (".finding", ".tiles"))
        self.assertLess(findings, min(tiles, PHONE["viewport"]["height"] / 2))
        self.go_to("nodes")
        for label in ("Keys", "Memory", "Clients"):
            edges = self.each(f"td[data-label={label}]", "one.getBoundingClientRect().left")
            self.assertEqual(edges, edges[:1] * 4, label)
        self.inspect("phone-nodes")

    def test_a_dead_shard_is_unserved_and_unknown_but_never_zero(self):
        first, dead, _ = self.form(3, options=OPTIONS)
        self.fill(first, 30, 10)
        names = self.fill(dead, 50, 10)
        await_reported_keys(first, dead, 50)
        self.visit(first)
        self.browser.await_text("16,384", within=part("Slots served"))
        [usual] = set(self.each(".tiles .value", COLOUR))
        with repeated(self.cluster, [("GET", names[0])]):
            wait_until(lambda: shown_member(first, dead).get("commands_per_second"), 20, "a rate")
        lost = len(self.cluster.slots_of(dead))
        dead.kill()
        self.browser.await_text("\n0\n", f"{lost:,} lack a primary", within=part("Slots served"))
        self.browser.await_text("≥ 30", "1 node unknown", within=part("Keys"))
        self.assertNotIn(usual, self.each(".tiles .value", COLOUR))
        card = self.browser.await_text("not serving", "last reported 50 keys", within=".shard")
        self.assertNotIn("commands/s", card)
        first.call("CONFIG", "SET", "cluster-require-full-coverage", "no")
        self.browser.await_text(f"{16384 - lost:,}", within=part("Slots served"))

        self.browser.do("click", ".finding a.node")
        self.browser.await_text(f"Node {dead.address}", "shard-down", f"{dead.address} failed")
        self.browser.await_text("unknown", within=part("Commands/s"))
        self.inspect("dead-node")
        self.go_to("slots")
        self.assertNotIn("rebalance", self.browser.await_text("Sizes were measured"))
        self.assertNotIn("0 B", self.browser.await_text(dead.address, "unknown", within=".bars li"))

    def test_the_charts_keep_a_dead_shards_past_and_mark_its_failure_and_recovery(self):
        first, dead, _ = self.form(3, options=OPTIONS)
        self.fill(first, 30, 10)
        self.fill(dead, 50, 10)
        self.visit(first, "charts")
        self.await_points("Keys", dead, 50, count=2)
        self.assertEqual(self.marks("Keys", "error"), 0)
        dead.kill()
        self.browser.await_text("≥ 30", within=part("Keys"))
        self.browser.await_text(f"{dead.address} failed", "stopped serving")
        self.visit(first, "charts")  # A new page has only what the nodes remember.
        self.await_points("Keys", dead, 50)
        points = self.lines("Keys")[dead.address]
        self.assertEqual(set(points[points.index(50):]), {50, None})
        self.assertEqual([self.marks("Keys", one) > 0 for one in ("error", "text")], [True, False])
        dead.start()
        self.browser.await_text(f"{dead.address} is back", "serves again")
        self.assertGreater(self.marks("Keys", "text"), 0)
        self.go_to("events")
        self.browser.do("select", "select", 1)
        self.assertNotIn("joined", self.browser.await_text("stopped serving", "serves again"))
        self.assert_no_problems()
