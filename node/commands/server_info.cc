// INFO.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "node/command/reply_from_all.h"
#include "node/commands/info_sections.h"
#include "node/commands/server_handlers.h"
#include "slots/strings.h"

namespace slotmesh::node {
namespace {

// Whether one of the words asks for the section. No words ask for the default sections.
bool IsWanted(const InfoSection& section, Args words) {
  if (words.empty()) return section.by_default;
  return std::any_of(words.begin(), words.end(), [&](std::string_view word) {
    if (EqualsIgnoreCase(word, "default")) return section.by_default;
    if (EqualsIgnoreCase(word, "all") || EqualsIgnoreCase(word, "everything")) {
      return !section.only_by_name;
    }
    return EqualsIgnoreCase(word, section.name);
  });
}

bool IsServersWord(std::string_view word) {
  return EqualsIgnoreCase(word, "all") || EqualsIgnoreCase(word, "default") ||
         std::any_of(InfoSections().begin(), InfoSections().end(), [&](const InfoSection& section) {
           return EqualsIgnoreCase(section.name, word);
         });
}

// Modules' sections are shown when everything is, or when a word names none of the server's.
void WriteOthers(const InfoSource& source, Args words, InfoText& text) {
  if (source.family.modules == nullptr) return;
  const bool all = std::any_of(words.begin(), words.end(), [](std::string_view word) {
    return EqualsIgnoreCase(word, "everything") || EqualsIgnoreCase(word, "modules");
  });
  if (!all && std::all_of(words.begin(), words.end(), &IsServersWord)) return;
  text.AddSections(source.family.modules->InfoSections(all ? Args() : words));
}

void ReplyInfo(const InfoSource& source, Args words, Reply& reply) {
  InfoText text;
  for (const InfoSection& section : InfoSections()) {
    if (IsWanted(section, words)) section.write(source, text);
  }
  WriteOthers(source, words, text);
  reply.Verbatim("txt", text.text());
}

}  // namespace

void Info(CommandContext& ctx, Args args) {
  ReplyInfo({ctx.engine(), ctx.family<ServerFamily>()}, args.subspan(1), ctx.reply());
}

void InfoOnAllNodes(CommandContext& ctx, Args args) {
  const Args words = args.subspan(1);
  bool asks = false;
  bool key_sizes = false;
  for (const InfoSection& section : InfoSections()) {
    if (!IsWanted(section, words)) continue;
    asks = asks || section.asks_nodes;
    key_sizes = key_sizes || section.write == &InfoKeySizes;
  }
  Engine& engine = ctx.engine();
  auto& family = ctx.family<ServerFamily>();
  const std::vector<std::string_view> question = InfoQuestion(ctx.client(), key_sizes);
  ReplyWhenAnswered(
      ctx, asks ? AskIfAwaitable(ctx, Topic::kInfo, question) : 0,
      [&engine, &family,
       here = asks ? AnswerInfo(engine, family.clients, question) : AllNodes::Answer(),
       words = std::make_shared<OwnedArgs>(words)](Client& client, AllNodes::Answers answers) {
        answers.push_back(here);
        const SinglePortInfo single = CombineInfo(engine, client, answers);
        ReplyInfo({engine, family, &single}, words->view(), client.reply());
      });
}

}  // namespace slotmesh::node
