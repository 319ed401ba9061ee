"""A Celery project with plain tasks, countdowns and chords. Broker and results share a database."""

import celery
import celery.backends.redis
import celery.exceptions
import celery.signals
import kombu
import producer
import redis

CHORD_PARTS = 3
ROUND_TRIP_SECONDS = 120


class Backend(celery.backends.redis.RedisBackend):  # type: ignore[misc]
    """Stores a chord's error apart from the result of its callback.

    Celery fails a chord if a connection breaks after it has sent the callback. That write can
    overwrite the callback's result, which the test would take for a lost write.
    """

    def fail_from_current_stack(self, task_id: str, exc: Exception | None = None) -> object:
        return super().fail_from_current_stack(f"{task_id}-error", exc)


app = celery.Celery("celery_app", broker=producer.URL, backend=f"{__name__}:Backend+{producer.URL}")
app.conf.update(
    task_acks_late=True,
    # The defaults, an hour and five minutes, delay the return of a disconnected worker's tasks.
    broker_transport_options={"visibility_timeout": 3, "unacked_mutex_expire": 3},
)


@app.task(name="part")
def part(name: str, value: int) -> int:
    return value


@app.task(name="total", bind=True)
def total(task: celery.Task, values: list[int]) -> int:
    if not values:
        # If a part runs twice, Celery can send a second callback after it has deleted the parts'
        # results. It stores nothing but counts as a run, so the first one's result must exist.
        producer.record_run(task.request.id)
        raise celery.exceptions.Ignore
    return sum(values)


@celery.signals.task_success.connect
def on_stored(sender: celery.Task, **_: object) -> None:
    """Celery sends this signal after the server has acknowledged the result."""
    if sender.name == "total":
        producer.record_run(sender.request.id)


def submit(number: int) -> None:
    name = producer.name_of(number)
    values = [number] * CHORD_PARTS
    if number % 4 == 0:
        celery.chord(part.s(name, value) for value in values)(total.s().set(task_id=name))
    elif number % 4 == 1:
        total.apply_async((values,), task_id=name, countdown=0.3)
    else:
        total.apply_async((values,), task_id=name, priority=number % 10)


def backlog() -> int:
    with app.connection_for_write() as connection:
        channel = connection.default_channel
        # A worker does this too, but only every 100 seconds.
        channel.qos.restore_visible(interval=1)
        queues = ["celery", *(f"celery{channel.sep}{step}" for step in channel.priority_steps)]
        counts = channel.client.pipeline().hlen(channel.unacked_key)
        for queue in queues:
            counts.llen(queue)
        return sum(counts.execute())


def wrong(numbers: list[int]) -> list[int]:
    # The worker publishes this result, and get() receives it by a subscription.
    assert part.apply_async(("last", 7), countdown=0.3).get(ROUND_TRIP_SECONDS) == 7
    results = {number: app.backend.get_result(producer.name_of(number)) for number in numbers}
    return [number for number, result in results.items() if result != CHORD_PARTS * number]


if __name__ == "__main__":
    # After a reconnect, Celery 5.2 may send MGET without keys. The test checks all error replies.
    errors = (kombu.exceptions.OperationalError, redis.ResponseError)
    producer.serve(submit, wrong, backlog, errors)
