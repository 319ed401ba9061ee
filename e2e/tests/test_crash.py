"""Crashes, counted: kill -9 and cuts of the power under load, disks that fail, damaged files.

e2e/run --nightly --filter crash repeats each as often as releases want it.
"""

import os
import random
import threading
import time
import unittest

from harness.preloads import build_preload
from harness.resp import RespError
from harness.settings import rounds
from harness.suite import cases, expand_cases, slotmesh_only
from harness.waits import wait_until
from tests.test_rdb import FilesTest, fill


class Writers:
    """Connections that count up keys of their own and remember what was acknowledged, and another
    one that asks what has come to disk."""

    def __init__(self, node, count=4):
        self.acknowledged = [0] * count
        self.synced = [0] * count  # Of these the server says that they are on disk.
        self.refused = 0
        self._node = node
        self._stop = False
        self._threads = [threading.Thread(target=self._work, args=(i,)) for i in range(count)]
        if node.settings.kind == "slotmesh":  # Redis 7.0 has no WAITAOF.
            self._threads.append(threading.Thread(target=self._ask))
        for thread in self._threads:
            thread.start()

    def _work(self, number):
        while not self._stop and self._node.is_running():
            try:
                with self._node.connect(timeout=5) as connection:
                    while not self._stop:
                        self._write(connection, number)
            except (OSError, ValueError):
                time.sleep(0.01)

    def _ask(self):
        while not self._stop and self._node.is_running():
            try:
                with self._node.connect(timeout=5) as connection:
                    while not self._stop:
                        before = list(self.acknowledged)
                        # WAITAOF is about the writes of its own connection.
                        connection.call("INCR", "asked")
                        if connection.call("WAITAOF", 1, 0, 3000)[0] == 1:
                            self.synced = before
            except (OSError, ValueError, RespError):
                time.sleep(0.01)

    def _write(self, connection, number):
        try:
            value = connection.call("INCR", f"counter:{number}")
            connection.call("RPUSH", f"list:{number}", value)
        except RespError as error:
            if not str(error).startswith("MISCONF "):
                raise
            self.refused += 1
            time.sleep(0.01)
            return
        self.acknowledged[number] = value

    def join(self):
        self._stop = True
        for thread in self._threads:
            thread.join()


@expand_cases
class CrashTest(FilesTest):
    """A server that writes an append-only file to a disk whose power may go."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.library = build_preload("failing_disk", cls.folder)

    def start(self, mode, folder=None):
        """A node and the folder through which its disk is told to fail."""
        node = self.node(folder or mode, {"appendonly": "yes", "appendfsync": mode})
        disk = os.path.join(node.folder, "disk")
        os.makedirs(disk)
        node.environment = {**os.environ, "LD_PRELOAD": self.library, "FAILING_DISK": disk}
        node.start()
        return node, disk

    def cut_power(self, node, disk):
        """What was written to increments and not synced is gone."""
        folder = f"{node.folder}/appendonlydir"
        for name in os.listdir(folder):
            if not name.endswith(".incr.aof"):
                continue
            synced = 0
            if os.path.exists(f"{disk}/{name}"):
                with open(f"{disk}/{name}", encoding="ascii") as file:
                    synced = int(file.read())
            if synced < os.path.getsize(f"{folder}/{name}"):
                os.truncate(f"{folder}/{name}", synced)

    def lost(self, node, writers):
        """How many acknowledged writes are missing; none that was on disk."""
        count = 0
        for i, acknowledged in enumerate(writers.acknowledged):
            found = int(node.call("GET", f"counter:{i}") or 0)
            last = int(node.call("LINDEX", f"list:{i}", -1) or 0)
            # One was written after the other, which may have been refused once.
            self.assertIn(found - last, (0, 1, 2))
            self.assertGreaterEqual(last, writers.synced[i])
            count += max(0, acknowledged - last)
        return count

    def assert_name_is_on_disk(self, disk: str, path: str) -> None:
        folder, name = os.path.split(path)
        with open(f"{disk}/{os.path.basename(folder)}.entries", encoding="ascii") as file:
            self.assertIn(f"{name} {os.stat(path).st_ino}", file.read().splitlines())

    @slotmesh_only("Redis does not sync the directory")
    def test_a_new_append_only_directory_survives_a_power_cut(self):
        node, disk = self.start("no", "new")
        self.assert_name_is_on_disk(disk, f"{node.folder}/appendonlydir")

    def test_the_file_of_a_full_sync_survives_a_power_cut(self):
        primary = self.node("primary", {"repl-diskless-sync-delay": 0})
        primary.start()
        primary.call("SET", "key", "value")
        replica, disk = self.start("no", "replica")
        replica.call("CONFIG", "SET", "appendonly", "no")
        replica.call("SAVE")
        replica.call("REPLICAOF", primary.host, primary.port)
        wait_until(lambda: replica.call("GET", "key"), 20, "the replica has its copy")
        self.assert_name_is_on_disk(disk, f"{replica.folder}/dump.rdb")

    @cases("always", "everysec", "no")
    def test_kill_9_and_power_cuts_with_appendfsync(self, mode):
        node, disk = self.start(mode)
        count = rounds(4, nightly=200)
        writes = 0
        lost = {"kill -9": 0, "power cut": 0}
        for number in range(count):
            what = "kill -9" if number % 2 == 0 or mode == "no" else "power cut"
            writers = Writers(node)
            if number % 4 >= 2:
                node.call("BGREWRITEAOF")
            time.sleep(random.Random(number).uniform(0.05, 0.5))
            node.kill()
            writers.join()
            if what == "power cut":
                self.cut_power(node, disk)
            node.start()
            writes += sum(writers.acknowledged)
            lost[what] += self.lost(node, writers)
            if mode != "everysec":
                self.assertEqual(lost[what], 0)
            node.call("FLUSHALL")
        self.assertGreater(writes, 0)
        print(f"{mode}: {count} rounds, {writes} acknowledged writes")
        for what, missing in lost.items():
            print(f"lost by {what}: {missing}")

    @cases("always", "everysec")
    def test_a_disk_that_fails_to_sync_with_appendfsync(self, mode):
        """No later sync makes good what one has failed to bring to disk."""
        node, disk = self.start(mode)
        count = rounds(2, nightly=50)
        writes = refused = 0
        for number in range(count):
            writers = Writers(node)
            time.sleep(0.3)
            open(f"{disk}/fail", "w", encoding="ascii").close()
            wait_until(lambda w=writers: w.refused > 0, 10, "writes are refused")
            if number % 2:
                time.sleep(0.5)
            os.remove(f"{disk}/fail")
            before = sum(writers.acknowledged)
            wait_until(lambda w=writers, b=before: sum(w.acknowledged) > b, 30, "writes go on")
            time.sleep(0.1)
            node.kill()
            writers.join()
            self.cut_power(node, disk)
            node.start()
            missing = self.lost(node, writers)
            if mode == "always":
                self.assertEqual(missing, 0)
            writes += sum(writers.acknowledged)
            refused += writers.refused
            node.call("FLUSHALL")
        print(f"{mode}: {count} failures of the disk, each with a power cut after it: {writes} "
              f"acknowledged writes, {refused} refused, none lost that may not be")


class DamageTest(FilesTest):
    """Torn tails, zeroed blocks, flipped bits: found and named, or without effect."""

    KEYS = 3000

    def damage(self, good, chance):
        kind = chance.choice(("torn", "zeroed", "flipped"))
        at = chance.randrange(len(good))
        if kind == "torn":
            return kind, good[:at]
        if kind == "zeroed":
            at = at // 512 * 512
            return kind, good[:at] + b"\0" * len(good[at : at + 512]) + good[at + 512 :]
        return kind, good[:at] + bytes([good[at] ^ 1 << chance.randrange(8)]) + good[at + 1 :]

    def run_rounds(self, node, path, check):
        """Starts the server on damaged files; `check` looks at what it has loaded."""
        with open(path, "rb") as file:
            good = file.read()
        count = rounds(15, nightly=500)
        refused = 0
        for number in range(count):
            kind, bad = self.damage(good, random.Random(number))
            if bad == good:
                continue
            with open(path, "wb") as file:
                file.write(bad)
            with self.subTest(round=number, kind=kind):
                if not node.try_start():
                    refused += 1
                    with open(f"{node.folder}/log", encoding="utf-8", errors="replace") as log:
                        self.assertRegex(log.read(), os.path.basename(path) + r".*at byte \d+")
                else:
                    check(kind)
                    node.kill()
                os.truncate(f"{node.folder}/log", 0)
        print(f"{os.path.basename(path)}: {count} damaged files, {refused} refused with their "
              f"place, the others loaded what they were to hold")

    def test_of_an_rdb_file(self):
        node = self.node("rdb")
        node.start()
        with node.connect() as connection:
            fill(connection)
            connection.call("SAVE")
        digest = self.digest(node)
        node.stop()
        self.run_rounds(
            node, f"{node.folder}/dump.rdb", lambda _: self.assertEqual(self.digest(node), digest)
        )

    def test_of_an_append_only_file(self):
        node = self.node("aof", {"appendonly": "yes", "appendfsync": "no"})
        node.start()
        with node.connect() as connection:
            for begin in range(0, self.KEYS, 100):
                connection.pipeline([("SET", i, f"value {i}") for i in range(begin, begin + 100)])
        node.stop()

        def check(kind):
            """Of a tail that is gone, all before it is there."""
            size = node.call("DBSIZE")
            if kind == "flipped":
                self.assertEqual(size, self.KEYS)
            with node.connect() as connection:
                values = connection.pipeline([("GET", i) for i in range(size)]) if size else []
            self.assertEqual(values, [f"value {i}".encode() for i in range(size)])

        self.run_rounds(node, f"{node.folder}/appendonlydir/appendonly.aof.1.incr.aof", check)

    def test_kill_9_while_it_saves_leaves_a_whole_file(self):
        node = self.node("saving")
        node.start()
        count = rounds(5, nightly=200)
        replaced = saved = 0
        for number in range(1, count + 1):
            with node.connect() as connection:
                connection.pipeline(
                    [("MULTI",), *[("SET", i, f"{number} {'x' * 100}") for i in range(5000)],
                     ("EXEC",)]
                )
                connection.call("BGSAVE")
            time.sleep(random.Random(number).uniform(0, 0.03))
            node.kill()
            node.start()
            found = {node.call("GET", i) for i in range(0, 5000, 499)} - {None}
            generations = {int(value.split()[0]) for value in found}
            self.assertIn(generations, [{number}, {saved} if saved else set()])
            replaced += generations == {number}
            saved = max(generations, default=0)
        print(f"{count} rounds: {replaced} had replaced the file, the others left the old one")


if __name__ == "__main__":
    unittest.main()
