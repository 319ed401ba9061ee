#include "admin/setup/document.h"

#include <gtest/gtest.h>

#include "absl/strings/str_replace.h"

namespace slotmesh::admin::setup {
namespace {

std::string SomeBundleText() {
  Document document;
  document.mutable_bundle()->mutable_cluster()->set_secret("hush");
  document.mutable_bundle()->mutable_host()->set_nodes(4);
  return EncodeDocument(document);
}

std::string ErrorOfBundle(const std::string& text) {
  return std::string(DecodeDocument(text, Document::kBundle).status().message());
}

TEST(Document, SurvivesAnEditorOfWindows) {
  EXPECT_EQ(
      ErrorOfBundle("\xEF\xBB\xBF" + absl::StrReplaceAll(SomeBundleText(), {{"\n", " \r\n"}})), "");
}

TEST(Document, NoFlippedBitAndNoCutChangesTheContentUnnoticed) {
  const std::string whole = SomeBundleText();
  for (size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    std::string flipped = whole;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ (1 << bit % 8));
    for (const std::string& text : {flipped, whole.substr(0, bit / 8)}) {
      const absl::StatusOr<Document> read = DecodeDocument(text, Document::kBundle);
      EXPECT_TRUE(!read.ok() || EncodeDocument(*read) == whole) << text;
    }
  }
}

TEST(Document, NamesALaterVersionAndAnotherKind) {
  const std::string later =
      absl::StrReplaceAll(SomeBundleText(), {{"\"version\": 1", R"("version": 2, "new": 1)"}});
  EXPECT_TRUE(ErrorOfBundle(later).starts_with("a later release"));
  EXPECT_EQ(DecodeDocument(SomeBundleText(), Document::kInventory).status().message(),
            "it is no inventory");
}

}  // namespace
}  // namespace slotmesh::admin::setup
