#include "admin/backup/target_access.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "admin/repository/names.h"
#include "admin/store/crypto.h"
#include "slots/base/status_macros.h"

namespace slotmesh::admin {
namespace {

// Decides how long the tool retries a request to a failing repository, and warns meanwhile.
//
// A node has a spool and retries by itself, but the tool would lose its work. Each store has its
// own copy of this function object.
class StorePatience {
 public:
  // `environment` outlives this object.
  explicit StorePatience(const CliEnvironment& environment) : environment_(environment) {}

  // See StoreEnvironment::keeps_trying.
  bool operator()(const absl::Status& cause, absl::Duration waited) {
    if (waited >= absl::Minutes(kMinutesMax) || environment_.interrupted()) return false;
    if (environment_.now() - warned_ < kWarningPeriod) return true;
    warned_ = environment_.now();
    environment_.err(absl::StrCat("slotmesh: warning: the repository fails (", cause.message(),
                                  "). Retrying for up to ", kMinutesMax, " minutes\n"));
    return true;
  }

 private:
  static constexpr int kMinutesMax = 5;
  static constexpr absl::Duration kWarningPeriod = absl::Minutes(1);

  const CliEnvironment& environment_;
  absl::Time warned_ = absl::InfinitePast();
};

}  // namespace

absl::StatusOr<backup::Repository> OpenTarget(const backup::RepositoryOptions& options,
                                              const CliEnvironment& environment, bool creates) {
  const backup::StoreEnvironment store{
      .now = environment.now,
      .sleep = environment.sleep,
      // Callers stop between objects, so that they can still delete after an interruption.
      .cancelled = [] { return false; },
      .getenv = environment.getenv,
      .keeps_trying = StorePatience(environment)};
  return backup::Repository::Open(options, store,
                                  creates ? backup::RandomBytes(backup::kRepositoryIdBytes) : "");
}

std::string SplitOffFullBackup(std::string* path) {
  const std::filesystem::path folder = path->substr(0, path->find_last_not_of('/') + 1);
  const std::string name = folder.filename();
  // The name is a time and a token. A user's own folder may be named after a date.
  constexpr int64_t kDateMax = 9999'12'31;
  if (folder.parent_path().filename() != backup::kFullFolder ||
      std::ranges::count(name, '-') != 1 || backup::TimeOfName(name) <= kDateMax) {
    return "";
  }
  *path = folder.parent_path().parent_path();
  if (path->empty()) *path = ".";
  return std::filesystem::path(backup::kFullFolder) / name;
}

bool IsBackupTarget(std::string path) {
  SplitOffFullBackup(&path);
  for (const char* const name :
       {backup::kRepositoryObject, backup::kFullFolder, backup::kShardsFolder}) {
    std::error_code ignored;
    if (std::filesystem::exists(std::filesystem::path(path) / name, ignored)) return true;
  }
  return backup::IsS3Target(path);
}

absl::Status WithWorkbench(const UnpackOptions& options, const CliEnvironment& environment,
                           const std::function<void(uint64_t bytes)>& on_progress,
                           absl::FunctionRef<absl::Status(Workbench&)> use) {
  ASSIGN_OR_RETURN(backup::Repository repository,
                   OpenTarget(options.repository, environment, /*creates=*/false));
  environment.interrupted();  // From here on, an interruption leaves no file behind.
  std::string parent =
      options.work_dir.empty() ? environment.getenv("TMPDIR").value_or("") : options.work_dir;
  if (parent.empty()) parent = access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp";
  WorkFolder folder(parent);
  Workbench bench({repository, folder, options.scratch, environment, on_progress});
  return use(bench);
}

}  // namespace slotmesh::admin
