"""The harness fails a test whose node or tool ends unexpectedly.

Each test runs an inner test that asserts nothing, and examines its result.
"""

import contextlib
import dataclasses
import os
import signal
import threading
import unittest
from pathlib import Path

from harness.modules import module
from harness.node import Node
from harness.ports import lease_port
from harness.process import attempt, run
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.waits import wait_until
from harness.watched import NodeProcess, ToolProcess

CRASH = r"(?s)ended with signal 11.*BUG REPORT START.*STACK TRACE"
SANITIZERS = {
    "asan": "==7==ERROR: AddressSanitizer: heap-use-after-free",
    "lsan": "==7==ERROR: LeakSanitizer: detected memory leaks",
    "ubsan": "sum.cc:3:5: runtime error: signed integer overflow",
}


def started(test, options=None):
    """The class releases the node, after the test."""
    node = Node(test.settings, test.folder, options, cluster=False)
    test.addClassCleanup(node.release)
    node.start()
    return node


def end(process, cause=signal.SIGSEGV):
    os.kill(process.pid, cause)
    process.wait(10)


def script(test, name, text):
    path = Path(test.path(name))
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o700)
    return str(path)


class OuterTest(E2eTest):
    def failures_of(self, body):
        """Returns (step, text) for each failure."""
        inner = type("Inner", (E2eTest,), {"test": body})
        result = unittest.TestSuite([inner("test")]).run(unittest.TestResult())
        self.assertEqual((result.testsRun, result.skipped), (1, []))
        return [(str(test).split()[0], text) for test, text in result.failures + result.errors]

    def assert_fails(self, body, pattern, step="test"):
        failures = self.failures_of(body)
        self.assertEqual([name for name, _ in failures], [step], failures)
        self.assertRegex(failures[0][1].partition("AssertionError: unexpected end:")[2], pattern)

    def assert_passes(self, body):
        self.assertEqual(self.failures_of(body), [])


@slotmesh_only("peers are not judged")
@expand_cases
class NodeEndsTest(OuterTest):
    def test_a_crash_fails_the_running_test(self):
        self.assert_fails(lambda test: end(started(test).process), CRASH)

    def test_a_crash_at_clean_up_fails_the_test(self):
        self.assert_fails(lambda test: test.addCleanup(end, started(test).process), CRASH)

    def test_a_crash_at_the_clean_up_of_the_class_fails_the_class(self):
        self.assert_fails(lambda test: test.addClassCleanup(end, started(test).process), CRASH,
                          "tearDownClass")

    @cases("start", "stop", "kill")
    def test_an_earlier_death_is_not_hidden_by(self, method):
        def body(test):
            node = started(test)
            end(node.process, signal.SIGKILL)
            with contextlib.suppress(Exception):
                getattr(node, method)()

        self.assert_fails(body, "ended with signal 9")

    def test_an_undeclared_orderly_exit_fails(self):
        self.assert_fails(lambda test: end(started(test).process, signal.SIGTERM), "exit code 0")

    def test_an_undeclared_refusal_to_start_fails(self):
        def body(test):
            with contextlib.suppress(AssertionError):
                started(test, {"maxmemory": "ten"})

        self.assert_fails(body, "exit code 1")

    def test_a_crash_is_no_refusal_to_start(self):
        def body(test):
            node = started(test)
            node.stop()
            node.node_binary = script(test, "server", "kill -SEGV $$")
            test.assertRaises(AssertionError, node.try_start)

        self.assert_fails(body, "ended with signal 11")

    def test_a_shutdown_that_hangs_fails_with_the_stack(self):
        def body(test):
            node = started(test, {"save": "3600 1"})
            os.mkdir(f"{node.folder}/dump.rdb")
            node.process.stop_seconds = 0.05
            node.stop()

        self.assert_fails(body, r"(?s)still runs \d+ s after SIGTERM.*STACK TRACE")

    def test_a_forgotten_node_is_stopped_and_must_exit_with_0(self):
        def body(test):
            process = NodeProcess(
                ["sh", "-c", "trap 'exit 1' TERM; echo ready; while :; do sleep 0.05; done"],
                test.folder)
            process.start()
            process.wait_ready(process.log, 10, "it handles SIGTERM")

        self.assert_fails(body, "exit code 1", "tearDownClass")

    def test_the_report_of_a_forked_child_in_a_log_file_fails(self):
        def body(test):
            node = started(test, {"loadmodule": module("blobs"), "logfile": "node.log"})
            node.call("blobs.make", "key", 10)
            node.call("blobs.fault", "abort")
            node.call("BGSAVE")
            node.await_idle()

        self.assert_fails(body, r"(?s)node\.log reports.*crashed by signal: 6")

    def test_the_crash_of_a_node_of_dev_up_fails(self):
        def body(test):
            lease = lease_port()
            test.addCleanup(lease.release)
            dev, folder = [test.settings.cli_binary, "dev"], Path(test.folder, str(lease.port))
            test.addCleanup(run, [*dev, "down", "--dir", test.folder])
            run([*dev, "up", "--dir", test.folder, "--port", lease.port, "--primaries", 1,
                 "--server-binary", test.settings.node_binary])
            os.kill(int((folder / "node.pid").read_text()), signal.SIGSEGV)
            wait_until(lambda: "REPORT END" in (folder / "node.log").read_text(), 10, "a report")

        self.assert_fails(body, "crashed by signal: 11")

    @cases(*SANITIZERS)
    def test_no_declaration_covers_a_report_of(self, sanitizer):
        def body(test):
            node = started(test, {"enable-debug-command": "yes"})
            node.expect_crash_report()
            node.call("DEBUG", "LOG", SANITIZERS[sanitizer])

        self.assert_fails(body, SANITIZERS[sanitizer])

    def test_a_declaration_covers_one_code_of_one_process(self):
        def crash(test, declared=signal.SIGSEGV):
            node = started(test)
            node.expect_exit(-declared)
            node.expect_crash_report()
            end(node.process)
            node.start()
            test.node = node

        def crash_twice(test):
            crash(test)
            end(test.node.process)

        self.assert_passes(crash)
        self.assert_fails(lambda test: crash(test, signal.SIGABRT), "ended with signal 11")
        self.assert_fails(crash_twice, CRASH)

    def test_a_killed_node_and_a_paused_node_pass(self):
        self.assert_passes(lambda test: started(test).kill())
        self.assert_passes(lambda test: started(test).process.pause())

    def test_a_peer_is_not_judged(self):
        def body(test):
            test.settings = dataclasses.replace(test.settings, kind="redis")
            end(started(test, {"crash-memcheck-enabled": "no"}).process)

        self.assert_passes(body)


@slotmesh_only("its tool")
@expand_cases
class ToolEndsTest(OuterTest):
    @cases("run", "attempt", "shell")
    def test_a_crash_on_another_thread_fails_with(self, way):
        tool = script(self, "slotmesh", "kill -SEGV $$")
        ways = {
            "run": lambda: run([tool], check=False),
            "attempt": lambda: attempt(tool),
            "shell": lambda: attempt("sh", "-c", f"{tool} status; exit $?"),
        }

        def body(_):
            thread = threading.Thread(target=ways[way])
            thread.start()
            thread.join()

        self.assert_fails(body, "exit code 139" if way == "shell" else "signal 11")

    def test_a_report_fails_whatever_the_exit_code(self):
        tool = script(self, "slotmesh", f"echo {SANITIZERS['ubsan']} >&2")
        self.assert_fails(lambda test: test.addCleanup(run, [tool]), SANITIZERS["ubsan"])

    def test_a_crash_in_the_background_fails(self):
        def body(test):
            words = [test.settings.cli_binary, "logs", "--follow", started(test).address]
            tool = ToolProcess(words, test.folder)
            tool.start()
            tool.wait_ready(tool.log, 10, "the log is shown")
            end(tool, signal.SIGABRT)

        self.assert_fails(body, "ended with signal 6")

    def test_an_error_of_the_tool_and_a_crash_of_another_program_pass(self):
        def body(test):
            test.assertEqual(attempt(test.settings.cli_binary, "no-such-command")[0], 2)
            test.assertEqual(attempt(script(test, "other", "kill -SEGV $$"))[0], -signal.SIGSEGV)

        self.assert_passes(body)
