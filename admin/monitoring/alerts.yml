# Prometheus rules for slotmesh clusters and single servers. docs/operating/monitoring.md explains
# how to load them. Scrape each cluster under its own job name.
#
# Every alert needs a row in docs/reference/metrics.md and a test.
# e2e/tests/test_alerts_files.py checks both.
groups:
  - name: slotmesh
    # Prometheus's default of one minute would delay the alerts, and miss short outages.
    interval: 15s
    rules:
      # A dead node exports nothing, so this rule remembers which targets are slotmesh nodes. It
      # renews its own result while a target is down. The range bridges a restart of Prometheus.
      - record: job_instance:slotmesh_build_info:seen
        expr: >-
          group by (job, instance) (slotmesh_build_info)
          or (
            group by (job, instance) (last_over_time(job_instance:slotmesh_build_info:seen[1d]))
            and on (job, instance) up == 0
          )

      # --- Nodes and the cluster ---

      - alert: SlotmeshNodeDown
        # The job name identifies a node that has never answered.
        expr: >-
          (up == 0 and on (job, instance) job_instance:slotmesh_build_info:seen)
          or up{job=~".*slotmesh.*"} == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "Start the node, or run slotmesh check on another member."
      - alert: SlotmeshAllNodesDown
        # This also fires when service discovery has removed the targets, and `up` with them.
        expr: >-
          group by (job) (last_over_time(job_instance:slotmesh_build_info:seen[1d]))
          unless on (job) slotmesh_build_info
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No slotmesh node of job {{ $labels.job }} answers"
          description: "Start the nodes, then run slotmesh check."
      - alert: SlotmeshClusterNotOk
        expr: slotmesh_cluster_ok == 0
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} sees the cluster as unable to serve every slot"
          description: "Run slotmesh check. It names the missing slots or nodes."
      - alert: SlotmeshSlotsUnassigned
        expr: slotmesh_cluster_slots_assigned < 16384
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} sees only {{ $value }} of 16384 slots assigned"
          description: "Run slotmesh check. It names the slots."
      - alert: SlotmeshNodeFailed
        expr: max by (job) (slotmesh_cluster_nodes{health="failed"}) > 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "Failed members of {{ $labels.job }}: {{ $value }}"
          description: "Run slotmesh check. It names the members."
      - alert: SlotmeshNoLeader
        expr: sum by (job) (slotmesh_ledger_leader) == 0
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "The ledger of {{ $labels.job }} has no leader, so writes stop"
          description: "Run slotmesh check. It names the voters to start."
      - alert: SlotmeshElections
        expr: sum by (job) (increase(slotmesh_ledger_elections_total[10m])) > 5
        labels:
          severity: warning
        annotations:
          summary: "The ledger of {{ $labels.job }} held more than 5 elections in 10 minutes"
          description: "Look for overloaded machines or a bad network between the voters."
      - alert: SlotmeshMapsDiffer
        # Nodes are scraped at different moments, so their maps always differ while slots move. The
        # second condition requires that the oldest map was outdated a minute ago.
        expr: >-
          min by (job) (slotmesh_cluster_map_sequence) < max by (job) (slotmesh_cluster_map_sequence)
          and min by (job) (slotmesh_cluster_map_sequence)
            < max by (job) (slotmesh_cluster_map_sequence offset 1m)
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A node of {{ $labels.job }} follows an outdated slot map"
          description: "Run slotmesh check, and check that node's connection to the bus."
      - alert: SlotmeshStrangersOnTheBus
        expr: increase(slotmesh_bus_refused_total{reason="unauthenticated"}[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refused callers without the cluster's secret"
          description: "The node's log names the callers. Compare their cluster-secret."
      - alert: SlotmeshCheckFails
        # This covers errors without an alert of their own, and members that nobody scrapes.
        expr: max by (job, state) (slotmesh_cluster_findings{severity="error"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "slotmesh check reports the error {{ $labels.state }} in {{ $labels.job }}"
          description: "Run slotmesh check. It names the cause and the next command."
      - alert: SlotmeshClockSkew
        expr: max by (job) (slotmesh_cluster_findings{state="clock-skew"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The clocks of the members of {{ $labels.job }} differ"
          description: "Run slotmesh check. It names the machine whose time is wrong."

      # --- Persistence ---

      - alert: SlotmeshWritesRefused
        expr: slotmesh_writes_refused == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses all writes (reason: {{ $labels.reason }})"
          description: "For reason disk, read the node's log. Otherwise start the missing replicas."
      - alert: SlotmeshFilesMissing
        expr: max by (job) (slotmesh_cluster_findings{state="files-missing"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Files of a running member of {{ $labels.job }} were deleted"
          description: "Do not restart it. Run slotmesh check, which names it and the next command."
      - alert: SlotmeshDiskSlow
        expr: max by (job) (slotmesh_cluster_findings{state="disk-slow"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A member of {{ $labels.job }} has a slow disk"
          description: "Run slotmesh check, which names the member and the next step."
      - alert: SlotmeshDiskNearlyFull
        expr: max by (job) (slotmesh_cluster_findings{state="disk-nearly-full"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A member of {{ $labels.job }} has a nearly full disk"
          description: "Run slotmesh check, which names the member and the next step."
      - alert: SlotmeshDiskFailing
        expr: max by (job) (slotmesh_cluster_findings{state="disk-failing"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A member of {{ $labels.job }} cannot write its ledger"
          description: "Run slotmesh check, which names the member and the next step."
      - alert: SlotmeshSaveFailing
        expr: slotmesh_rdb_last_save_ok == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot save its RDB file"
          description: "The node's log names the cause. Remove it, then run BGSAVE."
      - alert: SlotmeshAofWriteFailing
        expr: slotmesh_aof_last_write_ok == 0 and slotmesh_aof_enabled == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot write its append-only file"
          description: "The node's log names the cause. Writes resume when the disk works again."
      - alert: SlotmeshAofRewriteFailing
        expr: slotmesh_aof_last_rewrite_ok == 0 and slotmesh_aof_enabled == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot rewrite its append-only file"
          description: "The node's log names the cause. Remove it, then run BGREWRITEAOF."

      # --- Replication ---

      - alert: SlotmeshReplicaLinkDown
        expr: slotmesh_replication_link_up == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The replica {{ $labels.instance }} does not receive its primary's writes"
          description: "The replica's log says why it cannot connect or finish a full copy."
      - alert: SlotmeshReplicaLagging
        # A comparison with the primary's earlier offset needs no threshold in bytes.
        expr: >-
          slotmesh_replica_offset_bytes
          < on (job, instance) group_left () (slotmesh_replication_offset_bytes offset 1m)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The replica {{ $labels.replica }} is over a minute behind {{ $labels.instance }}"
          description: "A failover would lose those writes. Check the replica's load and network."
      - alert: SlotmeshFullSyncsRepeat
        expr: slotmesh_full_syncs_in_a_row >= 3
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A replication link of {{ $labels.instance }} keeps starting full syncs"
          description: "The logs of both ends say why the link ends. Raise the limit that they name."
      - alert: SlotmeshCopiesOutOfSync
        expr: slotmesh_shard_in_sync_copies < slotmesh_shard_members
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The shard of {{ $labels.instance }} has only {{ $value }} of its copies in sync"
          description: "Run slotmesh check. Start or replace the missing replica."

      # --- Memory ---

      - alert: SlotmeshMemoryNearlyFull
        # A node that can evict keys is meant to be full.
        expr: >-
          slotmesh_memory_counted_bytes / (slotmesh_memory_max_bytes > 0) > 0.9
          and slotmesh_evictable_keys == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} uses {{ $value | humanizePercentage }} of maxmemory and has no
            keys to evict
          description: "Raise maxmemory, delete keys, or add a shard."
      - alert: SlotmeshDatabaseNearlyFull
        expr: >-
          slotmesh_whole_database_bytes / (slotmesh_whole_database_max_bytes > 0) > 0.9
          and slotmesh_whole_database_evictable_keys == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Database {{ $labels.database }}{{ with $labels.user }} of {{ . }}{{ end }} on
            {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit and has no
            keys to evict
          description: "Raise its limit with slotmesh database set --maxmemory, or delete keys."
      - alert: SlotmeshOutOfMemory
        expr: increase(slotmesh_error_replies_total{code="OOM"}[5m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses writes because it has reached maxmemory"
          description: "Raise maxmemory, delete keys, or add a shard."
      - alert: SlotmeshEvictingKeys
        # Every full cache evicts. It is too small if it replaces all its keys within 5 minutes
        # while most reads miss.
        expr: >-
          increase(slotmesh_evicted_keys_total[5m]) > sum without (database) (slotmesh_keys)
          and rate(slotmesh_keyspace_misses_total[5m]) > rate(slotmesh_keyspace_hits_total[5m])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} evicts keys before clients read them"
          description: "The cache is too small for its load. Raise maxmemory or add a shard."

      # --- Backups ---

      - alert: SlotmeshBackupBehind
        expr: slotmesh_backup_restorable_age_seconds > 60 or slotmesh_backup_failing == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The continuous backup of {{ $labels.instance }} fails or is behind"
          description: "backup_error or backup_warning in INFO persistence names the cause."

      # --- Certificates ---

      - alert: SlotmeshCertificateExpiresSoon
        expr: slotmesh_tls_certificate_expires_in_seconds >= 86400 < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: >-
            The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in
            {{ $value | humanizeDuration }}
          description: "Replace the file, then load it with CONFIG SET."
      - alert: SlotmeshCertificateExpiresNow
        expr: slotmesh_tls_certificate_expires_in_seconds < 86400
        labels:
          severity: critical
        annotations:
          summary: >-
            The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired or
            expires within a day
          description: "Replace the file, then load it with CONFIG SET."

      # --- Clients ---

      - alert: SlotmeshConnectionsRejected
        expr: increase(slotmesh_connections_rejected_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses clients because it has reached maxclients"
          description: "Look for a client that leaks connections in CLIENT LIST, or raise maxclients."
      - alert: SlotmeshSlowCommands
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
            (rate(slotmesh_command_duration_seconds_bucket[5m]))) > 0.01
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            1% of the commands on {{ $labels.instance }} take more than
            {{ $value | humanizeDuration }}
          description: "SLOWLOG GET names the commands."

      # --- Slot moves ---

      - alert: SlotmeshMigrationsAborted
        expr: increase(slotmesh_migrations_total{outcome="aborted"}[15m]) > 3
        labels:
          severity: warning
        annotations:
          summary: "More than 3 slot moves from {{ $labels.instance }} aborted in 15 minutes"
          description: "CLUSTER GETSLOTMIGRATIONS on that node gives the reasons."
      - alert: SlotmeshLongFence
        expr: >-
          histogram_quantile(0.99, sum by (job, le)
            (rate(slotmesh_migration_fence_duration_seconds_bucket[15m]))) > 0.05
        labels:
          severity: warning
        annotations:
          summary: "Slot moves in {{ $labels.job }} block writes for more than 50 ms"
          description: "Look for a slow target, or for slow disks on the voters."
