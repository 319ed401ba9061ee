# Notes of the reference on backups and restores.

tool:
  backup now:
    - >-
      The tool reads a shard from its primary if no replica is ready within 5 seconds.
  backup start:
    - >-
      A dry run cannot check the nodes' access to the repository.
    - >-
      A shard takes a base early once its log exceeds both 64 MB and eight times its base. It does
      so at most 24 times within `--base-every`.
    - >-
      Only recorded time counts for `--keep`, so a pause or a clock jump expires nothing. Nothing is
      pruned while the backup is behind.
    - >-
      A node that finds a longer retention in the repository than its own warns. It then prunes
      nothing for at least a day, or until you give `--keep` again.
    - >-
      The recording needs the replication backlog. A full cache without replicas therefore evicts
      about `repl-backlog-size` once.
    - >-
      When it changes a running backup, the tool reads your AWS files only with `--s3-profile`.
  backup stop:
    - >-
      The command waits about a minute for the last uploads, and needs `--accept-data-loss` without
      them. The retention stays set, and so do a standalone node's `backup-s3-*` directives.
  backup verify:
    - >-
      The command also fails if no moment is restorable, or if a log continues for more than a
      minute after the latest one.
    - >-
      It reports no fault for a full backup without a manifest, which counts as interrupted, or for
      the loss of all of `shards/` beside a full backup. A restore then takes older data and prints
      its time. To monitor that, read `latest` from `-o json`.
    - >-
      If an object is damaged, the command names no latest moment, and `--deep` loads nothing.
    - >-
      `--deep` replays each log and compares the result with the next base. For the values of
      modules, it compares only keys and types. With `--module`, that also applies to JSON and
      sketches.
  restore:
    - >-
      `--at` also takes Unix seconds and the output of `date -u`. For a time outside the continuous
      backup, the tool takes the preceding full backup if that is the latest data. Otherwise it
      names the nearest moments.
    - >-
      A slot that was moving by `MIGRATE` has keys from two moments, and the tool names it. The
      writes of a primary's last 10 ms count from the moment of its replacement.
    - >-
      The tool waits for a replica only if its user may run `WAIT`. It can also lose keys at a
      primary that is cut off, if the node timeout exceeds 5 seconds.
    - >-
      A saved `maxmemory` is skipped if a primary holds more, which `--dry-run` cannot foresee. A
      saved `modules require` is skipped unless all primaries and in-sync replicas have the module.
    - >-
      If a module's own data differs between shards, it fits only the same distribution of slots.
      Any other needs `--without-module-data`.
    - >-
      The scratch node must be of the tool's release or a later one. Two RDB files must not have
      keys of the same slot.
    - >-
      Without `--replace`, the destination keeps its own users and settings. It also keeps a
      different search index of the same name, and the exit code is still 0.
  backup list:
    - >-
      The creation of a whole database can leave a gap of a few milliseconds. The moments before and
      after it are restorable.
    - >-
      Only this command lists full backups. The console shows the continuous one.

directives:
  proto-max-bulk-len:
    - >-
      `restore`, `import` and `export` keep each request within the destination's
      `proto-max-bulk-len` and `client-query-buffer-limit`. They assume 512 MB if `CONFIG GET` is
      denied.
    - >-
      They send a list, set, sorted set, hash or array in parts if it exceeds that limit or 64 MB.
      Clients see the new value only when it is complete. If the tool is killed, the temporary key
      expires after about 5 minutes.
    - >-
      Other values above the limit use `SERVERBACKUP JOIN`, and so do such collections with an
      element above 4 MB. That command blocks the node as `RESTORE` does, and all replicas must have
      it.
    - >-
      Redis and Valkey cannot receive those other values, except for streams that have not used
      `IDMP` or `XNACK`. The idle times of their consumers restart.
    - >-
      The tool holds a whole value in memory, unless it reads from a backup.
  backup-s3-profile:
    - >-
      `AWS_CONFIG_FILE` and `AWS_SHARED_CREDENTIALS_FILE` can name other files. Keys in the
      credentials file precede a `credential_process`, which precedes keys in the config file.
    - >-
      A `credential_process` has one minute, and its standard error is discarded. The systemd unit
      runs only programs below `/usr`.
  backup-s3-proxy:
    - >-
      A proxy with a password must come from a variable. Loopback addresses bypass the proxy of a
      variable.

findings:
  backup-behind:
    - >-
      A warning stays for ten minutes after the repair, or until `slotmesh backup base`.
    - >-
      If the repository loses objects, the shard takes a new base when it needs one. Noticing a
      single lost object takes up to three minutes for each 60,000 segments, which are a quiet week.
      Repeating `backup start` checks at once.
    - >-
      If a clone or a former primary records too, the node that has recorded for longer wins at its
      next upload. Until then, a restore may take the other data. The other stops until it restarts,
      becomes a replica or gets `backup base`. A shard that only a clone has does not stop by
      itself.
    - >-
      If a replica is promoted while its primary continues, the replica's data counts. That ends
      when the replica stops and the primary takes a write.
    - >-
      Two primaries of a shard that start recording in the same millisecond cause a gap. If objects
      are lost too, a restore of that time may fail or mix both.
    - >-
      A cluster that starts on older disks is restorable again after about 40 seconds. The abandoned
      moments stay.
    - >-
      Clock skew adds to the age. A clock jump of over a second leaves a gap. If a time occurs
      twice, the later recording counts.
    - >-
      A new primary first lists its whole log, which can take over a minute with months of it in S3.
    - >-
      The finding also names a primary that does not record while others do. Until a new or
      restarted recording has its first base, the finding and `status` show the age of that
      recording, and not of a restorable moment.
