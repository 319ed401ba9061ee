# Notes of the reference on running and repairing a cluster.

tool:
  check:
    - >-
      In JSON, a finding has `severity`, `state`, `text`, `consequence`, `advice`, `command`,
      `node`, `destructive`, `safe_step` and `since_unix_ms`. The last is accurate to a few seconds,
      or `null` if unknown.
    - >-
      Only the tool reports `node-cut-off`, `requests-fail`, `users-differ`, `settings-differ` and
      `modules-differ`.
    - >-
      It never advises giving up a node that still answers or refuses the tool.
  call:
    - >-
      A dry run does not check the command that you give.
    - >-
      With several nodes, the exit code is 1 if the command fails on any of them.
  logs:
    - >-
      Like every command that shows progress, `--follow` aborts if the connection is silent for 15
      seconds.
  unblock:
    - >-
      The command raises a reached `maxclients` by half, and at least by 16. It needs the cluster's
      secret if the client port does not answer.
    - >-
      `CLIENT PAUSE ALL` for more than 15 s ends the running command of a user who is no
      administrator.
  remove-node:
    - >-
      Each subcommand with `--accept-data-loss` takes these names, separated by commas. `evictions`:
      a node exceeds a memory limit. `stranded-keys`: a primary deletes keys of other shards' slots.
      `last-copy`: a replica discards its copy although no other member has one as good.
      `dead-shard`: a dead primary's slots are served empty. `recent-writes`: a replica that lacks
      writes takes over. `backup-gap`: the continuous backup lacks the last writes. `node-keys`: a
      node discards its own keys to join. `unsaved-keys`: a primary without replica and files
      restarts. `destination-keys`: `--mirror` deletes what the source lacks.
    - >-
      A member of 0.2.0 knows no names, and refuses unless you give the plain option.
    - >-
      Only a process that was in sync at the removal can confirm its copy to the replica. If the
      shard has restarted since, the replica keeps its keys until `FLUSHALL`. If the replica itself
      restarts, it serves them as a cluster of its own, from which `import` can copy them.
    - >-
      In a cluster with a declared size, a member that was removed while it was down deletes its
      keys at its next start without a confirmation, so that it can rejoin.
    - >-
      The wait for the last uploads of a continuous backup comes after the slots have moved. A dry
      run foresees its failure only if the backup has been failing for a while.
  replace-node:
    - >-
      A dry run cannot check whether the new node can take over.
  reshard:
    - >-
      The claim on the layout covers `create`, `add-node`, `remove-node`, `drain`, `reshard`,
      `rebalance` and `database move`. It does not cover `CLUSTER` commands, the automatic
      balancer, a declared size, or a holder that does not answer within 2 seconds.
  create:
    - >-
      With a profile's own nodes, the command writes the cluster's id to `NAME.cluster-id` beside
      the profile. `CLUSTER INFO` shows it as `cluster_id`. Copy that file with the profile.
      A user who may not run that command skips only nodes that are in no cluster.
  dev down:
    - >-
      `--wipe` deletes only the folders that `dev up` has made, and names those that it keeps.
  dev up:
    - >-
      A restart runs `accept-empty` on all nodes, as `events` shows. That affects only a primary
      whose data is missing.
  machine up:
    - >-
      By default, each node gets at least 1 GB, and cgroup limits count. Nodes are not pinned to
      cores. A smaller share needs `--accept-data-loss=evictions`.
  machine stop:
    - >-
      `systemctl stop slotmesh.target` also stops the units that you have enabled by hand. Start
      those again yourself.
  rolling-restart:
    - >-
      The wait for a member that the cluster cannot spare does not protect a shard with only one
      member, or the quorum of fewer than three voters. It also skips a member that has not reached
      a majority since its start.
    - >-
      While a member runs 0.1.0, it may keep its scripts to itself, and votes ignore
      `cluster-machine`. It also refuses `auto`, the new default of `activedefrag`, so `config diff`
      reports a difference.
    - >-
      Synced writes do not pause, because a member first leaves its in-sync set. A hand-over waits
      up to 10 seconds plus one node timeout if the ledger has a new leader.
  recover-quorum:
    - >-
      A dry run does not compare the survivors' ledgers.
    - >-
      The command also refuses if a running voter rejects its secret or certificate. It waits up to
      7 seconds for leases to end, and up to 10 for the survivors to follow.
  functions list:
    - >-
      The library `app` of the isolated user `shop` appears as `shop/app`.
  recover-keys:
    - >-
      The tool sends the keys one by one with `MIGRATE`, as your user. A key stays if its owner has
      one of that name, and the command then exits with 1. A key that a client has deleted meanwhile
      is recreated.
    - >-
      Your user also needs `CONFIG GET` and `CLUSTER SETSLOT`, because the holder imports each slot
      while its keys are sent. An interruption leaves that slot open.
    - >-
      The command refuses to run while a slot is open. Close it with `CLUSTER SETSLOT slot STABLE`
      on the source and on the target.
    - >-
      A dry run only counts the keys. It finds no conflicts and no missing rights.
  database create:
    - >-
      To create the cluster's first database, the ledger's leader must know each member's version.
      It refuses while a member is down that it has not heard from since its own start.
  database move:
    - >-
      Ctrl-C cancels a move, and so does a move to the shard that still has the database.
  database delete:
    - >-
      A later write, or a blocking pop that still waits, creates the database again.
  pod-stop:
    - >-
      The hook needs `get` on the StatefulSet. A pod beyond its `replicas` waits until the cluster
      has moved its data and removed it. Any other pod waits for its turn and hands over.
    - >-
      If `replicas` is 0 or the StatefulSet is deleted, the pod stays a member and does not wait. It
      also stays a member if the API server is silent for 20 seconds, and does not wait if that
      server refuses it.
  pod-zone:
    - >-
      The command reads the label `topology.kubernetes.io/zone`, and needs `get` on nodes. The
      downward API has that label by default only since Kubernetes 1.35.
  config set:
    - >-
      A dry run cannot check the values of modules' settings and of some `tls-*` directives.
    - >-
      The cluster accepts a `maxclients` that locks everybody out. `--bus` with the secret is the
      way back.
    - >-
      A node that is loading its data applies settings afterwards.

commands:
  SERVERLOG:
    - >-
      The reply has the latest `count` of the last 1000 log lines whose number exceeds `after`. Each
      has a number, Unix milliseconds, a level and a text.
  MODULE LOAD:
    - >-
      A module replaces a built-in family by registering its name (`ReJSON`, `search` or `bf`), or
      one of its types, commands, ACL categories or settings. The family returns when the module is
      unloaded.
    - >-
      Such a load scans all keys. It is refused while a slot arrives, or if `rename-command` names
      one of the commands. Built-in commands that a transaction has queued fail. ACL rules and the
      `bf-` and `cf-` settings carry over.
  CLUSTER MEET:
    - >-
      Two clusters cannot merge if the younger one has whole databases.
  CLUSTER RESET:
    - >-
      A cluster's last member may reset while its whole databases are empty.

directives:
  shutdown-on-sigterm:
    - >-
      With `failover`, a node ends an undecided hand-over two node timeouts after
      `shutdown-timeout`, or after its last replica has left.
  http-port:
    - >-
      Set this port if the default would exceed 65535. Add it to the sysctl
      `net.ipv4.ip_local_reserved_ports`, or Linux may give it to an outgoing connection. A starting
      node then serves no HTTP until the port is free.
  cluster-announce-ip:
    - >-
      Without it, a lone node shows an empty host in `CLUSTER SLOTS`, so clients keep the host that
      they connected to.
  cluster-replica-no-failover:
    - >-
      Standbys get votes if there are more voters than primaries, or if the zones differ from the
      [advised layout](../operating/sites.md#far-sites). With two of five votes at the far site, a
      broken link and one dead primary together stop the cluster.
    - >-
      Synced writes wait for standbys too, and for about a node timeout when one falls silent. A
      promoted standby without a replica needs `min-in-sync 1`.

findings:
  standby-is-primary:
    - >-
      A `--to-zone` that is interrupted in its last step can leave both sites without standbys,
      which `check` does not report.
  majority-away:
    - >-
      Without a majority, `check` shows no findings about shards or slots, but names the shards
      without a reachable copy. The tool's changes then exit with 3.
    - >-
      A restarted node shows its stored map meanwhile, with `fail?` for members that it does not
      hear. `PUBLISH` reaches the others. `CLUSTER FAILOVER` fails at once, and other changes fail
      after 5 seconds or a longer node timeout.
  duplicate-node:
    - >-
      The second process serves nothing until it restarts, even if the original stops. A clone that
      starts after the original has been silent for half a node timeout counts as a restart instead.
    - >-
      A member refuses a clone only while it hears the original. Above 16 members, a new leader may
      not hear the original yet, so a clone that starts during that change might replace it.
  settings-differ:
    - >-
      `check` compares `appendonly`, `appendfsync`, `maxmemory-policy`, `write-safety`,
      `notify-keyspace-events`, `cluster-databases`, `cluster-node-timeout`,
      `cluster-require-full-coverage`, and whether `save` is set. It reports a replica's `maxmemory`
      below 90% of its primary's.
  move-stalled:
    - >-
      `CLUSTER CANCELSLOTMIGRATIONS` on the source cancels the move. The finding is an error if the
      move already blocks writes.
  clock-skew:
    - >-
      Leases do not depend on this clock. With a configured `cluster-secret`, the bus refuses new
      connections beyond two minutes of skew.
  keys-stranded:
    - >-
      The finding appears after one node timeout. From then on, the tool needs `--accept-data-loss`
      to move those slots to the node, or to drain or remove it, because that deletes the keys.
      `CLUSTER` commands and automatic moves do not ask.
