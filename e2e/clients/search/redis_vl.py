"""RedisVL's indexes, queries, cache, message history and router: PORT single|cluster."""

import struct
import sys
from typing import Any

import redis
from redisvl import query
from redisvl.extensions.cache.llm import SemanticCache
from redisvl.extensions.message_history import SemanticMessageHistory
from redisvl.extensions.router import Route, SemanticRouter
from redisvl.index import SearchIndex
from redisvl.query.filter import Geo, GeoRadius, Num, Tag, Text
from redisvl.utils.vectorize import CustomVectorizer

# In the order of their distance from "cat".
ROWS: list[dict[str, Any]] = [
    {"name": "a", "text": "sleeping cat", "kind": "short-story", "year": 2001, "place": "10,50"},
    {"name": "b", "text": "cat meets cat near dog", "kind": "poem", "year": 2002, "place": "20,50"},
    {"name": "c", "text": "cat eats fish", "kind": "poem", "year": 2003, "place": "30,50"},
    {"name": "d", "text": "dog sleeps", "year": 2004, "place": "40,50"},
]
CAT = [1, 0, 0]


def embed(text: str, **_options: object) -> list[float]:
    return [float(text.count(topic)) for topic in ("cat", "dog", "fish")]


def expect(found: object, expected: object) -> None:
    assert found == expected, f"{found!r} instead of {expected!r}"


def names(index: SearchIndex, request: object) -> str:
    return "".join(row["name"] for row in index.query(request))


def filters(index: SearchIndex) -> None:
    for condition, expected in [
        (Tag("kind") == ["short-story", "essay"], "a"),
        (Tag("kind") != "poem", "ad"),
        (Tag("kind") % "po*", "bc"),
        (Tag("kind").is_missing(), "d"),
        (Num("year") > 2001, "bcd"),
        (Text("text") == "eats fish", "c"),
        (Text("text") % "sleep", "ad"),
        (Geo("place") == GeoRadius(20.1, 50, 20, "km"), "b"),
        (((Tag("kind") == "poem") & (Num("year") != 2002)) | (Text("text") % "slee*"), "acd"),
    ]:
        print(index.name, condition)
        expect(names(index, query.FilterQuery(condition, ["name"], sort_by="year")), expected)
        expect(index.query(query.CountQuery(condition)), len(expected))
        nearest = query.VectorQuery(CAT, "vector", ["name"], condition, num_results=2)
        expect(names(index, nearest), expected[:2])
        near = query.VectorRangeQuery(CAT, "vector", ["name"], condition, distance_threshold=0.5)
        expect(names(index, near), expected.replace("d", ""))


def rankings(index: SearchIndex) -> None:
    rows = index.query(query.VectorQuery(CAT, "vector"))
    expect([round(float(row["vector_distance"]), 4) for row in rows], [0, 0.1056, 0.2929, 1])
    common = {"return_fields": ["name"], "stopwords": None}
    expect(names(index, query.TextQuery("dog fish", "text", **common)), "cdb")
    poems = query.TextQuery("dog fish", "text", filter_expression=Tag("kind") == "poem",
                            text_weights={"dog": 9.0}, **common)
    expect(names(index, poems), "bc")
    hybrid = query.AggregateHybridQuery("fish", "text", CAT, "vector", alpha=0.5, **common)
    expect(names(index, hybrid), "cabd")
    vectors = [query.Vector(vector=embed(text), field_name="vector", weight=weight)
               for text, weight in (("cat", 0.3), ("dog", 0.7))]
    expect(names(index, query.MultiVectorQuery(vectors, ["name"])), "dbac")
    pages = index.paginate(query.FilterQuery("*", ["name"], sort_by=("year", "DESC")), 3)
    expect(["".join(row["name"] for row in page) for page in pages], ["dcb", "a"])


def documents(client: Any, storage: str, algorithm: str) -> None:
    name = f"vl-{storage}"
    created = SearchIndex.from_dict({
        "index": {"name": name, "prefix": name, "storage_type": storage},
        "fields": [
            {"name": "name", "type": "tag"},
            {"name": "text", "type": "text"},
            {"name": "kind", "type": "tag", "attrs": {"index_missing": True}},
            {"name": "year", "type": "numeric", "attrs": {"sortable": True}},
            {"name": "place", "type": "geo"},
            {"name": "vector", "type": "vector", "attrs": {"dims": 3, "algorithm": algorithm}},
        ],
    }, redis_client=client)
    created.create()
    index = SearchIndex.from_existing(name, redis_client=client)
    expect(index.schema.to_dict(), created.schema.to_dict())
    for row in ROWS:
        vector = embed(row["text"])
        stored = vector if storage == "json" else struct.pack("<3f", *vector)
        index.load([{**row, "vector": stored}], id_field="name")
    expect(index.info()["num_docs"], len(ROWS))
    expect(index.fetch("c")["text"], "cat eats fish")
    filters(index)
    rankings(index)
    index.drop_documents("a")
    expect(names(index, query.VectorQuery(CAT, "vector", ["name"])), "bcd")
    index.delete()
    expect((index.exists(), client.exists(index.key("c"))), (False, 0))


def extensions(client: Any) -> None:
    common = {"redis_client": client, "vectorizer": CustomVectorizer(embed)}
    SemanticCache("answers", **common).store("what does a cat say?", "meow")
    cache = SemanticCache("answers", **common)  # It compares its schema with that of FT.INFO.
    expect([hit["response"] for hit in cache.check("the sound of a cat")], ["meow"])
    expect(cache.check("the sound of a dog"), [])

    history = SemanticMessageHistory("chat", **common)
    for text in ("my cat", "my dog", "my fish"):
        history.add_message({"role": "user", "content": text})
    expect(history.get_recent(top_k=2, as_text=True), ["my dog", "my fish"])
    expect(history.get_relevant("which dog?", as_text=True), ["my dog"])

    router = SemanticRouter("topics", [
        Route(name="land", references=["cat", "cat and dog"], distance_threshold=0.6),
        Route(name="water", references=["fish"], distance_threshold=0.2),
    ], **common)
    expect(router("a fish").name, "water")
    matches = router.route_many("cat and fish", max_k=2)
    expect([(match.name, round(match.distance, 3)) for match in matches], [("land", 0.396)])


def main() -> None:
    connect = redis.RedisCluster if sys.argv[2] == "cluster" else redis.Redis
    client = connect(host="127.0.0.1", port=int(sys.argv[1]))
    documents(client, "hash", "hnsw")
    documents(client, "json", "flat")
    extensions(client)
    print("passed")


if __name__ == "__main__":
    main()
