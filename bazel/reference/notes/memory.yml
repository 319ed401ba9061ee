# Notes of the reference on memory and eviction.

directives:
  maxmemory:
    - >-
      The samples of `load-sampling` count against the limit, and eviction does not free them. With
      short keys, they grow to about 300 KB during the first requests.
    - >-
      The tool's estimate of evictions ignores later writes, and adds 3 MB of buffers for each
      source. It judges a silent member by its last gossip report. Measuring takes about 1 MB on
      each primary, for which a full cache evicts even in a dry run.
    - >-
      For a copy from a file, the tool measures each key, and assumes that a replaced key was
      equally large. If the destination still evicts over 1% of the copied keys, the copy finishes
      and exits with 1.
    - >-
      For a copy from a server, the tool samples keys and estimates low. It counts 90% of their size
      in slotmesh, or half of that in Redis or Valkey. It stops if the first pass evicts over 5% of
      the source's number of keys.
    - >-
      Both copies only warn on a single port, or if the destination was already evicting. Such a
      cache may lose 1% of its limit without `--accept-data-loss`.
    - >-
      On a single port, a copy checks each database alone. On the ordinary port, only restored keys
      count against a whole database's limit, and a new database counts against `maxmemory` only in
      a cluster of one shard.
  activedefrag:
    - >-
      A round waits during loads and snapshots, and while a module has a child process. With `auto`,
      it also waits while a module holds the result of `RedisModule_StringDMA`. If rounds gain
      nothing, the pauses between them grow to an hour.
    - >-
      A round does not move consumer groups with over 256 consumers and pending entries, idempotent
      producers, or the part of a list behind its first 1,024 nodes.
    - >-
      About 30 MB and up to 4% of the peak memory stay resident. Each allocation of 16 KiB or more
      takes an extra page, which shows as waste.
  disable-thp:
    - >-
      With `no`, a node uses huge pages from 32 MiB on, if the kernel's setting is `madvise` or
      `always`. After defragmenting, it takes no new ones until its data grows, because they would
      make freed memory resident again.

commands:
  MEMORY USAGE:
    - >-
      Lists, hashes, sets, sorted sets, arrays and the entries of streams need no samples. The size
      of a vector set is an estimate, and modules report their own.
  XDEL:
    - >-
      As in Redis, the command frees memory only with the last entry of a block.
