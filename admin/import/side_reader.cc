#include "admin/import/side_reader.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "slots/base/status_macros.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kSideRetryPause = absl::Milliseconds(100);

// Replaces a payload that the tool cannot decode, as the copy does.
void RereadWithCommands(Source& source, KeyState* state) {
  absl::StatusOr<Source::DumpResult> plain =
      source.DumpWithCommands(state->database, {state->key}, /*asking=*/true);
  if (plain.ok() && !plain->states.empty()) *state = std::move(plain->states.front());
}

KeyReading ReadingOf(KeyState state, int64_t now_ms, int64_t clock_ahead_ms) {
  int64_t deadline_ms = state.ttl_ms;
  if (!state.absolute_ttl && state.ttl_ms != 0) {
    // A server without PEXPIRETIME gives the remaining time, which can be large enough to overflow.
    const int64_t server_now_ms = std::max<int64_t>(now_ms + clock_ahead_ms, 0);
    deadline_ms = server_now_ms + std::min(state.ttl_ms, INT64_MAX - server_now_ms);
  }
  return {std::move(state.payload), deadline_ms, clock_ahead_ms};
}

}  // namespace

bool IsTransientFailure(const absl::Status& status) {
  return absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status) ||
         absl::IsResourceExhausted(status);
}

Source::Options OptionsToRead(const CopySide& side, const HostPort& server,
                              const ReadEnvironment& environment) {
  return {
      .open = side.open(), .now = environment.now, .keeps_waiting = [&side, server, &environment] {
        return !environment.cancelled() && !side.HasReplaced(server);
      }};
}

absl::StatusOr<Source*> SideReader::Connect(const HostPort& server) {
  std::unique_ptr<Source>& source = servers_[ToText(server)];
  if (source != nullptr && !source->broken()) return source.get();
  ASSIGN_OR_RETURN(auto opened, Source::Open(server, OptionsToRead(side_, server, env_)));
  source = std::move(opened);
  RETURN_IF_ERROR(source->PreferDeadlines());
  return source.get();
}

absl::StatusOr<std::vector<std::string>> SideReader::Scan(const HostPort& server, int database,
                                                          std::string* cursor) {
  if (*cursor == "0") servers_.erase(ToText(server));  // The server may have closed it as idle.
  ASSIGN_OR_RETURN(Source * source, Connect(server));
  return source->Scan(database, cursor);
}

absl::StatusOr<std::vector<KeyReading>> SideReader::Read(int database,
                                                         absl::Span<const std::string> names) {
  Request request{database, names, std::vector<KeyReading>(names.size()),
                  std::vector<bool>(names.size())};
  const absl::Time end = env_.now() + kOutageTimeout;
  for (bool first = true;; first = false) {
    absl::Status read = TryOnce(request);
    if (read.ok()) return std::move(request.readings);
    if (!IsTransientFailure(read) || env_.now() > end || env_.cancelled()) return read;
    // The first failure may only mean a stale layout, so the first retry does not wait.
    if (!first) env_.sleep(kSideRetryPause);
    side_.Refresh(/*probes=*/false).IgnoreError();
  }
}

absl::Status SideReader::TryOnce(Request& request) {
  std::map<const HostPort*, std::vector<size_t>> by_server;
  for (size_t i = 0; i < request.names.size(); ++i) {
    if (request.done[i]) continue;
    const HostPort* server = &side_.seed();
    if (side_.kind() == CopySide::Kind::kCluster) {
      const slots::Slot slot = slots::HashSlot(request.names[i]);
      const auto owner = std::ranges::find_if(
          side_.parts(), [slot](const CopySide::Part& part) { return part.slots.Contains(slot); });
      if (owner == side_.parts().end())
        return About(*server, absl::UnavailableError(absl::StrCat("no server has slot ", slot)));
      server = &owner->server;
    }
    by_server[server].push_back(i);
  }
  // The other servers are read after an error too, so that a retry has fewer keys left.
  absl::Status status;
  for (const auto& [server, indexes] : by_server)
    status.Update(ReadFrom(*server, indexes, /*asking=*/false, request));
  return status;
}

absl::Status SideReader::ReadFrom(const HostPort& server, absl::Span<const size_t> indexes,
                                  bool asking, Request& request) {
  ASSIGN_OR_RETURN(Source * source, Connect(server));
  std::vector<std::string> names;
  names.reserve(indexes.size());
  for (const size_t index : indexes) names.push_back(request.names[index]);
  const int64_t now_ms = absl::ToUnixMillis(env_.now());
  const int64_t ahead_ms =
      absl::ToInt64Milliseconds(source->clock_ahead().value_or(absl::ZeroDuration()));
  ASSIGN_OR_RETURN(Source::DumpResult dumped, source->Dump(request.database, names, asking));
  // The states and the redirects both keep the order of `names`, so a gap is the next redirect.
  std::vector<size_t> redirected;
  auto state = dumped.states.begin();
  for (const size_t index : indexes) {
    if (state == dumped.states.end() || state->key != request.names[index]) {
      redirected.push_back(index);
      continue;
    }
    if (HasUnknownForm(state->payload) && !source->broken()) RereadWithCommands(*source, &*state);
    request.readings[index] = ReadingOf(std::move(*state), now_ms, ahead_ms);
    request.done[index] = true;
    ++state;
  }
  for (size_t i = 0; i < redirected.size(); ++i) {
    const Source::Redirect& key = dumped.redirects[i];
    // Only ASK is followed here, and only once. For any other error, Read() refreshes the layout.
    if (asking || !key.server.has_value() || CauseOfReply(key.error) != Cause::kAsk)
      return About(server, absl::UnavailableError(key.error));
    RETURN_IF_ERROR(ReadFrom(*key.server, {redirected[i]}, /*asking=*/true, request));
  }
  return absl::OkStatus();
}

}  // namespace slotmesh::admin
