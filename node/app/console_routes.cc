#include "node/app/console_routes.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/console/answers_json.h"
#include "admin/console/cluster_json.h"
#include "admin/console/files.h"
#include "admin/view/json_output.h"
#include "node/app/http_access.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"

namespace slotmesh::node {
namespace {

using admin::HttpRequest;
using admin::HttpResponse;
using Asked = admin::LoadQuestion::Kind;

constexpr char kJsonType[] = "application/json";
constexpr uint32_t kRecentSteps = 6;

std::string ContentTypeOf(std::string_view name) {
  if (name.ends_with(".svg")) return "image/svg+xml";
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  return name.ends_with(".css") ? "text/css; charset=utf-8" : "text/html; charset=utf-8";
}

HttpResponse JsonResponse(std::function<std::string()> make_body) {
  return {.content_type = kJsonType, .make_body = std::move(make_body)};
}

}  // namespace

// A list that shows users' data, and the command whose permission it needs.
struct ConsoleRoutes::PrivateList {
  std::string_view name;
  std::array<std::string_view, 2> command;
  bool names_any_key = false;
  Asked question;
  std::string (*render)(const admin::MemberAnswers&);
};

const ConsoleRoutes::PrivateList ConsoleRoutes::kPrivateLists[] = {
    {"keys", {"serverload", "hotkeys"}, true, Asked::kNotableKeys, &admin::NotableKeysJson},
    {"slowlog", {"slowlog", "get"}, false, Asked::kSlowLog, &admin::SlowLogJson},
    {"clients", {"client", "list"}, false, Asked::kClients, &admin::ClientsJson}};

void ConsoleRoutes::AddTo(admin::HttpRoutes* routes) {
  for (const admin::ConsoleFile& file : admin::ConsoleFiles()) {
    (*routes)[file.name == "index.html" ? "/" : StrCat("/", file.name)] =
        [&file](const HttpRequest&) {
          return HttpResponse{.content_type = ContentTypeOf(file.name),
                              .make_body = [&file] { return std::string(file.bytes); }};
        };
  }
  (*routes)["/api/cluster"] = [this](const HttpRequest&) { return Cluster(); };
  (*routes)["/api/history"] = [this](const HttpRequest& request) { return History(request); };
  (*routes)["/api/login"] = [this](const HttpRequest& request) { return Login(request); };
  (*routes)["/api/slots"] = [this](const HttpRequest&) {
    return FromAllMembers({Asked::kSlots}, &admin::SlotLoadsJson);
  };
  (*routes)["/api/events"] = [this](const HttpRequest&) {
    const admin::EventHistory* const events = env_.load.events();
    return JsonResponse(
        std::bind_front(&admin::EventsJson, events == nullptr ? admin::EventHistory() : *events));
  };
  for (const PrivateList& list : kPrivateLists) {
    (*routes)[StrCat("/api/", list.name)] = [this, &list](const HttpRequest& request) {
      return Private(list, request);
    };
  }
}

void ConsoleRoutes::Tick() {
  std::erase_if(gathered_, [this](const auto& one) {
    return one.second.answers != nullptr && one.second.fresh_until_ns < env_.engine.turn_ns;
  });
}

HttpResponse ConsoleRoutes::Cluster() const {
  if (std::optional<admin::ClusterView> view = env_.build_view())
    return JsonResponse(std::bind_front(&admin::ClusterJson, *std::move(view)));
  return JsonResponse(std::bind_front(&admin::StandaloneJson, env_.standalone_state()));
}

// The query is "recent" for the last minute only, and "node=ID" for each member that is to count.
HttpResponse ConsoleRoutes::History(const HttpRequest& request) {
  uint32_t steps = admin::LoadHistory::kStepsMax;
  std::vector<std::string> nodes;
  for (absl::string_view part : absl::StrSplit(request.query, '&')) {
    if (part == "recent") steps = kRecentSteps;
    if (absl::ConsumePrefix(&part, "node=")) nodes.emplace_back(part);
  }
  return FromAllMembers({Asked::kHistory, steps}, [nodes](admin::MemberAnswers answers) {
    std::erase_if(answers, [&](const admin::MemberAnswer& answer) {
      return !nodes.empty() && std::ranges::count(nodes, answer.node) == 0;
    });
    return admin::HistoryJson(answers);
  });
}

// A tenant's rights end at its own data, and the private lists show everybody's.
bool ConsoleRoutes::MayBeTenant(const AclUser& user) const {
  const auto is_tenant = [&](const slots::UserNamespace& one) {
    return one.isolated && one.user == user.name();
  };
  const std::optional<admin::ClusterView> view = env_.build_view();
  // A node that has not reached its cluster does not know the tenants.
  return view.has_value() && (view->remembered || std::ranges::any_of(view->namespaces, is_tenant));
}

bool ConsoleRoutes::HasRightsFor(const AclUser& user, const PrivateList& list) const {
  return MayRunCommand(env_.engine, user, list.command) &&
         (!list.names_any_key || user.AllowsPrefix("", AclAccess::kRead));
}

// It answers 200 to a wrong password too, because a 401 makes a browser show a dialog of its own.
HttpResponse ConsoleRoutes::Login(const HttpRequest& request) const {
  const std::shared_ptr<const AclUser> user = FindHttpUser(env_.engine, request.authorization);
  admin::Json allowed = admin::Json::array();
  if (user != nullptr && !MayBeTenant(*user)) {
    for (const PrivateList& list : kPrivateLists) {
      if (HasRightsFor(*user, list)) allowed.push_back(list.name);
    }
  }
  const admin::Json name =
      user == nullptr ? admin::Json() : admin::Json(PrintableText(user->name()));
  return {.content_type = kJsonType,
          .body = admin::DumpOnOneLine({{"user", name}, {"allowed", allowed}})};
}

HttpResponse ConsoleRoutes::Private(const PrivateList& list, const HttpRequest& request) {
  const std::shared_ptr<const AclUser> user = FindHttpUser(env_.engine, request.authorization);
  if (user == nullptr) return AskForLogin(request.authorization);
  if (MayBeTenant(*user) || !HasRightsFor(*user, list))
    return {.status = 403, .body = "This user may not see this list.\n"};
  return FromAllMembers({list.question, admin::kConsoleRows}, list.render);
}

HttpResponse ConsoleRoutes::FromAllMembers(const admin::LoadQuestion& question, Render render) {
  const auto [known, is_new] = gathered_.try_emplace(question);
  if (const std::shared_ptr<const admin::MemberAnswers> answers = known->second.answers)
    return JsonResponse([answers, render = std::move(render)] { return render(*answers); });
  if (is_new) {
    env_.post([this, question] {
      env_.load.AskAll(question, [this, question](admin::MemberAnswers answers) {
        gathered_[question] = {std::make_shared<const admin::MemberAnswers>(std::move(answers)),
                               env_.engine.clock.MonotonicNanos() + kFreshMillis * kNanosPerMilli};
      });
    });
  }
  return {.status = 202, .content_type = kJsonType, .body = "{}"};
}

}  // namespace slotmesh::node
