# Small differences from Redis and Valkey. docs/differences.md has those that most users meet.

commands:
  ACL GETUSER:
    - >-
      Unlike in Valkey, `databases` is the last field.
  ACL LIST:
    - >-
      Unlike in Valkey, the reply and saved files omit `alldbs`, so that Redis can read them.
  AROP:
    - >-
      A fraction, such as `0.03`, may have fewer digits than in Redis.
  CLIENT INFO:
    - >-
      Unlike in Valkey, `CLIENT INFO` and `CLIENT LIST` inside `EXEC` show the caller's transaction
      as ended.
  CLUSTER MIGRATESLOTS:
    - >-
      Unlike in Valkey, an open slot does not prevent a move of other slots.
  CONFIG SET:
    - >-
      Unlike Valkey, a node accepts the current value of an immutable directive, and refuses two
      names of one directive in one command. Of several faulty arguments, it may name a different
      one.
  EVAL:
    - >-
      Unlike Lua 5.1, slotmesh accepts `goto`, escapes such as `"\x41"`, `string.rep` with a
      separator, `math.log` with a base, `%s` for any type, and `coroutine.yield` inside `pcall`.
      Metamethods and `pcall` may nest more than 200 calls deep.
    - >-
      After `cjson.decode_array_with_array_mt(true)`, empty decoded arrays stay arrays, as in Redis
      8.8. Their metatable is writable, and each decoded text has its own.
    - >-
      A cluster refuses scripts and queued commands in Redis's order and words, where Valkey's
      differ.
  GEOSEARCH:
    - >-
      Among places at an equal distance, geo searches with `COUNT` may choose others than Valkey
      does.
  HOTKEYS START:
    - >-
      Unlike in Redis, a run without `SLOTS` reports all slots as selected, not only the node's own.
  INFO:
    - >-
      The section `keysizes` is computed only if a request names it, from at most 10,000 keys of
      each database.
  MSETEX:
    - >-
      A script cannot use it to write to a slot of another node.
  SCRIPT SHOW:
    - >-
      Unlike in Valkey, a stale replica refuses it.
  SLOWLOG GET:
    - >-
      Unlike in Valkey, the log omits a blocking command that times out.
  XINFO STREAM:
    - >-
      As in Redis, the reply shows idempotent producers.
    - >-
      A consumer's `active-time` equals its `seen-time` after loading, a full sync or `MIGRATE`,
      because Redis 7.0's format lacks it.
    - >-
      A node corrects a wrong stream length in a file, and warns. `RESTORE` refuses such a payload.
  ZADD:
    - >-
      As in Redis, scores and geographic coordinates may be hexadecimal.
directives:
  activedefrag:
    - >-
      Modules read `auto` as false.
  appendonly:
    - >-
      After `SIGTERM`, a node that is writing its first append-only file finishes it and then stops.
      Redis and Valkey keep running.
  databases:
    - >-
      A server outside the cluster needs `databases 17408` to load a file with [whole
      databases](../internals/formats.md#whole-databases), or to replicate from a member that has
      one. `SELECT` the database's slot there. A Valkey cluster needs `cluster-databases 17408`.
    - >-
      With fewer databases, a slotmesh replica stops. Read the [warning](../differences.md#files)
      before you attach an outside replica.
    - >-
      Give an outside slotmesh server a `cluster-databases` of at least 2 and at least the
      cluster's, or it replays slot moves slowly.
  notify-keyspace-events:
    - >-
      It takes the letters of both Redis and Valkey. `h` with `S`, `T`, `I` or `V` names the
      affected hash fields.
  replica-full-sync-buffer-limit:
    - >-
      It bounds the spill file of a full sync. In Redis, it bounds a buffer on the replica.
