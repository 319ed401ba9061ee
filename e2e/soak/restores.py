"""Restores random moments of the continuous backup, and compares them with the accounts."""

import contextlib
import random
import shutil
import time

from harness import ends
from harness.backups import MARK_SECONDS, moment_text, seconds_of
from harness.resp import Connection
from harness.settings import Settings
from harness.single_port import SinglePortCluster
from harness.waits import wait_until
from soak.account import check_index, check_labels
from soak.changes import KILLS
from soak.deployment import MODULE, Deployment
from soak.timeline import Timeline
from soak.traffic import Bank

# Short, so that the nodes prune during the test.
KEEP_SECONDS = 120
BASE_SECONDS = 40
# A moment of this age outlasts its restore.
_AGE_SECONDS_MAX = 45


class Restores:
    """Starts the backup. One thread then repeats `turn`."""

    def __init__(self, settings: Settings, cluster: Deployment, timeline: Timeline,
                 banks: tuple[Bank, Bank], seed: int) -> None:
        """`banks` are those of the cluster port and of the single port."""
        self._settings = settings
        self._cluster = cluster
        self._timeline = timeline
        self._banks = banks
        self._random = random.Random(seed)
        cluster.run(f"backup start --to {cluster.repository} --yes "
                    f"--keep {KEEP_SECONDS}s --base-every {BASE_SECONDS}s")
        self._begin = time.time()

    def turn(self) -> None:
        now = time.time()
        moment = round(self._random.uniform(max(self._begin, now - _AGE_SECONDS_MAX), now), 3)
        wait_until(lambda: self._latest() > moment, 20, "the backup reaches the moment")
        folder = str(self._cluster.folder / "restored")
        destination = SinglePortCluster(self._settings, folder, 1, {"loadmodule": MODULE})
        with self._timeline.span("restore", moment_text(moment)), contextlib.closing(destination):
            destination.start()
            destination.form()
            destination.slotmesh("restore", self._cluster.repository, "--at", moment_text(moment),
                                 "--without-config", "--module", MODULE, "--work-dir", folder,
                                 "--server-binary", self._settings.node_binary)
            node = destination.nodes[0]
            for bank, port in zip(self._banks, (node.port, node.single_port), strict=True):
                with Connection(port) as connection:
                    self._check(connection, bank, moment)
        ends.scan_folder(folder)
        shutil.rmtree(folder)

    def _latest(self) -> float:
        rows = self._cluster.result(f"backup list {self._cluster.repository}")["backups"]
        times = (seconds_of(row["to"]) for row in rows if row["kind"] == "continuous")
        return max(times, default=0)

    def _check(self, connection: Connection, bank: Bank, moment: float) -> None:
        # The last writes of a killed primary have no mark, and count from its replacement.
        kills = self._timeline.between(moment, moment, KILLS)
        first = min((kill.begin for kill in kills), default=moment) - MARK_SECONDS
        last = moment + 0.001  # Marks have whole milliseconds.
        steps = {one: one.check(connection.call, first, last) for one in bank.accounts}
        check_index(connection.call, steps, steps[self._random.choice(bank.accounts)])
        check_labels(connection.call, steps)
