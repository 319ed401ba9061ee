"""No sequence of operators' commands loses a surviving copy, misreports, or defeats `check`.

e2e/operator_search/sequence.py describes one sequence. A seed repeats its steps, but not their
timing.

    SLOTMESH_OPERATOR_SEEDS=1-200 e2e/run --filter test_operator_search.Seeded
"""

import os
import re

from harness.node import Node
from harness.process import run
from harness.settings import rounds
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from operator_search.commands import GENERATORS, OUTSIDE_THE_SEARCH
from operator_search.sequence import Plan, Sequence
from operator_search.site import Site

LANES = 4  # A sequence mostly waits, and classes run in parallel.


def seeds(lane):
    text = os.environ.get("SLOTMESH_OPERATOR_SEEDS", rounds("1-8", nightly="1-200"))
    first, _, last = text.partition("-")
    return [str(seed) for seed in range(int(first), int(last or first) + 1) if seed % LANES == lane]


class SequenceTest(E2eTest):
    def follow(self, plan):
        site = Site(self.settings, self.path(self._testMethodName))
        self.addCleanup(site.close)
        sequence = Sequence(site, plan)
        try:
            sequence.run()
        except AssertionError as error:
            raise AssertionError("\n".join([str(error), *sequence.steps])) from error


def seeded_class(lane):
    @cases(*seeds(lane))
    def test_seed(self, seed):
        self.follow(Plan.draw(int(seed)))

    made = type(f"Seeded{lane}Test", (SequenceTest,), {"test_seed": test_seed})
    return slotmesh_only("its tool")(expand_cases(made))


Seeded0Test, Seeded1Test, Seeded2Test, Seeded3Test = map(seeded_class, range(LANES))


@slotmesh_only("its tool")
class KnownSequenceTest(SequenceTest):
    def test_the_current_replica_is_removed_beside_a_stale_one(self):
        self.follow(Plan("a stale replica", [("lose", 0)], ["remove-node"], seed=1))

    def test_a_replica_without_a_link_is_asked_to_take_over(self):
        self.follow(Plan("a stale replica", [("kill", 1), ("empty", 0)], ["failover"], seed=98))

    def test_create_names_a_member(self):
        self.follow(Plan("one replica", [], ["create"]))

    def test_an_empty_primary_is_accepted_while_its_replica_is_down(self):
        self.follow(Plan("one replica", [("kill", 1), ("empty", 0)], ["accept-empty"]))

    def test_a_primary_is_lost_before_its_replica_is_filled(self):
        self.follow(Plan("an unfilled replica", [("lose", 0)], []))


@slotmesh_only("its tool")
class CoverageTest(E2eTest):
    def changing_subcommands(self, *path):
        """Each subcommand that changes something has a dry run, except `call` and `init`."""
        text = run([self.settings.cli_binary, *path, "--help"])
        listed = "".join(re.findall(r"[Cc]ommands:\n((?:.+\n)+)", text))
        found = {" ".join(path)} if re.search(r"^ +--dry-run ", text, re.MULTILINE) else set()
        for name in re.findall(r"^  (\S+)", listed, re.MULTILINE):
            found |= self.changing_subcommands(*path, name)
        return found

    def test_the_search_knows_each_changing_command(self):
        node = Node(self.settings, self.folder)
        self.addCleanup(node.release)
        node.start()
        rows = node.call("COMMAND", "INFO", "cluster")[0][9]
        changing = {row[0].decode() for row in rows if {"admin", "write"} & set(row[2])}
        changing -= {"cluster|getslotmigrations", "cluster|replicas", "cluster|slaves"}  # Reads.
        known = {name for names in OUTSIDE_THE_SEARCH.values() for name in names}
        changing |= self.changing_subcommands() | {"call", "init"}
        self.assertEqual(changing, known | set(GENERATORS))
