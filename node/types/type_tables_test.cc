// The tables of kinds, encodings, RDB forms and loaders agree with each other.
#include <gtest/gtest.h>

#include <set>
#include <string_view>

#include "absl/status/status.h"
#include "node/codec/rdb_format.h"
#include "node/codec/rdb_reader.h"
#include "node/types/load_value.h"
#include "node/types/type_settings.h"
#include "node/types/value_type.h"

namespace slotmesh::node {
namespace {

constexpr int kByteValues = 256;

TEST(TypeTables, KindsAndEncodingsHaveDistinctNames) {
  std::set<std::string_view> kinds;
  for (const ValueKindRow& row : kValueKinds) {
    EXPECT_TRUE(kinds.insert(KindName(row.id)).second) << row.name;
  }
  std::set<std::string_view> encodings;
  for (const EncodingRow& row : kEncodings) {
    EXPECT_TRUE(encodings.insert(EncodingName(row.id)).second) << row.name;
  }
}

TEST(TypeTables, ReadableFormsHaveANameAKeyAndAReadableVersion) {
  std::set<std::string_view> names = {"unknown"};
  for (const RdbForm& form : kRdbForms) {
    if (form.shape == nullptr) continue;
    SCOPED_TRACE(form.name);
    EXPECT_TRUE(names.insert(form.name).second);
    EXPECT_EQ(form.shape[0], 's');
    EXPECT_TRUE(CanReadRdbVersion(form.dump_version));
  }
}

TEST(TypeTables, EveryByteWithoutAShapeIsRefusedAsUnknown) {
  const TypeSettings settings;
  for (int byte = 0; byte < kByteValues; ++byte) {
    const auto type = static_cast<RdbType>(byte);
    if (RdbFormOf(type).shape != nullptr) continue;
    SCOPED_TRACE(byte);
    RdbReader reader(std::string_view("body"));
    EXPECT_TRUE(absl::IsUnimplemented(LoadValue(type, reader, settings).status()));
    EXPECT_FALSE(LoadsInParts(ValueKind::kExtension, type));
    EXPECT_EQ(RdbFormOf(type).label, "Value");
    EXPECT_EQ(RdbFormOf(type).dump_version, kRdbVersionWritten);
  }
}

TEST(TypeTables, ExactlyTheFormsThatLoadInPartsGetALoader) {
  const TypeSettings settings;
  for (int byte = 0; byte < kByteValues; ++byte) {
    const auto type = static_cast<RdbType>(byte);
    EXPECT_EQ(NewValueLoader(type, settings) != nullptr, LoadsInParts(ValueKind::kExtension, type))
        << byte;
  }
}

}  // namespace
}  // namespace slotmesh::node
