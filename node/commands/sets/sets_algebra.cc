// Set commands over several sets: intersection, union, difference.
#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "node/commands/common/lookup.h"
#include "node/commands/sets/sets_handlers.h"
#include "node/data/hyperloglog.h"
#include "node/types/set.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Sets of a request in its order; null where the key is absent. They stay while nothing but expired
// keys goes.
using Sets = absl::InlinedVector<const Set*, 8>;

// False, with the error replied, if a key holds something else.
bool FindSets(CommandContext& ctx, Args keys, Sets* sets) {
  for (const std::string_view key : keys) {
    const Set* set;
    if (!FindObject(ctx, ctx.Hash(key), &set)) return false;
    sets->push_back(set);
  }
  return true;
}

// Calls visit(member) for each member of all sets, until it returns true. As in
// Set::ForEachStoredUntil, a member is a text or an integer.
template <typename Visit>
void Intersect(Sets sets, Visit&& visit) {
  if (std::find(sets.begin(), sets.end(), nullptr) != sets.end()) return;
  std::sort(sets.begin(), sets.end(),
            [](const Set* a, const Set* b) { return a->size() < b->size(); });
  // A set that is named twice is looked into once.
  sets.erase(std::unique(sets.begin(), sets.end()), sets.end());
  sets[0]->ForEachStoredUntil([&](auto member) {
    for (size_t i = 1; i < sets.size(); ++i) {
      if (!sets[i]->Contains(member)) return false;
    }
    return visit(member);
  });
}

// Calls visit(member) for each member of the first set that is in none of the others, until it
// returns true.
template <typename Visit>
void Subtract(Sets sets, Visit&& visit) {
  const Set* first = sets[0];
  if (first == nullptr) return;
  sets.erase(sets.begin());
  if (std::find(sets.begin(), sets.end(), first) != sets.end()) return;
  sets.erase(std::remove(sets.begin(), sets.end(), nullptr), sets.end());
  // The biggest most probably has it.
  std::sort(sets.begin(), sets.end(),
            [](const Set* a, const Set* b) { return a->size() > b->size(); });
  first->ForEachStoredUntil([&](auto member) {
    for (const Set* other : sets) {
      if (other->Contains(member)) return false;
    }
    return visit(member);
  });
}

// Intsets are combined as ascending integers, without a text or a search for each member.
using Integers = std::vector<int64_t>;

bool AreIntsets(const Sets& sets) {
  return std::ranges::all_of(
      sets, [](const Set* set) { return set == nullptr || set->form() == Set::Form::kIntset; });
}

Integers IntersectIntsets(const Sets& sets) {
  if (std::ranges::find(sets, nullptr) != sets.end()) return {};
  const Set* smallest = std::ranges::min(sets, {}, &Set::size);
  Integers common = smallest->intset()->ToVector();
  for (const Set* set : sets) {
    if (set != smallest) set->intset()->Filter(/*contained=*/true, &common);
  }
  return common;
}

Integers SubtractIntsets(const Sets& sets) {
  if (sets[0] == nullptr) return {};
  Integers rest = sets[0]->intset()->ToVector();
  for (const Set* set : std::span(sets).subspan(1)) {
    if (set != nullptr) set->intset()->Filter(/*contained=*/false, &rest);
  }
  return rest;
}

// Merges halves, so that many sets cost O(n log sets).
Integers UniteIntsets(std::span<const Set* const> sets) {
  if (sets.size() == 1) return sets[0] == nullptr ? Integers() : sets[0]->intset()->ToVector();
  const Integers left = UniteIntsets(sets.first(sets.size() / 2));
  const Integers right = UniteIntsets(sets.subspan(sets.size() / 2));
  Integers both;
  both.reserve(left.size() + right.size());
  std::ranges::set_union(left, right, std::back_inserter(both));
  return both;
}

// Null if there are none.
std::unique_ptr<Set> SetOfIntegers(CommandContext& ctx, const Integers& integers) {
  if (integers.empty()) return nullptr;
  return std::unique_ptr<Set>(Set::FromIntegers(integers, ctx.engine().type_settings));
}

void ReplyIntegerSet(Reply& reply, const Integers& integers) {
  reply.Set(integers.size());
  for (const int64_t integer : integers) reply.BulkInt(integer);
}

// The key becomes this set, or goes if that is null or empty. Replies how many members.
void Store(CommandContext& ctx, const HashedKey& key, std::string_view event,
           std::unique_ptr<Set> set) {
  if (set == nullptr || set->empty()) {
    if (ctx.db().Delete(key, ctx.now_ms())) {
      ctx.MarkChanged();
      ctx.Notify(kNotifyGeneric, "del", key.bytes);
    }
    return ctx.reply().Integer(0);
  }
  const auto size = static_cast<int64_t>(set->size());
  ReplaceObject(ctx, key, set.release());
  ctx.MarkChanged();
  ctx.Notify(kNotifySet, event, key.bytes);
  ctx.reply().Integer(size);
}

// Replies members as they come.
class SetReply {
 public:
  explicit SetReply(Reply& reply) : reply_(reply), length_(reply.DeferSet()) {}
  template <typename Member>
  void Add(Member member) {
    ReplyMember(reply_, member);
    ++count_;
  }
  void Finish() { reply_.Finish(length_, count_); }

 private:
  Reply& reply_;
  Reply::Deferred length_;
  size_t count_ = 0;
};

constexpr uint64_t kNoLimit = std::numeric_limits<uint64_t>::max();

struct CountRequest {
  Sets sets;
  uint64_t limit = kNoLimit;
  bool approximate = false;
};

// numkeys key ... [APPROX] [LIMIT n]. It also finds the sets.
bool ParseCountRequest(CommandContext& ctx, Args args, bool takes_approx, CountRequest* request) {
  const std::optional<int64_t> keys =
      IntegerFromOrReply(ctx, args[1], 1, "ERR numkeys should be greater than 0");
  if (!keys) return false;
  if (static_cast<uint64_t>(*keys) > args.size() - 2) {
    return Refuse(ctx, "ERR Number of keys can't be greater than number of args");
  }
  for (size_t i = 2 + static_cast<size_t>(*keys); i < args.size(); ++i) {
    if (takes_approx && EqualsIgnoreCase(args[i], "APPROX")) {
      request->approximate = true;
      continue;
    }
    if (!EqualsIgnoreCase(args[i], "LIMIT") || i + 1 == args.size()) return Refuse(ctx);
    const std::optional<int64_t> limit =
        IntegerFromOrReply(ctx, args[++i], 0, "ERR LIMIT can't be negative");
    if (!limit) return false;
    request->limit = *limit == 0 ? kNoLimit : static_cast<uint64_t>(*limit);
  }
  return FindSets(ctx, args.subspan(2, static_cast<size_t>(*keys)), &request->sets);
}

void ReplyCount(CommandContext& ctx, const CountRequest& request, uint64_t count) {
  ctx.reply().Integer(static_cast<int64_t>(std::min(count, request.limit)));
}

// Each set that exists, once, from the biggest to the smallest.
Sets DistinctBySize(std::span<const Set* const> all) {
  Sets sets;
  std::ranges::remove_copy(all, std::back_inserter(sets), nullptr);
  std::ranges::sort(sets, std::greater(),
                    [](const Set* set) { return std::pair(set->size(), set); });
  sets.erase(std::unique(sets.begin(), sets.end()), sets.end());
  return sets;
}

// Counts the distinct members of `sets` for which `counts` is true, up to `limit`. It copies only
// counted members, and none of the last set.
template <typename Counts>
uint64_t CountDistinct(std::span<const Set* const> sets, uint64_t limit,
                       const TypeSettings& settings, Counts&& counts) {
  LargeSet seen(settings.hash_seed);
  uint64_t count = 0;
  for (size_t i = 0; i < sets.size() && count < limit; ++i) {
    const bool last = i + 1 == sets.size();
    sets[i]->ForEachStoredUntil([&](auto member) {
      if (counts(member) && (last ? !seen.Contains(member) : seen.Add(member))) ++count;
      return count == limit;
    });
  }
  return count;
}

// Never walks the biggest set. REQUIRES: `sets` come from DistinctBySize().
uint64_t CountUnion(std::span<const Set* const> sets, uint64_t limit,
                    const TypeSettings& settings) {
  if (sets.empty()) return 0;
  const Set& biggest = *sets[0];
  if (biggest.size() >= limit) return limit;
  return biggest.size() + CountDistinct(sets.subspan(1), limit - biggest.size(), settings,
                                        [&](auto member) { return !biggest.Contains(member); });
}

// Estimates the size of the union with a HyperLogLog, as PFCOUNT does. It may stop early and return
// any estimate that has reached `limit`. REQUIRES: no set is null.
uint64_t EstimateUnion(const Sets& sets, uint64_t limit) {
  HllRegisters registers{};
  uint64_t added = 0;
  // An estimate reads all registers, so the distance between two checks of the limit doubles.
  uint64_t next_check = limit;
  const auto add = [&](std::string_view member) {
    const HllRegister place = HllRegisterOf(member);
    registers[place.index] = std::max(registers[place.index], place.value);
    if (++added < next_check) return false;
    next_check *= 2;
    return CountHll(registers) >= limit;
  };
  for (const Set* set : sets) {
    if (set->ForEachUntil(add)) break;
  }
  return CountHll(registers);
}

uint64_t CountDifference(const Sets& sets, uint64_t limit, const TypeSettings& settings) {
  const Set* first = sets[0];
  if (first == nullptr) return 0;
  const Sets others = DistinctBySize(std::span(sets).subspan(1));
  uint64_t other_members = 0;
  for (const Set* other : others) other_members += other->size();
  // Walking the other sets is cheaper if they are small, unless a limit ends the first set's walk.
  if (other_members < first->size() && first->size() <= limit) {
    return first->size() - CountDistinct(others, kNoLimit, settings,
                                         [&](auto member) { return first->Contains(member); });
  }
  uint64_t count = 0;
  Subtract(sets, [&](auto) { return ++count == limit; });
  return count;
}

}  // namespace

// SINTER key ...
void SInter(CommandContext& ctx, Args args) {
  Sets sets;
  if (!FindSets(ctx, args.subspan(1), &sets)) return;
  if (AreIntsets(sets)) return ReplyIntegerSet(ctx.reply(), IntersectIntsets(sets));
  SetReply reply(ctx.reply());
  Intersect(std::move(sets), [&](auto member) {
    reply.Add(member);
    return false;
  });
  reply.Finish();
}

// SINTERCARD numkeys key ... [LIMIT n]: how many are in all, at most n (0: no limit).
void SInterCard(CommandContext& ctx, Args args) {
  CountRequest request;
  if (!ParseCountRequest(ctx, args, /*takes_approx=*/false, &request)) return;
  if (request.limit == kNoLimit && AreIntsets(request.sets)) {
    return ctx.reply().Integer(std::ssize(IntersectIntsets(request.sets)));
  }
  uint64_t count = 0;
  Intersect(std::move(request.sets), [&](auto) { return ++count == request.limit; });
  ReplyCount(ctx, request, count);
}

// SUNIONCARD numkeys key ... [APPROX] [LIMIT n]: how many are in any, at most n (0: no limit).
void SUnionCard(CommandContext& ctx, Args args) {
  CountRequest request;
  if (!ParseCountRequest(ctx, args, /*takes_approx=*/true, &request)) return;
  const Sets sets = DistinctBySize(request.sets);
  ReplyCount(ctx, request,
             request.approximate ? EstimateUnion(sets, request.limit)
                                 : CountUnion(sets, request.limit, ctx.engine().type_settings));
}

// SDIFFCARD numkeys key ... [LIMIT n]: how many are only in the first, at most n (0: no limit).
void SDiffCard(CommandContext& ctx, Args args) {
  CountRequest request;
  if (!ParseCountRequest(ctx, args, /*takes_approx=*/false, &request)) return;
  ReplyCount(ctx, request,
             CountDifference(request.sets, request.limit, ctx.engine().type_settings));
}

// SINTERSTORE destination key ...: how many are in all.
void SInterStore(CommandContext& ctx, Args args) {
  Sets sets;
  if (!FindSets(ctx, args.subspan(2), &sets)) return;
  if (AreIntsets(sets)) {
    return Store(ctx, ctx.Hash(args[1]), "sinterstore", SetOfIntegers(ctx, IntersectIntsets(sets)));
  }
  const TypeSettings& settings = ctx.engine().type_settings;
  const bool missing = std::find(sets.begin(), sets.end(), nullptr) != sets.end();
  if (missing) return Store(ctx, ctx.Hash(args[1]), "sinterstore", nullptr);
  // Integers of an intset come in order; for anything else appending to a listpack is cheaper.
  const bool integers = std::ranges::min(sets, {}, &Set::size)->form() == Set::Form::kIntset;
  auto result =
      std::make_unique<Set>(integers ? Set::Form::kIntset : Set::Form::kListpack, settings);
  Intersect(std::move(sets), [&](auto member) {
    result->Add(member, settings);
    return false;
  });
  result->NarrowToIntset(settings);
  Store(ctx, ctx.Hash(args[1]), "sinterstore", std::move(result));
}

// SUNION key ...
void SUnion(CommandContext& ctx, Args args) {
  Sets sets;
  if (!FindSets(ctx, args.subspan(1), &sets)) return;
  if (AreIntsets(sets)) return ReplyIntegerSet(ctx.reply(), UniteIntsets(sets));
  SetReply reply(ctx.reply());
  LargeSet seen(ctx.engine().type_settings.hash_seed);
  for (const Set* set : sets) {
    if (set == nullptr) continue;
    set->ForEachStoredUntil([&](auto member) {
      if (sets.size() == 1 || seen.Add(member)) reply.Add(member);
      return false;
    });
  }
  reply.Finish();
}

// SUNIONSTORE destination key ...: how many are in any.
void SUnionStore(CommandContext& ctx, Args args) {
  Sets sets;
  if (!FindSets(ctx, args.subspan(2), &sets)) return;
  if (AreIntsets(sets)) {
    return Store(ctx, ctx.Hash(args[1]), "sunionstore", SetOfIntegers(ctx, UniteIntsets(sets)));
  }
  const TypeSettings& settings = ctx.engine().type_settings;
  auto result = std::make_unique<Set>(Set::Form::kIntset, settings);
  for (const Set* set : sets) {
    if (set == nullptr) continue;
    set->ForEachStoredUntil([&](auto member) {
      result->Add(member, settings);
      return false;
    });
  }
  Store(ctx, ctx.Hash(args[1]), "sunionstore", std::move(result));
}

// SDIFF key other ...: members of the first that are in no other.
void SDiff(CommandContext& ctx, Args args) {
  Sets sets;
  if (!FindSets(ctx, args.subspan(1), &sets)) return;
  if (AreIntsets(sets)) return ReplyIntegerSet(ctx.reply(), SubtractIntsets(sets));
  SetReply reply(ctx.reply());
  Subtract(std::move(sets), [&](auto member) {
    reply.Add(member);
    return false;
  });
  reply.Finish();
}

// SDIFFSTORE destination key other ...
void SDiffStore(CommandContext& ctx, Args args) {
  Sets sets;
  if (!FindSets(ctx, args.subspan(2), &sets)) return;
  if (AreIntsets(sets)) {
    return Store(ctx, ctx.Hash(args[1]), "sdiffstore", SetOfIntegers(ctx, SubtractIntsets(sets)));
  }
  const TypeSettings& settings = ctx.engine().type_settings;
  auto result = std::make_unique<Set>(Set::Form::kIntset, settings);
  Subtract(std::move(sets), [&](auto member) {
    result->Add(member, settings);
    return false;
  });
  Store(ctx, ctx.Hash(args[1]), "sdiffstore", std::move(result));
}

}  // namespace slotmesh::node
