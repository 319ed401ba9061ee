"""Large replies are sent from the stored value, and stay intact while a slow client reads them."""

import random
import select
import socket

from harness.modules import module
from harness.node import Node
from harness.resp import encode
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until

MIB = 1 << 20
# Larger than the kernel's socket buffers, so most of a reply stays in the node.
VALUE = random.Random(1).randbytes(16 * MIB)
REPLY = b"$%d\r\n%s\r\n" % (len(VALUE), VALUE)

# Each change, with the first 4 bytes of the value afterwards.
CHANGES = {
    "set": (("SET", "key", b"new!" * (4 * MIB)), b"new!"),
    "setrange": (("SETRANGE", "key", 0, b"new!" * (4 * MIB)), b"new!"),
    "unlink": (("UNLINK", "key"), b""),
    "flush": (("FLUSHALL", "ASYNC"), b""),
    "script": (
        ("EVAL", "redis.call('SETRANGE', KEYS[1], 0, redis.call('GET', KEYS[1]):reverse())", 1,
         "key"),
        VALUE[::-1][:4],
    ),
    "module": (("keys.fill", "key", len(VALUE), "x"), b"xxxx"),
}


class SlowReader:
    """Sends a GET and reads nothing until read() is called."""

    def __init__(self, node):
        self.socket = socket.socket()
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 64 << 10)
        self.socket.settimeout(60)
        self.socket.connect((node.host, node.port))
        self.socket.sendall(encode(("GET", "key")))
        wait_until(lambda: select.select([self.socket], [], [], 0)[0], 20, "the reply begins")

    def read(self):
        with self.socket.makefile("rb") as stream:
            return stream.read(len(REPLY))


@slotmesh_only("Redis 7 copies large replies")
@expand_cases
class LargeReplyTest(E2eTest):
    def setUp(self):
        options = {"enable-module-command": "yes"}
        self.node = Node(self.settings, self.path(self._testMethodName), options, cluster=False)
        self.addCleanup(self.node.release)
        self.node.start()
        self.empty = self.used()
        self.node.call("SET", "key", VALUE)
        self.stored = self.node.call("MEMORY", "USAGE", "key")
        self.await_memory(self.stored, "the request's buffer is freed")

    def used(self):
        return int(self.node.info("memory")["used_memory"])

    def await_memory(self, extra, what):
        wait_until(lambda: self.used() < self.empty + extra + 8 * MIB, 20, what)

    def reader(self):
        reader = SlowReader(self.node)
        self.addCleanup(reader.socket.close)
        return reader

    @cases(*CHANGES)
    def test_a_slow_reader_gets_the_old_value(self, name):
        change, start = CHANGES[name]
        if name == "module":
            self.node.call("MODULE", "LOAD", module("keys"))
        reader = self.reader()
        self.node.call(*change)
        self.assertEqual(self.node.call("GETRANGE", "key", 0, 3), start)
        wait_until(lambda: self.node.info()["lazyfree_pending_objects"] == "0", 20, "all is freed")
        # This value would reuse the old one's memory if that had been freed.
        self.node.call("SET", "other", bytes(len(VALUE)))
        self.assertTrue(reader.read() == REPLY, "the reply changed")

    def test_readers_share_one_value_and_the_last_frees_it(self):
        readers = [self.reader() for _ in range(4)]
        self.assertLess(self.used(), self.empty + self.stored + 8 * MIB)
        self.node.call("DEL", "key")
        self.assertGreater(self.used(), len(VALUE))
        for reader in readers[:3]:
            reader.socket.close()
        self.assertTrue(readers[3].read() == REPLY, "the reply changed")
        self.await_memory(0, "the value is freed")

    def test_eviction_waits_for_the_reader(self):
        reader = self.reader()
        limit = self.empty + 8 * MIB
        self.node.call("CONFIG", "SET", "maxmemory", limit, "maxmemory-policy", "allkeys-lru")
        with self.node.connect() as connection:
            wait_until(
                lambda: str(connection.try_call("SET", "small", "v")).startswith("OOM"),
                20,
                "writes are refused",
            )
            self.assertEqual(connection.call("EXISTS", "key"), 1)
            self.assertTrue(reader.read() == REPLY, "the reply changed")
            wait_until(lambda: connection.call("EXISTS", "key") == 0, 20, "the key is evicted")
            wait_until(lambda: connection.call("SET", "small", "v"), 20, "writes are accepted")
