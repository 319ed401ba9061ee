"""A record of the RESP traffic through a Balancer: errors, closed connections and popped jobs."""

import collections
import dataclasses
import threading

from harness.resp import Push, RespError, parse_available


@dataclasses.dataclass(frozen=True)
class Event:
    """Something that happened to one connection."""

    phase: str
    port: int  # Of the server.
    database: int
    command: str  # The oldest request without a reply. Empty if there was none.
    text: str = ""


class WireLog:
    """Thread-safe. The lists only grow. `phase` is the test's name for the present fault."""

    def __init__(self, kept_commands: set[str]) -> None:
        self.phase = "start"
        self.kept_commands = kept_commands
        self.replies: list[Event] = []  # To `kept_commands`.
        self.errors: list[Event] = []
        self.cuts: list[Event] = []  # The server closed the connection.
        # The server may have run these requests, although their replies never arrived.
        self.interrupted: list[Event] = []
        self.lock = threading.Lock()
        self.conversations: set[Conversation] = set()

    def open(self, port: int) -> "Conversation":
        conversation = Conversation(self, port)
        with self.lock:
            self.conversations.add(conversation)
        return conversation

    def note_crash(self) -> None:
        """Counts all unanswered requests as interrupted. Call it right after a server is killed.

        A blocked client of another node stays connected, although the reply that the dead server
        had for it is lost.
        """
        with self.lock:
            for conversation in self.conversations:
                conversation.note_interruption()


class Conversation:
    """Pairs the requests of one connection with their replies."""

    def __init__(self, log: WireLog, port: int) -> None:
        self._log = log
        self._port = port
        self._database = 0
        self._unanswered: collections.deque[str] = collections.deque()
        self._interruption_noted = False  # For the oldest unanswered request.
        self._partial_request = b""
        self._partial_reply = b""

    def on_requests(self, data: bytes) -> None:
        requests, self._partial_request = parse_available(self._partial_request + data)
        with self._log.lock:
            for name, *arguments in requests:
                self._unanswered.append(name.decode().upper())
                if self._unanswered[-1] == "SELECT":
                    self._database = int(arguments[0])

    def on_replies(self, data: bytes) -> None:
        replies, self._partial_reply = parse_available(self._partial_reply + data)
        with self._log.lock:
            for reply in replies:
                if not isinstance(reply, Push):
                    self._on_reply(reply)

    def on_end(self, by_server: bool) -> None:
        with self._log.lock:
            self._log.conversations.remove(self)
            self.note_interruption()
            if by_server:
                self._log.cuts.append(self._event())

    def note_interruption(self) -> None:
        """REQUIRES: the caller holds the log's lock."""
        if self._unanswered and not self._interruption_noted:
            self._log.interrupted.append(self._event())
            self._interruption_noted = True

    def _on_reply(self, reply: object) -> None:
        for part in reply if isinstance(reply, list) else [reply]:
            if isinstance(part, RespError):
                self._log.errors.append(self._event(str(part)))
        # A message to a RESP2 subscriber answers no request.
        if self._unanswered:
            if reply and self._unanswered[0] in self._log.kept_commands:
                self._log.replies.append(self._event(repr(reply)))
            self._unanswered.popleft()
            self._interruption_noted = False

    def _event(self, text: str = "") -> Event:
        command = self._unanswered[0] if self._unanswered else ""
        return Event(self._log.phase, self._port, self._database, command, text)
