# Notes of the reference on files and replication.

tool:
  check-rdb:
    - >-
      A link to `slotmesh` named `redis-check-rdb` or `redis-check-aof` acts as that tool.

directives:
  save:
    - >-
      A standalone server loads an [outdated file](../operating/files.md#outdated-files) despite its
      mark. So does a member if `SAVE` or `BGSAVE` wrote the file, unless its shard is synced.
    - >-
      The mark survives `kill -9`, but a power loss right after the write can lose it.
  dir:
    - >-
      A starting node removes leftover `temp-*.rdb` files, unless another node runs in the
      directory.
  rdbcompression:
    - >-
      While strings of up to 512 bytes do not shrink, a save tries only a sample of them.
  cluster-config-file:
    - >-
      The node rewrites this file within a second of a change. A crash can lose the last 100 ms of
      `nodes.conf.map`, which a voter also has in its ledger.
  appendonly:
    - >-
      A member that has lost its shared settings loads a current append-only file even if its own
      value is `no`.
  replica-full-sync-buffer-limit:
    - >-
      The primary's value applies. `0` means 1 GiB or the memory in use, whichever is more. Further
      writes stay in memory, up to `client-output-buffer-limit`.
    - >-
      If other files fill the disk, the primary disconnects the replica to free the space.
    - >-
      A diskless copy also spills under heavy writes, or when it holds up another replica or
      snapshot. `snapshot_spilled_bytes` in `INFO persistence` counts all spilled bytes.
  repl-diskless-load:
    - >-
      With `swapdb`, a replica serves reads during the load if the copy has the same history. It
      uses a file if a module cannot load asynchronously.
    - >-
      A replica that cannot read the copy's RDB version keeps its data, except with
      `flush-before-load`.
  replica-ignore-disk-write-errors:
    - >-
      With `yes`, a replica whose disk fails continues from memory. With `no`, it exits.
  replica-read-only:
    - >-
      If clients have written to a replica that is then promoted, its replicas take a full sync.

commands:
  FLUSHALL:
    - >-
      While whole databases have keys, a flush on the ordinary port saves the RDB file in the
      background. A crash during that save brings the flushed keys back.
