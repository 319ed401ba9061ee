"""Users that are limited to databases, compared with Valkey 9.1."""

import re
import shlex
import unittest

from harness.node import Node
from harness.resp import RespError
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.valkey import as_valkey, needs_valkey
from harness.waits import wait_until

RULES = {
    "one_database": "db=1",
    "two_databases": "db=+0,01",
    "no_database": "resetdbs",
    "every_database": "db=" + ",".join(map(str, range(16))),
    "selectors": "db=0 (db=1 ~* +select +get +eval) (db=2 ~a +@all)",
}
LIBRARY = """#!lua name=peek
server.register_function('peek', function(keys, args)
  server.call('SELECT', args[1])
  return server.call('GET', 'a')
end)"""
# The user runs these after SELECT of each database.
# Semicolons separate the commands of a transaction.
REQUESTS = """
GET a
SET b 1
DBSIZE
SORT none BY a* GET a*
SWAPDB 0 1
SWAPDB 1 2
MULTI; SELECT 1; GET a; SELECT 2; SET b 2; EXEC
MULTI; SELECT 1; SET b 2; EXEC
MULTI; SELECT 99; GET a; EXEC
EVAL "return server.call('GET', 'a')" 0
EVAL "server.call('SELECT', 1) return server.call('GET', 'a')" 0
EVAL "server.call('SELECT', 2) return server.call('SET', 'b', 3)" 0
EVAL "return server.acl_check_cmd('SELECT', 2)" 0
FCALL peek 0 1
FCALL peek 0 3
FLUSHDB
FLUSHALL
"""


def outcome(reply):
    """The reply, without the parts of errors that differ between the servers."""
    if isinstance(reply, RespError):
        return re.sub(r" script: (on |peek|[0-9a-f]{40}).*", "", str(reply))
    return [outcome(item) for item in reply] if isinstance(reply, list) else reply


def send(connection, line):
    """The outcomes of a line of REQUESTS. A transaction skips from its first error to its EXEC."""
    *first, last = (shlex.split(command) for command in line.split(";"))
    replies = []
    for words in first:
        replies.append(connection.try_call(*words))
        if isinstance(replies[-1], RespError):
            break
    return outcome([*replies, connection.try_call(*last)])


def denials(node):
    return int(node.info("stats")["acl_access_denied_db"])


def names_and_arities(node):
    rows = node.call("COMMAND")
    return {row[0]: abs(row[1]) for top in rows for row in top[9] or [top]}


@slotmesh_only("it has a peer of its own")
@needs_valkey
@expand_cases
class DatabaseRulesTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.ours = Node(cls.settings, cls.folder, cluster=False)
        cls.valkey = Node(as_valkey(cls.settings), cls.folder, cluster=False)
        for node in (cls.ours, cls.valkey):
            cls.addClassCleanup(node.release)
            node.start()
            node.call("FUNCTION", "LOAD", LIBRARY)

    def log_in(self, node, rules):
        """Fills four databases, and returns a connection of a user with these rules."""
        with node.connect() as admin:
            admin.call("FLUSHALL")
            for database in range(4):
                admin.call("SELECT", database)
                admin.call("SET", "a", database)
            admin.call("ACL", "SETUSER", "ann", *f"reset on nopass ~* +@all {rules}".split())
            admin.call("ACL", "LOG", "RESET")
        connection = node.connect()
        self.addCleanup(connection.close)
        connection.call("AUTH", "ann", "any")
        return connection

    def history(self, node, rules):
        ann = self.log_in(node, rules)
        before = denials(node)
        lines = [line for n in range(3) for line in (f"SELECT {n}", *REQUESTS.strip().splitlines())]
        history = [(line, send(ann, line)) for line in lines]
        with node.connect(protocol=3) as admin:
            fields = (b"reason", b"context", b"object", b"count")
            log = [[entry[field] for field in fields] for entry in admin.call("ACL", "LOG", 100)]
        return [*history, *sorted(log), denials(node) - before]

    @cases(*RULES)
    def test_replies_log_and_counter_are_valkeys_for(self, name):
        self.assertEqual(*(self.history(node, RULES[name]) for node in (self.ours, self.valkey)))

    def test_the_same_commands_need_a_database(self):
        ours, valkeys = names_and_arities(self.ours), names_and_arities(self.valkey)
        commands = {name: max(ours[name], valkeys[name]) for name in ours.keys() & valkeys.keys()}

        def refused(node, rules):
            self.log_in(node, rules)
            with node.connect() as admin:
                return {
                    name
                    for name, arity in commands.items()
                    for words in [(name.split(b"|") + [b"1"] * arity)[:arity]]
                    if admin.call("ACL", "DRYRUN", "ann", *words) != "OK"
                }

        # Valkey 9.1.0 does not check the source of COPY and MOVE, and lets a user with one
        # database flush a slot in all of them.
        for rules, stricter in (("db=1", {b"copy", b"move"}), ("db=0", {b"cluster|flushslot"})):
            rules += " &*"
            self.assertEqual(refused(self.ours, rules), refused(self.valkey, rules) | stricter)

    def test_copy_and_move_need_both_databases(self):
        ann = self.log_in(self.ours, "db=1,2")
        for selected, target in ((0, 1), (1, 0)):
            ann.try_call("SELECT", selected)
            for words in (("MOVE", "a", target), ("COPY", "a", "b", "REPLACE", "DB", target)):
                self.assertEqual(ann.try_call(*words).code, "NOPERM")
        self.assertEqual(ann.call("COPY", "a", "b", "DB", 1, "DB", 2), 1)

    def test_a_blocked_client_gets_nothing_from_a_database_that_it_has_lost(self):
        for node in (self.valkey, self.ours):
            ann = self.log_in(node, "db=0")
            ann.send("BLPOP", "list", 0)
            wait_until(lambda n=node: n.info("clients")["blocked_clients"] == "1", 5, "it blocks")
            node.call("ACL", "SETUSER", "ann", "db=1")
            node.call("RPUSH", "list", "secret")
            self.assertEqual(ann.read().code, "NOPERM")
            self.assertEqual(node.call("LLEN", "list"), 1)


if __name__ == "__main__":
    unittest.main()
