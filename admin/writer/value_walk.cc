#include "admin/writer/value_walk.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "node/types/stream_id.h"

namespace slotmesh::admin {
namespace {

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

}  // namespace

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

}  // namespace slotmesh::admin
