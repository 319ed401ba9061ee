#include "node/replication/plain_stream.h"

#include <utility>
#include <vector>

#include "node/persist/aof_commands.h"
#include "node/resp/args.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// The memory that a huge command took beyond this is freed.
constexpr size_t kPlainBytesKept = size_t{1} << 20;
constexpr std::string_view kPing = "*1\r\n$4\r\nPING\r\n";
constexpr std::string_view kPingWithText = "*2\r\n$4\r\nPING\r\n$";
constexpr std::string_view kLineEnd = "\r\n";

enum class Reach { kOrdinary, kNone, kWholeSlots };

Reach ReachOf(Args words) {
  if (words.size() < 3 || !EqualsIgnoreCase(words[0], "cluster")) return Reach::kOrdinary;
  if (EqualsIgnoreCase(words[1], "flushslot")) return Reach::kWholeSlots;
  if (!EqualsIgnoreCase(words[1], "staged")) return Reach::kOrdinary;
  const bool adopts = words.size() == 4 && EqualsIgnoreCase(words[3], "adopt");
  return adopts ? Reach::kWholeSlots : Reach::kNone;
}

}  // namespace

std::string PlainStream::Blank(size_t length) {
  CHECK_GE(length, kBlankBytesMin);
  std::string blank;
  // A length that takes one more digit than the text leaves room for is reached with a PING before.
  for (;; blank += kPing) {
    const size_t left = length - blank.size() - kPingWithText.size() - 2 * kLineEnd.size();
    for (size_t digits = 1; digits < left; ++digits) {
      const std::string size = StrCat(left - digits);
      if (size.size() > digits) continue;
      if (size.size() < digits) break;
      blank += StrCat(kPingWithText, size, kLineEnd, std::string(left - digits, ' '), kLineEnd);
      return blank;
    }
  }
}

std::string PlainStream::Take(std::string_view bytes) {
  if (needs_copy_) return "";
  pending_ += bytes;
  AofCommands commands(pending_, 0);
  std::vector<std::string_view> words;
  std::string out;
  size_t done = 0;
  while (commands.Next(&words) == AofCommands::Step::kCommand) {
    const Reach reach = ReachOf(words);
    needs_copy_ = reach == Reach::kWholeSlots;
    if (needs_copy_) break;
    const size_t size = commands.position() - done;
    out += reach == Reach::kNone ? Blank(size) : pending_.substr(done, size);
    done = commands.position();
  }
  pending_.erase(0, done);
  if (pending_.capacity() > kPlainBytesKept && pending_.size() < kPlainBytesKept / 2) {
    pending_.shrink_to_fit();
  }
  return out;
}

}  // namespace slotmesh::node
