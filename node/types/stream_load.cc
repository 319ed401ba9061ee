// Streams out of files and payloads.
#include <algorithm>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "node/types/stream.h"
#include "slots/base/check.h"

namespace slotmesh::node {

// Reads a stream: blocks and what follows them, then group by group. Every number of parts is
// followed by parts of at least a byte, so a wrong one ends at the end of the bytes.
class StreamLoader final : public ValueLoader {
 public:
  explicit StreamLoader(RdbType form) : form_(form) {}

  bool Add(RdbReader& part) override {
    while (!complete() && !part.at_end()) {
      if (!Step(part)) return false;
    }
    return true;
  }
  bool complete() const override { return next_ == Next::kNothing; }
  Object* Release() override { return stream_.release(); }

 private:
  // What stands next in the bytes.
  enum class Next : uint8_t {
    kNumberOfBlocks,
    kBlock,
    kHeader,
    kGroup,
    kPending,
    kNumberOfConsumers,
    kConsumer,
    kConsumersId,
    kNumberGivenBack,
    kGivenBack,
    kNumberOfProducers,
    kProducer,
    kMark,
    kCounts,
    kNothing,
  };

  bool Step(RdbReader& part) {
    switch (next_) {
      case Next::kNumberOfBlocks:
        return part.Length(&left_) && GoOn(left_ > 0 ? Next::kBlock : Next::kHeader);
      case Next::kBlock:
        return Block(part) && GoOn(--left_ > 0 ? Next::kBlock : Next::kHeader);
      case Next::kHeader:
        return Header(part) && part.Length(&groups_) && NextGroup();
      case Next::kGroup:
        return Group(part) && part.Length(&left_) &&
               GoOn(left_ > 0 ? Next::kPending : Next::kNumberOfConsumers);
      case Next::kPending:
        return PendingEntry(part) && GoOn(--left_ > 0 ? Next::kPending : Next::kNumberOfConsumers);
      case Next::kNumberOfConsumers:
        return part.Length(&consumers_) && NextConsumer(part);
      case Next::kConsumer:
        return Consumer(part) && part.Length(&left_) &&
               (left_ > 0 ? GoOn(Next::kConsumersId) : NextConsumer(part));
      case Next::kConsumersId:
        return ConsumersId(part) && (--left_ > 0 || NextConsumer(part));
      case Next::kNumberGivenBack:
        return part.Length(&left_) && (left_ > 0 ? GoOn(Next::kGivenBack) : EndGroup(part));
      case Next::kGivenBack:
        return GivenBack(part) && (--left_ > 0 || EndGroup(part));
      case Next::kNumberOfProducers:
        return Limits(part) && part.Length(&producers_) && NextProducer();
      case Next::kProducer:
        return Text(part, &names_.emplace_back()) && part.Length(&left_) &&
               (left_ > 0 ? GoOn(Next::kMark) : NextProducer());
      case Next::kMark:
        return Mark(part) && (--left_ > 0 || NextProducer());
      case Next::kCounts:
        return Counts(part) && GoOn(Next::kNothing);
      case Next::kNothing:
        break;
    }
    return true;
  }

  bool GoOn(Next next) {
    next_ = next;
    return true;
  }
  bool NextGroup() {
    if (groups_-- > 0) return GoOn(Next::kGroup);
    return GoOn(form_ >= RdbType::kStreamListpacks4 ? Next::kNumberOfProducers : Next::kNothing);
  }
  bool NextConsumer(RdbReader& part) {
    if (consumers_-- > 0) return GoOn(Next::kConsumer);
    return form_ == RdbType::kStreamListpacks5 ? GoOn(Next::kNumberGivenBack) : EndGroup(part);
  }
  bool EndGroup(RdbReader& part) {
    if (group_->pending().size() != pending_.size()) {
      return part.Fail("a pending entry without a consumer");
    }
    pending_.clear();
    return NextGroup();
  }
  bool NextProducer() { return GoOn(producers_-- > 0 ? Next::kProducer : Next::kCounts); }

  static bool Id(RdbReader& part, StreamId* id) {
    return part.Length(&id->ms) && part.Length(&id->seq);
  }
  static bool Text(RdbReader& part, std::string* text) {
    std::string scratch;
    std::string_view bytes;
    if (!part.String(&bytes, &scratch)) return false;
    text->assign(bytes);
    return true;
  }
  static bool RawId(RdbReader& part, StreamId* id) {
    std::string_view bytes;
    if (!part.Raw(kStreamIdBytes, &bytes)) return false;
    *id = DecodeStreamId(bytes);
    return true;
  }

  bool Block(RdbReader& part) {
    Stream& stream = *stream_;
    std::string scratch;
    std::string_view bytes;
    if (!part.String(&bytes, &scratch)) return false;
    if (bytes.size() != kStreamIdBytes) return part.Fail("a stream's block without an id");
    const StreamId id = DecodeStreamId(bytes);
    if (!part.String(&bytes, &scratch)) return false;
    const std::optional<StreamBlock::Summary> block = StreamBlock::Validate(id, bytes);
    if (!block.has_value()) return part.Fail("not a stream's block");
    if (block->live == 0) return true;
    if (!stream.blocks_.empty() && id <= last_) return part.Fail("a stream out of order");
    if (stream.blocks_.empty()) stream.first_id_ = block->first;
    last_ = block->last;
    stream.size_ += block->live;
    stream.AppendBlock(id, StreamBlock(bytes));
    return true;
  }

  bool Header(RdbReader& part) {
    Stream& stream = *stream_;
    uint64_t size;
    if (!part.Length(&size) || !Id(part, &stream.last_id_)) return false;
    if (size != stream.size_) {
      // A file may be the only copy of the data, and the entries themselves have been validated.
      if (part.file() == nullptr) return part.Fail("a stream of another length");
      part.file()->corrected = "the stream's stored length differs from its number of entries";
    }
    if (stream.last_id_ < last_) return part.Fail("a stream whose last id is not the last");
    if (form_ == RdbType::kStreamListpacks) {
      stream.entries_added_ = stream.size_;
      return true;
    }
    StreamId first;  // Known already.
    return Id(part, &first) && Id(part, &stream.max_deleted_id_) &&
           part.Length(&stream.entries_added_);
  }

  bool Group(RdbReader& part) {
    std::string scratch;
    std::string_view name;
    StreamId last;
    if (!part.String(&name, &scratch) || !Id(part, &last)) return false;
    int64_t read = stream_->EstimateRead(last);
    if (form_ != RdbType::kStreamListpacks) {
      uint64_t number;
      if (!part.Length(&number)) return false;
      read = static_cast<int64_t>(number);
      if (read < StreamGroup::kReadUnknown) return part.Fail("a group that read too much");
    }
    group_ = stream_->AddGroup(name, last, read);
    return group_ != nullptr || part.Fail("two groups of one name");
  }

  bool PendingEntry(RdbReader& part) {
    StreamId id;
    StreamPending entry;
    if (!RawId(part, &id) || !part.Millis(&entry.delivered_ms) || !part.Length(&entry.deliveries)) {
      return false;
    }
    return pending_.try_emplace(id, entry).second || part.Fail("an entry pending twice");
  }

  bool Consumer(RdbReader& part) {
    std::string scratch;
    std::string_view name;
    int64_t seen;
    if (!part.String(&name, &scratch) || !part.Millis(&seen)) return false;
    if (group_->FindConsumer(name) != nullptr) {
      return part.Fail("Duplicate stream consumer detected");
    }
    consumer_ = group_->AddConsumer(name, seen);
    consumer_->active_ms = seen;
    return form_ < RdbType::kStreamListpacks3 || part.Millis(&consumer_->active_ms);
  }

  // An id of those that are pending and nobody's yet.
  bool PendingId(RdbReader& part, StreamId* id, StreamPending* entry) {
    if (!RawId(part, id)) return false;
    const auto found = pending_.find(*id);
    if (found == pending_.end() || group_->FindPending(*id) != nullptr) {
      return part.Fail("a consumer's entry that is not pending");
    }
    *entry = found->second;
    return true;
  }
  bool ConsumersId(RdbReader& part) {
    StreamId id;
    StreamPending entry;
    if (!PendingId(part, &id, &entry)) return false;
    group_->Assign(id, consumer_, std::max<int64_t>(entry.delivered_ms, 0), entry.deliveries);
    return true;
  }
  bool GivenBack(RdbReader& part) {
    StreamId id;
    StreamPending entry;
    if (!PendingId(part, &id, &entry)) return false;
    group_->GiveBack(id, entry.deliveries);
    return true;
  }

  bool Limits(RdbReader& part) {
    using Limits = StreamProducers::Limits;
    Limits limits;
    if (!part.Length(&limits.seconds) || !part.Length(&limits.marks)) return false;
    if (limits.seconds == 0 || limits.seconds > Limits::kSecondsMax || limits.marks == 0 ||
        limits.marks > Limits::kMarksMax) {
      return part.Fail("limits of producers that are out of range");
    }
    limits_ = limits;
    return true;
  }
  bool Mark(RdbReader& part) {
    StreamProducers::Mark mark{.producer = names_.back()};
    if (!Text(part, &mark.id) || !Id(part, &mark.entry)) return false;
    StreamId place = mark.entry;
    if (!marks_.empty() && marks_.back().mark.producer.data() == mark.producer.data()) {
      place = std::max(place, marks_.back().place);
    }
    marks_.push_back({std::move(mark), place});
    return true;
  }
  bool Counts(RdbReader& part) {
    uint64_t added;
    uint64_t duplicates;
    if (!part.Length(&added) || !part.Length(&duplicates)) return false;
    if (marks_.empty() && added == 0 && duplicates == 0 && limits_ == StreamProducers::Limits()) {
      return true;
    }
    StreamProducers& producers = stream_->MakeProducers();
    producers.SetLimits(limits_);
    std::stable_sort(marks_.begin(), marks_.end(),
                     [](const auto& a, const auto& b) { return a.place < b.place; });
    for (const auto& [mark, place] : marks_) {
      if (producers.Find(mark.producer, mark.id)) return part.Fail("two marks of one id");
      producers.Add(mark.producer, mark.id, mark.entry);
    }
    producers.added = added;
    producers.duplicates = duplicates;
    return true;
  }

  const RdbType form_;
  std::unique_ptr<Stream> stream_ = std::make_unique<Stream>();
  Next next_ = Next::kNumberOfBlocks;
  uint64_t left_ = 0;  // Of what stands next.
  StreamId last_;      // Of the last live entry.
  uint64_t groups_ = 0;
  uint64_t consumers_ = 0;
  StreamGroup* group_ = nullptr;  // That is being read, as is its consumer.
  StreamConsumer* consumer_ = nullptr;
  StreamGroup::Pending pending_;  // In it, of whatever consumer.
  uint64_t producers_ = 0;
  StreamProducers::Limits limits_;
  std::deque<std::string> names_;  // Of producers.
  // They come producer by producer, each in the order in which its marks are to stay; `place` says
  // where that is among all.
  struct PlacedMark {
    StreamProducers::Mark mark;
    StreamId place;
  };
  std::vector<PlacedMark> marks_;
};

std::unique_ptr<ValueLoader> NewStreamLoader(RdbType form) {
  return std::make_unique<StreamLoader>(form);
}

absl::StatusOr<Object*> LoadStream(RdbType form, RdbReader& reader, const TypeSettings&) {
  CHECK(form == RdbType::kStreamListpacks || form == RdbType::kStreamListpacks2 ||
        form == RdbType::kStreamListpacks3 || form == RdbType::kStreamListpacks4 ||
        form == RdbType::kStreamListpacks5);
  StreamLoader loader(form);
  return LoadWhole(loader, reader);
}

}  // namespace slotmesh::node
