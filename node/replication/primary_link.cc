#include "node/replication/primary_link.h"

#include <unistd.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "node/engine/server_observer.h"
#include "node/replication/history.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "node/resp/request_text.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

constexpr int64_t kRetryMillis = 1000;
constexpr int64_t kUnsavedNoteMillis = 10'000;
// In a cluster: who is to be the primary has not heard of it yet.
constexpr int64_t kSoonMillis = 20;
constexpr int kSoonTriesMax = 50;
constexpr size_t kLineMax = 1024;
// Of the stream, while a file is loaded, where replicas' output buffers have no limit.
constexpr size_t kEarlyBytesMax = 256 << 20;

}  // namespace

PrimaryLink::PrimaryLink(const Environment& environment, std::string host, uint16_t port)
    : env_(environment),
      host_(std::move(host)),
      port_(port),
      path_(StrCat("temp-", env_.engine.now_ms, ".", getpid(), ".", env_.owner.port(), ".rdb")),
      client_(environment.clients.NextId(), this),
      reader_(environment.engine, environment.dispatcher, client_,
              {.on_applied = [this](std::string_view bytes) { env_.owner.Relay(bytes); },
               .on_get_ack = [this] { SendAck(); },
               .on_mark = [this](std::string_view text) { env_.owner.OnMark(text); },
               .on_error = [this](std::string_view command,
                                  std::string_view error) { OnError(command, error); },
               .on_unsaved = [this] { OnUnsaved(); },
               .slot_commands = environment.slot_commands}),
      down_since_ms_(env_.engine.now_ms) {
  client_.is_primary = true;
  client_.address = StrCat(host_, ":", port_);
  client_.created_ms = env_.engine.now_ms;
  env_.clients.Add(client_);
  Connect();
}

PrimaryLink::~PrimaryLink() { env_.clients.Remove(client_); }

void PrimaryLink::SendCommand(std::initializer_list<std::string_view> words) {
  std::string request;
  AppendRequest(request, Args(words.begin(), words.size()));
  connection_->Send(request);
}

void PrimaryLink::Connect() {
  if (env_.owner.RetainsData()) return;
  state_ = State::kConnecting;
  last_input_ms_ = env_.engine.now_ms;
  line_.clear();
  env_.log.Notice(StrCat("Connecting to PRIMARY ", host_, ":", port_));
  connection_ = env_.network.Connect(host_, port_, *this);
}

void PrimaryLink::Drop(std::string_view why) {
  if (!why.empty()) env_.log.Warning(StrCat("Connection with primary: ", why));
  const bool was_connected = connected();
  connection_.reset();
  if (receiver_ != nullptr && into_file_ == nullptr) {
    // In the words that tools know.
    env_.log.Warning(StrCat("Internal error in RDB: the copy from the primary broke off after ",
                            receiver_->received(), " bytes"));
    env_.owner.OnArrived(/*all=*/false);
  }
  receiver_.reset();
  reader_.Reset();
  std::string().swap(early_);
  close_ = false;
  state_ = State::kConnect;
  // A stream that breaks off is likely to be there again at once.
  next_try_ms_ = env_.engine.now_ms + (was_connected ? 0 : kRetryMillis);
  if (!was_connected) return;
  down_since_ms_ = env_.engine.now_ms;
  env_.owner.OnLinkChanged();
  Tell(env_.engine, &ServerObserver::OnPrimaryLink, false);
}

void PrimaryLink::OnConnected() {
  env_.dispatcher.BeginTurn();
  env_.log.Notice("PRIMARY <-> REPLICA sync started");
  state_ = State::kHandshake;
  step_ = Step::kPing;
  last_input_ms_ = env_.engine.now_ms;
  SendCommand({"PING"});
}

void PrimaryLink::OnClosed() {
  env_.dispatcher.BeginTurn();
  Drop(state_ == State::kConnecting ? StrCat("cannot reach ", host_, ":", port_)
                                    : std::string("lost"));
}

void PrimaryLink::SendHandshake() {
  const Config& config = env_.engine.config;
  const int64_t port =
      config.replica_announce_port != 0 ? config.replica_announce_port : env_.owner.port();
  step_ = config.primaryauth.empty() ? Step::kOption : Step::kAuth;
  if (!config.primaryauth.empty()) {
    if (config.primaryuser.empty()) {
      SendCommand({"AUTH", config.primaryauth});
    } else {
      SendCommand({"AUTH", config.primaryuser, config.primaryauth});
    }
  }
  SendCommand({"REPLCONF", "listening-port", StrCat(port)});
  SendCommand({"REPLCONF", "capa", "eof", "capa", "psync2"});
  // Valkey sends a file of a form that this version reads.
  SendCommand({"REPLCONF", "version", "9.0.0"});
  options_due_ = 3;
  if (!config.replica_announce_ip.empty()) {
    SendCommand({"REPLCONF", "ip-address", config.replica_announce_ip});
    ++options_due_;
  }
  const std::string process = env_.owner.process();
  if (!process.empty()) {
    SendCommand({"REPLCONF", "process", process});
    ++options_due_;
  }
  if (!env_.owner.primary_id().empty()) {
    SendCommand({"REPLCONF", "primary-id", env_.owner.primary_id()});
    ++options_due_;
  }
}

void PrimaryLink::SendSync() {
  step_ = Step::kSync;
  const std::optional<Place> place = needs_copy_ ? std::nullopt : env_.owner.WhereToGoOn();
  const std::string history = place.has_value() ? place->history : "?";
  const std::string next = place.has_value() ? StrCat(place->offset + 1) : "-1";
  env_.log.Notice(
      place.has_value()
          ? StrCat("Trying a partial resynchronization (request ", history, ":", next, ").")
          : std::string("Full resync needed: there is no data to go on from"));
  made_way_ = std::exchange(makes_way_, false);
  if (made_way_) return SendCommand({"PSYNC", history, next, "FAILOVER"});
  SendCommand({"PSYNC", history, next});
}

bool PrimaryLink::OnLine(std::string_view line) {
  const bool error = line.starts_with('-');
  switch (step_) {
    case Step::kPing:
      // Those who want a password say so here.
      if (error && !line.starts_with("-NOAUTH") && !line.starts_with("-NOPERM") &&
          !line.starts_with("-ERR operation not permitted")) {
        Drop(StrCat("error reply to PING: '", line, "'"));
        return false;
      }
      SendHandshake();
      return true;
    case Step::kAuth:
      if (error) {
        Drop(StrCat("Unable to AUTH to PRIMARY: ", line));
        return false;
      }
      step_ = Step::kOption;
      return true;
    case Step::kOption:
      if (line.starts_with("-WRONGNODE")) {
        Drop(StrCat("another node answers at ", host_, ":", port_,
                    ", so this replica keeps its data and retries"));
        return false;
      }
      if (error) env_.log.Verbose(StrCat("The primary does not understand REPLCONF: ", line));
      if (--options_due_ == 0) SendSync();
      return true;
    case Step::kSync:
      return OnSyncReply(line);
    case Step::kFile:
      return OnAnnouncement(line);
  }
  return false;
}

bool PrimaryLink::OnSyncReply(std::string_view line) {
  const std::vector<std::string> words = absl::StrSplit(ToAbsl(line), ' ');
  // After FAILOVER FORCE the new primary may lack this node's last writes. It then sends a copy.
  const bool accepted = words[0] == "+CONTINUE" || words[0] == "+FULLRESYNC";
  if (std::exchange(made_way_, false)) env_.owner.OnMakingWay(accepted);
  if (accepted) soon_tries_ = 0;
  if (words[0] == "+CONTINUE") {
    env_.log.Notice("Successful partial resynchronization with primary.");
    env_.owner.GoOn(words.size() > 1 ? words[1] : "");
    GoOnline();
    return true;
  }
  // A slotmesh primary says behind it up to where the histories are the same, if it knows.
  if (words[0] == "+FULLRESYNC" && (words.size() == 3 || words.size() == 4)) {
    const std::optional<int64_t> offset = ParseInt64(words[2]);
    const int64_t same = words.size() == 4 ? ParseInt64(words[3]).value_or(-1) : -1;
    if (words[1].size() == History::kIdDigits && offset.has_value() && *offset >= 0) {
      copy_ = {words[1], static_cast<uint64_t>(*offset)};
      env_.log.Notice(StrCat("Full resync from primary: ", words[1], ":", *offset));
      if (same >= 0) env_.owner.OnDiverged(static_cast<uint64_t>(same));
      step_ = Step::kFile;
      state_ = State::kReceiving;
      old_style_ = false;
      return true;
    }
  }
  if (line.starts_with("-ERR unknown command")) {
    env_.log.Notice("The primary does not know PSYNC, trying SYNC");
    copy_ = {History::NoId(), 0};
    step_ = Step::kFile;
    old_style_ = true;
    SendCommand({"SYNC"});
    return true;
  }
  Drop(StrCat("unexpected reply to PSYNC: ", line));
  const bool soon = env_.engine.role->in_cluster() && line.starts_with("-NOMASTERLINK");
  if (soon && soon_tries_++ < kSoonTriesMax) {
    next_try_ms_ = env_.engine.now_ms + kSoonMillis;
    env_.owner.WakeSoon(kSoonMillis);
  }
  return false;
}

bool PrimaryLink::OnAnnouncement(std::string_view line) {
  if (line.starts_with('-')) {
    Drop(StrCat("the primary gives no copy: ", line));
    return false;
  }
  const absl::Status status = BeginReceiving(line);
  if (!status.ok()) Drop(ToStd(status.message()));
  return status.ok();
}

absl::Status PrimaryLink::BeginReceiving(std::string_view announcement) {
  absl::StatusOr<CopyAnnouncement> announced = ParseAnnouncement(announcement);
  if (!announced.ok()) return announced.status();
  const std::string what =
      announced->length == 0 ? "streamed RDB" : StrCat(announced->length, " bytes");
  CopiedData* const data = env_.owner.BeginArriving(copy_, announced->length);
  if (data != nullptr) {
    receiver_ = std::make_unique<LoadingReceiver>(*data, *std::move(announced));
    into_file_ = nullptr;
  } else {
    absl::StatusOr<std::unique_ptr<FileReceiver>> file =
        FileReceiver::Create(path_, *std::move(announced));
    if (!file.ok()) return file.status();
    into_file_ = file->get();
    receiver_ = *std::move(file);
  }
  state_ = State::kReceiving;
  env_.log.Notice(StrCat("PRIMARY <-> REPLICA sync: receiving ", what, " from primary ",
                         data == nullptr ? "to disk" : "to parser"));
  if (data != nullptr) env_.log.Notice("PRIMARY <-> REPLICA sync: Loading DB in memory");
  return absl::OkStatus();
}

std::optional<size_t> PrimaryLink::Receive(std::string_view bytes) {
  const absl::StatusOr<size_t> taken = receiver_->Take(bytes);
  if (!taken.ok()) {
    Drop(ToStd(taken.status().message()));
    return std::nullopt;
  }
  if (receiver_->complete() && !Load()) return std::nullopt;
  return *taken;
}

bool PrimaryLink::Load() {
  const absl::Status status = into_file_ == nullptr ? absl::OkStatus() : into_file_->Finish();
  receiver_.reset();
  if (!status.ok()) {
    Drop(ToStd(status.message()));
    return false;
  }
  state_ = State::kLoading;
  if (into_file_ == nullptr) {
    env_.owner.OnArrived(/*all=*/true);
    return connected();
  }
  env_.log.Notice("PRIMARY <-> REPLICA sync: Loading DB in memory");
  env_.owner.BeginLoad(path_, copy_);
  return true;
}

void PrimaryLink::OnLoaded(const absl::StatusOr<int>& database) {
  unlink(path_.c_str());
  if (!database.ok()) {
    return Drop(StrCat("Failed trying to load the PRIMARY synchronization DB: ",
                       ToStd(database.status().message())));
  }
  // The connection may have ended meanwhile; the copy is good all the same.
  client_.database = *database;
  needs_copy_ = false;
  skipped_ = {};
  if (state_ != State::kLoading) return;
  env_.log.Notice("PRIMARY <-> REPLICA sync: Finished with success");
  GoOnline();
  const std::string early = std::exchange(early_, {});
  if (!early.empty()) Read(early);
  if (connection_ != nullptr) connection_->SetReading(true);
}

void PrimaryLink::GoOnline() {
  state_ = State::kConnected;
  env_.owner.OnLinkChanged();
  Tell(env_.engine, &ServerObserver::OnPrimaryLink, true);
  // What puts this replica online there.
  SendAck();
}

void PrimaryLink::SendAck() {
  if (!connected() || old_style_ || needs_copy_) return;
  next_ack_ms_ = env_.engine.now_ms + kMillisPerSecond;
  const std::string offset = StrCat(env_.owner.offset());
  if (env_.engine.config.appendonly) {
    SendCommand({"REPLCONF", "ACK", offset, "FACK", StrCat(env_.owner.synced_offset())});
  } else {
    SendCommand({"REPLCONF", "ACK", offset});
  }
}

// As much as a primary would keep for a replica.
size_t PrimaryLink::EarlyBytesMax() const {
  const Config& config = env_.engine.config;
  const uint64_t hard = config.client_output_buffer_limit[kOutputReplica].hard_bytes;
  return hard == 0 ? kEarlyBytesMax : std::max<uint64_t>(hard, config.repl_backlog_size);
}

void PrimaryLink::OnBytes(std::string_view bytes) {
  env_.dispatcher.BeginTurn();
  last_input_ms_ = env_.engine.now_ms;
  client_.last_interaction_ms = env_.engine.now_ms;
  client_.input_bytes += bytes.size();
  env_.engine.stats.primary_input_bytes += bytes.size();
  while (!bytes.empty()) {
    if (state_ == State::kConnected) return Read(bytes);
    if (state_ == State::kLoading) {
      early_ += bytes;
      // The rest waits at the primary until all is loaded.
      if (early_.size() >= EarlyBytesMax()) connection_->SetReading(false);
      return;
    }
    if (receiver_ != nullptr) {
      const std::optional<size_t> taken = Receive(bytes);
      if (!taken.has_value()) return;
      bytes.remove_prefix(*taken);
      continue;
    }
    const size_t end = bytes.find('\n');
    line_ += bytes.substr(0, end);
    if (line_.size() > kLineMax) return Drop("a line of the handshake is too long");
    if (end == std::string_view::npos) return;
    bytes.remove_prefix(end + 1);
    std::string line = std::exchange(line_, {});
    if (line.ends_with('\r')) line.pop_back();
    // Empty lines keep the connection alive.
    if (!line.empty() && !OnLine(line)) return;
  }
}

void PrimaryLink::Read(std::string_view bytes) {
  reading_ = true;
  const absl::Status status = reader_.Read(bytes);
  reading_ = false;
  if (absl::IsUnimplemented(status)) {
    stopped_at_commands_ = env_.engine.registry.version();
    return Drop(StrCat(ToStd(status.message()), ". Replication resumes when a module is loaded"));
  }
  if (!status.ok()) return Drop(ToStd(status.message()));
  if (needs_copy_) return Drop("this replica could not load a value, and needs a full copy");
  if (close_) Drop("closed by CLIENT KILL");
}

void PrimaryLink::OnError(std::string_view command, std::string_view error) {
  ++env_.engine.stats.replayed_errors;
  const std::string after = StrCat(" after processing the command '", command, "'");
  env_.log.Warning(StrCat("== CRITICAL == This replica is sending an error to its primary: '",
                          error, "'", after));
  // Other errors are harmless if the command has failed on the primary too.
  if (error == errors::kBadDataFormat && !reader_.MaySkipWrites()) {
    needs_copy_ = true;
  } else if (env_.engine.role->in_cluster()) {
    if (error == errors::kBadDataFormat) skipped_.AddUnreadableValue(env_.engine.registry);
    if (env_.engine.registry.ResolveOriginal(Args(&command, 1)) == nullptr)
      skipped_.AddUnknownCommand(command);
  }
  const Config& config = env_.engine.config;
  // One that clients write to differs from its primary anyway.
  if (!config.replica_read_only) return;
  if (config.propagation_error_behavior == PropagationError::kIgnore) return;
  env_.owner.Fail(StrCat("This replica panicked sending an error to its primary", after));
}

void PrimaryLink::OnUnsaved() {
  if (!env_.engine.config.replica_ignore_disk_write_errors) {
    return env_.owner.Fail("Replica was unable to write command to disk.");
  }
  if (env_.engine.now_ms < next_unsaved_note_ms_) return;
  next_unsaved_note_ms_ = env_.engine.now_ms + kUnsavedNoteMillis;
  env_.log.Warning("Replica is applying a command even though it is unable to write to disk.");
}

void PrimaryLink::Close(Client&, bool) {
  close_ = true;
  if (connected() && !reading_) Drop("closed by CLIENT KILL");
}

// The primary hears nothing else of a replica that loads.
void PrimaryLink::KeepAlive() {
  last_input_ms_ = env_.engine.now_ms;
  if (connection_ == nullptr || env_.engine.now_ms < next_ack_ms_) return;
  next_ack_ms_ = env_.engine.now_ms + kMillisPerSecond;
  connection_->Send("\n");
}

void PrimaryLink::Tick() {
  if (!needs_copy_ && connected() && skipped_.ModuleHasArrived(env_.engine.registry)) {
    needs_copy_ = true;
    Drop("this replica has skipped writes of a module that it now has, and needs a full copy");
  }
  const int64_t now = env_.engine.now_ms;
  if (env_.engine.loading.active && receiver_ == nullptr) return KeepAlive();
  if (close_) Drop("closed by CLIENT KILL");
  if (state_ == State::kConnect) {
    if (now >= next_try_ms_ && stopped_at_commands_ != env_.engine.registry.version()) Connect();
    return;
  }
  if (now - last_input_ms_ > env_.engine.config.repl_timeout * kMillisPerSecond) {
    return Drop(connected() ? "PRIMARY timeout: no data nor PING received..."
                            : "Timeout connecting to the PRIMARY...");
  }
  if (now >= next_ack_ms_) SendAck();
  // A pause may have ended with nothing to come.
  if (connected() && reader_.pending_bytes() != 0) Read({});
}

}  // namespace slotmesh::node
