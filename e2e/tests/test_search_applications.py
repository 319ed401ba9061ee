"""Unchanged applications of JSON and search. The programs of e2e/clients/search assert results."""

import os

from harness.process import attempt
from harness.settings import E2E, REDISVL_PACKAGE, conda_folder
from harness.single_port import SinglePortTest
from harness.suite import cases, expand_cases
from harness.waits import PATIENCE, node_timeout

FOLDER = os.path.join(E2E, "clients", "search")
PYTHON = os.path.join(conda_folder(REDISVL_PACKAGE), "bin", "python")
APPLICATIONS = ("redis_om", "langchain", "langgraph", "redis_vl")


@expand_cases
class SearchApplicationsTest(SinglePortTest):
    options = {"cluster-node-timeout": node_timeout(10_000), "search-timeout": 60_000}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        owner, cls.relay, _ = cls.cluster.nodes
        cls.cluster.create_database(0, owner)

    def run_application(self, name, *arguments):
        program, script, needed = "node", f"{FOLDER}/{name}.js", f"{FOLDER}/node_modules"
        if name == "redis_vl":
            program, script, needed = PYTHON, f"{FOLDER}/{name}.py", PYTHON
        if not os.path.exists(needed):
            self.skipTest("./test --stage deploy installs the applications of search")
        # Variables of the user could make LangChain upload traces.
        code, output = attempt(program, script, *arguments, timeout=60 * PATIENCE,
                               environment={"PATH": os.environ["PATH"]})
        self.assertEqual((code, output.splitlines()[-1:]), (0, ["passed"]), output)

    @cases(*APPLICATIONS, "json_suite")
    def test_the_single_port_serves(self, name):
        self.run_application(name, self.relay.single_port, "single")

    @cases(*APPLICATIONS)
    def test_the_cluster_serves(self, name):
        self.run_application(name, self.relay.port, "cluster")
