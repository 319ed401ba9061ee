package(default_visibility = ["//visibility:public"])

exports_files([
    ".clang-format",
    ".clang-tidy",
    "docs/operating/outages.md",
    "ruff.toml",
])

filegroup(
    name = "reference_pages",
    srcs = glob(["docs/reference/**/*.md"]),
)

# Clusters under virtual time, network and disks. gossip/sim/seeds.h says how to let them run for a
# night.
test_suite(
    name = "simulations",
    tests = [
        "//admin/declared:forming_test",
        "//admin/declared:layout_test",
        "//gossip:chaos_sim_test",
        "//node/backup:recording_sim_test",
        "//node/cluster/commands:reshard_sim_test",
        "//node/cluster/control:control_config_test",
        "//node/cluster/control:control_memory_test",
        "//node/cluster/control:control_sim_test",
        "//node/cluster/control:fault_search_test",
        "//node/cluster/control:lost_data_sim_test",
        "//node/cluster/control:synced_sim_test",
        "//node/cluster/migration:move_sim_test",
        "//node/cluster/migration:crash_sim_test",
        "//node/member:operator_search_sim_test",
        "//slots/ledger:ledger_sim_test",
        "//slots/ledger:slow_hosts_sim_test",
    ],
)
