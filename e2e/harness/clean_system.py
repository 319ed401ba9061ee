"""The set-up of the tests that install slotmesh on a clean Debian system."""

import shutil

from harness import dist, ends, network, roots


class CleanSystem:
    """A mixin for an E2eTest that gives each test a new system, `root`, in the class's network.

    A subclass sets `debian` to a version, and `pattern` to a kind of file in harness.dist. That
    file is at `file` on this machine, and in the home folder of the system's user.
    """

    debian: int
    pattern: str

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.image = roots.image(cls.debian)
        cls.file = dist.built(cls, cls.pattern)
        network.join()

    def setUp(self):
        super().setUp()
        self.root = roots.start(self.image, self.path(self._testMethodName))
        self.addCleanup(self.root.close)
        for folder in (roots.HOME, "/var/log/slotmesh"):
            self.addCleanup(ends.scan_folder, self.root.path(folder))
        shutil.copy(self.file, self.root.path(roots.HOME))

    def shell(self, script, check=True):
        """Runs a script as the ordinary user, and returns what it prints."""
        return self.root.run(script, "user", check)
