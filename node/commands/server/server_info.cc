// INFO.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "node/commands/server/info_sections.h"
#include "node/commands/server/server_handlers.h"
#include "node/engine/reply_from_all.h"
#include "node/engine/single_port.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

bool IsServersWord(std::string_view word) {
  if (EqualsIgnoreCase(word, "search")) return false;  // A module may replace the built-in search.
  return EqualsIgnoreCase(word, "all") || EqualsIgnoreCase(word, "default") ||
         std::any_of(InfoSections().begin(), InfoSections().end(), [&](const InfoSection& section) {
           return EqualsIgnoreCase(section.name, word);
         });
}

// Writes the owner's text of a section if the client is on the single port and there is one.
bool AddFromOwner(const InfoSource& source, std::string_view name, InfoText& text) {
  if (source.single == nullptr) return false;
  const auto found = source.single->of_owner.find(name);
  if (found != source.single->of_owner.end()) text.AddSections(found->second);
  return found != source.single->of_owner.end();
}

InfoText WriteInfo(const InfoSource& source, Args words) {
  InfoText text;
  for (const InfoSection& section : InfoSections()) {
    if (IsWanted(section, words) && !AddFromOwner(source, section.name, text)) {
      section.write(source, text);
    }
  }
  if (!AddFromOwner(source, kSectionsOfModules, text)) {
    text.AddSections(SectionsOfModules(source, words));
  }
  return text;
}

bool WantsAny(InfoPlace place, Args words) {
  return std::ranges::any_of(InfoSections(), [&](const InfoSection& section) {
    return section.place == place && IsWanted(section, words);
  });
}

}  // namespace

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

// Modules' sections are shown when everything is, or when a word names none of the server's.
std::string SectionsOfModules(const InfoSource& source, Args words) {
  if (source.family.modules == nullptr) return {};
  const bool all = std::any_of(words.begin(), words.end(), [](std::string_view word) {
    return EqualsIgnoreCase(word, "everything") || EqualsIgnoreCase(word, "modules");
  });
  if (!all && std::all_of(words.begin(), words.end(), &IsServersWord)) return {};
  return source.family.modules->InfoSections(all ? Args() : words);
}

void Info(CommandContext& ctx, Args args) {
  const InfoSource source{.engine = ctx.engine(),
                          .family = ctx.family<ServerFamily>(),
                          .for_module = ctx.client().replies_to_module};
  ctx.reply().Verbatim("txt", WriteInfo(source, args.subspan(1)).text());
}

// INFO must answer in an outage too. If the owner does not, this node's figures stand in, with a
// field that says so.
void InfoOnAllNodes(CommandContext& ctx, Args args) {
  const Args words = args.subspan(1);
  Engine& engine = ctx.engine();
  auto& family = ctx.family<ServerFamily>();
  const bool wants_owner = WantsAny(InfoPlace::kOwner, words);
  const bool asks = wants_owner || WantsAny(InfoPlace::kAllNodes, words) ||
                    !std::all_of(words.begin(), words.end(), &IsServersWord);
  const int database = engine.single_port->RepresentativeDatabase(ctx.client());
  const bool needs_owner = wants_owner && database != kAbsentDatabase;
  const OwnedArgs question = InfoRequest(ctx.client(), database, words);
  ReplyWhenAnswered(
      ctx, asks ? CallIfAwaitable(ctx, Topic::kInfo, question.view()) : 0,
      [&engine, &family, needs_owner,
       here = asks ? AnswerInfo(engine, family, question.view()) : AllNodes::Answer(),
       words = std::make_shared<OwnedArgs>(words)](Client& client, AllNodes::Answers answers) {
        answers.push_back(here);
        const SinglePortInfo single = CombineInfo(engine, client, answers);
        InfoText text = WriteInfo({engine, family, &single}, words->view());
        if (needs_owner && single.of_owner.empty()) text.Add("database_owner_missing", 1);
        client.reply().Verbatim("txt", text.text());
      });
}

}  // namespace slotmesh::node
