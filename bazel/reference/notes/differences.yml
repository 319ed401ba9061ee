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
  BGSAVE:
    - >-
      During an AOF rewrite, `BGSAVE` waits for its turn instead of failing. With `SCHEDULE`, it
      then replies `Background saving scheduled`.
  CLIENT INFO:
    - >-
      Unlike in Valkey, `CLIENT INFO` and `CLIENT LIST` inside `EXEC` show the caller's transaction
      as ended.
  CLUSTER COUNTKEYSINSLOT:
    - >-
      On the target of a slot move and on its replicas, the count includes the keys that have
      arrived. No other command shows them before the commit.
  CLUSTER GETSLOTMIGRATIONS:
    - >-
      The final states are Valkey's. Running states and messages have other words, and replicas list
      no moves. `repl-timeout` and output buffer limits do not apply to a move. Unlike in Valkey, a
      node also replies while it loads data.
  CLUSTER INFO:
    - >-
      `cluster_slot_migration_active_trim_running` is always 0, because moved keys leave at once.
      `CONFIG RESETSTAT` keeps the counts of messages and bytes, except those of modules.
  CLUSTER MIGRATESLOTS:
    - >-
      Unlike in Valkey, an open slot does not prevent a move of other slots.
  CLUSTER RESET:
    - >-
      The node leaves its cluster, so the other members stop listing it. A soft reset does not keep
      the epoch.
  CLUSTER SETSLOT:
    - >-
      `TIMEOUT` has no effect, because the command waits for the ledger and not for replicas.
  CLUSTER SHARDS:
    - >-
      A shard has no field `id`. Use `CLUSTER MYSHARDID`.
  COMMAND INFO:
    - >-
      It shows the flags `may_replicate`, `protected` and `touches_arbitrary_keys`, which Valkey
      hides. Key specs have no notes. `CLUSTER FLUSHSLOT` is not in `@keyspace`, and `SCRIPT DEBUG`
      takes no engine.
  CONFIG SET:
    - >-
      Unlike Valkey, a node accepts the current value of an immutable directive, and refuses two
      names of one directive in one command. Of several faulty arguments, it may name a different
      one.
  DEBUG:
    - >-
      `DEBUG SLOTMIGRATION PREVENT-FAILOVER` does not exist.
    - >-
      `DIGEST-VALUE` differs from Valkey's for a hash with field expiries.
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
  FT.CREATE:
    - >-
      The time to link a vector grows with `EF_CONSTRUCTION`, even with few dimensions and a small
      `M`.
  GEOSEARCH:
    - >-
      Among places at an equal distance, geo searches with `COUNT` may choose others than Valkey
      does.
  HGETEX:
    - >-
      With an expiry option it needs write access to the key. Valkey 9.1 asks only for read access.
  HOTKEYS START:
    - >-
      Unlike in Redis, a run without `SLOTS` reports all slots as selected, not only the node's own.
  INFO:
    - >-
      The section `keysizes` is computed only if a request names it, from at most 10,000 keys of
      each database.
    - >-
      `redis_git_sha1`, `redis_git_dirty` and `redis_build_id` are always 0, so read
      `slotmesh_version`. `mem_overhead_db_hashtable_rehashing` is 0, because a table grows in
      place. On the single port, the section `replication` always describes a primary without
      replicas. `cluster_connections` and `mem_cluster_links` are sampled once a second.
    - >-
      `io_threads_active` is 1 whenever `io-threads` exceeds 1.
  LATENCY LATEST:
    - >-
      An event has Redis's four elements, without Valkey's sum and count.
  MEMORY STATS:
    - >-
      The two fields about rehashing and `overhead.hashtable.expires` are always 0, because there
      are no such tables.
  MSETEX:
    - >-
      A script cannot use it to write to a slot of another node.
  SHUTDOWN:
    - >-
      `FAILOVER` chooses a replica with `cluster-replica-no-failover` only if all others count as
      failed. Keep `shutdown-timeout` above the node timeout.
  SLOWLOG GET:
    - >-
      Unlike in Valkey, the log omits a blocking command that times out.
  SUBSCRIBE:
    - >-
      A node sends a message only to the nodes that have subscribers for it. So each `SUBSCRIBE`
      waits up to 50 ms until the publishing nodes know of it. In a transaction, it does not wait.
      Messages that a node publishes before it knows are lost to this subscriber.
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
    - >-
      A round does not move cached scripts.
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
  extended-redis-compatibility:
    - >-
      It changes only `LOLWUT`. `reported-redis-version` sets the version that clients see.
  notify-keyspace-events:
    - >-
      It takes the letters of both Redis and Valkey. `h` with `S`, `T`, `I` or `V` names the
      affected hash fields.
  repl-diskless-sync:
    - >-
      With `no`, the primary's copy is a temporary file, and does not replace its RDB file. A
      replica always rewrites its AOF after a full sync.
  replica-full-sync-buffer-limit:
    - >-
      It bounds the spill file of a full sync. In Redis, it bounds a buffer on the replica.
  sanitize-dump-payload:
    - >-
      A node always checks payloads and files, and refuses a damaged value.
