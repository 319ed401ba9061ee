"""Each command, in each state of a cluster's node, to slotmesh, Valkey and Redis."""

import collections
import concurrent.futures
import dataclasses
import os
import random
import time
import unittest

from differential.cluster import table
from differential.cluster.cases import cases_of
from differential.cluster.sites import Site
from differential.cluster.states import STATES
from differential.cluster.verdicts import Judge
from harness.settings import rounds
from harness.suite import E2eTest, slotmesh_only
from peer_data.peers import PEERS

SEED = os.environ.get("SLOTMESH_SEED", "1")
PERCENT = int(os.environ.get("SLOTMESH_PERCENT") or rounds(15, nightly=100))
# Of all cases: those that agree with neither peer, and those among them with the rule `differs`.
NEITHER_SHARE_MAX = 0.0025
OWN_SHARE_MAX = 0.001
SHOWN_MAX = 30
PEER_NAMES = ("valkey", "redis")


@slotmesh_only("it has peers of its own")
@unittest.skipUnless(
    all(os.path.exists(PEERS[name].program) for name in PEER_NAMES),
    "e2e/install_valkey installs Valkey and Redis 8",
)
class ClusterDifferentialTest(E2eTest):
    """SLOTMESH_SEED and SLOTMESH_PERCENT give other samples of the cases."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.sites = [Site("slotmesh", cls.settings, cls.folder)]
        for name in PEER_NAMES:
            peer = dataclasses.replace(cls.settings, kind="redis", redis_binary=PEERS[name].program)
            cls.sites.append(Site(name, peer, cls.folder))
        for site in cls.sites:
            cls.addClassCleanup(site.close)
            site.start()
        cls.on_all_sites(Site.form)
        ours, *theirs = (table.requests_of(site.primary) for site in cls.sites)
        cls.requests = list(ours.values())
        cls.shared = [one for one in cls.requests if any(one.name in peer for peer in theirs)]

    @classmethod
    def on_all_sites(cls, action, *arguments):
        """The clusters spend most of their time waiting, so they do that together."""
        with concurrent.futures.ThreadPoolExecutor(len(cls.sites)) as pool:
            return list(pool.map(lambda site: action(site, *arguments), cls.sites))

    def test_the_generated_arguments_are_valid(self):
        self.sites[0].reset()  # Another test may have just ended a partition.
        node = self.sites[0].primary
        self.addCleanup(lambda: [node.call("FT.DROPINDEX", one) for one in node.call("FT._LIST")])
        for index in table.INDEXES:
            node.call("FT.CREATE", index, "PREFIX", 1, "nothing", "SCHEMA", "field", "TAG",
                      *"vector VECTOR FLAT 6 TYPE INT8 DIM 4 DISTANCE_METRIC L2".split())
        cases = [
            case
            for case in cases_of(one for one in self.requests if not table.may_fail(one))
            if case.way.name == "plain"
            and case.keys_name
            in ("none", "absent" if case.request.name in table.CREATING else "present")
        ]
        replies = STATES[0].answers(self.sites[0], cases)
        by_words = {case.request.words: reply for case, reply in zip(cases, replies, strict=True)}
        self.assertEqual({words: one for words, one in by_words.items() if one[:1] == b"-"}, {})

    def test_each_case_agrees_with_a_peer_or_has_a_reason(self):
        judge, chance = Judge.load(), random.Random(SEED)
        all_cases = cases_of(self.shared)
        compared, explained, unexplained = 0, collections.Counter(), []
        for state in STATES:
            cases = [case for case in all_cases if chance.randrange(100) < PERCENT]
            compared += len(cases)
            start = time.monotonic()
            answers = self.on_all_sites(state.answers, cases)
            seconds = time.monotonic() - start
            for case, ours, *theirs in zip(cases, *answers, strict=True):
                name = f"{state.name} {case}"
                if ours in theirs or any(judge.agree(name, ours, one, seconds) for one in theirs):
                    continue
                if rule := judge.explanation(name, ours):
                    explained[rule] += 1
                else:
                    replies = (f"{one[:200]!r}" for one in (ours, *theirs))
                    unexplained.append("\n    ".join([name, *replies]))

        neither = explained.total() + len(unexplained)
        kinds = collections.Counter(row.rule for row in explained.elements())
        print(f"{neither} of {compared} cases ({neither / compared:.3%}) agree with neither peer")
        print(f"by rule: {dict(kinds)}; without a reason: {len(unexplained)}")
        if unexplained:
            shown = "\n".join(chance.sample(unexplained, min(SHOWN_MAX, len(unexplained))))
            self.fail(f"cases without a reason (slotmesh, Valkey, Redis):\n{shown}")
        # Chance would decide these in a sample.
        if PERCENT == 100:
            self.assertLessEqual(neither / compared, NEITHER_SHARE_MAX)
            self.assertLessEqual(kinds["differs"] / compared, OWN_SHARE_MAX)
            self.assertEqual([rule for rule in judge.explanations if rule not in explained], [])


if __name__ == "__main__":
    unittest.main()
