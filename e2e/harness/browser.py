"""A page in Chromium. clients/browser.js drives it."""

import json
import os
import subprocess
from collections.abc import Mapping
from typing import Any

from harness.process import die_with_parent
from harness.settings import E2E
from harness.waits import retry_unless, wait_until

PHONE = {"viewport": {"width": 360, "height": 740}, "isMobile": True, "hasTouch": True}
LAPTOP = {"viewport": {"width": 1280, "height": 800}}
DARK = {"colorScheme": "dark"}
_SECONDS = 30


class Browser:
    def __init__(self) -> None:
        self._process = subprocess.Popen(
            ["node", os.path.join(E2E, "clients", "browser.js")], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True, preexec_fn=die_with_parent)

    def close(self) -> None:
        self._process.communicate(timeout=2 * _SECONDS)

    def do(self, action: str, *words: object) -> Any:
        """Calls a method of the Driver in clients/browser.js."""
        assert self._process.stdin and self._process.stdout
        print(json.dumps([action, *words]), file=self._process.stdin, flush=True)
        line = self._process.stdout.readline()
        assert line, "the browser has ended"
        answer = json.loads(line)
        # A script fails while the page loads, or before it has drawn what the script reads.
        retry_unless("error" not in answer, answer.get("error"))
        return answer["result"]

    def open(self, url: str, device: Mapping[str, object] = LAPTOP,
             answers: Mapping[str, object] | None = None) -> None:
        self.do("open", url, device, answers or {})

    def evaluate(self, script: str) -> Any:
        return self.do("evaluate", script)

    def log_in(self, user: str, password: str) -> None:
        """Fills in the console's form by keyboard."""
        self.await_text("Log in")
        self.do("click", "[name=user]")
        for action, word in (("press", "Control+a"), ("type", user), ("press", "Tab"),
                             ("type", password), ("press", "Enter")):
            self.do(action, word)

    def await_text(self, *parts: str, within: str = "main") -> str:
        """Waits until the element's visible text has all parts, and returns that text."""

        def shown() -> str:
            text: str = self.evaluate(f"document.querySelector({within!r})?.innerText ?? ''")
            retry_unless(all(part in text for part in parts), text)
            return text

        text: str = wait_until(shown, _SECONDS, f"{within} shows {parts}", pause=0.1)
        return text
