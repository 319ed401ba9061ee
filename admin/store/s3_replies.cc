#include "admin/store/s3_replies.h"

#include <boost/property_tree/xml_parser.hpp>
#include <sstream>

namespace slotmesh::backup {
namespace {

using Tree = boost::property_tree::ptree;

// The parser recurses for each open element.
bool MayNestDeeply(const std::string& xml) {
  constexpr int kDepthMax = 16;
  int depth = 0;
  for (size_t open = xml.find('<'); open != std::string::npos; open = xml.find('<', open + 1)) {
    const size_t close = xml.find_first_of("<>", open + 1);
    if (close == std::string::npos || xml[close] == '<') return true;
    if (xml[open + 1] == '/') {
      --depth;
    } else if (xml[open + 1] != '?' && xml[close - 1] != '/') {
      ++depth;
    }
    if (depth > kDepthMax || depth < 0) return true;
  }
  return false;
}

// Empty if `xml` is malformed.
Tree ParseXml(const std::string& xml) {
  Tree tree;
  if (MayNestDeeply(xml)) return tree;
  std::istringstream stream(xml);
  try {
    boost::property_tree::read_xml(stream, tree);
  } catch (const boost::property_tree::ptree_error&) {
    tree.clear();
  }
  return tree;
}

std::string TextOf(const Tree& tree, const char* path) {
  const auto child = tree.get_child_optional(path);
  return child.has_value() ? child->data() : "";
}

}  // namespace

std::optional<S3Page> ParseListing(const std::string& xml) {
  const Tree tree = ParseXml(xml);
  const auto result = tree.get_child_optional("ListBucketResult");
  if (!result.has_value()) return std::nullopt;
  S3Page page;
  for (const auto& [element, child] : *result) {
    if (element == "Contents") page.keys.push_back(TextOf(child, "Key"));
    if (element == "CommonPrefixes") page.keys.push_back(TextOf(child, "Prefix"));
  }
  if (TextOf(*result, "IsTruncated") != "true") return page;
  page.next = TextOf(*result, "NextContinuationToken");
  return page.next.empty() ? std::nullopt : std::optional(std::move(page));
}

S3Error ParseError(const std::string& xml) {
  const Tree tree = ParseXml(xml);
  return {TextOf(tree, "Error.Code"), TextOf(tree, "Error.Message")};
}

}  // namespace slotmesh::backup
