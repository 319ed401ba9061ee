// The stream as the engine sees every value: freeing, measuring, writing.
#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/codec/rdb_writer.h"
#include "node/types/stream.h"

namespace slotmesh::node {
namespace {

const Stream& AsStream(const Object& object) { return static_cast<const Stream&>(object); }

// What was given back and idempotent producers have a place in the newest form alone. All else is
// written in one that older servers read, too.
bool NeedsNewestForm(const Stream& stream) {
  return stream.producers() != nullptr ||
         std::any_of(stream.groups().begin(), stream.groups().end(),
                     [](const auto& group) { return !group.second->given_back().empty(); });
}

void WriteId(RdbWriter& writer, StreamId id) {
  writer.Length(id.ms);
  writer.Length(id.seq);
}

std::string_view RawId(StreamId id, char* room) {
  EncodeStreamId(id, room);
  return {room, kStreamIdBytes};
}

StreamId Further(const SerialPlace& place) { return {place.further[0], place.further[1]}; }

void SetFurther(StreamId id, SerialPlace* place) {
  place->further[0] = id.ms;
  place->further[1] = id.seq;
}

// True when all are written.
bool WriteBlocks(const Stream& stream, SerialPlace* place, size_t bytes, RdbWriter& writer) {
  char room[kStreamIdBytes];
  const size_t begin = writer.size();
  auto at = stream.blocks().begin();
  if (std::exchange(place->begun, true)) {
    at = stream.blocks().upper_bound(Further(*place));
  } else {
    writer.Length(stream.blocks().size());
  }
  for (; at != stream.blocks().end() && writer.size() - begin < bytes; ++at) {
    const auto& [id, block] = *at;
    writer.String(RawId(id, room));
    writer.String(block.pack().raw());
    SetFurther(id, place);
  }
  return at == stream.blocks().end();
}

void WriteHeader(const Stream& stream, RdbWriter& writer) {
  writer.Length(stream.size());
  WriteId(writer, stream.last_id());
  WriteId(writer, stream.first_id());
  WriteId(writer, stream.max_deleted_id());
  writer.Length(stream.entries_added());
  writer.Length(stream.groups().size());
}

// A group's own facts and what is pending in it. True when all is written.
bool WritePending(const std::string& name, const StreamGroup& group, SerialPlace* place,
                  size_t bytes, RdbWriter& writer) {
  char room[kStreamIdBytes];
  const size_t begin = writer.size();
  auto at = group.pending().begin();
  if (std::exchange(place->begun, true)) {
    at = group.pending().upper_bound(Further(*place));
  } else {
    writer.String(name);
    WriteId(writer, group.last_id);
    writer.Length(static_cast<uint64_t>(group.entries_read));
    writer.Length(group.pending().size());
    SetFurther({}, place);
  }
  for (; at != group.pending().end() && writer.size() - begin < bytes; ++at) {
    const auto& [id, pending] = *at;
    writer.Raw(RawId(id, room));
    writer.Millis(pending.given_back() ? 0 : pending.delivered_ms);
    writer.Length(pending.deliveries);
    SetFurther(id, place);
  }
  return at == group.pending().end();
}

// The consumers, each with what is pending for it. place->at is the one that was begun last. True
// when all are written.
bool WriteConsumers(const StreamGroup& group, bool newest, SerialPlace* place, size_t bytes,
                    RdbWriter& writer) {
  char room[kStreamIdBytes];
  const size_t begin = writer.size();
  const StreamGroup::Consumers& consumers = group.consumers();
  auto at = consumers.begin();
  if (std::exchange(place->begun, true)) {
    at = consumers.find(static_cast<const StreamConsumer*>(place->at)->name);
  } else {
    writer.Length(consumers.size());
    place->at = nullptr;
  }
  for (; at != consumers.end(); ++at) {
    const StreamConsumer& consumer = *at->second;
    if (std::exchange(place->at, &consumer) != &consumer) {
      writer.String(consumer.name);
      writer.Millis(consumer.seen_ms);
      if (newest) writer.Millis(consumer.active_ms);
      writer.Length(consumer.pending.size());
      SetFurther({}, place);
    }
    auto id = consumer.pending.upper_bound(Further(*place));
    for (; id != consumer.pending.end() && writer.size() - begin < bytes; ++id) {
      writer.Raw(RawId(*id, room));
      SetFurther(*id, place);
    }
    const bool whole = id == consumer.pending.end();
    if (writer.size() - begin >= bytes) return whole && std::next(at) == consumers.end();
  }
  return true;
}

// True when all is written.
bool WriteGivenBack(const StreamGroup& group, SerialPlace* place, size_t bytes, RdbWriter& writer) {
  char room[kStreamIdBytes];
  const size_t begin = writer.size();
  const StreamGroup::ByTime& all = group.given_back();
  auto at = all.begin();
  if (std::exchange(place->begun, true)) {
    at = all.upper_bound({static_cast<int64_t>(place->further[0]), kStreamIdMax});
  } else {
    writer.Length(all.size());
    place->further[0] = static_cast<uint64_t>(INT64_MIN);
  }
  for (; at != all.end() && writer.size() - begin < bytes; ++at) {
    writer.Raw(RawId(at->second, room));
    place->further[0] = static_cast<uint64_t>(at->first);
  }
  return at == all.end();
}

// The producers, each with its marks. place->at is the name of the one that was begun last. True
// when all are written.
bool WriteProducers(const StreamProducers& from, SerialPlace* place, size_t bytes,
                    RdbWriter& writer) {
  const size_t begin = writer.size();
  const StreamProducers::Producers& producers = from.producers();
  auto at = producers.begin();
  if (std::exchange(place->begun, true)) {
    at = producers.find(*static_cast<const std::string*>(place->at));
  } else {
    writer.Length(from.limits().seconds);
    writer.Length(from.limits().marks);
    writer.Length(producers.size());
    place->at = nullptr;
  }
  for (; at != producers.end(); ++at) {
    const auto& [name, producer] = *at;
    uint64_t& written = place->further[0];
    if (std::exchange(place->at, &name) != &name) {
      writer.String(name);
      writer.Length(producer.in_order.size());
      written = 0;
    }
    for (; written < producer.in_order.size() && writer.size() - begin < bytes; ++written) {
      const StreamProducers::Mark& mark = *producer.in_order[written];
      writer.String(mark.id);
      WriteId(writer, mark.entry);
    }
    const bool whole = written == producer.in_order.size();
    if (!whole || (writer.size() - begin >= bytes && std::next(at) != producers.end())) {
      return false;
    }
  }
  writer.Length(from.added);
  writer.Length(from.duplicates);
  return true;
}

// Step 0 is blocks and header. For each group follow what is pending and the consumers, in the
// newest form also what was given back; behind them all there come the producers.
struct Steps {
  Steps(const Stream& stream, RdbType form)
      : newest(form == RdbType::kStreamListpacks5),
        of_group(newest ? 3 : 2),
        last(of_group * stream.groups().size() + (newest ? 1 : 0)) {}

  const bool newest;
  const uint64_t of_group;
  const uint64_t last;
};

bool WriteStep(const Stream& stream, const Steps& steps, SerialPlace* place, size_t bytes,
               RdbWriter& writer) {
  if (place->next == 0) {
    if (!WriteBlocks(stream, place, bytes, writer)) return false;
    WriteHeader(stream, writer);
    return true;
  }
  const uint64_t number = (place->next - 1) / steps.of_group;
  if (number == stream.groups().size()) {
    const StreamProducers none;
    return WriteProducers(stream.producers() == nullptr ? none : *stream.producers(), place, bytes,
                          writer);
  }
  const auto& [name, group] = *std::next(stream.groups().begin(), static_cast<ptrdiff_t>(number));
  const uint64_t step = (place->next - 1) % steps.of_group;
  if (step == 0) return WritePending(name, *group, place, bytes, writer);
  if (step == 1) return WriteConsumers(*group, steps.newest, place, bytes, writer);
  return WriteGivenBack(*group, place, bytes, writer);
}

}  // namespace

class StreamValueType : public ValueType {
 public:
  ValueKind kind() const override { return ValueKind::kStream; }
  std::string_view name() const override { return "stream"; }
  Encoding EncodingOf(const Object&) const override { return Encoding::kStream; }
  void Free(Object* object) const override { delete static_cast<Stream*>(object); }
  size_t FreeEffort(const Object& object) const override {
    const Stream& stream = AsStream(object);
    size_t effort = stream.blocks().size() + stream.groups().size();
    for (const auto& [name, group] : stream.groups()) {
      effort += group->pending().size() + group->consumers().size();
    }
    if (stream.producers() != nullptr) effort += stream.producers()->marks().size();
    return effort;
  }
  Object* Copy(const Object& object) const override { return AsStream(object).Copy(); }
  RdbType RdbTypeOf(const Object& object) const override {
    return NeedsNewestForm(AsStream(object)) ? RdbType::kStreamListpacks5
                                             : RdbType::kStreamListpacks2;
  }
  Object* Relocate(Object* object, MemoryMover& mover, RelocationPlace* place,
                   const KeyPlace&) const override {
    StreamId next = {place->next, place->further};
    if (next == StreamId()) object = static_cast<Stream*>(object)->Relocate(mover);
    place->done = static_cast<Stream*>(object)->RelocateSome(&next, mover);
    place->next = next.ms;
    place->further = next.seq;
    return object;
  }
  size_t MemoryUsage(const Object& object, size_t samples) const override {
    return AsStream(object).MemoryUsage(samples);
  }

  void Serialise(const Object& object, RdbWriter& writer) const override {
    SerialPlace place;
    while (!SerialisePart(object, &place, SIZE_MAX, writer)) continue;
  }

  // place->next is the step; how far that is, `further` and `at` say.
  bool SerialisePart(const Object& object, SerialPlace* place, size_t bytes,
                     RdbWriter& writer) const override {
    const Stream& stream = AsStream(object);
    const Steps steps(stream, RdbTypeOf(object));
    if (!WriteStep(stream, steps, place, bytes, writer)) return false;
    place->begun = false;
    return place->next++ == steps.last;
  }

  void Digest(const Object& object, DigestSink& sink) const override {
    ListpackText text;
    AsStream(object).Walk({}, kStreamIdMax, /*backwards=*/false,
                          [&](const StreamBlock& block, const StreamEntry& entry) {
                            // With a dot, as Redis has it.
                            sink.Ordered(absl::StrCat(entry.id.ms, ".", entry.id.seq));
                            block.ForEachPair(entry, [&](ListpackValue field, ListpackValue value) {
                              sink.Ordered(field.Text(text));
                              sink.Ordered(value.Text(text));
                            });
                            return true;
                          });
  }
};

const ValueType& StreamType() {
  static const StreamValueType type;
  return type;
}

const ValueType& LosslessStreamType() {
  struct Lossless : StreamValueType {
    RdbType RdbTypeOf(const Object& /*object*/) const override {
      return RdbType::kStreamListpacks5;
    }
  };
  static const Lossless type;
  return type;
}

}  // namespace slotmesh::node
