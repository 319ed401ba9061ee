"""Django's cache with the backend of django-redis. A job is a round of operations on the cache."""

import django.conf
import producer
from django.core.cache import cache

django.conf.settings.configure(
    CACHES={
        "default": {
            "BACKEND": "django_redis.cache.RedisCache",
            "LOCATION": producer.URL,
            "TIMEOUT": producer.KEEP_SECONDS,
        }
    }
)


def entries_of(number: int) -> dict[str, object]:
    name = producer.name_of(number)
    return {f"{name}:page": {"number": number}, f"{name}:visits": number}


def submit(number: int) -> None:
    name = producer.name_of(number)
    entries = entries_of(number)
    drafts: dict[str, object] = {f"{name}:draft:{i}": i for i in range(3)}
    with cache.lock(f"{name}:lock", timeout=producer.KEEP_SECONDS):
        cache.set_many(entries | drafts | {f"{name}:visits": 0})
        assert cache.incr(f"{name}:visits", number) == number
        assert cache.delete_many(drafts) == len(drafts)
    assert cache.get_many([*entries, *drafts]) == entries


def wrong(numbers: list[int]) -> list[int]:
    # An interrupted job may have left its lock, which is no entry of the cache.
    stored = cache.get_many([key for key in cache.iter_keys("job-*") if not key.endswith(":lock")])
    cache.clear()
    assert cache.keys("*") == []
    return [n for n in numbers if any(stored.get(k) != v for k, v in entries_of(n).items())]


if __name__ == "__main__":
    producer.serve(submit, wrong)
