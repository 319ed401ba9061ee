#include "node/replication/replica.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <utility>

#include "node/replication/failover.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The output that one send gets. For the stream it exceeds what a socket usually holds.
constexpr uint64_t kCopyFillBytes = 2 << 20;
constexpr uint64_t kStreamFillBytes = 8 << 20;
// With `replica-full-sync-buffer-limit 0`, the spilled stream may reach this, or the data's size.
constexpr uint64_t kSpilledBytesMax = 1 << 30;

}  // namespace

OpenFile::~OpenFile() {
  if (descriptor_ >= 0) close(descriptor_);
}

std::string OpenFile::Read(uint64_t offset, size_t max) const {
  std::string bytes(std::min<uint64_t>(max, size_ - std::min(offset, size_)), '\0');
  ssize_t got = -1;
  do {
    got = pread(descriptor_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
  } while (got < 0 && errno == EINTR);
  bytes.resize(static_cast<size_t>(std::max<ssize_t>(got, 0)));
  return bytes;
}

std::string Replica::Name() const {
  const Failover::Target address = AddressOfReplica(*this);
  return StrCat(address.host, ":", address.port);
}

void Replica::Wait(int64_t now_ms) {
  state_ = State::kWaiting;
  waits_since_ms_ = now_ms;
  last_ack_ms_ = now_ms;
}

void Replica::BeginCopy(std::string_view history, uint64_t offset) {
  state_ = State::kSaving;
  catches_up_ = needs_stream();
  position_ = offset;
  const bool says_more = diverged_at_.has_value() && options_.boot != 0;
  const std::string more = says_more ? StrCat(" ", *diverged_at_) : "";
  if (!options_.old_style)
    client_.output.Append(StrCat("+FULLRESYNC ", history, " ", offset, more, "\r\n"));
  client_.host()->Flush(client_);
}

void Replica::SendFile(std::shared_ptr<const OpenFile> file) {
  state_ = State::kSending;
  last_ack_ms_ = now_ms_;
  file_ = std::move(file);
  file_position_ = 0;
  client_.output.Append(StrCat("$", file_->size(), "\r\n"));
  client_.host()->Flush(client_);
}

void Replica::BeginPieces(std::string_view mark) {
  state_ = State::kSending;
  pieces_ = MakeQueue();
  last_ack_ms_ = now_ms_;
  client_.output.Append(StrCat("$EOF:", mark, "\r\n"));
  client_.host()->Flush(client_);
}

void Replica::SendPiece(StreamPipe::Piece piece) {
  const std::string_view bytes = *piece;
  pieces_->Push({std::move(piece), bytes});
  client_.host()->Flush(client_);
}

void Replica::EndPieces(std::string_view mark) {
  pieces_ended_ = true;
  SendPiece(std::make_shared<const std::string>(mark));
}

std::unique_ptr<SpillQueue> Replica::MakeQueue() {
  const auto task = lifetime_.Guard([this] { OnQueueReady(); });
  std::error_code ignored;  // The first spill reports it.
  return std::make_unique<SpillQueue>(
      SpillQueue::Environment{env_.snapshots, env_.log, [task, post = env_.post] { post(task); },
                              std::filesystem::current_path(ignored)});
}

// The pieces in the output count for the pipe too, so a quarter of it must be enough here.
void Replica::SpillPieces() {
  if (pieces_ != nullptr && pieces_->size() >= StreamPipe::kBytesMax / 4) pieces_->Spill();
}

uint64_t Replica::ShareOfLimit() const {
  constexpr uint64_t kShareMin = 64 << 10;
  uint64_t share = kStreamFillBytes;
  const OutputLimit& limit = env_.engine.config.client_output_buffer_limit[kOutputReplica];
  for (const uint64_t bytes : {limit.hard_bytes, limit.soft_bytes}) {
    if (bytes != 0) share = std::min(share, bytes / 4);
  }
  return std::max(share, kShareMin);
}

void Replica::SpillStream() {
  uint64_t end = position_ + (spilled_ == nullptr ? 0 : spilled_->size());
  if (backlog_.end() - end < ShareOfLimit()) return;
  auto most = static_cast<uint64_t>(env_.engine.config.replica_full_sync_buffer_limit);
  if (most == 0) most = std::max(kSpilledBytesMax, env_.engine.used_memory_bytes);
  if (backlog_.end() - position_ > most) {
    catches_up_ = false;
    return env_.log.Warning(StrCat(
        "The stream for replica ", Name(), " has passed the replica-full-sync-buffer-limit of ",
        most, " bytes. Further writes count against client-output-buffer-limit."));
  }
  if (spilled_ == nullptr) spilled_ = MakeQueue();
  for (; end < backlog_.end(); end = position_ + spilled_->size())
    spilled_->Push(backlog_.Share(end));
  spilled_->Spill();
}

void Replica::GoOnline(uint64_t offset, int64_t now_ms) {
  state_ = State::kOnline;
  position_ = offset;
  last_ack_ms_ = now_ms;
  file_.reset();
  pieces_.reset();
  client_.host()->Flush(client_);
}

bool Replica::Acknowledge(uint64_t offset, uint64_t synced, int64_t now_ms) {
  last_ack_ms_ = now_ms;
  const bool news = offset > acknowledged_ || synced > synced_;
  has_acknowledged_ = true;
  acknowledged_ = std::max(acknowledged_, offset);
  synced_ = std::max(synced_, synced);
  // The file has arrived as a whole: what follows cannot be taken for a part of it.
  if (state_ == State::kSending && needs_stream() && pieces_ended_ && awaits_pieces()) {
    GoOnline(position_, now_ms);
  }
  return news;
}

void Replica::KeepAlive() {
  const bool waits = state_ == State::kWaiting || state_ == State::kSaving;
  if (!waits) return;
  client_.output.Append("\n");
  client_.host()->Flush(client_);
}

void Replica::FileSent() {
  if (options_.only_file) {
    client_.close_after_reply = true;
    return;
  }
  // A replica that got pieces goes online when it acknowledges them.
  if (pieces_ == nullptr) GoOnline(position_, now_ms_);
}

void Replica::FillFromFile(OutputBuffer& output) {
  std::string bytes = file_->Read(file_position_, std::min(kCopyFillBytes, ShareOfLimit()));
  if (bytes.empty()) {
    // The disk does not give back what it took.
    client_.host()->Close(client_, /*after_replies=*/false);
    return;
  }
  file_position_ += bytes.size();
  last_ack_ms_ = now_ms_;
  output.AppendOwned(std::move(bytes));
  if (file_position_ == file_->size()) FileSent();
}

void Replica::OnQueueReady() {
  absl::Status status;
  if (pieces_ != nullptr) status.Update(pieces_->status());
  if (spilled_ != nullptr) status.Update(spilled_->status());
  if (status.ok()) return client_.host()->Flush(client_);
  env_.log.Warning(StrCat("Closing replica ", Name(), ": ", status.message()));
  client_.host()->Close(client_, /*after_replies=*/false);
}

void Replica::FillFromPieces(OutputBuffer& output) {
  last_ack_ms_ = now_ms_;
  for (const uint64_t most = std::min(kCopyFillBytes, ShareOfLimit()); output.size() < most;) {
    Backlog::Piece piece = pieces_->Pop();
    if (piece.bytes.empty()) break;
    output.AppendShared(std::move(piece.block), piece.bytes);
  }
  if (pieces_ended_ && awaits_pieces()) FileSent();
}

void Replica::Fill(OutputBuffer& output) {
  if (state_ == State::kOnline) return FillFromStream(output);
  if (state_ != State::kSending) return;
  if (file_ != nullptr && file_position_ < file_->size() && output.empty()) FillFromFile(output);
  if (pieces_ != nullptr && !awaits_pieces()) FillFromPieces(output);
}

void Replica::FillFromStream(OutputBuffer& output) {
  for (const uint64_t most = ShareOfLimit(); output.size() < most;) {
    if (position_ == backlog_.end()) {
      catches_up_ = false;
      return spilled_.reset();
    }
    const bool was_spilled = spilled_ != nullptr && spilled_->size() > 0;
    auto [block, bytes] = was_spilled ? spilled_->Pop() : backlog_.Share(position_);
    if (bytes.empty()) return;
    position_ += bytes.size();
    if (plain_ == nullptr) [[likely]] {
      output.AppendShared(std::move(block), bytes);
      continue;
    }
    std::string plain = plain_->Take(bytes);
    if (!plain.empty()) output.AppendOwned(std::move(plain));
    if (!plain_->needs_copy()) continue;
    owner_.OnSlotsMoved(position_);
    return client_.host()->Close(client_, /*after_replies=*/false);
  }
}

uint64_t Replica::released_until() const {
  return position_ + (spilled_ == nullptr ? 0 : spilled_->size() - spilled_->tail_bytes());
}

// The backlog keeps the blocks that the output shares, so that maxmemory still exempts them.
uint64_t Replica::needs_from() const {
  const uint64_t released = released_until();
  return state_ != State::kOnline ? released
                                  : released - std::min<uint64_t>(released, client_.output.size());
}

size_t Replica::waiting_bytes() const {
  return needs_stream() ? backlog_.end() - released_until() : 0;
}

}  // namespace slotmesh::node
