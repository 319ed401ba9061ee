# The certificates, bundles and files from which machines run a cluster.
load("//bazel:folder.bzl", "cc_folder", "cc_tests")
load("//bazel:fuzz.bzl", "fuzz_test")
load("//bazel:optimisation.bzl", "ONCE")
load("//bazel:proto.bzl", "cc_grpc_library")

cc_grpc_library(
    name = "setup_proto",
    srcs = ["setup.proto"],
    services = None,
)

genrule(
    name = "embed_alert_rules",
    srcs = ["//admin/monitoring:alerts.yml"],
    outs = ["alert_rules.cc"],
    cmd = """{
  echo '#include "admin/setup/alert_rules.h"'
  printf 'const char* const slotmesh::admin::setup::kAlertRules = R"yaml('
  cat $<
  echo ')yaml";'
} >$@""",
)

cc_folder(
    name = "setup",
    generated = ["alert_rules.cc"],
    optimise = ONCE,
    deps = [
        ":setup_proto",
        "//admin/session",
        "//admin/store",
        "//admin/view",
        "//gossip/bus",
        "//node/config",
        "//node/resp",
        "//slots",
        "@absl",
        "@openssl",
        "@protobuf",
    ],
)

cc_tests(
    name = "unit_tests",
    deps = [":setup"],
)

fuzz_test(
    name = "bundle_fuzz_test",
    corpus = glob(["corpus/*"]),
    deps = [":setup"],
)
