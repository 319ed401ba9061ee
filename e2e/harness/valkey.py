"""The real Valkey as a node of a test. e2e/install_valkey installs it."""

import dataclasses
import os
import unittest

from harness.node import Node
from harness.settings import Settings, valkey_binary

needs_valkey = unittest.skipUnless(valkey_binary(), "e2e/install_valkey installs Valkey")


def as_valkey(settings: Settings) -> Settings:
    """Settings with which a Node runs Valkey."""
    return dataclasses.replace(settings, kind="redis", redis_binary=valkey_binary())


class FileNode(Node):
    """A node that reads a configuration file with `content` before its options."""

    def __init__(
        self,
        settings: Settings,
        folder: str,
        content: bytes,
        options: dict[str, object] | None = None,
        cluster: bool = False,
    ) -> None:
        super().__init__(settings, folder, options, cluster)
        os.makedirs(self.folder, exist_ok=True)
        self.file = os.path.join(self.folder, "server.conf")
        with open(self.file, "wb") as file:
            file.write(content)

    def command(self) -> list[str]:
        program, *options = super().command()
        return [program, self.file, *options]

    def file_content(self) -> bytes:
        with open(self.file, "rb") as file:
            return file.read()
