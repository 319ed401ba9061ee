"""Every write reaches each reader of the journal unchanged: moves, replicas, the AOF and backups.

e2e/journal_search/trial.py describes one move. Odd seeds move slots, and even seeds move a whole
database. A seed repeats its writes, but not their timing.

    SLOTMESH_JOURNAL_SEEDS=1-500 e2e/run --filter test_journal_search.Seeded
"""

import os

from harness.resp import RespError
from harness.settings import rounds
from harness.suite import cases, expand_cases, slotmesh_only
from journal_search import recipes
from journal_search.generators import has_generator, is_shared
from journal_search.search import JournalSearchTest
from journal_search.site import SEEDS_PER_SITE
from journal_search.workload import COMPLETE_SEED

FEW_SEEDS = range(COMPLETE_SEED, 12)


def groups(parity):
    """The seeds with this parity, in groups that share a cluster. Each has a name like "1_to_9"."""
    default = rounds(f"{FEW_SEEDS[0]}-{FEW_SEEDS[-1]}", nightly="1-1000")
    first, _, last = os.environ.get("SLOTMESH_JOURNAL_SEEDS", default).partition("-")
    seeds = [seed for seed in range(int(first), int(last or first) + 1) if seed % 2 == parity]
    parts = (seeds[at : at + SEEDS_PER_SITE] for at in range(0, len(seeds), SEEDS_PER_SITE))
    return [f"{part[0]}_to_{part[-1]}" for part in parts]


def layouts(site, group):
    first, last = map(int, group.split("_to_"))
    return (site.lay_out(seed, whole=seed % 2 == 0) for seed in range(first, last + 1, 2))


@slotmesh_only("its moves and backups")
@expand_cases
class SeededSlotsTest(JournalSearchTest):
    @cases(*groups(parity=1))
    def test_seeds(self, group):
        self.search(layouts(self.site, group))


@slotmesh_only("its whole databases")
@expand_cases
class SeededDatabasesTest(JournalSearchTest):
    @cases(*groups(parity=0))
    def test_seeds(self, group):
        self.search(layouts(self.site, group))


@slotmesh_only("its tool")
class ReshardTest(JournalSearchTest):
    def test_the_reshard_of_the_readme_carries_all_kinds_of_writes(self):
        layout = self.site.lay_out(COMPLETE_SEED, whole=False, first_slot=12000)
        _, target = self.site.ends_of(layout)
        self.search([layout], "reshard", "--to", target.port, "--slot-range", "12000-12999",
                    "--yes")
        # The target has slot 0. Its replica may have taken over in the search's restart.
        owners = self.site.cluster.owners()
        self.assertEqual({owners[slot] for slot in range(12000, 13000)}, {owners[0]})


@slotmesh_only("its command table")
class GeneratorsTest(JournalSearchTest):
    def journaled_rows(self, seed):
        """The rows of which a write of this seed advances the offset of a quiet primary."""
        layout = self.site.lay_out(seed, whole=seed % 2 == 0)
        source, _ = self.site.ends_of(layout)
        rows = set()
        with (self.site.workload(layout) as workload, layout.connect(source) as client,
              source.connect() as observer):
            writes = workload.batch("walk") + (workload.flushes() if layout.whole else [])
            client.pipeline([command for write in writes for command in write.preparation])
            offset = observer.call("ROLE")[1]
            for write in writes:
                reply = client.pipeline(write.commands)[-1]
                before, offset = offset, observer.call("ROLE")[1]
                # A transaction has a second write.
                alone = len(write.commands) == 1
                failed = isinstance(reply, RespError) and reply.code != "LIMITED"
                if offset > before and alone and not failed:
                    rows.add(write.row)
        return rows

    def test_each_row_that_can_reach_the_journal_has_a_generator_that_does(self):
        rows = self.site.rows.keys()
        named = recipes.EXCLUDED.keys() | recipes.REPEATABLE.keys() | recipes.UNREPEATABLE.keys()
        self.assertEqual(named - rows, set(), "recipes.py names rows that write nothing")
        wanted = rows - recipes.EXCLUDED.keys()
        self.assertEqual({row for row in wanted if not has_generator(row)}, set(),
                         "add these rows to e2e/journal_search/recipes.py")
        for primary in self.site.primaries:
            primary.call("CONFIG", "SET", "repl-ping-replica-period", 3600)
            primary.call("DEBUG", "SET-ACTIVE-EXPIRE", 0)
        journaled = set().union(*map(self.journaled_rows, FEW_SEEDS))
        # The ledger carries shared changes. A trial fails if one of them gets an error.
        silent = wanted - journaled - recipes.MESSAGES
        self.assertEqual({row for row in silent if not is_shared(row)}, set(),
                         "no generator of these rows writes anything; they need a recipe")
