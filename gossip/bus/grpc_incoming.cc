#include "gossip/bus/grpc_incoming.h"

#include "gossip/bus/grpc_call.h"

namespace slotmesh::bus {
namespace {

// Owns a stream or call until its last operation has ended, and then deletes itself.
template <typename Incoming>
struct Finishing final : Completion {
  explicit Finishing(std::unique_ptr<Incoming> incoming) : incoming(std::move(incoming)) {}
  void OnCompleted(bool) override { delete this; }

  const std::unique_ptr<Incoming> incoming;
};

}  // namespace

void FinishStream(std::unique_ptr<IncomingStream> stream, const absl::Status& status) {
  auto* const finishing = new Finishing(std::move(stream));
  finishing->incoming->stream.Finish(ToGrpc(status), finishing->tag());
}

void FinishCall(std::unique_ptr<IncomingCall> call, const absl::Status& status,
                const wire::CallReply& reply) {
  auto* const finishing = new Finishing(std::move(call));
  finishing->incoming->writer.Finish(reply, ToGrpc(status), finishing->tag());
}

}  // namespace slotmesh::bus
