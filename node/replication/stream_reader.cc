#include "node/replication/stream_reader.h"

#include <utility>

#include "node/persist/whole_databases.h"
#include "node/replication/stream_tap.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Memory for bytes that have not taken effect; what a huge command took beyond it is given back.
constexpr size_t kPendingKept = 1024 * 1024;

bool IsGetAck(Args words) {
  return words.size() >= 2 && EqualsIgnoreCase(words[0], "replconf") &&
         EqualsIgnoreCase(words[1], "getack");
}

}  // namespace

void StreamReader::Reset() {
  pending_.clear();
  parsed_ = 0;
  missing_ = {};
  in_transaction_ = false;
  transaction_.clear();
}

bool StreamReader::Writes(Args words) const {
  const Command* command = engine_.registry.Resolve(words);
  return command != nullptr && Has(command->flags(), Flag::kWrite);
}

// An async failover promotes a replica that has stopped, so stopping would lose the other writes
// too.
bool StreamReader::MaySkipWrites() const {
  const bool configured = engine_.config.write_safety == WriteSafety::kSynced;
  return !engine_.role->in_cluster() || !(configured || engine_.role->PromisesSyncedWrites());
}

bool StreamReader::Lacks(Args words) const {
  if (MaySkipWrites()) return false;
  const Command* command = engine_.registry.ResolveOriginal(words);
  if (command == nullptr) return true;
  return Has(command->flags(), Flag::kModule) && !command->subcommands().empty() &&
         words.size() > 1;
}

bool StreamReader::Run(Args words) {
  if (!engine_.disk_refusal.empty() && Writes(words)) [[unlikely]]
    handlers_.on_unsaved();
  if (handlers_.slot_commands != nullptr) {
    const absl::StatusOr<bool> taken = handlers_.slot_commands->Take(words);
    if (!taken.ok()) handlers_.on_error(words[0], ToStd(taken.status().message()));
    if (!taken.ok() || *taken) return true;
  }
  dispatcher_.Execute(client_, words, RequestOrigin::kReplication);
  if (client_.output.empty()) return true;
  const std::string_view error = ErrorIn(client_.output);
  const bool lacks = !error.empty() && Lacks(words);
  if (!error.empty() && !lacks) handlers_.on_error(words[0], error);
  client_.output.Clear();
  return !lacks;
}

void StreamReader::RunTransaction() {
  in_transaction_ = false;
  const JournalScope scope(engine_.journal);
  engine_.in_exec = true;
  for (const OwnedArgs& words : std::exchange(transaction_, {})) Run(words.view());
  engine_.in_exec = false;
}

void StreamReader::HandOn(size_t position) {
  if (handlers_.slot_commands != nullptr) handlers_.slot_commands->Settle();
  if (position == handed_on_) return;
  handlers_.on_applied(std::string_view(pending_).substr(handed_on_, position - handed_on_));
  handed_on_ = position;
}

bool StreamReader::Take(const std::vector<std::string_view>& words) {
  if (!in_transaction_) {
    in_transaction_ = EqualsIgnoreCase(words[0], "multi");
    return in_transaction_ || Run(words);
  }
  if (EqualsIgnoreCase(words[0], "exec")) {
    RunTransaction();
    return true;
  }
  transaction_.emplace_back(words);
  return !Lacks(words);
}

absl::Status StreamReader::Read(std::string_view bytes) {
  pending_ += bytes;
  if (engine_.pause.active(engine_.now_ms) != Pause::Kind::kNone) {
    // It goes on with the first bytes after the pause, or Read({}).
    if (pending_.size() <= engine_.config.client_query_buffer_limit) return absl::OkStatus();
    return absl::ResourceExhaustedError(
        "the stream has passed client-query-buffer-limit while clients are paused");
  }
  AofCommands commands(pending_, parsed_);
  if (!commands.Complete(&missing_)) return absl::OkStatus();
  std::vector<std::string_view> words;
  size_t applied = 0;
  handed_on_ = 0;
  // Keys whose time has come are the primary's to remove.
  const ExpiryMode mode = engine_.keyspace.expiry_mode();
  engine_.keyspace.set_expiry_mode(ExpiryMode::kIgnore);
  AofCommands::Step step = AofCommands::Step::kEnd;
  absl::Status status;
  while ((step = commands.Next(&words)) == AofCommands::Step::kCommand) {
    status = CheckSelect(engine_.keyspace, words);
    if (!status.ok()) break;
    if (!in_transaction_ && IsGetAck(words)) {
      HandOn(commands.position());
      handlers_.on_get_ack();
    } else if (!in_transaction_ && IsMark(words)) {
      HandOn(commands.position());
      handlers_.on_mark(words[1]);
    } else if (!Take(words)) {
      constexpr size_t kShownBytesMax = 64;
      status = absl::UnimplementedError(
          StrCat("this replica lacks the command '", words[0].substr(0, kShownBytesMax), "'"));
      break;
    }
    parsed_ = commands.position();
    if (!in_transaction_) applied = parsed_;
  }
  if (handlers_.slot_commands != nullptr) handlers_.slot_commands->Settle();
  engine_.keyspace.set_expiry_mode(mode);
  HandOn(applied);
  pending_.erase(0, applied);
  if (pending_.capacity() > kPendingKept && pending_.size() < kPendingKept / 2) {
    pending_.shrink_to_fit();
  }
  parsed_ -= applied;
  missing_ = commands.missing();
  if (missing_.words > 0) missing_.position -= applied;
  if (step == AofCommands::Step::kMalformed) {
    status = absl::DataLossError("what the primary sends is no stream of commands");
  }
  if (!status.ok()) Reset();
  return status;
}

}  // namespace slotmesh::node
