// Clients whose request waits for a condition and then runs again from its start.
//
// A parked client's later requests wait too, so its order is kept; the loop goes on. Engine thread
// only.
#ifndef SLOTMESH_NODE_CLIENTS_PARKING_LOT_H_
#define SLOTMESH_NODE_CLIENTS_PARKING_LOT_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "node/clients/client.h"

namespace slotmesh::node {

enum class ParkReason : uint8_t {
  kPause = 0,      // CLIENT PAUSE
  kFence = 1,      // Its slot is about to change hands (SAFETY 20, 22).
  kHeldKey = 3,    // A key of it is on the way to another server (HeldKeys).
  kFrees = 4,      // It needs memory that is being freed in the background.
  kStart = 5,      // The node has just started. Each tick of the cron retries the request.
  kUserLimit = 6,  // Thousands may wait for that, so their UserAccount keeps them instead.
};

class ParkingLot {
 public:
  struct Place {
    Client* client = nullptr;
    ParkReason reason = ParkReason::kPause;
    int slot = -1;  // Of a fence; -1: waits until there is no fence at all.
    int64_t since_ms = 0;
  };

  // Keeps the request in client.parked. REQUIRES: the client is not parked and has a host.
  void Park(Client& client, Args args, ParkReason reason, int slot, int64_t now_ms);
  // Resumes, in the order of arrival, those of whom `ready` says so.
  void Release(absl::FunctionRef<bool(const Place&)> ready);
  // Takes out, in the order of arrival, those of whom `gives_up` says so, for `refuse` to answer:
  // it empties client.parked and resumes the client.
  void GiveUp(absl::FunctionRef<bool(const Place&)> gives_up,
              absl::FunctionRef<void(Client&)> refuse);
  // The client is going away.
  void Forget(Client& client);

  size_t size() const { return places_.size(); }

 private:
  std::vector<Place> Take(absl::FunctionRef<bool(const Place&)> which);

  std::vector<Place> places_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLIENTS_PARKING_LOT_H_
