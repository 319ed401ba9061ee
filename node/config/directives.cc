#include "node/config/directives.h"

#include <algorithm>
#include <array>

#include "absl/strings/ascii.h"
#include "node/config/directive_rows.h"
#include "node/config/enum_names.h"
#include "node/config/extension_fields.h"
#include "node/config/seed_address.h"
#include "node/config/special_fields.h"
#include "node/resp/output_buffer.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// INFO and the log show these addresses.
const char* CheckNoLogin(std::string_view url) {
  return url.find('@') == url.npos ? nullptr : "put the credentials into a file or the environment";
}

const char* CheckBackupTarget(std::string_view target) {
  if (std::any_of(target.begin(), target.end(), absl::ascii_iscntrl))
    return "it has a control character";
  if (target.starts_with("s3://")) return CheckNoLogin(target);
  if (target.empty() || target.starts_with('/')) return nullptr;
  return "it must be an absolute path or s3://BUCKET/PREFIX";
}

const char* CheckClusterName(std::string_view name) {
  constexpr size_t kBytesMax = 64;
  if (name.size() > kBytesMax) return "it must have at most 64 bytes";
  const bool printable = PrintableText(name) == name && name.find('\t') == name.npos;
  return printable ? nullptr : "it must be UTF-8 without control characters";
}

// directive_notes.yml explains the rows that Redis and Valkey lack, and the values of Special rows.
constexpr Directive kTable[] = {
    // Network.
    Int("port", "", kNeedsApply | kOfOneNode, kLive, &Config::port, 0, kPortMax),
    Special("bind", "", kMultiArg | kNeedsApply | kOfOneNode, kLive, fields::kList<&Config::bind>),
    Text("bind-source-addr", "", kOfOneNode, kLive, &Config::bind_source_addr),
    Text("unixsocket", "", kImmutable, kLive, &Config::unixsocket),
    Int("unixsocketperm", "", kImmutable, kLive, &Config::unixsocketperm, 0, 0777,
        NumberUnit::kOctal),
    Text("unixsocketgroup", "", kImmutable, kLive, &Config::unixsocketgroup),
    Int("tcp-backlog", "", kImmutable | kSharedAtStart, kLive, &Config::tcp_backlog, 0, kIntMax),
    Int("tcp-keepalive", "", 0, kLive, &Config::tcp_keepalive, 0, kIntMax),
    Int("timeout", "", 0, kLive, &Config::timeout, 0, kIntMax),
    Int("maxclients", "", 0, kLive, &Config::maxclients, 1, kUintMax),
    Bool("protected-mode", "", 0, kLive, &Config::protected_mode),
    Int("socket-mark-id", "", kImmutable, kLive, &Config::socket_mark_id, 0, kUintMax),
    Int("max-new-connections-per-cycle", "", 0, kLive, &Config::max_new_connections_per_cycle, 1,
        1000),
    Int("max-new-tls-connections-per-cycle", "", 0, kLive,
        &Config::max_new_tls_connections_per_cycle, 1, 1000),
    Special("client-output-buffer-limit", "", kMultiArg, kLive, fields::kOutputLimits),
    Size("client-query-buffer-limit", "", 0, kLive, &Config::client_query_buffer_limit, kMib,
         kLongMax),
    Int("proto-max-bulk-len", "", 0, kLive, &Config::proto_max_bulk_len, kMib, kLongMax,
        NumberUnit::kMemory),
    Int("client-default-resp", "", kImmutable | kSharedAtStart, kLive, &Config::client_default_resp,
        2, 3),
    Int("io-threads", "", 0, kLive, &Config::io_threads, 1, 256),
    Bool("io-threads-do-reads", "", kImmutable, kNever, &Config::io_threads_do_reads),
    Int("events-per-io-thread", "", kHidden, kLive, &Config::events_per_io_thread, 0, kIntMax),
    AlwaysActive("io-threads-always-active"),
    // Replies pin the strings of at least this size, with any number of threads.
    Always<0, 0, kIntMax>("min-io-threads-avoid-copy-reply"),
    Always<OutputBuffer::kAttachMin, 0, kIntMax>("min-string-size-avoid-copy-reply"),
    Always<OutputBuffer::kAttachMin, 0, kIntMax>("min-string-size-avoid-copy-reply-threaded"),
    Int("prefetch-batch-max-size", "", 0, kLive, &Config::prefetch_batch_max_size, 0, 128),
    Int("lookahead", "", 0, kNever, &Config::lookahead, 1, kIntMax),
    Int("pipeline-slice-us", "", 0, kLive, &Config::pipeline_slice_us, 0, 1000000),
    Bool("mptcp", "", kImmutable, kLive, &Config::mptcp),
    Int("http-port", "", kImmutable, kLive, &Config::http_port, -1, kPortMax),
    Special("http-bind", "", kMultiArg | kImmutable, kLive, fields::kList<&Config::http_bind>),
    Bool("http-auth", "", 0, kLive, &Config::http_auth),
    Bool("tls-http", "", kImmutable, kLive, &Config::tls_http),

    // TLS.
    Int("tls-port", "", kNeedsApply | kOfOneNode, kLive, &Config::tls_port, 0, kPortMax),
    Int("single-port", "", kNeedsApply | kOfOneNode, kLive, &Config::single_port, 0, kPortMax),
    Int("single-tls-port", "", kNeedsApply | kOfOneNode, kLive, &Config::single_tls_port, 0,
        kPortMax),
    Text("tls-cert-file", "", kReapplied | kOfOneNode, kLive, &Config::tls_cert_file),
    Text("tls-key-file", "", kReapplied | kOfOneNode, kLive, &Config::tls_key_file),
    Text("tls-key-file-pass", "", kSensitive | kOfOneNode, kLive, &Config::tls_key_file_pass),
    Text("tls-client-cert-file", "", kReapplied | kOfOneNode, kLive, &Config::tls_client_cert_file),
    Text("tls-client-key-file", "", kReapplied | kOfOneNode, kLive, &Config::tls_client_key_file),
    Text("tls-client-key-file-pass", "", kSensitive | kOfOneNode, kLive,
         &Config::tls_client_key_file_pass),
    Text("tls-dh-params-file", "", kReapplied | kOfOneNode, kLive, &Config::tls_dh_params_file),
    Text("tls-ca-cert-file", "", kReapplied | kOfOneNode, kLive, &Config::tls_ca_cert_file),
    Text("tls-ca-cert-dir", "", kReapplied | kOfOneNode, kLive, &Config::tls_ca_cert_dir),
    Text("tls-protocols", "", kCheckedByUse, kLive, &Config::tls_protocols),
    Text("tls-ciphers", "", kCheckedByUse, kLive, &Config::tls_ciphers),
    Text("tls-ciphersuites", "", kCheckedByUse, kLive, &Config::tls_ciphersuites),
    Bool("tls-prefer-server-ciphers", "", 0, kLive, &Config::tls_prefer_server_ciphers),
    Bool("tls-session-caching", "", 0, kLive, &Config::tls_session_caching),
    Int("tls-session-cache-size", "", 0, kLive, &Config::tls_session_cache_size, 0, kIntMax),
    Int("tls-session-cache-timeout", "", 0, kLive, &Config::tls_session_cache_timeout, 0, kIntMax),
    Enum<&Config::tls_auth_clients>("tls-auth-clients", "", 0, kLive, kTlsAuths),
    Enum<&Config::tls_auth_clients_user>("tls-auth-clients-user", "", 0, kLive, kTlsUsers),
    Int("tls-auto-reload-interval", "", 0, kLive, &Config::tls_auto_reload_interval, 0, kIntMax),
    Bool("tls-cluster", "", kImmutable, kLive, &Config::tls_cluster),
    Bool("tls-replication", "", kCheckedByUse | kNotBackedUp, kLive, &Config::tls_replication),
    Special("rdma-bind", "", kMultiArg | kImmutable, kNever, fields::kList<&Config::rdma_bind>),
    Int("rdma-port", "", kImmutable, kNever, &Config::rdma_port, 0, kPortMax),
    Int("rdma-rx-size", "", kImmutable, kNever, &Config::rdma_rx_size, 64 * 1024, 16 * kMib),
    Int("rdma-completion-vector", "", kImmutable, kNever, &Config::rdma_completion_vector, -1,
        1024),

    // Process.
    Bool("daemonize", "", kImmutable, kLive, &Config::daemonize),
    Text("pidfile", "", kImmutable, kLive, &Config::pidfile),
    Text("logfile", "", kImmutable, kLive, &Config::logfile),
    Enum<&Config::loglevel>("loglevel", "", 0, kLive, kLogLevels),
    Enum<&Config::log_format>("log-format", "", 0, kLive, kLogFormats),
    Enum<&Config::log_timestamp_format>("log-timestamp-format", "", 0, kLive, kLogTimestamps),
    Bool("hide-user-data-from-log", "", 0, kLive, &Config::hide_user_data_from_log),
    Bool("syslog-enabled", "", kImmutable | kSharedAtStart, kLive, &Config::syslog_enabled),
    Text("syslog-ident", "", kImmutable | kSharedAtStart, kLive, &Config::syslog_ident),
    Enum<&Config::syslog_facility>("syslog-facility", "", kImmutable | kSharedAtStart, kLive,
                                   kFacilities),
    Bool("always-show-logo", "", kImmutable | kSharedAtStart, kLive, &Config::always_show_logo),
    Bool("set-proc-title", "", kImmutable | kSharedAtStart, kLive, &Config::set_proc_title),
    Text("proc-title-template", "", 0, kLive, &Config::proc_title_template, &fields::TitleTemplate),
    Enum<&Config::supervised>("supervised", "", kImmutable, kLive, kSupervisions),
    Special("dir", "", kProtected | kNeedsApply | kNotWhileLoading | kOfOneNode, kLive,
            fields::kDir),
    Special("hz", "", 0, kLive, fields::kHz),
    Bool("dynamic-hz", "", 0, kLive, &Config::dynamic_hz),
    Int("databases", "", kImmutable, kLive, &Config::databases, 1, kIntMax),
    Int("cluster-databases", "", kImmutable, kLive, &Config::cluster_databases, 1, kIntMax),
    Int("shutdown-timeout", "", 0, kLive, &Config::shutdown_timeout, 0, kIntMax),
    Special("shutdown-on-sigterm", "", kMultiArg, kLive,
            fields::kShutdown<&Config::shutdown_on_sigterm>),
    Special("shutdown-on-sigint", "", kMultiArg, kLive,
            fields::kShutdown<&Config::shutdown_on_sigint>),
    Enum<&Config::oom_score_adj>("oom-score-adj", "", 0, kLive, kOomAdjustments),
    Special("oom-score-adj-values", "", kMultiArg, kLive, fields::kOomValues),
    Bool("disable-thp", "", kImmutable | kSharedAtStart, kLive, &Config::disable_thp),
    Text("server-cpulist", "server_cpulist", kImmutable, kLive, &Config::server_cpulist),
    Text("bio-cpulist", "bio_cpulist", kImmutable, kLive, &Config::bio_cpulist),
    Text("aof-rewrite-cpulist", "aof_rewrite_cpulist", kImmutable, kNever,
         &Config::aof_rewrite_cpulist),
    Text("bgsave-cpulist", "bgsave_cpulist", kImmutable, kNever, &Config::bgsave_cpulist),
    Bool("crash-log-enabled", "", 0, kLive, &Config::crash_log_enabled),
    Bool("crash-memcheck-enabled", "", 0, kNever, &Config::crash_memcheck_enabled),
    Bool("use-exit-on-panic", "", kHidden, kNever, &Config::use_exit_on_panic),
    Bool("enable-debug-assert", "", kImmutable | kHidden, kNever, &Config::enable_debug_assert),
    AlwaysEmpty("debug-context"),
    Int("watchdog-period", "", kHidden, kLive, &Config::watchdog_period, 0, kIntMax),
    Text("ignore-warnings", "", 0, kNever, &Config::ignore_warnings),
    Text("locale-collate", "", 0, kLive, &Config::locale_collate, &fields::Locale),
    Text("availability-zone", "", kOfOneNode, kLive, &Config::availability_zone),
    Text("reported-redis-version", "", 0, kLive, &Config::reported_redis_version, &fields::Version),
    Bool("extended-redis-compatibility", "", 0, kLive, &Config::extended_redis_compatibility),
    Bool("jemalloc-bg-thread", "", 0, kLive, &Config::jemalloc_bg_thread),
    Text("hash-seed", "", kImmutable | kSharedAtStart, kLive, &Config::hash_seed),
    Text("req-res-logfile", "", kImmutable | kHidden, kNever, &Config::req_res_logfile),
    Enum<&Config::enable_protected_configs>("enable-protected-configs", "", kImmutable, kLive,
                                            kProtectedActions),
    Enum<&Config::enable_debug_command>("enable-debug-command", "", kImmutable, kLive,
                                        kProtectedActions),
    Enum<&Config::enable_module_command>("enable-module-command", "", kImmutable, kLive,
                                         kProtectedActions),
    Special("loadmodule", "", kMultiArg | kRepeated, kLive, fields::kModules),
    Special("rename-command", "", kMultiArg | kRepeated, kLive, fields::kRenames),

    // Users.
    Text("requirepass", "", kSensitive, kLive, &Config::requirepass),
    Text("aclfile", "", kImmutable, kLive, &Config::aclfile),
    Int("acllog-max-len", "", 0, kLive, &Config::acllog_max_len, 0, kLongMax),
    Enum<&Config::acl_pubsub_default>("acl-pubsub-default", "", 0, kLive, kPubsubDefaults),
    Special("user", "", kMultiArg | kRepeated | kSensitive, kLive, fields::kUsers),
    Special("role", "", kMultiArg | kRepeated, kLive, fields::kRoles),
    Special("user-limits", "", kMultiArg, kLive, fields::kUserLimits),

    // Memory.
    Size("maxmemory", "", 0, kLive, &Config::maxmemory, 0, kULongMax),
    Enum<&Config::maxmemory_policy>("maxmemory-policy", "", 0, kLive, kPolicies),
    Int("maxmemory-samples", "", 0, kLive, &Config::maxmemory_samples, 1, 64),
    Int("maxmemory-eviction-tenacity", "", 0, kLive, &Config::maxmemory_eviction_tenacity, 0, 100),
    Int("maxmemory-clients", "", 0, kLive, &Config::maxmemory_clients, -100, kLongMax,
        NumberUnit::kMemoryOrPercent),
    Int("lfu-log-factor", "", 0, kLive, &Config::lfu_log_factor, 0, kIntMax),
    Int("lfu-decay-time", "", 0, kLive, &Config::lfu_decay_time, 0, kIntMax),
    Int("active-expire-effort", "", 0, kLive, &Config::active_expire_effort, 1, 10),
    Bool("lazyexpire-nested-arbitrary-keys", "", kHidden, kNever,
         &Config::lazyexpire_nested_arbitrary_keys),
    Bool("lazyfree-lazy-eviction", "", 0, kLive, &Config::lazyfree_lazy_eviction),
    Bool("lazyfree-lazy-expire", "", 0, kLive, &Config::lazyfree_lazy_expire),
    Bool("lazyfree-lazy-server-del", "", 0, kLive, &Config::lazyfree_lazy_server_del),
    Bool("lazyfree-lazy-user-del", "", 0, kLive, &Config::lazyfree_lazy_user_del),
    Bool("lazyfree-lazy-user-flush", "", 0, kLive, &Config::lazyfree_lazy_user_flush),
    Bool("activerehashing", "", 0, kNever, &Config::activerehashing),
    Enum<&Config::activedefrag>("activedefrag", "", kBoolForModules, kLive, kActiveDefrags),
    Int("active-defrag-cycle-min", "", 0, kLive, &Config::active_defrag_cycle_min, 1, 99),
    Int("active-defrag-cycle-max", "", 0, kLive, &Config::active_defrag_cycle_max, 1, 99),
    Int("active-defrag-cycle-us", "", 0, kLive, &Config::active_defrag_cycle_us, 0, 100000),
    Int("active-defrag-threshold-lower", "", 0, kLive, &Config::active_defrag_threshold_lower, 0,
        1000),
    Int("active-defrag-threshold-upper", "", 0, kLive, &Config::active_defrag_threshold_upper, 0,
        1000),
    Size("active-defrag-ignore-bytes", "", 0, kLive, &Config::active_defrag_ignore_bytes, 1,
         kLongMax),
    Int("active-defrag-max-scan-fields", "", 0, kLive, &Config::active_defrag_max_scan_fields, 1,
        kLongMax),
    Size("tracking-table-max-keys", "", 0, kLive, &Config::tracking_table_max_keys, 0, kLongMax,
         NumberUnit::kPlain),
    Bool("key-memory-histograms", "", 0, kLater, &Config::key_memory_histograms),

    // Encodings.
    Size("hash-max-listpack-entries", "hash-max-ziplist-entries", 0, kLive,
         &Config::hash_max_listpack_entries, 0, kLongMax, NumberUnit::kPlain),
    Size("hash-max-listpack-value", "hash-max-ziplist-value", 0, kLive,
         &Config::hash_max_listpack_value, 0, kLongMax),
    Size("set-max-intset-entries", "", 0, kLive, &Config::set_max_intset_entries, 0, kLongMax,
         NumberUnit::kPlain),
    Size("set-max-listpack-entries", "", 0, kLive, &Config::set_max_listpack_entries, 0, kLongMax,
         NumberUnit::kPlain),
    Size("set-max-listpack-value", "", 0, kLive, &Config::set_max_listpack_value, 0, kLongMax,
         NumberUnit::kPlain),
    Size("zset-max-listpack-entries", "zset-max-ziplist-entries", 0, kLive,
         &Config::zset_max_listpack_entries, 0, kLongMax, NumberUnit::kPlain),
    Size("zset-max-listpack-value", "zset-max-ziplist-value", 0, kLive,
         &Config::zset_max_listpack_value, 0, kLongMax),
    Int("list-max-listpack-size", "list-max-ziplist-size", 0, kLive,
        &Config::list_max_listpack_size, kIntMin, kIntMax),
    Int("list-compress-depth", "", 0, kLive, &Config::list_compress_depth, 0, kIntMax),
    Size("hll-sparse-max-bytes", "", 0, kLive, &Config::hll_sparse_max_bytes, 0, kLongMax),
    Bool("builtin-json", "", kImmutable | kSharedAtStart, kLive, &Config::builtin_json),
    Bool("builtin-sketches", "", kImmutable | kSharedAtStart, kLive, &Config::builtin_sketches),
    Bool("builtin-search", "", kImmutable | kSharedAtStart, kLive, &Config::builtin_search),
    Bool("builtin-timeseries", "", kImmutable | kSharedAtStart, kLive, &Config::builtin_timeseries),
    Int("search-timeout", "", 0, kLive, &Config::search_timeout, 0, kLongMax),
    Int("search-default-dialect", "", 0, kLive, &Config::search_default_dialect, 1, 2),
    Int("search-max-search-results", "", 0, kLive, &Config::search_max_search_results, 0,
        int64_t{1} << 31),
    Int("search-max-aggregate-results", "", 0, kLive, &Config::search_max_aggregate_results, 0,
        int64_t{1} << 31),
    Size("search-max-query-memory", "", 0, kLive, &Config::search_max_query_memory, 0, kLongMax),
    Enum<&Config::bf_format>("bf-format", "", 0, kLive, kBloomFormats),
    Special("bf-error-rate", "", 0, kLive, fields::kErrorRate),
    Int("bf-initial-size", "", 0, kLive, &Config::bf_initial_size, 1, 1 << 30),
    Int("bf-expansion-factor", "", 0, kLive, &Config::bf_expansion_factor, 0, 32768),
    Int("cf-bucket-size", "", 0, kLive, &Config::cf_bucket_size, 1, 255),
    Int("cf-initial-size", "", 0, kLive, &Config::cf_initial_size, 2, 1 << 30),
    Int("cf-max-iterations", "", 0, kLive, &Config::cf_max_iterations, 1, 65535),
    Int("cf-expansion-factor", "", 0, kLive, &Config::cf_expansion_factor, 0, 32768),
    Int("cf-max-expansions", "", 0, kLive, &Config::cf_max_expansions, 1, 65536),
    Int("ts-retention-policy", "", 0, kLive, &Config::ts_retention_policy, 0, kLongMax),
    Special("ts-chunk-size-bytes", "", 0, kLive, fields::kChunkSize),
    Enum<&Config::ts_duplicate_policy>("ts-duplicate-policy", "", 0, kLive, kDuplicatePolicies),
    Int("ts-ignore-max-time-diff", "", 0, kLive, &Config::ts_ignore_max_time_diff, 0, kLongMax),
    Special("ts-ignore-max-val-diff", "", 0, kLive, fields::kIgnoredDifference),
    Text("ts-compaction-policy", "", 0, kLive, &Config::ts_compaction_policy,
         &fields::CompactionPolicy),
    Enum<&Config::ts_uncompressed>("ts-encoding", "", 0, kLive, kChunkEncodings),
    Int("ts-num-threads", "", 0, kNever, &Config::ts_num_threads, 1, 16),
    Text("ts-libmr-protocol", "", kImmutable, kNever, &Config::ts_libmr_protocol),
    Bool("ts-topology-events", "", 0, kNever, &Config::ts_topology_events),
    Size("stream-node-max-bytes", "", 0, kLive, &Config::stream_node_max_bytes, 0, kLongMax),
    Int("stream-node-max-entries", "", 0, kLive, &Config::stream_node_max_entries, 0, kLongMax),
    Int("stream-idmp-duration", "", 0, kLive, &Config::stream_idmp_duration, 1, 86400),
    Int("stream-idmp-maxsize", "", 0, kLive, &Config::stream_idmp_maxsize, 1, 10000),
    Int("array-slice-size", "", 0, kNever, &Config::array_slice_size, 256, 65536),
    Int("array-sparse-kmin", "", 0, kNever, &Config::array_sparse_kmin, 0, 256),
    Int("array-sparse-kmax", "", 0, kNever, &Config::array_sparse_kmax, 0, 256),
    Bool("vset-force-single-threaded-execution", "", 0, kNever,
         &Config::vset_force_single_threaded_execution),

    // Persistence.
    Special("save", "", kMultiArg, kLive, fields::kSave),
    Text("dbfilename", "", kProtected | kOfOneNode, kLive, &Config::dbfilename,
         &fields::FileNameOnly),
    RdbCompression("rdbcompression"),
    Bool("rdbchecksum", "", kImmutable | kSharedAtStart, kLive, &Config::rdbchecksum),
    Bool("rdb-del-sync-files", "", 0, kLive, &Config::rdb_del_sync_files),
    Bool("rdb-save-incremental-fsync", "", 0, kLive, &Config::rdb_save_incremental_fsync),
    Enum<&Config::rdb_version_check>("rdb-version-check", "", 0, kLive, kRdbVersionChecks),
    Bool("stop-writes-on-bgsave-error", "", 0, kLive, &Config::stop_writes_on_bgsave_error),
    Int("rdb-key-save-delay", "", kHidden, kLive, &Config::rdb_key_save_delay, kIntMin, kIntMax),
    Int("key-load-delay", "", kHidden, kLive, &Config::key_load_delay, kIntMin, kIntMax),
    Int("loading-process-events-interval-bytes", "", kHidden, kLive,
        &Config::loading_process_events_interval_bytes, 1024, kIntMax),
    Enum<&Config::sanitize_dump_payload>("sanitize-dump-payload", "", 0, kLive, kSanitizations),
    Bool("appendonly", "", kNotWhileBeside, kLive, &Config::appendonly),
    Text("appendfilename", "", kImmutable, kLive, &Config::appendfilename, &fields::AppendFileName),
    Text("appenddirname", "", kImmutable, kLive, &Config::appenddirname, &fields::AppendDirName),
    Enum<&Config::appendfsync>("appendfsync", "", 0, kLive, kFsyncs),
    Bool("no-appendfsync-on-rewrite", "", 0, kLive, &Config::no_appendfsync_on_rewrite),
    Int("auto-aof-rewrite-percentage", "", 0, kLive, &Config::auto_aof_rewrite_percentage, 0,
        kIntMax),
    Int("auto-aof-rewrite-min-size", "", 0, kLive, &Config::auto_aof_rewrite_min_size, 0, kLongMax,
        NumberUnit::kMemory),
    Bool("aof-load-truncated", "", 0, kLive, &Config::aof_load_truncated),
    Int("aof-load-corrupt-tail-max-size", "", 0, kLive, &Config::aof_load_corrupt_tail_max_size, 0,
        kLongMax),
    Bool("aof-use-rdb-preamble", "", 0, kLive, &Config::aof_use_rdb_preamble),
    Bool("aof-timestamp-enabled", "", 0, kLive, &Config::aof_timestamp_enabled),
    Bool("aof-rewrite-incremental-fsync", "", 0, kLive, &Config::aof_rewrite_incremental_fsync),
    Bool("aof-disable-auto-gc", "", 0, kLive, &Config::aof_disable_auto_gc),

    // Continuous backup.
    Text("backup-target", "", kNotBackedUp, kLive, &Config::backup_target, &CheckBackupTarget),
    Int("backup-base-every", "", kNotBackedUp, kLive, &Config::backup_base_every, 1, kIntMax),
    Int("backup-keep", "", kNotBackedUp, kLive, &Config::backup_keep, 1, kIntMax),
    Int("backup-upload-interval", "", kNotBackedUp, kLive, &Config::backup_upload_interval, 100,
        30000),
    Size("backup-spool-limit", "", kNotBackedUp, kLive, &Config::backup_spool_limit, kMib,
         kULongMax),
    Size("backup-rate-limit", "", kNotBackedUp, kLive, &Config::backup_rate_limit, 0, kULongMax),
    Text("backup-key-file", "", kNotBackedUp, kLive, &Config::backup_key_file),
    Text("backup-s3-endpoint", "", kNotBackedUp, kLive, &Config::backup_s3_endpoint, &CheckNoLogin),
    Text("backup-s3-region", "", kNotBackedUp, kLive, &Config::backup_s3_region),
    Text("backup-s3-credentials-file", "", kNotBackedUp, kLive,
         &Config::backup_s3_credentials_file),
    Text("backup-s3-ca-file", "", kNotBackedUp, kLive, &Config::backup_s3_ca_file),
    Text("backup-s3-profile", "", kNotBackedUp, kLive, &Config::backup_s3_profile),
    Text("backup-s3-addressing", "", kNotBackedUp, kLive, &Config::backup_s3_addressing),
    Text("backup-s3-proxy", "", kNotBackedUp, kLive, &Config::backup_s3_proxy, &CheckNoLogin),
    Text("backup-s3-sse", "", kNotBackedUp, kLive, &Config::backup_s3_sse),
    Text("backup-s3-sse-kms-key-id", "", kNotBackedUp, kLive, &Config::backup_s3_sse_kms_key_id),

    // Replication.
    Special("replicaof", "slaveof", kMultiArg | kImmutable, kLive, fields::kReplicaOf),
    Text("primaryauth", "masterauth", kSensitive, kLive, &Config::primaryauth),
    Text("primaryuser", "masteruser", kSensitive, kLive, &Config::primaryuser),
    Bool("replica-serve-stale-data", "slave-serve-stale-data", 0, kLive,
         &Config::replica_serve_stale_data),
    Bool("replica-read-only", "slave-read-only", 0, kLive, &Config::replica_read_only),
    Bool("replica-announced", "", kOfOneNode, kLive, &Config::replica_announced),
    Bool("replica-ignore-maxmemory", "slave-ignore-maxmemory", 0, kLive,
         &Config::replica_ignore_maxmemory),
    Bool("replica-ignore-disk-write-errors", "", 0, kLive,
         &Config::replica_ignore_disk_write_errors),
    Bool("replica-lazy-flush", "slave-lazy-flush", 0, kLive, &Config::replica_lazy_flush),
    Int("replica-priority", "slave-priority", kOfOneNode, kLive, &Config::replica_priority, 0,
        kIntMax),
    Text("replica-announce-ip", "slave-announce-ip", kOfOneNode, kLive,
         &Config::replica_announce_ip),
    Int("replica-announce-port", "slave-announce-port", kOfOneNode, kLive,
        &Config::replica_announce_port, 0, kPortMax),
    Size("repl-backlog-size", "", 0, kLive, &Config::repl_backlog_size, 1, kLongMax),
    Int("repl-backlog-ttl", "", 0, kLive, &Config::repl_backlog_ttl, 0, kLongMax),
    Int("repl-timeout", "", 0, kLive, &Config::repl_timeout, 1, kIntMax),
    Int("repl-ping-replica-period", "repl-ping-slave-period", 0, kLive,
        &Config::repl_ping_replica_period, 1, kIntMax),
    Bool("repl-disable-tcp-nodelay", "", 0, kLive, &Config::repl_disable_tcp_nodelay),
    Bool("repl-diskless-sync", "", 0, kLive, &Config::repl_diskless_sync),
    Int("repl-diskless-sync-delay", "", 0, kLive, &Config::repl_diskless_sync_delay, 0, kIntMax),
    Int("repl-diskless-sync-max-replicas", "", 0, kLive, &Config::repl_diskless_sync_max_replicas,
        0, kIntMax),
    Enum<&Config::repl_diskless_load>("repl-diskless-load", "", kNotWhileLoading, kLive,
                                      kDisklessLoads),
    Bool("dual-channel-replication-enabled", "", 0, kLater,
         &Config::dual_channel_replication_enabled),
    Int("replica-full-sync-buffer-limit", "", 0, kLive, &Config::replica_full_sync_buffer_limit, 0,
        kLongMax, NumberUnit::kMemory),
    AlwaysNo("repl-rdb-channel"),
    Bool("repl-mptcp", "", kImmutable, kLive, &Config::repl_mptcp),
    Int("min-replicas-to-write", "min-slaves-to-write", 0, kLive, &Config::min_replicas_to_write, 0,
        kIntMax),
    Int("min-replicas-max-lag", "min-slaves-max-lag", 0, kLive, &Config::min_replicas_max_lag, 0,
        kIntMax),
    Enum<&Config::propagation_error_behavior>("propagation-error-behavior", "", 0, kLive,
                                              kPropagationErrors),
    Bool("import-mode", "", 0, kLive, &Config::import_mode),
    Enum<&Config::write_safety>("write-safety", "", kReapplied, kLive, kWriteSafeties),
    Int("min-in-sync", "", 0, kLive, &Config::min_in_sync, 1, kIntMax),

    // Cluster.
    Bool("cluster-enabled", "", kImmutable, kLive, &Config::cluster_enabled),
    Bool("arbiter", "", kImmutable, kLive, &Config::arbiter),
    Text("cluster-config-file", "", kImmutable, kLive, &Config::cluster_config_file),
    Int("cluster-node-timeout", "", 0, kLive, &Config::cluster_node_timeout, 0, kLongMax),
    // Nodes hear of each other ten times in a cluster-node-timeout, whatever it is.
    Int("cluster-ping-interval", "", kHidden, kNever, &Config::cluster_ping_interval, 0, kLongMax),
    Always<10, 1, 100>("cluster-message-gossip-perc"),
    Int("cluster-port", "", kImmutable, kLive, &Config::cluster_port, 0, kPortMax),
    Special("cluster-bind", "", kMultiArg | kImmutable, kLive,
            fields::kList<&Config::cluster_bind>),
    Special("sentinel-master-names", "", kMultiArg, kLive, fields::kMasterNames),
    Text("sentinel-announce-ip", "", kOfOneNode, kLive, &Config::sentinel_announce_ip),
    Int("sentinel-announce-port", "", kOfOneNode, kLive, &Config::sentinel_announce_port, 0,
        kPortMax),
    Special("cluster-seeds", "", kMultiArg | kNotBackedUp, kLive, fields::kSeeds),
    Int("cluster-primaries", "", kImmutable, kLive, &Config::cluster_primaries, 0, 1000),
    Int("cluster-replicas", "", kImmutable, kLive, &Config::cluster_replicas, 0, 100),
    Int("cluster-voters", "", kNotBackedUp, kLive, &Config::cluster_voters, 0, 15),
    Enum<&Config::cluster_auto_rebalance>("cluster-auto-rebalance", "", 0, kLive, kAutoRebalances),
    Int("cluster-auto-rebalance-interval", "", 0, kLive, &Config::cluster_auto_rebalance_interval,
        1, 86400),
    Int("cluster-auto-rebalance-threshold", "", 0, kLive, &Config::cluster_auto_rebalance_threshold,
        5, 1000),
    Text("cluster-machine", "", kImmutable, kLive, &Config::cluster_machine),
    Text("cluster-secret", "", kImmutable | kSensitive | kHidden, kLive, &Config::cluster_secret),
    Text("cluster-name", "", kNotBackedUp, kLive, &Config::cluster_name, &CheckClusterName),
    Text("cluster-announce-ip", "", kOfOneNode, kLive, &Config::cluster_announce_ip),
    Text("cluster-announce-hostname", "", kOfOneNode, kLive, &Config::cluster_announce_hostname,
         &fields::Hostname),
    Text("cluster-announce-human-nodename", "", kOfOneNode, kLive,
         &Config::cluster_announce_human_nodename, &fields::HumanName),
    Text("cluster-announce-client-ipv4", "", kOfOneNode, kLive,
         &Config::cluster_announce_client_ipv4, &fields::Ipv4),
    Text("cluster-announce-client-ipv6", "", kOfOneNode, kLive,
         &Config::cluster_announce_client_ipv6, &fields::Ipv6),
    Int("cluster-announce-port", "", kOfOneNode, kLive, &Config::cluster_announce_port, 0,
        kPortMax),
    Int("cluster-announce-bus-port", "", kOfOneNode, kLive, &Config::cluster_announce_bus_port, 0,
        kPortMax),
    Int("cluster-announce-tls-port", "", kOfOneNode, kLive, &Config::cluster_announce_tls_port, 0,
        kPortMax),
    Int("cluster-announce-client-port", "", kOfOneNode, kLive,
        &Config::cluster_announce_client_port, 0, kPortMax),
    Int("cluster-announce-client-tls-port", "", kOfOneNode, kLive,
        &Config::cluster_announce_client_tls_port, 0, kPortMax),
    Enum<&Config::cluster_preferred_endpoint_type>("cluster-preferred-endpoint-type", "", 0, kLive,
                                                   kEndpointTypes),
    Bool("cluster-functions", "", kImmutable, kLive, &Config::cluster_functions),
    Bool("cluster-wide-changes", "", 0, kLive, &Config::cluster_wide_changes),
    Bool("cluster-require-full-coverage", "", 0, kLive, &Config::cluster_require_full_coverage),
    Bool("cluster-allow-reads-when-down", "", 0, kLive, &Config::cluster_allow_reads_when_down),
    Bool("cluster-allow-pubsubshard-when-down", "", 0, kLive,
         &Config::cluster_allow_pubsubshard_when_down),
    Bool("cluster-allow-replica-migration", "", 0, kLive, &Config::cluster_allow_replica_migration),
    Bool("cluster-replica-no-failover", "cluster-slave-no-failover", kOfOneNode, kLive,
         &Config::cluster_replica_no_failover),
    Int("cluster-migration-barrier", "", 0, kLive, &Config::cluster_migration_barrier, 0, kIntMax),
    Int("cluster-replica-validity-factor", "cluster-slave-validity-factor", 0, kLive,
        &Config::cluster_replica_validity_factor, 0, kIntMax),
    // The ledger says who is a member: who was forgotten comes back by CLUSTER MEET alone.
    Int("cluster-blacklist-ttl", "", 0, kNever, &Config::cluster_blacklist_ttl, 0, kLongMax),
    // What waits for a node has a bound at all times (gossip/bus/transport.h).
    Size("cluster-link-sendbuf-limit", "", 0, kNever, &Config::cluster_link_sendbuf_limit, 0,
         kULongMax),
    Special("cluster-slot-stats-enabled", "", kMultiArg, kLive, fields::kSlotStats),
    Int("cluster-manual-failover-timeout", "", 0, kLive, &Config::cluster_manual_failover_timeout,
        1, kIntMax),
    Int("cluster-slot-migration-log-max-len", "", 0, kLive,
        &Config::cluster_slot_migration_log_max_len, 0, kLongMax),
    Int("cluster-slot-migration-handoff-max-lag-bytes", "", 0, kNever,
        &Config::cluster_slot_migration_handoff_max_lag_bytes, 0, kLongMax, NumberUnit::kMemory),
    Int("cluster-slot-migration-write-pause-timeout", "", 0, kNever,
        &Config::cluster_slot_migration_write_pause_timeout, 0, kLongMax),
    Int("cluster-slot-migration-max-archived-tasks", "", kHidden, kNever,
        &Config::cluster_slot_migration_max_archived_tasks, 1, kIntMax),
    Int("cluster-slot-migration-sync-buffer-drain-timeout", "", kHidden, kNever,
        &Config::cluster_slot_migration_sync_buffer_drain_timeout, 0, kLongMax),
    Int("slot-migration-max-failover-repl-bytes", "", 0, kNever,
        &Config::slot_migration_max_failover_repl_bytes, -1, kLongMax, NumberUnit::kMemory),
    Int("cluster-compatibility-sample-ratio", "", 0, kNever,
        &Config::cluster_compatibility_sample_ratio, 0, 100),
    Enum<&Config::cluster_config_save_behavior>("cluster-config-save-behavior", "", 0, kNever,
                                                kConfigSaves),

    // Scripts.
    Int("busy-reply-threshold", "lua-time-limit", 0, kLive, &Config::busy_reply_threshold, 0,
        kLongMax),
    Int("script-time-limit", "", 0, kLive, &Config::script_time_limit, 0, kIntMax),
    Int("script-max-memory", "", 0, kLive, &Config::script_max_memory, -100, kLongMax,
        NumberUnit::kMemoryOrPercent),
    Size("script-undo-max-bytes", "", 0, kLive, &Config::script_undo_max_bytes, 0, kLongMax),
    Text("blocked-scripts", "", 0, kLive, &Config::blocked_scripts),
    Bool("lua-enable-insecure-api", "lua-enable-deprecated-api", kImmutable | kHidden, kLive,
         &Config::lua_enable_insecure_api),

    // Statistics and events.
    Special("notify-keyspace-events", "", 0, kLive, fields::kNotify),
    Int("commandlog-execution-slower-than", "slowlog-log-slower-than", 0, kLive,
        &Config::commandlog_execution_slower_than, -1, kLongMax),
    Int("commandlog-slow-execution-max-len", "slowlog-max-len", 0, kLive,
        &Config::commandlog_slow_execution_max_len, 0, kLongMax),
    Int("slowlog-entry-max-argc", "", 0, kLive, &Config::slowlog_entry_max_argc, 2, kIntMax),
    Int("slowlog-entry-max-string-len", "", 0, kLive, &Config::slowlog_entry_max_string_len, 1,
        kLongMax),
    Int("commandlog-request-larger-than", "", 0, kLive, &Config::commandlog_request_larger_than, -1,
        kLongMax),
    Int("commandlog-large-request-max-len", "", 0, kLive, &Config::commandlog_large_request_max_len,
        0, kLongMax),
    Int("commandlog-reply-larger-than", "", 0, kLive, &Config::commandlog_reply_larger_than, -1,
        kLongMax),
    Int("commandlog-large-reply-max-len", "", 0, kLive, &Config::commandlog_large_reply_max_len, 0,
        kLongMax),
    Int("latency-monitor-threshold", "", 0, kLive, &Config::latency_monitor_threshold, 0, kLongMax),
    Bool("load-sampling", "", 0, kLive, &Config::load_sampling),
    Bool("latency-tracking", "", 0, kLive, &Config::latency_tracking),
    Special("latency-tracking-info-percentiles", "", kMultiArg, kLive, fields::kPercentiles),

    // Redis 8.10 and 8.12, and Valkey 9.2. They are hidden, because slotmesh reports Redis 8.8.
    Int("hash-min-template-entries", "", kHidden, kNever, &Config::hash_min_template_entries, 0,
        kLongMax),
    Int("hash-max-template-entries", "", kHidden, kNever, &Config::hash_max_template_entries, 0,
        kLongMax),
    Int("hash-rdb-load-min-template-entries", "", kHidden, kNever,
        &Config::hash_rdb_load_min_template_entries, 0, kLongMax),
    Int("hash-rdb-load-max-template-entries", "", kHidden, kNever,
        &Config::hash_rdb_load_max_template_entries, 0, kLongMax),
    Int("hash-rdb-load-template-disassembly-threshold", "", kHidden, kNever,
        &Config::hash_rdb_load_template_disassembly_threshold, 0, kLongMax),
    Text("backupdirname", "", kHidden, kNever, &Config::backupdirname),
    Int("backup-sealed-ttl", "", kHidden, kNever, &Config::backup_sealed_ttl, 0, kLongMax),
    Bool("bitmap-default-roaring", "", kHidden, kNever, &Config::bitmap_default_roaring),
    Bool("stream-stats", "", kHidden, kNever, &Config::stream_stats),
    Bool("off-cpu-tracking", "", kHidden, kNever, &Config::off_cpu_tracking),
    Bool("forkless-infrastructure-enabled", "", kHidden, kNever,
         &Config::forkless_infrastructure_enabled),
    Text("forkless-policy", "", kHidden, kNever, &Config::forkless_policy),
    Text("repl-compression", "", kHidden, kNever, &Config::repl_compression),
    Bool("repl-throttling-enabled", "", kHidden, kNever, &Config::repl_throttling_enabled),
    Text("maxmemory-scripts", "", kHidden, kNever, &Config::maxmemory_scripts),
    Int("hotkeys-top-k", "", kHidden, kNever, &Config::hotkeys_top_k, 0, 1000),
    Int("hotkeys-sampling-percentage", "", kHidden, kNever, &Config::hotkeys_sampling_percentage, 1,
        100),
    Int("hotkeys-window-seconds", "", kHidden, kNever, &Config::hotkeys_window_seconds, 1, 300),
    AnyWords<&Config::priority_subnets>("priority-subnets"),
    Int("maxclients-reserved", "", kHidden, kNever, &Config::maxclients_reserved, 0, kLongMax),
    Int("priority-preemptive-poll-interval-us", "", kHidden, kNever,
        &Config::priority_preemptive_poll_interval_us, 0, kLongMax),
    Text("cluster-replica-priority", "", kHidden, kNever, &Config::cluster_replica_priority),
};

constexpr size_t kCount = std::size(kTable);

// Names and aliases in order, each with its row.
struct IndexEntry {
  std::string_view name;
  size_t row;
};

constexpr size_t CountNames() {
  size_t names = 0;
  for (const Directive& directive : kTable) names += directive.alias.empty() ? 1 : 2;
  return names;
}

constexpr auto kIndex = [] {
  std::array<IndexEntry, CountNames()> index{};
  size_t n = 0;
  for (size_t row = 0; row < kCount; ++row) {
    index[n++] = {kTable[row].name, row};
    if (!kTable[row].alias.empty()) index[n++] = {kTable[row].alias, row};
  }
  std::sort(index.begin(), index.end(),
            [](const IndexEntry& a, const IndexEntry& b) { return a.name < b.name; });
  return index;
}();

constexpr bool NamesAreUniqueAndLowerCase() {
  for (size_t i = 0; i < kIndex.size(); ++i) {
    if (kIndex[i].name.empty() || (i > 0 && kIndex[i].name == kIndex[i - 1].name)) return false;
    for (const char c : kIndex[i].name) {
      if (c >= 'A' && c <= 'Z') return false;
    }
  }
  return true;
}
static_assert(NamesAreUniqueAndLowerCase());

}  // namespace

absl::Span<const Directive> AllDirectives() { return kTable; }

const Directive* FindDirective(std::string_view name) {
  const std::string lower = absl::AsciiStrToLower(ToAbsl(name));
  const auto found =
      std::lower_bound(kIndex.begin(), kIndex.end(), std::string_view(lower),
                       [](const IndexEntry& entry, std::string_view n) { return entry.name < n; });
  return found != kIndex.end() && found->name == lower ? &kTable[found->row] : nullptr;
}

}  // namespace slotmesh::node
