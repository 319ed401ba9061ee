"""The commands of docs/start.md print what the page shows."""

from pathlib import Path

from harness import transcripts
from harness.settings import ROOT
from harness.suite import E2eTest, slotmesh_only
from harness.terminal import Terminal


@slotmesh_only("its own tutorial")
class TutorialTest(E2eTest):
    def test_each_command_prints_what_the_page_shows(self):
        page = Path(ROOT, "docs/start.md").read_text("utf-8")
        self.assertEqual({block.language for block in transcripts.blocks(page)}, {"console"})
        with Terminal(self.settings, self.folder) as terminal:
            terminal.follow(page)
