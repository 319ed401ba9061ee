#include "node/member/events/event_causes.h"

#include "absl/strings/ascii.h"
#include "node/config/directives.h"
#include "node/member/events/event_text.h"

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
    case EventKind::kStop:
      return admin::CauseScope::kStop;
    default:
      return std::nullopt;
  }
}

std::optional<std::set<std::string>> SubjectsOfEdits(const std::vector<SharedEdit>& edits) {
  using Kind = SharedEdit::Kind;
  std::set<std::string> subjects;
  for (const SharedEdit& edit : edits) {
    if (edit.kind == Kind::kImportUsers || edit.kind == Kind::kClear) return std::nullopt;
    const std::string name = absl::AsciiStrToLower(edit.name);
    subjects.insert(edit.kind >= Kind::kAcceptSecret ? kSecretSubject : name);
    if (const Directive* const directive = FindDirective(name)) subjects.emplace(directive->name);
    if (name == "requirepass") subjects.insert("default");
  }
  if (edits.size() > 1) subjects.insert("");  // The subject of an event for many changes.
  return subjects;
}

}  // namespace

std::shared_ptr<const void> EventCauses::Begin(admin::CauseScope scope, const std::string& text,
                                               const admin::Actor& actor) {
  auto begun = std::make_shared<Cause>(Cause{scope, EventText(text), EventActor(actor)});
  const std::lock_guard<std::mutex> lock(mutex_);
  std::erase_if(causes_, [](const auto& one) { return one.expired(); });
  causes_.push_back(begun);
  return begun;
}

void EventCauses::LimitTo(const std::vector<SharedEdit>& edits) {
  const std::lock_guard<std::mutex> lock(mutex_);
  for (auto one = causes_.rbegin(); one != causes_.rend(); ++one) {
    const std::shared_ptr<Cause> cause = one->lock();
    if (cause == nullptr || cause->thread != std::this_thread::get_id()) continue;
    cause->subjects = SubjectsOfEdits(edits);
    return;
  }
}

bool EventCauses::Explain(admin::ClusterEvent* event) {
  const std::lock_guard<std::mutex> lock(mutex_);
  for (const std::weak_ptr<Cause>& one : causes_) {
    const std::shared_ptr<Cause> cause = one.lock();
    if (cause == nullptr || cause->scope != ScopeOfKind(event->kind)) continue;
    if (cause->subjects.has_value() &&
        cause->subjects->erase(absl::AsciiStrToLower(event->subject)) == 0)
      continue;
    event->cause = cause->text;
    event->actor = cause->actor;
    event->source = admin::ClusterEvent::Source::kInitiator;
    return true;
  }
  return false;
}

}  // namespace slotmesh::node
