"""The flags and ACL categories of JSON, the sketches, time series and vector sets.

The categories are those of Redis's manual, with these exceptions:
- A command that the manual lists as neither @fast nor @slow is @slow.
- The modules' tests grant JSON.DEBUG, BF.DEBUG and BF.SCANDUMP with @read. The CF commands of the
  same names follow them.
- Redis 8.8 puts vector sets into no category. Here they have those that Redis's flags imply.
"""

from harness.node import Node
from harness.suite import E2eTest, slotmesh_only

FAMILIES = {"json": "@json", "bf": "@bloom", "cf": "@cuckoo", "cms": "@cms", "topk": "@topk",
            "tdigest": "@tdigest", "ts": "@timeseries"}
# By flags and categories. A command also has the category of its family.
TABLE = {
    "@read @slow": "json.debug json.debug|help",
    "readonly @read @slow": """
        json.arrindex json.arrlen json.debug|memory json.get json.mget json.objkeys json.objlen
        json.resp json.strlen json.type bf.debug bf.exists bf.mexists bf.scandump cf.count cf.debug
        cf.exists cf.mexists cf.scandump cms.query topk.count topk.list topk.query
        tdigest.trimmed_mean vrandmember vrange vsim ts.mget ts.mrange ts.mrevrange
        ts.queryindex ts.querylabels ts.range ts.revrange""",
    "readonly movablekeys @read @slow": "ts.nrange ts.nrevrange",
    "readonly blocking @read @slow @blocking": "ts.read",
    "readonly fast @read @fast": """
        bf.card bf.info cf.info cms.info topk.info tdigest.max tdigest.min vcard vdim vemb vgetattr
        vinfo vlinks ts.get ts.info""",
    "readonly fast @read @slow": """
        tdigest.byrank tdigest.byrevrank tdigest.cdf tdigest.info tdigest.quantile tdigest.rank
        tdigest.revrank vismember""",
    "write @write @slow": """
        json.arrpop json.arrtrim json.clear json.del json.forget json.numincrby json.nummultby
        json.numpowby json.toggle cf.compact cf.del vrem ts.createrule ts.del""",
    "write fast @write @fast": "vsetattr ts.deleterule",
    "write denyoom @write @slow": """
        json.arrappend json.arrinsert json.merge json.mset json.set json.strappend bf.add bf.insert
        bf.load bf.loadchunk bf.madd cf.add cf.addnx cf.insert cf.insertnx cf.loadchunk cms.incrby
        topk.add topk.incrby tdigest.add vadd ts.add ts.alter ts.decrby ts.incrby ts.madd""",
    "write denyoom movablekeys @write @slow": "cms.merge tdigest.merge",
    "write denyoom fast @write @fast": """
        bf.reserve cf.reserve cms.initbydim cms.initbyprob topk.reserve tdigest.reset ts.create""",
    "write denyoom fast @write @slow": "tdigest.create",
}


@slotmesh_only("its built-in families")
class FamilyRightsTest(E2eTest):
    maxDiff = None

    def setUp(self):
        self.node = Node(self.settings, self.path(self._testMethodName), cluster=False)
        self.addCleanup(self.node.release)
        self.node.start()

    def test_every_command_has_the_flags_and_categories_of_the_table(self):
        wanted = {}
        for words, names in TABLE.items():
            for name in names.split():
                wanted[name] = {*words.split(), *FAMILIES.get(name.split(".")[0], "").split()}
        found = {}
        for command in self.node.call("COMMAND"):
            for row in (command, *command[9]):
                name = row[0].decode()
                if name.split(".")[0] in FAMILIES or name.startswith("v"):
                    found[name] = {*row[2], *row[6]}
        self.assertEqual(found, wanted)

    def test_rules_follow_the_categories_and_not_the_flags(self):
        self.node.call("ACL", "SETUSER", "quick", "~*", "+@fast")
        self.node.call("ACL", "SETUSER", "reader", "~*", "+@read")
        self.assertEqual(self.node.call("ACL", "DRYRUN", "quick", "TDIGEST.MAX", "k"), "OK")
        refusal = self.node.call("ACL", "DRYRUN", "quick", "TDIGEST.CREATE", "k")
        self.assertIn(b"no permissions", refusal)
        self.assertEqual(self.node.call("ACL", "DRYRUN", "reader", "JSON.DEBUG", "HELP"), "OK")
