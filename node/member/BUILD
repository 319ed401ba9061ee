# A cluster member: ties the engine to the control thread, and serves administration.
load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node/app:__pkg__"])

cc_library(
    name = "bus_access",
    srcs = ["bus_access.cc"],
    hdrs = ["bus_access.h"],
    deps = [
        "//gossip/bus:auth",
        "//node/acl:password",
        "//node/engine",
        "//slots:host_port",
        "//slots:strings",
        "@absl",
    ],
)

cc_test(
    name = "bus_access_test",
    size = "small",
    srcs = ["bus_access_test.cc"],
    deps = [
        ":bus_access",
        "//node/commands/testing:test_engine",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_metrics",
    srcs = ["cluster_metrics.cc"],
    hdrs = ["cluster_metrics.h"],
    deps = [
        "//admin/monitoring:metrics",
        "//node/cluster/link:control_link",
        "//node/cluster/migration:migration_manager",
        "//node/cluster/serving:cluster_state",
        "//node/engine",
    ],
)

cc_test(
    name = "cluster_settings_test",
    size = "small",
    srcs = ["cluster_settings_test.cc"],
    deps = [
        ":cluster_settings",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_settings",
    srcs = ["cluster_settings.cc"],
    hdrs = ["cluster_settings.h"],
    deps = [
        "//gossip:machine",
        "//node/cluster/control:control_node",
        "//node/cluster/serving:cluster_state",
        "//node/config",
        "//slots:slot_map",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "holdings",
    srcs = ["holdings.cc"],
    hdrs = ["holdings.h"],
    deps = [
        "//admin/view:cluster_control",
        "//node/config",
        "//node/engine",
        "//node/persist:outdated_mark",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
    ],
)

cc_test(
    name = "holdings_test",
    size = "small",
    srcs = ["holdings_test.cc"],
    deps = [
        ":holdings",
        ":member_world",
        "//node/persist:outdated_mark",
        "@gtest",
    ],
)

cc_library(
    name = "member_role",
    srcs = ["member_role.cc"],
    hdrs = ["member_role.h"],
    deps = [
        ":holdings",
        "//node/cluster/link:promotion",
        "//node/cluster/migration:migration_manager",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/serving:synced_writes",
        "//node/engine",
        "//node/process:engine_pulse",
        "//node/replication",
        "//slots:redirect",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "member_world",
    testonly = True,
    srcs = ["testing/member_world.cc"],
    hdrs = ["testing/member_world.h"],
    deps = [
        ":member_role",
        ":own_health",
        "//node/cluster/migration:migration_history",
        "//node/cluster/migration:migration_manager",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/serving:synced_writes",
        "//node/cluster/testing:fake_control_link",
        "//node/commands/server:persistence",
        "//node/replication:world",
        "//node/stats:log",
        "//slots:check",
        "//slots:slot_set",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "member_role_test",
    size = "small",
    srcs = ["member_role_test.cc"],
    deps = [
        ":member_role",
        ":member_world",
        "//slots:strings",
        "@gtest",
    ],
)

cc_library(
    name = "own_health",
    srcs = ["own_health.cc"],
    hdrs = ["own_health.h"],
    deps = [
        ":holdings",
        "//admin/view:health_report",
        "//node/cluster/migration:migration_history",
        "//node/cluster/serving:cluster_state",
        "//node/engine",
        "//node/persist:data_files",
        "//node/process:version",
        "//node/replication",
        "//node/stats:time_units",
        "//node/tls:certificates",
        "//slots/ledger:wire",
    ],
)

cc_test(
    name = "own_health_test",
    size = "small",
    srcs = ["own_health_test.cc"],
    deps = [
        ":member_world",
        ":own_health",
        "//node/engine",
        "@gtest",
    ],
)

cc_library(
    name = "lasting_faults",
    srcs = ["lasting_faults.cc"],
    hdrs = ["lasting_faults.h"],
    deps = [
        ":own_health",
        "//admin/view:health_report",
        "//node/cluster/driver:node_folders",
        "//node/cluster/link:rotated_secret",
        "//node/engine",
        "//node/stats:time_units",
        "//slots:ids",
        "//slots:strings",
    ],
)

cc_test(
    name = "lasting_faults_test",
    size = "small",
    srcs = ["lasting_faults_test.cc"],
    deps = [
        ":lasting_faults",
        ":member_world",
        "//node/engine",
        "@gtest",
    ],
)

cc_library(
    name = "member_settings",
    srcs = ["member_settings.cc"],
    hdrs = ["member_settings.h"],
    deps = [
        "//admin/view:urgent_control",
        "//node/acl:password",
        "//node/acl:users",
        "//node/cluster/shared:lockout",
        "//node/config:config_store",
        "//node/engine",
        "//slots:strings",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_test(
    name = "member_settings_test",
    size = "small",
    srcs = ["member_settings_test.cc"],
    deps = [
        ":member_settings",
        "//node/commands/testing:test_engine",
        "@gtest",
    ],
)

cc_library(
    name = "urgent_tasks",
    hdrs = ["urgent_tasks.h"],
)

cc_test(
    name = "urgent_tasks_test",
    size = "small",
    srcs = ["urgent_tasks_test.cc"],
    deps = [
        ":urgent_tasks",
        "@gtest",
    ],
)

cc_library(
    name = "urgent_admin",
    srcs = ["urgent_admin.cc"],
    hdrs = ["urgent_admin.h"],
    deps = [
        ":member_settings",
        ":own_health",
        ":urgent_tasks",
        "//admin/view:urgent_control",
        "//gossip/bus:auth",
        "//node/config:config_store",
        "//node/engine",
        "//node/stats:log",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "peer_conditions",
    srcs = ["peer_conditions.cc"],
    hdrs = ["peer_conditions.h"],
    deps = [
        "//admin/view:cluster_view",
        "//admin/view:health_report",
        "//node/cluster/link:control_link",
        "//slots:ids",
        "@absl",
    ],
)

cc_test(
    name = "peer_conditions_test",
    size = "small",
    srcs = ["peer_conditions_test.cc"],
    deps = [
        ":peer_conditions",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_observer",
    srcs = ["cluster_observer.cc"],
    hdrs = ["cluster_observer.h"],
    deps = [
        ":balancer_thread",
        ":lasting_faults",
        ":member_role",
        ":own_health",
        ":peer_conditions",
        "//admin/view:cluster_control",
        "//admin/view:cluster_view",
        "//gossip/bus:transport",
        "//slots/ledger:required_modules",
    ],
)

cc_test(
    name = "cluster_observer_test",
    size = "small",
    srcs = ["cluster_observer_test.cc"],
    deps = [
        ":cluster_observer",
        ":member_world",
        "//admin/view:cluster_control",
        "@gtest",
    ],
)

cc_library(
    name = "used_bytes",
    srcs = ["used_bytes.cc"],
    hdrs = ["used_bytes.h"],
    deps = [
        "//admin/view:cluster_control",
        "//admin/view:health_report",
        "//node/cluster/serving:cluster_state",
        "//node/engine",
        "//node/keyspace",
        "//slots:ids",
    ],
)

cc_library(
    name = "database_changes",
    srcs = ["database_changes.cc"],
    hdrs = ["database_changes.h"],
    deps = [
        ":used_bytes",
        "//node/cluster/link:control_link",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/single:placement",
        "//node/config:maxmemory_policy",
        "//node/engine",
        "//node/engine:all_nodes",
        "//slots:strings",
    ],
)

cc_test(
    name = "database_changes_test",
    size = "small",
    srcs = ["database_changes_test.cc"],
    deps = [
        ":database_changes",
        ":member_world",
        "//admin/view:health_report",
        "//node/engine:all_nodes",
        "@gtest",
    ],
)

cc_library(
    name = "library_states",
    srcs = ["library_states.cc"],
    hdrs = ["library_states.h"],
    deps = [
        "//admin/view:cluster_control",
        "//functions:cluster_libraries",
        "//node/cluster/link:library_digest",
        "//node/cluster/serving:cluster_state",
        "//slots/ledger:view",
    ],
)

cc_library(
    name = "declared_cluster",
    srcs = ["declared_cluster.cc"],
    hdrs = ["declared_cluster.h"],
    deps = [
        ":balancer_thread",
        "//admin/declared:declaration",
        "//admin/declared:forming",
        "//admin/declared:reconciler",
        "//admin/rpc:peer_calls",
        "//admin/view:cluster_control",
        "//gossip/bus:auth",
        "//node/cluster/driver:resolver",
        "//node/config",
        "//node/config:seed_address",
        "//node/stats:clock",
        "@absl",
    ],
)

cc_library(
    name = "module_cluster",
    srcs = ["module_cluster.cc"],
    hdrs = ["module_cluster.h"],
    deps = [
        "//modules",
        "//node/acl:password",
        "//node/cluster/link:pubsub_tag",
        "//node/cluster/link:rotated_secret",
        "//node/cluster/serving:cluster_state",
        "//node/config:config_store",
        "//node/engine",
        "//slots:redirect",
        "//slots:slot_map",
        "//slots:strings",
    ],
)

cc_test(
    name = "module_cluster_test",
    size = "small",
    srcs = ["module_cluster_test.cc"],
    deps = [
        ":member_world",
        ":module_cluster",
        "@gtest",
    ],
)

cc_library(
    name = "own_proposals",
    srcs = ["own_proposals.cc"],
    hdrs = ["own_proposals.h"],
    deps = [
        ":holdings",
        "//node/cluster/migration:slot_journal",
        "//node/cluster/policy:emptied_shard",
        "//node/cluster/policy:empty_primary",
        "//node/cluster/policy:held_databases",
        "//node/cluster/policy:held_slots",
        "//node/cluster/policy:replica_migration",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/serving:whole_keys",
        "//node/engine",
        "//node/stats:log",
        "//slots:slot_set",
        "//slots:strings",
    ],
)

cc_test(
    name = "own_proposals_test",
    size = "small",
    srcs = ["own_proposals_test.cc"],
    deps = [
        ":member_world",
        ":own_proposals",
        "@gtest",
    ],
)

cc_library(
    name = "accept_empty",
    srcs = ["accept_empty.cc"],
    hdrs = ["accept_empty.h"],
    deps = [
        "//node/cluster/link:control_link",
        "//node/cluster/link:promotion",
        "//node/cluster/policy:empty_primary",
        "//slots:ids",
        "//slots:strings",
        "//slots/ledger:entry",
        "@absl",
    ],
)

cc_test(
    name = "accept_empty_test",
    size = "small",
    srcs = ["accept_empty_test.cc"],
    deps = [
        ":accept_empty",
        "//node/cluster/testing:picture_maker",
        "@gtest",
    ],
)

cc_library(
    name = "admin_requests",
    srcs = ["admin_requests.cc"],
    hdrs = ["admin_requests.h"],
    deps = [
        "//admin/declared:declaration",
        "//admin/view:cluster_view",
        "//admin/view:standing",
        "//node/cluster/link:control_link",
        "//node/config",
        "//slots:ids",
        "//slots:slot_map",
        "//slots:slot_set",
        "//slots:strings",
        "//slots/ledger:entry",
        "//slots/ledger:view",
        "@absl",
    ],
)

cc_test(
    name = "admin_requests_test",
    size = "small",
    srcs = ["admin_requests_test.cc"],
    deps = [
        ":admin_requests",
        "//node/cluster/testing:picture_maker",
        "@gtest",
    ],
)

cc_library(
    name = "engine_waits",
    hdrs = ["engine_waits.h"],
    deps = ["@absl"],
)

cc_test(
    name = "engine_waits_test",
    size = "small",
    srcs = ["engine_waits_test.cc"],
    deps = [
        ":engine_waits",
        "@gtest",
    ],
)

cc_library(
    name = "cluster_node",
    srcs = [
        "cluster_admin.cc",
        "cluster_node.cc",
        "script_sharing.cc",
    ],
    hdrs = [
        "cluster_admin.h",
        "cluster_node.h",
        "member_network.h",
        "script_sharing.h",
    ],
    deps = [
        ":accept_empty",
        ":admin_requests",
        ":bus_access",
        ":cluster_metrics",
        ":cluster_observer",
        ":cluster_settings",
        ":config_admin",
        ":database_changes",
        ":declared_cluster",
        ":engine_waits",
        ":event_causes",
        ":holdings",
        ":library_states",
        ":member_backups",
        ":member_load",
        ":member_role",
        ":module_cluster",
        ":own_proposals",
        ":synced_wiring",
        ":urgent_admin",
        ":used_bytes",
        "//admin/declared:readiness",
        "//admin/diagnosis:check",
        "//admin/monitoring:health_text",
        "//admin/monitoring:metrics",
        "//admin/rpc:peer_calls",
        "//admin/service",
        "//admin/view:cluster_control",
        "//functions",
        "//functions:cluster_libraries",
        "//functions:shared_scripts",
        "//functions/engine:flags",
        "//gossip:machine",
        "//gossip/bus:auth",
        "//modules",
        "//node/cluster/all_nodes:exchange",
        "//node/cluster/all_nodes:frames",
        "//node/cluster/commands",
        "//node/cluster/driver:control_driver",
        "//node/cluster/driver:resolver",
        "//node/cluster/link:little_endian",
        "//node/cluster/link:pubsub_tag",
        "//node/cluster/migration:migration_history",
        "//node/cluster/migration:migration_manager",
        "//node/cluster/policy:lost_shard",
        "//node/cluster/pubsub:forwarder",
        "//node/cluster/pubsub:monitor_forwarder",
        "//node/cluster/pubsub:peer_frames",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/serving:outage_log",
        "//node/cluster/serving:synced_writes",
        "//node/cluster/shared:member_config",
        "//node/cluster/single:cluster_single_port",
        "//node/cluster/single:placement",
        "//node/engine",
        "//node/keyspace",
        "//node/keyspace:reclaimers",
        "//node/load:load_reports",
        "//node/net",
        "//node/persist:data_files",
        "//node/process:log_ring",
        "//node/process:version",
        "//node/snapshot",
        "//node/stats:log",
        "//node/stats:memory",
        "//node/stats:time_units",
        "//slots:posted_tasks",
        "//slots:redirect",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "synced_wiring",
    srcs = ["synced_wiring.cc"],
    hdrs = ["synced_wiring.h"],
    deps = [
        "//node/cluster/serving:synced_writes",
        "//node/config:config_store",
        "//node/net",
        "//node/replication",
        "@absl",
    ],
)

cc_library(
    name = "config_admin",
    srcs = ["config_admin.cc"],
    hdrs = ["config_admin.h"],
    deps = [
        ":engine_waits",
        ":member_settings",
        "//admin/view:config_control",
        "//node/acl:password",
        "//node/cluster/serving:cluster_state",
        "//node/cluster/shared:lockout",
        "//node/cluster/shared:member_config",
        "//node/engine",
        "//slots:strings",
        "//slots/ledger:wire",
        "@absl",
    ],
)

cc_library(
    name = "member_backups",
    srcs = ["member_backups.cc"],
    hdrs = ["member_backups.h"],
    deps = [
        ":cluster_observer",
        "//admin/view:health_report",
        "//node/backup:backup_source",
        "//node/backup:backups",
        "//node/cluster/migration:move_outcome",
        "//node/cluster/migration:staging",
        "//node/cluster/serving:cluster_state",
        "//node/config:directives",
        "//node/stats:time_units",
        "//slots:redirect",
        "//slots:strings",
    ],
)

cc_library(
    name = "balancer_thread",
    srcs = ["balancer_thread.cc"],
    hdrs = ["balancer_thread.h"],
    deps = [
        "//admin/operations:auto_balancer",
        "//node/config",
        "//node/stats:clock",
        "//node/stats:log",
        "//node/threads:lazy_thread",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "event_causes",
    srcs = ["event_causes.cc"],
    hdrs = ["event_causes.h"],
    deps = [
        "//admin/load:events",
        "//admin/view:plain_text",
        "//node/engine",
        "//node/engine:shared_changes",
        "//slots:strings",
    ],
)

cc_library(
    name = "event_finder",
    srcs = ["event_finder.cc"],
    hdrs = ["event_finder.h"],
    deps = [
        "//admin/load:events",
        "//admin/view:cluster_view",
        "//admin/view:plain_text",
        "//node/cluster/link:control_link",
        "//node/cluster/shared:config_follower",
        "//node/config:directives",
        "//slots:database_text",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "member_events",
    srcs = ["member_events.cc"],
    hdrs = ["member_events.h"],
    deps = [
        ":event_causes",
        ":event_finder",
        "//admin/load:events",
        "//node/cluster/control:node_record",
        "//node/cluster/serving:cluster_state",
        "//node/engine:all_nodes",
        "//node/stats:log",
        "//node/stats:time_units",
        "//node/threads:paced_writer",
        "//slots:strings",
        "//slots/ledger:storage",
    ],
)

cc_library(
    name = "member_load",
    srcs = ["member_load.cc"],
    hdrs = ["member_load.h"],
    deps = [
        ":balancer_thread",
        ":member_events",
        "//admin/view:cluster_control",
        "//node/load:load_reports",
    ],
)

cc_test(
    name = "event_finder_test",
    size = "small",
    srcs = ["event_finder_test.cc"],
    deps = [
        ":event_finder",
        "//admin/view:test_maps",
        "//slots:strings",
        "@gtest",
    ],
)

compile_in_groups()
