#include "admin/import/side_reader.h"

#include <algorithm>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "admin/resp/cause.h"
#include "slots/hash_slot.h"

namespace slotmesh::admin {
namespace {

constexpr absl::Duration kSideRetryPause = absl::Milliseconds(100);

// Replaces a payload that the tool cannot decode, as the copy does.
void RereadPlainly(Source& source, KeyState* state) {
  absl::StatusOr<Source::Taken> plain =
      source.TakePlainly(state->database, {state->key}, /*asks=*/true);
  if (plain.ok() && !plain->states.empty()) *state = std::move(plain->states.front());
}

KeyReading ReadingOf(KeyState state, int64_t now_ms, int64_t clock_ahead_ms) {
  const int64_t base_ms =
      state.absolute_ttl || state.ttl_ms == 0 ? 0 : std::max<int64_t>(now_ms + clock_ahead_ms, 0);
  return {std::move(state.payload), base_ms + std::min(state.ttl_ms, INT64_MAX - base_ms),
          clock_ahead_ms};
}

}  // namespace

bool IsPassingFailure(const absl::Status& status) {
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
  auto opened = Source::Open(server, OptionsToRead(side_, server, env_));
  if (!opened.ok()) return opened.status();
  source = *std::move(opened);
  if (absl::Status probed = source->PreferDeadlines(); !probed.ok()) return probed;
  return source.get();
}

absl::StatusOr<std::vector<std::string>> SideReader::Scan(const HostPort& server, int database,
                                                          std::string* cursor) {
  if (*cursor == "0") servers_.erase(ToText(server));  // The server may have closed it as idle.
  const absl::StatusOr<Source*> source = Connect(server);
  if (!source.ok()) return source.status();
  return (*source)->Scan(database, cursor);
}

absl::StatusOr<std::vector<KeyReading>> SideReader::Read(int database,
                                                         absl::Span<const std::string> names) {
  Request request{database, names, std::vector<KeyReading>(names.size()),
                  std::vector<bool>(names.size())};
  const absl::Time end = env_.now() + kSidePatience;
  for (bool first = true;; first = false) {
    absl::Status read = TryOnce(request);
    if (read.ok()) return std::move(request.readings);
    if (!IsPassingFailure(read) || env_.now() > end || env_.cancelled()) return read;
    if (!first) env_.sleep(kSideRetryPause);
    side_.Refresh(/*probes=*/false).IgnoreError();
  }
}

absl::Status SideReader::TryOnce(Request& request) {
  std::map<const HostPort*, std::vector<size_t>> shares;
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
    shares[server].push_back(i);
  }
  absl::Status status;
  for (const auto& [server, indexes] : shares)
    status.Update(ReadFrom(*server, indexes, /*asks=*/false, request));
  return status;
}

absl::Status SideReader::ReadFrom(const HostPort& server, absl::Span<const size_t> indexes,
                                  bool asks, Request& request) {
  const absl::StatusOr<Source*> source = Connect(server);
  if (!source.ok()) return source.status();
  std::vector<std::string> names;
  names.reserve(indexes.size());
  for (const size_t index : indexes) names.push_back(request.names[index]);
  const int64_t now_ms = absl::ToUnixMillis(env_.now());
  const int64_t ahead_ms =
      absl::ToInt64Milliseconds((*source)->clock_ahead().value_or(absl::ZeroDuration()));
  absl::StatusOr<Source::Taken> taken = (*source)->Take(request.database, names, asks);
  if (!taken.ok()) return taken.status();
  std::vector<size_t> redirected;
  auto state = taken->states.begin();
  for (const size_t index : indexes) {
    if (state == taken->states.end() || state->key != request.names[index]) {
      redirected.push_back(index);
      continue;
    }
    if (HasUnknownForm(state->payload) && !(*source)->broken()) RereadPlainly(**source, &*state);
    request.readings[index] = ReadingOf(std::move(*state++), now_ms, ahead_ms);
    request.done[index] = true;
  }
  absl::Status status;
  for (size_t i = 0; i < redirected.size() && status.ok(); ++i) {
    const Source::Elsewhere& key = taken->elsewhere[i];
    status = !asks && key.server.has_value() && CauseOfReply(key.error) == Cause::kAsk
                 ? ReadFrom(*key.server, {redirected[i]}, /*asks=*/true, request)
                 : About(server, absl::UnavailableError(key.error));
  }
  return status;
}

}  // namespace slotmesh::admin
