#include "node/replication/full_sync.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "node/engine/single_port.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {

FullSync::FullSync(const Environment& environment, Way way, const Content& content,
                   std::string mark)
    : env_(environment),
      way_(way),
      content_(content),
      mark_(std::move(mark)),
      path_(StrCat("temp-repl-", mark_, ".rdb")) {}

FullSync::~FullSync() {
  if (pipe_ != nullptr) pipe_->Abandon();
  save_.reset();
  for (Replica* replica : replicas_) {
    replica->client().host()->Close(replica->client(), /*after_replies=*/false);
  }
}

absl::StatusOr<std::unique_ptr<OutputFile>> FullSync::Create() {
  if (way_ == Way::kFile) {
    return DeferredOutputFile(path_, StrCat(path_, ".part"),
                              env_.save.engine.config.rdb_save_incremental_fsync);
  }
  const auto take = lifetime_.Guard([this] { TakePieces(); });
  pipe_ = std::make_shared<StreamPipe>([take, post = env_.save.post] { post(take); },
                                       env_.save.snapshots.buffers());
  return pipe_->MakeFile();
}

RdbNotes FullSync::Notes() const {
  if (!content_.only.empty()) return {};
  RdbNotes notes = env_.notes();
  if (!content_.functions) notes.functions.clear();
  if (!content_.keys) notes.graphs = nullptr;
  return notes;
}

absl::Status FullSync::OnBegin() {
  for (const auto& [index, number] : content_.only) {
    if (!env_.save.engine.single_port->HasCurrentKeys(index)) {
      return absl::UnavailableError(StrCat("this node does not serve database ", number, " now"));
    }
  }
  begun_ = true;
  slow_from_ms_ = env_.save.engine.now_ms +
                  absl::ToInt64Milliseconds(env_.save.snapshots.host().limits().slow_after);
  offset_ = env_.on_begin();
  for (Replica* replica : replicas_) Join(*replica);
  return absl::OkStatus();
}

absl::Status FullSync::Begin(const std::vector<Replica*>& replicas) {
  absl::StatusOr<std::unique_ptr<OutputFile>> file = Create();
  if (!file.ok()) return file.status();
  replicas_ = replicas;
  save_ = std::make_unique<BackgroundSave>(
      env_.save,
      BackgroundSave::Job{.file = *std::move(file),
                          .notes = [this] { return Notes(); },
                          .form = content_.form,
                          .keys = content_.keys,
                          .only = content_.only,
                          .on_begin = [this] { return OnBegin(); },
                          .on_end = [this](const absl::Status& status) { OnSaved(status); }});
  return absl::OkStatus();
}

bool FullSync::CanJoin(const Content& content, uint64_t kept_from) const {
  return begun_ && content == content_ && way_ == Way::kFile && kept_from <= offset_;
}

void FullSync::Join(Replica& replica) {
  if (std::find(replicas_.begin(), replicas_.end(), &replica) == replicas_.end()) {
    replicas_.push_back(&replica);
  }
  replica.BeginCopy(env_.history(), offset_);
  if (way_ == Way::kStream) replica.BeginPieces(mark_);
}

void FullSync::Forget(Replica& replica) {
  if (std::erase(replicas_, &replica) == 0 || !replicas_.empty()) return;
  // The words that tools look for.
  env_.log.Notice(way_ == Way::kStream
                      ? "Diskless rdb transfer, last replica dropped, killing fork child."
                      : "The last replica that waited for a copy has gone, it is given up.");
  const auto on_end = env_.on_end;
  on_end();
}

void FullSync::Tick(bool awaited) {
  awaited_ = awaited || env_.save.snapshots.has_waiters();
  if (pipe_ != nullptr) TakePieces();
  if (save_ != nullptr) save_->StepSoon();
}

bool FullSync::MustSpill() const {
  if (pipe_->hurried()) return true;
  const Engine& engine = env_.save.engine;
  const bool slow = engine.now_ms >= slow_from_ms_;
  if (slow && awaited_) return true;
  // A stalled replica must not starve the others until their links time out too.
  const int64_t starved_before_ms =
      engine.now_ms - engine.config.repl_timeout * kMillisPerSecond / 4;
  const auto is_held_up = [&](const Replica* replica) {
    return replica->awaits_pieces() && (slow || replica->last_ack_ms() < starved_before_ms);
  };
  return replicas_.size() > 1 && std::ranges::any_of(replicas_, is_held_up);
}

void FullSync::TakePieces() {
  const bool spills = MustSpill();
  for (const StreamPipe::Piece& piece : pipe_->Take()) {
    for (Replica* replica : replicas_) replica->SendPiece(piece);
  }
  if (!spills) return;
  for (Replica* replica : replicas_) replica->SpillPieces();
}

void FullSync::OnSaved(const absl::Status& status) {
  if (!status.ok()) {
    env_.log.Warning(StrCat("No copy for replicas: ", ToStd(status.message())));
  } else if (way_ == Way::kFile) {
    SendFile();
  } else {
    TakePieces();
    env_.log.Notice(StrCat("Diskless rdb transfer, done reading from pipe, ", replicas_.size(),
                           " replicas still up."));
    for (Replica* replica : std::exchange(replicas_, {})) replica->EndPieces(mark_);
  }
  const auto on_end = env_.on_end;
  on_end();
}

void FullSync::SendFile() {
  const int descriptor = open(path_.c_str(), O_RDONLY | O_CLOEXEC);
  struct stat about {};
  const bool known = descriptor >= 0 && fstat(descriptor, &about) == 0;
  const auto file =
      std::make_shared<OpenFile>(descriptor, known ? static_cast<uint64_t>(about.st_size) : 0);
  unlink(path_.c_str());
  if (!known) {
    env_.log.Warning(StrCat("The copy for replicas cannot be read: ", path_));
    return;
  }
  for (Replica* replica : std::exchange(replicas_, {})) replica->SendFile(file);
}

}  // namespace slotmesh::node
