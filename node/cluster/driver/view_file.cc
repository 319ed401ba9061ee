#include "node/cluster/driver/view_file.h"

#include <utility>

#include "node/cluster/control/node_record.h"
#include "slots/base/strings.h"
#include "slots/ledger/map_codec.h"

namespace slotmesh::node {

absl::StatusOr<std::shared_ptr<const ledger::View>> LoadView(ledger::LogDisk& folder,
                                                             const std::string& name) {
  const absl::StatusOr<std::string> bytes = folder.Read(name);
  if (absl::IsNotFound(bytes.status())) return std::shared_ptr<const ledger::View>();
  if (!bytes.ok()) return bytes.status();
  absl::StatusOr<ledger::View> view = ledger::DecodeView(*bytes);
  if (!view.ok()) return absl::DataLossError(StrCat(name, ": ", ToStd(view.status().message())));
  return std::make_shared<const ledger::View>(*std::move(view));
}

absl::Status SaveView(ledger::LogDisk& folder, const std::string& name, const ledger::View& view) {
  return ReplaceDiskFile(folder, name, ledger::EncodeView(view));
}

}  // namespace slotmesh::node
