// Decides how long the tool retries a request to a failing repository, and warns meanwhile.
//
// A node has a spool and retries by itself, but the tool would lose its work. Each store has its
// own copy of this function object.
#ifndef SLOTMESH_ADMIN_BACKUP_STORE_PATIENCE_H_
#define SLOTMESH_ADMIN_BACKUP_STORE_PATIENCE_H_

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "admin/session/environment.h"

namespace slotmesh::admin {

class StorePatience {
 public:
  // `environment` outlives this object.
  explicit StorePatience(const CliEnvironment& environment) : environment_(environment) {}

  // See StoreEnvironment::keeps_trying.
  bool operator()(const absl::Status& cause, absl::Duration waited) {
    if (waited >= absl::Minutes(kMinutesMax) || environment_.interrupted()) return false;
    if (environment_.now() - warned_ < kWarningPeriod) return true;
    warned_ = environment_.now();
    environment_.err(absl::StrCat("slotmesh: warning: the repository fails (", cause.message(),
                                  "). Retrying for up to ", kMinutesMax, " minutes\n"));
    return true;
  }

 private:
  static constexpr int kMinutesMax = 5;
  static constexpr absl::Duration kWarningPeriod = absl::Minutes(1);

  const CliEnvironment& environment_;
  absl::Time warned_ = absl::InfinitePast();
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_BACKUP_STORE_PATIENCE_H_
