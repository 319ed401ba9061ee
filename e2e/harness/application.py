"""Runs the programs of e2e/clients/applications, and keeps count of their jobs."""

import contextlib
import dataclasses
import json
import os
import re
import select
import subprocess
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from harness.process import Process, die_with_parent
from harness.settings import E2E
from harness.waits import PATIENCE, wait_until

_FOLDER = os.path.join(E2E, "clients", "applications")
_PYTHON = "/usr/bin/python3"
_ANSWER_SECONDS = 20
PROGRESS_SECONDS = 10
_PAUSE_SECONDS = 0.1  # Between two jobs.
# A producer makes the long pause while half of its recent jobs wait, as they do if RQ's worker has
# time for only one of its two queues. It never stops, because those jobs may be lost.
_RECENT_JOBS = 16
_LONG_PAUSE_SECONDS = 2
# Without these options, a worker of Celery 5.2 stops consuming after it reconnects to any Redis.
_CELERY_ALONE = ("--without-gossip", "--without-heartbeat", "--without-mingle")


@dataclasses.dataclass(frozen=True)
class Project:
    """The commands of an application. Without a worker, the producer itself does each job."""

    producer: tuple[str, ...]
    worker: tuple[str, ...] = ()
    # After these commands, the worker has the only copy of a job.
    pops: tuple[str, ...] = ()
    # The worker exits when it loses its connection, and expects a service manager to start it.
    worker_exits: bool = False


def _file(name: str) -> str:
    return os.path.join(_FOLDER, name)


PROJECTS = {
    "bullmq": Project(("node", _file("bullmq_app.js")), ("node", _file("bullmq_app.js"), "worker")),
    "celery": Project(
        (_PYTHON, _file("celery_app.py")),
        (_PYTHON, "-m", "celery", "--app=celery_app", "worker", "--concurrency=2", *_CELERY_ALONE),
        pops=("BRPOP",),
    ),
    "django_redis": Project((_PYTHON, _file("django_app.py"))),
    "redis_py_pipelines": Project((_PYTHON, _file("redis_py_app.py"))),
    "rq": Project(
        (_PYTHON, _file("rq_app.py")),
        ("rq", "worker", "high", "low"),
        pops=("BLPOP",),
        worker_exits=True,
    ),
    "sentinel_client": Project((_PYTHON, _file("redis_py_app.py"), "sentinel")),
    # Sidekiq's only script pops a due job from the schedule.
    "sidekiq": Project(
        ("ruby", _file("sidekiq_app.rb")),
        ("sidekiq", "--require", _file("sidekiq_app.rb"), "--config", _file("sidekiq.yml")),
        pops=("BRPOP", "EVALSHA"),
    ),
}


def jobs_named_in(text: str) -> set[int]:
    return {int(digits) for digits in re.findall(r"job-(\d{6})", text)}


class Application:
    """A producer and its worker. A thread submits numbered jobs from start() until finish().

    Call the methods from the main thread, because a child dies with the thread that started it.
    """

    def __init__(self, project: Project, port: int, database: int, folder: str) -> None:
        self.project = project
        self.database = database
        self.acknowledged: list[int] = []
        self.submitted = 0
        self.worker_exits = 0
        self.wrong_results: list[int] = []  # Set by finish().
        self.failure = ""  # Why the application has stopped working, if it has.
        self._folder = Path(folder)
        self._runs = self._folder / "runs"
        url = f"redis://127.0.0.1:{port}/{database}"
        self._environment = dict(
            os.environ, REDIS_URL=url, RQ_REDIS_URL=url, RUNS_FILE=self._runs, PYTHONPATH=_FOLDER
        )
        self._worker = Process(project.worker, folder, "worker.log", self._environment)
        self._producer: subprocess.Popen[str] | None = None
        self._ending = threading.Event()
        self._thread = threading.Thread(target=self._keep_submitting, daemon=True)

    def start(self) -> None:
        self._folder.mkdir()
        self._runs.touch()
        if self.project.worker:
            self._worker.start()
        with open(self._folder / "producer.log", "wb") as log:
            self._producer = subprocess.Popen(
                self.project.producer,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
                text=True,
                env=self._environment,
                preexec_fn=die_with_parent,
            )
        self._thread.start()

    def close(self) -> None:
        self._ending.set()
        if self._producer:
            self._producer.kill()
            self._thread.join()
            self._producer.wait()
        self._worker.stop()

    def ran(self) -> set[int]:
        if not self.project.worker:
            return set(self.acknowledged)
        return jobs_named_in(self._runs.read_text())

    def supervise(self) -> None:
        """Starts a worker again that is meant to exit. Sets `failure` if another one has exited."""
        if not self.project.worker or self._worker.is_running():
            return
        if self.project.worker_exits:
            self.worker_exits += 1
            self._worker.start()
        else:
            self.failure = f"the worker has exited:\n{self._worker.log()[-3000:]}"

    def finish(self) -> None:
        """Stops submitting, lets the worker run all that is left, and checks the stored results."""
        self._ending.set()
        self._thread.join()
        with self._noting_failure():
            while not self.failure:
                before = self.ran()
                self._await(lambda: self._ask("backlog") == 0, "no job waits")
                # A job that the worker holds is in no backlog, and it may release further jobs.
                # It has ended when a later job has run.
                last = self._submit()
                self._await(lambda last=last: last in self.ran(), f"job {last} has run")
                if self.ran() == before | {last} and self._ask("backlog") == 0:
                    # The worker may still be storing the result of the last job.
                    finished = sorted(before.intersection(self.acknowledged))
                    self.wrong_results = self._ask("wrong", finished)
                    return

    def _await(self, condition: Callable[[], bool], what: str) -> None:
        wait_until(lambda: self.supervise() or condition(), PROGRESS_SECONDS, what)

    @contextlib.contextmanager
    def _noting_failure(self) -> Iterator[None]:
        try:
            yield
        except (AssertionError, OSError, ValueError) as error:
            self.failure = self.failure or str(error)

    def _keep_submitting(self) -> None:
        with self._noting_failure():
            while not self._ending.wait(self._pause()):
                self._submit()

    def _pause(self) -> float:
        waiting = set(self.acknowledged[-_RECENT_JOBS:]) - self.ran()
        return _PAUSE_SECONDS if len(waiting) < _RECENT_JOBS / 2 else _LONG_PAUSE_SECONDS

    def _submit(self) -> int:
        number = self.submitted
        self.submitted += 1
        if self._ask("submit", number):
            self.acknowledged.append(number)
        return number

    def _ask(self, *request: object) -> Any:
        print(json.dumps(request), file=self._producer.stdin, flush=True)
        answers = self._producer.stdout
        ready, _, _ = select.select([answers], [], [], _ANSWER_SECONDS * PATIENCE)
        if not ready or not (line := answers.readline()):
            log = (self._folder / "producer.log").read_text()[-3000:]
            raise AssertionError(f"the producer did not answer {str(request)[:40]}:\n{log}")
        return json.loads(line)
