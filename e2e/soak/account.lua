#!lua name=soak

-- An account is one key of each kind. Its values follow from the number of steps that it has
-- taken, and most of them also reveal a step that was applied twice. account.py has the model.

local RECENT = 8
local BUCKET = 4

local function create(keys, args)
  local count, document, _, _, tallies, blob, _, _, series, sums = unpack(keys)
  if redis.call('SETNX', count, 0) == 0 then return end
  redis.call('JSON.SET', document, '$', '{"steps":0}')
  for field = 0, args[1] - 1 do redis.call('HSET', tallies, field, 0) end
  redis.call('SETRANGE', blob, args[2] - 1, '\0')
  redis.call('TS.CREATE', series, 'RETENTION', RECENT - 1, 'LABELS', 'kind', 'steps')
  redis.call('TS.CREATE', sums, 'RETENTION', 1)
  redis.call('TS.CREATERULE', series, sums, 'AGGREGATION', 'sum', BUCKET)
end

-- The writes of a step that can be rolled back: none of a module, and none that copies a big key.
local function write(keys, number)
  local count, document, list, _, tallies, _, stream, filter, series = unpack(keys)
  redis.call('JSON.NUMINCRBY', document, '$.steps', 1)
  redis.call('RPUSH', list, number)
  redis.call('LTRIM', list, -RECENT, -1)
  redis.call('HINCRBY', tallies, number % redis.call('HLEN', tallies), 1)
  redis.call('XADD', stream, 'MAXLEN', RECENT, '*', 'step', number)
  redis.call('BF.ADD', filter, number % RECENT)
  redis.call('TS.ADD', series, number, number)
  return redis.call('INCR', count)
end

-- Takes the step args[1] if it is the next, so a client may repeat it. Returns the steps taken.
local function step(keys, args)
  local count, _, _, words, _, blob = unpack(keys)
  local number, taken = tonumber(args[1]), tonumber(redis.call('GET', count))
  if taken ~= number - 1 then return taken end
  redis.call('WORDS.ADD', words, number)
  redis.call('WORDS.REMOVE', words, number - RECENT)
  redis.call('BITFIELD', blob, 'INCRBY', 'u32', 0, 1)
  return write(keys, number)
end

-- Begins the step args[1], and fails.
local function stumble(keys, args)
  redis.rollback_on_error()
  return redis.error_reply('UNDONE step ' .. write(keys, tonumber(args[1])))
end

local function read(keys)
  local count, document, list, words, tallies, blob, stream, filter, series, sums = unpack(keys)
  local sum, entries, samples = 0, {}, {}
  for _, tally in ipairs(redis.call('HVALS', tallies)) do sum = sum + tally end
  for i, entry in ipairs(redis.call('XRANGE', stream, '-', '+')) do entries[i] = entry[2][2] end
  for i, sample in ipairs(redis.call('TS.RANGE', series, '-', '+')) do samples[i] = sample[1] end
  return {
    tonumber(redis.call('GET', count)) or -1,
    redis.call('JSON.GET', document),
    redis.call('LRANGE', list, 0, -1),
    redis.call('WORDS.COMPLETE', words, '', 2 * RECENT),
    {redis.call('HLEN', tallies), sum},
    {redis.call('STRLEN', blob), redis.call('BITFIELD_RO', blob, 'GET', 'u32', 0)[1]},
    entries,
    redis.call('BF.CARD', filter),
    samples,
    redis.call('TS.GET', sums),
  }
end

redis.register_function('create', create)
redis.register_function('step', step)
redis.register_function('stumble', stumble)
redis.register_function{function_name = 'read', callback = read, flags = {'no-writes'}}
