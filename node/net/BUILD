load("//bazel:groups.bzl", "cc_library", "cc_test", "compile_in_groups")

package(default_visibility = ["//node:__subpackages__"])

cc_library(
    name = "poller",
    srcs = ["poller.cc"],
    hdrs = [
        "poller.h",
        "waker.h",
    ],
    deps = ["//slots:check"],
)

cc_library(
    name = "turn_trigger",
    srcs = ["turn_trigger.cc"],
    hdrs = ["turn_trigger.h"],
    deps = [
        ":poller",
        "//slots:check",
        "@boost",
    ],
)

cc_library(
    name = "spsc_queue",
    hdrs = ["spsc_queue.h"],
    deps = ["@boost"],
)

cc_library(
    name = "poll_pacer",
    hdrs = ["poll_pacer.h"],
)

# The I/O side. It depends on nothing of the engine.
cc_library(
    name = "sockets",
    srcs = [
        "client_socket.cc",
        "io_loops.cc",
        "io_thread.cc",
        "socket_stream.cc",
    ],
    hdrs = [
        "client_socket.h",
        "io_loop.h",
        "io_loops.h",
        "io_thread.h",
        "loop_state.h",
        "socket_loop.h",
        "socket_messages.h",
        "socket_stream.h",
    ],
    deps = [
        ":poll_pacer",
        ":poller",
        ":spsc_queue",
        "//node/resp:parser",
        "//node/stats:clock",
        "//node/stats:memory",
        "//node/tls",
        "//slots:strings",
        "@absl",
    ],
)

cc_library(
    name = "connection",
    srcs = [
        "connection.cc",
        "output_limits.cc",
        "reply_writer.cc",
        "run_queue.cc",
    ],
    hdrs = [
        "connection.h",
        "held_output.h",
        "output_limits.h",
        "pending_work.h",
        "reply_writer.h",
        "run_queue.h",
    ],
    deps = [
        ":sockets",
        "//node/clients:client",
        "//node/dispatch:dispatcher",
        "//node/dispatch:run_batch",
        "//node/engine",
        "//node/stats:time_units",
        "//node/tls",
        "@absl",
    ],
)

cc_library(
    name = "listeners",
    srcs = [
        "accepted_socket.cc",
        "listeners.cc",
    ],
    hdrs = [
        "accepted_socket.h",
        "listeners.h",
    ],
    deps = [
        ":open_socket",
        ":poller",
        "//node/config",
        "//slots:host_port",
        "//slots:ids",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "net",
    srcs = ["server.cc"],
    hdrs = ["server.h"],
    deps = [
        ":connection",
        ":listeners",
        ":sockets",
        ":turn_trigger",
        "//node/clients:client",
        "//node/dispatch:dispatcher",
        "//node/engine",
        "//node/resp:errors",
        "//node/stats:clock",
        "//node/stats:memory",
        "//node/stats:time_units",
        "//node/tls",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "open_socket",
    hdrs = ["open_socket.h"],
    deps = ["@boost"],
)

cc_library(
    name = "peer_connections",
    srcs = ["peer_connections.cc"],
    hdrs = ["peer_connections.h"],
    deps = [
        ":open_socket",
        "//node/engine:peer_connection",
        "//node/tls",
        "//slots:strings",
        "@absl",
        "@boost",
    ],
)

cc_library(
    name = "migrate_connections",
    srcs = ["migrate_connections.cc"],
    hdrs = ["migrate_connections.h"],
    deps = [
        ":peer_connections",
        "//node/commands/migrate",
        "@absl",
        "@boost",
    ],
)

cc_test(
    name = "turn_trigger_test",
    size = "small",
    srcs = ["turn_trigger_test.cc"],
    deps = [
        ":turn_trigger",
        "@boost",
        "@gtest",
    ],
)

cc_test(
    name = "spsc_queue_test",
    size = "small",
    srcs = ["spsc_queue_test.cc"],
    deps = [
        ":spsc_queue",
        "@gtest",
    ],
)

cc_test(
    name = "poll_pacer_test",
    size = "small",
    srcs = ["poll_pacer_test.cc"],
    deps = [
        ":poll_pacer",
        "@gtest",
    ],
)

cc_test(
    name = "io_threads_test",
    size = "small",
    srcs = ["io_threads_test.cc"],
    deps = [
        ":poll_pacer",
        ":sockets",
        "//node/engine",
        "//node/net/testing:local_server",
        "//slots:strings",
        "@absl",
        "@gtest",
    ],
)

cc_test(
    name = "server_test",
    size = "small",
    srcs = ["server_test.cc"],
    deps = [
        ":net",
        ":peer_connections",
        "//node/commands/testing:test_engine",
        "//node/tls",
        "//slots:strings",
        "@boost",
        "@gtest",
    ],
)

cc_test(
    name = "run_queue_test",
    size = "small",
    srcs = ["run_queue_test.cc"],
    deps = [
        "//node/net/testing:local_server",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "connection_test",
    size = "small",
    srcs = ["connection_test.cc"],
    deps = [
        "//node/net/testing:local_server",
        "//node/stats:memory",
        "//slots:strings",
        "@gtest",
    ],
)

cc_test(
    name = "big_argument_test",
    size = "small",
    srcs = ["big_argument_test.cc"],
    deps = [
        "//node/net/testing:local_server",
        "//node/resp:request_text",
        "//slots:strings",
        "@gtest",
    ],
)

cc_binary(
    name = "bare_server_bench",
    testonly = True,
    srcs = ["bare_server_bench.cc"],
    deps = [
        ":poller",
        ":sockets",
        "//node/resp:parser",
        "//node/resp:reply",
        "//slots:check",
        "@jemalloc",
    ],
)

compile_in_groups()
