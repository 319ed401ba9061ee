// The streams and calls that other nodes start, from their arrival until their status is sent.
//
// Each object is used by one thread at a time. Completions run on the loop's thread.
#ifndef SLOTMESH_GOSSIP_BUS_GRPC_INCOMING_H_
#define SLOTMESH_GOSSIP_BUS_GRPC_INCOMING_H_

#include <grpcpp/server_context.h>
#include <grpcpp/support/async_stream.h>
#include <grpcpp/support/async_unary_call.h>

#include <functional>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "gossip/bus/bus.grpc.pb.h"
#include "gossip/bus/grpc_loop.h"

namespace slotmesh::bus {

struct IncomingStream {
  void Request(wire::Bus::AsyncService& service, GrpcLoop& loop, Completion& arrived) {
    service.RequestStream(&context, &stream, loop.queue(), loop.queue(), arrived.tag());
  }

  grpc::ServerContext context;
  grpc::ServerAsyncReaderWriter<wire::Envelope, wire::Envelope> stream{&context};
};

struct IncomingCall {
  void Request(wire::Bus::AsyncService& service, GrpcLoop& loop, Completion& arrived) {
    service.RequestCall(&context, &request, &writer, loop.queue(), loop.queue(), arrived.tag());
  }

  grpc::ServerContext context;
  wire::CallRequest request;
  grpc::ServerAsyncResponseWriter<wire::CallReply> writer{&context};
};

// These two send the status, and delete their argument when gRPC is done with it. A call sends
// `reply` only if the status is OK.
void FinishStream(std::unique_ptr<IncomingStream> stream, const absl::Status& status);
void FinishCall(std::unique_ptr<IncomingCall> call, const absl::Status& status,
                const wire::CallReply& reply = {});

// Receives the streams or the calls of a service, one after the other. It must outlive the loop,
// which may still hold its tag.
template <typename Incoming>
class Arrivals final : private Completion {
 public:
  using Handler = std::function<void(std::unique_ptr<Incoming>)>;

  void Start(wire::Bus::AsyncService& service, GrpcLoop& loop, Handler handler) {
    service_ = &service;
    loop_ = &loop;
    handler_ = std::move(handler);
    RequestNext();
  }
  // Cancels what arrives from now on. Call it before the server shuts down.
  void Stop() { handler_ = nullptr; }

 private:
  void RequestNext() {
    next_ = std::make_unique<Incoming>();
    next_->Request(*service_, *loop_, *this);
  }
  void OnCompleted(bool ok) override {
    std::unique_ptr<Incoming> arrived = std::move(next_);
    if (!ok || handler_ == nullptr) return;
    RequestNext();
    handler_(std::move(arrived));
  }

  wire::Bus::AsyncService* service_ = nullptr;
  GrpcLoop* loop_ = nullptr;
  Handler handler_;
  std::unique_ptr<Incoming> next_;
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_GRPC_INCOMING_H_
