"""The Python examples of the manual print what their pages show."""

import doctest
import re
from pathlib import Path

from harness.suite import cases, expand_cases
from search_model.suite import STEADY, SearchTest

PAGES = Path(__file__).resolve().parents[2] / "docs" / "concepts"


@expand_cases
class ManualExamplesTest(SearchTest):
    @cases("types", "search")
    def test_with_redis_py_on_a_cluster(self, page):
        port = self.form(3, options=STEADY)[0].port
        blocks = re.findall(r"```python\n(.*?)```", (PAGES / f"{page}.md").read_text(), re.DOTALL)
        session = "".join(blocks).replace("7000", str(port))
        examples = doctest.DocTestParser().get_doctest(session, {}, page, None, 0)
        report = []
        failed, attempted = doctest.DocTestRunner(verbose=False).run(examples, out=report.append)
        self.assertEqual((failed, attempted > 0), (0, True), "".join(report))
