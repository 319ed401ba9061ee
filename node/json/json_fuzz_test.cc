// Any bytes as a stored document, as JSON text and as paths: refused, or the result is consistent.
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_split.h"
#include "node/codec/module_items.h"
#include "node/json/document.h"
#include "node/json/targets.h"
#include "node/json/testing/texts.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

// The text of the loaded document, or an empty one. The body arrives in two parts.
std::string Load(std::string_view stored, int version, size_t cut) {
  std::string first;
  RdbWriter writer(&first);
  ItemWriter(writer).BeginBytes(stored.size());
  writer.Raw(stored.substr(0, cut));
  const std::string second = std::string(stored.substr(cut)) + '\0';
  const std::unique_ptr<ValueLoader> loader = JsonType().NewLoader(version);
  for (RdbReader part : {RdbReader(first), RdbReader(second)}) {
    if (!loader->Add(part)) return "";
  }
  CHECK(loader->complete());
  return TextOf(std::unique_ptr<Document>(static_cast<Document*>(loader->Release()))->root.view());
}

void CheckDocument(std::string_view bytes) {
  for (const int version : {3, 4}) {
    const std::string text = Load(bytes, version, 0);
    CHECK_EQ(Load(bytes, version, bytes.size() / 2), text);
    CHECK_EQ(Load(text, 3, 0), text);
  }
  const absl::StatusOr<Value> parsed = ParseText(bytes);
  if (parsed.ok()) CHECK_EQ(TextOf(parsed->view()), Load(bytes, 3, 0));
}

void CheckPath(std::string_view text) {
  Path path;
  if (!path.Parse(text).ok() || path.query().empty()) return;
  Value root = Parsed(R"({"a":[1,2.5,{"a":"xy","b":[null,true]}],"b":{"a":0,"a":[[]]}})");
  const size_t size = TextOf(root.view()).size();
  Targets targets;
  int64_t steps = 100'000;
  if (!targets.Find(root.view(), path.query(), &steps).ok() || targets.all().empty()) return;
  targets.KeepOutermost();
  std::move(targets).EraseFrom(root);
  CHECK_LT(TextOf(root.view()).size(), size);
}

}  // namespace
}  // namespace slotmesh::node::json

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const absl::string_view bytes(reinterpret_cast<const char*>(data), size);
  slotmesh::node::json::CheckDocument(slotmesh::ToStd(bytes));
  for (const absl::string_view line : absl::StrSplit(bytes, '\n'))
    slotmesh::node::json::CheckPath(slotmesh::ToStd(line));
  return 0;
}
