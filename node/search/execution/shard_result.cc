#include "node/search/execution/shard_result.h"

#include <optional>
#include <utility>

#include "node/search/parser/limits.h"
#include "slots/base/varint.h"

namespace slotmesh::node::search {
namespace {

// Most results are small, so the first part starts small. A part ends after the record that reaches
// the second size.
constexpr size_t kFirstPartBytes = 4 << 10;
constexpr size_t kResultPartBytes = 60 << 10;

// Its size is constant, so Finish() can overwrite the placeholder at the start of the result.
std::string ResultHead(uint64_t matches, uint64_t records) {
  std::string head;
  AppendCell(&head, Cell::Count(matches));
  AppendCell(&head, Cell::Count(records));
  return head;
}

}  // namespace

ResultWriter::ResultWriter(FirstError& error) : error_(error) {
  result_.parts.emplace_back(ResultHead(0, 0)).reserve(kFirstPartBytes);
}

void ResultWriter::Add(ConstRow record) {
  if (result_.parts.back().size() >= kResultPartBytes) {
    // With its terminator the string takes 64 KiB, which leaves room for the last record.
    result_.parts.emplace_back().reserve(kResultPartBytes + kFirstPartBytes - 1);
  }
  for (const Cell& cell : record) {
    bytes_ += sizeof(double) + cell.text.size();
    if (!error_.CheckLimit(bytes_, kResultBytesMax, "bytes in the result")) return;
    AppendCell(&result_.parts.back(), cell);
  }
  ++records_;
}

ShardResult ResultWriter::Finish(uint64_t matches) {
  const std::string head = ResultHead(matches, records_);
  head.copy(result_.parts[0].data(), head.size());
  return std::move(result_);
}

ResultReader::ResultReader(ShardResult result, FirstError& error)
    : error_(error), result_(std::move(result)) {
  Cell head[2];
  if (!Read(absl::MakeSpan(head)) || !ToCount(head[0]) || !ToCount(head[1])) {
    error_.Fail(kMalformedResult);
    return;
  }
  matches_ = *ToCount(head[0]);
  records_left_ = *ToCount(head[1]);
}

bool ResultReader::Next(Row record) {
  if (records_left_ == 0) return false;
  --records_left_;
  if (!Read(record)) error_.Fail(kMalformedResult);
  return error_.ok();
}

bool ResultReader::Read(Row record) {
  std::vector<std::string>& parts = result_.parts;
  while (part_ < parts.size() && offset_ == parts[part_].size()) {
    std::string().swap(parts[part_]);  // Frees the part, while the reply grows.
    ++part_;
    offset_ = 0;
  }
  if (part_ == parts.size()) return false;
  std::string_view rest = std::string_view(parts[part_]).substr(offset_);
  if (!TakeRow(&rest, record)) return false;
  offset_ = parts[part_].size() - rest.size();
  return true;
}

std::string EncodeStatistics(const TextStatistics& statistics) {
  std::string bytes;
  AppendVarint(&bytes, statistics.frequencies.size());
  AppendVarint(&bytes, statistics.documents);
  AppendVarint(&bytes, statistics.words);
  for (const uint64_t frequency : statistics.frequencies) AppendVarint(&bytes, frequency);
  return bytes;
}

bool AddStatistics(std::string_view encoded, TextStatistics* sum) {
  const std::optional<uint64_t> size = TakeVarint(&encoded);
  // Each frequency takes a byte or more, which bounds the allocation below.
  if (!size || *size > encoded.size()) return false;
  if (sum->frequencies.empty()) sum->frequencies.resize(*size);
  bool ok = sum->frequencies.size() == *size;
  const auto add_to = [&](uint64_t& total) {
    const std::optional<uint64_t> number = TakeVarint(&encoded);
    ok = ok && number.has_value();
    total += number.value_or(0);
  };
  add_to(sum->documents);
  add_to(sum->words);
  for (uint64_t& frequency : sum->frequencies) add_to(frequency);
  return ok && encoded.empty();
}

}  // namespace slotmesh::node::search
