#include "node/process/supervisor.h"

#include <csignal>
#include <cstdlib>
#include <cstring>

#include "node/process/datagram.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr char kSystemdVariable[] = "NOTIFY_SOCKET";
constexpr char kUpstartVariable[] = "UPSTART_JOB";

}  // namespace

Supervisor::Supervisor(Supervised wanted) : wanted_(wanted) {
  const bool any = wanted == Supervised::kAuto;
  const char* const socket = std::getenv(kSystemdVariable);
  if ((any || wanted == Supervised::kUpstart) && std::getenv(kUpstartVariable) != nullptr) {
    kind_ = Supervised::kUpstart;
    unsetenv(kUpstartVariable);  // Who is started from here has another parent.
  } else if ((any || wanted == Supervised::kSystemd) && socket != nullptr && *socket != '\0') {
    kind_ = Supervised::kSystemd;
    socket_ = socket;
  }
}

std::string Supervisor::name() const {
  if (kind_ == Supervised::kNo) return "no";
  return kind_ == Supervised::kSystemd ? "systemd" : "upstart";
}

void Supervisor::Begin(Log& log) {
  log_ = &log;
  if (kind_ == Supervised::kSystemd) {
    log.Notice(
        "Supervised by systemd. TimeoutStartSec= of the unit must leave time to load the data, "
        "TimeoutStopSec= to save it.");
  } else if (kind_ == Supervised::kUpstart) {
    log.Notice("Supervised by Upstart: the process stops itself once it is ready.");
  } else if (wanted_ == Supervised::kSystemd) {
    log.Warning(StrCat("'supervised systemd' has no effect: ", kSystemdVariable, " is not set."));
  } else if (wanted_ == Supervised::kUpstart) {
    log.Warning(StrCat("'supervised upstart' has no effect: ", kUpstartVariable, " is not set."));
  }
}

void Supervisor::SetStatus(std::string_view status) {
  if (kind_ != Supervised::kSystemd || status == status_) return;
  status_ = status;
  Send(StrCat("STATUS=", status));
}

void Supervisor::TellReady() {
  if (kind_ == Supervised::kSystemd) Send("READY=1");
  if (kind_ == Supervised::kUpstart) raise(SIGSTOP);
}

void Supervisor::TellStopping() {
  if (kind_ == Supervised::kSystemd) Send("STOPPING=1");
}

void Supervisor::Send(const std::string& state) {
  const int error = SendDatagram(socket_, state);
  if (error == 0 || log_ == nullptr) return;
  log_->Warning(StrCat("Cannot tell systemd '", state, "': ", std::strerror(error)));
}

}  // namespace slotmesh::node
