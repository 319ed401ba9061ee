# Rendered from admin/kubernetes/chart by admin/kubernetes/render.
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: slotmesh
      app.kubernetes.io/instance: "slotmesh"
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: 15s
      relabelings:
        # A pod keeps its name, but not its address.
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
spec:
  groups:
  - interval: 15s
    name: slotmesh
    rules:
    - expr: |-
        group by (job, instance) (slotmesh_build_info) or (
          group by (job, instance) (last_over_time(job_instance:slotmesh_build_info:seen[1d]))
          and on (job, instance) up == 0
        )
      record: job_instance:slotmesh_build_info:seen
    - alert: SlotmeshNodeDown
      annotations:
        description: Start the node, or run slotmesh check on another member.
        summary: '{{ $labels.instance }} cannot be scraped'
      expr: (up == 0 and on (job, instance) job_instance:slotmesh_build_info:seen) or
        up{job=~".*slotmesh.*"} == 0
      for: 30s
      labels:
        severity: critical
    - alert: SlotmeshAllNodesDown
      annotations:
        description: Start the nodes, then run slotmesh check.
        summary: No slotmesh node of job {{ $labels.job }} answers
      expr: group by (job) (last_over_time(job_instance:slotmesh_build_info:seen[1d]))
        unless on (job) slotmesh_build_info
      for: 1m
      labels:
        severity: critical
    - alert: SlotmeshClusterNotOk
      annotations:
        description: Run slotmesh check. It names the missing slots or nodes.
        summary: '{{ $labels.instance }} sees the cluster as unable to serve every slot'
      expr: slotmesh_cluster_ok == 0
      for: 15s
      labels:
        severity: critical
    - alert: SlotmeshSlotsUnassigned
      annotations:
        description: Run slotmesh check. It names the slots.
        summary: '{{ $labels.instance }} sees only {{ $value }} of 16384 slots assigned'
      expr: slotmesh_cluster_slots_assigned < 16384
      for: 1m
      labels:
        severity: critical
    - alert: SlotmeshNodeFailed
      annotations:
        description: Run slotmesh check. It names the members.
        summary: 'Failed members of {{ $labels.job }}: {{ $value }}'
      expr: max by (job) (slotmesh_cluster_nodes{health="failed"}) > 0
      for: 30s
      labels:
        severity: critical
    - alert: SlotmeshNoLeader
      annotations:
        description: Run slotmesh check. It names the voters to start.
        summary: The ledger of {{ $labels.job }} has no leader, so writes stop
      expr: sum by (job) (slotmesh_ledger_leader) == 0
      for: 15s
      labels:
        severity: critical
    - alert: SlotmeshElections
      annotations:
        description: Look for overloaded machines or a bad network between the voters.
        summary: The ledger of {{ $labels.job }} held more than 5 elections in 10 minutes
      expr: sum by (job) (increase(slotmesh_ledger_elections_total[10m])) > 5
      labels:
        severity: warning
    - alert: SlotmeshMapsDiffer
      annotations:
        description: Run slotmesh check, and check that node's connection to the bus.
        summary: A node of {{ $labels.job }} follows an outdated slot map
      expr: |-
        min by (job) (slotmesh_cluster_map_sequence) < max by (job) (slotmesh_cluster_map_sequence) and min by (job) (slotmesh_cluster_map_sequence)
          < max by (job) (slotmesh_cluster_map_sequence offset 1m)
      for: 1m
      labels:
        severity: warning
    - alert: SlotmeshStrangersOnTheBus
      annotations:
        description: The node's log names the callers. Compare their cluster-secret.
        summary: '{{ $labels.instance }} refused callers without the cluster''s secret'
      expr: increase(slotmesh_bus_refused_total{reason="unauthenticated"}[10m]) > 0
      labels:
        severity: warning
    - alert: SlotmeshCheckFails
      annotations:
        description: Run slotmesh check. It names the cause and the next command.
        summary: slotmesh check reports the error {{ $labels.state }} in {{ $labels.job
          }}
      expr: max by (job, state) (slotmesh_cluster_findings{severity="error"}) > 0
      for: 5m
      labels:
        severity: critical
    - alert: SlotmeshClockSkew
      annotations:
        description: Run slotmesh check. It names the machine whose time is wrong.
        summary: The clocks of the members of {{ $labels.job }} differ
      expr: max by (job) (slotmesh_cluster_findings{state="clock-skew"}) > 0
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshWritesRefused
      annotations:
        description: For reason disk, read the node's log. Otherwise start the missing
          replicas.
        summary: '{{ $labels.instance }} refuses all writes (reason: {{ $labels.reason
          }})'
      expr: slotmesh_writes_refused == 1
      for: 30s
      labels:
        severity: critical
    - alert: SlotmeshFilesMissing
      annotations:
        description: Do not restart it. Run slotmesh check, which names it and the next
          command.
        summary: Files of a running member of {{ $labels.job }} were deleted
      expr: max by (job) (slotmesh_cluster_findings{state="files-missing"}) > 0
      for: 1m
      labels:
        severity: critical
    - alert: SlotmeshDiskSlow
      annotations:
        description: Run slotmesh check, which names the member and the next step.
        summary: A member of {{ $labels.job }} has a slow disk
      expr: max by (job) (slotmesh_cluster_findings{state="disk-slow"}) > 0
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshDiskNearlyFull
      annotations:
        description: Run slotmesh check, which names the member and the next step.
        summary: A member of {{ $labels.job }} has a nearly full disk
      expr: max by (job) (slotmesh_cluster_findings{state="disk-nearly-full"}) > 0
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshDiskFailing
      annotations:
        description: Run slotmesh check, which names the member and the next step.
        summary: A member of {{ $labels.job }} cannot write its ledger
      expr: max by (job) (slotmesh_cluster_findings{state="disk-failing"}) > 0
      for: 1m
      labels:
        severity: critical
    - alert: SlotmeshSaveFailing
      annotations:
        description: The node's log names the cause. Remove it, then run BGSAVE.
        summary: '{{ $labels.instance }} cannot save its RDB file'
      expr: slotmesh_rdb_last_save_ok == 0
      for: 1m
      labels:
        severity: critical
    - alert: SlotmeshAofWriteFailing
      annotations:
        description: The node's log names the cause. Writes resume when the disk works
          again.
        summary: '{{ $labels.instance }} cannot write its append-only file'
      expr: slotmesh_aof_last_write_ok == 0 and slotmesh_aof_enabled == 1
      for: 30s
      labels:
        severity: critical
    - alert: SlotmeshAofRewriteFailing
      annotations:
        description: The node's log names the cause. Remove it, then run BGREWRITEAOF.
        summary: '{{ $labels.instance }} cannot rewrite its append-only file'
      expr: slotmesh_aof_last_rewrite_ok == 0 and slotmesh_aof_enabled == 1
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshReplicaLinkDown
      annotations:
        description: The replica's log says why it cannot connect or finish a full copy.
        summary: The replica {{ $labels.instance }} does not receive its primary's writes
      expr: slotmesh_replication_link_up == 0
      for: 5m
      labels:
        severity: critical
    - alert: SlotmeshReplicaLagging
      annotations:
        description: A failover would lose those writes. Check the replica's load and
          network.
        summary: The replica {{ $labels.replica }} is over a minute behind {{ $labels.instance
          }}
      expr: slotmesh_replica_offset_bytes < on (job, instance) group_left () (slotmesh_replication_offset_bytes
        offset 1m)
      for: 2m
      labels:
        severity: warning
    - alert: SlotmeshFullSyncsRepeat
      annotations:
        description: The logs of both ends say why the link ends. Raise the limit that
          they name.
        summary: A replication link of {{ $labels.instance }} keeps starting full syncs
      expr: slotmesh_full_syncs_in_a_row >= 3
      for: 2m
      labels:
        severity: warning
    - alert: SlotmeshCopiesOutOfSync
      annotations:
        description: Run slotmesh check. Start or replace the missing replica.
        summary: The shard of {{ $labels.instance }} has only {{ $value }} of its copies
          in sync
      expr: slotmesh_shard_in_sync_copies < slotmesh_shard_members
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshMemoryNearlyFull
      annotations:
        description: Raise maxmemory, delete keys, or add a shard.
        summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of maxmemory
          and has no keys to evict'
      expr: slotmesh_memory_counted_bytes / (slotmesh_memory_max_bytes > 0) > 0.9 and
        slotmesh_evictable_keys == 0
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshDatabaseNearlyFull
      annotations:
        description: Raise its limit with slotmesh database set --maxmemory, or delete
          keys.
        summary: Database {{ $labels.database }}{{ with $labels.user }} of {{ . }}{{
          end }} on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of
          its limit and has no keys to evict
      expr: slotmesh_whole_database_bytes / (slotmesh_whole_database_max_bytes > 0)
        > 0.9 and slotmesh_whole_database_evictable_keys == 0
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshOutOfMemory
      annotations:
        description: Raise maxmemory, delete keys, or add a shard.
        summary: '{{ $labels.instance }} refuses writes because it has reached maxmemory'
      expr: increase(slotmesh_error_replies_total{code="OOM"}[5m]) > 0
      labels:
        severity: critical
    - alert: SlotmeshEvictingKeys
      annotations:
        description: The cache is too small for its load. Raise maxmemory or add a shard.
        summary: '{{ $labels.instance }} evicts keys before clients read them'
      expr: increase(slotmesh_evicted_keys_total[5m]) > sum without (database) (slotmesh_keys)
        and rate(slotmesh_keyspace_misses_total[5m]) > rate(slotmesh_keyspace_hits_total[5m])
      for: 10m
      labels:
        severity: warning
    - alert: SlotmeshBackupBehind
      annotations:
        description: backup_error or backup_warning in INFO persistence names the cause.
        summary: The continuous backup of {{ $labels.instance }} fails or is behind
      expr: slotmesh_backup_restorable_age_seconds > 60 or slotmesh_backup_failing ==
        1
      for: 5m
      labels:
        severity: warning
    - alert: SlotmeshCertificateExpiresSoon
      annotations:
        description: Replace the file, then load it with CONFIG SET.
        summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }}
          expires in {{ $value | humanizeDuration }}
      expr: slotmesh_tls_certificate_expires_in_seconds >= 86400 < 14 * 86400
      labels:
        severity: warning
    - alert: SlotmeshCertificateExpiresNow
      annotations:
        description: Replace the file, then load it with CONFIG SET.
        summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }}
          has expired or expires within a day
      expr: slotmesh_tls_certificate_expires_in_seconds < 86400
      labels:
        severity: critical
    - alert: SlotmeshConnectionsRejected
      annotations:
        description: Look for a client that leaks connections in CLIENT LIST, or raise
          maxclients.
        summary: '{{ $labels.instance }} refuses clients because it has reached maxclients'
      expr: increase(slotmesh_connections_rejected_total[5m]) > 0
      labels:
        severity: warning
    - alert: SlotmeshSlowCommands
      annotations:
        description: SLOWLOG GET names the commands.
        summary: 1% of the commands on {{ $labels.instance }} take more than {{ $value
          | humanizeDuration }}
      expr: |-
        histogram_quantile(0.99, sum by (job, instance, le)
          (rate(slotmesh_command_duration_seconds_bucket[5m]))) > 0.01
      for: 10m
      labels:
        severity: warning
    - alert: SlotmeshMigrationsAborted
      annotations:
        description: CLUSTER GETSLOTMIGRATIONS on that node gives the reasons.
        summary: More than 3 slot moves from {{ $labels.instance }} aborted in 15 minutes
      expr: increase(slotmesh_migrations_total{outcome="aborted"}[15m]) > 3
      labels:
        severity: warning
    - alert: SlotmeshLongFence
      annotations:
        description: Look for a slow target, or for slow disks on the voters.
        summary: Slot moves in {{ $labels.job }} block writes for more than 50 ms
      expr: |-
        histogram_quantile(0.99, sum by (job, le)
          (rate(slotmesh_migration_fence_duration_seconds_bucket[15m]))) > 0.05
      labels:
        severity: warning
