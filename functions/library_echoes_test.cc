// Which requests repeat what another node has had done.
#include "functions/library_echoes.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace slotmesh::functions {
namespace {

using Answer = LibraryEchoes::Answer;

slots::LibraryDigest Digest(char c) { return slots::LibraryDigest::FromBytes(std::string(20, c)); }

// Names, the first bytes of digests, versions.
ledger::View ViewOf(const std::vector<std::pair<std::string, char>>& libraries,
                    uint64_t version = 1) {
  ledger::View view;
  for (const auto& [name, digest] : libraries) {
    ledger::LibraryRecord& record = view.libraries.emplace_back();
    record.declared.name = name;
    record.declared.digest = Digest(digest);
    record.version = version;
  }
  return view;
}

const LibraryRequest kLoad{.libraries = {{"a", Digest('1')}}};
const LibraryRequest kDelete{.libraries = {{"a", {}}}};

TEST(LibraryEchoesTest, AChangeIsTakenOnce) {
  LibraryEchoes echoes;
  const ledger::View loaded = ViewOf({{"a", '1'}});
  EXPECT_EQ(echoes.Take(kLoad, loaded, 0), Answer::kNew);
  echoes.Note(ViewOf({}), loaded, 0);
  EXPECT_TRUE(echoes.Knows(kLoad, 0));
  EXPECT_FALSE(echoes.Knows(kDelete, 0));
  EXPECT_EQ(echoes.Take(kLoad, loaded, 0), Answer::kDone);
  EXPECT_EQ(echoes.Take(kLoad, loaded, 0), Answer::kNew);
}

TEST(LibraryEchoesTest, ALaterChangeOvertakesIt) {
  LibraryEchoes echoes;
  const ledger::View loaded = ViewOf({{"a", '1'}});
  echoes.Note(ViewOf({}), loaded, 0);
  echoes.Note(loaded, ViewOf({}), 1);
  EXPECT_EQ(echoes.Take(kLoad, ViewOf({}), 2), Answer::kOvertaken);
  EXPECT_EQ(echoes.Take(kDelete, ViewOf({}), 2), Answer::kDone);
}

TEST(LibraryEchoesTest, ARestoreIsOneChange) {
  const LibraryRequest both{.libraries = {{"a", Digest('1')}, {"b", Digest('2')}}};
  const ledger::View there = ViewOf({{"a", '1'}, {"b", '2'}});
  LibraryEchoes one_by_one;
  one_by_one.Note(ViewOf({}), ViewOf({{"a", '1'}}), 0);
  ledger::View later = there;
  later.libraries[1].version = 2;
  one_by_one.Note(ViewOf({{"a", '1'}}), later, 0);
  EXPECT_FALSE(one_by_one.Knows(both, 0));
  LibraryEchoes together;
  together.Note(ViewOf({}), there, 0);
  EXPECT_EQ(together.Take(both, there, 0), Answer::kDone);
}

TEST(LibraryEchoesTest, AFlushIsOneThatLeftNothing) {
  const LibraryRequest flush{.flush = true};
  LibraryEchoes echoes;
  echoes.Note(ViewOf({{"a", '1'}, {"b", '2'}}), ViewOf({{"b", '2'}}), 0);
  EXPECT_FALSE(echoes.Knows(flush, 0));
  echoes.Note(ViewOf({{"b", '2'}}), ViewOf({}), 0);
  EXPECT_EQ(echoes.Take(flush, ViewOf({{"c", '3'}}, 5), 0), Answer::kOvertaken);
  EXPECT_EQ(echoes.Take(flush, ViewOf({}), 0), Answer::kNew);
}

TEST(LibraryEchoesTest, ItForgetsByTimeAndNumber) {
  LibraryEchoes echoes;
  echoes.Note(ViewOf({}), ViewOf({{"a", '1'}}), 0);
  EXPECT_TRUE(echoes.Knows(kLoad, LibraryEchoes::kMillis - 1));
  EXPECT_FALSE(echoes.Knows(kLoad, LibraryEchoes::kMillis));
  for (size_t i = 0; i < LibraryEchoes::kChangesMax; ++i) {
    echoes.Note(ViewOf({}), ViewOf({{"b", '2'}}), 0);
  }
  EXPECT_FALSE(echoes.Knows(kLoad, 0));
}

}  // namespace
}  // namespace slotmesh::functions
