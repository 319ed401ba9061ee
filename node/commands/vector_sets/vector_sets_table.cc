// The rows of the vector set commands.
#include "node/commands/vector_sets/vector_sets.h"
#include "node/commands/vector_sets/vector_sets_handlers.h"

namespace slotmesh::node {
namespace {

using slots::KeyFlag;
using slots::KeySpec;

constexpr CommandSpec kVectorSetCommands[] = {
    {
        .name = "vadd",
        .handler = &VAdd,
        .arity = Arity::AtLeast(5),
        .flags = Flag::kWrite | Flag::kDenyOom,
        .keys = {KeySpec::At(1, KeyFlag::kRw | KeyFlag::kUpdate)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "Adds an element with its vector, or gives it another vector.",
        .complexity = "O(log(N)) for N elements.",
        .arguments =
            "key#0 [REDUCE=reduce(dim:integer)] format<!FP32|!VALUES> vector element [!CAS] "
            "[quant-type<!NOQUANT|!BIN|!Q8>] [EF=build-exploration-factor:integer] "
            "[SETATTR=attributes] [M=numlinks:integer]",
    },
    {
        .name = "vcard",
        .handler = &VCard,
        .arity = Arity::Exactly(2),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRo)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "How many elements a vector set has.",
        .complexity = "O(1)",
        .arguments = "key#0",
    },
    {
        .name = "vdim",
        .handler = &VDim,
        .arity = Arity::Exactly(2),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRo)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "How many dimensions the vectors of a set have.",
        .complexity = "O(1)",
        .arguments = "key#0",
    },
    {
        .name = "vemb",
        .handler = &VEmb,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRo | KeyFlag::kAccess)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "The vector of an element, as exactly as it is kept.",
        .complexity = "O(N) for N dimensions.",
        .arguments = "key#0 element [!RAW]",
    },
    {
        .name = "vgetattr",
        .handler = &VGetAttr,
        .arity = Arity::Exactly(3),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRo | KeyFlag::kAccess)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "The attributes of an element.",
        .complexity = "O(log(N)) for N elements.",
        .arguments = "key#0 element",
    },
    {
        .name = "vinfo",
        .handler = &VInfo,
        .arity = Arity::Exactly(2),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRo)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "How a vector set is made.",
        .complexity = "O(1)",
        .arguments = "key#0",
    },
    {
        .name = "vismember",
        .handler = &VIsMember,
        .arity = Arity::Exactly(3),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRo)},
        .acl = Acl::kSlow,
        .group = "vector_set",
        .since = "8.2.0",
        .summary = "Whether an element is in a vector set.",
        .complexity = "O(log(N)) for N elements.",
        .arguments = "key#0 element",
    },
    {
        .name = "vlinks",
        .handler = &VLinks,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRo | KeyFlag::kAccess)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "The neighbours of an element on each level of the graph.",
        .complexity = "O(N) for N neighbours.",
        .arguments = "key#0 element [!WITHSCORES]",
    },
    {
        .name = "vrandmember",
        .handler = &VRandMember,
        .arity = Arity::AtLeast(2),
        .flags = Flag::kReadOnly,
        .keys = {KeySpec::At(1, KeyFlag::kRo | KeyFlag::kAccess)},
        .tips = {"nondeterministic_output"},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "Elements by chance.",
        .complexity = "O(N) for N elements that are returned.",
        .arguments = "key#0 [count:integer]",
    },
    {
        .name = "vrange",
        .handler = &VRange,
        .arity = Arity::AtLeast(4),
        .flags = Flag::kReadOnly,
        .keys = {KeySpec::At(1, KeyFlag::kRo | KeyFlag::kAccess)},
        .group = "vector_set",
        .since = "8.4.0",
        .summary = "The elements between two names, in the order of their bytes.",
        .complexity = "O(log(N)+M) for N elements of which M are returned.",
        .arguments = "key#0 start end [count:integer]",
    },
    {
        .name = "vrem",
        .handler = &VRem,
        .arity = Arity::Exactly(3),
        .flags = Flag::kWrite,
        .keys = {KeySpec::At(1, KeyFlag::kRw | KeyFlag::kDelete)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "Removes an element.",
        .complexity = "O(log(N)) for N elements.",
        .arguments = "key#0 element",
    },
    {
        .name = "vsetattr",
        .handler = &VSetAttr,
        .arity = Arity::Exactly(4),
        .flags = Flag::kWrite | Flag::kFast,
        .keys = {KeySpec::At(1, KeyFlag::kRw | KeyFlag::kUpdate)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "Sets or removes the attributes of an element.",
        .complexity = "O(log(N)) for N elements.",
        .arguments = "key#0 element json",
    },
    {
        .name = "vsim",
        .handler = &VSim,
        .arity = Arity::AtLeast(4),
        .flags = Flag::kReadOnly,
        .keys = {KeySpec::At(1, KeyFlag::kRo | KeyFlag::kAccess)},
        .group = "vector_set",
        .since = "8.0.0",
        .summary = "The elements whose vectors are nearest to a vector or to an element's.",
        .complexity = "O(log(N)) for N elements.",
        .arguments = "key#0 format<!ELE|!FP32|!VALUES> vector-or-element [!WITHSCORES] "
                     "[!WITHATTRIBS] [COUNT=count:integer] [EPSILON=max-distance:double] "
                     "[EF=search-exploration-factor:integer] [FILTER=expression] "
                     "[FILTER-EF=max-filtering-effort:integer] [!TRUTH] [!NOTHREAD]",
    },
};
static_assert(AllValid(kVectorSetCommands));

}  // namespace

absl::Span<const CommandSpec> VectorSetCommands() { return kVectorSetCommands; }

}  // namespace slotmesh::node
