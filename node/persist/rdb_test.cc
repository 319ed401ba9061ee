// Saving and loading: what is written comes back, whatever happens while it is written.
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>
#include <map>
#include <random>
#include <sstream>
#include <string>
#include <vector>

#include "bazel/peer_data.h"
#include "bazel/shared_data.h"
#include "node/codec/crc64.h"
#include "node/codec/rdb_format.h"
#include "node/codec/rdb_writer.h"
#include "node/commands/data_families.h"
#include "node/commands/generic/generic.h"
#include "node/commands/server/digest.h"
#include "node/commands/testing/server_family.h"
#include "node/commands/testing/test_engine.h"
#include "node/keyspace/access_clock.h"
#include "node/keyspace/entry_codec.h"
#include "node/persist/aof_commands.h"
#include "node/persist/mapped_file.h"
#include "node/persist/rdb_load.h"
#include "node/persist/rdb_save.h"
#include "node/persist/rdb_stream_loader.h"
#include "node/persist/testing/load_rdb.h"
#include "node/persist/testing/memory_file.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

using Words = std::vector<std::string>;

std::vector<TestFamily> AllTypes() {
  std::vector<TestFamily> families = SessionFamilies();
  for (const auto& rows : DataCommandFamilies()) families.push_back({rows});
  families.push_back({GenericCommands()});
  return families;
}

class Writer {
 public:
  explicit Writer(TestEngine& engine) : engine_(engine) {}
  void Run(const Words& words) {
    const std::vector<std::string_view> args(words.begin(), words.end());
    engine_.dispatcher().Execute(client_, args, RequestOrigin::kClient);
    client_.output.TruncateTo(0);
  }

 private:
  TestEngine& engine_;
  Client client_{1, nullptr};
};

using Contents = std::map<std::string, std::string>;

Contents ContentsOf(const Keyspace& keyspace) {
  Contents contents;
  for (int i = 0; i < keyspace.database_count(); ++i) {
    keyspace.database(i).ForEach([&](int, const Entry& entry) {
      contents[StrCat(i, " ", entry.key())] =
          StrCat(entry.expiry(), " ", DumpEntry(entry, /*compress=*/false));
    });
  }
  return contents;
}

// As a file that arrives in pieces, with something behind it: what comes of it must be the same.
void LoadInPieces(std::string_view bytes, TestEngine& engine, const RdbLoadOptions& options,
                  const absl::StatusOr<RdbLoaded>& expected) {
  std::minstd_rand random(static_cast<uint32_t>(bytes.size()) | 1);
  Keyspace keyspace({.databases = engine.engine().keyspace.database_count(), .hash_seed = 1});
  RdbStreamLoader loader(keyspace, options);
  const std::string stream = StrCat(bytes, "behind");
  size_t position = 0;
  absl::StatusOr<size_t> taken = 0;
  const size_t most = random() % 3 == 0 ? 3 : 5000;
  while (taken.ok() && !loader.ended() && position < stream.size()) {
    taken = loader.Take(std::string_view(stream).substr(position, 1 + random() % most));
    if (taken.ok()) position += *taken;
  }
  ASSERT_EQ(taken.ok() && loader.ended(), expected.ok()) << taken.status() << expected.status();
  if (!expected.ok()) return;
  EXPECT_EQ(position, expected->size);
  EXPECT_EQ(loader.loaded().keys, expected->keys);
  EXPECT_EQ(loader.loaded().aux, expected->aux);
  EXPECT_EQ(loader.loaded().functions, expected->functions);
  EXPECT_EQ(ContentsOf(keyspace), ContentsOf(engine.engine().keyspace));
}

absl::StatusOr<RdbLoaded> Load(std::string_view bytes, TestEngine& engine) {
  const RdbLoadOptions options{.type_settings = engine.engine().type_settings,
                               .now = engine.engine().now_ms};
  const bool was_empty = engine.engine().keyspace.size() == 0;
  absl::StatusOr<RdbLoaded> loaded = LoadRdb(bytes, engine.engine().keyspace, options);
  if (was_empty) LoadInPieces(bytes, engine, options, loaded);
  return loaded;
}

void Fill(Writer& writer) {
  for (int i = 0; i < 300; ++i) {
    const std::string n = std::to_string(i);
    writer.Run({"SET", "string:" + n, std::string(static_cast<size_t>(i), 'x')});
    writer.Run({"SET", "number:" + n, std::to_string(i * 1000003LL), "EX", "100"});
    writer.Run({"RPUSH", "list", n, std::string(60, 'l')});
    writer.Run({"SADD", "set", "member" + n});
    writer.Run({"SADD", "intset", n});
    writer.Run({"HSET", "hash", "field" + n, n});
    writer.Run({"ZADD", "zset", n, "member" + n});
    writer.Run({"XADD", "stream", StrCat(i + 1, "-1"), "field", n});
    writer.Run({"ARSET", "array", StrCat(i * i * i), StrCat("element:", i)});
  }
  writer.Run({"ARRING", "ring", "3", "a", "b", "c", "4"});
  writer.Run({"HSET", "fields", "a", "1", "b", "2"});
  writer.Run({"HPEXPIRE", "fields", "100000", "FIELDS", "1", "a"});
  writer.Run({"XGROUP", "CREATE", "stream", "group", "0"});
  writer.Run({"XREADGROUP", "GROUP", "group", "me", "COUNT", "5", "STREAMS", "stream", ">"});
  writer.Run({"SELECT", "3"});
  writer.Run({"SET", "elsewhere", "1"});
  writer.Run({"SELECT", "0"});
}

TEST(RdbTest, WhatIsSavedComesBack) {
  for (const auto& [form, compress] : {std::pair(SnapshotForm::kRdb, true),
                                       {SnapshotForm::kRdb, false},
                                       {SnapshotForm::kRedisRdb, true},
                                       {SnapshotForm::kValkeyRdb, true}}) {
    TestEngine from({.families = AllTypes()});
    Writer writer(from);
    Fill(writer);
    std::string bytes;
    const RdbNotes notes{.aux = {{"redis-ver", "7.2.4"}}, .functions = {"#!lua name=x"}};
    ASSERT_TRUE(SaveRdb(from.engine().keyspace, std::make_unique<MemoryFile>(&bytes), notes,
                        {.form = form, .output = {.compress = compress}})
                    .ok());
    TestEngine to({.families = AllTypes()});
    const absl::StatusOr<RdbLoaded> loaded = Load(bytes, to);
    ASSERT_TRUE(loaded.ok()) << loaded.status();
    EXPECT_EQ(loaded->size, bytes.size());
    EXPECT_EQ(loaded->aux, notes.aux);
    EXPECT_EQ(loaded->functions, notes.functions);
    EXPECT_EQ(loaded->keys, from.engine().keyspace.size());
    EXPECT_EQ(ContentsOf(to.engine().keyspace), ContentsOf(from.engine().keyspace));
  }
}

TEST(RdbTest, AFileSaysValkeysVersionIfFieldsExpire) {
  TestEngine from({.families = AllTypes()});
  Writer writer(from);
  const auto header = [&] {
    std::string bytes;
    EXPECT_TRUE(SaveRdb(from.engine().keyspace, std::make_unique<MemoryFile>(&bytes), {}, {}).ok());
    return bytes.substr(0, 9);
  };
  writer.Run({"SELECT", "3"});
  writer.Run({"HSET", "hash", "a", "1"});
  EXPECT_EQ(header(), "REDIS0010");
  writer.Run({"HEXPIRE", "hash", "10", "FIELDS", "1", "a"});
  EXPECT_EQ(header(), "VALKEY080");
  writer.Run({"HPERSIST", "hash", "FIELDS", "1", "a"});
  EXPECT_EQ(header(), "REDIS0010");
}

TEST(RdbTest, OfAVersionThatIsNotKnownWhatCanBeReadIsReadWhereThatIsWanted) {
  using namespace std::string_literals;
  const std::string end = "\xff\0\0\0\0\0\0\0\0"s;
  const auto load = [](const std::string& file, bool any_version) {
    TestEngine to({.families = AllTypes()});
    const RdbLoadOptions options{.type_settings = to.engine().type_settings,
                                 .any_version = any_version};
    const absl::StatusOr<RdbLoaded> loaded = LoadRdb(file, to.engine().keyspace, options);
    LoadInPieces(file, to, options, loaded);
    return loaded.status();
  };
  const std::string known = "\0\1k\1v"s;
  const std::string unknown = "\x63\1k\1v"s;
  EXPECT_TRUE(absl::IsUnimplemented(load("REDIS0099" + known + end, false)));
  EXPECT_TRUE(load("REDIS0099" + known + end, true).ok());
  EXPECT_FALSE(load("REDIS0099" + unknown + end, true).ok());
  EXPECT_FALSE(load("REDIS0000" + known + end, true).ok());
}

// Runs what is in the bytes as a file's commands are run.
void RunAll(std::string_view bytes, TestEngine& engine) {
  AofCommands commands(bytes, 0);
  std::vector<std::string_view> words;
  Client client(2, nullptr);
  AofCommands::Step step = AofCommands::Step::kCommand;
  while ((step = commands.Next(&words)) == AofCommands::Step::kCommand) {
    engine.dispatcher().Execute(client, words, RequestOrigin::kAof);
  }
  ASSERT_EQ(step, AofCommands::Step::kEnd);
}

TEST(RdbTest, AsCommandsItComesBackToo) {
  TestEngine from({.families = AllTypes()});
  Writer writer(from);
  Fill(writer);
  writer.Run({"ZADD", "scores", "inf", "a", "-inf", "b", "0.1", "c", "1e300", "d"});
  std::string bytes;
  ASSERT_TRUE(SaveRdb(from.engine().keyspace, std::make_unique<MemoryFile>(&bytes),
                      {.unix_seconds = 7}, {.form = SnapshotForm::kCommands})
                  .ok());
  EXPECT_TRUE(bytes.starts_with("#TS:7\r\n*2\r\n$6\r\nSELECT"));
  TestEngine to({.families = AllTypes()});
  RunAll(bytes, to);
  const Contents expected = ContentsOf(from.engine().keyspace);
  const Contents found = ContentsOf(to.engine().keyspace);
  EXPECT_EQ(found.size(), expected.size());
  for (const auto& [key, value] : expected) {
    // In what order a table has its members is no part of their value.
    if (value.size() < 2000) {
      EXPECT_EQ(found.at(key), value) << key;
    }
  }
}

TEST(RdbTest, HowKeysWereUsedIsInTheFileUnderThePoliciesThatGoByIt) {
  for (const bool lfu : {false, true}) {
    TestEngine from({.families = AllTypes()});
    from.engine().keyspace.set_access_policy(lfu ? AccessPolicy::kLfu : AccessPolicy::kLru);
    Writer writer(from);
    writer.Run({"SET", "a", "1"});
    writer.Run({"RPUSH", "b", "1"});
    from.AdvanceMillis(50'000);
    const SaveOptions options{
        .access = {.kind = lfu ? AccessNotes::Kind::kFrequency : AccessNotes::Kind::kIdle,
                   .now = from.engine().now_ms,
                   .lfu = {.decay_minutes = 0}}};
    std::string bytes;
    ASSERT_TRUE(
        SaveRdb(from.engine().keyspace, std::make_unique<MemoryFile>(&bytes), {}, options).ok());
    TestEngine to({.families = AllTypes()});
    to.engine().keyspace.set_access_policy(lfu ? AccessPolicy::kLfu : AccessPolicy::kLru);
    to.AdvanceMillis(70'000);
    ASSERT_TRUE(Load(bytes, to).ok());
    to.engine().keyspace.database(0).ForEach([&](int, const Entry& entry) {
      const uint32_t clock = entry.access_clock();
      if (lfu) {
        EXPECT_EQ(LfuCounter(clock, to.engine().now_ms, {.decay_minutes = 0}), kLfuInitial);
      } else {
        EXPECT_EQ(LruIdleSeconds(clock, to.engine().now_ms), 50u) << entry.key();
      }
    });
    // Under another policy it says nothing.
    TestEngine other({.families = AllTypes()});
    other.engine().keyspace.set_access_policy(lfu ? AccessPolicy::kLru : AccessPolicy::kLfu);
    ASSERT_TRUE(Load(bytes, other).ok());
  }
}

TEST(RdbTest, KeysWhoseTimeHasPassedStayOut) {
  TestEngine from({.families = AllTypes()});
  Writer writer(from);
  writer.Run({"SET", "a", "1", "PX", "10"});
  writer.Run({"SET", "b", "1"});
  std::string bytes;
  ASSERT_TRUE(SaveRdb(from.engine().keyspace, std::make_unique<MemoryFile>(&bytes), {}, {}).ok());
  TestEngine to({.families = AllTypes()});
  to.AdvanceMillis(11);
  const absl::StatusOr<RdbLoaded> loaded = Load(bytes, to);
  ASSERT_TRUE(loaded.ok());
  EXPECT_EQ(loaded->keys, 1u);
  EXPECT_EQ(loaded->expired, 1u);
}

TEST(RdbTest, KeysWhoseTimeHasPassedStayForTheCopiesButAreCounted) {
  TestEngine from({.families = AllTypes()});
  Writer writer(from);
  writer.Run({"SET", "a", "1", "PX", "10"});
  writer.Run({"SET", "b", "1"});
  std::string bytes;
  ASSERT_TRUE(SaveRdb(from.engine().keyspace, std::make_unique<MemoryFile>(&bytes),
                      {.aux = {{"note", "x"}}}, {})
                  .ok());
  TestEngine to({.families = AllTypes()});
  to.AdvanceMillis(11);
  const auto load = [&](bool keep) {
    to.engine().keyspace.Flush();
    return LoadRdb(bytes, to.engine().keyspace,
                   {.type_settings = to.engine().type_settings,
                    .now = to.engine().now_ms,
                    .keep_expired = keep,
                    .keep_expired_with = "note"});
  };
  absl::StatusOr<RdbLoaded> loaded = load(/*keep=*/false);
  ASSERT_TRUE(loaded.ok());
  EXPECT_EQ(to.engine().keyspace.size(), 2u);
  EXPECT_EQ(loaded->keys, 1u);
  EXPECT_EQ(loaded->expired, 1u);
  // A replica's.
  loaded = load(/*keep=*/true);
  ASSERT_TRUE(loaded.ok());
  EXPECT_EQ(loaded->keys, 2u);
  EXPECT_EQ(loaded->expired, 0u);
}

TEST(RdbTest, DamageIsFoundAndNamed) {
  TestEngine from({.families = AllTypes()});
  Writer writer(from);
  Fill(writer);
  std::string bytes;
  ASSERT_TRUE(SaveRdb(from.engine().keyspace, std::make_unique<MemoryFile>(&bytes), {}, {}).ok());
  std::mt19937_64 random(1);
  for (int i = 0; i < 300; ++i) {
    std::string damaged = bytes;
    if (i % 3 == 0) {
      damaged.resize(random() % bytes.size());
    } else if (i % 3 == 1) {
      // A block that never reached the disk.
      constexpr size_t kBlock = 512;
      const size_t at = random() % (bytes.size() / kBlock) * kBlock;
      damaged.replace(at, kBlock, std::string(kBlock, '\0'));
    } else {
      damaged[random() % damaged.size()] ^= static_cast<char>(1 << (random() % 8));
    }
    TestEngine to({.families = AllTypes()});
    const absl::StatusOr<RdbLoaded> loaded = Load(damaged, to);
    ASSERT_FALSE(loaded.ok()) << i;
    EXPECT_NE(loaded.status().message().find("at byte"), absl::string_view::npos);
  }
}

TEST(RdbTest, AKeyThatIsThereTwiceIsAnErrorOrReplaced) {
  TestEngine engine({.families = AllTypes()});
  Writer writer(engine);
  writer.Run({"SET", "a", "1"});
  std::string bytes;
  ASSERT_TRUE(SaveRdb(engine.engine().keyspace, std::make_unique<MemoryFile>(&bytes), {}, {}).ok());
  EXPECT_TRUE(absl::IsAlreadyExists(Load(bytes, engine).status()));
  const RdbLoadOptions options{.type_settings = engine.engine().type_settings, .replace = true};
  EXPECT_TRUE(LoadRdb(bytes, engine.engine().keyspace, options).ok());
}

// A file as another server would write it: its checksum is right, whatever the values are.
class ForeignFile {
 public:
  ForeignFile() { writer_.Raw("REDIS0010"); }

  // `bytes`: the value as it stands in the file.
  ForeignFile& Add(RdbType type, std::string_view key, std::string_view bytes) {
    writer_.Type(type);
    writer_.String(key);
    writer_.Raw(bytes);
    return *this;
  }
  // Of a value that is one string in the file.
  ForeignFile& AddPacked(RdbType type, std::string_view key, std::string_view packed) {
    Add(type, key, "");
    writer_.String(packed);
    return *this;
  }
  // Of the next key.
  ForeignFile& ExpireAt(int64_t unix_ms) {
    writer_.Opcode(RdbOpcode::kExpireMillis);
    writer_.Millis(unix_ms);
    return *this;
  }
  std::string Finish() {
    writer_.Opcode(RdbOpcode::kEof);
    writer_.Millis(static_cast<int64_t>(Crc64(0, bytes_)));
    return bytes_;
  }

 private:
  std::string bytes_;
  RdbWriter writer_{&bytes_, /*compress=*/false};
};

// Redis before 6.2 could leave such keys behind, and its successors leave them out.
TEST(RdbTest, KeysWhoseValueHoldsNothingAreLeftOut) {
  using namespace std::string_literals;
  const std::string none = "\0"s;
  const std::string ziplist = "\x0b\0\0\0\x0a\0\0\0\0\0\xff"s;
  const std::string listpack = "\x07\0\0\0\0\0\xff"s;
  const std::string file =
      ForeignFile()
          .Add(RdbType::kSet, "set", none)
          .Add(RdbType::kHash, "hash", none)
          .Add(RdbType::kZset, "zset", none)
          .Add(RdbType::kZset2, "zset2", none)
          .Add(RdbType::kList, "list", none)
          .Add(RdbType::kListQuicklist, "quicklist", none)
          .Add(RdbType::kListQuicklist, "quicklist of nothing", StrCat("\x01\x0b", ziplist))
          .AddPacked(RdbType::kListZiplist, "list ziplist", ziplist)
          .AddPacked(RdbType::kHashZiplist, "hash ziplist", ziplist)
          .AddPacked(RdbType::kHashListpack, "hash listpack", listpack)
          .AddPacked(RdbType::kZsetZiplist, "zset ziplist", ziplist)
          .AddPacked(RdbType::kZsetListpack, "zset listpack", listpack)
          .Add(RdbType::kArray, "array", "\0\0"s)
          // The expiry is its own, not that of the key behind it.
          .ExpireAt(1)
          .AddPacked(RdbType::kSetListpack, "set listpack", listpack)
          .AddPacked(RdbType::kString, "full", "v")
          .Finish();
  TestEngine engine({.families = AllTypes()});
  std::vector<std::string> told;
  const RdbLoadOptions options{.type_settings = engine.engine().type_settings,
                               .now = 1000,
                               .on_empty = [&](std::string_view key) { told.emplace_back(key); }};
  const absl::StatusOr<RdbLoaded> loaded = LoadRdb(file, engine.engine().keyspace, options);
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  EXPECT_EQ(loaded->keys, 1);
  EXPECT_EQ(loaded->expired, 0);
  EXPECT_EQ(loaded->empty, 14);
  ASSERT_EQ(told.size(), kEmptyToldMax);
  EXPECT_EQ(told.front(), "set");
  EXPECT_EQ(told.back(), "hash listpack");
  EXPECT_EQ(ContentsOf(engine.engine().keyspace).size(), 1);
  LoadInPieces(file, engine, options, loaded);
}

// A checksum says nothing of a value that was damaged before it was saved.
TEST(RdbTest, ADamagedZiplistIsRefusedWhereTheChecksumIsRight) {
  using namespace std::string_literals;
  // Two elements, "ab" and "cd": each behind the size of the one before it.
  const std::string whole = "\x13\0\0\0\x0e\0\0\0\x02\0\0\x02"s + "ab\x04\x02"s + "cd\xff"s;
  constexpr size_t kSizeOfFirst = 11;
  const auto load = [](const std::string& ziplist) {
    const std::string file = ForeignFile()
                                 .AddPacked(RdbType::kString, "before", "v")
                                 .AddPacked(RdbType::kListZiplist, "mylist", ziplist)
                                 .AddPacked(RdbType::kString, "after", "v")
                                 .Finish();
    TestEngine engine({.families = AllTypes()});
    return Load(file, engine);
  };
  const absl::StatusOr<RdbLoaded> loaded = load(whole);
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  EXPECT_EQ(loaded->keys, 3);
  for (const char size : {'\x01', '\x03', '\x3f', '\xff'}) {
    std::string damaged = whole;
    damaged[kSizeOfFirst] = size;
    const absl::Status status = load(damaged).status();
    EXPECT_TRUE(absl::IsDataLoss(status)) << status;
    EXPECT_NE(status.message().find("mylist"), absl::string_view::npos) << status;
  }
}

TEST(RdbTest, AFullDiskIsAnError) {
  TestEngine engine({.families = AllTypes()});
  Writer writer(engine);
  Fill(writer);
  std::string bytes;
  const absl::Status status =
      SaveRdb(engine.engine().keyspace, std::make_unique<MemoryFile>(&bytes, 1000), {}, {});
  EXPECT_EQ(status.message(), "no room");
}

TEST(RdbTest, AFileIsThereCompleteOrNotAtAll) {
  const std::string path = testing::TempDir() + "/out.rdb";
  const auto text_of = [&] {
    std::ifstream file(path);
    return (std::stringstream() << file.rdbuf()).str();
  };
  std::ofstream(path) << "old";
  {
    auto given_up = CreateOutputFile(path, path + ".tmp", true);
    ASSERT_TRUE(given_up.ok());
    ASSERT_TRUE((*given_up)->Write("new").ok());
    EXPECT_EQ(text_of(), "old");
  }
  EXPECT_NE(access((path + ".tmp").c_str(), F_OK), 0);
  auto file = CreateOutputFile(path, path + ".tmp", true);
  ASSERT_TRUE((*file)->Write("new").ok());
  ASSERT_TRUE((*file)->Commit().ok());
  EXPECT_EQ(text_of(), "new");
  EXPECT_FALSE(CreateOutputFile(path, "/nowhere/at/all", true).ok());
}

// With texts as strings, integers and doubles.
TEST(RdbTest, ArraysOfRedisLoad) {
  using namespace std::string_literals;
  const std::string file =
      "REDIS0014\x1c\1k\4\1\2"
      "\0\0\10abcdefgh"
      "\1\1\x2c\1\0\0\0\0\0\0"
      "\2\2\0\0\0\0\0\0\xf8\x3f"
      "\x81\xff\xff\xff\xff\xff\xff\xff\xfe\3\1x"
      "\xff\0\0\0\0\0\0\0\0"s;
  TestEngine read({.families = AllTypes()});
  const absl::StatusOr<RdbLoaded> loaded = Load(file, read);
  ASSERT_TRUE(loaded.ok()) << loaded.status();
  TestEngine written({.families = AllTypes()});
  Writer writer(written);
  writer.Run({"ARSET", "k", "0", "abcdefgh", "300", "1.5"});
  writer.Run({"ARSET", "k", "18446744073709551614", "x"});
  writer.Run({"ARSEEK", "k", "3"});
  EXPECT_EQ(ContentsOf(read.engine().keyspace), ContentsOf(written.engine().keyspace));
}

void ExpectRdbFileLoads(const std::string& path) {
  SCOPED_TRACE(path);
  TestEngine engine({.families = AllTypes()});
  const RdbLoadOptions options{.type_settings = engine.engine().type_settings};
  const absl::StatusOr<RdbLoaded> loaded = LoadRdbFile(path, engine.engine().keyspace, options);
  EXPECT_TRUE(loaded.ok()) << loaded.status();
  LoadInPieces(MappedFile::Open(path)->bytes(), engine, options, loaded);
  EXPECT_GT(engine.engine().keyspace.size(), 0u);
}

TEST(RdbTest, FileOfTheInstalledRedisLoads) {
  const absl::StatusOr<std::string> path = PeerFile("files/dump.rdb");
  if (!path.ok()) GTEST_SKIP() << path.status().message();
  ExpectRdbFileLoads(*path);
}

// No current server writes these encodings. The files come from Valkey's tests.
TEST(RdbTest, FilesWithOldEncodingsLoad) {
  for (const std::string_view name : {"encodings.rdb", "hash-ziplist.rdb", "hash-zipmap.rdb",
                                      "list-quicklist.rdb", "zset-ziplist.rdb"}) {
    const absl::StatusOr<std::string> path = SharedRdbFile(name);
    if (!path.ok()) GTEST_SKIP() << path.status().message();
    ExpectRdbFileLoads(*path);
  }
}

// A digest of each value.
Contents DigestsOf(const Keyspace& keyspace) {
  Contents digests;
  for (int i = 0; i < keyspace.database_count(); ++i) {
    keyspace.database(i).ForEach([&](int, const Entry& entry) {
      Digest digest;
      MixValue(entry, &digest);
      digests[StrCat(i, " ", entry.key())] = StrCat(entry.expiry(), " ", digest.Hex());
    });
  }
  return digests;
}

// Redis 8.8.0 and Valkey 9.1.0 have saved what these commands make.
TEST(RdbTest, FilesOfRedis8AndValkey9Load) {
  TestEngine expected({.families = AllTypes()});
  Writer writer(expected);
  writer.Run({"SET", "string", "hello"});
  writer.Run({"SET", "number", "12345"});
  writer.Run({"SET", "expires", "x", "PXAT", "4000000000123"});
  std::string abc;
  for (int i = 0; i < 100; ++i) abc += "abc";
  writer.Run({"SET", "long", abc});
  writer.Run({"RPUSH", "list", "a", "b", "3"});
  writer.Run({"SADD", "set", "a", "b"});
  writer.Run({"SADD", "intset", "1", "2", "70000"});
  writer.Run({"ZADD", "zset", "1.5", "a", "-2", "b"});
  writer.Run({"HSET", "hash", "a", "1", "b", "two"});
  writer.Run({"HSET", "fields", "a", "b", "c", "d"});
  writer.Run({"HPEXPIREAT", "fields", "4000000000123", "FIELDS", "1", "a"});
  writer.Run({"HSET", "more fields", "a", std::string(70, 'b'), "c", "d", "e", "f"});
  writer.Run({"HPEXPIREAT", "more fields", "4000000000123", "FIELDS", "1", "a"});
  writer.Run({"HPEXPIREAT", "more fields", "4000000001123", "FIELDS", "1", "e"});
  for (const char* i : {"1", "2", "3", "4", "5"}) {
    writer.Run({"XADD", "stream", StrCat(i, "-1"), "field", i});
  }
  writer.Run({"XDEL", "stream", "4-1"});
  writer.Run({"SELECT", "3"});
  writer.Run({"SET", "elsewhere", "1"});

  for (const std::string name : {"redis-8.8.rdb", "valkey-9.1.rdb"}) {
    const absl::StatusOr<MappedFile> file =
        MappedFile::Open(StrCat("node/persist/testdata/", name));
    ASSERT_TRUE(file.ok()) << file.status();
    TestEngine engine({.families = AllTypes()});
    const absl::StatusOr<RdbLoaded> loaded = Load(file->bytes(), engine);
    ASSERT_TRUE(loaded.ok()) << name << ": " << loaded.status();
    EXPECT_EQ(loaded->functions.size(), 1);
    EXPECT_EQ(DigestsOf(engine.engine().keyspace), DigestsOf(expected.engine().keyspace)) << name;
  }
}

}  // namespace
}  // namespace slotmesh::node
