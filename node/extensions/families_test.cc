#include "node/extensions/families.h"

#include <gtest/gtest.h>
#include <malloc.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "node/codec/rdb_writer.h"
#include "node/codec/type_id.h"
#include "node/commands/generic/generic.h"
#include "node/commands/server/digest.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"
#include "node/keyspace/entry_codec.h"
#include "node/stats/memory.h"
#include "node/stats/process.h"
#include "node/types/extension_type.h"
#include "node/types/load_value.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Each type of the table needs a sample. Semicolons separate requests, and # stands for a number.
struct Sample {
  std::string_view type;
  std::string_view create_small;
  std::string_view create_big;
  std::string_view change;
};

constexpr Sample kSamples[] = {
    {"ReJSON-RL", "JSON.SET k $ []", "JSON.SET k $ []",
     R"(JSON.ARRAPPEND k $ {"n":#,"a":[0.5,"t"]})"},
    {"MBbloom--", "BF.RESERVE k 0.001 2", "BF.RESERVE k 0.001 100000", "BF.ADD k #"},
    {"bloomfltr", "CONFIG SET bf-format valkey;BF.RESERVE k 0.001 2",
     "CONFIG SET bf-format valkey;BF.RESERVE k 0.001 100000", "BF.ADD k #"},
    {"MBbloomCF", "CF.RESERVE k 4 EXPANSION 2", "CF.RESERVE k 100000", "CF.ADD k #"},
    {"CMSk-TYPE", "CMS.INITBYDIM k 4 2", "CMS.INITBYDIM k 10000 3", "CMS.INCRBY k # 2"},
    {"TopK-TYPE", "TOPK.RESERVE k 3", "TOPK.RESERVE k 2000 5000 3 0.9", "TOPK.INCRBY k item# 9"},
    {"TDIS-TYPE", "TDIGEST.CREATE k COMPRESSION 10", "TDIGEST.CREATE k COMPRESSION 10000",
     "TDIGEST.ADD k #"},
    {"TSDB-TYPE", "TS.CREATE k CHUNK_SIZE 48 ENCODING UNCOMPRESSED LABELS a b",
     "TS.CREATE k CHUNK_SIZE 1024", "TS.ADD k # 0.#"},
};

using OwnedEntry = std::unique_ptr<Entry, decltype([](Entry* entry) { Entry::Free(entry); })>;

OwnedEntry Own(Object* object) { return OwnedEntry(Entry::NewObject("k", object, kNoExpiry)); }

std::string DigestText(const Entry& entry) {
  Digest digest;
  MixValue(entry, &digest);
  return digest.Hex();
}

std::string BodyOf(const Object& object) {
  std::string body;
  RdbWriter writer(&body, /*compress=*/false);
  object.type()->Serialise(object, writer);
  return body;
}

// Moves every allocation, and overwrites the old one.
class EagerMover : public MemoryMover {
 public:
  void Free(void* memory) override {
    explicit_bzero(memory, malloc_usable_size(memory));
    std::free(memory);
  }
  size_t bytes() const { return bytes_; }

 private:
  void* Copy(const void* memory) override {
    const size_t size = malloc_usable_size(const_cast<void*>(memory));
    bytes_ += size;
    return std::memcpy(std::malloc(size), memory, size);
  }

  size_t bytes_ = 0;
};

struct LastEvent : NotifyListener {
  void OnEvent(const KeyEvent& event) override { name = event.name; }
  std::string name;
};

TestEngine::Options WithAllFamilies() {
  TestEngine::Options options{.families = SessionFamilies(),
                              .extension_types = AllExtensionTypes()};
  options.families.push_back({GenericCommands()});
  for (const ExtensionFamily& family : ExtensionFamilies()) {
    for (const auto rows : family.commands) options.families.push_back({rows});
  }
  return options;
}

// The key "k" holds a small or a big value of one type.
class TypeContract : public testing::TestWithParam<std::tuple<const ExtensionType*, bool>> {
 protected:
  void SetUp() override {
    sample_ = std::ranges::find(kSamples, type().name(), &Sample::type);
    ASSERT_NE(sample_, std::end(kSamples)) << "kSamples lacks " << type().name();
    Run(big() ? sample_->create_big : sample_->create_small);
    Change(0, big() ? 5000 : 6);
    ASSERT_EQ(Run("TYPE k"), StrCat("+", type().name(), "\r\n"));
  }

  static const ExtensionType& type() { return *std::get<0>(GetParam()); }
  static bool big() { return std::get<1>(GetParam()); }
  const TypeSettings& settings() { return engine_.engine().type_settings; }
  Database& db() { return engine_.engine().keyspace.database(0); }
  HashedKey key() { return engine_.engine().keyspace.Hash("k"); }
  const Entry& entry() { return *db().FindRaw(key()); }
  const Object& value() { return *entry().object(); }

  // Returns the last reply.
  std::string Run(std::string_view requests) {
    for (const absl::string_view request : absl::StrSplit(ToAbsl(requests), ';')) {
      const std::vector<std::string> words = absl::StrSplit(request, ' ');
      client_.output.Clear();
      engine_.dispatcher().Execute(client_,
                                   std::vector<std::string_view>(words.begin(), words.end()),
                                   RequestOrigin::kClient);
      EXPECT_FALSE(client_.output.ToString().starts_with('-'))
          << request << client_.output.ToString();
    }
    return client_.output.ToString();
  }
  void Change(int from, int to) {
    for (int i = from; i < to; ++i)
      Run(absl::StrReplaceAll(ToAbsl(sample_->change), {{"#", StrCat(i)}}));
  }
  absl::StatusOr<Object*> Load(std::string_view body) {
    RdbReader reader(body);
    return LoadValue(RdbType::kModule2, reader, settings());
  }

  LastEvent last_event_;
  TestEngine engine_{WithAllFamilies()};
  Client client_{1, nullptr};
  const Sample* sample_ = nullptr;
};

TEST_P(TypeContract, IsSavedAndLoadedInBoundedParts) {
  constexpr size_t kPartBytes = 4096;
  const std::string before = DigestText(entry());
  const std::unique_ptr<ValueLoader> loader = NewValueLoader(RdbType::kModule2, settings());
  std::string all;
  SerialPlace place;
  for (bool last = false; !last;) {
    std::string part;
    RdbWriter writer(&part, /*compress=*/false);
    last = type().SerialisePart(value(), &place, kPartBytes, writer);
    EXPECT_LE(part.size(), 4 * kPartBytes);
    RdbReader reader(part);
    ASSERT_TRUE(loader->Add(reader) && reader.at_end()) << reader.status();
    ASSERT_EQ(loader->complete(), last);
    all += part;
  }
  EXPECT_EQ(all.size() > 4 * kPartBytes, big());
  EXPECT_TRUE(all == BodyOf(value()));
  EXPECT_EQ(DigestText(*Own(loader->Release())), before);
  EXPECT_EQ(DigestText(entry()), before);
}

TEST_P(TypeContract, ALoadedValueAndACopyChangeAsTheOriginalDoes) {
  const std::string before = DigestText(entry());
  const std::vector<Object*> twins = {Load(BodyOf(value())).value(), type().Copy(value())};
  Change(5000, 5200);
  const std::string after = DigestText(entry());
  EXPECT_NE(after, before);
  for (Object* twin : twins) {
    db().Replace(key(), Own(twin).release(), engine_.engine().now_ms);
    EXPECT_EQ(DigestText(entry()), before);
    Change(5000, 5200);
    EXPECT_EQ(DigestText(entry()), after);
  }
}

TEST_P(TypeContract, RefusesATruncatedBodyAndAnUnknownVersion) {
  const std::string body = BodyOf(value());
  for (size_t size = 0; size < body.size(); size += 1 + size / 16) {
    EXPECT_FALSE(Load(body.substr(0, size)).ok()) << size;
  }
  std::string newer;
  RdbWriter(&newer).Length(TypeId::Of(type().name(), TypeId::kEncodingMax));
  EXPECT_TRUE(absl::IsUnimplemented(Load(newer + body.substr(newer.size())).status()));
}

TEST_P(TypeContract, RelocationKeepsTheValueAndMovesAllOfASmallOne) {
  Object* object = type().Copy(value());
  const size_t bytes = type().MemoryUsage(*object, 1);
  EagerMover mover;
  for (RelocationPlace place; !place.done;) object = type().Relocate(object, mover, &place, {});
  EXPECT_EQ(type().MemoryUsage(*object, 1), bytes);
  if (!big()) EXPECT_EQ(mover.bytes(), bytes);
  EXPECT_EQ(DigestText(*Own(object)), DigestText(entry()));
}

TEST_P(TypeContract, ReportsExactlyTheMemoryThatItFrees) {
  AllocatorGauge gauge;
  gauge.FollowThisThread();
  gauge.Refresh();
  EntryRef ref = db().FindWrite(key(), engine_.engine().now_ms);
  OwnedEntry entries[] = {Own(Load(BodyOf(value())).value()), Own(type().Copy(value())),
                          OwnedEntry(db().Extract(ref, key()))};
  for (OwnedEntry& one : entries) {
    const size_t reported = type().MemoryUsage(*one->object(), 1) + malloc_usable_size(one.get());
    const uint64_t before = gauge.used_bytes();
    one.reset();
    const uint64_t freed = before - gauge.used_bytes();
    EXPECT_EQ(freed, reported);
  }
}

TEST_P(TypeContract, IsToldApartFromTheOtherTypesOfItsKind) {
  const Sample& other = kSamples[sample_ == kSamples ? 1 : 0];
  EXPECT_TRUE(Run(StrCat("SCAN 0 TYPE ", type().name())).ends_with("\r\nk\r\n"));
  EXPECT_TRUE(Run(StrCat("SCAN 0 TYPE ", other.type)).ends_with("*0\r\n"));
  engine_.engine().notifier.set_listener(&last_event_);
  Run("COPY k same;COPY same k REPLACE");
  EXPECT_EQ(last_event_.name, "overwritten");
  Run(StrCat("DEL k;", other.create_small, ";RENAME same k"));
  EXPECT_EQ(last_event_.name, "type_changed");
}

INSTANTIATE_TEST_SUITE_P(All, TypeContract,
                         testing::Combine(testing::ValuesIn(AllExtensionTypes()), testing::Bool()),
                         [](const auto& info) {
                           return StrCat(absl::StrReplaceAll(
                                             ToAbsl(std::get<0>(info.param)->name()), {{"-", ""}}),
                                         std::get<1>(info.param) ? "Big" : "Small");
                         });

void ExpectRowsOf(const ExtensionFamily& family, absl::Span<const CommandSpec> rows) {
  for (const CommandSpec& row : rows) {
    EXPECT_TRUE(IsExtensionRow(row) && Has(row.acl, family.categories)) << row.name;
    EXPECT_EQ(row.module, family.module) << row.name;
    ExpectRowsOf(family, row.subcommands);
  }
}

TEST(ExtensionFamiliesTest, RowsAndDirectivesAgreeWithTheTable) {
  for (const ExtensionFamily& family : ExtensionFamilies()) {
    for (const auto rows : family.commands) ExpectRowsOf(family, rows);
    for (const std::string_view name : family.directives)
      EXPECT_NE(FindDirective(name), nullptr) << name;
  }
}

class RoleBesideOldMember : public StandaloneRole {
 public:
  Verdict AdmitExtensionWrite(uint32_t /*protocol*/) const override {
    return Refusal(RefusalCode::kWritesRefused, "ERR old member");
  }
};

class ExtensionWritesTest : public testing::Test {
 protected:
  std::string Ask(const std::vector<std::string_view>& words,
                  RequestOrigin origin = RequestOrigin::kClient) {
    client_.output.Clear();
    engine_.dispatcher().Execute(client_, words, origin);
    return client_.output.ToString();
  }

  TestEngine engine_{WithAllFamilies()};
  Client client_{1, nullptr};
};

TEST_F(ExtensionWritesTest, AFullMachineStopsOnlyTheLargeAllocationsOfClients) {
  engine_.gauge().bytes = &TotalSystemMemory;
  const std::vector<std::string_view> large = {"BF.RESERVE", "large", "0.01", "1000000"};
  EXPECT_TRUE(Ask(large).ends_with("the machine's memory\r\n"));
  EXPECT_EQ(Ask({"BF.RESERVE", "small", "0.01", "1000"}), "+OK\r\n");
  EXPECT_EQ(Ask({"EXISTS", "large"}), ":0\r\n");
  Ask(large, RequestOrigin::kReplication);
  EXPECT_EQ(Ask({"EXISTS", "large"}), ":1\r\n");
}

TEST_F(ExtensionWritesTest, AnOldMemberStopsOnlyTheWritesOfClients) {
  Ask({"MULTI"});
  Ask({"BF.ADD", "k", "a"});
  RoleBesideOldMember role;
  engine_.engine().role = &role;
  EXPECT_TRUE(Ask({"EXEC"}).ends_with("old member\r\n"));
  EXPECT_EQ(Ask({"BF.ADD", "k", "a"}), "-ERR old member\r\n");
  Ask({"BF.ADD", "k", "a"}, RequestOrigin::kReplication);
  ASSERT_EQ(Ask({"BF.EXISTS", "k", "a"}), ":1\r\n");
  Keyspace& keyspace = engine_.engine().keyspace;
  const std::string payload =
      DumpEntry(*keyspace.database(0).FindRaw(keyspace.Hash("k")), /*compress=*/false);
  EXPECT_EQ(Ask({"RESTORE", "copy", "0", payload}), "-ERR old member\r\n");
  Ask({"RESTORE", "copy", "0", payload}, RequestOrigin::kReplication);
  EXPECT_EQ(Ask({"DEL", "k", "copy"}), ":2\r\n");
}

}  // namespace
}  // namespace slotmesh::node
