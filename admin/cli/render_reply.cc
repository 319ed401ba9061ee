#include "admin/cli/render_reply.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "admin/view/json_output.h"
#include "slots/base/plain_text.h"
#include "slots/base/strings.h"

namespace slotmesh::admin {
namespace {

using node::ReplyKind;
using node::ReplyValue;

bool IsList(const ReplyValue& reply) {
  return reply.kind == ReplyKind::kArray || reply.kind == ReplyKind::kMap ||
         reply.kind == ReplyKind::kSet || reply.kind == ReplyKind::kPush;
}

std::string ScalarText(const ReplyValue& reply) {
  if (reply.is_null()) return "(nil)";
  if (reply.is_error()) return "(error) " + reply.text;
  if (reply.kind == ReplyKind::kInteger) return absl::StrCat(reply.integer);
  if (reply.kind == ReplyKind::kBool) return reply.integer != 0 ? "(true)" : "(false)";
  return IsList(reply) ? "(empty array)" : reply.text;
}

// The reply reader bounds the depth of the recursion.
void AppendReply(const ReplyValue& reply, size_t indent, std::string* text) {
  if (reply.elements.empty()) {
    const std::string scalar = ScalarText(reply);
    absl::StrAppend(text, scalar, scalar.ends_with('\n') ? "" : "\n");
    return;
  }
  const int digits = static_cast<int>(absl::StrCat(reply.elements.size()).size());
  for (size_t i = 0; i < reply.elements.size(); ++i) {
    const std::string label = absl::StrFormat("%*d) ", digits, i + 1);
    absl::StrAppend(text, std::string(i == 0 ? 0 : indent, ' '), label);
    AppendReply(reply.elements[i], indent + label.size(), text);
  }
}

std::string EscapeControls(const std::string& text) {
  std::string escaped;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool layout = c == '\n' || c == '\t' || (c == '\r' && text[i + 1] == '\n');
    if (absl::ascii_iscntrl(c) && !layout) {
      absl::StrAppendFormat(&escaped, "\\x%02x", c);
    } else {
      escaped += c;
    }
  }
  return escaped;
}

// The two error handlers give the same text only if there is no invalid byte to handle.
bool IsUtf8(const Json& text) {
  return text.dump(-1, ' ', false, Json::error_handler_t::replace) ==
         text.dump(-1, ' ', false, Json::error_handler_t::ignore);
}

Json ToJson(const ReplyValue& reply) {
  if (reply.is_null()) return nullptr;
  if (reply.is_error()) return {{"error", reply.text}};
  if (reply.kind == ReplyKind::kInteger) return reply.integer;
  if (reply.kind == ReplyKind::kBool) return reply.integer != 0;
  if (IsList(reply)) {
    Json list = Json::array();
    for (const ReplyValue& element : reply.elements) list.push_back(ToJson(element));
    return list;
  }
  Json text = reply.text;
  if (IsUtf8(text)) return text;
  return {{"base64", absl::Base64Escape(reply.text)}};
}

}  // namespace

std::string ReplyText(const ReplyValue& reply, bool terminal) {
  std::string text;
  AppendReply(reply, 0, &text);
  return terminal ? EscapeControls(text) : text;
}

std::string ReplyJson(const std::string& address, const ReplyValue& reply) {
  const Json json = {{"ok", true}, {"node", address}, {"reply", ToJson(reply)}};
  return Dump(json);
}

std::optional<Trial> ReadTrial(const ReplyValue& reply) {
  // The names of the map's four pairs stand at the even positions.
  const std::vector<ReplyValue>& parts = reply.elements;
  constexpr size_t kParts = 8;
  const auto is_pair = [](const ReplyValue& command) { return command.elements.size() == 2; };
  if (parts.size() < kParts || !std::ranges::all_of(parts[3].elements, is_pair))
    return std::nullopt;
  return Trial{parts[1], parts[3].elements, parts[5].integer,
               absl::StrSplit(parts[7].text, '\n', absl::SkipEmpty())};
}

std::string TrialText(const std::string& address, const Trial& trial) {
  std::string text;
  for (const ReplyValue& command : trial.commands) {
    text += ">";
    for (const ReplyValue& word : command.elements[0].elements) {
      const bool plain = !word.text.empty() && !word.text.contains(' ');
      text += StrCat(plain ? " " : " \"", PrintableText(word.text), plain ? "" : "\"");
    }
    text += "\n  ";
    AppendReply(command.elements[1], 2, &text);
  }
  if (trial.omitted_commands > 0)
    absl::StrAppend(&text, "(", trial.omitted_commands, " more commands)\n");
  constexpr std::string_view kReplyLabel = "reply: ";
  text += kReplyLabel;
  AppendReply(trial.reply, kReplyLabel.size(), &text);
  for (const std::string& line : trial.traceback) absl::StrAppend(&text, "  ", line, "\n");
  return EscapeControls(absl::StrCat(text, "Rolled back: nothing has changed on ", address, ".\n"));
}

std::string TrialJson(const std::string& address, const Trial& trial) {
  Json commands = Json::array();
  for (const ReplyValue& command : trial.commands) {
    commands.push_back(
        {{"words", ToJson(command.elements[0])}, {"reply", ToJson(command.elements[1])}});
  }
  Json json = {{"ok", !trial.reply.is_error()},   {"node", address},
               {"commands", std::move(commands)}, {"omitted_commands", trial.omitted_commands},
               {"reply", ToJson(trial.reply)},    {"traceback", trial.traceback}};
  if (trial.reply.is_error()) json["error"] = trial.reply.text;
  return Dump(json);
}

std::string RepliesText(const std::vector<NodeReply>& replies, bool terminal) {
  std::string text;
  for (const auto& [address, reply] : replies) {
    const std::string own = ReplyText(
        reply.ok() ? *reply
                   : ReplyValue{.kind = node::ReplyKind::kSimple,
                                .text = "(error) " + std::string(reply.status().message())},
        terminal);
    const bool one_line = own.find('\n') + 1 == own.size();
    text.append(address).append(one_line ? ": " : ":\n").append(own);
  }
  return text;
}

std::string RepliesJson(const std::vector<NodeReply>& replies) {
  Json list = Json::array();
  size_t failed = 0;
  for (const auto& [address, reply] : replies) {
    list.push_back({{"node", address},
                    reply.ok() ? Json{"reply", ToJson(*reply)}
                               : Json{"error", std::string(reply.status().message())}});
    failed += reply.ok() ? 0 : 1;
  }
  Json json = {{"ok", failed == 0}, {"replies", std::move(list)}};
  if (failed > 0)
    json["error"] = "the command failed on " + std::to_string(failed) + " of the nodes";
  return Dump(json);
}

}  // namespace slotmesh::admin
