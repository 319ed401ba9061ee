#!/usr/bin/python3
"""The harness's own arithmetic and protocol: what all end-to-end tests trust."""

import errno
import http.client
import os
import socket
import ssl
import subprocess
import sys
import threading
import unittest
import urllib.error
from unittest import mock

from harness.load import runs_niced
from harness.ports import lease_port
from harness.process import CommandFailed, result_in, run
from harness.resp import Connection, Push, RespError, encode, parse
from harness.slots import crc16, hash_slot, tag_of_each_slot
from harness.waits import NotYet, Timeout, retry_unless, wait_until


class Ports(unittest.TestCase):
    def test_a_released_port_is_not_leased_again_soon(self):
        ports = []
        for _ in range(300):
            lease = lease_port()
            ports.append(lease.port)
            lease.release()
        self.assertEqual(len(set(ports)), len(ports))


class Slots(unittest.TestCase):
    def test_known_answers(self):
        self.assertEqual(crc16(b"123456789"), 0x31C3)
        self.assertEqual(hash_slot("foo"), 12182)
        self.assertEqual(hash_slot("{foo}bar"), 12182)
        self.assertEqual(hash_slot("foo{}{foo}"), crc16(b"foo{}{foo}") % 16384)
        self.assertEqual(hash_slot("a{{foo}}"), crc16(b"{foo") % 16384)

    def test_every_slot_has_a_tag(self):
        tags = tag_of_each_slot()
        self.assertTrue(all(hash_slot(f"{{{tag}}}x") == slot for slot, tag in enumerate(tags)))


class Protocol(unittest.TestCase):
    def test_values(self):
        for data, value in (
            (b"+OK\r\n", "OK"),
            (b":-3\r\n", -3),
            (b"$3\r\na\r\n\r\n", b"a\r\n"),
            (b"$-1\r\n", None),
            (b"*-1\r\n", None),
            (b"*2\r\n:1\r\n*1\r\n+a\r\n", [1, ["a"]]),
            (b"%1\r\n+a\r\n:1\r\n", {"a": 1}),
            (b"~1\r\n#t\r\n", [True]),
            (b",1.5\r\n", 1.5),
            (b"=5\r\ntxt:a\r\n", b"a"),
            (b"_\r\n", None),
            (b"(123456789012345678901\r\n", 123456789012345678901),
        ):
            self.assertEqual(parse(data), value)
        self.assertIsInstance(parse(b">1\r\n+a\r\n"), Push)
        error = parse(b"-MOVED 1 a:2\r\n")
        self.assertIsInstance(error, RespError)
        self.assertEqual((error.code, str(error)), ("MOVED", "MOVED 1 a:2"))

    def test_replies_are_split_right_however_they_arrive(self):
        nested = b"*2\r\n$-1\r\n%1\r\n+a\r\n~0\r\n"
        replies = [b"$5\r\nab\r\nc\r\n", nested, b"-ERR x\r\n", b":1\r\n"]
        data = b"".join(replies)
        with socket.create_server(("127.0.0.1", 0)) as server:

            def serve():
                peer, _ = server.accept()
                with peer:
                    peer.recv(100)
                    for byte in data:
                        peer.send(bytes([byte]))

            thread = threading.Thread(target=serve)
            thread.start()
            with Connection(server.getsockname()[1]) as connection:
                connection.send("PING")
                self.assertEqual([connection.read_raw() for _ in replies], replies)
                with self.assertRaises(ConnectionError):
                    connection.read()
            thread.join()

    def test_requests(self):
        self.assertEqual(encode(["a", b"\0", 12]), b"*3\r\n$1\r\na\r\n$1\r\n\0\r\n$2\r\n12\r\n")


class Load(unittest.TestCase):
    def test_only_a_runnable_process_with_a_high_nice_value_yields(self):
        line = b"7 (a) R b) %s 1 7 7 0 -1 0 0 0 0 0 5 5 0 0 20 %d 1 0"
        self.assertTrue(runs_niced(line % (b"R", 19)))
        self.assertFalse(runs_niced(line % (b"R", 0)))
        self.assertFalse(runs_niced(line % (b"S", 19)))

    def test_a_program_outside_the_runner_measures_the_load(self):
        program = ("from harness import load; load.slowness = lambda: 3.5\n"
                   "from harness import waits; print(waits.node_timeout(1000))")
        shown = subprocess.check_output(
            [sys.executable, "-Bc", program], cwd=os.path.dirname(__file__), env={}
        )
        self.assertEqual(shown, b"3500\n")


class Waits(unittest.TestCase):
    def test_a_timeout_says_what_was_missing(self):
        with self.assertRaisesRegex(Timeout, "the moon.*a crescent"):
            wait_until(lambda: retry_unless(False, "a crescent"), 0.01, "the moon is full")

    def test_it_retries_after_the_errors_of_a_server_that_is_not_ready(self):
        for error in (
            NotYet(), RespError("LOADING"), CommandFailed(), ConnectionRefusedError(),
            TimeoutError(), subprocess.TimeoutExpired("slotmesh", 1), ssl.SSLEOFError(),
            OSError(errno.EHOSTUNREACH, ""), urllib.error.URLError(""),
            http.client.IncompleteRead(b""),
        ):
            with self.subTest(repr(error)):
                self.assertEqual(wait_until(mock.Mock(side_effect=[error, None, 7]), 9, ""), 7)

    def test_any_other_error_ends_the_wait_at_once(self):
        for error in (
            AssertionError(), Timeout(), NameError(), KeyError(), IndexError(), StopIteration(),
            TypeError(), ValueError(), FileNotFoundError(errno.ENOENT, ""),
        ):
            with self.subTest(repr(error)):
                with self.assertRaises(type(error)) as raised:
                    wait_until(mock.Mock(side_effect=[error, True]), 9, "")
                self.assertIs(raised.exception, error)

    def test_a_failed_command_is_not_taken_for_a_result(self):
        self.assertEqual(result_in('warning\n{"ok": false, "findings": []}')["findings"], [])
        for output in ("", '{"ok": false, "error": "no node answers"}'):
            self.assertRaises(CommandFailed, result_in, output)
        self.assertRaisesRegex(CommandFailed, "false gave 1", run, ["false"])


if __name__ == "__main__":
    unittest.main()
