#include "node/search/labels/series_records.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace slotmesh::node::search {
namespace {

std::string TwoRecords() {
  SeriesWriter writer;
  OutputBuffer payload;
  writer.Add("", &payload);
  AppendItem("item", &payload);
  writer.Add("key", &payload);
  std::string bytes;
  for (const std::string& part : writer.TakeParts()) bytes += part;
  return bytes;
}

TEST(SeriesRecordsTest, PartsMayEndAnywhere) {
  const std::string bytes = TwoRecords();
  for (size_t size = 1; size <= bytes.size(); ++size) {
    std::vector<std::string> parts;
    for (size_t at = 0; at < bytes.size(); at += size) parts.push_back(bytes.substr(at, size));
    SeriesReader reader({std::move(parts)});
    ASSERT_TRUE(reader.Next() && reader.key().empty() && reader.payload().empty());
    ASSERT_TRUE(reader.Next());
    EXPECT_EQ(reader.key(), "key");
    std::string_view payload = reader.payload();
    EXPECT_EQ(TakeItem(&payload), "item");
    EXPECT_EQ(TakeItem(&payload), std::nullopt);
    EXPECT_FALSE(reader.Next() || reader.is_malformed());
  }
}

TEST(SeriesRecordsTest, ACutRecordOrAHugeSizeIsMalformed) {
  const std::string bytes = TwoRecords();
  for (const std::string& part :
       {bytes.substr(0, 20), bytes.substr(0, bytes.size() - 1), std::string(40, '\xff')}) {
    SeriesReader reader({std::vector{part}});
    while (reader.Next()) continue;
    EXPECT_TRUE(reader.is_malformed());
  }
}

}  // namespace
}  // namespace slotmesh::node::search
