#!/usr/bin/python3
"""The exceptions of the differential test excuse no wrong result."""

import codecs
import random
import re
import unittest
from unittest import mock

from differential import driver, places, races, ways
from differential.cluster.verdicts import Judge
from differential.commands import Generator
from differential.compare import Exceptions, comparable_events
from differential.pair import Pair
from differential.rules import Call
from differential.values import Values
from harness.resp import encode

SECONDS = 0.1  # The time that the sequence of each row's test took.
TOKEN = re.compile(rb'"[^"]*"|[][{}]|[^][{} ]+')


def agree(command, theirs, ours):
    return Exceptions.load().same(Call(command.encode().split()), theirs, ours)


def raw(notation):
    """The replies that a test in exceptions.txt stands for.

    [a b] is an array, {a b} a map, and nil RESP2's null. A word that starts with one of `+-:,>`,
    or is `_`, is that line. Any other word is a bulk string, without a leading `$`.
    A word that starts with `?` stands for a lost connection, and one with `__key` for an event.
    Quotes allow spaces and Python's escapes.
    """
    levels = [[]]
    for token in TOKEN.findall(notation.encode()):
        word = codecs.escape_decode(token.strip(b'"'))[0]
        if token in (b"[", b"{"):
            levels.append([])
        elif token in (b"]", b"}"):
            parts = levels.pop()
            head = b"*%d" % len(parts) if token == b"]" else b"%%%d" % (len(parts) // 2)
            levels[-1].append(head + b"\r\n" + b"".join(parts))
        elif word.startswith((b"+", b"-", b":", b",", b">", b"?", b"__key")) or word == b"_":
            levels[-1].append(word + b"\r\n")
        else:
            levels[-1].append(b"$-1\r\n" if token == b"nil" else bulk(word.removeprefix(b"$")))
    (replies,) = levels
    return b"".join(replies)


def commands(text):
    return [command.encode().split() for command in text.split(";")]


def bulk(text):
    return b"$%d\r\n%s\r\n" % (len(text), text)


def server_verdicts(rows, rule, test):
    """Whether the rows excuse each candidate of a test."""
    exceptions, fields = Exceptions(rows), test.split(" | ")
    if rule == "skip":
        return [exceptions.skips(codecs.escape_decode(one)[0].split()) for one in fields]
    command, _, listing = fields[0].partition(" after ")
    call = Call(codecs.escape_decode(command)[0].split(b" "), SECONDS, raw(listing))
    theirs, *candidates = map(raw, fields[1:])
    return [exceptions.same(call, theirs, ours) or exceptions.ends(call.command, theirs, ours)
            for ours in candidates]


def cluster_verdicts(rows, _rule, test):
    judge = Judge(rows)
    name, *fields = test.split(" | ")
    theirs, *candidates = map(raw, fields)
    return [judge.agree(name, ours, theirs, SECONDS) or bool(judge.explanation(name, ours))
            for ours in candidates]


class RowsTest(unittest.TestCase):
    def check(self, rows, verdicts):
        for row in rows:
            with self.subTest(row=row):
                self.assertTrue(row.tests, "the row has no test")
            others = [other for other in rows if other is not row]
            for test in row.tests:
                with self.subTest(test=test):
                    accepted, *wrong = verdicts(rows, row.rule, test)
                    self.assertTrue(accepted, "the right reply is rejected")
                    self.assertTrue(wrong, "the test has no wrong reply")
                    self.assertNotIn(True, wrong, "a wrong reply is accepted")
                    self.assertFalse(verdicts(others, row.rule, test)[0], "the row is not needed")

    def test_each_row_for_a_server_accepts_one_reply_and_rejects_wrong_ones(self):
        self.check(Exceptions.load().rows, server_verdicts)

    def test_each_row_for_modules_accepts_one_reply_and_rejects_wrong_ones(self):
        self.check(Exceptions.load_for_modules().rows, server_verdicts)

    def test_each_row_for_a_cluster_accepts_one_reply_and_rejects_wrong_ones(self):
        self.check(Judge.load().rows, cluster_verdicts)

    def test_the_number_of_keys_is_exact(self):
        self.assertFalse(agree("DBSIZE", raw(":3"), raw(":2")))

    def test_only_misses_may_change_their_order(self):
        a, b, write = (b"keymiss", b"a"), (b"keymiss", b"b"), (b"set", b"a")
        self.assertEqual(comparable_events([b, a, write]), [a, b, write])
        self.assertEqual(comparable_events([b, write, a]), [b, write, a])


class PlayerTest(unittest.TestCase):
    def play(self, text, *replies):
        """The Difference of a sequence that gets these pairs of replies, and leaves no data."""
        player = driver.Player(mock.MagicMock(databases=0), Exceptions.load())
        with mock.patch.object(driver, "exchange", side_effect=[replies, []]):
            return player.play(driver.Sequence(ways.PLAIN[0], b""), commands(text))

    def test_a_rule_applies_only_to_its_own_part_of_a_transaction(self):
        text = "MULTI; SMEMBERS s; LRANGE l 0 -1; EXEC"
        before = [(raw(one), raw(one)) for one in ("+OK", "+QUEUED", "+QUEUED")]
        theirs = raw("[[a b] [a b]]")
        self.assertIsNone(self.play(text, *before, (theirs, raw("[[b a] [a b]]"))))
        for wrong in ("[[a b] [b a]]", "[[a b]]"):
            self.assertIsNotNone(self.play(text, *before, (theirs, raw(wrong))))

    def test_a_lost_connection_is_a_difference_even_on_both_sides(self):
        self.assertIsNotNone(self.play("GET a", (b"?closed", b"?closed")))

    def test_both_servers_must_close_a_connection_that_deletes_its_own_user(self):
        for user, ours, agrees in (("a", b"?closed", True), ("b", b"?closed", False),
                                   ("a", raw("+PONG"), False)):
            found = self.play(f"AUTH a word; ACL DELUSER {user}; PING", 2 * (raw("+OK"),),
                              2 * (raw(":1"),), (b"?closed", ours))
            self.assertEqual(found is None, agrees, (user, ours))

    def test_an_expiry_explains_only_data_of_a_short_lived_key(self):
        for text, ours, explained in (
            ("SET a v PX 5; GET a", raw("nil"), True),
            ("SET a v PX 5; GET b", raw("nil"), False),
            ("SET a v EX 500; GET a", raw("nil"), False),
            ("SET a v PX 5; GET a", raw('"-TRYAGAIN later"'), False),
            ("SET a v PX 5; GET a", b"?closed", False),
        ):
            found = self.play(text, (raw("+OK"), raw("+OK")), (raw("v"), ours))
            self.assertEqual(found.may_be_expiry, explained, (text, ours))

    def test_a_difference_that_does_not_recur_is_reported_unless_an_expiry_explains_it(self):
        for expiry in (False, True):
            pair = mock.Mock(supported={b"GET", b"SET"})
            tester = driver.Tester(pair, Exceptions.load(), "strings", "1")
            found = driver.Difference(b"GET", raw("v"), raw("nil"), expiry)
            with mock.patch.object(driver.Player, "play", side_effect=[found, None]):
                tester.run(1, ways.PLAIN[:1])
            self.assertEqual((bool(tester.reports), bool(tester.unrepeated)), (not expiry, expiry))

    def test_compared_expiries_have_different_times(self):
        sent = races.without_ties(commands("EXPIRE a 100; EXPIRE a 100 GT; EXPIRE a 100 lt"))
        self.assertEqual(len({command[2] for command in sent}), 3)

    def test_slotmesh_gets_no_second_connection_or_start(self):
        ours = mock.MagicMock()
        ours.connect.return_value.pipeline.side_effect = [ConnectionError(), ["PONG"]]
        with self.assertRaisesRegex(AssertionError, "slotmesh does not answer"):
            Pair(mock.MagicMock(), ours).ask([[b"PING"]])
        ours.start.assert_not_called()


class PlacesTest(unittest.TestCase):
    def test_a_search_with_count_must_find_the_same_places_in_the_same_order(self):
        theirs = encode([b"p1", b"p2"])
        for command in ("GEOSEARCH g1 FROMMEMBER p1 BYRADIUS 200 km ASC COUNT 2",
                        "GEORADIUS g1 0 0 5000 km DESC COUNT 2 ANY"):
            for wrong in ([b"p2", b"p1"], [b"p1", b"p3"], [b"p1"], [b"p1", b"p2", b"p3"], []):
                self.assertFalse(agree(command, theirs, encode(wrong)), (command, wrong))

    def test_a_search_with_count_must_store_as_many_places(self):
        command = "GEOSEARCHSTORE g2 g1 FROMMEMBER p1 BYRADIUS 200 km COUNT 2"
        self.assertFalse(agree(command, b":2\r\n", b":3\r\n"))

    def test_searches_of_the_key_without_ties_have_counts_and_no_others_do(self):
        values = Values(random.Random(1))
        searches = [places.COMMANDS[b"GEOSEARCH"][1](values) for _ in range(500)]
        keys = {words[0] for words in searches if b"COUNT" in words}
        self.assertEqual(keys, {places.DISTINCT_KEY})

    def test_no_two_members_of_that_key_get_the_same_position(self):
        generator = Generator(Values(random.Random(1)), "places", {b"GEOADD", b"TYPE"})
        members = {}
        for name, *words in (generator.next() for _ in range(5000)):
            # The shorter commands have a position that both servers refuse.
            if name == b"GEOADD" and words[0] == places.DISTINCT_KEY and len(words) > 9:
                for at in (-9, -6, -3):
                    members.setdefault((words[at], words[at + 1]), set()).add(words[at + 2])
        self.assertEqual({len(names) for names in members.values()}, {1})


class EncodingTest(unittest.TestCase):
    def test_a_compact_encoding_does_not_pass_for_a_hash_table(self):
        for ours in (b"listpack", b"intset"):
            self.assertFalse(agree("OBJECT ENCODING a", bulk(b"hashtable"), bulk(ours)), ours)

    def test_a_string_may_have_another_encoding(self):
        self.assertTrue(agree("OBJECT ENCODING a", bulk(b"embstr"), bulk(b"raw")))


if __name__ == "__main__":
    unittest.main()
