"""A run that rolls back leaves no trace on the primary, its replica, its files and its indexes.

test_journal_search rolls back writes during slot moves and backups.

    SLOTMESH_ROLLBACKS=100000 e2e/run --filter test_rollback.RandomRollbackTest
"""

import itertools
import os
import random

from harness.modules import module
from harness.node import Node
from harness.resp import RespError
from harness.settings import rounds
from harness.slots import hash_slot
from harness.suite import ClusterTest, E2eTest, slotmesh_only
from harness.waits import wait_until
from journal_search import recipes, states, workload
from journal_search.generators import Place, is_shared, rows_of

ROLLBACKS = int(os.environ.get("SLOTMESH_ROLLBACKS", rounds(3000, nightly=100_000)))
# ARGV has "undo" or "keep", and then each command after the number of its words. The run's reply
# lists the refusals of the undo log.
RUN = """redis.rollback_on_error()
local refusals, at = {}, 2
while at <= #ARGV do
  local reply = redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))
  local text = type(reply) == 'table' and reply.err or ''
  refusals[#refusals + 1] = text:match("'([^']*)' cannot be rolled back")
  at = at + ARGV[at] + 1
end
local text = 'REFUSED ' .. table.concat(refusals, ' ')
return ARGV[1] == 'undo' and {err = text} or text"""
# The rows that can be refused, although the run is small. All others are undone.
REFUSED = {"flushall", "flushdb", "swapdb", "move", "copy", "migrate"}


def run_of(outcome, commands, key="k"):
    words = (word for command in commands for word in (len(command), *command))
    return ("EVAL", RUN, 1, key, outcome, *words)


def refusals_in(replies):
    texts = [str(one) if isinstance(one, RespError) else one.decode() for one in replies]
    assert all(text.startswith("REFUSED") for text in texts), texts
    return {name for text in texts for name in text.split()[1:]}


def has_generator_here(row):
    return row not in recipes.EXCLUDED and row != "FLUSHDB" and not is_shared(row)


def in_runs(commands, chance):
    """Splits the commands into runs of one to four."""
    left = iter(commands)
    while run := list(itertools.islice(left, chance.randint(1, 4))):
        yield run


@slotmesh_only("other servers have no rollback")
class CopiesTest(E2eTest):
    """Each test has a primary with an append-only file, and a replica."""

    def setUp(self):
        self.primary = self.start(appendonly="yes", appendfsync="no", **{
            "auto-aof-rewrite-percentage": 0, "repl-diskless-sync-delay": 0})
        self.replica = self.start(replicaof=f"127.0.0.1 {self.primary.port}")
        self.replica.await_link()
        self.client = self.enterContext(self.primary.connect(protocol=3))

    def start(self, **options):
        node = Node(self.settings, self.path(self._testMethodName), cluster=False, options={
            "enable-debug-command": "yes", "stream-idmp-duration": 86400, **options})
        self.addCleanup(node.release)
        node.start()
        return node

    def read(self, node):
        with node.connect(protocol=3) as connection:
            return states.read(connection, b"*")

    def assert_unchanged(self, what, expected):
        self.assertEqual(states.differences(what, expected, self.read(self.primary)), [])

    def assert_copies_agree(self):
        expected = self.read(self.primary)
        self.client.pipeline([("SET", "mark", 1), ("DEL", "mark")])  # WAIT needs a write.
        wait_until(lambda: self.client.call("WAIT", 1, 100), 10, "the replica has all writes")
        self.assertEqual(states.differences("the replica", expected, self.read(self.replica)), [])
        self.primary.call("DEBUG", "LOADAOF")
        self.assert_unchanged("the AOF", expected)
        self.assertEqual(self.primary.info("stats")["sync_full"], "1")

    def rewrite_aof(self):
        """Without it, each round would replay all earlier ones."""
        self.primary.call("BGREWRITEAOF")
        self.primary.await_idle()


class RandomRollbackTest(CopiesTest):
    def test_each_write_command_is_undone_or_refused(self):
        workload.install(self.primary)
        words = {**workload.common_words(self.primary), "database": b"0", "other-database": b"1"}
        places = [Place(b"a/", b"b/", b"c/", words)]
        rows = rows_of(self.primary)
        writes = workload.Workload(workload.COMPLETE_SEED, rows, places, self.client)
        tried, refused, count = set(), set(), 0
        for number in itertools.count():
            if count >= ROLLBACKS:
                break
            chance = random.Random(number)
            batches = [writes.plain_batch(f"{number} {part}") for part in range(6)]
            self.client.call("FLUSHALL")
            self.client.pipeline([one for write in batches[0] + batches[1]
                                  for one in write.commands if write.missing_prefix])
            self.client.pipeline([one for write in itertools.chain(*batches)
                                  for one in write.preparation])
            commands = workload.commands_of(itertools.chain(*batches))
            chance.shuffle(commands)
            runs = list(in_runs(commands, chance))
            before = self.read(self.primary)
            refused |= refusals_in(self.client.pipeline([run_of("undo", run) for run in runs]))
            self.assert_unchanged(f"round {number}", before)
            # Later writes reveal a difference that no digest covers.
            self.client.pipeline([run_of(outcome, run) for run in runs[::3]
                                  for outcome in ("undo", "keep")])
            self.assert_copies_agree()
            self.rewrite_aof()
            tried |= {write.row for write in batches[0]}
            count += len(runs)
        self.assertLessEqual(refused, REFUSED)
        self.assertEqual({row for row in rows.keys() - tried if has_generator_here(row)}, set(),
                         "add these rows to e2e/journal_search/recipes.py")

    def test_the_rows_without_a_generator_are_refused(self):
        rows = rows_of(self.primary)
        for row in (row for row in rows if not has_generator_here(row)):
            with self.subTest(row=row):
                reply = self.client.try_call(
                    "EVAL", "redis.rollback_on_error() return redis.call(unpack(ARGV))", 0,
                    *rows[row].words)
                self.assertRegex(str(reply), "cannot be rolled back|not allowed from script")


# The writes that need no copy of a large value. "#" is a number, and "a|b" is a choice.
PARTIAL_WRITES = """
    LPUSH list # #; RPUSH list #; LPUSHX list #; RPUSHX list #; LPOP list; RPOP list 3; LPOP list x
    LMOVE list other LEFT|RIGHT LEFT|RIGHT; LMOVE other list LEFT|RIGHT LEFT|RIGHT
    RPOPLPUSH list other; BLMOVE list hash LEFT RIGHT 1; LTRIM list 2 -1; LTRIM list 0 -3
    HSET hash # x # y; HSETNX hash # 1; HDEL hash # #; HINCRBY hash # 1; HINCRBYFLOAT hash # 0.5
    HEXPIRE hash 0|5000 FIELDS 2 # #; HPEXPIRE hash 1 FIELDS 1 #; HPERSIST hash FIELDS 1 #
    HGETDEL hash FIELDS 1 #; HGETEX hash EX 7000 FIELDS 1 #; HSETEX hash EX 9000 FIELDS 1 # x
    SADD set # x; SREM set # #; SMOVE set small #; SMOVE small set #; SADD hash x
    ZADD zset GT|CH|NX # # # x; ZINCRBY zset # #; ZREM zset # #; ZPOPMIN zset; ZPOPMAX zset 2
    ZREMRANGEBYRANK zset 0|3 4; ZREMRANGEBYSCORE zset 20 25; ZREMRANGEBYLEX names [1 (101
    XADD stream * f #; XADD stream MAXLEN =|~ 5990|5900 * f #; XADD stream MINID 3|150 * f v
    XTRIM stream MAXLEN 5995|5950; XADD stream 1 f v
    EXPIRE list|hash|set|zset|stream 9000; PERSIST list|hash|stream; PEXPIREAT set 9999999999999
    TS.ADD series 5990|6001|6020|6050 #; TS.INCRBY series # TIMESTAMP 6050|6060
    TS.MADD series 5999 # series 6040 #
"""
FILL = """for _, key in ipairs{'series', 'sums'} do
  redis.call('TS.CREATE', key, 'ENCODING', 'UNCOMPRESSED', 'CHUNK_SIZE', 128, 'RETENTION', 5900,
             'DUPLICATE_POLICY', 'sum')
end
redis.call('TS.CREATERULE', 'series', 'sums', 'AGGREGATION', 'sum', 3)
for i = 1, 6000 do
  redis.call('RPUSH', 'list', i) redis.call('RPUSH', 'other', i) redis.call('HSET', 'hash', i, i)
  redis.call('SADD', 'set', i) redis.call('ZADD', 'zset', i, i) redis.call('ZADD', 'names', 0, i)
  redis.call('XADD', 'stream', i, 'field', i) redis.call('TS.ADD', 'series', i, i)
end"""


def partial_write(chance):
    lines = [line for line in PARTIAL_WRITES.replace("\n", ";").split(";") if line.strip()]
    return [chance.randrange(60) if word == "#" else chance.choice(word.split("|"))
            for word in chance.choice(lines).split()]


class LargeValuesTest(CopiesTest):
    def fill(self):
        self.client.pipeline([("FLUSHALL",), ("EVAL", FILL, 0)])

    def test_a_write_to_a_part_needs_no_copy_and_is_undone_during_a_save(self):
        # Each value is larger than this.
        self.primary.call("CONFIG", "SET", "script-undo-max-bytes", 16_000)
        self.primary.call("CONFIG", "SET", "rdb-key-save-delay", 500)
        for seed in range(rounds(4, nightly=100)):
            chance = random.Random(seed)
            self.fill()
            self.client.pipeline([partial_write(chance) for _ in range(30)])
            self.client.call("BGSAVE")
            before = self.read(self.primary)
            runs = list(in_runs((partial_write(chance) for _ in range(1500)), chance))
            replies = self.client.pipeline([run_of("undo", run) for run in runs])
            self.assertEqual(refusals_in(replies), set())
            self.assert_unchanged(f"seed {seed}", before)
            self.primary.await_idle()
            self.client.call("DEBUG", "RELOAD", "NOSAVE")
            self.assert_unchanged("the file", before)
            self.client.pipeline([run_of(outcome, run) for run in runs[:40]
                                  for outcome in ("undo", "keep")])
            self.assert_copies_agree()
            self.rewrite_aof()

    def test_parts_and_copies_of_one_key_are_undone_in_order(self):
        self.primary.call("CONFIG", "SET", "script-undo-max-bytes", "64mb")
        self.fill()
        before, chance = self.read(self.primary), random.Random(1)
        keys = ("list", "hash", "set", "zset", "stream", "series", "sums")
        for _ in range(50):
            key, other = chance.sample(keys, 2)
            whole = chance.choice([("DEL", key), ("RENAME", key, other), ("EXPIRE", key, 0),
                                   ("LTRIM", "list", 1, 0)])
            run = [partial_write(chance) for _ in range(20)]
            run.insert(10, whole)
            self.assertEqual(refusals_in([self.client.try_call(*run_of("undo", run))]), set())
        self.assert_unchanged("the primary", before)


class ObserversTest(CopiesTest):
    def test_an_index_never_keeps_an_undone_write(self):
        self.client.call("FT.CREATE", "books", "SCHEMA", "state", "TAG")
        self.client.pipeline([("HSET", f"book:{i}", "state", "free") for i in range(3)])
        self.client.try_call(*run_of("undo", [
            ("HSET", "book:0", "state", "lent"), ("DEL", "book:1"),
            ("HSET", "book:9", "state", "lent"), ("FT.SEARCH", "books", "@state:{lent}")]))
        found = [self.primary.call("FT.SEARCH", "books", query, "NOCONTENT")[0]
                 for query in ("@state:{free}", "@state:{lent}")]
        self.assertEqual(found, [3, 0])

    def test_a_module_may_not_write(self):
        node = self.start(loadmodule=module("scribe"))
        with node.connect() as client:
            reply = client.try_call(*run_of("undo", [("SCRIBE.CALL", "k", "SET", "k", 1)]))
        self.assertEqual(refusals_in([reply]), {"scribe.call"})
        self.assertEqual(node.call("DBSIZE"), 0)


@slotmesh_only("other servers have no rollback")
class ClusterRollbackTest(ClusterTest):
    primaries = 2

    def test_a_rollback_in_an_open_slot_leaves_each_key_where_it_was(self):
        source, target = self.cluster.nodes
        slot = hash_slot("{b}")
        source.call("MSET", "{b}moved", 1, "{b}staying", 2)
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id())
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id())
        source.call("MIGRATE", "127.0.0.1", target.port, "{b}moved", 0, 5000)
        for node, key in ((source, "{b}staying"), (target, "{b}moved")):
            with node.connect() as client:
                run = run_of("undo", [("INCR", key), ("DEL", key)], key)
                self.assertEqual(refusals_in(client.pipeline([("ASKING",), run])[1:]), set())
                self.assertEqual(client.call("CLUSTER", "GETKEYSINSLOT", slot, 9), [key.encode()])
        source.call("MIGRATE", "127.0.0.1", target.port, "{b}staying", 0, 5000)
        for node in (target, source):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", target.node_id())
        self.assertEqual(target.call("MGET", "{b}moved", "{b}staying"), [b"1", b"2"])

    def test_a_run_across_slots_is_undone_in_each(self):
        node = self.cluster.nodes[0]
        script = ("#!lua flags=allow-cross-slot-keys\nredis.rollback_on_error() "
                  "redis.call('SET', 'c', 1) redis.call('SET', 'f', 1) redis.call('SET', 'a', 1)")
        with self.assertRaisesRegex(RespError, "non local key"):
            node.call("EVAL", script, 0)
        self.assertEqual([node.call("GET", key) for key in "cf"], [None, None])
