#!/usr/bin/python3
"""The exceptions of the differential test excuse no wrong result."""

import random
import unittest

from differential import places
from differential.commands import Generator
from differential.compare import Exceptions
from differential.values import Values
from harness.resp import encode


def agree(command, theirs, ours):
    return Exceptions.load().same(command.encode().split(), theirs, ours)


def bulk(text):
    return b"$%d\r\n%s\r\n" % (len(text), text)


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
