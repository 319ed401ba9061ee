# What docs/reference/directives.md says beyond the table in directives.cc.
#
#   meaning  One or two sentences. Exactly the directives that Redis and Valkey lack have one.
#   values   What the directive accepts. Required where the table has a function instead of bounds.
#   default  Replaces a default that depends on the machine.
#
# //bazel/reference:reference_test checks these rules.

# Directives that only slotmesh has.
arbiter:
  meaning: The node votes in the ledger, but holds no data and no slots. It implies `cluster-enabled yes`.
backup-base-every:
  meaning: Seconds between two snapshots of a shard in the continuous backup.
backup-keep:
  meaning: Seconds for which a moment of the continuous backup stays restorable.
backup-key-file:
  meaning: The file with the key that encrypts the continuous backup.
backup-rate-limit:
  meaning: Bytes per second for the upload of a snapshot. 0 means no limit.
backup-s3-addressing:
  meaning: With `virtual`, the host name of a request names the bucket. With `path`, its path does.
backup-s3-ca-file:
  meaning: The certificate of the S3 server's authority, instead of those of the system.
backup-s3-credentials-file:
  meaning: A credentials file of AWS, whose keys replace all other sources of credentials.
backup-s3-endpoint:
  values: a URL without a login
  meaning: The S3 server, if it is not that of AWS.
backup-s3-profile:
  meaning: The profile in the node's files of AWS.
backup-s3-proxy:
  values: a URL without a login, or `none`
  meaning: The proxy for S3, instead of that of the node's environment.
backup-s3-region:
  meaning: The region of the bucket.
backup-s3-sse:
  meaning: The server-side encryption of uploads, which is `AES256`, `aws:kms` or `aws:kms:dsse`.
backup-s3-sse-kms-key-id:
  meaning: The KMS key for server-side encryption.
backup-spool-limit:
  meaning: The disk space for writes that the repository lacks. Beyond it, the backup gets a gap.
backup-target:
  values: an absolute path, or `s3://BUCKET/PREFIX`
  meaning: Turns on the continuous backup to this repository.
backup-upload-interval:
  meaning: Milliseconds between two uploads of a shard's writes.
bf-error-rate:
  values: a number between 0 and 1; at most 0.25 takes effect
  meaning: The rate of false positives of a Bloom filter that is created without one.
bf-expansion-factor:
  meaning: The default growth of a full Bloom filter. With 0, the filter does not grow.
bf-format:
  meaning: The stored format of new Bloom filters, which is RedisBloom's or valkey-bloom's.
bf-initial-size:
  meaning: The default capacity of a Bloom filter.
builtin-json:
  meaning: With `no`, the node has no JSON type and no `JSON.` commands, unless a module brings them.
builtin-search:
  meaning: With `no`, the node has no `FT.` commands, unless a module brings them.
builtin-sketches:
  meaning: >-
    With `no`, the node lacks the types and commands of `BF.`, `CF.`, `CMS.`, `TOPK.` and
    `TDIGEST.`, unless a module brings them.
builtin-timeseries:
  meaning: With `no`, the node has no time series and no `TS.` commands, unless a module brings them.
cf-bucket-size:
  meaning: The default number of items in a bucket of a cuckoo filter.
cf-expansion-factor:
  meaning: The default growth of a full cuckoo filter. With 0, the filter does not grow.
cf-initial-size:
  meaning: The default capacity of a cuckoo filter.
cf-max-expansions:
  meaning: The most layers to which a cuckoo filter grows.
cf-max-iterations:
  meaning: The default number of items that an insert moves before a cuckoo filter counts as full.
cluster-auto-rebalance:
  meaning: >-
    With `memory` or `cpu`, the cluster [evens out that load](../operating/load.md#automatic-rebalancing)
    by itself. `yes` keeps the shards of a declared cluster within 2% of an even share of the slots,
    and undoes a manual `reshard`. With `no`, a new shard waits for `slotmesh rebalance`.
cluster-auto-rebalance-interval:
  meaning: Seconds between two looks at the load, with `cluster-auto-rebalance memory` or `cpu`.
cluster-auto-rebalance-threshold:
  meaning: >-
    Percent by which a shard's load must differ from the mean before `cluster-auto-rebalance memory`
    or `cpu` moves slots.
load-sampling:
  meaning: >-
    The node samples requests to learn the [CPU time of slots and the hot keys](../operating/load.md).
cluster-bind:
  values: up to 16 addresses
  meaning: >-
    The addresses on which the bus listens. Any address but loopback requires `cluster-secret` or
    `tls-cluster yes`.
cluster-wide-changes:
  meaning: >-
    With `yes`, `ACL SETUSER`, `DELUSER`, `SETROLE`, `DELROLE` and `CONFIG SET` change the users,
    roles and settings of the whole cluster.
cluster-functions:
  meaning: >-
    With `yes`, all nodes share their function libraries and scripts. With `no`, each node has its
    own, as in Redis. Use the same value on all nodes.
cluster-machine:
  meaning: >-
    The machine that runs the node's container, so that copies and votes are spread over machines.
    By default, the announced address names the machine.
cluster-name:
  values: at most 64 bytes of printable UTF-8
  meaning: >-
    The name in the console's header and title. Without one, the console shows
    the node's address.
cluster-primaries:
  meaning: >-
    Declares the number of shards at which the cluster forms by itself. It then also repairs and
    scales itself. `0` leaves all of that to the operator.
cluster-replicas:
  meaning: The replicas of each primary in a cluster with `cluster-primaries`.
cluster-secret:
  meaning: >-
    The secret that members and the tool must prove on the bus. Without it, the members agree on a
    random secret if clients need a password.
cluster-seeds:
  values: up to 256 of `host:port` or `host:port@busport`
  meaning: >-
    Client addresses at which the node looks for members, to form a declared cluster or to find
    members at new addresses. The lines of a file add up, and `CONFIG SET` replaces them.
cluster-voters:
  meaning: >-
    The number of the ledger's voters. An even number counts as the odd one below it, and `0` follows
    the number of primaries. Set it on all members.
tls-http:
  meaning: >-
    With `yes`, the HTTP port speaks TLS with `tls-cert-file`. Only the probes also answer without.
http-auth:
  meaning: >-
    With `yes`, the console and `/metrics` require basic authentication as a user who has a
    password and may run `INFO`.
http-bind:
  values: up to 16 addresses
  meaning: The addresses of the HTTP port, written as for `bind`.
http-port:
  meaning: >-
    The port of the console, the metrics and the probes. `0` means the client port + 30000, and
    `-1` turns HTTP off.
min-in-sync:
  meaning: >-
    The primary refuses synced writes with `NOREPLICAS` while its in-sync set has fewer copies. The
    primary counts as one.
reported-redis-version:
  values: a version such as `7.2.4`
  meaning: >-
    The Redis version that `HELLO`, `INFO` and modules see. Clients enable features by it. Scripts
    always see 7.2.4.
script-max-memory:
  meaning: >-
    By how much one run of a script or function may make Lua's memory and the data grow. A
    percentage refers to `maxmemory`. 0 means no limit.
script-time-limit:
  meaning: Milliseconds for which one script or function may run. 0 means no limit.
script-undo-max-bytes:
  meaning: The most memory that one run may use to save what a rollback restores.
pipeline-slice-us:
  meaning: >-
    Microseconds for which the requests of one connection run before other clients get their turn.
    With `0`, all requests that were read together run without a break, as in Valkey.
ts-chunk-size-bytes:
  values: a multiple of 8 from 48 to 1048576
  meaning: The default size of a time series' chunks. A late sample encodes one chunk again.
ts-compaction-policy:
  values: "`aggregator:bucket:retention[:alignment]`, with `;` between rules"
  meaning: >-
    The compaction rules of each series that a write creates, such as `avg:1M:30d`. The units are
    `m` for milliseconds, `s`, `M` for minutes, `h` and `d`.
ts-duplicate-policy:
  meaning: The default for what a second sample with the same timestamp does.
ts-encoding:
  meaning: The encoding of the series that `ts-compaction-policy` creates.
ts-ignore-max-time-diff:
  meaning: >-
    The default for the milliseconds of `IGNORE`. With the policy `last`, a sample is ignored if it
    is this near to the latest one, and within `ts-ignore-max-val-diff` of its value.
ts-ignore-max-val-diff:
  values: a number from 0 up
  meaning: The default for the difference of values in `IGNORE`.
ts-retention-policy:
  meaning: The default retention of a time series in milliseconds. With 0, samples never expire.
user-limits:
  values: pairs of a user and its limits
  meaning: >-
    What each user may take of this node, such as `reports cpu=20%,requests=50000,connections=200`.
    The lines of a file add up. `slotmesh users limit` changes the limits of one user.
blocked-scripts:
  meaning: >-
    The ids of the scripts and functions that the node refuses to run. A primary adds the one that
    makes it hand its shard over, and keeps the latest 32. `slotmesh functions allow` removes one.
search-default-dialect:
  meaning: The dialect of a query without `DIALECT`.
search-max-aggregate-results:
  meaning: The most rows that `FT.AGGREGATE` may return.
search-max-query-memory:
  meaning: >-
    The working memory that all queries of a node share, on top of `maxmemory`. Beyond it, the
    largest query fails. 0 means a quarter of `maxmemory`, but at least 128 MiB and at most 2 GiB.
    Without `maxmemory`, it means 2 GiB.
search-max-search-results:
  meaning: The highest sum of the offset and the count in the `LIMIT` of `FT.SEARCH`.
search-timeout:
  meaning: >-
    Milliseconds after which a query without `TIMEOUT` fails. They include its waits for indexing,
    slot moves and failovers. 0 means the maximum, which is 10 minutes.
sentinel-announce-ip:
  meaning: >-
    The address that `SENTINEL` gives for this node's single port, such as that of a load balancer.
    By default, it gives the node's own.
sentinel-announce-port:
  meaning: The port that goes with `sentinel-announce-ip`. `0` means the single port itself.
sentinel-master-names:
  values: names
  meaning: The service names that `SENTINEL MASTERS` lists. redis-py needs its service name here.
single-port:
  meaning: >-
    The port on which the cluster acts as one ordinary server, for clients without cluster support.
    `0` turns it off.
single-tls-port:
  meaning: The single port with TLS. `0` turns it off.
write-safety:
  meaning: >-
    With `synced`, a primary replies only after every in-sync replica has the data, so acknowledged
    writes survive a failover. It has no effect outside cluster mode.

# Directives of Redis or Valkey.
appenddirname: {values: a name without a path}
appendfilename: {values: a name without a path}
bind: {values: up to 16 addresses; `-` marks one that the machine may lack}
client-output-buffer-limit:
  values: "`normal`, `replica` or `pubsub`, then hard limit, soft limit and seconds"
cluster-announce-client-ipv4: {values: an IPv4 address}
cluster-announce-client-ipv6: {values: an IPv6 address}
cluster-announce-hostname: {values: a host name}
cluster-announce-human-nodename: {values: "letters, digits, `-`, `.` and `_`"}
cluster-slot-stats-enabled: {values: "`yes`, `no`; `cpu`, `net` and `mem` mean `yes`"}
dbfilename: {values: a name without a path}
dir: {values: an existing directory, default: the working directory}
hz: {values: 1 to 500; other numbers are clamped}
io-threads-always-active: {values: "`yes`, `no`; `yes` means `events-per-io-thread 0`"}
latency-tracking-info-percentiles: {values: numbers from 0 to 100}
loadmodule: {values: a file and its arguments; one line for each module}
locale-collate: {values: an installed locale}
notify-keyspace-events: {values: letters of `Ag$lshzxeKEtmdnocaSTIV`}
oom-score-adj-values: {values: three numbers from -2000 to 2000}
proc-title-template: {values: "text with variables such as `{title}`"}
rename-command: {values: a command and its new name; one line for each}
replicaof: {values: host and port}
save: {values: pairs of seconds and changes; `""` turns saves off}
shutdown-on-sigint: &shutdown
  values: any of `default`, `save`, `nosave`, `now`, `force`, `safe`, `failover`
shutdown-on-sigterm: *shutdown
rdbcompression: {values: "`yes`, `no`; `lzf`, `lz4` and `zstd` mean `yes`"}
role: {values: a name and its ACL rules; one line for each role}
user: {values: a name and its ACL rules; one line for each user}
