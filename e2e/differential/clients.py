"""Generators of the commands of one connection about itself and others; see commands.py."""

_FILTERS = [
    [b"TYPE", b"normal"], [b"TYPE", b"pubsub"], [b"TYPE", b"bad"], [b"TYPE", b"replica"],
    [b"ID", b"999999"], [b"ID", b"x"], [b"ID", b"0"], [b"USER", b"nobody"], [b"USER", b"default"],
    [b"ADDR", b"1.2.3.4:5"], [b"LADDR", b"1.2.3.4:5"], [b"SKIPME", b"yes"], [b"SKIPME", b"maybe"],
    [b"MAXAGE", b"1000000"], [b"MAXAGE", b"x"], [b"MAXAGE", b"0"],
    [b"NAME", b"n1"], [b"NAME", b"nope"], [b"IDLE", b"1000000"], [b"IDLE", b"x"], [b"FLAGS", b"N"],
    [b"FLAGS", b"b"], [b"FLAGS", b"?"], [b"DB", b"0"], [b"DB", b"99"], [b"DB", b"x"],
    [b"IP", b"1.2.3.4"], [b"LIB-NAME", b"x"], [b"LIB-VER", b"1"], [b"CAPA", b"r"],
    [b"NOT-NAME", b"n1"], [b"NOT-TYPE", b"normal"], [b"NOT-ID", b"999999"], [b"NOT-DB", b"0"],
    [b"NOT-IP", b"127.0.0.1"], [b"NOT-FLAGS", b"N"], [b"NOT-USER", b"default"],
    [b"NOT-LIB-NAME", b"x"], [b"NOT-ADDR", b"1.2.3.4:5"], [b"NOT-CAPA", b"r"],
]


# No server has them.
UNKNOWN = (b"NOSUCHCOMMAND", b"QUIT-IS-NOT-THIS")


def _filters(v):
    return [word for _ in range(v.random.randint(1, 2)) for word in v.random.choice(_FILTERS)]


def _client(v):
    if v.random.random() < 0.3:
        return [b"LIST", *_filters(v)]
    return v.random.choice(
        [[b"GETNAME"], [b"SETNAME", v.word(b"n1", b"")], [b"SETNAME", b"with space"], [b"BAD"],
         [b"REPLY", b"ON"], [b"REPLY", b"WHAT"], [b"NO-EVICT", b"ON"], [b"NO-EVICT", b"maybe"],
         [b"GETREDIR"], [b"UNPAUSE"], [b"PAUSE", b"x"], [b"KILL", b"1.2.3.4:5"],
         [b"KILL", b"ID", b"999999"], [b"KILL", b"ID", b"999999", *_filters(v)], [b"KILL"],
         [b"TRACKING", b"OFF"], [b"CACHING", b"YES"], [b"ID", b"x"], [b"TRACKINGINFO"],
         [b"TRACKING", b"ON", b"REDIRECT", b"999999"], [b"UNBLOCK", b"999999"],
         [b"UNBLOCK", b"x"], [b"UNBLOCK", b"999999", b"BAD"],
         [b"SETINFO", b"LIB-NAME", v.word(b"lib", b"a b", b"")], [b"SETINFO", b"BAD", b"x"],
         [b"SETINFO", b"LIB-VER", b"1.0"], [b"NO-TOUCH", v.word(b"ON", b"OFF", b"x")],
         [b"CAPA", b"redirect"], [b"CAPA", b"nope"], [b"CAPA"],
         [b"IMPORT-SOURCE", v.word(b"ON", b"OFF", b"x")]]
    )


def _hello(v):
    """Never a change of protocol that the comparison does not know of."""
    return v.random.choice(
        [[b"4"], [b"x"], [b"3", b"AUTH", b"u"], [b"2", b"SETNAME", b"a b"], [b"-1"]]
    )


COMMANDS = {
    b"CLIENT": (12, _client),
    b"PING": (2, lambda v: v.maybe(0.5, v.string())),
    b"ECHO": (2, lambda v: [v.string()]),
    b"SELECT": (2, lambda v: [v.database()]),
    b"HELLO": (1, _hello),
    b"AUTH": (1, lambda v: v.some(v.string, 1, 2)),
    b"RESET": (0.3, lambda v: []),
    b"NOSUCHCOMMAND": (1, lambda v: v.some(v.string, 0, 3)),
    b"QUIT-IS-NOT-THIS": (0.3, lambda v: v.some(v.string, 0, 20)),
    b"PUBLISH": (1, lambda v: [v.member(), v.string()]),
    b"SPUBLISH": (1, lambda v: [v.member(), v.string()]),
    b"PUBSUB": (2, lambda v: v.random.choice(
        [[b"NUMSUB", *v.some(v.member, 0, 2)], [b"NUMPAT"], [b"SHARDCHANNELS"], [b"BAD"],
         [b"SHARDNUMSUB", v.member()], [b"CHANNELS", b"nope*"]])),
}
