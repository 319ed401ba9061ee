"""A table of figures of slotmesh and its peers, for figures where less is better."""

import statistics

from benchmark.contenders import OURS


class Comparison:
    def __init__(self, title: str) -> None:
        self._title = title
        self._rows: dict[str, dict[str, list[float]]] = {}

    def add(self, row: str, server: str, figure: float) -> None:
        """Adds the figure of one round. Every server needs a figure in every row."""
        self._rows.setdefault(row, {}).setdefault(server, []).append(figure)

    def medians(self) -> dict[str, dict[str, float]]:
        """By row and server."""
        return {row: {server: statistics.median(rounds) for server, rounds in figures.items()}
                for row, figures in self._rows.items()}

    def text(self) -> str:
        """The medians of the rounds, and the ratio of slotmesh's to that of the better peer."""
        width = max(map(len, [self._title, *self._rows]))
        servers = list(next(iter(self._rows.values())))
        lines = ["", f"{self._title:{width}}" + "".join(f"{h:>10}" for h in [*servers, "ratio"])]
        for row, medians in self.medians().items():
            best = min((medians[server] for server in servers if server != OURS), default=0)
            cells = "".join(f"{median:10.2f}" for median in medians.values())
            ratio = f"{medians[OURS] / best:.2f}" if best else "-"
            lines.append(f"{row:{width}}{cells}{ratio:>10}")
        return "\n".join(lines)
