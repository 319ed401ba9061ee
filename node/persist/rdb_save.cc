#include "node/persist/rdb_save.h"

#include "node/persist/chunk_packer.h"
#include "node/persist/command_file_writer.h"

namespace slotmesh::node {
namespace {

constexpr size_t kChunkBytes = 64 << 10;
constexpr size_t kChunkBytesInFlood = 16 << 10;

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

RdbSave::RdbSave(const SaveOptions& options) : options_(options), writer_(MakeWriter(options)) {}

absl::StatusOr<std::unique_ptr<RdbSave>> RdbSave::Start(Snapshots& snapshots,
                                                        std::unique_ptr<OutputFile>& file,
                                                        const RdbNotes& notes,
                                                        const SaveOptions& options,
                                                        std::function<void()> on_idle) {
  std::unique_ptr<RdbSave> save(new RdbSave(options));
  if (options.keys) {
    absl::StatusOr<std::unique_ptr<SnapshotWalk>> walk =
        snapshots.Begin(SlotsToWalk(options), *save);
    if (!walk.ok()) return walk.status();
    save->walk_ = *std::move(walk);
  }
  save->on_idle_ = on_idle;
  save->output_ =
      std::make_unique<RdbOutputThread>(std::move(file), OutputOf(options), std::move(on_idle));
  save->writer_->Begin(notes);
  if (!options.keys || options.modules == nullptr) return save;
  if (absl::Status begun = save->BeginModules(*options.modules); !begun.ok()) return begun;
  return save;
}

absl::Status RdbSave::BeginModules(ModuleValues& modules) {
  using Share = SnapshotWalk::ChildShare;
  const bool announces = options_.announce_in_child != nullptr;
  if (!announces && !modules.has_values() && !modules.has_aux()) return absl::OkStatus();
  // No entry may precede the child's first piece, which begins with the modules' own data.
  in_parts_ = walk_->EncodeInChild(
      modules, announces ? Share::kAllEntries : Share::kModuleValues,
      [&](ChildEncoder::Send send) { EncodeInChild(modules, send); }, on_idle_);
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
  ChunkPacker packer;
  const auto flush = [&](Kind kind) {
    RdbChunk chunk = writer->Take();
    if (!options_.output.compress) chunk.strings.clear();
    send(kind, static_cast<uint32_t>(chunk.keys), packer.Pack(chunk));
  };
  bool open = true;
  writer->set_drain([&] {
    open = true;
    flush(Kind::kOpen);
  });
  const auto close_if_due = [&] {
    if (!std::exchange(open, false) && writer->size() < kChunkBytes) return;
    flush(Kind::kClosed);
    writer->ForgetDatabase();
  };
  const auto& announce = options_.announce_in_child;
  if (announce != nullptr) announce(/*ended=*/false);
  writer->ModuleAux(modules, ModuleValues::Part::kBeforeKeys);
  close_if_due();
  if (announce != nullptr || modules.has_values()) {
    walk_->ForEachOfChild([&](const SnapshotItem& item) {
      writer->Entry(item.database, item.entry);
      close_if_due();
    });
  }
  flush(Kind::kClosed);
  writer->set_drain([&] { flush(Kind::kTrailer); });
  writer->ModuleAux(modules, ModuleValues::Part::kAfterKeys);
  flush(Kind::kTrailer);
  if (announce != nullptr) announce(/*ended=*/true);
}

void RdbSave::OnEncoded(EncodedPiece piece) {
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
  output_->Append(aside_->Take());
  aside_.reset();
  writer_->ForgetDatabase();
}

bool RdbSave::TakesInParts(const Entry& entry) const {
  if (!writer_->takes_parts(entry)) return false;
  if (!entry.is_string()) return entry.FreeEffort() >= options_.big_effort;
  return !entry.is_integer() && entry.string_length() >= options_.big_string_bytes;
}

bool RdbSave::OnPart(const SnapshotItem& item) {
  in_parts_ = true;
  const bool whole = writer_->Part(item.database, item.entry);
  if (writer_->size() >= kChunkBytes) output_->Append(writer_->Take());
  if (!whole) return false;
  in_parts_ = false;
  ++keys_;
  AppendAside();
  return true;
}

void RdbSave::OnEntry(const SnapshotItem& item) {
  ++keys_;
  if (in_parts_) {
    if (aside_ == nullptr) aside_ = MakeWriter(options_);
    return aside_->Entry(item.database, item.entry);
  }
  writer_->Entry(item.database, item.entry);
  if (writer_->size() < (output_->flooded() ? kChunkBytesInFlood : kChunkBytes)) return;
  output_->Append(writer_->Take());
  // Writers change more, and have it saved first, than the thread can take.
  output_->WaitOutFlood();
}

bool RdbSave::Step(absl::FunctionRef<bool()> out_of_time) {
  if (output_->ended()) {
    walk_.reset();  // If the disk has failed on the way.
    return true;
  }
  if (!finished_ && (walk_ == nullptr || walk_->Step(out_of_time))) {
    if (walk_ != nullptr) failure_ = walk_->status();
    walk_.reset();
    if (!failure_.ok()) return true;
    output_->Append(writer_->Take());
    for (RdbChunk& chunk : trailer_) output_->Append(std::move(chunk));
    writer_->End();
    output_->Append(writer_->Take());
    output_->Finish();
    finished_ = true;
  }
  return false;
}

absl::Status SaveRdb(const Keyspace& keyspace, std::unique_ptr<OutputFile> file,
                     const RdbNotes& notes, SaveOptions options) {
  options.form = FittingForm(keyspace, options.modules, options.form);
  RdbOutputThread output(std::move(file), OutputOf(options), [] {});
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
    keyspace.database(i).ForEach([&](int, const Entry& entry) {
      writer->Entry(i, entry);
      if (writer->size() >= kChunkBytes) drain();
    });
  }
  module_aux(ModuleValues::Part::kAfterKeys);
  writer->End();
  output.Append(writer->Take());
  output.Finish();
  output.Join();
  return output.status();
}

}  // namespace slotmesh::node
