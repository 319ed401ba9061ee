#include "node/app/http_probes.h"

#include "admin/monitoring/health_text.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

admin::HttpResponse FailedProbe(std::string_view reason) {
  return {.status = 503, .body = StrCat(reason, "\n")};
}

}  // namespace

admin::HttpResponse HealthProbe(const Engine& engine,
                                absl::FunctionRef<std::vector<admin::Finding>()> diagnose) {
  if (engine.loading.active) return FailedProbe("loading");
  const std::string_view down = engine.script != nullptr ? "busy" : engine.role->DownReason();
  // A node that serves answers 200 despite findings, or a probe would take it out of service.
  return {.status = down.empty() ? 200 : 503, .body = admin::RenderHealth(down, diagnose())};
}

admin::HttpResponse ReadinessProbe(const Engine& engine,
                                   absl::FunctionRef<std::string_view()> why_not_ready) {
  if (engine.loading.active) return FailedProbe("loading");
  if (engine.script != nullptr) return BusyProbe();
  const std::string_view reason = why_not_ready();
  if (!reason.empty()) return FailedProbe(reason);
  return {.body = "ready\n"};
}

admin::HttpResponse LivenessProbe(const EnginePulse& pulse) {
  if (!pulse.IsAlive()) return FailedProbe("the engine is stuck");
  return {.body = "alive\n"};
}

admin::HttpResponse BusyProbe() { return FailedProbe("busy"); }

}  // namespace slotmesh::node
