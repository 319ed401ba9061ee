#include "admin/cli/global_options.h"

namespace slotmesh::admin {

std::vector<Option> GlobalOptions(GlobalArguments* args) {
  ConnectOptions& connect = args->connect;
  return {
      {.name = "--node",
       .value = &connect.node,
       .help = "Members, separated by commas; the first that answers is asked (or SLOTMESH_NODE)",
       .shows_default = true,
       .comma_separated = true,
       .completes = Completes::kMember},
      {.name = "-o,--output",
       .value = &args->output,
       .help = "table or json",
       .shows_default = true,
       .choices = {"table", "json"}},
      {.name = "--secret-file",
       .value = &connect.secret_file,
       .help = "File whose first line is the cluster's secret",
       .completes = Completes::kFile},
      {.name = "--secret",
       .value = &connect.secret,
       .help = "The cluster's secret (other users can see it in the process list)"},
      {.name = "--user", .value = &connect.login.user, .help = "User for the node's client port"},
      {.name = "--password",
       .value = &connect.login.password,
       .help = "Password for the node's client port (or SLOTMESH_PASSWORD)"},
      {.name = "--bus",
       .value = &connect.bus,
       .help = "The member's bus address, instead of asking its client port"},
      {.name = "--tls",
       .value = &connect.tls,
       .help = "The node's client port speaks TLS (tls-port)"},
      {.name = "--tls-cert",
       .value = &connect.tls_certificate_file,
       .help = "Certificate for the bus, and for --tls (PEM)",
       .completes = Completes::kFile},
      {.name = "--tls-key",
       .value = &connect.tls_key_file,
       .help = "Its key (PEM)",
       .completes = Completes::kFile},
      {.name = "--tls-ca",
       .value = &connect.tls_ca_file,
       .help = "Certificate of the cluster's authority (PEM)",
       .completes = Completes::kFile},
      {.name = "--timeout",
       .value = &connect.timeout_seconds,
       .help = "Seconds to wait for a single answer",
       .range = Option::Range{0.1, 3600},
       .shows_default = true},
  };
}

}  // namespace slotmesh::admin
