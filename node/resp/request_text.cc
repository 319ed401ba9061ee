#include "node/resp/request_text.h"

#include <algorithm>
#include <charconv>

#include "node/resp/numbers.h"

namespace slotmesh::node {
namespace {

// The mark, the digits of a uint64_t and the line end.
constexpr size_t kHeaderBytesMax = 1 + 20 + 2;

char* WriteLineEnd(char* at) {
  at[0] = '\r';
  at[1] = '\n';
  return at + 2;
}

// Writes the line that announces a count or a length, and returns its end.
char* WriteHeader(char* at, char type, uint64_t number) {
  *at = type;
  return WriteLineEnd(std::to_chars(at + 1, at + kHeaderBytesMax - 2, number).ptr);
}

void AppendHeader(std::string& out, char type, uint64_t number) {
  char line[kHeaderBytesMax];
  out.append(line, static_cast<size_t>(WriteHeader(line, type, number) - line));
}

}  // namespace

void AppendWordCount(std::string& out, uint64_t count) { AppendHeader(out, '*', count); }

void AppendWord(std::string& out, std::string_view word) {
  // The line end and the options behind a big value would otherwise double and copy the buffer.
  constexpr size_t kTailBytes = 256;
  if (out.size() + word.size() > out.capacity()) out.reserve(out.size() + word.size() + kTailBytes);
  AppendHeader(out, '$', word.size());
  out += word;
  out += "\r\n";
}

// Short words gather on the stack, because an append costs more than their bytes.
void AppendRequest(std::string& out, Args words) {
  constexpr size_t kGatheredBytesMax = 512;
  char gathered[kGatheredBytesMax];
  char* end = WriteHeader(gathered, '*', words.size());
  for (const std::string_view word : words) {
    const auto used = static_cast<size_t>(end - gathered);
    if (used + kHeaderBytesMax + word.size() + 2 <= kGatheredBytesMax) {
      end = WriteLineEnd(std::copy(word.begin(), word.end(), WriteHeader(end, '$', word.size())));
      continue;
    }
    out.append(gathered, used);
    end = gathered;
    AppendWord(out, word);
  }
  out.append(gathered, static_cast<size_t>(end - gathered));
}

uint64_t RequestLength(Args words) {
  constexpr uint64_t kLineFraming = 3;  // A mark and a line end.
  constexpr uint64_t kLineEnd = 2;
  uint64_t bytes = DigitCount(words.size()) + kLineFraming;
  for (const std::string_view word : words) {
    bytes += DigitCount(word.size()) + kLineFraming + word.size() + kLineEnd;
  }
  return bytes;
}

}  // namespace slotmesh::node
