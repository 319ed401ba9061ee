"""Memory returns after deletes, with the default settings."""

import unittest

from harness import holes
from harness.modules import module
from harness.node import Node
from harness.suite import E2eTest, not_sanitized, slotmesh_only
from harness.waits import wait_until

BYTES = 40_000_000


def memory(node, field):
    return int(node.info("memory")[field])


@slotmesh_only("the peers do not defragment by default")
@not_sanitized("defragmentation needs jemalloc")
class DefragTest(E2eTest):
    def start(self, **options):
        node = Node(self.settings, self.folder, {"enable-debug-command": "yes", **options},
                    cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def await_round(self, node):
        wait_until(lambda: int(node.info("stats")["active_defrag_hits"]) > 0
                   and memory(node, "active_defrag_running") == 0, 60, "a round has ended")

    def assert_nothing_moves(self, node):
        moved = node.info("stats")["active_defrag_hits"]
        self.assertGreater(memory(node, "allocator_frag_bytes"), BYTES / 2)
        self.assertIsNone(node.call("BLPOP", "missing", 1.5))  # Spans 15 ticks.
        self.assertEqual(node.info("stats")["active_defrag_hits"], moved)

    def test_each_type_returns_its_pages_and_keeps_its_values(self):
        cases = []
        for kind in holes.KINDS:
            node = self.start()
            empty = memory(node, "used_memory_rss")
            count = holes.fill(node, kind, BYTES)
            bound = empty + (memory(node, "used_memory_rss") - empty) / 2
            node.call("CONFIG", "SET", "activedefrag", "no")
            holes.delete_three_of_four(node, count)
            cases.append((kind, node, bound, node.call("DEBUG", "DIGEST")))
            node.call("CONFIG", "SET", "activedefrag", "auto")
        for kind, node, bound, digest in cases:
            with self.subTest(kind):
                wait_until(lambda node=node, bound=bound: memory(node, "used_memory_rss") < bound,
                           90, "half of the memory has returned")
                self.assertEqual(node.call("DEBUG", "DIGEST"), digest)

    def test_an_explicit_no_turns_it_off(self):
        node = self.start(activedefrag="no")
        holes.delete_three_of_four(node, holes.fill(node, "strings", BYTES))
        self.assert_nothing_moves(node)

    def test_it_waits_for_a_snapshot(self):
        node = self.start(**{"rdb-key-save-delay": 1000})
        count = holes.fill(node, "strings", BYTES)
        node.call("BGSAVE")
        holes.delete_three_of_four(node, count)
        self.assert_nothing_moves(node)
        node.call("BGSAVE", "CANCEL")
        self.await_round(node)

    def test_it_waits_while_a_module_points_into_a_string(self):
        node = self.start(loadmodule=module("borrower"))
        count = holes.fill(node, "strings", BYTES)
        node.call("SET", "lent", "y" * 105)
        node.call("borrower.open", "lent")
        holes.delete_three_of_four(node, count)
        self.assert_nothing_moves(node)
        self.assertEqual(node.call("borrower.close"), b"y" * 105)
        self.await_round(node)

    def test_modules_take_part_only_with_yes(self):
        node = self.start(loadmodule=module("redis8"))
        self.assertEqual(node.call("r8.defrag"), 0)
        holes.delete_three_of_four(node, holes.fill(node, "strings", BYTES))
        self.await_round(node)
        self.assertEqual(node.call("r8.defrag"), 0)


if __name__ == "__main__":
    unittest.main()
