"""Scripts and modules that work on Valkey do not hang a node, or stall its expiry."""

from harness.modules import module
from harness.node import Node
from harness.slot_moves import BIG_KEY, fill_big_hash
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until

FIELDS = 300_000  # Too many to save within a write, if the snapshot may fork instead.
WAITS_FOR_THE_CLOCK = """
local function micros() local now = redis.call('TIME') return now[1] * 1e6 + now[2] end
redis.call('SET', 'written', 1)
local begin = micros()
while micros() < begin + 1000 do end
return 'done'"""


class OneNodeTest(E2eTest):
    def standalone(self, options: dict[str, object]) -> Node:
        node = Node(self.settings, self.path(self._testMethodName), options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node


@expand_cases
class ClockTest(OneNodeTest):
    @cases("EVAL", "FCALL")
    def test_time_advances_in_a_slow(self, command: str) -> None:
        node = self.standalone({"busy-reply-threshold": 50})
        library = f"#!lua name=l\nredis.register_function('f', function(){WAITS_FOR_THE_CLOCK} end)"
        node.call("FUNCTION", "LOAD", library)
        code = WAITS_FOR_THE_CLOCK if command == "EVAL" else "f"
        self.assertEqual(node.call(command, code, 0), b"done")


class ExpiryTest(OneNodeTest):
    def test_keys_expire_in_bulk_while_a_module_listens(self) -> None:
        # At 16 keys a tick, these would take an hour.
        node = self.standalone({"loadmodule": module("unruly"), "hz": 1, "dynamic-hz": "no"})
        node.call("EVAL", "for i = 1, 60000 do redis.call('SET', i, 1, 'PX', 1) end", 0)
        wait_until(lambda: node.call("DBSIZE") == 0, 30, "all keys have expired")


@slotmesh_only("its snapshots")
@expand_cases
class ForkHandlersTest(OneNodeTest):
    @cases("command", "timer", "thread")
    def test_a_save_does_not_fork_within_a_module_s(self, caller: str) -> None:
        node = self.standalone({"loadmodule": module("unruly"), "rdb-key-save-delay": 100_000,
                                "hash-seed": "fixed"})
        fill_big_hash(node, FIELDS)
        # With this seed, the slow save takes many of these keys before the hash.
        node.call("MSET", *(word for i in range(1000) for word in (i, i)))
        with node.connect() as connection:
            write = (("unruly.locked", "HSET", BIG_KEY, BIG_KEY, 1) if caller == "command"
                     else ("unruly.start", caller, "locked", BIG_KEY))
            connection.call("BGSAVE")
            wait_until(lambda: node.info()["current_save_keys_processed"] != "0", 30,
                       "it has begun")
            connection.call(*write)
        wait_until(lambda: node.info("stats")["total_forks"] == "1", 30, "it has forked afterwards")
        node.call("BGSAVE", "CANCEL")
        self.assertEqual(node.call("HLEN", BIG_KEY), FIELDS + 1)
