#include "node/search/definitions/index_catalog.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/keyspace/index_records.h"
#include "node/resp/errors.h"
#include "node/search/definitions/index_edits.h"

namespace slotmesh::node::search {
namespace {

class IndexCatalogTest : public testing::Test, public Log {
 protected:
  void SetUp() override {
    catalog_.SetOffered(true);
    catalog_.set_on_change([this] { ++changes_; });
    ASSERT_EQ(Create("i"), "OK");
  }
  void Write(Severity /*severity*/, std::string_view line) override { logged_ += line; }

  std::string Edit(const IndexEdit& edit) {
    const absl::StatusOr<DatabaseIndexes> edited = records_.Edited(0, edit);
    if (!edited.ok()) return WireText(edited.status());
    records_.Replace(0, *edited);
    return "OK";
  }
  std::string Create(const std::string& name) {
    return Edit(CreateIndex({.name = name, .fields = {{"t", "t"}}}));
  }

  IndexRecords records_;
  IndexCatalog catalog_{records_, *this};
  int changes_ = 0;
  std::string logged_;
};

TEST_F(IndexCatalogTest, ADefinitionKeepsItsAddressUntilItIsAltered) {
  const auto first = catalog_.Find(0, "i");
  Create("other");
  Edit(AddAlias("a", "i"));
  EXPECT_EQ(catalog_.Find(0, "a"), first);
  EXPECT_EQ(catalog_.Find(1, "i"), nullptr);
  EXPECT_EQ(catalog_.All().size(), 2u);
  ASSERT_EQ(Edit(AlterIndex({"a", "SCHEMA", "ADD", "n", "NUMERIC"})), "OK");
  EXPECT_EQ(catalog_.Find(0, "i")->fields.size(), 2u);
  EXPECT_EQ(first->fields.size(), 1u);
  EXPECT_EQ(changes_, 4);
}

TEST_F(IndexCatalogTest, IndexesAndAliasesShareTheirNames) {
  Create("other");
  EXPECT_EQ(Edit(AddAlias("a", "i")), "OK");
  EXPECT_EQ(Create("a"), "Index already exists");
  EXPECT_EQ(Edit(AddAlias("a", "other")), "Alias already exists");
  EXPECT_THAT(Edit(UpdateAlias("i", "other")), testing::HasSubstr("conflicts"));
  EXPECT_THAT(Edit(UpdateAlias("a", "a")), testing::HasSubstr("alias itself"));
  EXPECT_EQ(Edit(UpdateAlias("a", "other")), "OK");
  EXPECT_EQ(Edit(DropIndex("a")), "OK");
  EXPECT_EQ(Edit(DropIndex("other")), "Unknown index name");
  EXPECT_EQ(Edit(DeleteAlias("a")), "Alias does not exist");
  EXPECT_NE(catalog_.Find(0, "i"), nullptr);
}

TEST_F(IndexCatalogTest, TheRecordsOutlastAWithdrawal) {
  catalog_.SetOffered(false);
  Create("other");
  EXPECT_TRUE(catalog_.All().empty());
  catalog_.SetOffered(true);
  EXPECT_EQ(catalog_.All().size(), 2u);
}

TEST_F(IndexCatalogTest, AnIndexOfALaterReleaseIsLoggedAndCanBeDropped) {
  records_.Replace(0, {{"new", IndexRecord{{"new", "SCHEMA", "s", "SOUND"}}}});
  EXPECT_TRUE(catalog_.All().empty());
  EXPECT_THAT(logged_, testing::HasSubstr("cannot use the search index \"new\""));
  EXPECT_EQ(Edit(DropIndex("new")), "OK");
}

}  // namespace
}  // namespace slotmesh::node::search
