// Reads the texts of an XML document in one pass, without a tree and without recursion.
//
// It ignores attributes, and refuses a document type. A pure function. Debian's Expat needs glibc
// 2.36, which is more than the archive may demand.
#ifndef SLOTMESH_ADMIN_STORE_VISIT_XML_H_
#define SLOTMESH_ADMIN_STORE_VISIT_XML_H_

#include <string_view>

#include "absl/functional/function_ref.h"

namespace slotmesh::backup {

// Calls `visit` at the end of each element, with a path such as "/Error/Code". The text is that
// after the element's last child, with its references resolved. Returns false if the document is
// malformed or incomplete, possibly after some calls.
bool VisitXml(std::string_view xml,
              absl::FunctionRef<void(std::string_view path, std::string_view text)> visit);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_VISIT_XML_H_
