# The rare cases of docs/migrating.md.

tool:
  import:
    - >-
      [Migrating](../migrating.md) explains the normal use. Source and destination must be different
      servers, and neither may replicate from the other.
    - >-
      **Progress.** `ready for the switch` changes to `waiting` while the copy or the comparison has
      made no round for 5 seconds. A second Ctrl-C stops the import immediately. With `-o json`, the
      progress of `--verify` goes to standard error.
    - >-
      **Tracking.** The import tracks changes with RESP3, which Redis Cloud and Redis Software
      require. A source without RESP3 is tracked with `REDIRECT`, and its user also needs `&*
      +subscribe`.
    - >-
      **Expiries.** A key keeps its exact deadline if the source has `PEXPIRETIME` and both clocks
      agree within a second. Otherwise it keeps its remaining time.
    - >-
      **Libraries.** The import copies changes and deletions of the source's libraries every 5
      seconds and at the end. A library whose code differs at the start needs `--replace` or
      `--mirror`. Without the right `+function|list`, the import warns and copies no library.
    - >-
      **`--mirror`** copies all keys again. On a single port, it leaves alone the databases in which
      the source has no key. If there is such a database, the destination's other libraries stay
      too.
    - >-
      **Search indexes.** If the import cannot create an index, it copies the keys and exits with 1.
      It only warns if the source does not answer `FT._LIST`, or if a file has its indexes in the
      form of another server or a later release.
    - >-
      **Streams.** The import copies and compares every stream at the end, because servers do not
      report changes to consumer groups.
    - >-
      **Large keys.** If a key with a payload of 128 KiB or more changes, the import delays its next
      copy. Until the end, such copies together get 2% of a server's time, and `--verify` may read
      each once more. The tool holds a whole payload in memory, and waits up to 30 times `--timeout`
      for a stalled source.
    - >-
      **Newer formats.** Only strings, lists, sets, sorted sets, hashes and streams can be copied
      without `DUMP`. Any other value that slotmesh cannot load stops the import.
    - >-
      **Interruptions.** The import tries to reconnect for a minute. After a lost connection, a move
      or a failover, it copies or compares the affected slots again. It stops if a primary of the
      source restarts with fewer than half of its keys.
    - >-
      **Evictions.** If the source evicts keys after their last copy, the import deletes them too,
      unless more are gone than `evicted_keys` and `expired_keys` explain. On a single port, the
      destination's count of evictions includes other databases, so only missing keys fail
      `--verify`.
    - >-
      **Without `--verify`**, a client's change to the destination goes unnoticed. A write to the
      source during the end, a source replica whose link is down, and a few evictions at the
      destination cause only warnings.
    - >-
      **The destination's replicas.** The import writes asynchronously to a shard with too few
      replicas in sync. On the single port, it first waits for two node timeouts. At the end, it
      waits 3 seconds for the replicas that `INFO` lists. A single port lists none, so the tool
      writes a temporary key and uses `WAIT`, which may miss one replica if another has the data.
    - >-
      **Files.** The import checks the whole file before it writes, and omits expired keys. It
      refuses module data other than JSON and sketches. For such data, or for `--mirror`, `--verify`
      and `--rate-limit`, start a server on the file and import from that server.
    - >-
      Between clocks that disagree, a key keeps its remaining time, so its deadline may shift by the
      copy's delay.
  export:
    - >-
      The notes on [`import`](#import) apply too. An export does not create search indexes, but
      prints their commands. Expiries of hash fields need Valkey 9 or Redis 7.4.
    - >-
      On an ordinary port, `export` and `compare` omit whole databases. They warn about that if the
      user has the right `+cluster|info`. On a single port, the export copies the databases and
      libraries that `--user` sees. Each database takes two connections to each side.
    - >-
      After a move, a failover or a flush, the export copies that shard's keys again. It stops if a
      whole database's new or restarted owner has fewer than half of its keys. The destination then
      keeps its keys.
    - >-
      The export follows `ASK` while a slot of the destination moves. A large value waits a minute
      for that move to end.
    - >-
      An import and an export between the same sides would echo each change for ever, so the second
      one refuses to start. That check needs `CLIENT SETNAME` and `CLIENT LIST` on both sides.
  compare:
    - >-
      Both users need the [rights of an import's source](../migrating.md#requirements-and-limits).
    - >-
      Encodings, idle times and the cached count of a HyperLogLog do not matter. Expiries of hash
      fields do, and so do a stream's groups, consumers and pending entries.
    - >-
      Deadlines may differ by a second. A key or field that expires within a second may be absent.
    - >-
      JSON documents and sketches are compared by their contents. Other values of modules are
      compared only by type, unless their payloads are identical.
    - >-
      The tool reads up to 100,000 differing keys a second time before it counts them, and names the
      first 20. It also names the users, modules and search indexes that the cluster lacks, which do
      not change the exit code.
