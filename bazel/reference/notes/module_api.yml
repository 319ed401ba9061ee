directives:
  loadmodule:
    - >-
      A module gets the server's shared libstdc++, libgcc_s, OpenSSL 3, zlib, LuaJIT, xxHash, liblzf
      and prometheus-cpp, even if it ships its own files. Without `/proc`, their symbols also
      override the module's.
    - >-
      In a fenced slot, the key functions return their error, and `Call` fails with `TRYAGAIN`. The
      server then drops what the same callback, or the same hold of the lock, replicates for that
      slot. `ModuleTypeGetValue`, `GetKeyMeta` and `StringDMA` still give their pointers, and
      later writes of that callback pass too. Replicating them aborts the move.
    - >-
      Once a module has called `AvoidReplicaTraffic` in a write command, a notification or a job,
      each fence pauses all writes and active expiry on that node, as on Valkey. The module then
      misses no change in other slots.
    - >-
      While the ledger decides a move or a planned failover, a key of those slots appears absent if
      it is opened for writing. `StringDMA` then returns null, and `Replicate` an error. The same
      holds for a key that `MIGRATE` is sending, except in `readonly` commands.
      `AvoidReplicaTraffic` then returns 1 for timers and threads. A change that the module makes
      anyway, through a pointer that it has kept, stays on this node alone.
    - >-
      In a planned failover and without a lease, the rule for fenced slots applies to timers,
      threads, cluster messages, and the cron and event-loop callbacks. Notifications, and the work
      for a blocked client, may still write.
