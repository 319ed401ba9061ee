// The secret of the cluster's bus, as one node holds it.
//
// If the members agree on the secret themselves, this class loads it from its file, drives the
// SecretAgreement, and reports each change in ControlOutput::secret. If the secret is configured,
// it only refuses the agreement's requests. A failed write of the file is a warning and not fatal,
// because no member counts on a secret that this node has not confirmed.
//
// Thread-compatible. It has no socket or clock, but it writes the file synchronously.
#ifndef SLOTMESH_NODE_CLUSTER_CONTROL_BUS_SECRET_H_
#define SLOTMESH_NODE_CLUSTER_CONTROL_BUS_SECRET_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "node/cluster/control/agreed_secret.h"
#include "node/cluster/control/control_facts.h"
#include "node/cluster/control/control_io.h"
#include "node/cluster/control/node_record.h"
#include "node/cluster/control/secret_agreement.h"

namespace slotmesh::node {

class BusSecret {
 public:
  // What is true of this node at each call.
  struct Own {
    ControlFacts facts;
    bool bare = false;     // The node is alone, without slots and keys.
    bool joining = false;  // The node is joining another cluster.
    std::span<const KnownPeer> peers = {};
  };

  // `last_ask` numbers the node's requests, and must outlive this object.
  explicit BusSecret(uint64_t& last_ask) : last_ask_(last_ask) {}

  // Call once, first. `file` is borrowed, and null if the secret is configured. `make_secret`
  // returns random text that nobody can guess. An error is that of the file.
  absl::Status Open(SecretFile* file, std::function<std::string()> make_secret, ControlOutput* out);

  static bool Handles(std::string_view method);
  // REQUIRES: Handles(input.method).
  void OnRpcRequest(const Own& own, const RpcRequest& input, ControlOutput* out);
  // Returns false if the request was not one of this object's.
  bool OnAnswered(const Own& own, const Answered& input, ControlOutput* out);
  void OnMeet(absl::Time now, const MeetNode& input);
  // Stores the result of `slotmesh secret rotate` as the agreed secret, unless it is empty.
  void OnRotated(const std::string& secret, ControlOutput* out);
  void OnCloseBus(absl::Time now, const CloseBus& input, ControlOutput* out);

  // Call after each input, which may have changed the secret.
  void Step(const Own& own, ControlOutput* out);
  absl::Time NextDeadline() const;

 private:
  uint64_t& last_ask_;
  std::optional<SecretAgreement> agreement_;  // Absent if the secret is configured.
  AgreedSecret reported_;                     // The last value of ControlOutput::secret.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_CONTROL_BUS_SECRET_H_
