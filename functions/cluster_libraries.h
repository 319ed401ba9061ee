// A node's function libraries where its cluster decides about them (cluster-functions yes).
//
// The ledger says which libraries there are (slots/ledger/entry.h, LibrariesChanged); the control
// thread brings their texts (node/cluster/control/library_replicator.h). Here a change that a
// client wants becomes a proposal, and each picture of the cluster becomes the node's registry:
// what is not declared goes, what is declared comes as soon as its text has. Files decide nothing:
// what a node loaded from them is put right by the first picture. One exception: a lone node whose
// log never declared any library declares those of its files, so that a file from elsewhere can be
// moved in.
//
// While a script runs the libraries stay as they are; Tick() or the next picture follows then. A
// library that cannot be loaded here, though it could elsewhere (its code took too long, say), is
// tried again after kRetry. Engine thread only. Borrows all.
#ifndef SLOTMESH_FUNCTIONS_CLUSTER_LIBRARIES_H_
#define SLOTMESH_FUNCTIONS_CLUSTER_LIBRARIES_H_

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "functions/functions.h"
#include "functions/library_echoes.h"
#include "node/cluster/link/library_digest.h"
#include "node/cluster/serving/cluster_state.h"

namespace slotmesh::functions {

class ClusterLibraries : public LibraryAuthority {
 public:
  static constexpr absl::Duration kRetry = absl::Seconds(10);

  ClusterLibraries(Functions& functions, node::ClusterState& state);

  // After the files are loaded and whenever the state has taken up a picture.
  void Follow();
  // Some times a second.
  void Tick();

  // Loads a library's text for somebody who asks one node only: what is there already is an error.
  // `done` as LibraryAuthority's.
  void LoadText(std::string_view text, bool replace, Done done);

  // LibraryAuthority.
  void Load(std::string text, bool replace, Done done) override;
  void Restore(std::string payload, RestorePolicy policy, std::string prefix, Done done) override;
  void Delete(std::string name, Done done) override;
  void Flush(std::string prefix, Done done) override;
  void ExpectNoRepeat() override { echoes_ = {}; }
  void AwaitOthers(std::function<void()> then) override;

  // What this node has, by name; and why it has not what it should have.
  const std::map<std::string, slots::LibraryDigest>& loaded() const { return loaded_; }
  std::string Problem(std::string_view name) const;  // Empty: none.

 private:
  struct Failure {
    std::string why;
    int64_t retry_ms = 0;
  };
  using Prepared = std::vector<std::pair<std::string, std::unique_ptr<Library>>>;
  using Change = std::function<void(Done)>;

  // Fulfils the request by `change`, unless another node has had it fulfilled already.
  void Fulfil(const LibraryRequest& request, const Change& change, const Done& done);
  // Calls `then` when this node knows all that was decided up to now.
  void CatchUp(const Done& then);
  // Now, or when the script that runs has ended.
  void BetweenScripts(std::function<void()> task);
  void LoadNew(std::string_view text, bool replace, Done done);
  // With RestorePolicy::kFlush, `removal` says which libraries go.
  void RestoreAll(std::string_view payload, RestorePolicy policy, ledger::LibrariesChanged removal,
                  Done done);
  // True if a flush for this prefix must spare some libraries, now or by the time it is decided.
  bool FlushesOnlySome(std::string_view prefix) const;
  // Removes the libraries with this prefix, and adds those of the payload.
  void ReplaceSome(const std::string& prefix, const std::string& payload, int tries,
                   const Done& done);

  // Gives `libraries` to the cluster; those that were compiled here are kept until it has decided.
  void Propose(ledger::LibrariesChanged change, Prepared libraries, Done done);
  void Decided(const absl::Status& status, const Done& done);
  // Asks the other nodes until none is behind `version`. The deadline is on the monotonic clock.
  void PollOthers(uint64_t version, int64_t deadline_ns, const std::function<void()>& then);
  // True if this node lacks that View::libraries_version, or the text of a library.
  bool IsBehind(uint64_t version);
  bool Adopt(const ledger::View& view);
  void TakeStock();
  void RemoveUndeclared(const ledger::View& view);
  void AddDeclared(const ledger::View& view, const node::LibraryTexts& texts);
  std::unique_ptr<Library> Compile(const ledger::LibraryRecord& record, const std::string& text);
  void Insert(const ledger::View& view, std::unique_ptr<Library> library,
              const slots::LibraryDigest& digest);
  void Remove(const std::string& name);
  void Journal(std::initializer_list<std::string_view> words);
  void NoteChanges(const std::shared_ptr<const ledger::View>& view);

  Functions& functions_;
  node::ClusterState& state_;
  node::Engine& engine_;
  Log& log_;
  std::map<std::string, slots::LibraryDigest> loaded_;
  std::shared_ptr<const ledger::View> followed_;
  std::shared_ptr<const ledger::View> noted_;  // Its changes are in echoes_.
  LibraryEchoes echoes_;
  std::shared_ptr<const node::LibraryTexts> texts_;
  uint64_t seen_changes_ = 0;  // Of Functions, that loaded_ goes by.
  std::map<slots::LibraryDigest, Failure> failures_;
  // Compiled here before they were proposed, and how many proposals want them.
  std::map<slots::LibraryDigest, std::unique_ptr<Library>> prepared_;
  size_t proposals_ = 0;
  std::vector<std::function<void()>> waiting_;  // For the script that runs to end.
  bool started_ = false;
  bool adopting_ = false;
};

}  // namespace slotmesh::functions

#endif  // SLOTMESH_FUNCTIONS_CLUSTER_LIBRARIES_H_
