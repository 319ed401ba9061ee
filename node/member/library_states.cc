#include "node/member/library_states.h"

#include <map>
#include <string>
#include <utility>

#include "node/cluster/link/library_digest.h"

namespace slotmesh::node {

admin::LibrariesState GatherLibraries(const ledger::View& decided, const functions::Functions* own,
                                      functions::ClusterLibraries* shared) {
  admin::LibrariesState libraries;
  libraries.clustered = shared != nullptr;
  std::map<std::string, admin::LibraryState> by_name;
  if (own != nullptr) {
    for (const auto& [name, library] : own->libraries().libraries()) {
      admin::LibraryState& out = by_name[name];
      out.here = LibraryDigestOf(library->text).ToHex();
      out.bytes = library->text.size();
      for (const auto& function : library->functions)
        out.functions.push_back(function->loaded.name);
    }
  }
  if (libraries.clustered) {
    libraries.version = decided.libraries_version;
    for (const ledger::LibraryRecord& record : decided.libraries) {
      admin::LibraryState& out = by_name[record.declared.name];
      out.version = record.version;
      out.digest = record.declared.digest.ToHex();
      out.bytes = record.declared.bytes;
      out.functions = record.declared.functions;
    }
  }
  for (auto& [name, library] : by_name) {
    library.name = name;
    if (libraries.clustered) library.problem = shared->Problem(name);
    libraries.libraries.push_back(std::move(library));
  }
  return libraries;
}

}  // namespace slotmesh::node
