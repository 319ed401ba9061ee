#include "admin/cli/invocation.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "admin/cli/progress.h"
#include "admin/cli/render.h"

namespace slotmesh::admin {
namespace {

int ExitCodeOf(const absl::Status& status) {
  switch (status.code()) {
    case absl::StatusCode::kOk:
      return kExitOk;
    case absl::StatusCode::kInvalidArgument:
    case absl::StatusCode::kNotFound:
      return kExitUsage;
    case absl::StatusCode::kUnavailable:
    case absl::StatusCode::kDeadlineExceeded:
      return kExitUnreachable;
    case absl::StatusCode::kUnauthenticated:
    case absl::StatusCode::kPermissionDenied:
      return kExitRefused;
    default:
      return kExitFailed;
  }
}

}  // namespace

int Invocation::Fail(const absl::Status& status) const {
  const std::string text(status.message());
  const int code = ExitCodeOf(status);
  if (json) environment.out(ErrorJson(text));
  environment.err(absl::StrCat("slotmesh: ", text, "\n"));
  if (code == kExitUnreachable) {
    environment.err(
        "Is it running? --node HOST:PORT names any member; slotmesh dev up starts a cluster on "
        "this machine.\n");
  }
  return code;
}

bool Invocation::Confirm(const std::string& question) const {
  environment.out(question + " [y/N] ");
  const std::string answer = absl::AsciiStrToLower(environment.read_line());
  return answer == "y" || answer == "yes";
}

int Invocation::ShowProgress(
    absl::FunctionRef<absl::Status(const AdminClient::OnProgress&)> change) const {
  const absl::Time start = environment.now();
  ProgressLine line(environment.out_terminal && !json, environment.width, start);
  // Scripts expect one JSON object on standard output, so progress goes to standard error.
  const auto& show = json ? environment.err : environment.out;
  wire::Progress last;
  const absl::Status status = change([&](const wire::Progress& progress) {
    const std::string text = line.Update(progress, environment.now());
    if (!text.empty()) show(text);
    last = progress;
  });
  if (const std::string end = line.Close(); !end.empty()) show(end);
  if (!status.ok()) return Fail(status);
  if (json) environment.out(ResultJson(last, absl::ToDoubleSeconds(environment.now() - start)));
  return kExitOk;
}

}  // namespace slotmesh::admin
