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
      replicating such a change aborts the move.
    - >-
      While the commit of a move is under way, a key of its slots appears absent if it is opened for
      writing. `StringDMA` returns null for writing, and `Replicate` returns an error. The same
      holds for a key that `MIGRATE` is sending, except in `readonly` commands.
      `AvoidReplicaTraffic` then returns 1 outside commands.
    - >-
      In a planned failover and without a lease, the rule for fenced slots applies to timers,
      threads, cluster messages, and the cron and event-loop callbacks. Notifications, and the work
      for a blocked client, may still write.
