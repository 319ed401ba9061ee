directives:
  cluster-node-timeout:
    - >-
      A node whose engine is stuck counts as dead after five node timeouts, or after
      `busy-reply-threshold` plus one node timeout if that is longer. A slow script is not stuck,
      nor is an overloaded engine that still finishes requests.
    - >-
      On a busy machine, TLS handshakes between members can cause elections if the timeout is as
      short as 500 ms.
    - >-
      A shorter timeout needs more CPU for heartbeats. At 1500 ms, 14 nodes that share a fraction
      of a core can take each other for failed, and never form a cluster.
  cluster-voters:
    - >-
      The value on the ledger's leader decides. With 3, three shards survive exactly what Valkey's
      do. With 1, so does one shard, which then has no automatic failover. More voters do not slow
      down requests.
    - >-
      Arbiters always get a vote. The other votes are spread over zones, then machines, then shards.
  write-safety:
    - >-
      A replica leaves the in-sync set if it lags for a node timeout, or is disconnected for a third
      of that (at least 500 ms). It leaves at once if it is both disconnected and suspected.
    - >-
      A new replica enters the set about 200 ms after its first copy. `slotmesh create` and
      `slotmesh add-node --replica-of` wait for that, and give up with a warning after a minute.
    - >-
      A primary that is replaced while replies wait closes those connections. Reads from replicas
      never wait.
  appendfsync:
    - >-
      With `always`, a restarted primary keeps its shard unless a live replica has a higher offset,
      or is in sync in a synced shard. The replica of an idle primary usually has a higher offset,
      because the AOF omits pings.

findings:
  failover-pending:
    - >-
      A replica is not promoted if it has no copy, or has only loaded old files. If both nodes have
      restarted, the replica takes over if its AOF continues the primary's. The primary waits
      up to three node timeouts for it to load.
    - >-
      With asynchronous replication, a replica is not promoted after 40 s without its link
      (`cluster-replica-validity-factor` node timeouts plus `repl-ping-replica-period`). For an
      in-sync replica, time without a live primary or a quorum does not count.
    - >-
      With synced writes, only an in-sync replica is promoted. After `CLUSTER REPLICATE`, wait for
      the primary's `in_sync_copies` to rise, which follows `master_link_status:up`.
  disk-failing:
    - >-
      Each member reserves 1 MiB so that the ledger works on a full disk. Libraries and users may
      take half of it. A write that does not fit is retried each second. After a failed `fsync`, or
      with 256 MiB unwritten, restart the member.
    - >-
      The member loses its vote after a node timeout, and may regain it after 1 to 16 more. It exits
      if it cannot store a reset or a recovery of the quorum.
  disk-slow:
    - >-
      This does not cover data files. These can block a node when it writes the AOF, cancels a save,
      stores a full sync, starts a backup, marks a file as outdated or shuts down.

commands:
  CLUSTER FAILOVER:
    - >-
      `FORCE` does not ask the primary. `FORCE` and `TAKEOVER` need `ACCEPT-DATA-LOSS` to promote a
      replica that has only older keys or is outside the in-sync set.
    - >-
      Blocked clients of the old primary get `MOVED`, except `READONLY` clients in read-only
      commands. With synced writes, their timeouts wait for the failover's end.
  SHUTDOWN:
    - >-
      `FAILOVER` first promotes a replica that has all the data. `SAFE` refuses to stop a primary
      that owns slots.
  CLUSTER REPLICATE:
    - >-
      `NO ONE` turns a replica into an empty primary without slots.
  CLUSTER FORGET:
    - >-
      `ACCEPT-DATA-LOSS` removes a dead primary and its dead replicas, unless a live replica holds
      keys. Their slots have no owner until you assign them.
