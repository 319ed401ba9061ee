// Recognizes requests that repeat on this node what another node has had done.
//
// Cluster clients of Redis and Valkey send FUNCTION LOAD, DELETE, FLUSH and RESTORE to every
// primary. Here the first of these requests changes the libraries of all nodes; the others have to
// succeed too, once each, and change nothing. So each node remembers for kMillis the changes that
// came from other nodes. A request that wants exactly such a change takes it: it is done already.
// If the libraries have changed again since, the request may be a late one or a new one; nobody
// can tell, so it is refused once, and neither revives nor removes what is newer.
//
// What is remembered does not outlive the process. A logic without clock or I/O; engine thread
// only. Bounded by kChangesMax.
#ifndef SLOTMESH_FUNCTIONS_LIBRARY_ECHOES_H_
#define SLOTMESH_FUNCTIONS_LIBRARY_ECHOES_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "node/cluster/link/library_digest.h"
#include "slots/ledger/view.h"

namespace slotmesh::functions {

// What libraries shall be once a request is done: their texts' digests by name; zero: gone.
struct LibraryRequest {
  std::map<std::string, slots::LibraryDigest> libraries;
  bool flush = false;  // All others shall be gone.
};

class LibraryEchoes {
 public:
  static constexpr int64_t kMillis = 10'000;
  static constexpr size_t kChangesMax = 1024;

  enum class Answer : uint8_t {
    kNew,        // Nobody has had this done.
    kDone,       // Another node has, and so it still is.
    kOvertaken,  // Another node has, and the libraries have changed again since.
  };

  // The cluster's libraries have changed from one state to the other.
  void Note(const ledger::View& before, const ledger::View& after, int64_t now_ms);
  // Whether Take would not answer kNew.
  bool Knows(const LibraryRequest& request, int64_t now_ms) const;
  // Takes the change that the request wants, so that the next one like it is new. `view`: what the
  // cluster has now.
  Answer Take(const LibraryRequest& request, const ledger::View& view, int64_t now_ms);

 private:
  struct Change {
    int64_t at_ms = 0;
    LibraryRequest made;  // `flush`: no other library was left.
  };

  static bool Matches(const Change& change, const LibraryRequest& request);

  std::deque<Change> changes_;  // The oldest first.
};

}  // namespace slotmesh::functions

#endif  // SLOTMESH_FUNCTIONS_LIBRARY_ECHOES_H_
