"""A slot move needs room on its target for the keys, but not for its stream."""

import random

from harness.node import Node
from harness.pressure import MB, used_memory
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.suite import cases, expand_cases, not_sanitized, slotmesh_only
from harness.waits import wait_until
from tests.test_pressure import SECONDS, PressureTest, no_fence, send_all

DATA_BYTES = 24 * MB
SLOT = hash_slot("a")


@slotmesh_only("its slot moves")
@not_sanitized("the allocator has no counters")
@expand_cases
class MoveMemoryTest(PressureTest):
    def filled_and_empty(self, value_bytes: int) -> list[Node]:
        source, target = self.members(2)
        self.keys = DATA_BYTES // value_bytes
        send_all(source, (("SET", f"{{a}}{i}", random.randbytes(value_bytes))
                          for i in range(self.keys)))
        return [source, target]

    @cases("small", "large")
    def test_a_full_cache_moves_into_an_equal_node(self, case: str) -> None:
        source, target = self.filled_and_empty(4000 if case == "small" else 900_000)
        limit = int(used_memory(source) / 0.99)
        target.call("CONFIG", "SET", "maxmemory", limit, "maxmemory-policy", "allkeys-lru",
                    "lazyfree-lazy-eviction", "no")
        with no_fence(source):
            begin_move(SLOT, source, target)
            wait_until(lambda: used_memory(target) > DATA_BYTES or
                       "maxmemory" in target.process.log(), SECONDS, "the keys have arrived")
            self.assertLess(used_memory(target), limit + 10 * MB)
        self.assert_moved(source)
        target.call("CONFIG", "SET", "maxmemory", 0)
        evicted = int(target.info("stats")["evicted_keys"])
        self.assertEqual(target.call("DBSIZE") + evicted, self.keys)
        self.assertLessEqual(evicted / self.keys, 6 * MB / DATA_BYTES)
        target.await_field("memory", "mem_snapshot_buffers", "0")

    def test_a_move_fails_if_only_its_last_keys_do_not_fit(self) -> None:
        source, target = self.filled_and_empty(4000)
        for policy, lacking in (("noeviction", MB), ("allkeys-lru", 6 * MB)):
            target.call("CONFIG", "SET", "maxmemory", used_memory(source) - lacking,
                        "maxmemory-policy", policy)
            begin_move(SLOT, source, target)
            self.assertIn("maxmemory", await_move(source)["message"], policy)
            self.assertEqual((source.call("DBSIZE"), target.call("DBSIZE")), (self.keys, 0))
            wait_until(lambda: used_memory(target) < 8 * MB, SECONDS, "the keys are freed")
