"""What clients might send, mostly right and sometimes wrong: a generator per command.

FAMILIES maps a family to its commands: name -> (weight, function of Values giving the arguments
after the name). They give only requests whose answer depends neither on chance nor on the clock.
"""

from differential import (
    bitmaps,
    clients,
    functions,
    hashes,
    hyperloglogs,
    keys,
    lists,
    places,
    scripts,
    server,
    sets,
    sorted_sets,
    streams,
    strings,
    users,
)
from differential.module_types import documents, sketches, time_series

_DATA = {
    "bitmaps": bitmaps.COMMANDS,
    "hashes": hashes.COMMANDS,
    "hyperloglogs": hyperloglogs.COMMANDS,
    "keys": keys.COMMANDS,
    "lists": lists.COMMANDS,
    "places": places.COMMANDS,
    "sets": sets.COMMANDS,
    "sorted_sets": sorted_sets.COMMANDS,
    "streams": streams.COMMANDS,
    "strings": strings.COMMANDS,
}
_ALL = {name: row for table in _DATA.values() for name, row in table.items()}
_OTHERS = {**clients.COMMANDS, **functions.COMMANDS, **scripts.COMMANDS, **server.COMMANDS}
_TRANSACTIONS = {
    b"MULTI": (30, lambda v: []),
    b"EXEC": (30, lambda v: []),
    b"DISCARD": (6, lambda v: []),
    b"WATCH": (12, lambda v: v.some(v.key, 1, 2)),
    b"UNWATCH": (6, lambda v: []),
    b"RESET": (2, lambda v: []),
    **{name: (weight, make) for name, (weight, make) in _ALL.items() if name != b"SWAPDB"},
}
FAMILIES = {
    **_DATA,
    "clients": clients.COMMANDS,
    "functions": functions.COMMANDS,
    "scripts": scripts.COMMANDS,
    "server": server.COMMANDS,
    "transactions": _TRANSACTIONS,
    "users": users.table({**_OTHERS, **_ALL}),
}
DATA_FAMILIES = tuple(_DATA)
# Valkey lacks these families, and Redis needs modules for them.
MODULE_FAMILIES = {
    "json": documents.COMMANDS,
    "bloom": sketches.BLOOM,
    "cuckoo": sketches.CUCKOO,
    "count_min": sketches.COUNT_MIN,
    "top_k": sketches.TOP_K,
    "t_digest": sketches.T_DIGEST,
    "time_series": time_series.COMMANDS,
}
# What each family's keys meet besides.
_COMMON = {name: keys.COMMANDS[name] for name in (
    b"DEL", b"EXPIRE", b"PERSIST", b"PEXPIREAT", b"TYPE", b"RENAME", b"COPY", b"OBJECT", b"SET",
    b"EXISTS", b"TTL",
)}
_COMMON_SHARE = 0.12

# Another argument would be waited for, end the server or the connection, take gigabytes, or leave
# the answer to chance.
_AS_MADE = (
    b"BLPOP", b"BRPOP", b"BLMOVE", b"BRPOPLPUSH", b"BLMPOP", b"BZPOPMIN", b"BZPOPMAX", b"BZMPOP",
    b"SHUTDOWN", b"CLIENT", b"CONFIG", b"DEBUG", b"WAIT", b"SPOP", b"SRANDMEMBER", b"HRANDFIELD",
    b"ZRANDMEMBER", b"SCAN", b"SSCAN", b"HSCAN", b"ZSCAN", b"SETBIT", b"BITFIELD", b"SETRANGE",
    b"HELLO", b"RESET", b"ACL", b"LATENCY", b"LOLWUT", b"SORT", b"SORT_RO", b"RANDOMKEY",
    b"SETEX", b"PSETEX",
    # Valkey 9.1 takes any word for FIELDS.
    b"HTTL", b"HPTTL", b"HEXPIRETIME", b"HPEXPIRETIME", b"HPERSIST", b"HGETDEL",
    *sketches.AS_MADE, *time_series.AS_MADE,
)
_ODD_SHARE = 0.08


def _made_odd(v, arguments):
    """The arguments with one or two of them missing, doubled, in another place or replaced."""
    words = list(arguments)
    at = v.random.randrange(len(words)) if words else 0
    kind = v.random.randrange(6)
    if kind == 0:
        return words[:at] + words[at + 1 :]
    if kind == 1:  # An option with its value, once more.
        return words + words[at : at + 2]
    if kind == 2:
        return words[:at] + words[at : at + 1] + words[at:]
    if kind == 3:
        words[at : at + 2] = reversed(words[at : at + 2])
        return words
    if kind == 4:
        return words[:at] + [v.odd()] + words[at + 1 :]
    return words + [v.odd()]


class Generator:
    """An endless sequence of a family's commands, the same for the same random.Random.

    `supported` are the names that the peer knows, in upper case.
    """

    def __init__(self, values, family, supported):
        self._values = values
        self._own = self._weighed((FAMILIES | MODULE_FAMILIES)[family], supported)
        self._common = self._weighed(_COMMON, supported)
        self._common_share = _COMMON_SHARE if family in _DATA | MODULE_FAMILIES else 0

    @staticmethod
    def _weighed(table, supported):
        known = {name: row for name, row in table.items()
                 if name in supported or name in clients.UNKNOWN}
        return known, list(known), [weight for weight, _ in known.values()]

    def next(self):
        """One command as a list of bytes."""
        random = self._values.random
        table, names, weights = (
            self._common if random.random() < self._common_share else self._own
        )
        name = random.choices(names, weights)[0]
        arguments = table[name][1](self._values)
        # Ranges of names want that all scores are equal.
        as_made = name in _AS_MADE or sorted_sets.LEX_KEY in arguments
        as_made = as_made or places.may_write_distinct_key(name, arguments)
        if not as_made and random.random() < _ODD_SHARE:
            arguments = _made_odd(self._values, arguments)
        return [name.lower() if random.random() < 0.1 else name, *arguments]
