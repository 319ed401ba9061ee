"""Workloads of JSON documents. The peers need modules for them."""

from benchmark.contenders import VALKEY
from benchmark.documents import RECORD_BYTES, embedding, record
from benchmark.sweep.workload import SMALL_KEYS, Command, Data, on, times

_USERS = 1000


def _fill(data: Data, key: str, _numbers: range) -> list[Command]:
    return [["JSON.SET", key, "$", data.value]]


def _users(count: int) -> Data:
    text = '{"users":[' + ",".join(map(record, range(count))) + "]}"
    return Data(f"JSON of {count} records", _fill, value=text, words={"<record>": [record(count)]})


_RECORD = Data(f"JSON of {RECORD_BYTES} bytes", _fill, keys=SMALL_KEYS, value=record(0))
_EMBEDDING = Data("JSON of 768 floats", _fill, value=embedding(0))
_MEDIUM = _users(50)
_LARGE = _users(_USERS)
_USER = f"$.users[{_USERS // 2}]"

WORKLOADS = [
    *on([_RECORD, _EMBEDDING, _MEDIUM], "JSON.SET <key> $ <value>", "JSON.GET <key>"),
    *on(
        _RECORD,
        "JSON.GET <key> $.city",
        "JSON.GET <key> .city",
        "JSON.GET <key> $.name $.age $.tags[0]",
        "JSON.GET <key> INDENT _ NEWLINE / SPACE _ $",
        "JSON.MGET <key> <other> $.name",
        "JSON.SET <key> $.age 31",
        'JSON.SET <key> $.city "Rome"; JSON.SET <key> $.city "Copenhagen"',
        "JSON.SET <key> $.new 1; JSON.DEL <key> $.new",
        "JSON.SET <out> $ <value>; JSON.FORGET <out>",
        "JSON.MSET <key> $ <value> <other> $.age 31",
        "JSON.TYPE <key> $.score",
        "JSON.NUMINCRBY <key> $.visits 1; JSON.NUMINCRBY <key> $.visits -1",
        "JSON.NUMMULTBY <key> $.score 2; JSON.NUMMULTBY <key> $.score 0.5",
        "JSON.NUMPOWBY <key> $.visits 1",
        times(2, "JSON.TOGGLE <key> $.active"),
        "JSON.STRLEN <key> $.email",
        'JSON.STRAPPEND <key> $.city "-Mitte"; JSON.SET <key> $.city "Berlin"',
        'JSON.ARRAPPEND <key> $.tags "old"; JSON.ARRPOP <key> $.tags',
        'JSON.ARRINSERT <key> $.tags 0 "old"; JSON.ARRTRIM <key> $.tags 1 2',
        'JSON.CLEAR <key> $.tags; JSON.ARRAPPEND <key> $.tags "new" "pro"',
        'JSON.ARRINDEX <key> $.tags "pro"',
        "JSON.ARRLEN <key> $.tags",
        "JSON.OBJKEYS <key> $",
        "JSON.OBJLEN <key> $",
        "JSON.RESP <key>",
        "JSON.DEBUG MEMORY <key>",
        'JSON.MERGE <key> $ {"age":31,"city":"Madrid"}',
        "DUMP <key>",
        "RESTORE <out> 0 <dump> REPLACE",
    ),
    *on(
        _MEDIUM,
        "JSON.GET <key> $.users[*].age",
        "JSON.GET <key> $..email",
        'JSON.GET <key> $.users[?(@.age>40&&@.city=="Berlin")].name',
        "JSON.SET <key> $.users[?(@.age>60)].active false",
        "JSON.NUMINCRBY <key> $..visits 1; JSON.NUMINCRBY <key> $..visits -1",
    ),
    *on(_MEDIUM, 'JSON.GET <key> $.users[?(@.city=~"^L")].id', lacking=VALKEY),
    *on(
        _LARGE,
        f"JSON.GET <key> {_USER}",
        "JSON.GET <key> $.users[100:110].name",
        "JSON.GET <key> $.users[?(@.id==100500)]",
        "JSON.GET <key> $..age",
        f'JSON.SET <key> {_USER}.city "Rome"; JSON.SET <key> {_USER}.city "Copenhagen"',
        "JSON.ARRAPPEND <key> $.users <record>; JSON.ARRPOP <key> $.users",
        "JSON.ARRINSERT <key> $.users 0 <record>; JSON.DEL <key> $.users[0]",
    ),
]
