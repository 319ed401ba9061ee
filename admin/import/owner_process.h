// OwnerProcess tells the processes apart that own a whole database one after the other.
//
// INFO on a single port has the run_id of the client's node, so this uses sections that come from
// the owner. CONFIG RESETSTAT changes none of the fields. Pure.
#ifndef SLOTMESH_ADMIN_IMPORT_OWNER_PROCESS_H_
#define SLOTMESH_ADMIN_IMPORT_OWNER_PROCESS_H_

#include <cstdint>

#include "absl/strings/numbers.h"
#include "admin/view/info_fields.h"

namespace slotmesh::admin {

class OwnerProcess {
 public:
  // `info` has the sections persistence and cpu.
  explicit OwnerProcess(const InfoFields& info)
      : saves_(InfoNumber(info, "rdb_saves")), saved_at_s_(InfoNumber(info, "rdb_last_save_time")) {
    if (!absl::SimpleAtod(InfoField(info, "used_cpu_user"), &cpu_s_)) cpu_s_ = 0;
  }

  // False if one process cannot have given both readings.
  bool Continues(const OwnerProcess& earlier) const {
    return saves_ >= earlier.saves_ && cpu_s_ >= earlier.cpu_s_ &&
           (saves_ > 0 || saved_at_s_ == earlier.saved_at_s_);
  }

 private:
  uint64_t saves_;
  uint64_t saved_at_s_;  // Until the first save, the start of the process.
  double cpu_s_ = 0;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_IMPORT_OWNER_PROCESS_H_
