// Reads arbitrary bytes as an append-only file and as a manifest. A file that a crash has truncated
// must yield a prefix of its commands. An accepted manifest must survive being written and reread.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/persist/aof_commands.h"
#include "node/persist/aof_manifest.h"
#include "slots/base/check.h"

namespace slotmesh::node {
namespace {

using Step = AofCommands::Step;

struct Parsed {
  std::vector<std::vector<std::string_view>> commands;
  Step last = Step::kEnd;
  size_t position = 0;
  AofCommands::Missing missing;
};

Parsed Parse(std::string_view bytes) {
  Parsed parsed;
  AofCommands reader(bytes, 0);
  std::vector<std::string_view> words;
  while ((parsed.last = reader.Next(&words)) == Step::kCommand) {
    CHECK(!words.empty());
    parsed.commands.push_back(words);
  }
  CHECK(reader.position() <= bytes.size());
  CHECK(!reader.HasSumBehind() || parsed.last != Step::kEnd);
  parsed.position = reader.position();
  parsed.missing = reader.missing();
  return parsed;
}

void CheckTruncated(std::string_view bytes, const Parsed& whole, size_t size) {
  Parsed part = Parse(bytes.substr(0, size));
  CHECK(part.commands.size() <= whole.commands.size());
  CHECK(std::equal(part.commands.begin(), part.commands.end(), whole.commands.begin()));
  if (whole.last == Step::kEnd) CHECK(part.last == Step::kEnd || part.last == Step::kCutShort);
  if (part.last != Step::kCutShort) return;

  // A node repairs the file by dropping the unfinished command.
  const Parsed repaired = Parse(bytes.substr(0, part.position));
  CHECK(repaired.last == Step::kEnd);
  CHECK(repaired.commands == part.commands);

  // A replica resumes the unfinished command when more bytes arrive.
  if (part.commands.size() < whole.commands.size()) {
    CHECK(AofCommands(bytes, part.position).Complete(&part.missing));
  }
}

void CheckManifest(std::string_view text) {
  // Escaping can quadruple a file name. Longer inputs could exceed the manifest's line limit.
  constexpr size_t kRewrittenMax = 256;
  const absl::StatusOr<AofManifest> manifest = AofManifest::Parse(text);
  if (!manifest.ok()) return;
  CHECK(manifest->NextBase("a", /*rdb=*/true).sequence > 0);
  CHECK(manifest->NextIncrement("a").sequence > 0);
  if (text.size() > kRewrittenMax) return;
  const absl::StatusOr<AofManifest> reread = AofManifest::Parse(manifest->Text());
  CHECK(reread.ok());
  CHECK(*reread == *manifest);
}

}  // namespace
}  // namespace slotmesh::node

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace slotmesh::node;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const Parsed whole = Parse(bytes);
  for (const size_t cut : {size / 2, size - size / 8, size}) CheckTruncated(bytes, whole, cut);
  CheckManifest(bytes);
  return 0;
}
