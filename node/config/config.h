// The settings of one node as plain typed fields, named as in redis.conf with '-' written '_'.
//
// A default-constructed Config holds the defaults (Valkey 8's, Redis 7.0's where Valkey has no such
// directive). Only ConfigStore changes one that is in use; everyone else reads it by const
// reference, on the engine thread, which costs a load. Other threads get a copy. The table in
// directives.cc ties each field to its name, type, bounds and effect.
#ifndef SLOTMESH_NODE_CONFIG_CONFIG_H_
#define SLOTMESH_NODE_CONFIG_CONFIG_H_

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/config/user_limits.h"

namespace slotmesh::node {

enum class LogLevel : uint8_t { kDebug = 0, kVerbose = 1, kNotice = 2, kWarning = 3, kNothing = 4 };
enum class LogFormat : uint8_t { kLegacy = 0, kLogfmt = 1, kJson = 2 };
enum class LogTimestamp : uint8_t { kLegacy = 0, kIso8601 = 1, kMilliseconds = 2 };
enum class Fsync : uint8_t { kNo = 0, kAlways = 1, kEverySecond = 2 };
enum class MaxmemoryPolicy : uint8_t {
  kVolatileLru = 0,
  kVolatileLfu = 1,
  kVolatileRandom = 2,
  kVolatileTtl = 3,
  kAllkeysLru = 4,
  kAllkeysLfu = 5,
  kAllkeysRandom = 6,
  kNoEviction = 7,
  kVolatileLrm = 8,  // Least recently modified.
  kAllkeysLrm = 9,
};
enum class Supervised : uint8_t { kNo = 0, kAuto = 1, kSystemd = 2, kUpstart = 3 };
enum class ProtectedAction : uint8_t { kNo = 0, kYes = 1, kLocal = 2 };
enum class DisklessLoad : uint8_t { kDisabled = 0, kOnEmptyDb = 1, kSwapDb = 2, kFlushFirst = 3 };
enum class SanitizePayload : uint8_t { kNo = 0, kYes = 1, kClients = 2 };
enum class OomScoreAdj : uint8_t { kNo = 0, kRelative = 1, kAbsolute = 2 };
enum class PubsubDefault : uint8_t { kResetChannels = 0, kAllChannels = 1 };
enum class TlsAuthClients : uint8_t { kNo = 0, kYes = 1, kOptional = 2 };
enum class ActiveDefrag : uint8_t { kNo = 0, kYes = 1, kAuto = 2 };
enum class BloomFormat : uint8_t { kRedis = 0, kValkey = 1 };
enum class EndpointType : uint8_t { kIp = 0, kHostname = 1, kUnknown = 2 };
enum class PropagationError : uint8_t { kIgnore = 0, kPanic = 1, kPanicOnReplicas = 2 };
enum class RdbVersionCheck : uint8_t { kStrict = 0, kRelaxed = 1 };
enum class TlsUser : uint8_t { kOff = 0, kCommonName = 1, kUri = 2 };
enum class ConfigSave : uint8_t { kSync = 0, kBestEffort = 1 };
enum class WriteSafety : uint8_t { kAsync = 0, kSynced = 1 };
enum class AutoRebalance : uint8_t { kNo = 0, kSlots = 1, kMemory = 2, kCpu = 3 };
// Bits: shutdown-on-sigterm and -sigint combine them ("save force").
enum ShutdownFlag : uint32_t {
  kShutdownDefault = 0,
  kShutdownSave = 1,
  kShutdownNoSave = 2,
  kShutdownNow = 4,
  kShutdownForce = 8,
  kShutdownFailover = 16,
  kShutdownSafe = 32,
};

// Bits of notify-keyspace-events, with their letters. Modules use the same bits.
enum NotifyFlag : uint32_t {
  kNotifyKeyspace = 1u << 0,           // K
  kNotifyKeyevent = 1u << 1,           // E
  kNotifyGeneric = 1u << 2,            // g
  kNotifyString = 1u << 3,             // $
  kNotifyList = 1u << 4,               // l
  kNotifySet = 1u << 5,                // s
  kNotifyHash = 1u << 6,               // h
  kNotifyZset = 1u << 7,               // z
  kNotifyExpired = 1u << 8,            // x
  kNotifyEvicted = 1u << 9,            // e
  kNotifyStream = 1u << 10,            // t
  kNotifyKeyMiss = 1u << 11,           // m, not in A
  kNotifyLoaded = 1u << 12,            // For modules only: the key came from a file.
  kNotifyModule = 1u << 13,            // d
  kNotifyNew = 1u << 14,               // n, not in A
  kNotifyOverwritten = 1u << 15,       // o, not in A
  kNotifyTypeChanged = 1u << 16,       // c, not in A
  kNotifySubkeyspace = 1u << 19,       // S
  kNotifySubkeyevent = 1u << 20,       // T
  kNotifySubkeyspaceItem = 1u << 21,   // I
  kNotifySubkeyspaceEvent = 1u << 22,  // V
  kNotifyArray = 1u << 23,             // a
  kNotifyAll = kNotifyGeneric | kNotifyString | kNotifyList | kNotifySet | kNotifyHash |
               kNotifyZset | kNotifyExpired | kNotifyEvicted | kNotifyStream | kNotifyModule |
               kNotifyArray,  // A
};

struct SavePoint {
  int64_t seconds;
  int64_t changes;
  friend bool operator==(const SavePoint&, const SavePoint&) = default;
};

// client-output-buffer-limit of one class; 0 bytes: no limit.
struct OutputLimit {
  uint64_t hard_bytes = 0;
  uint64_t soft_bytes = 0;
  int64_t soft_seconds = 0;
  friend bool operator==(const OutputLimit&, const OutputLimit&) = default;
};
enum OutputClass : uint8_t { kOutputNormal = 0, kOutputReplica = 1, kOutputPubsub = 2 };

struct Config {
  // Network.
  int64_t port = 6379;                            // 0: no listener in clear text.
  std::vector<std::string> bind = {"*", "-::*"};  // '-' before an address: its absence is no error.
  std::string bind_source_addr;
  std::string unixsocket;
  int64_t unixsocketperm = 0;  // Octal permission bits; 0: as umask leaves it.
  std::string unixsocketgroup;
  int64_t tcp_backlog = 511;
  int64_t tcp_keepalive = 300;  // Seconds; 0: off.
  int64_t timeout = 0;          // Seconds an idle client may stay; 0: for ever.
  int64_t maxclients = 10000;
  bool protected_mode = true;
  int64_t socket_mark_id = 0;
  int64_t max_new_connections_per_cycle = 10;
  int64_t max_new_tls_connections_per_cycle = 1;
  std::array<OutputLimit, 3> client_output_buffer_limit = {
      OutputLimit{}, OutputLimit{256ull << 20, 64ull << 20, 60},
      OutputLimit{32ull << 20, 8ull << 20, 60}};
  uint64_t client_query_buffer_limit = 1ull << 30;
  int64_t proto_max_bulk_len = 512ll << 20;
  int64_t client_default_resp = 2;
  int64_t io_threads = 1;
  bool io_threads_do_reads = false;
  int64_t events_per_io_thread = 2;
  int64_t prefetch_batch_max_size = 16, lookahead = 16;
  // A whole batch of simple commands fits. A change of clients costs about 2% of this time.
  int64_t pipeline_slice_us = 200;
  bool mptcp = false, repl_mptcp = false;
  int64_t http_port = 0;  // 0: port + 30000; -1: none.
  std::vector<std::string> http_bind = {"127.0.0.1", "-::1"};
  bool http_auth = false;
  bool tls_http = false;

  // TLS.
  int64_t tls_port = 0;
  int64_t single_port = 0;
  int64_t single_tls_port = 0;
  std::vector<std::string> sentinel_master_names = {"mymaster"};  // Listed by SENTINEL MASTERS.
  // The address that SENTINEL gives for this node's single port. Empty and 0: the real one.
  std::string sentinel_announce_ip;
  int64_t sentinel_announce_port = 0;
  std::string tls_cert_file, tls_key_file, tls_key_file_pass;
  std::string tls_client_cert_file, tls_client_key_file, tls_client_key_file_pass;
  std::string tls_dh_params_file, tls_ca_cert_file, tls_ca_cert_dir;
  std::string tls_protocols, tls_ciphers, tls_ciphersuites;
  bool tls_prefer_server_ciphers = false;
  bool tls_session_caching = true;
  int64_t tls_session_cache_size = 20480;
  int64_t tls_session_cache_timeout = 300;
  TlsAuthClients tls_auth_clients = TlsAuthClients::kYes;
  // What of a client's certificate names the user that it is logged in as.
  TlsUser tls_auth_clients_user = TlsUser::kOff;
  int64_t tls_auto_reload_interval = 0;  // Seconds; 0: only at CONFIG SET.
  bool tls_cluster = false;
  bool tls_replication = false;
  // Others are counted from it.
  int64_t first_port() const { return port != 0 ? port : tls_port; }
  // The bytes of a setting that is a size, or below 0 a percentage of maxmemory.
  uint64_t BytesOf(int64_t size_or_percent) const {
    if (size_or_percent >= 0) return static_cast<uint64_t>(size_or_percent);
    return static_cast<uint64_t>(static_cast<double>(maxmemory) *
                                 static_cast<double>(-size_or_percent) / 100);
  }
  bool has_single_port() const { return single_port != 0 || single_tls_port != 0; }

  // RDMA: named so that files which set it load; there is no such listener.
  std::vector<std::string> rdma_bind;
  int64_t rdma_port = 0, rdma_rx_size = 1 << 20, rdma_completion_vector = -1;

  // Process.
  bool daemonize = false;
  std::string pidfile;
  std::string logfile;
  LogLevel loglevel = LogLevel::kNotice;
  LogFormat log_format = LogFormat::kLegacy;
  LogTimestamp log_timestamp_format = LogTimestamp::kLegacy;
  bool hide_user_data_from_log = true;
  bool syslog_enabled = false;
  std::string syslog_ident = "slotmesh";
  int64_t syslog_facility = 16;  // LOG_LOCAL0 >> 3.
  bool always_show_logo = false;
  bool set_proc_title = true;
  std::string proc_title_template = "{title} {listen-addr} {server-mode}";
  Supervised supervised = Supervised::kNo;
  std::string dir;  // "" until set: the working directory then. CONFIG SET dir changes directory.
  int64_t hz = 10;
  bool dynamic_hz = true;
  int64_t databases = 16;
  int64_t cluster_databases = 1;
  int64_t shutdown_timeout = 10;
  uint32_t shutdown_on_sigterm = kShutdownDefault;
  uint32_t shutdown_on_sigint = kShutdownDefault;
  OomScoreAdj oom_score_adj = OomScoreAdj::kNo;
  std::array<int64_t, 3> oom_score_adj_values = {0, 200, 800};
  bool disable_thp = false;  // Huge pages: copies after a fork made them slow.
  std::string server_cpulist, bio_cpulist, aof_rewrite_cpulist, bgsave_cpulist;
  bool crash_log_enabled = true;
  bool crash_memcheck_enabled = true;
  bool use_exit_on_panic = false;
  bool enable_debug_assert = false;
  int64_t watchdog_period = 0;
  std::string ignore_warnings;
  std::string locale_collate;
  std::string availability_zone;
  bool extended_redis_compatibility = false;
  // The Redis whose commands and replies clients may expect, for HELLO and INFO.
  std::string reported_redis_version = "8.8.0";
  bool jemalloc_bg_thread = true;
  std::string req_res_logfile;
  std::string hash_seed;
  ProtectedAction enable_protected_configs = ProtectedAction::kNo;
  ProtectedAction enable_debug_command = ProtectedAction::kNo;
  ProtectedAction enable_module_command = ProtectedAction::kNo;
  std::vector<std::vector<std::string>> loadmodule;                 // Path and arguments.
  std::vector<std::pair<std::string, std::string>> rename_command;  // From, to ("" removes).

  // Users.
  std::string requirepass;
  std::string aclfile;
  int64_t acllog_max_len = 128;
  PubsubDefault acl_pubsub_default = PubsubDefault::kResetChannels;
  LimitsByUser user_limits;
  std::vector<std::vector<std::string>> user;  // Name and rules.
  std::vector<std::vector<std::string>> role;  // Name and rules.

  // Memory.
  uint64_t maxmemory = 0;
  MaxmemoryPolicy maxmemory_policy = MaxmemoryPolicy::kNoEviction;
  int64_t maxmemory_samples = 5;
  int64_t maxmemory_eviction_tenacity = 10;
  int64_t maxmemory_clients = 0;  // Bytes; below 0: per cent of maxmemory.
  int64_t lfu_log_factor = 10;
  int64_t lfu_decay_time = 1;
  int64_t active_expire_effort = 1;
  bool lazyexpire_nested_arbitrary_keys = true;
  bool lazyfree_lazy_eviction = true, lazyfree_lazy_expire = true, lazyfree_lazy_server_del = true;
  bool lazyfree_lazy_user_del = true, lazyfree_lazy_user_flush = true;
  bool activerehashing = true;
  ActiveDefrag activedefrag = ActiveDefrag::kAuto;
  int64_t active_defrag_cycle_min = 1, active_defrag_cycle_max = 25, active_defrag_cycle_us = 500;
  int64_t active_defrag_threshold_lower = 10, active_defrag_threshold_upper = 100;
  uint64_t active_defrag_ignore_bytes = 100ull << 20;
  int64_t active_defrag_max_scan_fields = 1000;
  uint64_t tracking_table_max_keys = 1000000;
  bool key_memory_histograms = false;

  // Encodings.
  uint64_t hash_max_listpack_entries = 512, hash_max_listpack_value = 64;
  uint64_t set_max_intset_entries = 512, set_max_listpack_entries = 128,
           set_max_listpack_value = 64;
  uint64_t zset_max_listpack_entries = 128, zset_max_listpack_value = 64;
  int64_t list_max_listpack_size = -2, list_compress_depth = 0;
  uint64_t hll_sparse_max_bytes = 3000;
  uint64_t stream_node_max_bytes = 4096;
  int64_t stream_node_max_entries = 100;
  int64_t stream_idmp_duration = 100, stream_idmp_maxsize = 100;
  int64_t array_slice_size = 4096, array_sparse_kmin = 5, array_sparse_kmax = 10;
  bool builtin_json = true, builtin_sketches = true, builtin_search = true;
  bool builtin_timeseries = true;
  int64_t search_timeout = 30'000, search_default_dialect = 1;
  int64_t search_max_search_results = 1'000'000, search_max_aggregate_results = 1'000'000;
  uint64_t search_max_query_memory = 0;
  BloomFormat bf_format = BloomFormat::kRedis;
  double bf_error_rate = 0.01;
  int64_t bf_initial_size = 100, bf_expansion_factor = 2;
  int64_t cf_bucket_size = 2, cf_initial_size = 1024, cf_max_iterations = 20;
  int64_t cf_expansion_factor = 1, cf_max_expansions = 32;
  int64_t ts_retention_policy = 0, ts_chunk_size_bytes = 4096, ts_ignore_max_time_diff = 0;
  double ts_ignore_max_val_diff = 0;
  uint8_t ts_duplicate_policy = 1;  // A timeseries::DuplicatePolicy.
  bool ts_uncompressed = false;
  std::string ts_compaction_policy;
  int64_t ts_num_threads = 3;
  std::string ts_libmr_protocol = "INTERNAL";
  bool ts_topology_events = true;
  bool vset_force_single_threaded_execution = false;

  // Persistence.
  std::vector<SavePoint> save = {{3600, 1}, {300, 100}, {60, 10000}};
  std::string dbfilename = "dump.rdb";
  bool rdbcompression = true, rdbchecksum = true;
  bool rdb_del_sync_files = false, rdb_save_incremental_fsync = true;
  RdbVersionCheck rdb_version_check = RdbVersionCheck::kStrict;
  bool stop_writes_on_bgsave_error = true;
  int64_t rdb_key_save_delay = 0, key_load_delay = 0;
  int64_t loading_process_events_interval_bytes = 2 << 20;
  SanitizePayload sanitize_dump_payload = SanitizePayload::kNo;
  bool appendonly = false;
  std::string appendfilename = "appendonly.aof";
  std::string appenddirname = "appendonlydir";
  Fsync appendfsync = Fsync::kEverySecond;
  bool no_appendfsync_on_rewrite = false;
  int64_t auto_aof_rewrite_percentage = 100;
  int64_t auto_aof_rewrite_min_size = 64ll << 20;
  bool aof_load_truncated = true, aof_use_rdb_preamble = true, aof_timestamp_enabled = false;
  int64_t aof_load_corrupt_tail_max_size = 0;  // Bytes.
  bool aof_rewrite_incremental_fsync = true, aof_disable_auto_gc = false;

  // Continuous backup.
  std::string backup_target;               // Empty: off.
  int64_t backup_base_every = 86400;       // Seconds.
  int64_t backup_keep = 7 * 86400;         // Seconds.
  int64_t backup_upload_interval = 10000;  // Milliseconds.
  uint64_t backup_spool_limit = 4ull << 30;
  uint64_t backup_rate_limit = 0;  // Bytes a second for bases. 0: no limit.
  std::string backup_key_file;
  std::string backup_s3_endpoint, backup_s3_region, backup_s3_credentials_file, backup_s3_ca_file;
  std::string backup_s3_profile, backup_s3_addressing, backup_s3_proxy;
  std::string backup_s3_sse, backup_s3_sse_kms_key_id;

  // Replication.
  std::string replicaof_host;  // Empty: not a replica.
  int64_t replicaof_port = 0;
  std::string primaryauth, primaryuser;
  bool replica_serve_stale_data = true, replica_read_only = true, replica_announced = true;
  bool replica_ignore_maxmemory = true;
  // Its memory has what came: ending it, as Redis does by default, would leave one copy less.
  bool replica_ignore_disk_write_errors = true;
  bool replica_lazy_flush = true;
  int64_t replica_priority = 100;
  std::string replica_announce_ip;
  int64_t replica_announce_port = 0;
  uint64_t repl_backlog_size = 10ull << 20;
  int64_t repl_backlog_ttl = 3600;
  int64_t repl_timeout = 60, repl_ping_replica_period = 10;
  bool repl_disable_tcp_nodelay = false;
  bool repl_diskless_sync = true;
  int64_t repl_diskless_sync_delay = 5, repl_diskless_sync_max_replicas = 0;
  DisklessLoad repl_diskless_load = DisklessLoad::kDisabled;
  bool dual_channel_replication_enabled = false;
  int64_t replica_full_sync_buffer_limit = 0;
  int64_t min_replicas_to_write = 0, min_replicas_max_lag = 10;
  PropagationError propagation_error_behavior = PropagationError::kIgnore;
  bool import_mode = false;
  WriteSafety write_safety = WriteSafety::kAsync;
  int64_t min_in_sync = 2;  // Copies, the primary's among them.

  // Cluster.
  bool cluster_enabled = false;
  bool arbiter = false;  // Votes only: no data, no slots. Implies cluster_enabled.
  std::string cluster_config_file = "nodes.conf";
  int64_t cluster_node_timeout = 3000;                            // Milliseconds.
  int64_t cluster_ping_interval = 1000;                           // Milliseconds.
  int64_t cluster_port = 0;                                       // 0: port + 10000.
  std::vector<std::string> cluster_bind = {"127.0.0.1", "-::1"};  // Where the bus listens.
  std::vector<std::string> cluster_seeds;                         // Valid words of seed_address.h.
  int64_t cluster_primaries = 0;  // The declared size. 0: operators form and change the cluster.
  int64_t cluster_replicas = 0;   // Declared replicas of each primary.
  int64_t cluster_voters = 0;     // Voters of the ledger. 0: the number follows the primaries.
  AutoRebalance cluster_auto_rebalance = AutoRebalance::kNo;
  int64_t cluster_auto_rebalance_interval = 60;   // Seconds.
  int64_t cluster_auto_rebalance_threshold = 20;  // Percent.
  std::string cluster_machine;  // The host of this node's container. Empty: the announced address.
  std::string cluster_secret;
  std::string cluster_name;
  std::string cluster_announce_ip, cluster_announce_hostname, cluster_announce_human_nodename;
  std::string cluster_announce_client_ipv4, cluster_announce_client_ipv6;
  int64_t cluster_announce_port = 0, cluster_announce_bus_port = 0, cluster_announce_tls_port = 0;
  int64_t cluster_announce_client_port = 0, cluster_announce_client_tls_port = 0;
  EndpointType cluster_preferred_endpoint_type = EndpointType::kIp;
  bool cluster_require_full_coverage = true;
  bool cluster_allow_reads_when_down = false, cluster_allow_pubsubshard_when_down = true;
  bool cluster_allow_replica_migration = true, cluster_replica_no_failover = false;
  int64_t cluster_migration_barrier = 1, cluster_replica_validity_factor = 10;
  int64_t cluster_blacklist_ttl = 60;
  uint64_t cluster_link_sendbuf_limit = 0;
  bool cluster_slot_stats_enabled = false;
  int64_t cluster_manual_failover_timeout = 5000;
  int64_t cluster_slot_migration_log_max_len = 1000;
  int64_t cluster_slot_migration_handoff_max_lag_bytes = 1 << 20;
  int64_t cluster_slot_migration_write_pause_timeout = 10000;
  int64_t cluster_slot_migration_max_archived_tasks = 32;
  int64_t cluster_slot_migration_sync_buffer_drain_timeout = 60000;
  int64_t slot_migration_max_failover_repl_bytes = 0;
  int64_t cluster_compatibility_sample_ratio = 0;
  ConfigSave cluster_config_save_behavior = ConfigSave::kSync;
  bool cluster_functions = true;  // The ledger decides which function libraries there are.
  bool cluster_wide_changes = false;

  // Scripts.
  int64_t busy_reply_threshold = 5000;  // Milliseconds.
  int64_t script_time_limit = 0;        // Milliseconds; 0: off.
  int64_t script_max_memory = 0;        // Bytes; 0: off; below 0: per cent of maxmemory.
  uint64_t script_undo_max_bytes = uint64_t{1} << 20;
  std::string blocked_scripts;  // See slots/blocked_scripts.h.
  bool lua_enable_insecure_api = false;

  // Statistics and events.
  uint32_t notify_keyspace_events = 0;               // NotifyFlag.
  int64_t commandlog_execution_slower_than = 10000;  // Microseconds (slowlog); below 0: off.
  int64_t commandlog_slow_execution_max_len = 128;
  int64_t slowlog_entry_max_argc = 32, slowlog_entry_max_string_len = 128;
  int64_t commandlog_request_larger_than = 1 << 20, commandlog_large_request_max_len = 128;
  int64_t commandlog_reply_larger_than = 1 << 20, commandlog_large_reply_max_len = 128;
  int64_t latency_monitor_threshold = 0;  // Milliseconds; 0: off.
  bool latency_tracking = true;
  bool load_sampling = true;
  std::vector<double> latency_tracking_info_percentiles = {50, 99, 99.9};

  // These tune parts of Redis 8.10 and 8.12, and of Valkey 9.2, that slotmesh lacks. They are
  // stored so that the node can warn of a value that differs from the default.
  int64_t hash_min_template_entries = 0, hash_max_template_entries = 0;
  int64_t hash_rdb_load_min_template_entries = 0, hash_rdb_load_max_template_entries = 0;
  int64_t hash_rdb_load_template_disassembly_threshold = 0, backup_sealed_ttl = 0;
  int64_t hotkeys_top_k = 0, hotkeys_sampling_percentage = 1, hotkeys_window_seconds = 1;
  int64_t maxclients_reserved = 0, priority_preemptive_poll_interval_us = 2000;
  bool bitmap_default_roaring = false, forkless_infrastructure_enabled = false;
  bool repl_throttling_enabled = false, stream_stats = false, off_cpu_tracking = true;
  std::string backupdirname, cluster_replica_priority, forkless_policy, maxmemory_scripts;
  std::string priority_subnets, repl_compression;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CONFIG_CONFIG_H_
