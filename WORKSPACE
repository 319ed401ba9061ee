workspace(name = "slotmesh")

# Everything comes from Debian packages: the rule sets that Bazel itself asks for are local folders,
# libraries are found through pkg-config. Nothing is downloaded.

load("//bazel:compiler.bzl", "compiler")
load("//bazel:peer_data.bzl", "peers")
load("//bazel:shared.bzl", "shared_data")
load(
    "//bazel:system_library.bzl",
    "header_library",
    "rapidcheck_library",
    "static_libraries",
    "system_file",
    "system_library",
)

local_repository(
    name = "rules_cc",
    path = "bazel/rules_cc",
)

local_repository(
    name = "remote_coverage_tools",
    path = "bazel/remote_coverage_tools",
)

local_repository(
    name = "platforms",
    path = "/usr/share/bazel/tools/platforms",
)

local_repository(
    name = "bazel_skylib",
    path = "/usr/share/bazel/tools/skylib",
)

local_repository(
    name = "rules_java",
    path = "/usr/share/bazel/rules/java",
)

local_repository(
    name = "rules_proto",
    path = "/usr/share/bazel/rules/proto",
)

ABSEIL = [
    "absl_base",
    "absl_bits",
    "absl_btree",
    "absl_cleanup",
    "absl_flat_hash_map",
    "absl_flat_hash_set",
    "absl_inlined_vector",
    "absl_random_random",
    "absl_span",
    "absl_status",
    "absl_statusor",
    "absl_str_format",
    "absl_strings",
    "absl_synchronization",
    "absl_time",
]

system_library(
    name = "absl",
    packages = ABSEIL,
)

system_library(
    name = "grpc",
    packages = [
        "grpc++",
        "protobuf",
    ],
)

system_library(
    name = "protobuf",
    packages = ["protobuf"],
)

system_library(
    name = "prometheus",
    packages = ["prometheus-cpp-core"],
)

# Debian has no static build of Highway. node/simd/kernels.cc needs only its headers.
header_library(
    name = "highway",
    header = "hwy/highway.h",
)

# modules/library.h explains why these are static. libstdc++ stays shared, because prometheus-cpp
# needs it and Debian has no static build of that.
static_libraries(
    name = "static_libraries",
    first = [
        "jemalloc_pic",
        "stemmer",
        "utf8proc",
    ],
    packages = ABSEIL + [
        "grpc++",
        "openssl",
        "protobuf",
        "re2",
        "zlib",
    ],
    shared = [
        "atomic",
        "crypto",
        "dl",
        "m",
        "pthread",
        "rt",
        "ssl",
        "z",
        "zstd",
    ],
)

system_library(
    name = "openssl",
    packages = ["openssl"],
)

system_library(
    name = "xxhash",
    packages = ["libxxhash"],
)

system_library(
    name = "lzf",
    packages = ["liblzf"],
)

system_library(
    name = "lz4",
    packages = ["liblz4"],
)

system_library(
    name = "zstd",
    packages = ["libzstd"],
)

system_library(
    name = "jemalloc",
    packages = ["jemalloc"],
)

system_library(
    name = "cli11",
    packages = ["CLI11"],
)

system_library(
    name = "nlohmann_json",
    packages = ["nlohmann_json"],
)

header_library(
    name = "rapidjson",
    header = "rapidjson/reader.h",
)

system_library(
    name = "re2",
    packages = ["re2"],
)

header_library(
    name = "stemmer",
    header = "libstemmer.h",
    link = ["-lstemmer"],
)

header_library(
    name = "utf8proc",
    header = "utf8proc.h",
    link = ["-lutf8proc"],
)

system_library(
    name = "gtest",
    packages = [
        "gmock",
        "gtest",
        "gtest_main",
    ],
)

system_library(
    name = "benchmark",
    packages = ["benchmark"],
)

header_library(
    name = "boost",
    header = "boost/asio.hpp",
    link = ["-lpthread"],
)

rapidcheck_library(name = "rapidcheck")

system_library(
    name = "luajit",
    packages = ["luajit"],
)

system_file(
    name = "chart_js",
    path = "/usr/share/javascript/chart.js/chart.min.js",
)

compiler(name = "compiler")

# bazel/precompiled/BUILD explains why the build depends on this file.
system_file(
    name = "installed_packages",
    path = "/var/lib/dpkg/status",
)

peers(name = "peers")

shared_data(name = "shared")
