"""The base class of the tests that look at the console in a browser."""

from collections.abc import Mapping
from typing import Any, ClassVar

from harness.browser import LAPTOP, Browser
from harness.node import Node
from harness.skewed import SkewedTest
from harness.waits import retry_unless, wait_until

_STEPS_SECONDS = 60  # The charts gain a point every ten seconds, and the page polls as often.
Lines = dict[str, list[float | None]]


def part(title: str) -> str:
    """The selector of the section, tile or chart with this title."""
    return f'[data-key="{title}"]'


class BrowserTest(SkewedTest):
    browser: ClassVar[Browser]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.browser = Browser()
        cls.addClassCleanup(cls.browser.close)

    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(self.browser.do, "problems")
        self.addCleanup(self.browser.open, "about:blank")

    def visit(self, node: Node, view: str = "", device: Mapping[str, object] = LAPTOP) -> None:
        self.browser.open(f"http://{node.metrics_address}/#{view}", device)

    def go_to(self, view: str) -> None:
        self.browser.do("click", f"nav a[href='#{view}']")
        self.browser.await_text("", within=f"{part(view)}[aria-busy=false]")

    def assert_no_problems(self) -> None:
        self.assertEqual(self.browser.do("problems"), [])

    def inspect(self, name: str) -> None:
        """The page passes axe-core, needs no sideways scrolling and has run no user's markup."""
        self.assertEqual(self.browser.do("violations"), [], name)
        self.assertEqual(self.browser.evaluate(
            "[document.documentElement.scrollWidth - screen.width, document.images.length]"),
            [0, 1], name)
        self.browser.do("screenshot", self.path(f"{name}.png"))
        self.assert_no_problems()

    def each(self, selector: str, expression: str = "one.innerText") -> Any:
        """Evaluates the expression for each visible element, which it knows as `one`."""
        return self.browser.evaluate(f"""[...document.querySelectorAll({selector!r})]
            .filter((one) => one.checkVisibility()).map((one) => {expression})""")

    def lines(self, title: str) -> Lines:
        """The points of each line that a chart has drawn. None is a gap."""
        return dict(*self.each(f"{part(title)} canvas", """Chart.getChart(one).data.datasets
            .map(({ label, data }) => [label, data.map((point) => point.y)])"""))

    def await_points(self, title: str, node: Node, least: float, count: int = 1) -> None:
        """Waits until the node's line has `count` points of at least that height."""

        def drawn() -> bool:
            points = self.lines(title).get(node.address, [])
            retry_unless(sum(one is not None and one >= least for one in points) >= count, points)
            return True

        wait_until(drawn, _STEPS_SECONDS, f"{title} of {node} reaches {least}", pause=0.3)

    def marks(self, title: str, colour: str) -> int:
        """Counts a chart's separate marks in a colour of console.css. None may cover the lines."""
        [[count, covers]] = self.each(f"{part(title)} canvas", f"""{{
            const copy = new OffscreenCanvas(one.width, one.height)
                .getContext("2d", {{ willReadFrequently: true }});
            copy.drawImage(one, 0, 0);
            copy.fillStyle = getComputedStyle(one).getPropertyValue("--{colour}");
            copy.fillRect(0, 0, 1, 1);
            const pixels = (...box) => new Uint32Array(copy.getImageData(...box).data.buffer);
            const [wanted] = pixels(0, 0, 1, 1);
            const {{ left, top, width, height }} = Chart.getChart(one).chartArea;
            const columns = Array.from({{ length: one.width - left }},
                (_, x) => pixels(left + x, 0, 1, top).includes(wanted));
            return [columns.filter((has, x) => has && !columns[x - 1]).length,
                pixels(left, top + 1, width, height - 1).includes(wanted)];
        }}""")
        self.assertFalse(covers, f"marks in --{colour} cover the lines")
        return int(count)
