#include "node/app/console_routes.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "admin/console/answers_json.h"
#include "admin/console/cluster_json.h"
#include "admin/console/files.h"
#include "admin/view/json_output.h"
#include "node/app/http_access.h"
#include "node/engine/rights.h"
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

// What a route requires in addition to http-auth, which guards all of them.
struct RouteRight {
  bool needs_login() const { return !command.empty(); }

  std::string_view command;  // The user must be allowed to run it.
  bool reads_all_keys = false;
};
constexpr RouteRight kNoLogin = {};  // Only for a route that shows no user's data.
constexpr RouteRight kMayListKeys = {"serverload|hotkeys", /*reads_all_keys=*/true};
constexpr RouteRight kMayReadSlowLog = {"slowlog|get"};
constexpr RouteRight kMayListClients = {"client|list"};

bool HasRouteRight(const Engine& engine, const AclUser& user, const RouteRight& right) {
  return HasRight(engine, user, right.command) &&
         (!right.reads_all_keys || user.AllowsPrefix("", AclAccess::kRead));
}

}  // namespace

struct ConsoleRoutes::Route {
  std::string_view path;
  const RouteRight& right;  // A reference, so that a row without a right does not compile.
  HttpResponse (ConsoleRoutes::*respond)(const HttpRequest&);
};

template <Asked kQuestion, auto kRender, uint32_t kRows>
HttpResponse ConsoleRoutes::Report(const HttpRequest&) {
  return FromAllMembers({kQuestion, kRows}, kRender);
}

const ConsoleRoutes::Route ConsoleRoutes::kRoutes[] = {
    {"/api/cluster", kNoLogin, &ConsoleRoutes::Cluster},
    {"/api/events", kNoLogin, &ConsoleRoutes::Events},
    {"/api/history", kNoLogin, &ConsoleRoutes::History},
    {"/api/login", kNoLogin, &ConsoleRoutes::Login},
    {"/api/slots", kNoLogin, &ConsoleRoutes::Report<Asked::kSlots, &admin::SlotLoadsJson, 0>},
    {"/api/keys", kMayListKeys,
     &ConsoleRoutes::Report<Asked::kNotableKeys, &admin::NotableKeysJson, admin::kConsoleRows>},
    {"/api/functions", kMayReadSlowLog,
     &ConsoleRoutes::Report<Asked::kFunctions, &admin::FunctionsJson, admin::kConsoleRows>},
    {"/api/slowlog", kMayReadSlowLog,
     &ConsoleRoutes::Report<Asked::kSlowLog, &admin::SlowLogJson, admin::kConsoleRows>},
    {"/api/users", kMayListClients,
     &ConsoleRoutes::Report<Asked::kUsers, &admin::UserLoadsJson, admin::kReportedRowsMax>},
    {"/api/clients", kMayListClients,
     &ConsoleRoutes::Report<Asked::kClients, &admin::ClientsJson, admin::kConsoleRows>},
};

void ConsoleRoutes::AddTo(admin::HttpRoutes* routes) {
  for (const admin::ConsoleFile& file : admin::ConsoleFiles()) {
    (*routes)[file.name == "index.html" ? "/" : StrCat("/", file.name)] =
        [&file](const HttpRequest&) {
          return HttpResponse{.content_type = ContentTypeOf(file.name),
                              .make_body = [&file] { return std::string(file.bytes); }};
        };
  }
  for (const Route& route : kRoutes) {
    (*routes)[std::string(route.path)] = [this, &route](const HttpRequest& request) {
      return Serve(route, request);
    };
  }
}

HttpResponse ConsoleRoutes::Serve(const Route& route, const HttpRequest& request) {
  if (route.right.needs_login()) {
    const std::shared_ptr<const AclUser> user = FindHttpUser(env_.engine, request.authorization);
    if (user == nullptr) return AskForLogin(request.authorization);
    if (MayBeTenant(*user) || !HasRouteRight(env_.engine, *user, route.right))
      return {.status = 403, .body = "This user may not see this list.\n"};
  }
  return (this->*route.respond)(request);
}

void ConsoleRoutes::Tick() {
  std::erase_if(gathered_, [this](const auto& one) {
    return one.second.answers != nullptr && one.second.fresh_until_ns < env_.engine.turn_ns;
  });
}

HttpResponse ConsoleRoutes::Cluster(const HttpRequest&) {
  const admin::ConsoleHeading heading{env_.engine.config.cluster_name,
                                      absl::FromUnixMicros(env_.engine.clock.WallMicros())};
  if (std::optional<admin::ClusterView> view = env_.build_view())
    return JsonResponse(std::bind_front(&admin::ClusterJson, heading, *std::move(view)));
  return JsonResponse(std::bind_front(&admin::StandaloneJson, heading, env_.standalone_state()));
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
      return !nodes.empty() && !std::ranges::contains(nodes, answer.node);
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

// It answers 200 to a wrong password too, because a 401 makes a browser show a dialog of its own.
HttpResponse ConsoleRoutes::Login(const HttpRequest& request) {
  const std::shared_ptr<const AclUser> user = FindHttpUser(env_.engine, request.authorization);
  admin::Json allowed = admin::Json::array();
  if (user != nullptr && !MayBeTenant(*user)) {
    for (const Route& route : kRoutes) {
      if (route.right.needs_login() && HasRouteRight(env_.engine, *user, route.right))
        allowed.push_back(route.path.substr(route.path.rfind('/') + 1));
    }
  }
  const admin::Json name =
      user == nullptr ? admin::Json() : admin::Json(PrintableText(user->name()));
  return {.content_type = kJsonType,
          .body = admin::DumpOnOneLine({{"user", name}, {"allowed", allowed}})};
}

HttpResponse ConsoleRoutes::Events(const HttpRequest&) {
  const admin::EventHistory* const events = env_.load.events();
  return JsonResponse(
      std::bind_front(&admin::EventsJson, events == nullptr ? admin::EventHistory() : *events));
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
