// The one table of directives: what redis.conf, the command line and CONFIG may say, and how each
// becomes a field of Config.
//
// Immutable; safe from any thread. A directive's value is text on one side and a field on the
// other: Get() and Set() go between them, with Redis' words for what is wrong.
#ifndef SLOTMESH_NODE_CONFIG_DIRECTIVES_H_
#define SLOTMESH_NODE_CONFIG_DIRECTIVES_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/types/span.h"
#include "node/config/config.h"

namespace slotmesh::node {

// What setting a directive does in this server.
enum class DirectiveEffect : uint8_t {
  kLive = 0,   // Acts as documented.
  kLater = 1,  // Parsed, kept and reported; what it governs is not built yet.
  kNever = 2,  // Parsed, kept and reported, so that files and tools keep working; nothing here for
               // it to govern.
};

enum DirectiveFlag : uint32_t {
  kImmutable = 1u << 0,   // Only at start.
  kHidden = 1u << 1,      // CONFIG GET needs the exact name.
  kProtected = 1u << 2,   // CONFIG SET needs enable-protected-configs.
  kSensitive = 1u << 3,   // Never logged. CONFIG GET shows it only to an administrator.
  kMultiArg = 1u << 4,    // Several words; CONFIG SET takes them as one text.
  kRepeated = 1u << 5,    // Only lines of a file, which add up; no CONFIG parameter.
  kNeedsApply = 1u << 6,  // CONFIG SET works only if someone applies it (ConfigStore::OnChange).
  kNotWhileLoading = 1u << 7,  // CONFIG SET waits until all that is being loaded is there.
  kNotWhileBeside = 1u << 8,   // The same only of what is loaded beside the data that is served.
  kReapplied = 1u << 9,   // CONFIG SET of the same value counts as a change, as of a file's name.
  kOfOneNode = 1u << 10,  // Its value describes one node, so the single port cannot set it.
  kSharedAtStart = 1u << 11,   // Immutable, but the cluster may set it for a node's next start.
  kCheckedByUse = 1u << 12,    // Only the hook that applies a value can tell whether it is valid.
  kNotBackedUp = 1u << 13,     // A restored cluster must not take it over from the original.
  kBoolForModules = 1u << 14,  // An enum with "yes" and "no" that is a boolean in Redis.
};

using DirectiveWords = absl::Span<const std::string_view>;

enum class NumberUnit : uint8_t { kPlain, kMemory, kOctal, kMemoryOrPercent };

struct BoolField {
  bool Config::*field;
};
struct NumberField {
  int64_t Config::*field;
  int64_t min;
  int64_t max;
  NumberUnit unit;
};
struct SizeField {
  uint64_t Config::*field;
  uint64_t min;
  uint64_t max;
  NumberUnit unit;
};
struct TextField {
  std::string Config::*field;
  // Null, or the reason why a text is refused, or null.
  const char* (*check)(std::string_view);
};
struct EnumName {
  std::string_view name;
  int value;
};
struct EnumField {
  absl::Span<const EnumName> names;
  int (*get)(const Config&);
  void (*set)(Config*, int);
};
// `append`: an earlier line of the same start-up had this directive too. `rewrite` gives the words
// of each line for CONFIG REWRITE; null: one line, with the value as it is.
struct SpecialField {
  std::string (*get)(const Config&);
  absl::Status (*set)(DirectiveWords words, bool append, Config*);
  std::vector<std::string> (*rewrite)(const Config&);
};
using DirectiveField =
    std::variant<BoolField, NumberField, SizeField, TextField, EnumField, SpecialField>;

struct Directive {
  std::string_view name;
  std::string_view alias;  // A second name, or "".
  uint32_t flags;
  DirectiveEffect effect;
  DirectiveField field;

  bool Has(DirectiveFlag flag) const { return (flags & flag) != 0; }

  // True if the cluster may set it for all its members.
  bool IsShareable() const {
    if (Has(kOfOneNode) || Has(kProtected) || Has(kRepeated)) return false;
    return !Has(kImmutable) || Has(kSharedAtStart);
  }

  // The value as CONFIG GET shows it.
  std::string Get(const Config& config) const;
  // Changes the field, or gives an error whose message() is the reason as Redis words it.
  absl::Status Set(DirectiveWords words, bool append, Config* config) const;
  // What stands behind the name in a file, line by line, so that reading it gives the same value.
  std::vector<std::string> FileLines(const Config& config) const;
};

absl::Span<const Directive> AllDirectives();
// By name or alias, in any case; null if there is none. Cost: O(log directives).
const Directive* FindDirective(std::string_view name);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CONFIG_DIRECTIVES_H_
