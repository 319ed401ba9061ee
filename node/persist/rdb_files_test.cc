// A primary's copy takes the data's place as a whole, its function libraries with it, or not at
// all.
#include "node/persist/rdb_files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "node/commands/testing/test_engine.h"
#include "node/persist/rdb_save.h"
#include "node/persist/testing/memory_file.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Libraries = std::vector<std::string>;

class FakeLibraries : public FunctionTexts {
 public:
  Libraries Texts() const override { return texts_; }
  void Clear() override { texts_.clear(); }
  absl::Status Load(absl::Span<const std::string> texts, bool) override {
    for (const std::string& text : texts) {
      if (text == "malformed") return absl::InvalidArgumentError(text);
      texts_.push_back(text);
    }
    return absl::OkStatus();
  }

 private:
  Libraries texts_;
};

class SaveLog : public Log {
 public:
  void Write(Severity, std::string_view line) override { lines.emplace_back(line); }
  std::vector<std::string> lines;
};

class NotedImports : public SlotCommands {
 public:
  absl::StatusOr<bool> Take(Args) override { return false; }
  void Settle() override {}
  void NoteImport(std::string_view name, const slots::SlotSet& slots) override {
    imports.push_back(StrCat(name, " ", slots.ToString()));
  }
  void EndMoves() override {}

  std::vector<std::string> imports;
};

void SetKey(Keyspace& keyspace, std::string_view key) {
  keyspace.database(0).SetString(keyspace.Hash(key), "v", {}, 0);
}

std::string CopyWith(const Libraries& libraries) {
  TestEngine primary({});
  SetKey(primary.engine().keyspace, "new");
  std::string bytes;
  EXPECT_TRUE(SaveRdb(primary.engine().keyspace, std::make_unique<MemoryFile>(&bytes),
                      {.functions = libraries}, {})
                  .ok());
  return bytes;
}

class RdbFilesTest : public testing::Test {
 protected:
  RdbFilesTest() {
    SetKey(engine().keyspace, "old");
    EXPECT_TRUE(libraries_.Load(Libraries{"old"}, false).ok());
  }
  Engine& engine() { return engine_.engine(); }
  absl::Status Take(OldData old, const std::string& copy) {
    files_.BeginArriving(old, copy.size());
    EXPECT_EQ(*files_.TakeArriving(copy), copy.size());
    EXPECT_TRUE(files_.arrived());
    return files_.EndCopy();
  }
  bool Has(std::string_view key) {
    return engine().keyspace.database(0).FindRead(engine().keyspace.Hash(key), 0) != nullptr;
  }

  TestEngine engine_{{}};
  Snapshots snapshots_{engine().keyspace, engine().journal};
  DiskRefusal refusal_{engine()};
  FakeLibraries libraries_;
  SaveLog log_;
  NotedImports slot_commands_;
  RdbFiles files_{{.engine = engine(),
                   .snapshots = snapshots_,
                   .refusal = refusal_,
                   .functions = libraries_,
                   .log = log_,
                   .slot_commands = &slot_commands_}};
};

TEST_F(RdbFilesTest, ACopyBringsItsLibraries) {
  for (const OldData old : {OldData::kGoes, OldData::kKept, OldData::kServed}) {
    ASSERT_TRUE(Take(old, CopyWith({"new"})).ok());
    EXPECT_TRUE(Has("new"));
    EXPECT_FALSE(Has("old"));
    EXPECT_EQ(libraries_.Texts(), Libraries{"new"});
    EXPECT_FALSE(engine().loading.any());
  }
}

TEST_F(RdbFilesTest, ACopyWhoseLibrariesDoNotLoadLeavesWhatWasThere) {
  for (const OldData old : {OldData::kKept, OldData::kServed}) {
    EXPECT_FALSE(Take(old, CopyWith({"new", "malformed"})).ok());
    EXPECT_TRUE(Has("old"));
    EXPECT_FALSE(Has("new"));
    EXPECT_EQ(libraries_.Texts(), Libraries{"old"});
    EXPECT_FALSE(engine().loading.any());
  }
  EXPECT_FALSE(Take(OldData::kGoes, CopyWith({"new", "malformed"})).ok());
  EXPECT_EQ(engine().keyspace.size(), 0u);
  EXPECT_EQ(libraries_.Texts(), Libraries{});
}

// Opcode 243 means one thing to Valkey 9 and another to Redis 8.8.
TEST_F(RdbFilesTest, SlotsOnTheirWayAndMetadataOfKeysArePassedOver) {
  const std::string end = "\xff" + std::string(8, '\0');
  const std::string key = std::string(1, '\0') + "\x03new\x01v";
  const std::string import = "\xf3\x04name\x02" + std::string("\x05\x07\x09\x09", 4);
  ASSERT_TRUE(Take(OldData::kGoes, "VALKEY080" + import + key + end).ok());
  EXPECT_TRUE(Has("new"));
  ASSERT_EQ(slot_commands_.imports.size(), 1u);
  EXPECT_EQ(slot_commands_.imports[0], "name 5-7,9");
  // One class, which may be passed over; its module wrote the number 7.
  const std::string metadata = std::string("\xf3\x01\x01\x00\x00\x00\x02\x07\x00", 9);
  ASSERT_TRUE(Take(OldData::kGoes, "REDIS0014" + metadata + key + end).ok());
  EXPECT_TRUE(Has("new"));
  EXPECT_EQ(slot_commands_.imports.size(), 1u);
}

TEST_F(RdbFilesTest, TheLogNamesAKeyWithoutContentOnOneLine) {
  const std::string set = std::string(
      "\x02\x03"
      "a\nb"
      "\0",
      6);
  ASSERT_TRUE(Take(OldData::kGoes, "REDIS0010" + set + "\xff" + std::string(8, '\0')).ok());
  EXPECT_THAT(log_.lines, testing::Contains("Loading the RDB file: skipping empty key: a\\nb"));
}

}  // namespace
}  // namespace slotmesh::node
