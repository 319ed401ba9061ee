"""Base classes of the tests: a class has one folder and, where it asks for one, one cluster."""

import dataclasses
import functools
import os
import tempfile
import unittest
from typing import TypeVar

from harness import watched
from harness.cluster import Cluster
from harness.settings import from_environment

AnyCluster = TypeVar("AnyCluster", bound=Cluster)


def slotmesh_only(reason):
    """Skips a test (or a class) when the run is against another server."""
    return unittest.skipIf(from_environment().kind != "slotmesh", f"slotmesh only: {reason}")


def sanitized() -> bool:
    return bool(os.environ.get("SLOTMESH_E2E_SANITIZED"))


def not_sanitized(reason: str):
    """Skips a test (or a class) of something that a build with sanitizers replaces."""
    return unittest.skipIf(sanitized(), f"sanitizers: {reason}")


class E2eTest(unittest.TestCase):
    """A test with a folder. The runner keeps the folders of classes that failed.

    An undeclared end of a node or of the tool fails the running test, or the class's clean-up.
    """

    maxDiff = 4000
    io_threads = None  # If set, it replaces the number that e2e/run --io-threads gave.

    @classmethod
    def setUpClass(cls):
        cls.settings = from_environment()
        if cls.io_threads:
            cls.settings = dataclasses.replace(cls.settings, io_threads=cls.io_threads)
        cls.folder = tempfile.mkdtemp(prefix=f"{cls.__name__}-", dir=cls.settings.logs or None)
        # Clean-ups run in reverse order, so these follow all others.
        cls.addClassCleanup(watched.check, cls.folder)
        cls.addClassCleanup(watched.stop_all)

    def run(self, result=None):
        # Subclasses replace setUp without calling it. A skipped class has no folder.
        self.addCleanup(lambda: watched.check(self.folder))
        return super().run(result)

    def path(self, name):
        return os.path.join(self.folder, name)

    def form_cluster(self, cluster: AnyCluster, replicas: int = 0) -> AnyCluster:
        """Starts the cluster's nodes and forms it. It is closed when the test ends."""
        self.addCleanup(cluster.close)
        cluster.start()
        cluster.form(replicas)
        return cluster


class ClusterTest(E2eTest):
    """A class whose tests share a formed cluster of `primaries` nodes."""

    primaries = 3
    formed = True
    options = {}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.cluster = Cluster(cls.settings, cls.folder, cls.primaries, cls.options)
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.start()
        if cls.formed:
            cls.cluster.form()

    def flush(self):
        for node in self.cluster.nodes:
            node.call("FLUSHALL")


class FreshClusterTest(E2eTest):
    """A class each of whose tests has a cluster of its own, because it breaks it."""

    primaries = 3
    replicas = 0  # Of each primary.
    options = {}

    def setUp(self):
        folder = os.path.join(self.folder, self._testMethodName)
        size = self.primaries * (1 + self.replicas)
        self.cluster = Cluster(self.settings, folder, size, self.options)
        self.form_cluster(self.cluster, self.replicas)


def cases(*parameters):
    """Turns `def name(self, parameter)` into a test per parameter: each is named and counts."""

    def mark(function):
        function.cases = parameters
        return function

    return mark


def expand_cases(cls):
    """Class decorator that makes the tests which @cases described."""
    for name, function in list(vars(cls).items()):
        parameters = getattr(function, "cases", None)
        if parameters is None:
            continue
        delattr(cls, name)
        for parameter in parameters:
            # Dots separate a test's module, class and method.
            setattr(cls, f"{name}_{parameter}".replace(".", "_"), _bind(function, parameter))
    return cls


def _bind(function, parameter):
    @functools.wraps(function)
    def test(self):
        return function(self, parameter)

    return test
