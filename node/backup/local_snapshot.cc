#include "node/backup/local_snapshot.h"

#include <filesystem>
#include <utility>

namespace slotmesh::node {
namespace {

// The file does not outlive the process, so it needs no sync.
class LocalOutput final : public OutputFile {
 public:
  explicit LocalOutput(std::shared_ptr<LocalFile> file) : file_(std::move(file)) {}

  absl::Status Write(std::string_view bytes) override { return file_->Append(bytes); }
  absl::Status Commit() override { return absl::OkStatus(); }

 private:
  const std::shared_ptr<LocalFile> file_;
};

}  // namespace

LocalSnapshot::LocalSnapshot(const Environment& environment, Options options)
    : host_(environment.save.snapshots.host()) {
  std::error_code ignored;  // Create() reports it.
  auto file = LocalFile::Create(std::filesystem::current_path(ignored));
  if (!file.ok()) {
    result_ = file.status();
    return;
  }
  file_ = *std::move(file);
  const auto may_begin = [&engine = environment.save.engine,
                          wanted = std::move(options.may_begin)] {
    return !engine.loading.any() && wanted();
  };
  const auto on_begin = [begun = std::move(options.on_begin)] {
    begun();
    return absl::OkStatus();
  };
  const auto on_end = [this](const absl::Status& status) {
    result_ = status;
    keys_ = save_->keys();
    save_.reset();
  };
  save_ = std::make_unique<BackgroundSave>(
      environment.save, BackgroundSave::Job{.file = std::make_unique<LocalOutput>(file_),
                                            .notes = environment.notes,
                                            .slots = options.slots,
                                            .may_begin = may_begin,
                                            .on_begin = on_begin,
                                            .on_end = on_end});
}

LocalSnapshot::~LocalSnapshot() {
  save_.reset();
  host_.discard(std::move(file_));
}

void LocalSnapshot::Poll() {
  if (save_ != nullptr && !save_->begun()) save_->StepSoon();
}

void LocalSnapshot::TryToBegin() {
  if (save_ != nullptr) save_->TryToBegin();
}

}  // namespace slotmesh::node
