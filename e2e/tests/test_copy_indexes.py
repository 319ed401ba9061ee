"""The estimates of a restore and of an import include the search indexes."""

import os
import struct

from harness.backups import QUICK, BackupTest
from harness.suite import slotmesh_only

VECTORS = 1000
DIMENSIONS = 1024
# With the allocator's rounding, the hashes take 5 MB. Their index takes as much again.
ROOM_FOR_KEYS = 7_500_000
ROOM_FOR_BOTH = 14_000_000
CREATE = ("FT.CREATE", "docs", "PREFIX", 1, "doc:", "SCHEMA", "v", "VECTOR", "FLAT", 6,
          "TYPE", "FLOAT32", "DIM", DIMENSIONS, "DISTANCE_METRIC", "L2")


@slotmesh_only("its tool and its built-in search")
class CopyIndexesTest(BackupTest):
    def fill(self, connection):
        connection.call(*CREATE)
        for one in range(VECTORS):
            vector = struct.pack(f"<{DIMENSIONS}f", *range(one, one + DIMENSIONS))
            connection.call("HSET", f"doc:{one}", "v", vector)
        self.assertEqual(connection.call("FT.SEARCH", "docs", "*", "LIMIT", 0, 0), [VECTORS])

    def cache(self, room):
        node = self.standalone()
        limit = int(node.info("memory")["used_memory"]) + room
        node.call("CONFIG", "SET", "maxmemory", limit, "maxmemory-policy", "allkeys-lru")
        return node

    def assert_refused(self, target, *words):
        for more in (["--dry-run"], []):
            refusal = self.tool(*words, *more, node=target, code=1)
            self.assertRegex(refusal, r"evicts about \d+ keys")
        self.assertEqual(target.call("DBSIZE"), 0)

    def assert_copied(self, target, *words):
        self.tool(*words, node=target)
        self.assertEqual(target.call("DBSIZE"), VECTORS)

    def test_a_restore_counts_the_saved_indexes_and_those_of_the_destination(self):
        (source,) = self.form(1, options=QUICK)
        with source.connect() as connection:
            self.fill(connection)
        self.backup("now")
        restore = ("restore", self.target, "--without-config")
        small = self.cache(ROOM_FOR_KEYS)
        self.assert_refused(small, *restore)
        self.assertEqual(small.call("FT._LIST"), [])
        only_keys = (*restore, "--match", "doc:*")
        self.tool(*only_keys, "--dry-run", node=small)
        small.call(*CREATE)
        self.assert_refused(small, *only_keys)

        large = self.cache(ROOM_FOR_BOTH)
        self.assert_copied(large, *restore)
        self.assert_copied(large, *restore, "--replace")

    def test_an_import_counts_the_indexes_of_a_file(self):
        source = self.standalone()
        with source.connect() as connection:
            self.fill(connection)
        source.call("SAVE")
        command = ("import", os.path.join(source.folder, "dump.rdb"))
        small = self.cache(ROOM_FOR_KEYS)
        self.assert_refused(small, *command)
        self.assert_copied(small, *command, "--without-indexes")
        self.assert_copied(self.cache(ROOM_FOR_BOTH), *command)

    def test_an_import_counts_the_indexes_of_a_server(self):
        (source,) = self.form(1, options=QUICK)
        with source.connect() as connection:
            self.fill(connection)
        command = ("import", source.address, "--once")
        self.assert_refused(self.cache(ROOM_FOR_KEYS), *command)
        self.assert_copied(self.cache(ROOM_FOR_BOTH), *command)

    def test_an_import_counts_the_indexes_of_a_whole_database(self):
        (source,) = self.form(1, options=QUICK)
        with source.connect_single() as connection:
            self.fill(connection)
        command = ("import", f"{source.host}:{source.single_port}", "--once")
        small = self.cache(ROOM_FOR_KEYS)
        self.assert_refused(small, *command)
        self.assert_copied(small, *command, "--without-indexes")
        self.assert_copied(self.cache(ROOM_FOR_BOTH), *command)
