"""A node that is installed as a package or an image installs it: the program has the name of
Redis's or Valkey's server, and the settings are in a file."""

import os

from harness.node import Node
from harness.settings import Settings


def link_as(settings: Settings, folder: str, name: str) -> str:
    """Creates a link to the node's program in `folder` and returns its path."""
    os.makedirs(folder, exist_ok=True)
    link = os.path.join(folder, name)
    os.symlink(os.path.abspath(settings.node_binary), link)
    return link


def write_file(path: str, text: str) -> str:
    """Returns `path`."""
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return path


def read_file(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        return file.read()


class InstalledNode(Node):
    """Runs `words`, which the test sets. `options` have no effect."""

    def __init__(self, settings: Settings, folder: str, program: str) -> None:
        super().__init__(settings, folder, cluster=False)
        self.program = link_as(settings, os.path.join(self.folder, "bin"), program)
        self.data = os.path.join(self.folder, "data")
        os.mkdir(self.data)
        self.pid_file = os.path.join(self.folder, "server.pid")
        self.log_file = os.path.join(self.folder, "server.log")
        self.words = [self.program]

    def configure(self, *lines: str) -> str:
        """Writes a configuration file that ends with `lines`, and returns its path."""
        common = (f"bind {self.host}", f"port {self.port}", f"dir {self.data}",
                  f"pidfile {self.pid_file}")
        return write_file(os.path.join(self.folder, "server.conf"), "\n".join(common + lines))

    def command(self) -> list[str]:
        return self.words
