#include "node/net/output_limits.h"

#include <algorithm>
#include <cstddef>

#include "node/engine/access_control.h"
#include "node/engine/client_limit.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

// Unsent replies to a client that has yet to log in. Without a limit, anybody who reaches the port
// could fill the node's memory with NOAUTH errors by sending requests and never reading.
constexpr size_t kUnsentBeforeLoginMax = size_t{64} * 1024;
// Applies to the single port and to the relay's links if no hard limit is configured. It is twice
// the largest string.
constexpr uint64_t kSinglePortBytesMax = uint64_t{1} << 30;

size_t LimitedBytes(const Client& client) {
  const size_t fed = client.feed == nullptr ? 0 : client.feed->waiting_bytes();
  return client.output.limited_bytes() + fed;
}

bool PastLimitBeforeLogin(const Engine& engine, const Client& client) {
  return !client.authenticated && !client.ever_authenticated &&
         client.output.size() > kUnsentBeforeLoginMax && engine.access.default_needs_login();
}

}  // namespace

// A replica may always lag by the size of the backlog. If it were closed sooner, it would resume
// from the backlog and be closed again.
uint64_t OutputLimits::Hard(const Engine& engine, const Client& client) {
  const uint64_t hard = OutputLimitOf(engine, client).hard_bytes;
  if (hard == 0 && (client.single_port || client.tunnel != nullptr)) return kSinglePortBytesMax;
  if (hard == 0 || !client.is_replica) return hard;
  return std::max(hard, engine.config.repl_backlog_size);
}

bool OutputLimits::PastHard(const Engine& engine, const Client& client) {
  if (client.output.overflowed()) return true;
  const uint64_t hard = Hard(engine, client);
  return hard != 0 && LimitedBytes(client) > hard;
}

std::string OutputLimits::Describe(const Engine& engine, const Client& client) {
  if (PastHard(engine, client)) {
    return StrCat("the hard client-output-buffer-limit of ", Hard(engine, client), " bytes");
  }
  if (PastLimitBeforeLogin(engine, client)) {
    return StrCat("the limit of ", kUnsentBeforeLoginMax, " unread bytes before a login");
  }
  const OutputLimit& limit = OutputLimitOf(engine, client);
  return StrCat("the soft client-output-buffer-limit of ", limit.soft_bytes, " bytes for ",
                limit.soft_seconds, " s");
}

bool OutputLimits::PastAny(const Engine& engine, const Client& client) {
  if (PastHard(engine, client) || PastLimitBeforeLogin(engine, client)) return true;
  const OutputLimit& limit = OutputLimitOf(engine, client);
  if (limit.soft_bytes == 0 || LimitedBytes(client) <= limit.soft_bytes) {
    over_soft_since_ms_ = 0;
    return false;
  }
  if (over_soft_since_ms_ == 0) over_soft_since_ms_ = engine.now_ms;
  return engine.now_ms - over_soft_since_ms_ > limit.soft_seconds * kMillisPerSecond;
}

}  // namespace slotmesh::node
