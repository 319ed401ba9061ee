// The rows of the commands of Count-Min sketches.

#include "absl/types/span.h"
#include "node/commands/sketches/sketches_handlers.h"
#include "node/commands/sketches/sketches_tables.h"

namespace slotmesh::node {
namespace {

constexpr CommandSpec kCmsRows[] = {
    {
        .name = "cms.incrby",
        .handler = &CmsIncrBy,
        .arity = Arity::AtLeast(4),
        .flags = Flag::kWrite | Flag::kDenyOom,
        .keys = {kReadsAndUpdatesSketch},
        .acl = Acl::kCms,
        .group = "cms",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Raises the counts of items in a Count-Min sketch.",
        .complexity = "O(N*D) for N items and depth D.",
        .arguments = "key#0 items(item increment:integer)+",
    },
    {
        .name = "cms.info",
        .handler = &CmsInfo,
        .arity = Arity::Exactly(2),
        .flags = Flag::kReadOnly | Flag::kFast,
        .keys = {kDescribesSketch},
        .acl = Acl::kCms,
        .group = "cms",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "The width, depth and total count of a Count-Min sketch.",
        .complexity = "O(1)",
        .arguments = "key#0",
    },
    {
        .name = "cms.initbydim",
        .handler = &CmsInitByDim,
        .arity = Arity::Exactly(4),
        .flags = Flag::kWrite | Flag::kDenyOom | Flag::kFast,
        .keys = {kInsertsIntoSketch},
        .acl = Acl::kCms,
        .group = "cms",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Creates a Count-Min sketch of a given width and depth.",
        .complexity = "O(1)",
        .arguments = "key#0 width:integer depth:integer",
    },
    {
        .name = "cms.initbyprob",
        .handler = &CmsInitByProb,
        .arity = Arity::Exactly(4),
        .flags = Flag::kWrite | Flag::kDenyOom | Flag::kFast,
        .keys = {kInsertsIntoSketch},
        .acl = Acl::kCms,
        .group = "cms",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Creates a Count-Min sketch for a tolerated error.",
        .complexity = "O(1)",
        .arguments = "key#0 error:double probability:double",
    },
    {
        .name = "cms.merge",
        .handler = &CmsMerge,
        .arity = Arity::AtLeast(4),
        .flags = Flag::kWrite | Flag::kDenyOom,
        .keys = {kUpdatesSketch, kReadsMergedSketches},
        .acl = Acl::kCms,
        .group = "cms",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Overwrites a Count-Min sketch with a weighted sum of sketches.",
        .complexity = "O(N*C) for N sources of C counters.",
        .arguments = "destination:key#0 numkeys:integer source:key#1+ [WEIGHTS=weight:integer+]",
    },
    {
        .name = "cms.query",
        .handler = &CmsQuery,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kReadOnly,
        .keys = {kReadsSketch},
        .acl = Acl::kCms,
        .group = "cms",
        .module = kSketchModule,
        .since = "2.0.0",
        .summary = "Estimates the counts of items in a Count-Min sketch.",
        .complexity = "O(N*D) for N items and depth D.",
        .arguments = "key#0 item+",
    },
};
static_assert(AllValid(kCmsRows));

}  // namespace

absl::Span<const CommandSpec> CmsRows() { return kCmsRows; }

}  // namespace slotmesh::node
