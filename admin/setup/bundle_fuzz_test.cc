// Any text is decoded or refused. No accepted bundle adds a directive to the nodes' settings.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "admin/setup/document.h"
#include "admin/setup/installation.h"
#include "admin/setup/machine_files.h"
#include "google/protobuf/util/json_util.h"
#include "slots/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace setup = slotmesh::admin::setup;
  const std::string text(reinterpret_cast<const char*>(data), size);
  setup::DecodeDocument(text, setup::Document::kBundle).IgnoreError();
  // A mutation hardly ever has the right checksum, so the rest skips it.
  setup::Document document;
  if (!google::protobuf::util::JsonStringToMessage(text, &document).ok()) return 0;
  auto planned = PlanInstallation({}, setup::MachineOptions{.bundle = document.bundle()},
                                  {4, uint64_t{1} << 34});
  if (!planned.ok()) return 0;
  const auto lines = [&] { return std::ranges::count(GeneratedSettings({}, *planned), '\n'); };
  const auto all = lines();
  planned->mutable_bundle()->clear_cluster();
  planned->mutable_bundle()->mutable_host()->clear_zone();
  CHECK_EQ(all - lines() + 1, std::max(1, document.bundle().cluster().users_size()));
  return 0;
}
