#include "admin/writer/encoded_value.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "node/codec/crc64.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"
#include "node/types/load_value.h"
#include "node/types/module_form.h"
#include "node/types/stream_id.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

using node::RdbType;
using node::ValueKind;

constexpr uint64_t kLoadedItemBytes = 16;
constexpr size_t kReleasedAtOnceBytes = 1 << 20;

// REQUIRES: shape[open] is an opening bracket.
size_t ClosingBracket(std::string_view shape, size_t open) {
  size_t at = open + 1;
  for (; shape[at] != ')'; ++at) {
    if (shape[at] == '(') at = ClosingBracket(shape, at);
  }
  return at;
}

// Passes over a value in RDB encoding and measures it. It loads and expands nothing. Any input is
// safe. After a failed call, the walk is unusable.
class ValueWalk {
 public:
  // Borrows both.
  ValueWalk(std::string_view bytes, const ReleaseBytes& release)
      : bytes_(bytes), release_(release), reader_(bytes) {}

  // Passes the items of `shape`, which has the letters of node::RdbForm::shape. It adds `c` for an
  // array's cursor and `e` for the text of an array's element. False for malformed bytes, and for
  // the letters t, r and p.
  bool Pass(std::string_view shape);
  // For the items that the caller reads itself.
  node::RdbReader& reader() { return reader_; }

  // Estimates the memory that the passed items take when loaded. Compression does not change it.
  uint64_t loaded_bytes() const { return loaded_bytes_; }
  // The expanded size of the longest string so far.
  uint64_t longest_string() const { return longest_string_; }

 private:
  bool PassItem(char letter);
  bool PassString();
  bool PassModuleItems();
  bool Repeat(uint64_t count, std::string_view shape);

  const std::string_view bytes_;
  const ReleaseBytes& release_;
  node::RdbReader reader_;
  size_t released_ = 0;
  uint64_t loaded_bytes_ = 0;
  uint64_t longest_string_ = 0;
};

bool ValueWalk::PassString() {
  constexpr uint8_t kPacked = 0xc0;
  constexpr uint8_t kCompressed = kPacked | static_cast<uint8_t>(node::RdbStringForm::kLzf);
  if (reader_.at_end()) return false;
  auto first = static_cast<uint8_t>(bytes_[reader_.position()]);
  uint64_t stored = 0;
  uint64_t expanded = 0;
  if (first < kPacked) {
    if (!reader_.Length(&stored)) return false;
    expanded = stored;
  } else if (first < kCompressed) {
    stored = 1 + (uint64_t{1} << (first - kPacked));
  } else if (first > kCompressed || !reader_.Byte(&first) || !reader_.Length(&stored) ||
             !reader_.Length(&expanded)) {
    return false;
  }
  loaded_bytes_ += expanded;
  longest_string_ = std::max(longest_string_, expanded);
  std::string_view unused;
  return reader_.Raw(stored, &unused);
}

bool ValueWalk::PassModuleItems() {
  constexpr std::string_view kByOpcode[] = {"", "l", "l", "4", "8", "s"};
  uint64_t opcode = 0;
  do {
    if (!reader_.Length(&opcode) || opcode >= std::size(kByOpcode) || !Pass(kByOpcode[opcode]))
      return false;
  } while (opcode != 0);
  return true;
}

bool ValueWalk::PassItem(char letter) {
  constexpr std::string_view kByTextForm = "s88s";
  loaded_bytes_ += kLoadedItemBytes;
  uint64_t number = 0;
  std::string_view unused;
  switch (letter) {
    case 's':
      return PassString();
    case 'l':
      return reader_.Length(&number);
    case '4':
    case '8':
      return reader_.Raw(letter - '0', &unused);
    case 'i':
      return reader_.Raw(node::kStreamIdBytes, &unused);
    case 'm':
      return PassModuleItems();
    case 'a':
      return reader_.Length(&number) && PassItem('c') && Repeat(number, "le");
    case 'c':
      return reader_.Length(&number) && (number == 0 || reader_.Length(&number));
    case 'e':
      return reader_.Length(&number) && number < kByTextForm.size() &&
             PassItem(kByTextForm[number]);
    default:
      return false;
  }
}

// Each item takes at least a byte, so a wrong count ends with the bytes.
bool ValueWalk::Repeat(uint64_t count, std::string_view shape) {
  while (count > 0 && Pass(shape)) --count;
  return count == 0;
}

bool ValueWalk::Pass(std::string_view shape) {
  if (release_ && reader_.position() - released_ >= kReleasedAtOnceBytes)
    release_(reader_.Since(std::exchange(released_, reader_.position())));
  for (size_t at = 0; at < shape.size(); ++at) {
    if (shape[at] != '(') {
      if (!PassItem(shape[at])) return false;
      continue;
    }
    const size_t first = at + 1;
    at = ClosingBracket(shape, at);
    uint64_t count = 0;
    if (!reader_.Length(&count) || !Repeat(count, shape.substr(first, at - first))) return false;
  }
  return true;
}

struct PartedForm {
  RdbType form;
  ValueKind kind;
  std::string_view element_shape = {};
};

// The forms in which servers write large values.
constexpr PartedForm kPartedForms[] = {
    {RdbType::kString, ValueKind::kString},
    {RdbType::kModule2, ValueKind::kModule},
    {RdbType::kList, ValueKind::kList, "s"},
    {RdbType::kListQuicklist, ValueKind::kList, "s"},
    {RdbType::kListQuicklist2, ValueKind::kList, "ls"},
    {RdbType::kSet, ValueKind::kSet, "s"},
    {RdbType::kZset2, ValueKind::kZset, "s8"},
    {RdbType::kHash, ValueKind::kHash, "ss"},
    {RdbType::kHash2, ValueKind::kHash, "ss8"},
    {RdbType::kHashExpiries, ValueKind::kHash, "lss"},
    {RdbType::kArray, ValueKind::kArray, "le"},
    {RdbType::kStreamListpacks, ValueKind::kStream, "ss"},
    {RdbType::kStreamListpacks2, ValueKind::kStream, "ss"},
    {RdbType::kStreamListpacks3, ValueKind::kStream, "ss"},
    {RdbType::kStreamListpacks4, ValueKind::kStream, "ss"},
    {RdbType::kStreamListpacks5, ValueKind::kStream, "ss"},
};

absl::StatusOr<LoadedValue> LoadSlice(RdbType form, std::string_view body) {
  node::RdbFileState file;  // With it, the loader corrects the length of a stream.
  node::RdbReader reader(body);
  reader.set_file(&file);
  ASSIGN_OR_RETURN(node::Object* const object, node::LoadValue(form, reader,
                                                               {.hash_max_listpack_entries = 0,
                                                                .zset_max_listpack_entries = 0}));
  return LoadedValue(object);
}

// Completes a stream's blocks to a body of the form kStreamListpacks.
void EndStreamSlice(node::RdbWriter& writer) {
  writer.Length(0);           // The length.
  writer.Length(UINT64_MAX);  // The two halves of the last id.
  writer.Length(UINT64_MAX);
  writer.Length(0);  // The groups.
}

// The bytes of the next items. REQUIRES: an earlier walk has passed them.
std::string_view TakeItems(ValueWalk& walk, std::string_view shape) {
  const size_t begin = walk.reader().position();
  walk.Pass(shape);
  return walk.reader().Since(begin);
}

absl::Status CutIntoParts(std::string_view bytes, ByteSink sink) {
  absl::Status status;
  for (size_t at = 0; status.ok() && at < bytes.size(); at += EncodedValue::kPartBytes)
    status = sink(bytes.substr(at, EncodedValue::kPartBytes));
  return status;
}

}  // namespace

std::optional<EncodedValue> EncodedValue::AtStartOf(RdbType form, std::string_view bytes,
                                                    const ReleaseBytes& release) {
  const auto* const row = std::ranges::find(kPartedForms, form, &PartedForm::form);
  if (row == std::end(kPartedForms)) return std::nullopt;
  ValueWalk walk(bytes, release);
  if (!walk.Pass(node::RdbFormOf(form).shape + 1)) return std::nullopt;  // Without the key.
  EncodedValue value;
  const node::ValueType* const built_in =
      form == RdbType::kModule2 ? node::BuiltInTypeOf(node::RdbReader(bytes), {}) : nullptr;
  value.kind_ = built_in != nullptr ? built_in->kind() : row->kind;
  value.stored_form_ = form;
  value.element_shape_ = row->element_shape;
  value.body_ = walk.reader().Since(0);
  value.loaded_bytes_ = walk.loaded_bytes();
  value.longest_string_ = walk.longest_string();
  value.release_ = release;
  return value;
}

EncodedValue EncodedValue::OfPayload(std::string_view payload) {
  EncodedValue value;
  if (const auto dumped = node::OpenDump(payload); dumped.ok()) {
    std::optional<EncodedValue> known = AtStartOf(dumped->type, dumped->body, nullptr);
    if (known.has_value() && known->body_.size() == dumped->body.size()) value = *std::move(known);
    if (!dumped->metadata.empty()) value.metadata_ = payload.substr(0, 1 + dumped->metadata.size());
  }
  value.payload_ = payload;
  return value;
}

RdbType EncodedValue::form() const {
  return stored_form_ == RdbType::kHashExpiries ? RdbType::kHash2 : stored_form_;
}

absl::Status EncodedValue::WriteInParts(std::string_view bytes, ByteSink sink) const {
  return CutIntoParts(bytes, [&](std::string_view part) {
    absl::Status taken = sink(part);
    if (release_) release_(part);
    return taken;
  });
}

// Redis puts a deadline before its field, as 1 plus its distance from a base. Valkey puts it
// behind.
absl::Status EncodedValue::RewriteFields(bool for_redis, ByteSink sink) const {
  const bool of_redis = stored_form_ == RdbType::kHashExpiries;
  ValueWalk walk(body_, release_);
  int64_t base = 0;
  uint64_t left = 0;
  if (of_redis) walk.reader().Millis(&base);
  walk.reader().Length(&left);
  std::string part;
  node::RdbWriter writer(&part);
  if (for_redis) writer.Millis(0);
  writer.Length(left);
  absl::Status status;
  for (; status.ok() && left > 0; --left) {
    uint64_t distance = 0;
    if (of_redis) walk.reader().Length(&distance);
    int64_t deadline =
        distance == 0 ? node::kRdbNoExpiry : static_cast<int64_t>(base + distance - 1);
    const std::string_view pair = TakeItems(walk, "ss");
    if (!of_redis) walk.reader().Millis(&deadline);
    if (deadline != node::kRdbNoExpiry) deadline = Shifted(deadline);
    if (for_redis) writer.Length(static_cast<uint64_t>(deadline) + 1);
    if (part.size() + pair.size() < kPartBytes) {
      writer.Raw(pair);
    } else {
      status = CutIntoParts(part, sink);
      if (status.ok()) status = WriteInParts(pair, sink);
      part.clear();
    }
    if (!for_redis) writer.Millis(deadline);
  }
  return status.ok() ? CutIntoParts(part, sink) : status;
}

absl::Status EncodedValue::WriteBody(bool for_redis, ByteSink sink) const {
  return form() == RdbType::kHash2 ? RewriteFields(for_redis, sink) : WriteInParts(body_, sink);
}

absl::Status EncodedValue::WritePayload(ByteSink sink) const {
  if (!payload_.empty()) return CutIntoParts(payload_, sink);
  uint64_t checksum = 0;
  const auto summed = [&](std::string_view part) {
    checksum = node::Crc64(checksum, part);
    return sink(part);
  };
  const std::string head = metadata_ + static_cast<char>(form());
  absl::Status status = CutIntoParts(head, summed);
  if (status.ok()) status = WriteBody(/*for_redis=*/false, summed);
  if (!status.ok()) return status;
  const uint16_t version = node::DumpVersionOf(static_cast<RdbType>(head.front()));
  std::string footer = {static_cast<char>(version), static_cast<char>(version >> 8)};
  node::RdbWriter(&footer).Millis(static_cast<int64_t>(node::Crc64(checksum, footer)));
  return sink(footer);
}

uint64_t EncodedValue::CountPayloadBytes() const {
  if (!payload_.empty()) return payload_.size();
  uint64_t bytes = metadata_.size() + 1 + node::kDumpFooterSize;
  const auto count = [&bytes](std::string_view part) {
    bytes += part.size();
    return absl::OkStatus();
  };
  WriteBody(/*for_redis=*/false, count).IgnoreError();
  return bytes;
}

absl::Status EncodedValue::WriteText(ByteSink sink) const {
  node::RdbReader reader(body_);
  std::string_view text;
  std::string expanded;
  if (!reader.String(&text, &expanded)) return reader.status();
  return expanded.empty() ? WriteInParts(text, sink) : CutIntoParts(text, sink);
}

absl::Status EncodedValue::ForEachSlice(
    absl::FunctionRef<absl::Status(const node::Object&)> visit) const {
  const bool is_stream = kind_ == ValueKind::kStream;
  const auto load = [&](std::string_view body) {
    const auto slice = LoadSlice(is_stream ? RdbType::kStreamListpacks : stored_form_, body);
    return slice.ok() ? visit(**slice) : slice.status();
  };
  if (element_shape_.empty()) return load(body_);
  ValueWalk walk(body_, release_);
  const std::string_view base = TakeItems(walk, stored_form_ == RdbType::kHashExpiries ? "8" : "");
  uint64_t left = 0;
  walk.reader().Length(&left);
  const std::string_view cursor = TakeItems(walk, kind_ == ValueKind::kArray ? "c" : "");
  std::string body;
  node::RdbWriter writer(&body);
  while (left > 0) {
    const size_t begin = walk.reader().position();
    const uint64_t loaded = walk.loaded_bytes();
    uint64_t count = 0;
    for (; count < left && walk.loaded_bytes() - loaded < kPartBytes; ++count)
      walk.Pass(element_shape_);
    left -= count;
    body = base;
    writer.Length(count);
    writer.Raw(cursor);
    writer.Raw(walk.reader().Since(begin));
    if (is_stream) EndStreamSlice(writer);
    RETURN_IF_ERROR(load(body));
  }
  return absl::OkStatus();
}

absl::StatusOr<LoadedValue> EncodedValue::LoadStreamState() const {
  ValueWalk walk(body_, release_);
  std::string body;
  node::RdbWriter(&body).Length(0);
  body += body_.substr(TakeItems(walk, "(ss)").size());
  return LoadSlice(stored_form_, body);
}

}  // namespace slotmesh::admin
