#include "admin/restore/restore.h"

#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "admin/restore/testing/fake_target.h"
#include "admin/restore/testing/rdb_text.h"
#include "admin/session/advice.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "slots/hash_slot.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::admin {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;
using ::testing::StartsWith;
using Kind = FakeTarget::Kind;
using Part = node::ModuleValues::Part;

constexpr int64_t kNowMs = kSavedMs + 60'000;

class RestoreTest : public ::testing::Test {
 protected:
  ~RestoreTest() override {
    for (const SavedFile& file : data_.files) std::filesystem::remove(file.path);
  }

  SavedFile& AddFile(const RdbText& text) {
    const std::string path =
        absl::StrCat(::testing::TempDir(), "restore-", getpid(), "-", data_.files.size(), ".rdb");
    std::ofstream(path, std::ios::binary) << text.Finish();
    return data_.files.emplace_back(SavedFile{path});
  }
  // A file of a cluster's backup, which supplies these slots.
  void AddShard(const RdbText& text, const slots::SlotSet& slots, bool overlay = false) {
    AddFile(text).origin = {{.clustered = true}, slots, overlay, kSavedMs};
  }
  // It causes every step of a restore.
  void AddEverything() {
    AddFile(RdbText()
                .WholeDatabase({"shop", 0})
                .Index(kWholeSlot, "carts")
                .Library()
                .Library("shop")
                .ModuleData(Part::kBeforeKeys)
                .Key("ordinary")
                .Select(kWholeSlot)
                .Key("whole")
                .ModuleData(Part::kAfterKeys));
    data_.record = {.users = {{"shop", "on #1"}},
                    .settings = {{"timeout", "9"}},
                    .namespaces = {{.user = "shop", .isolated = true}},
                    .required_modules = {{"test", 2}}};
    target_.module_types = {kModuleType};
    target_.modules = {{"test", 2}};
  }

  absl::StatusOr<RestoreReport> Attempt() {
    const auto go_on = [this](const ImportProgress& progress) { return go_on_(progress); };
    return Restore(data_, options_, target_, kNowMs, go_on);
  }
  RestoreReport Succeed() {
    const absl::StatusOr<RestoreReport> report = Attempt();
    EXPECT_EQ(report.status(), absl::OkStatus());
    return report.value_or(RestoreReport());
  }
  // Returns the error's message and advice.
  std::string Fail() {
    const absl::Status error = Attempt().status();
    return absl::StrCat(error.message(), " | ", AdviceOf(error));
  }
  // Also expects that nothing has changed, and that a dry run fails in the same way.
  std::string Refusal() {
    std::string refusal = Fail();
    options_.dry_run = true;
    EXPECT_EQ(Fail(), refusal);
    options_.dry_run = false;
    EXPECT_THAT(target_.changes, IsEmpty());
    return refusal;
  }
  void RefuseChange(const std::string& refused) {
    target_.on_change = [refused](const std::string& change) {
      return change == refused ? absl::FailedPreconditionError("refused") : absl::OkStatus();
    };
  }

  SavedData data_;
  RestoreOptions options_;
  FakeTarget target_;
  std::function<bool(const ImportProgress&)> go_on_ = [](const ImportProgress&) { return true; };
};

// --- Refusals before anything is written. ---

TEST_F(RestoreTest, AnExistingKeyRefusesAllKeysUnlessTheyMayBeReplaced) {
  AddFile(RdbText().Library().Keys(KeyBatches::kKeysMax + 1).Key("last"));
  target_.keys["0"] = {{"last", "own"}, {"other", "own"}};
  EXPECT_THAT(Refusal(), AllOf(HasSubstr("the target has 1 of the 4002 keys already"),
                               HasSubstr("last"), HasSubstr("Add --replace")));
  options_.replace = true;
  EXPECT_EQ(Succeed().restored, 4002U);
  EXPECT_EQ(target_.keys["0"]["last"], "saved");
  EXPECT_EQ(target_.keys["0"]["other"], "own");
}

TEST_F(RestoreTest, KeepExistingRestoresOnlyTheMissingKeys) {
  AddFile(RdbText().Key("lost").Key("rewritten"));
  target_.keys["0"] = {{"rewritten", "newer"}};
  options_.keep_existing = true;
  for (const bool dry_run : {true, false}) {
    options_.dry_run = dry_run;
    const RestoreReport report = Succeed();
    EXPECT_THAT((std::vector{report.restored, report.existing}), ElementsAre(1, 1));
  }
  EXPECT_THAT(target_.keys["0"], ElementsAre(Pair("lost", "saved"), Pair("rewritten", "newer")));
}

TEST_F(RestoreTest, ANumberThatNamesTwoDatabasesIsAdvisedToChooseOne) {
  AddFile(RdbText().WholeDatabase({"", 0}).Key("a").Select(kWholeSlot).Key("b"));
  target_.keys["0"] = {{"a", "own"}};
  options_.choice.database = 0;
  EXPECT_THAT(Refusal(), HasSubstr("Add --only whole or --only ordinary"));
  options_.replace = options_.dry_run = true;
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("--database selects both")));
  options_.replace = options_.dry_run = false;
  options_.choice.ordinary = false;
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("create /0", "keys /0"));
}

TEST_F(RestoreTest, ADamagedEndOfTheLastFileRefusesAllFiles) {
  AddFile(RdbText().Key("a"));
  const std::string path = AddFile(RdbText().Key("b").Key("c")).path;
  std::filesystem::resize_file(path, std::filesystem::file_size(path) - 12);
  EXPECT_THAT(Refusal(), HasSubstr(path + " is truncated or damaged"));
}

TEST_F(RestoreTest, PlainFilesThatShareASlotAreRefused) {
  AddFile(RdbText().Key("{tag}a"));
  AddFile(RdbText().Key("{tag}b"));
  EXPECT_THAT(Refusal(),
              HasSubstr(absl::StrCat("both have keys of slot ", slots::HashSlot("tag"))));
}

TEST_F(RestoreTest, AValueThatIsTooLargeIsRefused) {
  AddFile(RdbText().Key("a").Key("b", std::string(11, 'x')));
  target_.value_bytes_max = 10;
  EXPECT_THAT(Refusal(), StartsWith("nothing was restored, because a value is too large"));
}

TEST_F(RestoreTest, AValueOfAMissingModuleIsRefused) {
  AddFile(RdbText().Key("a").ModuleKey("b"));
  EXPECT_THAT(Refusal(), HasSubstr("has no module with the data type test-type"));
  target_.module_types = {kModuleType};
  EXPECT_EQ(Succeed().restored, 2U);
}

TEST_F(RestoreTest, ModuleDataIsRefusedIfTheTargetIsInUse) {
  AddFile(RdbText().ModuleData(Part::kBeforeKeys).Key("a"));
  target_.module_types = {kModuleType};
  target_.keys["0"] = {{"other", "own"}};
  EXPECT_THAT(Refusal(), HasSubstr("a module's saved data would overwrite its own"));
  options_.without_module_data = true;
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("keys 0"));
}

TEST_F(RestoreTest, ModuleDataThatDiffersBetweenShardsNeedsTheSameSlots) {
  AddShard(RdbText().ModuleData(Part::kBeforeKeys, 1), slots::SlotSet::Of(0, 99));
  AddShard(RdbText().ModuleData(Part::kBeforeKeys, 2), slots::SlotSet::Of(100, 16383));
  target_.module_types = {kModuleType};
  EXPECT_THAT(Refusal(), HasSubstr("It differs between the shards"));
  target_.cluster.map = TestMapData({"100-16383", "0-99"});
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("module data 7000", "module data 7001"));
}

TEST_F(RestoreTest, PredictedEvictionsAreRefusedUnlessAccepted) {
  AddFile(RdbText().WholeDatabase({"", 0}, {1000, "allkeys-lru"}).Select(kWholeSlot).Keys(1000));
  EXPECT_THAT(Refusal(), HasSubstr("To keep the keys, allow more memory"));
  options_.accept_data_loss = options_.dry_run = true;
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("evict")));
  options_.dry_run = false;
  EXPECT_EQ(Succeed().restored, 1000U);
}

TEST_F(RestoreTest, AnExistingDatabaseIsJudgedByItsOwnLimit) {
  AddFile(RdbText().WholeDatabase({"", 0}, {1000, "allkeys-lru"}).Select(kWholeSlot).Keys(1000));
  target_.databases = {{slots::kSlotCount, {"", 0}}};
  EXPECT_EQ(Succeed().new_databases, 0U);
  EXPECT_THAT(target_.changes, ElementsAre("keys /0"));
}

TEST_F(RestoreTest, TheForecastCountsRestoredIndexesAndThoseOfTheTarget) {
  // The keys take about 110 KB, and their index about 190 KB.
  const slots::DatabaseLimit limit{150'000, "allkeys-lru"};
  RdbText text = RdbText().WholeDatabase({"", 0}, limit).Index(kWholeSlot, "words");
  AddFile(text.Select(kWholeSlot).Hashes(100, "a", absl::StrJoin(std::vector(450, 7), ",")));
  EXPECT_THAT(Refusal(), HasSubstr("To keep the keys, allow more memory"));
  options_.choice.patterns = {"key*"};  // This leaves out the saved index.
  options_.dry_run = true;
  EXPECT_THAT(Succeed().warnings, IsEmpty());
  target_.databases = {{slots::kSlotCount, {"", 0}, limit}};
  target_.indexes = {{{"own", "SCHEMA", "a", "TEXT"}}};
  EXPECT_THAT(Refusal(), HasSubstr("To keep the keys, allow more memory"));
}

// --- The order of the steps, and failures between them. ---

constexpr const char* kAllSteps[] = {"library app",
                                     "library of shop/",
                                     "create shop/0 isolated",
                                     "index shop/0 carts",
                                     "module data 7000",
                                     "module data 7001",
                                     "module data 7002",
                                     "keys 0",
                                     "keys shop/0",
                                     "module data 7000",
                                     "module data 7001",
                                     "module data 7002",
                                     "require test",
                                     "config"};

TEST_F(RestoreTest, LibrariesDatabasesAndIndexesPrecedeTheKeysAndUsersComeLast) {
  AddEverything();
  Succeed();
  EXPECT_THAT(target_.changes, ::testing::ElementsAreArray(kAllSteps));
}

TEST_F(RestoreTest, ADryRunChangesNothingAndCountsWhatARealRunDoes) {
  AddEverything();
  for (const bool dry_run : {true, false}) {
    options_.dry_run = dry_run;
    options_.replace = true;
    const RestoreReport report = Succeed();
    EXPECT_EQ(target_.changes.empty(), dry_run);
    EXPECT_THAT((std::vector{report.restored, report.libraries, report.new_databases,
                             report.indexes, report.users}),
                ElementsAre(2, 2, 1, 1, 1));
    EXPECT_THAT(report.settings, ElementsAre("timeout"));
  }
  EXPECT_EQ(target_.changes.front(), "announce");
}

TEST_F(RestoreTest, AFailedStepUpToTheKeysEndsTheRestore) {
  AddEverything();
  for (size_t step = 0; step <= 8; ++step) {
    // The next test shows that a failed index does not end the restore.
    if (std::string_view(kAllSteps[step]).starts_with("index")) continue;
    SCOPED_TRACE(kAllSteps[step]);
    target_.changes.clear();
    target_.databases.clear();
    target_.keys.clear();
    RefuseChange(kAllSteps[step]);
    EXPECT_THAT(Fail(), HasSubstr("refused"));
    EXPECT_THAT(target_.changes, ::testing::ElementsAreArray(kAllSteps, step));
  }
}

TEST_F(RestoreTest, AFailedAnnouncementOrIndexDoesNotEndTheRestore) {
  AddEverything();
  options_.replace = true;
  RefuseChange("announce");
  EXPECT_THAT(Succeed().index_failures, IsEmpty());
  RefuseChange("index shop/0 carts");
  target_.changes.clear();
  EXPECT_THAT(Succeed().index_failures, ElementsAre("index shop/0 carts"));
  EXPECT_THAT(target_.changes, Contains("config"));
}

TEST_F(RestoreTest, AFailedRequirementStillRestoresTheUsersAndSaysThatTheKeysAreThere) {
  AddEverything();
  RefuseChange("require test");
  EXPECT_THAT(Fail(), StartsWith("the keys are restored, but not all users and settings: refused"));
  EXPECT_TRUE(target_.users.contains("shop"));
}

TEST_F(RestoreTest, AFailedBatchSaysHowFarTheRestoreGot) {
  AddFile(RdbText().Keys(3).Select(1).Keys(2));
  RefuseChange("keys 1");
  EXPECT_THAT(Fail(), AllOf(StartsWith("refused. At least 3 of 5 keys are copied"),
                            HasSubstr("run the command again with --replace")));
}

TEST_F(RestoreTest, AnInterruptionStopsTheRestoreUnlessAllKeysAreWritten) {
  AddFile(RdbText().Keys(3).Select(1).Keys(2));
  data_.record.users = {{"shop", "on"}};
  go_on_ = [](const ImportProgress&) { return false; };
  EXPECT_THAT(Refusal(), StartsWith("interrupted before anything was changed"));
  go_on_ = [](const ImportProgress& progress) { return progress.copied < 3; };
  EXPECT_THAT(Fail(), StartsWith("interrupted after 3 of 5 keys"));
  EXPECT_THAT(target_.changes, ElementsAre("keys 0"));
  target_.keys.clear();
  go_on_ = [](const ImportProgress& progress) { return progress.copied < 5; };
  Succeed();
  EXPECT_TRUE(target_.users.contains("shop"));
}

TEST_F(RestoreTest, AKeyThatAClientCreatesMeanwhileStays) {
  AddFile(RdbText().Key("a").Key("b"));
  target_.on_change = [this](const std::string&) {
    target_.keys["0"]["b"] = "own";
    return absl::OkStatus();
  };
  const RestoreReport report = Succeed();
  EXPECT_EQ(report.restored, 1U);
  EXPECT_EQ(report.existing, 1U);
  EXPECT_THAT(target_.keys["0"], ElementsAre(Pair("a", "saved"), Pair("b", "own")));
}

TEST_F(RestoreTest, EvictionsDuringTheRestoreFailItUnlessAccepted) {
  AddFile(RdbText().Keys(10));
  target_.evicted = 100;
  target_.lagging = {"A replica lags."};
  target_.on_change = [this](const std::string& change) {
    if (change == "keys 0") target_.evicted += 3;
    return absl::OkStatus();
  };
  EXPECT_THAT(Fail(), StartsWith("all keys were written, but"));
  options_.replace = options_.accept_data_loss = true;
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("evicted 3 keys"), "A replica lags."));
}

// --- The choice of keys and databases. ---

TEST_F(RestoreTest, EachSlotComesFromItsFileAndAnOverlayWins) {
  const slots::Slot moving = slots::HashSlot("a");
  const slots::SlotSet slot = slots::SlotSet::Of(moving, moving);
  AddShard(RdbText().Key("{a}1", "old").Key("{a}2", "old").Key("{a}3", "old").Key("b", "old"),
           slot);
  AddShard(RdbText().Key("{a}1", "moved").Key("{a}2", "moved", kSavedMs), slot, /*overlay=*/true);
  EXPECT_EQ(Succeed().expired, 1U);
  EXPECT_THAT(target_.keys["0"], ElementsAre(Pair("{a}1", "moved"), Pair("{a}3", "old")));
}

TEST_F(RestoreTest, AKeyThatHasExpiredSinceItWasSavedReturnsOnlyWithAShift) {
  AddFile(RdbText().Key("a", "saved", kSavedMs + 500));
  EXPECT_EQ(Succeed().expired, 1U);
  EXPECT_THAT(target_.keys, IsEmpty());
  options_.choice.shifts_expiries = true;
  Succeed();
  EXPECT_EQ(target_.last_deadline_ms, kNowMs + 500);
}

TEST_F(RestoreTest, AUsersDatabasesShareAShardIfTheyDidSoBefore) {
  AddFile(RdbText().WholeDatabase({"", 0}).WholeDatabase({"shop", 0}).WholeDatabase({"", 2}));
  AddFile(RdbText().WholeDatabase({"", 3}).WholeDatabase({"", 4}));
  Succeed();
  EXPECT_THAT(target_.database_nodes, ElementsAre("/0", "shop/0", "/0", "/3", "/3"));
}

TEST_F(RestoreTest, APatternRestoresOnlyItsKeysAndTheirDatabases) {
  AddEverything();
  options_.choice.patterns = {"who*"};
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("create shop/0 isolated", "keys shop/0"));
}

TEST_F(RestoreTest, AStandaloneNodeTakesOnlyOneKindOfDatabase) {
  AddFile(RdbText().WholeDatabase({"", 3}).Key("ordinary").Select(kWholeSlot).Key("whole"));
  target_.kind = Kind::kStandalone;
  EXPECT_THAT(Refusal(), HasSubstr("Add --only ordinary or --only whole"));
  options_.choice.ordinary = false;
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("keys 3"));
}

TEST_F(RestoreTest, ASinglePortTakesTheWholeDatabasesAndNoUsers) {
  AddFile(RdbText().WholeDatabase({"", 3}).Key("ordinary").Select(kWholeSlot).Key("whole"));
  data_.record.users = {{"shop", "on"}};
  target_.kind = Kind::kSinglePort;
  const RestoreReport report = Succeed();
  EXPECT_EQ(report.other_databases, 1U);
  EXPECT_THAT(report.warnings, ElementsAre(StartsWith("Users and settings are left out")));
  EXPECT_THAT(target_.changes, ElementsAre("keys 3"));
}

TEST_F(RestoreTest, ASinglePortGivesAUsersKeysToAnotherLoginOnlyInEmptyDatabases) {
  AddFile(RdbText().WholeDatabase({"shop", 0}).Library("shop").Select(kWholeSlot).Key("private"));
  target_.kind = Kind::kSinglePort;
  target_.keys["0"]["shared"] = "own";
  options_.choice.user = "shop";
  for (const bool replace : {false, true}) {
    options_.replace = replace;
    EXPECT_THAT(Refusal(), HasSubstr("of user 'shop' into the databases that user 'default' sees"));
  }
  target_.keys.clear();
  EXPECT_THAT(Succeed().warnings,
              ElementsAre(HasSubstr("log in as that user"), HasSubstr("libraries are left out")));
  EXPECT_THAT(target_.changes, ElementsAre("keys 0"));
}

TEST_F(RestoreTest, ASinglePortGivesAUserWithDatabasesItsOwnKeysAndNotTheSharedOnes) {
  AddFile(RdbText().WholeDatabase({"", 0}).Library().Key("hashed").Select(kWholeSlot).Key("whole"));
  AddFile(RdbText().WholeDatabase({"shop", 0}).Library("shop"));
  target_.kind = Kind::kSinglePort;
  target_.single_port_login = "shop";
  target_.keys["0"]["private"] = "own";
  options_.replace = true;
  for (const bool whole : {false, true}) {
    options_.choice.whole = whole;
    EXPECT_THAT(Refusal(), AllOf(HasSubstr("the shared keys"), HasSubstr("--database-user")));
  }
  options_.choice.user = "shop";
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("libraries are left out")));
  EXPECT_THAT(target_.libraries, IsEmpty());
}

TEST_F(RestoreTest, AUsersFirstDatabaseCausesAWarningIfItHidesSharedOnes) {
  AddFile(RdbText().WholeDatabase({"shop", 0}).WholeDatabase({"shop", 1}));
  options_.dry_run = true;
  EXPECT_THAT(Succeed().warnings, IsEmpty());
  target_.databases = {{slots::kSlotCount, {"", 0}}};
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("'shop' does not see the shared")));
  target_.databases.push_back({slots::kSlotCount + 1, {"shop", 2}});
  EXPECT_THAT(Succeed().warnings, IsEmpty());
}

TEST_F(RestoreTest, AUserThatReturnsWithoutItsDatabasesGetsAnEmptyNamespace) {
  AddFile(RdbText().WholeDatabase({"shop", 3}).WholeDatabase({"gone", 0}));
  data_.record.users = {{"shop", "on"}};
  options_.choice.whole = false;
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("create shop/0", "delete shop/0", "config"));
}

TEST_F(RestoreTest, AnEmptyNamespaceIsCreatedWithoutDeletingAnExistingDatabase) {
  AddFile(RdbText());
  data_.record.namespaces = {{.user = "idle", .isolated = true}, {.user = "shop"}};
  target_.databases = {{slots::kSlotCount, {"shop", 0}}};
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("create idle/0 isolated", "delete idle/0"));
}

// --- Libraries. ---

TEST_F(RestoreTest, ADifferentLibraryIsRefusedUnlessItMayBeReplaced) {
  AddFile(RdbText().Library().Library("shop").Key("a"));
  for (const std::string tenant : {"", "shop"}) {
    target_.libraries = {{slots::LibraryPrefixFor(tenant) + "app", LibraryText(tenant, "own")}};
    EXPECT_THAT(Refusal(), AllOf(HasSubstr("different function library"), HasSubstr("--match")));
  }
  options_.replace = true;
  Succeed();
  EXPECT_THAT(target_.changes, Contains("library of shop/"));
}

TEST_F(RestoreTest, ATenantsLibraryIsSkippedIfItIsThereOrTheTargetIsNoCluster) {
  AddFile(RdbText().Library().Library("shop"));
  target_.kind = Kind::kStandalone;
  EXPECT_EQ(Succeed().libraries, 1U);
  target_.kind = Kind::kCluster;
  target_.libraries = {{"shop/app", LibraryText("shop")}};
  EXPECT_EQ(Succeed().libraries, 2U);
  EXPECT_THAT(target_.changes, ElementsAre("library app", "library app"));
}

TEST_F(RestoreTest, AStandaloneNodeGetsTheLibrariesOfTheChosenUser) {
  AddFile(RdbText().Library("shop").Library("blog"));
  target_.kind = Kind::kStandalone;
  options_.choice.user = "shop";
  Succeed();
  EXPECT_THAT(target_.libraries, ElementsAre(Pair("app", LibraryText(""))));
}

TEST_F(RestoreTest, OnlyOrdinaryLeavesTheLibrariesOfTenantsAlone) {
  AddFile(RdbText().Library().Library("shop"));
  options_.choice.whole = false;
  options_.replace = true;
  Succeed();
  EXPECT_THAT(target_.changes, ElementsAre("announce", "library app"));
}

// --- Users and settings. ---

TEST_F(RestoreTest, TheTargetKeepsItsOwnUsersAndSettingsUnlessTheyMayBeReplaced) {
  data_.record = {.users = {{"default", "on #1"}, {"same", "on"}, {"shop", "on #2"}},
                  .deleted_users = {"gone"},
                  .settings = {{"hz", "20"}, {"timeout", "9"}}};
  target_.users.insert({{"gone", "on"}, {"same", "on"}, {"shop", "off"}});
  target_.settings = {{"hz", "30"}, {"timeout", "0"}};
  EXPECT_THAT(Succeed().kept, ElementsAre("user shop", "setting hz"));
  EXPECT_THAT(target_.users, ElementsAre(Pair("default", "reset on #1"), Pair("gone", "on"),
                                         Pair("same", "on"), Pair("shop", "off")));
  EXPECT_THAT(target_.settings, ElementsAre(Pair("hz", "30"), Pair("timeout", "9")));
  options_.replace = true;
  EXPECT_THAT(Succeed().kept, IsEmpty());
  EXPECT_FALSE(target_.users.contains("gone"));
  EXPECT_EQ(target_.users["shop"], "reset on #2");
  EXPECT_EQ(target_.settings["hz"], "20");
}

TEST_F(RestoreTest, SavedPasswordsAreLeftOutIfTheDefaultUserStays) {
  data_.record = {.users = {{"default", "on #1"}}, .settings = {{"masterauth", "saved"}}};
  target_.users = {{"default", "on #2"}};
  EXPECT_THAT(Succeed().kept, ElementsAre("user default", "setting masterauth"));
  EXPECT_THAT(target_.changes, IsEmpty());
}

TEST_F(RestoreTest, WithoutConfigLeavesOutUsersSettingsAndRequirements) {
  AddEverything();
  options_.without_config = true;
  Succeed();
  EXPECT_EQ(target_.changes.back(), "module data 7002");
}

TEST_F(RestoreTest, AStandaloneNodeGetsAllButClusterSettingsEvenIfItRefusesOne) {
  data_.record = {.users = {{"shop", "on"}},
                  .settings = {{"cluster-node-timeout", "9"}, {"hz", "20"}, {"timeout", "9"}}};
  target_.kind = Kind::kStandalone;
  RefuseChange("setting hz");
  EXPECT_THAT(Fail(), StartsWith("the keys are restored, but not all users and settings"));
  EXPECT_THAT(target_.changes, ElementsAre("setting timeout", "user shop"));
}

TEST_F(RestoreTest, SettingsThatWouldEvictTheRestoredKeysAreLeftOut) {
  data_.record.settings = {{"maxmemory", "1000"}, {"maxmemory-policy", "allkeys-lru"}};
  target_.used_memory = 1001;
  target_.maxmemory = 900;
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("maxmemory 1000 is left out"),
                                              HasSubstr("allkeys-lru is left out")));
  EXPECT_THAT(target_.changes, IsEmpty());
  target_.maxmemory = 0;
  EXPECT_THAT(Succeed().settings, ElementsAre("maxmemory-policy"));
  target_.used_memory = 1000;
  EXPECT_THAT(Succeed().settings, ElementsAre("maxmemory"));
}

TEST_F(RestoreTest, ARequirementThatTheTargetDoesNotMeetIsOnlyAWarning) {
  data_.record.required_modules = {{"new", 2}, {"old", 2}};
  target_.modules = {{"new", 2}, {"old", 1}};
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("require old --min-version 2' is left")));
  EXPECT_THAT(target_.changes, ElementsAre("require new"));
}

TEST_F(RestoreTest, SettingsThatStopWritesForLackOfReplicasFollowTheKeysAndCauseAWarning) {
  AddFile(RdbText().Key("a"));
  data_.record.settings = {{"min-in-sync", "2"}, {"write-safety", "synced"}};
  target_.cluster = TestView(/*replicas=*/false);
  EXPECT_THAT(
      Succeed().warnings,
      ElementsAre(AllOf(StartsWith("with min-in-sync 2, synced writes fail with NOREPLICAS"),
                        HasSubstr("127.0.0.1:7000"), HasSubstr("127.0.0.1:7002"))));
  EXPECT_THAT(target_.changes, ElementsAre("keys 0", "config"));

  options_.replace = true;
  target_.cluster = TestView(/*replicas=*/true);
  EXPECT_THAT(Succeed().warnings, IsEmpty());
  target_.cluster.node(5).health = NodeHealth::kFailed;
  EXPECT_THAT(Succeed().warnings, ElementsAre(HasSubstr("NOREPLICAS on 127.0.0.1:7001,")));
}

}  // namespace
}  // namespace slotmesh::admin
