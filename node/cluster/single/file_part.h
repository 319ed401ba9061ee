// One owner's share of an exported RDB file, fetched from its ordinary port.
//
// The owner writes a snapshot of the named databases to its disk, as for a replica, and then sends
// it. That file has only a header, keys and an end. This class yields the bytes of the keys, and
// holds about kBufferBytes of them at most. Engine thread only.
#ifndef SLOTMESH_NODE_CLUSTER_SINGLE_FILE_PART_H_
#define SLOTMESH_NODE_CLUSTER_SINGLE_FILE_PART_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "node/engine/peer_connection.h"

namespace slotmesh::node {

class FilePart final : private PeerConnection::Listener {
 public:
  static constexpr size_t kBufferBytes = size_t{1} << 20;
  static constexpr size_t kHeaderBytes = 9;  // "REDIS0010" or "VALKEY080".
  static constexpr size_t kEndBytes = 9;     // The last opcode, and the checksum.

  struct Source {
    std::string host;
    uint16_t port = 0;
    std::string requests;  // Two that precede SYNC. Each must be answered with OK.
  };

  // `on_change` runs after the owner has sent bytes or has failed. It must not destroy the part.
  // The part keeps its buffer's memory in the borrowed sum `total_bytes`.
  FilePart(PeerNetwork& network, Source source, uint64_t& total_bytes,
           std::function<void()> on_change);
  ~FilePart() override { total_bytes_ -= reported_bytes_; }

  // Why the part will never be complete. Empty while it may.
  const std::string& error() const { return error_; }
  // True once header() and size() are known.
  bool begun() const { return header_.size() == kHeaderBytes; }
  const std::string& header() const { return header_; }
  uint64_t size() const { return *size_; }
  // True if the owner has sent bytes since the last call, or has to wait for Take().
  bool TakeSignOfLife();

  // Returns the keys' bytes that have arrived since the last call.
  std::string Take();
  bool ended() const { return begun() && left_ == 0 && buffer_.empty(); }

 private:
  // PeerConnection::Listener.
  void OnConnected() override { connection_->Send(source_.requests); }
  void OnBytes(std::string_view bytes) override;
  void OnSent(size_t /*bytes*/) override {}
  void OnClosed() override;

  // Reads the replies up to the file's length, and returns the bytes behind them.
  std::string_view ReadReplies(std::string_view bytes);
  void Fail(std::string_view why);
  void ReportMemory();

  const Source source_;
  const std::function<void()> on_change_;
  uint64_t& total_bytes_;
  uint64_t reported_bytes_ = 0;
  std::unique_ptr<PeerConnection> connection_;
  std::string line_;
  int accepted_ = 0;  // Of Source::requests.
  std::string header_;
  std::optional<uint64_t> size_;  // Of the keys.
  uint64_t left_ = 0;             // Bytes of keys that have yet to arrive.
  std::string buffer_;
  std::string error_;
  bool heard_ = false;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CLUSTER_SINGLE_FILE_PART_H_
