# Plans which slots and whole databases go where. Pure functions.
load("//bazel:folder.bzl", "cc_folder", "cc_program", "cc_testing", "cc_tests")
load("//bazel:optimisation.bzl", "COLD")

cc_folder(
    name = "planning",
    optimise = COLD,
    deps = [
        "//admin/load",
        "//admin/view",
        "//slots",
        "@absl",
    ],
)

cc_testing(
    name = "testing",
    deps = [":planning"],
)

cc_tests(
    name = "unit_tests",
    deps = [
        ":planning",
        ":testing",
        "//admin/view:testing",
        "//gossip/sim",
        "@rapidcheck",
    ],
)

cc_program(
    name = "load_plan_bench",
    testonly = True,
    srcs = ["load_plan_bench.cc"],
    deps = [
        ":planning",
        ":testing",
        "@benchmark",
    ],
)
