#include "functions/cluster_libraries.h"

#include <algorithm>

#include "functions/library_dump.h"
#include "node/engine/reply_from_all.h"
#include "node/journal/journal.h"
#include "node/resp/errors.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::functions {
namespace {

constexpr int64_t kSpreadNanosMax = 1'000'000'000;

ledger::LibraryDeclaration Declare(const Library& library) {
  ledger::LibraryDeclaration declaration;
  declaration.name = library.name;
  declaration.digest = node::LibraryDigestOf(library.text);
  declaration.bytes = library.text.size();
  for (const auto& function : library.functions) {
    declaration.functions.push_back(StrCat(library.prefix(), function->loaded.name));
  }
  return declaration;
}

// The bounds that texts must keep to travel; the ledger looks at all of them together.
absl::Status CheckSizes(const std::vector<ledger::LibraryDeclaration>& libraries) {
  uint64_t bytes = 0;
  for (const ledger::LibraryDeclaration& library : libraries) {
    bytes += library.bytes;
    if (library.bytes <= ledger::kLibraryBytesMax) continue;
    return absl::InvalidArgumentError(StrCat("Library '", library.name,
                                             "' is too large for a cluster's: ", library.bytes,
                                             " bytes, at most ", ledger::kLibraryBytesMax));
  }
  if (bytes <= ledger::kLibrariesBytesMax) return absl::OkStatus();
  return absl::InvalidArgumentError(StrCat("The libraries are too large for a cluster's: ", bytes,
                                           " bytes, at most ", ledger::kLibrariesBytesMax));
}

// What is to be there once these texts are loaded. Those that are no libraries are left out: who
// loads them hears why.
LibraryRequest RequestFor(const std::vector<std::string>& texts) {
  LibraryRequest request;
  for (const std::string& text : texts) {
    const absl::StatusOr<LibraryHead> head = ParseLibrary(text);
    if (head.ok()) request.libraries[head->name] = node::LibraryDigestOf(text);
  }
  return request;
}

constexpr int kFlushTries = 3;

constexpr char kOvertaken[] =
    "Another node has done this already, and the function libraries have been changed again "
    "since. Repeat the command if it is still wanted.";

}  // namespace

ClusterLibraries::ClusterLibraries(Functions& functions, node::ClusterState& state)
    : functions_(functions),
      state_(state),
      engine_(functions.host().engine),
      log_(functions.host().log) {
  if (engine_.all_nodes == nullptr) return;
  // The question is a version. The answer is 1 if this node is behind it, and otherwise 0.
  engine_.all_nodes->Serve(node::Topic::kLibrariesBehind, [this](const auto&, node::Args question) {
    const uint64_t version = question.empty() ? 0 : node::ParseUint64(question[0]).value_or(0);
    return node::AllNodes::Answer{IsBehind(version) ? "1" : "0"};
  });
}

// --- What clients want.

void ClusterLibraries::Propose(ledger::LibrariesChanged change, Prepared libraries, Done done) {
  for (const auto& [name, library] : libraries) change.declared.push_back(Declare(*library));
  const absl::Status sizes = CheckSizes(change.declared);
  if (!sizes.ok()) return done(sizes);
  std::vector<node::LibraryText> texts;
  for (size_t i = 0; i < libraries.size(); ++i) {
    std::unique_ptr<Library>& library = libraries[i].second;
    texts.push_back(std::make_shared<const std::string>(library->text));
    prepared_[change.declared[i].digest] = std::move(library);
  }
  ++proposals_;
  state_.link().ChangeLibraries(
      std::move(change), std::move(texts),
      [this, done = std::move(done)](const absl::Status& status) { Decided(status, done); });
}

void ClusterLibraries::Decided(const absl::Status& status, const Done& done) {
  Follow();
  if (--proposals_ == 0) prepared_.clear();
  BetweenScripts([status, done] { done(status); });
}

void ClusterLibraries::AwaitOthers(std::function<void()> then) {
  PollOthers(state_.picture().decided->libraries_version,
             engine_.clock.MonotonicNanos() + kSpreadNanosMax, then);
}

void ClusterLibraries::PollOthers(uint64_t version, int64_t deadline_ns,
                                  const std::function<void()>& then) {
  const auto ticket = engine_.all_nodes->Call(node::Topic::kLibrariesBehind, {StrCat(version)});
  if (ticket == 0) return then();
  engine_.all_nodes->Await(ticket, [=, this](const node::AllNodes::Answers& answers) {
    const bool late = engine_.clock.MonotonicNanos() >= deadline_ns;
    late || node::SumOfAnswers(answers) == 0 ? then() : PollOthers(version, deadline_ns, then);
  });
}

bool ClusterLibraries::IsBehind(uint64_t version) {
  Follow();
  if (followed_ == nullptr || followed_->libraries_version < version) return true;
  return std::ranges::any_of(followed_->libraries, [this](const ledger::LibraryRecord& record) {
    return !texts_->contains(record.declared.digest);
  });
}

void ClusterLibraries::BetweenScripts(std::function<void()> task) {
  if (engine_.script == nullptr) return task();
  waiting_.push_back(std::move(task));
}

void ClusterLibraries::CatchUp(const Done& then) {
  // A change of nothing takes its place in the ledger behind all others.
  state_.link().ChangeLibraries({}, {}, [this, then](const absl::Status& status) {
    Follow();
    BetweenScripts([status, then] { then(status); });
  });
}

void ClusterLibraries::Fulfil(const LibraryRequest& request, const Change& change,
                              const Done& done) {
  using Answer = LibraryEchoes::Answer;
  const auto take = [this, request] {
    return echoes_.Take(request, *state_.picture().decided, engine_.now_ms);
  };
  // If it fails, the same request may have been first on another node. If it succeeds, this node
  // has noted a change of its own.
  const Done changed = [take, done](const absl::Status& status) {
    const bool settled = !absl::IsUnavailable(status) && take() == Answer::kDone;
    done(settled ? absl::OkStatus() : status);
  };
  if (!echoes_.Knows(request, engine_.now_ms)) return change(changed);
  CatchUp([take, change, changed, done](const absl::Status& status) {
    if (!status.ok()) return done(status);
    switch (take()) {
      case Answer::kNew:
        return change(changed);
      case Answer::kDone:
        return done(absl::OkStatus());
      case Answer::kOvertaken:
        return done(absl::AbortedError(kOvertaken));
    }
  });
}

void ClusterLibraries::LoadText(std::string_view text, bool replace, Done done) {
  const LibraryRequest request = RequestFor({std::string(text)});
  LoadNew(text, replace, [this, request, done = std::move(done)](const absl::Status& status) {
    // What this node has done itself is nothing that its clients repeat.
    if (status.ok()) (void)echoes_.Take(request, *state_.picture().decided, engine_.now_ms);
    done(status);
  });
}

void ClusterLibraries::LoadNew(std::string_view text, bool replace, Done done) {
  absl::StatusOr<std::unique_ptr<Library>> library = functions_.Prepare(text, replace);
  if (!library.ok()) return done(library.status());
  Prepared libraries;
  libraries.emplace_back((*library)->name, *std::move(library));
  Propose({.replace = replace}, std::move(libraries), std::move(done));
}

void ClusterLibraries::RestoreAll(std::string_view payload, RestorePolicy policy,
                                  ledger::LibrariesChanged removal, Done done) {
  absl::StatusOr<LibraryRegistry> libraries = functions_.PrepareAll(payload, policy);
  if (!libraries.ok()) return done(libraries.status());
  Prepared prepared;
  while (!libraries->libraries().empty()) {
    std::unique_ptr<Library> library = libraries->Take(libraries->libraries().begin()->first);
    prepared.emplace_back(library->name, std::move(library));
  }
  ledger::LibrariesChanged change = std::move(removal);
  change.replace = policy == RestorePolicy::kReplace;
  Propose(std::move(change), std::move(prepared), std::move(done));
}

bool ClusterLibraries::FlushesOnlySome(std::string_view prefix) const {
  const ledger::View& view = *state_.picture().decided;
  return !prefix.empty() || std::ranges::any_of(view.namespaces, &slots::UserNamespace::isolated) ||
         std::ranges::any_of(view.libraries, [](const ledger::LibraryRecord& record) {
           return !slots::LibraryPrefixOf(record.declared.name).empty();
         });
}

// The ledger refuses the change if another node has just removed one of the names.
void ClusterLibraries::ReplaceSome(const std::string& prefix, const std::string& payload, int tries,
                                   const Done& done) {
  CatchUp([this, prefix, payload, tries, done](const absl::Status& caught_up) {
    if (!caught_up.ok()) return done(caught_up);
    ledger::LibrariesChanged removal;
    for (const ledger::LibraryRecord& record : state_.picture().decided->libraries) {
      const std::string& name = record.declared.name;
      if (slots::LibraryPrefixOf(name) == prefix) removal.removed.push_back(name);
    }
    const uint64_t version = state_.picture().decided->libraries_version;
    RestoreAll(payload, RestorePolicy::kFlush, std::move(removal),
               [=, this](const absl::Status& status) {
                 const bool overtaken = state_.picture().decided->libraries_version != version;
                 if (status.ok() || !overtaken || tries == 1) return done(status);
                 ReplaceSome(prefix, payload, tries - 1, done);
               });
  });
}

void ClusterLibraries::Load(std::string text, bool replace, Done done) {
  const LibraryRequest request = RequestFor({text});
  const Change change = [this, text = std::move(text), replace](Done changed) {
    LoadNew(text, replace, std::move(changed));
  };
  Fulfil(request, change, done);
}

void ClusterLibraries::Restore(std::string payload, RestorePolicy policy, std::string prefix,
                               Done done) {
  if (policy == RestorePolicy::kFlush && FlushesOnlySome(prefix)) {
    return ReplaceSome(prefix, payload, kFlushTries, done);
  }
  LibraryRequest request = RequestFor(ReadLibraries(payload).value_or(std::vector<std::string>()));
  request.flush = policy == RestorePolicy::kFlush;
  const Change change = [this, payload = std::move(payload), policy](Done changed) {
    RestoreAll(payload, policy, {.flush = policy == RestorePolicy::kFlush}, std::move(changed));
  };
  Fulfil(request, change, done);
}

void ClusterLibraries::Delete(std::string name, Done done) {
  const LibraryRequest request{.libraries = {{name, slots::LibraryDigest()}}};
  const Change change = [this, name = std::move(name)](Done changed) {
    if (functions_.libraries().FindLibrary(name) == nullptr) {
      return changed(absl::NotFoundError("Library not found"));
    }
    Propose({.removed = {name}}, {}, std::move(changed));
  };
  Fulfil(request, change, done);
}

void ClusterLibraries::Flush(std::string prefix, Done done) {
  if (FlushesOnlySome(prefix)) return ReplaceSome(prefix, DumpTexts({}), kFlushTries, done);
  const Change change = [this](Done changed) { Propose({.flush = true}, {}, std::move(changed)); };
  Fulfil({.flush = true}, change, done);
}

// --- What the cluster has decided.

void ClusterLibraries::TakeStock() {
  loaded_.clear();
  for (const auto& [name, library] : functions_.libraries().libraries()) {
    loaded_.emplace(name, node::LibraryDigestOf(library->text));
  }
  seen_changes_ = functions_.library_changes();
}

// True while the cluster, which is this node alone and never heard of libraries, is asked to take
// those of the files.
bool ClusterLibraries::Adopt(const ledger::View& view) {
  if (adopting_) return true;
  if (started_) return false;
  started_ = true;
  TakeStock();
  const bool alone = view.members.size() == 1 && view.members[0].node == state_.self_id();
  if (loaded_.empty() || !alone || view.libraries_version != 0) return false;
  ledger::LibrariesChanged change{.replace = true};
  std::vector<node::LibraryText> texts;
  for (const auto& [name, library] : functions_.libraries().libraries()) {
    change.declared.push_back(Declare(*library));
    texts.push_back(std::make_shared<const std::string>(library->text));
  }
  const absl::Status sizes = CheckSizes(change.declared);
  if (!sizes.ok()) {
    log_.Warning(StrCat("The function libraries of this node's files are given up: ",
                        node::WireText(sizes)));
    return false;
  }
  adopting_ = true;
  state_.link().ChangeLibraries(
      std::move(change), std::move(texts), [this](const absl::Status& status) {
        adopting_ = false;
        if (!status.ok()) {
          log_.Warning(StrCat("The function libraries of this node's files are given up: ",
                              ToStd(status.message())));
        }
        Follow();
      });
  return true;
}

void ClusterLibraries::Follow() {
  if (engine_.script != nullptr) return;
  const std::shared_ptr<const ledger::View>& view = state_.picture().decided;
  // Before this node is somebody's member nothing is known.
  if (view->members.empty() || Adopt(*view)) return;
  NoteChanges(view);
  if (functions_.library_changes() != seen_changes_) {
    TakeStock();  // A file was loaded: a full copy of the primary's data, say.
    followed_ = nullptr;
  }
  if (view == followed_ && state_.picture().libraries == texts_) return;
  followed_ = view;
  texts_ = state_.picture().libraries;
  RemoveUndeclared(*view);
  AddDeclared(*view, *texts_);
  seen_changes_ = functions_.library_changes();
}

void ClusterLibraries::NoteChanges(const std::shared_ptr<const ledger::View>& view) {
  if (view == noted_) return;
  if (noted_ != nullptr && noted_->libraries_version != view->libraries_version) {
    echoes_.Note(*noted_, *view, engine_.now_ms);
  }
  noted_ = view;
}

void ClusterLibraries::Tick() {
  const bool due = std::any_of(failures_.begin(), failures_.end(), [this](const auto& failure) {
    return engine_.now_ms >= failure.second.retry_ms;
  });
  if (due) followed_ = nullptr;
  Follow();
  if (engine_.script != nullptr) return;
  for (const std::function<void()>& task : std::exchange(waiting_, {})) task();
}

void ClusterLibraries::RemoveUndeclared(const ledger::View& view) {
  std::vector<std::string> gone;
  for (const auto& [name, digest] : loaded_) {
    if (view.FindLibrary(name) == nullptr) gone.push_back(name);
  }
  if (gone.empty()) return;
  log_.Notice(StrCat("Function libraries that the cluster has not: ", gone.size(),
                     " removed, the first is '", gone.front(), "'"));
  if (gone.size() < loaded_.size()) {
    for (const std::string& name : gone) Remove(name);
    return;
  }
  functions_.FlushLibraries();
  loaded_.clear();
  Journal({"FUNCTION", "FLUSH"});
}

std::unique_ptr<Library> ClusterLibraries::Compile(const ledger::LibraryRecord& record,
                                                   const std::string& text) {
  const slots::LibraryDigest& digest = record.declared.digest;
  if (const auto prepared = prepared_.find(digest); prepared != prepared_.end()) {
    std::unique_ptr<Library> library = std::move(prepared->second);
    prepared_.erase(prepared);
    if (library != nullptr) return library;
  }
  const auto failed = failures_.find(digest);
  if (failed != failures_.end() && engine_.now_ms < failed->second.retry_ms) return nullptr;
  absl::StatusOr<std::unique_ptr<Library>> library =
      CompileLibrary(text, functions_.library_engines());
  if (library.ok()) return *std::move(library);
  const std::string why(ToStd(library.status().message()));
  log_.Warning(StrCat("Function library '", record.declared.name,
                      "' of the cluster cannot be loaded here: ", why));
  failures_[digest] = {why, engine_.now_ms + absl::ToInt64Milliseconds(kRetry)};
  return nullptr;
}

void ClusterLibraries::AddDeclared(const ledger::View& view, const node::LibraryTexts& texts) {
  std::vector<std::pair<slots::LibraryDigest, std::unique_ptr<Library>>> fresh;
  std::map<slots::LibraryDigest, Failure> failures;
  for (const ledger::LibraryRecord& record : view.libraries) {
    const slots::LibraryDigest& digest = record.declared.digest;
    const auto loaded = loaded_.find(record.declared.name);
    if (loaded != loaded_.end() && loaded->second == digest) continue;
    const auto text = texts.find(digest);
    if (text == texts.end()) continue;
    std::unique_ptr<Library> library = Compile(record, *text->second);
    if (library != nullptr) {
      fresh.emplace_back(digest, std::move(library));
    } else if (failures_.contains(digest)) {
      failures.insert(*failures_.find(digest));
    }
  }
  failures_ = std::move(failures);
  // Their old texts first, so that a function may go from one library to another.
  for (const auto& [digest, library] : fresh) {
    if (functions_.Delete(library->name)) loaded_.erase(library->name);
  }
  for (auto& [digest, library] : fresh) Insert(view, std::move(library), digest);
  if (!fresh.empty()) {
    log_.Notice(StrCat("Function libraries of the cluster: ", fresh.size(), " loaded"));
  }
}

void ClusterLibraries::Insert(const ledger::View& view, std::unique_ptr<Library> library,
                              const slots::LibraryDigest& digest) {
  const std::string name = library->name;
  const std::string text = library->text;
  if (!functions_.libraries().CanAdd(*library, /*replace=*/true).ok()) {
    // A library whose newer text has not come yet has one of these functions: it goes.
    std::vector<std::string> stale;
    for (const auto& [other, known] : loaded_) {
      if (view.FindLibrary(other)->declared.digest != known) stale.push_back(other);
    }
    for (const std::string& other : stale) Remove(other);
  }
  const absl::Status added = functions_.Add(std::move(library), /*replace=*/true);
  if (!added.ok()) {
    log_.Warning(StrCat("Function library '", name,
                        "' of the cluster cannot be loaded here: ", ToStd(added.message())));
    failures_[digest] = {std::string(ToStd(added.message())),
                         engine_.now_ms + absl::ToInt64Milliseconds(kRetry)};
    return;
  }
  loaded_.emplace(name, digest);
  Journal({"FUNCTION", "LOAD", "REPLACE", text});
}

void ClusterLibraries::Remove(const std::string& name) {
  functions_.Delete(name);
  loaded_.erase(name);
  Journal({"FUNCTION", "DELETE", name});
}

// For files, and for replicas that are of no cluster.
void ClusterLibraries::Journal(std::initializer_list<std::string_view> words) {
  const slots::ShardInfo* shard = state_.self_shard();
  if (shard == nullptr || shard->primary != state_.self_id()) return;
  engine_.journal.Append({.argv = absl::MakeConstSpan(words.begin(), words.size())});
}

std::string ClusterLibraries::Problem(std::string_view name) const {
  const ledger::LibraryRecord* record = state_.picture().decided->FindLibrary(name);
  const auto loaded = loaded_.find(std::string(name));
  if (record == nullptr) return loaded == loaded_.end() ? "" : "not the cluster's";
  const slots::LibraryDigest& digest = record->declared.digest;
  if (loaded != loaded_.end() && loaded->second == digest) return "";
  if (const auto failed = failures_.find(digest); failed != failures_.end()) {
    return failed->second.why;
  }
  return state_.picture().libraries->contains(digest) ? "about to be loaded"
                                                      : "its text has not come yet";
}

}  // namespace slotmesh::functions
