"""slotmesh import and export follow the source's function libraries, and keep the target's own."""

import dataclasses

from harness.cluster import Cluster
from harness.node import Node
from harness.process import attempt
from harness.single_port import SinglePortTest
from harness.waits import wait_until
from harness.watched import ToolProcess

COPY_SECONDS = 60


def library(name, *functions, version=1):
    lines = [f"redis.register_function('{one}', function() return {version} end)"
             for one in functions or [name]]
    return "\n".join([f"#!lua name={name}", *lines])


def load(call, *codes):
    for code in codes:
        call("FUNCTION", "LOAD", "REPLACE", code)


def codes_of(call):
    listed = call("FUNCTION", "LIST", "WITHCODE")
    return {fields[fields.index(b"library_code") + 1].decode() for fields in listed}


class CopyLibrariesTest(SinglePortTest):
    primaries = 2

    def setUp(self):
        self.node = self.cluster.nodes[0]
        self.single_port = f"{self.node.host}:{self.node.single_port}"
        self.node.call_single("FUNCTION", "FLUSH")
        self.redis = dataclasses.replace(self.settings, kind="redis")
        self.other = Node(self.redis, self.path(self._testMethodName), cluster=False)
        self.addCleanup(self.other.release)
        self.other.start()

    def formed(self, settings, options=None):
        cluster = Cluster(settings, self.path(f"{self._testMethodName}-cluster"), 3, options)
        return self.form_cluster(cluster)

    def follow(self, *words):
        tool = ToolProcess([self.settings.cli_binary, *words], self.other.folder, f"{words[0]}.log")
        tool.start()
        self.addCleanup(tool.stop)
        tool.wait_ready(lambda: "following" in tool.log(), COPY_SECONDS, "all is copied once")
        return tool

    def check_changes_arrive(self, source, target, *words):
        own = library("own")
        load(target, own)
        load(source, library("goes"), library("a", "f"), library("b", "g"))
        tool = self.follow(*words)
        source("FUNCTION", "FLUSH")
        swapped = {library("a", "g"), library("b", "f")}
        load(source, *swapped)
        wait_until(lambda: codes_of(target) == {own, *swapped}, COPY_SECONDS, "it follows")
        last = {library("a", "g", version=2), library("new")}
        load(source, *last)
        source("FUNCTION", "DELETE", "b")
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual(codes_of(target), {own, *last})

    def test_an_import_follows_them(self):
        self.check_changes_arrive(self.other.call, self.node.call_single,
                                  "import", self.other.address, "--node", self.node.address)

    def test_an_export_follows_them(self):
        self.check_changes_arrive(self.node.call_single, self.other.call,
                                  "export", self.other.address, "--node", self.single_port)

    def test_an_isolated_user_moves_only_its_own_in_and_out(self):
        self.node.call_single("ACL", "SETUSER", "shop", "on", ">word", "~*", "+@all")
        self.cluster.create_database(0, self.node, "--user", "shop", "--isolated")
        shared = library("goes", version=7)
        load(self.node.call_single, shared)
        shop = self.connect(self.node).call
        shop("AUTH", "shop", "word")
        words = [self.other.address, "--node", self.single_port, "--user", "shop",
                 "--password", "word"]
        self.check_changes_arrive(self.other.call, shop, "import", *words)
        for call in (self.other.call, shop):
            call("FUNCTION", "FLUSH")
        self.check_changes_arrive(shop, self.other.call, "export", *words)
        self.assertEqual(codes_of(self.node.call_single), {shared})

    def test_each_primary_of_a_source_counts_although_the_named_one_has_lost_a_library(self):
        first, second, third = self.formed(self.redis).nodes
        load(first.call, library("goes"), library("stays"))
        load(second.call, library("stays"))
        tool = self.follow("import", first.address, "--node", self.node.address)
        first.call("FUNCTION", "FLUSH")
        load(first.call, library("new"))
        load(third.call, library("new", version=2), library("third"))
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual(codes_of(self.node.call), set(map(library, ("stays", "new", "third"))))
        self.assertIn("different code for the function library 'new'", tool.log())

    def test_primaries_that_share_no_libraries_all_get_them(self):
        nodes = self.formed(self.settings, {"cluster-functions": "no"}).nodes
        load(self.other.call, library("goes"))
        tool = self.follow("import", self.other.address, "--node", nodes[0].address)
        self.other.call("FUNCTION", "FLUSH")
        load(self.other.call, library("new"))
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual([codes_of(node.call) for node in nodes], [{library("new")}] * 3)

    def test_a_library_that_the_target_loses_is_copied_again(self):
        load(self.other.call, library("stays"))
        tool = self.follow("import", self.other.address, "--node", self.node.address)
        self.node.call_single("FUNCTION", "FLUSH")
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual(codes_of(self.node.call), {library("stays")})

    def test_a_library_that_another_node_has_just_loaded_and_deleted_is_copied(self):
        second = self.cluster.nodes[1]
        load(second.call, library("brief"))
        second.call("FUNCTION", "DELETE", "brief")
        wait_until(lambda: not codes_of(self.node.call), COPY_SECONDS, "both nodes lack it")
        load(self.other.call, library("brief"))
        code, says = attempt(self.settings.cli_binary, "import", self.other.address, "--once",
                             "--node", self.node.address)
        self.assertEqual((code, codes_of(self.node.call)), (0, {library("brief")}), says)

    def test_a_library_of_the_same_name_needs_replace(self):
        own, theirs = library("both"), library("both", version=2)
        load(self.other.call, library("another"), theirs)
        self.other.call("SAVE")
        for source in (self.other.address, f"{self.other.folder}/dump.rdb"):
            self.node.call_single("FUNCTION", "FLUSH")
            load(self.node.call_single, own)
            words = [self.settings.cli_binary, "import", source, "--node", self.node.address]
            code, says = attempt(*words, "--once")
            self.assertEqual((code, codes_of(self.node.call)), (1, {own}), says)
            self.assertIn("different function library 'both'", says)
            code, says = attempt(*words, "--once", "--replace")
            self.assertEqual(code, 0, says)
            self.assertEqual(codes_of(self.node.call), {library("another"), theirs})

    def test_a_function_of_the_targets_own_library_fails_the_copy(self):
        own = library("own", "f")
        load(self.other.call, own)
        tool = self.follow("export", self.other.address, "--node", self.single_port)
        load(self.node.call_single, library("new", "f"))
        self.assertEqual((tool.stop(), codes_of(self.other.call)), (1, {own}), tool.log())
        self.assertIn("refuses the function library 'new'", tool.log())

    def test_a_source_that_denies_the_list_is_not_taken_for_one_without_libraries(self):
        load(self.other.call, library("stays"))
        tool = self.follow("import", self.other.address, "--node", self.node.address)
        self.other.call("ACL", "SETUSER", "default", "-function|list")
        self.assertEqual(tool.stop(), 4, tool.log())
        self.assertEqual(codes_of(self.node.call), {library("stays")})

    def test_a_user_without_the_right_to_them_copies_the_keys_and_is_warned(self):
        load(self.other.call, library("unseen"))
        self.other.call("SET", "plain", 1)
        self.addCleanup(self.node.call_single, "FLUSHALL")
        self.other.call("ACL", "SETUSER", "default", "-function|list")
        code, says = attempt(self.settings.cli_binary, "import", self.other.address, "--once",
                             "--node", self.single_port)
        self.assertEqual((code, self.node.call_single("GET", "plain")), (0, b"1"), says)
        self.assertIn("No function library was copied", says)
