"""Reference data that tests take from the installed Redis and Valkey. See bazel/peer_data.bzl."""
