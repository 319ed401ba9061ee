"""Generators of the commands for functions; see commands.py."""

_BODIES = [
    "redis.register_function('f1', function(keys, args) return args[1] end)",
    "redis.register_function('f1', function(keys, args) return {#keys, #args} end)",
    "redis.register_function('f2', function(keys) return redis.call('set', keys[1], 1) end)",
    """redis.register_function{function_name = 'f2', flags = {'no-writes'},
         callback = function(keys) return redis.call('get', keys[1]) end}""",
    """redis.register_function{function_name = 'f3', flags = {'no-writes'},
         callback = function(keys) return redis.call('set', keys[1], 1) end}""",
    "redis.register_function{function_name = 'f3', callback = function() end, flags = {'bad'}}",
    "redis.register_function{function_name = 'f3'}",
    "redis.register_function('f3')",
    "redis.register_function('a b', function() end)",
    "redis.register_function('f1', function() end) redis.register_function('f1', function() end)",
    "redis.call('get', 'x')",
    "local n = 0 redis.register_function('f1', function() n = n + 1 return n end)",
    "x = 1",
    "syntax error",
    "return 1",
    "",
]
_FUNCTIONS = (b"f1", b"f2", b"f3", b"f4")


def _name(v):
    return v.word(b"l1", b"l2", b"L1", b"l3")


def _library(v):
    name = _name(v).decode()
    bad = ["#!lua", "#!js name=x", "", "#!lua name=", "#!lua name=a-b", f"#!lua name={name} more=1"]
    head = v.random.choice([f"#!lua name={name}"] * 12 + bad)
    return f"{head}\n{v.random.choice(_BODIES)}".encode()


def _list(v):
    name = v.maybe(0.5, b"LIBRARYNAME", v.word(b"l1", b"l*", b"nope"))
    return [*name, *v.maybe(0.5, b"WITHCODE")]


def _function(v):
    kind = v.random.random()
    if kind < 0.6:
        return [b"LOAD", *v.maybe(0.5, b"REPLACE"), _library(v)]
    if kind < 0.75:
        return [b"LIST", *_list(v)]
    return v.random.choice(
        [[b"DELETE", _name(v)], [b"DELETE", _name(v)], [b"STATS"], [b"KILL"], [b"BAD"],
         [b"FLUSH", *v.maybe(0.5, v.word(b"SYNC", b"ASYNC", b"BAD"))], [b"RESTORE", v.string()],
         [b"RESTORE", v.string(), v.word(b"APPEND", b"FLUSH", b"BAD")], [b"LOAD"], [b"DELETE"]]
    )


def _call(v):
    keys = v.some(v.key, 0, 2)
    count = str(len(keys)).encode() if v.random.random() < 0.9 else v.small()
    return [v.random.choice(_FUNCTIONS), count, *keys, *v.some(v.string, 0, 2)]


COMMANDS = {
    b"FUNCTION": (12, _function),
    b"FCALL": (12, _call),
    b"FCALL_RO": (4, _call),
    b"SET": (2, lambda v: [v.key(), v.string()]),
    b"GET": (2, lambda v: [v.key()]),
}
