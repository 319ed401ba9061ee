# End-to-end tests: real processes and real clients, run by e2e/run (./test does). Bazel runs only
# the tests of the harness itself, and the scripts that take reference data from the peers.

load("//bazel:peer_data.bzl", "peer_data")
load("//bazel:python.bzl", "python_test")

filegroup(
    name = "all_files",
    srcs = glob(
        ["**"],
        exclude = ["clients/**/node_modules/**"],
    ),
)

python_test(
    name = "harness_test",
    size = "small",
    srcs = glob(["harness/*.py"]),
    main = "harness_test.py",
)

filegroup(
    name = "peer_scripts",
    srcs = glob(["peer_data/*.py"]) + [
        "harness/__init__.py",
        "harness/ends.py",
        "harness/load.py",
        "harness/node.py",
        "harness/ports.py",
        "harness/process.py",
        "harness/resp.py",
        "harness/settings.py",
        "harness/valkey.py",
        "harness/waits.py",
        "harness/watched.py",
    ],
)

[
    peer_data(
        name = name,
        files = [
            "redis.json",
            "valkey.json",
        ],
        peers = [
            "redis",
            "valkey",
        ],
    )
    for name in [
        "commands",
        "directives",
        "module_functions",
    ]
]

peer_data(
    name = "files",
    files = [
        "dump.rdb",
        "expected.json",
    ],
    peers = ["debian_redis"],
)

python_test(
    name = "runner_test",
    size = "small",
    srcs = glob([
        "harness/*.py",
        "runner/*.py",
    ]),
    data = [
        "run",
        "runner/costs.txt",
        "stages.txt",
    ] + glob(["tests/*.py"]),
    main = "runner_test.py",
)

python_test(
    name = "differential_test",
    size = "small",
    srcs = glob([
        "differential/**/*.py",
        "harness/*.py",
    ]),
    data = glob(["differential/**/exceptions.txt"]),
    main = "differential_test.py",
)

python_test(
    name = "fault_search_test",
    size = "small",
    srcs = glob(["fault_search/*.py"]),
    main = "fault_search_test.py",
)

python_test(
    name = "pressure_test",
    size = "small",
    srcs = ["benchmark/__init__.py"] + glob(["benchmark/pressure/*.py"]),
    main = "pressure_test.py",
)

python_test(
    name = "soak_test",
    size = "small",
    srcs = glob(["soak/*.py"]),
    main = "soak_test.py",
)
