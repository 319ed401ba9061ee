"""Many TLS handshakes at once, and resumed sessions."""

import contextlib
import select
import socket
import ssl
import unittest

from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.tls import Certificates, TlsNode
from harness.waits import wait_until

STORM = 100


@slotmesh_only("Debian's redis-server needs other options")
@expand_cases
class TlsHandshakesTest(E2eTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.certificates = Certificates(cls.folder)

    def start(self, options):
        node = TlsNode(self.certificates, self.settings, self.folder, options, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def open(self, node, context, **how):
        plain = socket.create_connection((node.host, node.port), timeout=60)
        return self.enterContext(context.wrap_socket(plain, server_hostname=node.host, **how))

    def begin_storm(self, node, connection):
        """Leaves the node stopped, with the first message of many handshakes in its sockets."""
        context = self.certificates.context()
        storm = [self.open(node, context, do_handshake_on_connect=False) for _ in range(STORM)]
        wait_until(lambda: connection.call("CLIENT", "LIST").count(b"\n") == STORM + 1, 30,
                   "the node has accepted all")
        node.process.pause()
        self.addCleanup(node.process.resume)
        for one in storm:
            one.setblocking(False)
            with contextlib.suppress(ssl.SSLWantReadError):
                one.do_handshake()
            one.settimeout(60)
        return storm

    def assert_served(self, storm):
        for one in storm:
            one.sendall(b"PING\r\n")
            self.assertEqual(one.recv(100), b"+PONG\r\n")

    def test_a_request_overtakes_the_handshakes_that_arrived_before_it(self):
        node = self.start({"io-threads": 1})
        with node.connect() as connection:
            storm = self.begin_storm(node, connection)
            connection.send_raw(b"CLIENT KILL TYPE normal\r\n")
            node.process.resume()
            self.assertEqual(connection.read(), STORM)
        answered = 0
        for one in storm:
            select.select([one], [], [], 60)
            with contextlib.suppress(ConnectionResetError):
                answered += len(socket.socket.recv(one, 1))
        self.assertLess(answered, STORM / 10)

    @cases("1", "3")
    def test_waiting_handshakes_survive_a_change_of_io_threads(self, threads):
        node = self.start({"io-threads": threads})
        with node.connect() as connection:
            storm = self.begin_storm(node, connection)
            connection.send_raw(b"CONFIG SET io-threads %d\r\n" % (4 - int(threads)))
            node.process.resume()
            self.assertEqual(connection.read(), "OK")
        self.assert_served(storm)

    @cases("TLSv1_2", "TLSv1_3")
    def test_a_resumed_session_is_still_its_certificates_user(self, version):
        node = self.start({"tls-auth-clients-user": "CN"})
        node.call("ACL", "SETUSER", "node", "on", "+@all")
        context = self.certificates.context()
        context.maximum_version = ssl.TLSVersion[version]
        session = None
        for resumes in (False, True, True):
            one = self.open(node, context, session=session)
            one.sendall(b"ACL WHOAMI\r\n")
            self.assertEqual((one.recv(100), one.session_reused), (b"$4\r\nnode\r\n", resumes))
            session = one.session

    @cases("TLSv1_2", "TLSv1_3")
    def test_no_session_is_resumed_without_caching(self, version):
        node = self.start({"tls-session-caching": "no"})
        context = self.certificates.context()
        context.maximum_version = ssl.TLSVersion[version]
        first = self.open(node, context)
        self.assert_served([first])
        second = self.open(node, context, session=first.session)
        self.assert_served([second])
        self.assertEqual((first.session.has_ticket, second.session_reused), (False, False))


if __name__ == "__main__":
    unittest.main()
