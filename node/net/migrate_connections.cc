#include "node/net/migrate_connections.h"

#include <chrono>

namespace slotmesh::node {

void BlockingConnections::Await(absl::Duration time) {
  // A client may name any timeout, and the clock's arithmetic must not overflow.
  constexpr absl::Duration kWaitMax = absl::Minutes(1);
  io_.restart();
  if (io_.poll() > 0 || time <= absl::ZeroDuration()) return;
  io_.restart();
  io_.run_one_for(absl::ToChronoMicroseconds(std::min(time, kWaitMax)));
}

void MigrateConnections::WakeAfter(absl::Duration time) {
  timer_.expires_after(absl::ToChronoMicroseconds(time));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error && wake_ != nullptr) wake_();
  });
}

}  // namespace slotmesh::node
