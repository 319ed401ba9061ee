directives:
  single-port:
    - >-
      Outside cluster mode, this is one more ordinary port. In cluster mode, a node that is in no
      formed cluster answers `CLUSTERDOWN` and closes the connection.
    - >-
      `WATCH`, a blocking pop and a script that may write also create a database.
      `cluster-databases` must be at most 16384.
    - >-
      The owner sees a transaction only at `EXEC`, so a full or paused owner refuses or delays only
      that. After `WATCH`, using a database on another shard fails the transaction.
    - >-
      After the owner changes, blocked clients may be served in another order. Clients that a module
      has blocked on a key get `UNBLOCKED` in a planned failover, and are otherwise closed.
    - >-
      In a shard with replicas, a synced write waits for two node timeouts before it gets
      `NOREPLICAS`. `WAIT` counts the owner's replicas, although `ROLE` lists none.
    - >-
      If the selected database does not exist, the owner of the user's lowest one answers commands
      such as `CONFIG GET`. They fail if the owner is silent for two node timeouts. Replies about
      all nodes omit a node that is silent for 1 s, although it may run the command later. Lists
      have at most about 14,000 lines from each other node.
    - >-
      The client's node applies its limits. Without a hard `client-output-buffer-limit`, it closes a
      client at 1 GiB of unread replies, or for one relayed reply of 768 MiB.
    - >-
      `PING` never gets the owner's `BUSY`. `CLIENT IMPORT-SOURCE` does not apply to relayed
      requests. `EVAL` shares its script with all nodes, unless the owner already has 1000.
    - >-
      `redis-cli --rdb` needs `+sync +replconf`, and disk space on each owner. The file has one
      moment for each shard, and no module data outside of keys.
    - >-
      If `rename-command` hides `CONFIG` and the default user is restricted, the relay needs
      `cluster-secret`.
    - >-
      The relayed clients of one node share a link, which the owner schedules like one client.
      `CLIENT LIST` shows it as `single-port-relay`.

commands:
  INFO:
    - >-
      On the single port, connections and subscriptions are sums over all nodes. The other
      statistics are the owner's, and omit commands that run on the client's node. A database with a
      limit shows its own memory. A silent owner gives `database_owner_missing:1`.
  CONFIG SET:
    - >-
      The single port refuses addresses, certificates and folders. It refuses `maxmemory` and its
      policy if the database has its own.
    - >-
      If another node refuses a change from the single port, the reply names that node. Nodes that
      restart or join learn a `notify-keyspace-events` that was set there.
  PUBLISH:
    - >-
      On the single port, the reply counts the subscribers of all nodes, which costs a round trip.
      In a transaction or script, it counts only one node's. One connection's messages arrive in
      order, unless a node is more than 1 s behind. A starting node delays Pub/Sub for up to 3 s.
  CLIENT TRACKING:
    - >-
      On the single port, `REDIRECT` may name a client of another node. The tracking connection
      closes if that node does not confirm an invalidation. With RESP3, an invalidation or message
      may precede the reply that caused it. `FLUSHALL` invalidates the cache once for each database.
  EXEC:
    - >-
      On the single port, a command that needs a database of another shard fails. Unless it is
      `FLUSHALL`, the rest of the transaction does not run either.
  SCAN:
    - >-
      On the single port, a scan that starts again at a new owner repeats elements, but misses none.
  SENTINEL MASTER:
    - >-
      `num-other-sentinels` counts the other members, but is at least 2.
      The quorum, the epoch and the fields about links and the replica are constant, because the
      node describes itself.
