#include "gossip/bus/grpc_links.h"

#include <grpcpp/channel.h>

#include <utility>

namespace slotmesh::bus {

void* Link::Begin(LinkOperation operation) {
  ++under_way_;
  Tag& tag = tags_[static_cast<size_t>(operation)];
  tag.link = this;
  tag.operation = operation;
  return tag.tag();
}

bool Link::Advance(LinkOperation operation) {
  --under_way_;
  Continue(operation);
  return finishing_ && under_way_ == 0;
}

void DialedLink::Dial(Authenticator& auth, const Sender& self, uint16_t client_port,
                      const std::shared_ptr<grpc::Channel>& grpc_channel, GrpcLoop& loop) {
  stub_ = wire::Bus::NewStub(grpc_channel);
  proof_ = AddCaller(auth, kStreamMethod, self, channel, &context_);
  AddClientPort(client_port, &context_);
  stream_ = stub_->PrepareAsyncStream(&context_, loop.queue());
  stream_->StartCall(Begin(LinkOperation::kOpen));
}

absl::StatusOr<Sender> DialedLink::CheckPeer(const Authenticator& auth, const Sender& self) const {
  return CheckAnswerer(auth, self, proof_, context_);
}

void DialedLink::HalfClose() {
  if (closed || half_closed) return;
  half_closed = true;
  stream_->WritesDone(Begin(LinkOperation::kHalfClose));
}

void DialedLink::Close(const absl::Status& reason) {
  if (closed) return;
  closed = true;
  if (!reason.ok()) {
    error = std::string(reason.message());
    context_.TryCancel();
  }
  FinishIfIdle();
}

void DialedLink::Continue(LinkOperation operation) {
  if (operation == LinkOperation::kOpen)
    stream_->ReadInitialMetadata(Begin(LinkOperation::kAnswer));
  FinishIfIdle();
}

void DialedLink::FinishIfIdle() {
  if (!closed || under_way_ > 0 || std::exchange(finishing_, true)) return;
  stream_->Finish(&status_, Begin(LinkOperation::kFinish));
}

void AcceptedLink::Close(const absl::Status& reason) {
  if (closed) return;
  closed = true;
  error = std::string(reason.message());
  reason_ = reason;
  // The end is sent after the write; with an error the write is broken off.
  if (writing && !reason.ok()) Cancel();
  FinishIfWritten();
}

void AcceptedLink::FinishIfWritten() {
  if (!closed || writing || std::exchange(finishing_, true)) return;
  incoming_->stream.Finish(ToGrpc(reason_), Begin(LinkOperation::kFinish));
}

}  // namespace slotmesh::bus
