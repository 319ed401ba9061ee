"""Generators of the commands for scripts; see commands.py.

No script gives a table with several names: in what order they come is left open.
"""

import hashlib

# Conversions between Lua and replies, the libraries, errors.
_SCRIPTS = [
    "return ARGV[1]",
    "return #ARGV",
    "return KEYS",
    "return {1, 2.9, 'x', {3, {4}}, nil, 5}",
    "return {tonumber(ARGV[1]), false, true}",
    "return tonumber(ARGV[1])",
    "return tostring(tonumber(ARGV[1]))",
    "return tonumber(ARGV[1]) + 0.5",
    "return {ok = ARGV[1]}",
    "return {err = 'E' .. ARGV[1]}",
    "return redis.error_reply(ARGV[1])",
    "return redis.status_reply(ARGV[1])",
    "return {double = tonumber(ARGV[1])}",
    "return {map = {[ARGV[1]] = 1}}",
    "return {set = {[ARGV[1]] = true}}",
    "return {big_number = tostring(#ARGV[1])}",
    "return {verbatim_string = {format = 'txt', string = ARGV[1]}}",
    "return redis.call('set', KEYS[1], tonumber(ARGV[1]))",
    "redis.call('set', KEYS[1], 3.14) return redis.call('get', KEYS[1])",
    "redis.call('zadd', KEYS[1], ARGV[1], 'm') return redis.call('zscore', KEYS[1], 'm')",
    "redis.call('zadd', KEYS[1], 0.1, 'm') return redis.call('zpopmin', KEYS[1])",
    "redis.setresp(3) redis.call('zadd', KEYS[1], 1, 'm') return redis.call('zpopmin', KEYS[1])",
    "redis.setresp(3) redis.call('hset', KEYS[1], 'f', 'v') return redis.call('hgetall', KEYS[1])",
    "redis.setresp(4)",
    "return redis.call('incr', KEYS[1])",
    "return redis.pcall('incr', KEYS[1])",
    "local reply = redis.pcall('incr', KEYS[1]) return type(reply) == 'table' and reply.err",
    "local reply = redis.pcall('nosuch') return reply.err",
    "local ok, result = pcall(redis.call, 'incr', KEYS[1]) return 'got ' .. result",
    "local ok, result = pcall(error, {err = ARGV[1]}) return type(result)",
    "return redis.call()",
    "return redis.call('get')",
    "return redis.call({})",
    "return redis.pcall('set', KEYS[1], {})",
    "return redis.call('blpop', 'nothing', 0)",
    "return redis.call('select', ARGV[1])",
    "return redis.call('subscribe', 'x')",
    "return redis.sha1hex(ARGV[1])",
    "return redis.sha1hex()",
    "return redis.log(redis.LOG_DEBUG, 'x')",
    "return redis.log('x')",
    "return redis.log(10, 'x')",
    "return redis.replicate_commands()",
    "return redis.set_repl(redis.REPL_ALL)",
    "return redis.set_repl(17)",
    "return redis.acl_check_cmd('get', ARGV[1])",
    "return redis.acl_check_cmd('nosuch')",
    "return redis.breakpoint()",
    "return server.call('get', KEYS[1])",
    "return nosuch",
    "nosuch = 1",
    "nosuch()",
    "return redis.nosuch",
    "redis.call = 1",
    "return error('it failed')",
    "return error({err = 'MY failure'})",
    "error()",
    "syntax error",
    "local function f(...) return arg.n end return f(1, 2, 3)",
    "local function f(...) return select('#', ...) end return f(1, nil, 3)",
    "local function f() return f() end return 1",
    "local function f(n) return n == 0 and 0 or 1 + f(n - 1) end return f(1000)",
    "local function f() return 1 + f() end return f()",
    "local function f() return coroutine.wrap(f)() end return f()",
    "return coroutine.wrap(function() coroutine.yield(ARGV[1]) end)()",
    # Lua 5.1 cuts a short %s argument at its first zero byte. LuaJIT keeps all of it.
    "return string.format('%5.2f|%s|%q', 1 / 3, ARGV[1]:match('%Z*'), 'a\\nb')",
    "return string.format('%d', 3.0)",
    "return tostring(1e15) .. tostring(2^53) .. tostring(0.1) .. tostring(1e100)",
    "return tostring(1 / 0) .. tostring(-1 / 0)",
    "return string.rep(ARGV[1], 3)",
    "return {string.byte(ARGV[1], 1, -1)}",
    "return string.find(ARGV[1], '%d+')",
    "return string.gsub(ARGV[1], '%w', '%0%0')",
    "return table.concat({1, 2, 'x'}, ',')",
    "return table.concat({{}})",
    "local t = {3, 1, 2} table.sort(t) return t",
    "return math.floor(-1.5)",
    "return math.max(1, 2.5) * 2",
    "return unpack({1, 2, 3})",
    "return loadstring('return 7')()",
    "return type(dofile)",
    "return type(os.clock())",
    "return os.time == nil",
    "return cjson.encode({1, 2, 'x', false, 1.5})",
    "return cjson.encode({[ARGV[1]] = 0.1})",
    "return cjson.encode({})",
    "return cjson.encode(ARGV[1])",
    "return cjson.encode({[1] = 1, [5] = 1})",
    "return cjson.encode({[1] = 1, [1000] = 1})",
    "return cjson.encode(function() end)",
    "return cjson.encode(1 / 0)",
    "return cjson.decode(ARGV[1])",
    "return cjson.decode('[1, 2.5, \"x\", null, true, {\"a\": []}]')[2] * 2",
    "return cjson.decode('[1, 2')",
    "return cjson.decode('{\"a\": 1e400}').a",
    "return tostring(cjson.decode('[null]')[1] == cjson.null)",
    "return cmsgpack.pack(1, 'x', {1, 2}, 1.5, true, false)",
    "return cmsgpack.pack({a = 1})",
    "return cmsgpack.pack(tonumber(ARGV[1]))",
    "return {cmsgpack.unpack(cmsgpack.pack(1, {2, 'x'}))}",
    "return cmsgpack.unpack(ARGV[1])",
    "return struct.pack('>I2i4dz', 1, -2, 0.5, 'x')",
    "return struct.pack('i17', 1)",
    "return {struct.unpack('<HH', ARGV[1])}",
    "return struct.size('i4d')",
    "return bit.tohex(255, 4)",
    "return {bit.band(255, 15), bit.bor(1, 2), bit.bxor(3, 1), bit.bnot(0), bit.tobit(2^31)}",
    "return {bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-8, 1), bit.rol(1, 33)}",
    "#!lua\nreturn redis.call('get', KEYS[1])",
    "#!lua flags=no-writes\nreturn redis.call('set', KEYS[1], 1)",
    "#!lua flags=no-writes,allow-stale\nreturn 1",
    "#!lua flags=nosuch\nreturn 1",
    "#!lua name=x\nreturn 1",
    "#!python\nreturn 1",
    "#!lua",
]


def _sha1(text):
    return hashlib.sha1(text).hexdigest().encode()


def _script(v):
    return v.random.choice(_SCRIPTS).encode()


def _arguments(v):
    """Mostly one key and one more word."""
    if v.random.random() < 0.9:
        return [b"1", v.key(), v.string()]
    return [v.small(), *v.some(v.key, 0, 3)]


def _script_command(v):
    text = _script(v)
    return v.random.choice(
        [[b"LOAD", text], [b"LOAD", text], [b"LOAD", text], [b"EXISTS", _sha1(text), b"x"],
         [b"FLUSH"], [b"FLUSH", v.word(b"SYNC", b"ASYNC", b"BAD")], [b"KILL"], [b"BAD"],
         [b"EXISTS"], [b"DEBUG", b"x"], [b"SHOW", _sha1(text)]]
    )


COMMANDS = {
    b"EVAL": (30, lambda v: [_script(v), *_arguments(v)]),
    b"EVAL_RO": (5, lambda v: [_script(v), *_arguments(v)]),
    b"EVALSHA": (10, lambda v: [_sha1(_script(v)), *_arguments(v)]),
    b"EVALSHA_RO": (2, lambda v: [_sha1(_script(v)), *_arguments(v)]),
    b"SCRIPT": (8, _script_command),
    b"SET": (3, lambda v: [v.key(), v.string()]),
    b"GET": (3, lambda v: [v.key()]),
}
