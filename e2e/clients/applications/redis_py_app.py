"""redis-py with pipelines and transactions over keys of many hash slots.

With the argument `sentinel`, the client takes REDIS_URL for a Sentinel and asks it for the primary.
"""

import sys

import producer
import redis
import redis.sentinel

KEYS = 8


def connect() -> redis.Redis:
    if sys.argv[1:] != ["sentinel"]:
        return redis.Redis.from_url(producer.URL)
    url = redis.connection.parse_url(producer.URL)
    sentinel = redis.sentinel.Sentinel([(url["host"], url["port"])])
    return sentinel.master_for("mymaster", db=url["db"])


client = connect()


def keys_of(number: int) -> list[str]:
    return [f"{producer.name_of(number)}:{i}" for i in range(KEYS)]


def submit(number: int) -> None:
    keys = keys_of(number)
    plain = client.pipeline(transaction=False)
    for key in keys:
        plain.incr(key).get(key)
    # A request that ran twice or out of order gives other replies.
    replies = plain.execute()
    assert replies == [1, b"1"] * KEYS, replies

    def book(transaction: redis.client.Pipeline) -> None:
        booked = transaction.hexists("booked", number)
        transaction.multi()
        if not booked:
            transaction.hset("booked", number, 1).incr("bookings").rpush("order", number)

    client.transaction(book, "booked")


def wrong(numbers: list[int]) -> list[int]:
    order = [int(number) for number in client.lrange("order", 0, -1)]
    # Each transaction ran whole or not at all, also if it was not acknowledged.
    assert order == sorted(int(number) for number in client.hkeys("booked"))
    assert int(client.get("bookings")) == len(order)
    booked = set(order)
    return [n for n in numbers if n not in booked or client.mget(keys_of(n)) != [b"1"] * KEYS]


if __name__ == "__main__":
    producer.serve(submit, wrong)
