// BatchEncoder turns the keys for one server into RESP requests, and lists the keys of each.
//
// Neighbouring small strings of one slot share an MSET, which saves work at both ends. slotmesh
// saves keys slot by slot, so its files give long runs. Pure and thread-compatible.
#ifndef SLOTMESH_ADMIN_WRITER_BATCH_ENCODER_H_
#define SLOTMESH_ADMIN_WRITER_BATCH_ENCODER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/types/span.h"
#include "admin/resp/locate.h"
#include "admin/writer/key_state.h"
#include "slots/ids.h"

namespace slotmesh::admin {

enum class WriteAction : uint8_t {
  kReplace,
  kAdd,     // Leaves an existing key alone. A key that was sent twice counts as added.
  kLookUp,  // Changes nothing.
};

// A key of a batch, with the results of the attempts so far.
struct PendingKey {
  KeyState* state = nullptr;
  slots::Slot slot = 0;         // 0 if the destination is no cluster.
  bool goes_alone = false;      // The server has refused a request that it shared with others.
  bool may_be_written = false;  // kAdd has sent it, and got no confirmation.
  bool done = false;
  std::optional<HostPort> importer = {};  // An ASK has named it for the next attempt.
};

class BatchEncoder {
 public:
  using Keys = absl::Span<PendingKey* const>;

  static constexpr size_t kRunKeysMax = 100;
  static constexpr size_t kRunValueBytesMax = 1024;
  static constexpr size_t kPartBytes = 32 << 10;

  // Borrows `keys`.
  BatchEncoder(Keys keys, WriteAction action) : rest_(keys), action_(action) {}

  // Replaces *part with the next requests, up to the one that reaches kPartBytes. False at the end.
  bool NextPart(std::string* part);
  // The keys of each request so far, in the order of the replies. ASKING has none.
  const std::vector<Keys>& requests() const { return requests_; }

 private:
  Keys rest_;
  const WriteAction action_;
  std::vector<Keys> requests_;
};

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_BATCH_ENCODER_H_
