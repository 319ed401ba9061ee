// The rows of the commands of Top-K sketches.

#include "absl/types/span.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/commands/sketches/sketches_tables.h"

namespace slotmesh::node {
namespace {

constexpr CommandSpec kTopKRows[] = {
    {
        .name = "topk.add",
        .handler = &TopKAdd,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kWrite | Flag::kDenyOom,
        .keys = {kReadsAndUpdatesSketch},
        .acl = Acl::kTopK,
        .group = "topk",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Counts items in a Top-K sketch, and returns the items that they expel.",
        .complexity = "O(N*(D+K)) for N items and depth D.",
        .arguments = "key#0 item+",
    },
    {
        .name = "topk.count",
        .handler = &TopKCount,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kReadOnly,
        .keys = {kReadsSketch},
        .acl = Acl::kTopK,
        .group = "topk",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Estimates the counts of items in a Top-K sketch.",
        .complexity = "O(N*D) for N items and depth D.",
        .arguments = "key#0 item+",
    },
    {
        .name = "topk.incrby",
        .handler = &TopKIncrBy,
        .arity = Arity::AtLeast(4),
        .flags = Flag::kWrite | Flag::kDenyOom,
        .keys = {kReadsAndUpdatesSketch},
        .acl = Acl::kTopK,
        .group = "topk",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Raises counts in a Top-K sketch, and returns the expelled items.",
        .complexity = "O(N*(D*I+K)) at worst, for N items, depth D and increment I.",
        .arguments = "key#0 items(item increment:integer)+",
    },
    {
        .name = "topk.info",
        .handler = &TopKInfo,
        .arity = Arity::Exactly(2),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {kDescribesSketch},
        .acl = Acl::kTopK,
        .group = "topk",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "The parameters of a Top-K sketch.",
        .complexity = "O(1)",
        .arguments = "key#0",
    },
    {
        .name = "topk.list",
        .handler = &TopKList,
        .arity = Arity::AtLeast(2),
        .flags = Flag::kReadOnly,
        .keys = {kReadsSketch},
        .acl = Acl::kTopK,
        .group = "topk",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "The top items of a Top-K sketch, most frequent first.",
        .complexity = "O(K*log(K))",
        .arguments = "key#0 [!WITHCOUNT]",
    },
    {
        .name = "topk.query",
        .handler = &TopKQuery,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kReadOnly,
        .keys = {kReadsSketch},
        .acl = Acl::kTopK,
        .group = "topk",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Whether each of several items is a top item of a Top-K sketch.",
        .complexity = "O(N*K) for N items.",
        .arguments = "key#0 item+",
    },
    {
        .name = "topk.reserve",
        .handler = &TopKReserve,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kWrite | Flag::kDenyOom | Flag::kFast,
        .keys = {kInsertsIntoSketch},
        .acl = Acl::kTopK,
        .group = "topk",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Creates an empty Top-K sketch.",
        .complexity = "O(K)",
        .arguments = "key#0 topk:integer [params(width:integer depth:integer decay:double)]",
    },
};
static_assert(AllValid(kTopKRows));

}  // namespace

absl::Span<const CommandSpec> TopKRows() { return kTopKRows; }

}  // namespace slotmesh::node
