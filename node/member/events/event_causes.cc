#include "node/member/events/event_causes.h"

#include "node/engine/access_control.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

std::optional<admin::CauseScope> ScopeOfKind(admin::EventKind kind) {
  using admin::EventKind;
  switch (kind) {
    case EventKind::kMove:
    case EventKind::kJoin:
    case EventKind::kRemoval:
    case EventKind::kRole:
      return admin::CauseScope::kLayout;
    case EventKind::kFailover:
      return admin::CauseScope::kFailover;
    case EventKind::kUser:
    case EventKind::kSetting:
      return admin::CauseScope::kConfig;
    case EventKind::kRestart:
      break;
  }
  return std::nullopt;
}

}  // namespace

std::shared_ptr<const void> EventCauses::Begin(admin::CauseScope scope, std::string cause) {
  auto begun = std::make_shared<const Cause>(scope, std::move(cause));
  const std::lock_guard<std::mutex> lock(mutex_);
  std::erase_if(causes_, [](const auto& one) { return one.expired(); });
  causes_.push_back(begun);
  return begun;
}

std::optional<std::string> EventCauses::Find(admin::EventKind kind) {
  const std::lock_guard<std::mutex> lock(mutex_);
  for (const std::weak_ptr<const Cause>& one : causes_) {
    const std::shared_ptr<const Cause> cause = one.lock();
    if (cause != nullptr && cause->first == ScopeOfKind(kind)) return cause->second;
  }
  return std::nullopt;
}

void ExplainedChanges::Submit(std::vector<SharedEdit> edits, Done done) {
  constexpr size_t kNameBytesMax = 64;
  const Client* const client = engine_.running.client;
  if (client == nullptr) return changes_.Submit(std::move(edits), std::move(done));
  const std::string user = PrintableText(AccessControl::NameOf(*client).substr(0, kNameBytesMax));
  changes_.Submit(std::move(edits),
                  [cause = causes_.Begin(admin::CauseScope::kConfig,
                                         StrCat("a command of the user '", user, "'")),
                   done = std::move(done)](const auto& outcome) { done(outcome); });
}

}  // namespace slotmesh::node
