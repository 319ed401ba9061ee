#include "node/commands/sort/sort.h"

#include <algorithm>
#include <string>
#include <vector>

#include "node/commands/common/lookup.h"
#include "node/commands/sort/sort_pattern.h"
#include "node/engine/access_control.h"
#include "node/types/list.h"
#include "slots/base/strings.h"
#include "slots/movable_keys.h"

namespace slotmesh::node {
namespace {

constexpr std::string_view kNotNumbers = "ERR One or more scores can't be converted into double";

struct SortRequest {
  std::optional<SortPattern> by;
  bool keep_order = false;  // BY something that leads nowhere.
  std::vector<SortPattern> get;
  bool descending = false;
  bool alpha = false;
  const TextOrder* language = nullptr;  // Of texts. Null: they are in the order of their bytes.
  int64_t offset = 0;
  int64_t count = -1;  // Negative: all.
  std::optional<std::string_view> store;
};

// What is sorted in place of an element, since it is cheaper to move.
struct SortItem {
  double score = 0;
  size_t index = 0;  // Of the element in the source.
};

// False, with the error replied, if the pattern may lead out of the key's slot.
bool CheckSlot(CommandContext& ctx, const SortPattern& pattern, std::string_view option) {
  if (!ctx.keyspace().cluster() || ctx.db().whole()) return true;
  if (pattern.Slot() == ctx.Key(1).slot) return true;
  ctx.reply().Error(StrCat("ERR ", option,
                           " option of SORT denied in Cluster mode when keys formed by the "
                           "pattern may be in different slots."));
  return false;
}

// The same if the user may not read whatever keys the elements lead to.
bool CheckRules(CommandContext& ctx, Args args, std::string_view option) {
  if (AccessControl::AllowsReadingAnyKey(ctx.client(), ctx.command(), args)) return true;
  ctx.reply().Error(
      StrCat("ERR ", option, " option of SORT denied due to insufficient ACL permissions."));
  return false;
}

bool ParseBy(CommandContext& ctx, Args args, std::string_view word, SortRequest* request) {
  const SortPattern pattern(word);
  if (!pattern.leads_somewhere()) {
    request->keep_order = true;
    return true;
  }
  if (!CheckSlot(ctx, pattern, "BY") || !CheckRules(ctx, args, "BY")) return false;
  request->by = pattern;
  return true;
}

bool ParseGet(CommandContext& ctx, Args args, std::string_view word, SortRequest* request) {
  const SortPattern pattern(word);
  if (!pattern.is_element() && !CheckSlot(ctx, pattern, "GET")) return false;
  if (!CheckRules(ctx, args, "GET")) return false;
  request->get.push_back(pattern);
  return true;
}

bool ParseSortLimit(CommandContext& ctx, Args args, SortRequest* request) {
  const std::optional<int64_t> offset = IntegerOrReply(ctx, args[0]);
  if (!offset) return false;
  const std::optional<int64_t> count = IntegerOrReply(ctx, args[1]);
  if (!count) return false;
  request->offset = *offset;
  request->count = *count;
  return true;
}

bool ParseSort(CommandContext& ctx, Args args, bool may_store, SortRequest* request) {
  for (size_t i = 2; i < args.size(); ++i) {
    const std::string_view word = args[i];
    const size_t left = args.size() - i - 1;
    if (EqualsIgnoreCase(word, "ASC")) {
      request->descending = false;
    } else if (EqualsIgnoreCase(word, "DESC")) {
      request->descending = true;
    } else if (EqualsIgnoreCase(word, "ALPHA")) {
      request->alpha = true;
    } else if (EqualsIgnoreCase(word, "LIMIT") && left >= 2) {
      if (!ParseSortLimit(ctx, args.subspan(i + 1, 2), request)) return false;
      i += 2;
    } else if (EqualsIgnoreCase(word, "STORE") && left >= 1 && may_store) {
      request->store = args[++i];
    } else if (EqualsIgnoreCase(word, "BY") && left >= 1) {
      if (!ParseBy(ctx, args, args[++i], request)) return false;
    } else if (EqualsIgnoreCase(word, "GET") && left >= 1) {
      if (!ParseGet(ctx, args, args[++i], request)) return false;
    } else {
      ctx.reply().Error(errors::kSyntax);
      return false;
    }
  }
  return true;
}

// The order of a request's elements. No two items are equal in it, so every sorting algorithm
// gives the same result.
class SortOrder {
 public:
  // Borrows both arguments.
  SortOrder(const SortRequest& request, const std::vector<std::string>& elements)
      : request_(request), elements_(elements) {}

  // Looks up what the elements are sorted by. False if that is no number.
  bool Weigh(CommandContext& ctx, std::vector<SortItem>& items) {
    if (request_.alpha && !request_.by) return true;
    for (SortItem& item : items) {
      const std::string& element = elements_[item.index];
      std::optional<std::string> weight;
      if (request_.by) weight = request_.by->Find(ctx, element);
      if (request_.alpha) {
        weights_.push_back(std::move(weight));
      } else if (weight || !request_.by) {
        // The number ends at a zero byte.
        const std::optional<double> score = ParseDouble((weight ? *weight : element).c_str());
        if (!score) return false;
        item.score = *score;
      }
    }
    return true;
  }

  bool IsBefore(const SortItem& a, const SortItem& b) const {
    if (a.score != b.score) return (a.score < b.score) != request_.descending;
    // Elements that compare equal keep their order, also with DESC.
    const size_t early = std::min(a.index, b.index);
    const size_t late = std::max(a.index, b.index);
    const bool swaps =
        request_.descending ? HasLesserText(early, late) : HasLesserText(late, early);
    return a.index == (swaps ? late : early) && early != late;
  }

 private:
  bool HasLesserText(size_t a, size_t b) const {
    if (weights_.empty()) return IsLesser(elements_[a], elements_[b]);
    // An element without a weight comes first.
    if (!weights_[a] || !weights_[b]) return !weights_[a] && weights_[b];
    return IsLesser(*weights_[a], *weights_[b]);
  }
  bool IsLesser(const std::string& a, const std::string& b) const {
    return request_.language == nullptr ? a < b : request_.language->IsBefore(a, b);
  }

  const SortRequest& request_;
  const std::vector<std::string>& elements_;
  std::vector<std::optional<std::string>> weights_;  // Only with BY and ALPHA.
};

// Sorts at least the first `wanted` items.
void SortFirst(const SortOrder& order, size_t wanted, std::vector<SortItem>& items) {
  // A heap is faster than a merge sort only for a small share of the items.
  constexpr size_t kHeapShare = 8;
  const auto before = [&](const SortItem& a, const SortItem& b) { return order.IsBefore(a, b); };
  if (wanted <= items.size() / kHeapShare) {
    std::partial_sort(items.begin(), items.begin() + static_cast<ptrdiff_t>(wanted), items.end(),
                      before);
  } else {
    std::stable_sort(items.begin(), items.end(), before);
  }
}

// From the source's elements those that the request wants, in its order. `ordered`: the source has
// an order of its own. False, with the error replied, if they cannot be sorted.
bool ArrangeElements(CommandContext& ctx, const SortRequest& request, bool ordered,
                     std::vector<std::string>& elements) {
  const auto size = static_cast<int64_t>(elements.size());
  const int64_t begin = std::clamp<int64_t>(request.offset, 0, size);
  int64_t end = size;
  if (request.count >= 0) end = begin + std::min(request.count, size - begin);
  std::vector<SortItem> items(elements.size());
  for (size_t i = 0; i < items.size(); ++i) items[i].index = i;
  if (!request.keep_order) {
    SortOrder order(request, elements);
    if (!order.Weigh(ctx, items)) {
      ctx.reply().Error(kNotNumbers);
      return false;
    }
    SortFirst(order, end, items);
  } else if (ordered && request.descending) {
    std::reverse(items.begin(), items.end());
  }
  std::vector<std::string> chosen;
  chosen.reserve(end - begin);
  for (int64_t i = begin; i < end; ++i) chosen.push_back(std::move(elements[items[i].index]));
  elements = std::move(chosen);
  return true;
}

// Visits what is replied or stored; absent for what a GET pattern does not find.
template <typename Visit>
void VisitResults(CommandContext& ctx, const SortRequest& request,
                  const std::vector<std::string>& elements, Visit visit) {
  for (const std::string& element : elements) {
    if (request.get.empty()) visit(element);
    for (const SortPattern& pattern : request.get) visit(pattern.Find(ctx, element));
  }
}

void ReplyResults(CommandContext& ctx, const SortRequest& request,
                  const std::vector<std::string>& elements) {
  ctx.reply().Array(elements.size() * std::max<size_t>(request.get.size(), 1));
  VisitResults(ctx, request, elements, [&](std::optional<std::string_view> text) {
    text ? ctx.reply().Bulk(*text) : ctx.reply().Null();
  });
}

bool ReadsFields(const SortRequest& request) {
  return (request.by && request.by->reads_fields()) ||
         std::any_of(request.get.begin(), request.get.end(),
                     [](const SortPattern& pattern) { return pattern.reads_fields(); });
}

// Copies get the result where fields of hashes play a part: they still see those that have expired
// here.
void ResultEffects(CommandContext& ctx, const HashedKey& key, const List& list) {
  constexpr size_t kElementsPerCommand = 64;
  const int slot = ctx.keyspace().cluster() ? key.slot : kNoSlot;
  const std::string_view removal[] = {"DEL", key.bytes};
  ctx.Effect(removal, slot);
  std::vector<std::string> elements;
  const auto push = [&] {
    if (elements.empty()) return;
    std::vector<std::string_view> words = {"RPUSH", key.bytes};
    words.insert(words.end(), elements.begin(), elements.end());
    ctx.Effect(words, slot);
    elements.clear();
  };
  list.type()->VisitElements(list, [&](std::string_view element) {
    elements.emplace_back(element);
    if (elements.size() == kElementsPerCommand) push();
  });
  push();
}

void StoreResults(CommandContext& ctx, const SortRequest& request,
                  const std::vector<std::string>& elements) {
  List* const list = new List;
  const TypeSettings& settings = ctx.engine().type_settings;
  list->ExpectGrowth(0, elements.size(), settings);
  VisitResults(ctx, request, elements, [&](std::optional<std::string_view> text) {
    const std::string_view element = text.value_or(std::string_view());
    list->ExpectGrowth(element.size(), 1, settings);
    list->Push(ListEnd::kTail, element, settings);
  });
  const HashedKey key = ctx.Hash(*request.store);
  const auto stored = static_cast<int64_t>(list->size());
  ctx.reply().Integer(stored);
  if (ctx.wants_effects() && ReadsFields(request)) ResultEffects(ctx, key, *list);
  if (stored > 0) {
    ReplaceObject(ctx, key, list);
    ctx.Notify(kNotifyList, "sortstore", key.bytes);
    return ctx.MarkChanged(stored);
  }
  delete list;
  if (!ctx.db().Delete(key, ctx.now_ms())) return;
  ctx.Notify(kNotifyGeneric, "del", key.bytes);
  ctx.MarkChanged();
}

void SortKey(CommandContext& ctx, Args args, bool may_store) {
  SortRequest request;
  if (!ParseSort(ctx, args, may_store, &request)) return;
  const Entry* entry = FindForReading(ctx, ctx.Key(1), ClientLookup(ctx));
  std::vector<std::string> elements;
  if (entry != nullptr) {
    const bool sortable =
        !entry->is_string() &&
        entry->object()->type()->VisitElements(
            *entry->object(), [&](std::string_view element) { elements.emplace_back(element); });
    if (!sortable) return ctx.reply().Error(errors::kWrongType);
    // A set has no order that copies would share: what is stored, or computed by a script, gets
    // one.
    if (request.keep_order && entry->kind() == ValueKind::kSet &&
        (request.store || ctx.origin() == RequestOrigin::kScript)) {
      request.keep_order = false;
      request.alpha = true;
      request.by.reset();
    }
  }
  // What is stored is to be the same on copies, whose language may be another.
  if (request.alpha && !request.store) request.language = &ctx.family<SortFamily>().texts;
  const bool ordered = entry != nullptr && entry->kind() != ValueKind::kSet;
  if (!ArrangeElements(ctx, request, ordered, elements)) return;
  request.store ? StoreResults(ctx, request, elements) : ReplyResults(ctx, request, elements);
}

// SORT key [BY pattern] [LIMIT offset count] [GET pattern ...] [ASC|DESC] [ALPHA] [STORE key]
void Sort(CommandContext& ctx, Args args) { SortKey(ctx, args, /*may_store=*/true); }
// SORT_RO: the same without STORE.
void SortRo(CommandContext& ctx, Args args) { SortKey(ctx, args, /*may_store=*/false); }

using slots::KeyFlag;
using slots::KeySpec;

constexpr KeyFlag kRead = KeyFlag::kRo | KeyFlag::kAccess;
constexpr Acl kSortAcl = Acl::kSet | Acl::kSortedSet | Acl::kList | Acl::kDangerous;
constexpr std::string_view kSortComplexity =
    "O(N+M*log(N)), N elements of the key, M elements replied.";

constexpr CommandSpec kSortCommands[] = {
    {
        .name = "sort",
        .handler = &Sort,
        .arity = Arity::AtLeast(2),
        .flags = Flag::kWrite | Flag::kDenyOom,
        .keys = {KeySpec::At(1, kRead), KeySpec::Unknown(kRead),
                 KeySpec::Unknown(KeyFlag::kOw | KeyFlag::kUpdate)},
        .get_keys = &slots::SortKeys,
        .acl = kSortAcl,
        .group = "generic",
        .since = "1.0.0",
        .summary = "The elements of a list, set or sorted set in order; may store them.",
        .complexity = kSortComplexity,
        .arguments = "key#0 [BY=by-pattern:pattern#1{pattern}] "
                     "[LIMIT=limit(offset:integer count:integer)] "
                     "[GET=get-pattern:pattern#1{pattern}++] [order<!ASC|!DESC>] "
                     "[!ALPHA=sorting] [STORE=destination:key#2]",
    },
    {
        .name = "sort_ro",
        .handler = &SortRo,
        .arity = Arity::AtLeast(2),
        .flags = Flag::kReadOnly,
        .keys = {KeySpec::At(1, kRead), KeySpec::Unknown(kRead)},
        .get_keys = &slots::SortReadOnlyKeys,
        .acl = kSortAcl,
        .group = "generic",
        .since = "7.0.0",
        .summary = "The elements of a list, set or sorted set in order.",
        .complexity = kSortComplexity,
        .arguments = "key#0 [BY=by-pattern:pattern#1{pattern}] "
                     "[LIMIT=limit(offset:integer count:integer)] "
                     "[GET=get-pattern:pattern#1{pattern}++] [order<!ASC|!DESC>] "
                     "[!ALPHA=sorting]",
    },
};
static_assert(AllValid(kSortCommands));

}  // namespace

SortFamily::SortFamily(ConfigStore& settings) : texts(settings.config().locale_collate) {
  settings.OnChange({"locale-collate"}, [this](const Config& config) {
    texts = TextOrder(config.locale_collate);
    return absl::OkStatus();
  });
}

absl::Span<const CommandSpec> SortCommands() { return kSortCommands; }

}  // namespace slotmesh::node
