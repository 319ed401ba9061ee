commands:
  BGSAVE:
    - >-
      A value is big enough for a fork at 8 MiB, or at 1/256 of the memory in use if that is more.
      Each element counts 256 bytes extra. Collections that change in quick succession count
      together.
    - >-
      `rdb_bgsave_in_progress` also counts a full sync, so it stays 1 after a save has overtaken a
      slow one. `LASTSAVE` and `rdb_saves` change when the file is complete.
    - >-
      If the system refuses the fork, clients wait while the big value is saved. The snapshot fails
      if its buffers reach eight times their limit.
    - >-
      Clients also wait if a module changes a big value that is not saved yet. The snapshot forks
      after the module's call has returned.
    - >-
      Under heavy writing, a snapshot postpones `rdb-save-incremental-fsync`, and then stops
      compressing. `BGSAVE CANCEL` ends a save without an error, but killing `slotmesh-child` fails
      it.
    - >-
      `mem_snapshot_buffers` includes an allowance of 1 MiB for each snapshot, and about 8 MiB for
      each arriving slot move. As in Redis, requests do not update LRU and LFU data while a child
      runs.
  BGREWRITEAOF:
    - >-
      `appendonly.aof.unfinished` lists the files of a running rewrite, so that the next start can
      remove them.
