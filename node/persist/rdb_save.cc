#include "node/persist/rdb_save.h"

#include "node/persist/chunk_packer.h"
#include "node/persist/command_file_writer.h"

namespace slotmesh::node {
namespace {

constexpr size_t kChunkBytes = 64 << 10;
// Covers the chunks that are being filled, the threads' own memory, and small objects.
constexpr size_t kFixedMemoryBytes = 1 << 20;

std::unique_ptr<SnapshotWriter> MakeWriter(const SaveOptions& options) {
  const auto write_rdb = [&](RdbFileFor reader) {
    return std::make_unique<RdbFileWriter>(options.access, options.part_bytes, reader,
                                           options.only);
  };
  switch (options.form) {
    case SnapshotForm::kRdb:
      return write_rdb(RdbFileFor::kAnybody);
    case SnapshotForm::kRedisRdb:
      return write_rdb(RdbFileFor::kRedis);
    case SnapshotForm::kValkeyRdb:
      return write_rdb(RdbFileFor::kValkey9);
    case SnapshotForm::kCommands:
      return std::make_unique<CommandFileWriter>(options.part_bytes);
  }
  return nullptr;
}

std::optional<slots::SlotSet> SlotsToWalk(const SaveOptions& options) {
  if (options.only.empty()) return options.slots;
  slots::SlotSet slots;
  for (const auto& [index, number] : options.only) slots.Add(static_cast<slots::Slot>(index));
  return slots;
}

RdbOutputThread::Options OutputOf(const SaveOptions& options) {
  RdbOutputThread::Options output = options.output;
  output.rdb = options.form != SnapshotForm::kCommands;
  output.checksum = output.checksum && output.rdb;
  return output;
}

// Writes one entry. `flush` takes the full chunks within it, so that no buffer grows to its size.
void WriteEntry(SnapshotWriter& writer, const SnapshotItem& item, bool in_parts,
                absl::FunctionRef<void()> flush) {
  if (!in_parts) return writer.Entry(item.database, item.entry);
  while (!writer.Part(item.database, item.entry)) {
    if (writer.size() >= kChunkBytes) flush();
  }
}

// Sends a writer's output from a child to its parent.
class PieceSender {
 public:
  using Kind = EncodedPiece::Kind;

  PieceSender(SnapshotWriter& writer, bool compress, ChildEncoder::Send send)
      : writer_(writer), compress_(compress), send_(send) {
    writer_.set_drain([this] { Flush(Kind::kOpen); });
  }

  void Write(const SnapshotItem& item, bool in_parts) {
    WriteEntry(writer_, item, in_parts, [this] { Flush(Kind::kOpen); });
    ++keys_;
    if (open_ || writer_.size() >= kChunkBytes) Flush(Kind::kClosed);
  }

  void Flush(Kind kind) {
    RdbChunk chunk = writer_.Take();
    if (!compress_) chunk.strings.clear();
    send_(kind, std::exchange(keys_, 0), packer_.Pack(chunk));
    open_ = kind == Kind::kOpen;
    // The parent may put other entries behind a closed piece.
    if (!open_) writer_.ForgetDatabase();
  }

 private:
  SnapshotWriter& writer_;
  const bool compress_;
  const ChildEncoder::Send send_;
  ChunkPacker packer_;
  uint32_t keys_ = 0;
  bool open_ = true;
};

}  // namespace

SnapshotForm FittingForm(const Keyspace& keyspace, const ModuleValues* modules, SnapshotForm wanted,
                         const DatabaseNumbers& only) {
  if (wanted == SnapshotForm::kCommands) return wanted;
  if (modules != nullptr && modules->has_key_metadata()) return SnapshotForm::kRedisRdb;
  if (wanted != SnapshotForm::kRdb) return wanted;
  for (const int i : keyspace.indexes()) {
    if (!only.empty() && !only.contains(i)) continue;
    if (keyspace.database(i).with_expiring_parts() > 0) return SnapshotForm::kValkeyRdb;
  }
  return wanted;
}

RdbSave::RdbSave(const SaveOptions& options, const Snapshots& snapshots)
    : host_(snapshots.host()),
      fixed_memory_(snapshots.buffers(), kFixedMemoryBytes),
      options_(options),
      writer_(MakeWriter(options)),
      aside_memory_(snapshots.buffers()) {}

RdbSave::~RdbSave() {
  if (output_ == nullptr || output_->ended()) return;
  output_->GiveUp();
  host_.discard(std::move(output_));
}

absl::StatusOr<std::unique_ptr<RdbSave>> RdbSave::Start(Snapshots& snapshots,
                                                        std::unique_ptr<OutputFile>& file,
                                                        const RdbNotes& notes,
                                                        const SaveOptions& options,
                                                        std::function<void()> on_idle) {
  std::unique_ptr<RdbSave> save(new RdbSave(options, snapshots));
  if (options.keys) {
    absl::StatusOr<std::unique_ptr<SnapshotWalk>> walk =
        snapshots.Begin(SlotsToWalk(options), *save);
    if (!walk.ok()) return walk.status();
    save->walk_ = *std::move(walk);
  }
  save->on_idle_ = on_idle;
  save->output_ = std::make_unique<RdbOutputThread>(std::move(file), OutputOf(options),
                                                    std::move(on_idle), snapshots.buffers());
  save->writer_->Begin(notes);
  save->graphs_ = notes.graphs;
  if (!options.keys || options.modules == nullptr) return save;
  if (absl::Status begun = save->BeginModules(*options.modules); !begun.ok()) return begun;
  return save;
}

absl::Status RdbSave::BeginModules(ModuleValues& modules) {
  using Share = SnapshotWalk::ChildShare;
  const bool announces = options_.announce_in_child != nullptr;
  if (!announces && !modules.has_values() && !modules.has_aux()) return absl::OkStatus();
  // No entry may precede the child's first piece, which begins with the modules' own data.
  in_parts_ = walk_->EncodeInChild(modules, announces ? Share::kAllEntries : Share::kModuleValues,
                                   [&](ChildEncoder::Send send) { EncodeInChild(modules, send); });
  if (in_parts_) return absl::OkStatus();
  if (announces) return absl::ResourceExhaustedError("cannot fork the child that modules need");
  writer_->ModuleAux(modules, ModuleValues::Part::kBeforeKeys);
  output_->Append(writer_->Take());
  writer_->ModuleAux(modules, ModuleValues::Part::kAfterKeys);
  trailer_.push_back(writer_->Take());
  return absl::OkStatus();
}

void RdbSave::EncodeInChild(ModuleValues& modules, ChildEncoder::Send send) const {
  using Kind = EncodedPiece::Kind;
  const std::unique_ptr<SnapshotWriter> writer = MakeWriter(options_);
  PieceSender sender(*writer, options_.output.compress, send);
  const auto& announce = options_.announce_in_child;
  if (announce != nullptr) announce(/*ended=*/false);
  writer->ModuleAux(modules, ModuleValues::Part::kBeforeKeys);
  sender.Flush(Kind::kClosed);
  if (announce != nullptr || modules.has_values()) {
    walk_->ForEachOfChild(
        [&](const SnapshotItem& item) { sender.Write(item, TakesInParts(item.entry)); });
  }
  sender.Flush(Kind::kClosed);
  writer->set_drain([&] { sender.Flush(Kind::kTrailer); });
  writer->ModuleAux(modules, ModuleValues::Part::kAfterKeys);
  sender.Flush(Kind::kTrailer);
  if (announce != nullptr) announce(/*ended=*/true);
}

// The child's copy of the writer knows where a begun value resumes.
void RdbSave::EncodeRest(ChildEncoder::Send send) {
  (void)writer_->Take();  // The parent appends these bytes.
  if (!writer_in_parts_) writer_->ForgetDatabase();
  PieceSender sender(*writer_, options_.output.compress, send);
  walk_->ForEachUnsaved([&](const SnapshotItem& item) {
    sender.Write(item, std::exchange(writer_in_parts_, false) || TakesInParts(item.entry));
  });
  sender.Flush(EncodedPiece::Kind::kClosed);
}

void RdbSave::OnEncoded(EncodedPiece&& piece) {
  RdbChunk chunk{.bytes = std::move(piece.bytes), .keys = piece.keys};
  if (piece.kind == EncodedPiece::Kind::kTrailer) return trailer_.push_back(std::move(chunk));
  keys_ += piece.keys;
  if (writer_->size() > 0) output_->Append(writer_->Take());
  output_->Append(std::move(chunk));
  writer_->ForgetDatabase();
  in_parts_ = piece.kind == EncodedPiece::Kind::kOpen;
  if (!in_parts_) AppendAside();
}

void RdbSave::AppendAside() {
  if (aside_ == nullptr) return;
  output_->Append(writer_->Take());
  for (RdbChunk& chunk : std::exchange(aside_chunks_, {})) output_->Append(std::move(chunk));
  aside_memory_.Set(0);
  output_->Append(aside_->Take());
  aside_.reset();
  writer_->ForgetDatabase();
}

bool RdbSave::TakesInParts(const Entry& entry) const {
  if (!writer_->takes_parts(entry)) return false;
  if (!entry.is_string()) return WeightOf(entry) >= options_.big_weight;
  return !entry.is_integer() && entry.string_length() >= options_.big_string_bytes;
}

bool RdbSave::OnPart(const SnapshotItem& item) {
  const bool whole = writer_->Part(item.database, item.entry);
  in_parts_ = writer_in_parts_ = !whole;
  if (writer_->size() >= kChunkBytes) output_->Append(writer_->Take());
  if (!whole) return false;
  ++keys_;
  AppendAside();
  return true;
}

void RdbSave::OnEntry(const SnapshotItem& item) {
  ++keys_;
  if (in_parts_ && aside_ == nullptr) aside_ = MakeWriter(options_);
  SnapshotWriter& writer = in_parts_ ? *aside_ : *writer_;
  const auto flush = [&] {
    if (!in_parts_) return output_->Append(writer.Take());
    aside_memory_.Add(aside_chunks_.emplace_back(writer.Take()).weight());
  };
  WriteEntry(writer, item, TakesInParts(item.entry), flush);
  if (writer.size() >= kChunkBytes) flush();
}

bool RdbSave::StepGraphs(absl::FunctionRef<bool()> out_of_time) {
  if (graphs_ == nullptr) return true;
  if (graph_encoder_ == nullptr) graph_encoder_ = graphs_->Encode();
  bool has_room = WantsMore();
  const auto append = [&](std::string_view piece) {
    writer_->Aux(kGraphNote, piece);
    output_->Append(writer_->Take());
    has_room = WantsMore();
  };
  do {
    if (graph_encoder_->Step(append)) return true;
  } while (has_room && !out_of_time());
  return false;
}

bool RdbSave::Step(absl::FunctionRef<bool()> out_of_time) {
  if (output_->ended()) {
    // The disk may have failed on the way.
    walk_.reset();
    graph_encoder_.reset();
    return true;
  }
  if (walk_ != nullptr) {
    if (!walk_->Step(out_of_time)) return false;
    failure_ = walk_->status();
    cow_bytes_ = walk_->cow_bytes();
    walk_.reset();
  }
  if (!failure_.ok()) return true;
  if (finished_ || !StepGraphs(out_of_time)) return false;
  output_->Append(writer_->Take());
  for (RdbChunk& chunk : trailer_) output_->Append(std::move(chunk));
  writer_->End();
  output_->Append(writer_->Take());
  output_->Finish();
  finished_ = true;
  return false;
}

absl::Status SaveRdb(const Keyspace& keyspace, std::unique_ptr<OutputFile> file,
                     const RdbNotes& notes, SaveOptions options, const BufferAccount& buffers) {
  options.form = FittingForm(keyspace, options.modules, options.form);
  RdbOutputThread output(
      std::move(file), OutputOf(options), [] {}, buffers);
  const std::unique_ptr<SnapshotWriter> writer = MakeWriter(options);
  const auto drain = [&] {
    output.Append(writer->Take());
    output.WaitForRoom();
  };
  const auto module_aux = [&](ModuleValues::Part part) {
    if (options.modules != nullptr) writer->ModuleAux(*options.modules, part);
  };
  writer->set_drain(drain);
  writer->Begin(notes);
  module_aux(ModuleValues::Part::kBeforeKeys);
  for (const int i : keyspace.indexes()) {
    if (!options.keys) break;
    keyspace.database(i).ForEach([&](int, const Entry& entry) {
      writer->Entry(i, entry);
      if (writer->size() >= kChunkBytes) drain();
    });
  }
  if (notes.graphs != nullptr) {
    const auto append = [&](std::string_view piece) {
      writer->Aux(kGraphNote, piece);
      drain();
    };
    const std::unique_ptr<GraphEncoder> encoder = notes.graphs->Encode();
    while (!encoder->Step(append)) continue;
  }
  module_aux(ModuleValues::Part::kAfterKeys);
  writer->End();
  output.Append(writer->Take());
  output.Finish();
  output.Join();
  return output.status();
}

}  // namespace slotmesh::node
