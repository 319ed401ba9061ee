// The JSON of `slotmesh -o json` and of the console. Bytes that are not UTF-8 become U+FFFD.
#ifndef SLOTMESH_ADMIN_VIEW_JSON_OUTPUT_H_
#define SLOTMESH_ADMIN_VIEW_JSON_OUTPUT_H_

#include <nlohmann/json.hpp>
#include <string>

namespace slotmesh::admin {

using Json = nlohmann::ordered_json;

inline std::string Dump(const Json& json) {
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

inline std::string DumpOnOneLine(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_VIEW_JSON_OUTPUT_H_
