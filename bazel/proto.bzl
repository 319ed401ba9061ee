"""C++ code from .proto files: messages and gRPC services, by the system's protoc."""

load("//bazel:folder.bzl", "grouped_library")
load("//bazel:optimisation.bzl", "COLD")

_MESSAGE_SUFFIXES = [".pb.h", ".pb.cc"]
_SERVICE_SUFFIXES = [".grpc.pb.h", ".grpc.pb.cc"]

def cc_grpc_library(name, srcs, deps = [], services = COLD):
    """A cc_library with the messages and gRPC services of `srcs`.

    Include as "package/path/file.pb.h" and "package/path/file.grpc.pb.h". A .proto file names
    another one by its path from the repository's root.

    Args:
      name: the library.
      srcs: one .proto file of this package. The code of several cannot share a group.
      deps: cc_grpc_library targets whose .proto files these import.
      services: the level of bazel/optimisation.bzl for the code of the gRPC services. None
        generates only the messages, and the library then needs no gRPC.
    """
    native.filegroup(
        name = name + "_protos",
        srcs = srcs + [dep + "_protos" for dep in deps],
        visibility = ["//visibility:public"],
    )
    suffixes = _MESSAGE_SUFFIXES + (_SERVICE_SUFFIXES if services else [])
    outs = [src[:-len(".proto")] + suffix for src in srcs for suffix in suffixes]
    native.genrule(
        name = name + "_generated",
        srcs = srcs + [":" + name + "_protos"],
        outs = outs,
        cmd = " ".join([
            "/usr/bin/protoc",
            "--proto_path=.",
            "--plugin=protoc-gen-grpc=/usr/bin/grpc_cpp_plugin",
            "--cpp_out=$(GENDIR)",
            "--grpc_out=$(GENDIR)" if services else "",
        ] + [
            "$(location {})".format(src)
            for src in srcs
        ]),
        visibility = ["//visibility:private"],
    )
    levels = {out: services for out in outs if out.endswith(".grpc.pb.cc")}
    libraries = ["@grpc", "@protobuf"] if services else ["@protobuf"]
    grouped_library(name, outs, COLD, levels, deps + libraries)
