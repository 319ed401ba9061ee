#include "node/search/local/graph_keeper.h"

#include <deque>
#include <optional>
#include <utility>

#include "node/persist/rdb_file_reader.h"
#include "slots/base/strings.h"
#include "slots/whole_slots.h"

namespace slotmesh::node::search {
namespace {

std::vector<FieldId> FieldsWithGraphs(const IndexUpdater& updater) {
  std::vector<FieldId> ids;
  const std::vector<Field>& fields = updater.definition()->fields;
  for (size_t id = 0; id < fields.size(); ++id) {
    if (fields[id].type == FieldType::kVector &&
        fields[id].vector.algorithm == VectorOptions::Algorithm::kHnsw) {
      ids.push_back(static_cast<FieldId>(id));
    }
  }
  return ids;
}

std::string GraphNameOf(const IndexUpdater& updater, FieldId field) {
  const Definition& definition = *updater.definition();
  return GraphName(updater.database(), definition, definition.fields[field]);
}

// Null unless the field's graph is being restored.
std::shared_ptr<const StoredGraph> StoredGraphOf(const IndexUpdater& updater, FieldId field) {
  const auto found = updater.restorers().find(field);
  return found == updater.restorers().end() ? nullptr : found->second.stored();
}

// Encodes one graph after the other. Only that one is frozen.
class AllGraphsEncoder final : public GraphEncoder {
 public:
  explicit AllGraphsEncoder(const LocalIndexes& indexes) {
    for (const std::shared_ptr<LiveIndex>& index : indexes.All()) {
      for (const FieldId field : FieldsWithGraphs(index->updater()))
        left_.push_back({index, field});
    }
  }
  ~AllGraphsEncoder() override { Thaw(); }
  AllGraphsEncoder(const AllGraphsEncoder&) = delete;
  AllGraphsEncoder& operator=(const AllGraphsEncoder&) = delete;

  bool Step(Emit emit) override {
    if (stored_ != nullptr && next_piece_ < stored_->pieces.size()) {
      emit(stored_->pieces[next_piece_++]);
    } else if (frozen_ != nullptr && *frozen_ != nullptr && writer_->nodes() < (*frozen_)->size()) {
      if (const std::optional<std::string> piece = writer_->WriteNode(**frozen_)) emit(*piece);
    } else {
      Thaw();
      if (left_.empty()) return true;
      BeginNextGraph();
    }
    return false;
  }

 private:
  void BeginNextGraph() {
    const FieldId field = left_.front().second;
    index_ = left_.front().first;
    left_.pop_front();
    const std::shared_ptr<LiveIndex> index = index_.lock();
    if (index == nullptr) return;
    // A graph that is not restored yet is passed on as it was loaded.
    stored_ = StoredGraphOf(index->updater(), field);
    next_piece_ = 0;
    if (stored_ != nullptr) return;
    frozen_ = index->updater().index().vectors(field).Freeze();
    writer_.emplace(GraphNameOf(index->updater(), field));
  }

  void Thaw() {
    if (std::exchange(frozen_, nullptr) == nullptr) return;
    if (const std::shared_ptr<LiveIndex> index = index_.lock()) index->OnGraphThawed();
  }

  std::deque<std::pair<std::weak_ptr<LiveIndex>, FieldId>> left_;
  std::weak_ptr<LiveIndex> index_;
  std::shared_ptr<const StoredGraph> stored_;
  size_t next_piece_ = 0;
  VectorIndex::FrozenGraph frozen_;
  std::optional<GraphWriter> writer_;  // Of `frozen_`.
};

}  // namespace

std::unique_ptr<GraphEncoder> GraphKeeper::Encode() const {
  return std::make_unique<AllGraphsEncoder>(indexes_);
}

void GraphKeeper::Restore(std::vector<std::string> pieces) {
  waiting_.clear();
  for (StoredGraph& graph : GroupPieces(std::move(pieces))) {
    loaded_nodes_ += graph.nodes;
    auto shared = std::make_shared<const StoredGraph>(std::move(graph));
    waiting_[shared->name] = shared;
  }
  wait_end_ns_ = now_ns() + kWaitNanosMax;
  Offer();
}

void GraphKeeper::Offer() {
  if (waiting_.empty() && waiting_bytes_ == 0) return;
  if (now_ns() >= wait_end_ns_) waiting_.clear();
  for (const std::shared_ptr<LiveIndex>& index : indexes_.All()) GiveWaitingGraphsTo(*index);
  uint64_t bytes = 0;
  for (const auto& [name, graph] : waiting_) bytes += graph->bytes;
  indexes_.memory().Change(/*database=*/0, {.uncounted = std::exchange(waiting_bytes_, bytes)},
                           {.uncounted = bytes});
  if (!waiting_.empty()) WakeAt(wait_end_ns_);
}

void GraphKeeper::GiveWaitingGraphsTo(LiveIndex& index) {
  const Definition& definition = *index.updater().definition();
  // The index of a whole database is not the number that its clients select.
  const int number = index.updater().database();
  const std::string database =
      slots::IsWholeSlot(number) ? "a whole database" : StrCat("database ", number);
  GraphRestorers restorers;
  for (const FieldId field : FieldsWithGraphs(index.updater())) {
    auto graph = waiting_.extract(GraphNameOf(index.updater(), field));
    if (graph.empty()) continue;
    const std::string subject =
        StrCat("The graph of field ", ShownKey(definition.fields[field].name), " in index ",
               ShownKey(definition.name), " of ", database, " ");
    restorers.try_emplace(
        field, std::move(graph.mapped()),
        [&log = log_, subject](std::string_view outcome) { log.Notice(StrCat(subject, outcome)); });
  }
  if (!restorers.empty()) index.OnAllReplaced(std::move(restorers));
}

VectorGraphs::Counts GraphKeeper::Count() const {
  Counts counts = {.changes = loaded_nodes_};
  for (const auto& [name, graph] : waiting_) counts.nodes += graph->nodes;
  for (const std::shared_ptr<LiveIndex>& index : indexes_.All()) {
    const IndexUpdater& updater = index->updater();
    for (const FieldId field : FieldsWithGraphs(updater)) {
      const VectorIndex& vectors = updater.index().vectors(field);
      const std::shared_ptr<const StoredGraph> stored = StoredGraphOf(updater, field);
      counts.nodes += stored != nullptr ? stored->nodes : vectors.graph_size();
      counts.changes += vectors.graph_changes();
    }
  }
  return counts;
}

}  // namespace slotmesh::node::search
