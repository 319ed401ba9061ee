# Notes of the reference on load, events and rebalancing.

tool:
  load:
    - >-
      The sample has 5,000 requests a second, and all that take over 100 µs. A transaction or script
      counts once. CPU time includes network work, but no waits for a core or a disk.
  keys:
    - >-
      Names are cut to 256 bytes. Control characters and invalid UTF-8 appear as `\xNN`, also in
      JSON.
    - >-
      `--hot` counts the first 16 keys of a request. The console's sums by prefix may be too low if
      a node has over 1,024 prefixes.
  events:
    - >-
      A `request` is a successful change by the tool, or by `ACL`, `CONFIG`, `CLUSTER`, `FUNCTION`,
      `MODULE` or `SERVERBACKUP`. Flushes, swaps, `SHUTDOWN`, and `CLIENT KILL`, `PAUSE` and
      `UNPAUSE` count too.
    - >-
      A node lists 20 requests a minute for each user and command, and only counts the rest. A full
      history drops the oldest events of the most frequent kind. A crash can lose the last requests.
    - >-
      A member without a majority records the others as failed. It withdraws these events if it was
      only cut off.
    - >-
      If a member loses the majority within 2 seconds of its start, the history may merge that
      outage with an earlier one.
    - >-
      `shard-down` names only the shards whose primary has failed. The others may refuse requests
      too, without a majority or with `cluster-require-full-coverage`.
    - >-
      `DEBUG` leaves no event. The first joins of `create` name no user. Above 16 members, an event
      stays at its member while there is no leader.
    - >-
      A successful request is listed even if it changed nothing, such as `ACL DELUSER` of an absent
      user. A caller with only the secret has no user name. Times come from the members' clocks.
  rebalance:
    - >-
      A plan by memory or CPU aims at half of `--threshold`. It moves up to 15% more bytes to keep
      the slots in few ranges. After an interruption, the current move may still complete.
    - >-
      With `--by slots`, a whole database moves only if that improves the balance by more than
      `--threshold`. Each counts as at least 1 MiB. Hash slots stay even if every shard is then
      within 8 MiB or the threshold of its share. Their size is estimated from 2048 keys of each
      primary.
  clients:
    - >-
      The list includes the tool's own connections.

directives:
  cluster-auto-rebalance:
    - >-
      With `memory` or `cpu`, a plan aims at a quarter of the threshold, and must shift at least 8
      MB or 2% of a core. A slot stays for 60 intervals after any move. A failed move adds a pause
      of ten intervals.
