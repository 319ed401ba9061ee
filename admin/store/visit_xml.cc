#include "admin/store/visit_xml.h"

#include <expat.h>

#include <climits>
#include <memory>
#include <string>

#include "absl/strings/ascii.h"
#include "slots/check.h"
#include "slots/strings.h"

namespace slotmesh::backup {
namespace {

struct XmlWalk {
  static XmlWalk& Of(void* context) { return *static_cast<XmlWalk*>(context); }

  XML_Parser parser;
  absl::FunctionRef<void(std::string_view, std::string_view)> visit;
  std::string path = {};
  std::string text = {};
};

void OnElementStart(void* context, const char* name, const char** /*attributes*/) {
  XmlWalk::Of(context).path.append("/").append(name);
  XmlWalk::Of(context).text.clear();
}

void OnElementEnd(void* context, const char* /*name*/) {
  XmlWalk& walk = XmlWalk::Of(context);
  walk.visit(walk.path, walk.text);
  walk.path.resize(walk.path.rfind('/'));
  walk.text.clear();
}

void OnCharacters(void* context, const char* text, int size) {
  XmlWalk::Of(context).text.append(text, static_cast<size_t>(size));
}

// A document type could define entities that expand to gigabytes.
void OnDocumentType(void* context, const char*, const char*, const char*, int) {
  XML_StopParser(XmlWalk::Of(context).parser, /*resumable=*/XML_FALSE);
}

}  // namespace

bool VisitXml(std::string_view xml,
              absl::FunctionRef<void(std::string_view path, std::string_view text)> visit) {
  // A server may keep a slow reply alive with white space, which XML forbids before its
  // declaration.
  xml = ToStd(absl::StripLeadingAsciiWhitespace(ToAbsl(xml)));
  if (xml.empty() || xml.size() > INT_MAX) return false;
  const std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser(
      XML_ParserCreate(nullptr), &XML_ParserFree);
  CHECK(parser != nullptr);
  XmlWalk walk{parser.get(), visit};
  XML_SetUserData(walk.parser, &walk);
  XML_SetElementHandler(walk.parser, &OnElementStart, &OnElementEnd);
  XML_SetCharacterDataHandler(walk.parser, &OnCharacters);
  XML_SetStartDoctypeDeclHandler(walk.parser, &OnDocumentType);
  return XML_Parse(walk.parser, xml.data(), static_cast<int>(xml.size()), /*isFinal=*/XML_TRUE) ==
         XML_STATUS_OK;
}

}  // namespace slotmesh::backup
