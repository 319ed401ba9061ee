"""Tests of other modules that depend on how connections are served, again with I/O threads.

`e2e/run --io-threads 4` does the same for the whole suite.
"""

from harness.suite import slotmesh_only
from tests import (
    test_accept,
    test_blocking,
    test_crash,
    test_full_disk,
    test_loading,
    test_memory,
    test_pauses,
    test_replication,
    test_tls,
    test_users,
)


def with_threads(*kept):
    """Makes a subclass run the inherited tests of these names with io-threads 4."""

    def decorate(cls):
        inherited = {name for name in dir(cls) if name.startswith("test_")}
        assert inherited >= set(kept), f"{cls.__name__} lacks {set(kept) - inherited}"
        for name in inherited - set(kept):
            setattr(cls, name, None)
        cls.io_threads = 4
        return slotmesh_only("the other server has no I/O threads here")(cls)

    return decorate


@with_threads(
    "test_connected_clients_are_served_after_an_aborted_connection",
    "test_listeners_pause_while_no_descriptor_is_free",
)
class AcceptTest(test_accept.AcceptTest):
    pass


@with_threads("test_every_wait_ends", "test_who_has_gone_waits_no_more")
class BlockingTest(test_blocking.BlockingTest):
    pass


@with_threads(
    "test_a_disk_that_fails_to_sync_with_appendfsync_always",
    "test_kill_9_and_power_cuts_with_appendfsync_always",
)
class CrashTest(test_crash.CrashTest):
    pass


@with_threads("test_appendfsync_always")
class FullDiskTest(test_full_disk.FullDiskTest):
    pass


@with_threads("test_an_rdb_file_loads_while_clients_are_told_so")
class LoadingTest(test_loading.LoadingTest):
    pass


@with_threads(
    "test_a_reply_without_end_ends_at_the_limit",
    "test_the_client_that_takes_most_goes_the_others_stay",
)
class MemoryTest(test_memory.MemoryTest):
    pass


@with_threads("test_what_waits_for_a_replica_is_bounded")
class PauseTest(test_pauses.PauseTest):
    pass


@with_threads("test_a_slow_replica_is_let_go")
class ReplicationTest(test_replication.ReplicationTest):
    pass


@with_threads("test_certificates_name_users_and_renewed_files_are_read")
class TlsNodeTest(test_tls.TlsNodeTest):
    pass


@with_threads(
    "test_connections_of_removed_users_are_closed", "test_replies_cannot_pile_up_before_login"
)
class UsersTest(test_users.UsersTest):
    pass
