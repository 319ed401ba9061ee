// Notices replication that does not keep up: a lag in seconds, and full syncs that follow each
// other.
//
// Thread-compatible. Times are monotonic. Memory is bounded by the two limits below.
#ifndef SLOTMESH_NODE_REPLICATION_REPLICATION_TRENDS_H_
#define SLOTMESH_NODE_REPLICATION_REPLICATION_TRENDS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>

namespace slotmesh::node {

class ReplicationTrends {
 public:
  static constexpr size_t kSamplesMax = 600;
  static constexpr size_t kPeersMax = 1000;
  // A full sync follows another one if it begins within this time after that one's end.
  static constexpr int64_t kQuietMillis = 60'000;

  // Call once a second, with the end of the stream.
  void Tick(int64_t now_ms, uint64_t offset);
  // The age of the oldest write behind this offset. It is rounded down to a sample.
  int64_t LagSeconds(uint64_t acknowledged) const;

  // `peer` names a replica or a primary across its connections.
  void BeginFullSync(const std::string& peer);
  // Call between all ticks while the full sync lasts.
  void ContinueFullSync(const std::string& peer);
  // The most of any peer.
  uint64_t full_syncs_in_a_row() const;

 private:
  struct Sample {
    int64_t at_ms;
    uint64_t offset;
  };
  struct Row {
    uint64_t full_syncs = 0;
    int64_t quiet_ms = 0;
    bool active = true;  // Since the last tick.
  };

  std::deque<Sample> samples_;
  std::map<std::string, Row> rows_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_REPLICATION_REPLICATION_TRENDS_H_
