#!/usr/bin/python3
"""The checks of the soak test reject each kind of wrong result."""

import threading
import unittest

from harness.resp import RespError
from soak.account import Account, check_cursor, check_index, check_labels
from soak.levels import levels_of
from soak.loops import Loops


def replying(reply):
    return lambda *words: reply


class AccountTest(unittest.TestCase):
    def setUp(self):
        """Step N is sent at 10 N, and acknowledged a second later."""
        self.account = Account("a")
        for step in (1, 2, 3):
            self.account.step(replying(step), iter((10 * step, 10 * step + 1)).__next__)

    def accepts(self, values, moment):
        try:
            self.account.check(replying(values), moment, moment)
        except AssertionError:
            return False
        return True

    def test_a_step_notices_that_the_one_before_is_lost(self):
        with self.assertRaisesRegex(AssertionError, "2 of 3 acknowledged"):
            self.account.step(replying(2))

    def test_a_moment_is_open_only_about_a_step_under_way(self):
        for moment, wanted in ((5, [0]), (15, [1]), (20.5, [1, 2]), (40, [3])):
            accepted = [n for n in range(5) if self.accepts(self.account.values_after(n), moment)]
            self.assertEqual(accepted, wanted)

    def test_each_key_that_lags_is_noticed(self):
        self.account.step(replying(4), lambda: 35)  # This step closes a bucket of the rule.
        for index, stale in enumerate(self.account.values_after(3)):
            values = self.account.values_after(4)
            values[index] = stale
            self.assertFalse(self.accepts(values, 40), index)

    def test_a_stumble_must_fail_after_the_writes_of_the_next_step(self):
        def failing(text):
            def call(*words):
                raise RespError(text)
            return call

        self.account.stumble(failing("UNDONE step 4"))
        for call in (replying(4), failing("UNDONE step 5")):
            with self.assertRaises(AssertionError):
                self.account.stumble(call)

    def test_a_query_by_label_must_find_each_series_once_with_its_last_step(self):
        steps = {self.account: 3, Account("b"): 0}
        a, b = [b"series:{a}", [], [3, "3"]], [b"series:{b}", [], []]
        check_labels(replying([b, a]), steps)
        for reply in ([a], [a, a, b], [[b"series:{a}", [], [2, "2"]], b]):
            with self.assertRaises(AssertionError):
                check_labels(replying(reply), steps)

    def test_a_cursor_must_have_each_row_once(self):
        def read(*pages):
            replies = iter([[2, *page], len(pages) - 1 - i] for i, page in enumerate(pages))
            check_cursor(lambda *words: next(replies), {self.account: 3, Account("b"): 2}, list)

        a = [b"__key", b"document:{a}", b"steps", b"3"]
        b = [b"__key", b"document:{b}", b"steps", b"2"]
        read([b], [a])
        for pages in (([a], []), ([a, b], [b]), ([a], [[*b[:3], b"3"]])):
            with self.assertRaises(AssertionError):
                read(*pages)

    def test_a_search_must_find_each_match_once(self):
        steps = {self.account: 3, Account("b"): 2}
        a, b = b"document:{a}", b"document:{b}"
        check_index(replying([1, a]), steps, 3)
        for reply in ([0], [1, b], [2, a], [2, a, a], [2, a, b]):
            with self.assertRaises(AssertionError):
                check_index(replying(reply), steps, 3)


class LevelsTest(unittest.TestCase):
    def test_a_leak_grows_but_peaks_and_cycles_do_not(self):
        samples = [{"descriptors": 100 + i // 3, "threads": 900 if i > 85 else 50,
                    "data MB": 10 + i % 7, "backup files": 100 + i} for i in range(90)]
        self.assertEqual([level.name for level in levels_of(samples) if level.grows],
                         ["descriptors", "backup files"])


class LoopsTest(unittest.TestCase):
    def test_the_failure_of_a_thread_reaches_the_test(self):
        failed = threading.Event()
        with self.assertRaises(ZeroDivisionError), Loops(failed) as loops:
            loops.repeat(lambda: None, 0.01)
            loops.repeat(lambda: 1 / 0, 0)
            failed.wait()


if __name__ == "__main__":
    unittest.main()
