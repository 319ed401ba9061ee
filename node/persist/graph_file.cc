#include "node/persist/graph_file.h"

#include <algorithm>
#include <utility>

#include "node/persist/aof_folder.h"
#include "node/persist/mapped_file.h"
#include "node/persist/rdb_load.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

struct GraphFile::Loading {
  explicit Loading(MappedFile mapped) : file(std::move(mapped)) {}

  MappedFile file;
  // Keys and modules' data in this file must not reach the node.
  Keyspace keys{{.databases = 1}};
  TypeSettings settings;
  RdbLoader loader{file.bytes(), keys, {.type_settings = settings}};
};

GraphFile::GraphFile(BackgroundSave::Environment environment, VectorGraphs& graphs,
                     FileRemover& remover, Log& log)
    : env_(std::move(environment)), graphs_(graphs), remover_(remover), log_(log) {}

GraphFile::~GraphFile() = default;

std::string GraphFile::PathWith(std::string_view prefix) const {
  const Config& config = env_.engine.config;
  return AofFolder(config).Path(StrCat(prefix, config.appendfilename, ".graphs"));
}

std::unique_ptr<OutputFile> GraphFile::CreateFile() const {
  return DeferredOutputFile(PathWith(""), PathWith("temp-"),
                            env_.engine.config.rdb_save_incremental_fsync);
}

void GraphFile::BeginLoading() {
  absl::StatusOr<MappedFile> file = MappedFile::Open(PathWith(""));
  exists_ = !absl::IsNotFound(file.status());
  if (file.ok()) {
    loading_ = std::make_unique<Loading>(*std::move(file));
  } else if (exists_) {
    WarnOfLoad(file.status());
  }
}

bool GraphFile::StepLoading(size_t bytes) {
  if (loading_ == nullptr) return true;
  const absl::StatusOr<bool> done = loading_->loader.Step(bytes);
  if (done.ok() && !*done) return false;
  if (done.ok()) {
    loaded_pieces_ = std::move(loading_->loader.loaded().graph_pieces);
  } else {
    WarnOfLoad(done.status());
  }
  loading_.reset();
  return true;
}

void GraphFile::WarnOfLoad(const absl::Status& status) {
  log_.Warning(StrCat("Vector indexes link their graphs again, because ", PathWith(""),
                      " cannot be read: ", ToStd(status.message()), ". No data is lost."));
}

void GraphFile::EndLoading() {
  graphs_.Restore(std::exchange(loaded_pieces_, {}));
  counted_changes_ = graphs_.Count().changes;
}

uint64_t GraphFile::FollowGraphs() {
  const VectorGraphs::Counts counts = graphs_.Count();
  const uint64_t before = std::exchange(counted_changes_, counts.changes);
  unsaved_changes_ += std::max(before, counts.changes) - std::min(before, counts.changes);
  if (counts.nodes == 0 && std::exchange(exists_, false)) remover_.Remove(PathWith(""));
  return counts.nodes;
}

void GraphFile::Tick() {
  if (save_ != nullptr) return save_->StepSoon();
  if (!env_.engine.config.appendonly || env_.engine.now_ms < next_check_ms_) return;
  next_check_ms_ = env_.engine.now_ms + kCheckMillis;
  const uint64_t nodes = FollowGraphs();
  if (nodes > 0 && unsaved_changes_ >= std::max(kChangesMin, nodes / kNodesPerChange))
    SaveInBackground();
}

void GraphFile::SaveInBackground() {
  const auto on_end = [this, changes = unsaved_changes_](const absl::Status& status) {
    OnSaved(status, changes);
    save_.reset();
  };
  save_ = std::make_unique<BackgroundSave>(
      env_, BackgroundSave::Job{.file = CreateFile(),
                                .notes = [this] { return RdbNotes{.graphs = &graphs_}; },
                                .keys = false,
                                .on_begin = [] { return absl::OkStatus(); },
                                .on_end = on_end});
}

void GraphFile::OnSaved(const absl::Status& status, uint64_t changes) {
  if (status.ok()) {
    exists_ = true;
    unsaved_changes_ -= changes;
  } else if (!has_failed_) {
    log_.Warning(
        StrCat("Cannot save the graphs of vector indexes, so a restart may link them again: ",
               ToStd(status.message())));
  }
  has_failed_ = !status.ok();
}

void GraphFile::Close() {
  save_.reset();
  const Engine& engine = env_.engine;
  if (!engine.config.appendonly || engine.loading.active) return;
  if (FollowGraphs() == 0 || unsaved_changes_ == 0) return;
  OnSaved(SaveRdb(engine.keyspace, CreateFile(), {.graphs = &graphs_}, {.keys = false}),
          unsaved_changes_);
}

}  // namespace slotmesh::node
