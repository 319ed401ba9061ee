#include "node/cluster/driver/view_writer.h"

#include <filesystem>
#include <utility>

#include "node/cluster/driver/view_file.h"
#include "slots/base/strings.h"

namespace slotmesh::node {

absl::StatusOr<std::unique_ptr<ViewWriter>> ViewWriter::Open(const std::string& node_file,
                                                             Log& log) {
  const std::filesystem::path path(node_file + ".map");
  absl::StatusOr<std::unique_ptr<ledger::LogDisk>> folder =
      ledger::OpenSharedLogDisk(path.has_parent_path() ? path.parent_path().string() : ".");
  if (!folder.ok()) return folder.status();
  return std::make_unique<ViewWriter>(*std::move(folder), path.filename().string(), log);
}

ViewWriter::ViewWriter(std::unique_ptr<ledger::LogDisk> folder, std::string name, Log& log)
    : folder_(std::move(folder)), name_(std::move(name)), log_(log) {
  absl::StatusOr<std::shared_ptr<const ledger::View>> found = LoadView(*folder_, name_);
  if (found.ok()) {
    found_ = *std::move(found);
  } else {
    log_.Warning(StrCat("Cannot read the stored map of the cluster (",
                        ToStd(found.status().message()),
                        "). The node starts without it, and replaces it with the next map."));
  }
}

void ViewWriter::Store(std::shared_ptr<const ledger::View> view) {
  writer_.Store([this, view = std::move(view)] { return Save(*view); });
}

bool ViewWriter::Save(const ledger::View& view) {
  const absl::Status status = SaveView(*folder_, name_, view);
  if (!status.ok() && !failing_) {
    log_.Warning(StrCat("Cannot store the map of the cluster (", ToStd(status.message()),
                        "). The node keeps trying. Until then, a restart finds an older map."));
  } else if (status.ok() && failing_) {
    log_.Notice("The map of the cluster is stored again");
  }
  failing_ = !status.ok();
  return status.ok();
}

}  // namespace slotmesh::node
