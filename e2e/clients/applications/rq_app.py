"""An RQ project with two queues, results, and jobs that depend on others, which uses WATCH."""

import producer
import redis
import rq

connection = redis.Redis.from_url(producer.URL)
queues = [rq.Queue(name, connection=connection) for name in ("high", "low")]


def prepare() -> None:
    pass


def double(name: str, value: int) -> int:
    producer.record_run(name)
    return 2 * value


def submit(number: int) -> None:
    name = producer.name_of(number)
    queue = queues[number % 2]
    first = queue.enqueue("rq_app.prepare", job_id=f"{name}-first") if number % 5 == 0 else None
    queue.enqueue(
        "rq_app.double", name, number, job_id=name, depends_on=first,
        result_ttl=producer.KEEP_SECONDS,
    )


def backlog() -> int:
    return sum(queue.count for queue in queues)


def is_right(job: rq.job.Job | None, number: int) -> bool:
    """A job that has run does not count as finished if its worker could not store the result."""
    return job is not None and (not job.is_finished or job.return_value() == 2 * number)


def wrong(numbers: list[int]) -> list[int]:
    jobs = rq.job.Job.fetch_many([producer.name_of(number) for number in numbers], connection)
    return [n for n, job in zip(numbers, jobs, strict=True) if not is_right(job, n)]


if __name__ == "__main__":
    producer.serve(submit, wrong, backlog, (redis.WatchError,))
