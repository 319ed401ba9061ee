#include "node/persist/aof_commands.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "absl/strings/str_format.h"
#include "node/codec/crc64.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kNumberMax = 20;  // Digits and sign; longer lines are no numbers.
constexpr size_t kNoteMax = 1024;
constexpr size_t kLineEnd = 2;
constexpr std::string_view kSum = "#SUM:";
constexpr size_t kSumDigits = 16;
constexpr std::string_view kOffsetPrefix = "#OFFSET:";
constexpr std::string_view kReplicationIdPrefix = "#REPLID:";

struct Sum {
  uint64_t length = 0;
  uint64_t crc = 0;
};

// Of a line without its end; nothing if it is no such note.
std::optional<Sum> ParseSum(std::string_view note) {
  if (!note.starts_with(kSum)) return std::nullopt;
  note.remove_prefix(kSum.size());
  Sum sum;
  const char* const end = note.data() + note.size();
  const auto [colon, error] = std::from_chars(note.data(), end, sum.length);
  if (error != std::errc() || end - colon != kSumDigits + 1 || *colon != ':') return std::nullopt;
  const auto [rest, bad] = std::from_chars(colon + 1, end, sum.crc, 16);
  if (bad != std::errc() || rest != end) return std::nullopt;
  return sum;
}

std::string_view WithoutZeros(std::string_view bytes, size_t position) {
  const size_t last = bytes.find_last_not_of('\0');
  return bytes.substr(0, std::max(position, last == std::string_view::npos ? 0 : last + 1));
}

}  // namespace

AofCommands::AofCommands(std::string_view bytes, size_t position)
    : bytes_(WithoutZeros(bytes, position)),
      zeros_behind_(bytes_.size() < bytes.size()),
      position_(position) {}

std::string AofSumNote(uint64_t length, uint64_t crc) {
  return absl::StrFormat("%s%d:%016x\r\n", kSum, length, crc);
}

std::string AofOffsetNote(uint64_t replication_offset) {
  return StrCat(kOffsetPrefix, replication_offset, "\r\n");
}

std::string AofReplicationIdNote(std::string_view id) {
  return StrCat(kReplicationIdPrefix, id, "\r\n");
}

void AofCommands::ReadPosition(std::string_view note) {
  if (note.starts_with(kReplicationIdPrefix)) {
    replication_id_ = note.substr(kReplicationIdPrefix.size());
    ends_with_offset_ = false;
  } else if (note.starts_with(kOffsetPrefix)) {
    const int64_t offset = ParseInt64(note.substr(kOffsetPrefix.size())).value_or(-1);
    ends_with_offset_ = offset >= 0;
    if (ends_with_offset_) replication_offset_ = static_cast<uint64_t>(offset);
  }
}

bool AofCommands::CheckSum(std::string_view note, size_t at) {
  const std::optional<Sum> sum = ParseSum(note);
  if (!sum) return false;
  if (sum->length <= at && Crc64(0, bytes_.substr(at - sum->length, sum->length)) == sum->crc) {
    return true;
  }
  position_ = at - std::min<uint64_t>(sum->length, at);
  return false;
}

bool AofCommands::HasSumBehind() const {
  for (size_t at = bytes_.find(kSum, position_); at != std::string_view::npos;
       at = bytes_.find(kSum, at + 1)) {
    const std::string_view rest = bytes_.substr(at, kNoteMax);
    const size_t end = rest.find("\r\n");
    if (end == std::string_view::npos || at == 0 || bytes_[at - 1] != '\n') continue;
    const std::optional<Sum> sum = ParseSum(rest.substr(0, end));
    if (sum && sum->length <= at) return true;
  }
  return false;
}

AofCommands::Step AofCommands::Number(char mark, size_t* at, uint64_t* number) const {
  if (*at == bytes_.size()) return Step::kCutShort;
  if (bytes_[*at] != mark) return Step::kMalformed;
  const std::string_view rest = bytes_.substr(*at + 1, kNumberMax + kLineEnd);
  const size_t end = rest.find("\r\n");
  if (end == std::string_view::npos) {
    return rest.size() < kNumberMax + kLineEnd ? Step::kCutShort : Step::kMalformed;
  }
  const auto [parsed, error] = std::from_chars(rest.data(), rest.data() + end, *number);
  if (error != std::errc() || parsed != rest.data() + end) return Step::kMalformed;
  *at += 1 + end + kLineEnd;
  return Step::kCommand;
}

AofCommands::Step AofCommands::Word(size_t* at, std::string_view* word) const {
  size_t begin = *at;
  uint64_t size;
  const Step step = Number('$', &begin, &size);
  if (step != Step::kCommand) return step;
  if (size > bytes_.size() - begin || bytes_.size() - begin - size < kLineEnd) {
    return Step::kCutShort;
  }
  if (bytes_.substr(begin + size, kLineEnd) != "\r\n") return Step::kMalformed;
  *word = bytes_.substr(begin, size);
  *at = begin + size + kLineEnd;
  return Step::kCommand;
}

bool AofCommands::Complete(Missing* missing) const {
  std::string_view word;
  for (; missing->words > 0; --missing->words) {
    const Step step = Word(&missing->position, &word);
    if (step != Step::kCommand) return step != Step::kCutShort;
  }
  return true;
}

AofCommands::Step AofCommands::SkipNotes() {
  while (position_ < bytes_.size() && bytes_[position_] == '#') {
    const std::string_view rest = bytes_.substr(position_, kNoteMax);
    const size_t end = rest.find('\n');
    if (end == std::string_view::npos) {
      return rest.size() < kNoteMax ? Step::kCutShort : Step::kMalformed;
    }
    std::string_view note = rest.substr(0, end);
    if (note.ends_with('\r')) note.remove_suffix(1);
    if (note.starts_with(kSum)) {
      has_passed_sum_ = true;
      if (!CheckSum(note, position_)) return Step::kDamaged;
    }
    ReadPosition(note);
    position_ += end + 1;
  }
  if (position_ < bytes_.size()) {
    ends_with_offset_ = false;
    return Step::kCommand;
  }
  return zeros_behind_ ? Step::kCutShort : Step::kEnd;
}

AofCommands::Step AofCommands::Next(std::vector<std::string_view>* words) {
  words->clear();
  missing_ = {};
  Step step = SkipNotes();
  if (step != Step::kCommand) return step;
  size_t at = position_;
  uint64_t count;
  step = Number('*', &at, &count);
  if (step != Step::kCommand) return step;
  if (count == 0) return Step::kMalformed;
  for (; count > 0; --count) {
    std::string_view word;
    step = Word(&at, &word);
    if (step == Step::kCutShort) missing_ = {at, count};
    if (step != Step::kCommand) return step;
    words->push_back(word);
  }
  position_ = at;
  return Step::kCommand;
}

}  // namespace slotmesh::node
