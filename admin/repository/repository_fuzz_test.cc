// Any bytes from a repository or a user are read or refused, and what is read survives writing.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "admin/repository/compression.h"
#include "admin/repository/envelope.h"
#include "admin/repository/marks.h"
#include "admin/repository/names.h"
#include "admin/repository/records.h"
#include "admin/repository/time_text.h"
#include "slots/base/check.h"

namespace slotmesh::backup {
namespace {

template <typename Record>
void CheckRecord(std::string_view text) {
  const std::optional<Record> record = FromJson<Record>(text);
  if (!record.has_value()) return;
  const std::optional<Record> again = FromJson<Record>(ToJson(*record));
  CHECK(again.has_value() && ToJson(*again) == ToJson(*record));
}

void CheckParsers(std::string_view text) {
  CheckRecord<FullManifest>(text);
  CheckRecord<BaseManifest>(text);
  CheckRecord<Layout>(text);
  Decompress(text);
  if (const auto frame = Compress(text)) CHECK(Decompress(*frame) == text);
  if (const auto segment = Segment::Parse(text)) CHECK(Segment::Parse(segment->Name()) == segment);
  if (const auto base = BaseName::Parse(text)) CHECK(BaseName::Parse(base->Name()) == base);
  if (const auto mark = Mark::Parse(text)) CHECK(Mark::Parse(mark->Text()).has_value());
  for (const SegmentContent& content : SplitIntoSegments(text, 0))
    CHECK(content.segment.end <= text.size());
  CHECK(!Envelope{std::string(Envelope::RepositoryOf(text))}
             .Open("never wrapped", std::string(text))
             .ok());
  ParseMoment(text, absl::UnixEpoch()).IgnoreError();
}

}  // namespace
}  // namespace slotmesh::backup

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  slotmesh::backup::CheckParsers({reinterpret_cast<const char*>(data), size});
  return 0;
}
