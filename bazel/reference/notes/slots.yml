commands:
  CLUSTER LINKS:
    - >-
      In a large cluster, unused links close after a minute and reopen on demand. `CLUSTER NODES`
      still shows those members as `connected`.
  PUBLISH:
    - >-
      A message between nodes may have up to 1 GiB. Messages are dropped once 256 MB wait for a
      node. A busy receiver drops them once it holds 64 MB, or 1 GiB of messages above 8 MB. The
      same holds for keyspace notifications and modules' messages.
  CLUSTER MIGRATESLOTS:
    - >-
      The source slows its writers to the target's pace. The move fails if the target lacks 256 MiB
      of writes, acknowledges nothing for 10 s, or does not confirm within 5 s after the fence. It
      also fails for a command or an indivisible value above 1 GiB.
    - >-
      After a module has replicated a write, or while a child process copies keys, the source keeps
      all writes to the slots in memory until the snapshot is complete. Writers wait once these
      reach 192 MiB, so move fewer slots at a time in that case. The buffer causes no eviction.
    - >-
      If a module replicates `DEL`, `UNLINK` or `MSET` with keys of moving and other slots, the
      target gets its part. Any other such command aborts the move.
    - >-
      Like a replica, the target logs a forwarded write that fails, counts it in
      `unexpected_error_replies`, and continues. It aborts the move instead if
      `propagation-error-behavior` is not `ignore`, if it lacks the command, or if a command of its
      built-in JSON or sketches fails.
    - >-
      The target never evicts the arriving keys. It needs room for up to 5 MB of buffers that remain
      after the move. The move pauses while the target syncs a new replica or rewrites its AOF.
    - >-
      The target checks `maxmemory` between batches of keys, so a move can exceed that limit. It
      parses each string of a JSON document in one step, so a huge string delays its clients.
  CLUSTER SETSLOT:
    - >-
      Any node forwards `NODE` to the owner, which releases the slot only if it has no keys there. A
      slot cannot move atomically while it is open.
    - >-
      `NODE` with the owner's own id ends `MIGRATING` on that node if it has no keys in the slot.
      The other node needs `STABLE` to end `IMPORTING`.
    - >-
      A blocked client stays blocked when its slot opens. It gets `ASK` or `TRYAGAIN` if its command
      would run with a key that has left. Writes to a key wait while `MIGRATE` sends it.
  CLUSTER DELSLOTS:
    - >-
      This releases only the node's own slots. Followed by `ADDSLOTS` in one transaction, as in
      `redis-cli --cluster fix`, it takes over one slot of another shard, without the keys. Clients
      may see `CLUSTERDOWN` for a few milliseconds.
  CLUSTER GETKEYSINSLOT:
    - >-
      After `redis-cli --cluster fix` or loading old files, a node can hold keys in another shard's
      slots. This command lists them, while `KEYS`, `SCAN`, `RANDOMKEY` and `DBSIZE` omit them.
  READONLY:
    - >-
      A replica also serves `PFCOUNT`, and a script without flags until it tries to write.
  CLUSTER SLOTS:
    - >-
      For a fraction of a second after a planned failover, the reply omits the former primary, so
      the shard may seem to have no replica.
