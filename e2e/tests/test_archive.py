"""./package and its portable archive, which an ordinary user runs on clean Debian systems."""

import dataclasses
import filecmp
import glob
import json
import os
import re
import shutil
import unittest

from harness import dist, roots
from harness.clean_system import CleanSystem
from harness.installed import read_file
from harness.modules import BUILT_IN, module
from harness.node import Node
from harness.process import run
from harness.resp import Connection
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until


@slotmesh_only("slotmesh's archive")
class PackageScriptTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.archive = dist.built(cls, dist.ARCHIVE)
        run(["tar", "xf", cls.archive, "-C", cls.folder])
        cls.top = dist.find(cls.folder, "slotmesh-*")

    def test_another_run_gives_the_same_bytes_and_removes_other_versions(self):
        again = self.path("again")
        os.mkdir(again)
        run(["touch", f"{again}/slotmesh-0.0.1-x86_64.tar.gz"])
        self.addCleanup(os.umask, os.umask(0o077))
        dist.package(self.settings, again, environment=["TZ=Asia/Tokyo"])
        first = os.path.dirname(self.archive)
        self.assertEqual(sorted(os.listdir(again)), sorted(os.listdir(first)))
        for name in os.listdir(first):
            self.assertTrue(filecmp.cmp(f"{first}/{name}", f"{again}/{name}", shallow=False), name)
        run(["sha256sum", "--check", "--strict", "SHA256SUMS"], folder=again)

    @unittest.skipUnless(os.path.exists(f"{ROOT}/.git"), "the sources are not a git checkout")
    def test_both_programs_report_the_version_and_the_commit(self):
        version = os.path.basename(self.top).removeprefix("slotmesh-")
        commit = run(["git", "-C", ROOT, "rev-parse", "HEAD"])[:8]
        changed = bool(run(["git", "-C", ROOT, "status", "--porcelain", "--untracked-files=no"]))
        node, tool = f"{self.top}/bin/slotmesh-node", f"{self.top}/bin/slotmesh"
        self.assertIn(f" v={version} sha={commit}:{int(changed)} ", run([node, "-v"]))
        commit += "-dirty" if changed else ""
        self.assertEqual(run([tool, "--version"]), f"slotmesh {version} (git:{commit})\n")
        self.assertEqual(json.loads(run([tool, "-o", "json", "--version"])),
                         {"version": version, "commit": commit})

    def test_no_file_needs_more_than_glibc_2_34(self):
        if "conda-forge" not in run(["gcc", "--version"]):
            self.skipTest("the portable C++ runtime needs the GCC of bazel/install_toolchain")
        symbols = run(["objdump", "-T", *glob.glob(f"{self.top}/bin/*"),
                       *glob.glob(f"{self.top}/lib/slotmesh/*")])
        used = re.findall(r"\(GLIBC_2\.(\d+)[.\d]*\)\s+(\w+)", symbols)
        self.assertTrue(used)
        self.assertEqual([name for minor, name in used if int(minor) > 34], [])

    def test_the_libraries_come_with_their_licences(self):
        folder = f"{self.top}/share/doc/slotmesh/licenses"
        for name in ("libgrpc*", "libjemalloc*", "libssl*", "libluajit*", "libboost*", "gcc-*",
                     "libhwy*", "common-licenses/Apache-2.0", "common-licenses/GPL-3"):
            self.assertTrue(glob.glob(f"{folder}/{name}"), name)

    def test_the_manual_compiles_the_examples_and_the_node_loads_them(self) -> None:
        manual = read_file(f"{self.top}/share/doc/slotmesh/docs/concepts/modules.md")
        (commands,) = re.findall(r"## Compiling a module\n.*?```sh\n(.*?)```", manual, re.DOTALL)
        run(["env", f"PREFIX={self.top}", "sh", "-ec", commands], folder=self.folder)
        for header in ("redismodule.h", "valkeymodule.h"):
            run(["cc", "-fsyntax-only", f"{self.top}/include/slotmesh/{header}"])
        settings = dataclasses.replace(self.settings, node_binary=f"{self.top}/bin/slotmesh-node")
        node = Node(settings, self.path("node"), {"enable-module-command": "yes"}, cluster=False)
        self.addCleanup(node.release)
        node.start()
        for name in ("rate_limit", "word_list"):
            node.call("MODULE", "LOAD", self.path(f"{name}.so"))
        self.assertEqual(node.call("ratelimit.take", "bucket", 5, 1), [1, 4])
        self.assertEqual(node.call("words.add", "list", "one", "two"), 2)

    def test_the_manual_describes_nested_subcommands(self):
        page = run(["zcat", f"{self.top}/share/man/man1/slotmesh.1.gz"])
        self.assertRegex(page, r"(?s)\.SS \S*dev up\n.*primaries.*default: ~/\.local")

    def test_wrong_arguments_are_explained(self):
        output = self.path("refused")
        self.assertIn("unknown kind rpm", dist.package(self.settings, output, "rpm", check=False))
        for node, tool, cause in (
            (self.settings.cli_binary, self.settings.node_binary, "not the server and the tool"),
            (self.settings.node_binary, f"{ROOT}/up", "programs for x86-64 or for arm64"),
        ):
            words = ["--output", output, "--node-binary", node, "--cli-binary", tool]
            self.assertIn(cause, run([f"{ROOT}/package", *words], check=False))
        self.assertFalse(os.path.exists(output))


class _Archive(CleanSystem):
    """The tests for one version of Debian."""

    pattern = dist.ARCHIVE

    def test_the_manual_forms_a_cluster_of_three(self):
        for line in dist.manual_commands("The archive").splitlines():
            self.shell(line)
        with Connection(7000) as first:
            self.assertIn(b"cluster_state:ok", first.call("CLUSTER", "INFO"))
            self.assertEqual(len(first.call("CLUSTER", "SHARDS")), 3)
            self.assertEqual(first.call("SET", "b", "in slot 3300"), "OK")
        self.shell("slotmesh-*/bin/slotmesh dev down")

    def test_a_module_loads_and_the_allocator_counts_memory(self):
        shutil.copy(module("values"), self.root.path(roots.HOME))
        self.shell(f"tar xf {dist.ARCHIVE}; slotmesh-*/bin/slotmesh-node --daemonize yes "
                   "--logfile node.log --loadmodule ~/values.so")
        with wait_until(lambda: Connection(6379), 10, "the node listens") as node:
            listed = wait_until(lambda: node.call("MODULE", "LIST"), 10, "loaded")
            self.assertEqual(len(listed), 1 + len(BUILT_IN))

            def used():
                return int(re.search(rb"used_memory:(\d+)", node.call("INFO", "memory"))[1])

            self.assertIn(b"mem_allocator:jemalloc", node.call("INFO", "memory"))
            before = used()
            node.call("SETRANGE", "big", 20_000_000, "x")
            self.assertAlmostEqual(used() - before, node.call("MEMORY", "USAGE", "big"), delta=5e6)

    def test_install_upgrade_and_uninstall(self):
        self.shell(f"tar xf {dist.ARCHIVE}; mv slotmesh-*/ unpacked")
        self.assertIn("cannot write to /usr/local", self.shell("unpacked/install.sh /usr/local",
                                                               check=False))
        self.assertIn(f"Add {roots.HOME}/.local/bin", self.shell("unpacked/install.sh"))
        self.shell(".local/bin/slotmesh dev up --dir cluster")
        self.shell("unpacked/install.sh; mv unpacked moved")
        self.assertEqual(self.shell("diff -r moved .local", check=False),
                         "Only in moved: install.sh")
        self.shell(".local/bin/slotmesh rolling-restart --allow-gaps --yes")
        self.assertEqual(self.shell(
            ". .local/share/bash-completion/completions/slotmesh; set +e; COMP_LINE='slotmesh reb';"
            "COMP_POINT=12; COMP_WORDS=(slotmesh reb); COMP_CWORD=1; _slotmesh; echo $COMPREPLY"
        ), "rebalance")
        self.shell("touch .local/bin/other; moved/install.sh --uninstall")
        self.assertEqual(self.shell("find .local -type f"), ".local/bin/other")


@slotmesh_only("slotmesh's archive")
class Debian12ArchiveTest(_Archive, E2eTest):
    debian = 12


@slotmesh_only("slotmesh's archive")
class Debian13ArchiveTest(_Archive, E2eTest):
    debian = 13
