#!lua name=soak

-- An account is one key of each kind. Its values follow from the number of steps that it has
-- taken, and most of them also reveal a step that was applied twice. account.py has the model.

local RECENT = 8

local function create(keys, args)
  local count, document, _, _, tallies, blob = unpack(keys)
  if redis.call('SETNX', count, 0) == 0 then return end
  redis.call('JSON.SET', document, '$', '{"steps":0}')
  for field = 0, args[1] - 1 do redis.call('HSET', tallies, field, 0) end
  redis.call('SETRANGE', blob, args[2] - 1, '\0')
end

-- Takes the step args[1] if it is the next, so a client may repeat it. Returns the steps taken.
local function step(keys, args)
  local count, document, list, words, tallies, blob, stream, filter = unpack(keys)
  local number, taken = tonumber(args[1]), tonumber(redis.call('GET', count))
  if taken ~= number - 1 then return taken end
  redis.call('JSON.NUMINCRBY', document, '$.steps', 1)
  redis.call('RPUSH', list, number)
  redis.call('LTRIM', list, -RECENT, -1)
  redis.call('WORDS.ADD', words, number)
  redis.call('WORDS.REMOVE', words, number - RECENT)
  redis.call('HINCRBY', tallies, number % redis.call('HLEN', tallies), 1)
  redis.call('BITFIELD', blob, 'INCRBY', 'u32', 0, 1)
  redis.call('XADD', stream, 'MAXLEN', RECENT, '*', 'step', number)
  redis.call('BF.ADD', filter, number % RECENT)
  return redis.call('INCR', count)
end

local function read(keys)
  local count, document, list, words, tallies, blob, stream, filter = unpack(keys)
  local sum, entries = 0, {}
  for _, tally in ipairs(redis.call('HVALS', tallies)) do sum = sum + tally end
  for i, entry in ipairs(redis.call('XRANGE', stream, '-', '+')) do entries[i] = entry[2][2] end
  return {
    tonumber(redis.call('GET', count)) or -1,
    redis.call('JSON.GET', document),
    redis.call('LRANGE', list, 0, -1),
    redis.call('WORDS.COMPLETE', words, '', 2 * RECENT),
    {redis.call('HLEN', tallies), sum},
    {redis.call('STRLEN', blob), redis.call('BITFIELD_RO', blob, 'GET', 'u32', 0)[1]},
    entries,
    redis.call('BF.CARD', filter),
  }
end

redis.register_function('create', create)
redis.register_function('step', step)
redis.register_function{function_name = 'read', callback = read, flags = {'no-writes'}}
