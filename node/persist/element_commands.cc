#include "node/persist/element_commands.h"

#include "node/data/listpack.h"
#include "node/resp/numbers.h"
#include "node/resp/request_text.h"
#include "slots/base/check.h"

namespace slotmesh::node {

ElementCommand CommandFor(const Object& object) {
  // Fields that expire would need more than one command, and a reader that knows them.
  if (object.type()->NextDue(object) != kNoExpiry) return {};
  return KindRow(object.type()->kind()).element_command;
}

void ElementCommands::Unordered(std::initializer_list<std::string_view> parts) {
  if (command_.last_part_first) {
    for (auto part = std::rbegin(parts); part != std::rend(parts); ++part) Add(*part);
  } else {
    for (const std::string_view part : parts) Add(part);
  }
  if (++elements_ == kElementsMax) Flush();
}

bool ElementCommands::TakesSerialised(RdbType form) {
  return form == RdbType::kHash || form == RdbType::kSet || form == RdbType::kZset2 ||
         form == RdbType::kListQuicklist2;
}

void ElementCommands::AddSerialised(RdbType form, RdbReader& part) {
  CHECK(TakesSerialised(form));
  std::string scratch[2];
  std::string_view text;
  while (!part.at_end()) {
    uint64_t container;
    if (form == RdbType::kListQuicklist2) CHECK(part.Length(&container));
    CHECK(part.String(&text, &scratch[0]));
    if (form == RdbType::kHash) {
      std::string_view value;
      CHECK(part.String(&value, &scratch[1]));
      Unordered({text, value});
    } else if (form == RdbType::kZset2) {
      double score;
      CHECK(part.BinaryDouble(&score));
      char digits[kDoubleTextMax];
      Unordered({text, {digits, FormatDouble(score, digits)}});
    } else if (form == RdbType::kSet) {
      Unordered({text});
    } else {
      AddNode(text);
    }
  }
}

void ElementCommands::AddNode(std::string_view listpack) {
  const ListpackView view(reinterpret_cast<const uint8_t*>(listpack.data()));
  ListpackText text;
  for (ListpackPos at = view.First(); at != nullptr; at = view.Next(at)) {
    Ordered(ListpackView::Get(at).Text(text));
  }
}

void ElementCommands::Add(std::string_view part) {
  AppendWord(words_, part);
  ++count_;
}

void ElementCommands::Flush() {
  if (elements_ == 0) return;
  AppendWordCount(out_, count_ + 2);
  AppendWord(out_, command_.name);
  AppendWord(out_, key_);
  out_.append(words_);
  words_.clear();
  count_ = elements_ = 0;
}

}  // namespace slotmesh::node
