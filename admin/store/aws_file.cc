#include "admin/store/aws_file.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "slots/base/strings.h"
#include "slots/base/text_lines.h"

namespace slotmesh::backup {
namespace {

// Web pages add no-break and zero-width spaces, and `cat` leaves byte order marks inside a file.
std::string WithPlainSpaces(std::string_view text) {
  return absl::StrReplaceAll(
      ToAbsl(text),
      {{"\xC2\xA0", " "}, {"\xE2\x80\xAF", " "}, {"\xE2\x80\x8B", ""}, {"\xEF\xBB\xBF", ""}});
}

// A comment starts outside quotes, after white space that follows the value.
absl::string_view WithoutComment(absl::string_view value) {
  value = absl::StripAsciiWhitespace(value);
  char quote = 0;
  for (size_t i = 0; i < value.size(); ++i) {
    const char c = value[i];
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '"' || c == '\'') {
      quote = c;
    } else if ((c == '#' || c == ';') && i > 0 && absl::ascii_isspace(value[i - 1])) {
      return absl::StripAsciiWhitespace(value.substr(0, i));
    }
  }
  return value;
}

// `line` follows the opening bracket.
std::string SectionName(absl::string_view line) {
  std::string name = absl::StrReplaceAll(line.substr(0, line.find(']')), {{"\t", " "}});
  absl::RemoveExtraAsciiWhitespace(&name);
  return Unquoted(ToStd(absl::StripPrefix(name, "profile ")));
}

}  // namespace

std::string Unquoted(std::string_view value) {
  value = ToStd(absl::StripAsciiWhitespace(ToAbsl(value)));
  const bool quoted = value.size() >= 2 && value.front() == value.back() &&
                      (value.front() == '"' || value.front() == '\'');
  return std::string(quoted ? value.substr(1, value.size() - 2) : value);
}

std::string AwsSection::Get(const std::string& name) const {
  const auto found = properties.find(name);
  return found == properties.end() ? "" : found->second;
}

S3Credentials AwsSection::Keys() const {
  return {Get("aws_access_key_id"), Get("aws_secret_access_key"), Get("aws_session_token")};
}

void AwsSection::SetKeys(const S3Credentials& keys) {
  properties["aws_access_key_id"] = keys.id;
  properties["aws_secret_access_key"] = keys.secret;
  properties["aws_session_token"] = keys.token;
}

AwsFile AwsFile::Parse(std::string_view text) {
  const std::string plain = WithPlainSpaces(text);
  AwsFile file;
  std::string section;
  std::string parent;  // The last property, if it has no value. Deeper lines belong to it.
  size_t parent_indent = 0;
  for (const std::string_view whole : TextLines(plain)) {
    absl::string_view line = absl::StripAsciiWhitespace(ToAbsl(whole));
    if (line.empty() || line.front() == '#' || line.front() == ';') continue;
    if (absl::ConsumePrefix(&line, "[")) {
      section = SectionName(line);
      file.sections.try_emplace(section);
      parent.clear();
      continue;
    }
    if (section.empty()) file.starts_with_section = false;
    absl::ConsumePrefix(&line, "export ");
    const size_t separator = line.find_first_of("=:");
    if (separator == line.npos) continue;
    std::string name = absl::AsciiStrToLower(Unquoted(ToStd(line.substr(0, separator))));
    const std::string_view value = ToStd(WithoutComment(line.substr(separator + 1)));
    const size_t indent = whole.find_first_not_of(" \t");
    if (!parent.empty() && indent > parent_indent) {
      name = StrCat(parent, ".", name);
    } else {
      parent = value.empty() || value.starts_with("# ") || value.starts_with("; ") ? name : "";
      parent_indent = indent;
      if (!parent.empty()) continue;
    }
    // The quotes of a command belong to its words.
    file.sections[section].properties[name] =
        name == "credential_process" ? std::string(value) : Unquoted(value);
  }
  return file;
}

AwsSection AwsFile::Section(const std::string& name) const {
  const auto found = sections.find(name);
  return found == sections.end() ? AwsSection() : found->second;
}

S3Credentials AwsFile::KeysOf(const std::string& profile) const {
  AwsSection section = Section(profile);
  section.properties.merge(Section("").properties);
  return section.Keys();
}

}  // namespace slotmesh::backup
