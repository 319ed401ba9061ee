// SideWatch notices every change of a source or a destination: by name where tracking reports one,
// and otherwise as a scope, such as the slots of a server whose connection was lost.
//
// Blocking and thread-compatible. Holds two connections for each part of the side.
#ifndef SLOTMESH_ADMIN_IMPORT_SIDE_WATCH_H_
#define SLOTMESH_ADMIN_IMPORT_SIDE_WATCH_H_

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/import/copy_side.h"
#include "admin/import/key_comparer.h"
#include "admin/import/side_reader.h"
#include "admin/import/source.h"

namespace slotmesh::admin {

class SideWatch {
 public:
  // Borrows `environment`, and `unknown`, to which it adds the keys that may have changed unnamed.
  // At first, those are all keys.
  SideWatch(CopySide side, Source::Tracking tracking, const ReadEnvironment& environment,
            KeyScope& unknown)
      : side_(std::move(side)), tracking_(tracking), env_(environment), unknown_(unknown) {}
  SideWatch(const SideWatch&) = delete;
  SideWatch& operator=(const SideWatch&) = delete;

  // Collects all changes before this call, and adds the databases that have keys to *databases.
  // After an error, a later call makes up for it. `probes` is that of CopySide::Refresh().
  absl::Status CatchUp(bool probes, std::set<int>* databases);
  // Collects the changes that have arrived, so that the servers need not buffer them.
  void Poll();
  std::vector<std::string> TakeNames() { return std::exchange(names_, {}); }

  const CopySide& side() const { return side_; }

 private:
  struct Watched {
    CopySide::Part part;
    std::unique_ptr<Source> source;  // Null after an error.
  };

  absl::Status CatchUpWith(const CopySide::Part& part, std::set<int>* databases);
  absl::Status Collect(Watched& watched, absl::StatusOr<KeyChanges> changes);
  void MarkUnknown(const CopySide::Part& part);

  CopySide side_;
  const Source::Tracking tracking_;
  const ReadEnvironment& env_;
  KeyScope& unknown_;
  std::map<std::string, Watched> watched_;  // By the names of their parts.
  std::vector<std::string> names_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_SIDE_WATCH_H_
