#!/usr/bin/python3
"""python3-redis, RedisCluster: redis_py_client.py basics PORT | traffic PORT PREFIX |
faults PORT PREFIX HOST"""

import os

import redis
import traffic


def tls_options():
    """With the certificates in the folder that SLOTMESH_E2E_TLS names, if it does."""
    folder = os.environ.get("SLOTMESH_E2E_TLS")
    if folder is None:
        return {}
    files = {"ssl_ca_certs": "ca.crt", "ssl_certfile": "node.crt", "ssl_keyfile": "node.key"}
    return {"ssl": True, **{name: os.path.join(folder, file) for name, file in files.items()}}


class Cluster(redis.cluster.RedisCluster):
    def __deepcopy__(self, memo: dict[int, object]) -> "Cluster":
        """redis-py 4.3 copies its client when it asks a new node for the slots, and fails at the
        locks with "cannot pickle". Version 4.4 makes no copy."""
        return self


class Library:
    """RedisCluster of redis-py 4.3."""

    def connect(self, port, host="127.0.0.1", patience=None):
        """Without patience that ends it waits for ever for a node that is stopped."""
        options = {"decode_responses": True, "socket_timeout": patience, **tls_options()}
        return Cluster(host=host, port=port, **options)

    def set(self, cluster, key, value):
        return "OK" if cluster.set(key, value) else "not OK"

    def get(self, cluster, key):
        return cluster.get(key)

    def add(self, cluster, key, member):
        return cluster.sadd(key, member)

    def members(self, cluster, key):
        return cluster.smembers(key)

    def pipeline(self, cluster, tag, count):
        pipeline = cluster.pipeline()
        for i in range(count):
            pipeline.set(f"{tag}{i}", i).get(f"{tag}{i}")
        return ["OK" if reply is True else reply for reply in pipeline.execute()]

    def multi(self, cluster, tag):
        """On the owner's connection: this RedisCluster has no transactional pipeline."""
        owner = cluster.get_node_from_key(f"{tag}a")
        pipeline = cluster.get_redis_connection(owner).pipeline(transaction=True)
        replies = pipeline.set(f"{tag}a", 1).incr(f"{tag}a").get(f"{tag}a").execute()
        return ["OK" if reply is True else reply for reply in replies]

    def cross_slot(self, cluster):
        """Past the client's own check, to hear it from the server."""
        owner = cluster.get_node_from_key("one")
        try:
            cluster.get_redis_connection(owner).execute_command("MGET", "one", "two")
            return "no error"
        except redis.exceptions.ResponseError as error:
            name = type(error).__name__
            return f"CROSSSLOT {error}" if name == "ClusterCrossSlotError" else f"{name}: {error}"

    def close(self, cluster):
        cluster.close()


if __name__ == "__main__":
    traffic.main(Library())
