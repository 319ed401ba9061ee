// The responses to the HTTP probes of load balancers and Kubernetes: /healthz, /readyz and /livez.
//
// A function that takes the engine runs on the engine thread. Any thread may call the others.
#ifndef SLOTMESH_NODE_APP_HTTP_PROBES_H_
#define SLOTMESH_NODE_APP_HTTP_PROBES_H_

#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "admin/diagnosis/finding.h"
#include "admin/http/http_server.h"
#include "node/engine/engine.h"
#include "node/process/engine_pulse.h"

namespace slotmesh::node {

// /healthz: 200 while the node serves clients, and 503 with the reason otherwise. The body also
// names the states that `diagnose` finds. A node that loads its data does not call `diagnose`.
admin::HttpResponse HealthProbe(const Engine& engine,
                                absl::FunctionRef<std::vector<admin::Finding>()> diagnose);

// /readyz: 200 if `why_not_ready` returns an empty text, and 503 with the reason otherwise. A node
// that loads its data or runs a script is not ready, and does not call `why_not_ready`.
admin::HttpResponse ReadinessProbe(const Engine& engine,
                                   absl::FunctionRef<std::string_view()> why_not_ready);

// /livez: 503 only if the engine thread is stuck.
admin::HttpResponse LivenessProbe(const EnginePulse& pulse);

// The response to /healthz and /readyz if the engine thread does not answer in time.
admin::HttpResponse BusyProbe();

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_APP_HTTP_PROBES_H_
