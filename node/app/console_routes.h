// Serves the console: its files, and the JSON under /api/.
//
// A route only copies values on the engine thread. The HTTP server's thread turns them into JSON.
// If a route needs answers of all members and has no recent ones, it asks them and responds with
// 202, and the browser tries again. So any number of consoles cause one question in kFreshMillis.
//
// Engine thread only. A route may run while a script is busy. Borrows its environment.
#ifndef SLOTMESH_NODE_APP_CONSOLE_ROUTES_H_
#define SLOTMESH_NODE_APP_CONSOLE_ROUTES_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "admin/diagnosis/standalone_state.h"
#include "admin/http/http_server.h"
#include "admin/view/cluster_view.h"
#include "node/acl/user.h"
#include "node/load/load_reports.h"

namespace slotmesh::node {

class ConsoleRoutes {
 public:
  static constexpr int64_t kFreshMillis = 3000;

  struct Environment {
    Engine& engine;
    std::function<admin::StandaloneState()> standalone_state;
    LoadReports& load;
    std::function<void(std::function<void()>)> post;                // Runs a task between commands.
    std::function<std::optional<admin::ClusterView>()> build_view;  // Absent outside cluster mode.
  };

  explicit ConsoleRoutes(Environment environment) : env_(std::move(environment)) {}

  // The routes use this object.
  void AddTo(admin::HttpRoutes* routes);
  // Drops the answers that are no longer fresh. Call several times a second.
  void Tick();

 private:
  using Render = std::function<std::string(const admin::MemberAnswers&)>;
  struct Gathered {
    std::shared_ptr<const admin::MemberAnswers> answers;  // Null while the members are being asked.
    int64_t fresh_until_ns = 0;
  };
  struct Route;

  // Checks the route's right, and then calls it.
  admin::HttpResponse Serve(const Route& route, const admin::HttpRequest& request);
  admin::HttpResponse Cluster(const admin::HttpRequest& request);
  admin::HttpResponse Events(const admin::HttpRequest& request);
  admin::HttpResponse History(const admin::HttpRequest& request);
  admin::HttpResponse Login(const admin::HttpRequest& request);
  template <admin::LoadQuestion::Kind kQuestion, auto kRender, uint32_t kRows>
  admin::HttpResponse Report(const admin::HttpRequest& request);
  admin::HttpResponse FromAllMembers(const admin::LoadQuestion& question, Render render);
  bool MayBeTenant(const AclUser& user) const;

  static const Route kRoutes[];  // All routes under /api/, each with the right that it needs.

  const Environment env_;
  std::map<admin::LoadQuestion, Gathered> gathered_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_CONSOLE_ROUTES_H_
