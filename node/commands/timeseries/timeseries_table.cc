// The rows of the TS. commands.
//
// Unlike Redis's, the key specs name the kind of access, so that ACL rules such as %R~ apply.
#include "node/commands/timeseries/sample_writes.h"
#include "node/commands/timeseries/timeseries.h"
#include "node/commands/timeseries/timeseries_handlers.h"

namespace slotmesh::node::timeseries {
namespace {

using slots::KeyFlag;
using slots::KeySpec;

constexpr auto kReadsSeries = KeySpec::At(1, KeyFlag::kRo | KeyFlag::kAccess);
constexpr auto kReadsJoinedSeries = KeySpec::KeyNum(1, KeyFlag::kRo | KeyFlag::kAccess);
constexpr auto kInsertsIntoSeries = KeySpec::At(1, KeyFlag::kRw | KeyFlag::kInsert);
constexpr auto kUpdatesSeries = KeySpec::At(1, KeyFlag::kRw | KeyFlag::kUpdate);
// A rule copies what the source gets.
constexpr auto kUpdatesRuleSource =
    KeySpec::At(1, KeyFlag::kRw | KeyFlag::kAccess | KeyFlag::kUpdate);
constexpr auto kUpdatesRuleTarget = KeySpec::At(2, KeyFlag::kRw | KeyFlag::kUpdate);

// Each of these serves both orders of a range.
constexpr std::string_view kLabelRangeArguments =
    "from to [!LATEST] ['FILTER_BY_TS'=timestamp:integer+] ['FILTER_BY_VALUE'=values(min:double "
    "max:double)] [COUNT=count:integer] [ALIGN=align] [AGGREGATION=aggregation(aggregators "
    "bucket-duration:integer)] [BUCKETTIMESTAMP=bucket-timestamp] [!EMPTY] [!WITHLABELS] "
    "['SELECTED_LABELS'=selected-label+] [!EXCLUDEEMPTY] FILTER=filter+ [GROUPBY=grouping(label "
    "REDUCE=reducer)]";
constexpr std::string_view kJoinedRangeArguments =
    "numkeys:integer key#0+ from to [!LATEST] ['FILTER_BY_TS'=timestamp:integer+] "
    "['FILTER_BY_VALUE'=values(min:double max:double)] [COUNT=count:integer] [ALIGN=align] "
    "[AGGREGATION=aggregation(aggregators+ bucket-duration:integer)] "
    "[BUCKETTIMESTAMP=bucket-timestamp] [!EMPTY]";
constexpr std::string_view kRangeArguments =
    "key#0 from to [!LATEST] ['FILTER_BY_TS'=timestamp:integer+] "
    "['FILTER_BY_VALUE'=values(min:double max:double)] [COUNT=count:integer] [ALIGN=align] "
    "[AGGREGATION=aggregation(aggregators bucket-duration:integer)] "
    "[BUCKETTIMESTAMP=bucket-timestamp] [!EMPTY]";

constexpr CommandSpec SeriesRow(CommandSpec row) {
  row.acl = Acl::kTimeSeries;
  row.protocol = kProtocol;
  row.group = row.module = kModuleName;
  return row;
}

// It has no keys and no request policy, so a cluster client sends it to one node of its choice.
constexpr CommandSpec LabelRow(CommandSpec row) {
  row.flags = Flag::kReadOnly | Flag::kWorksInBackground;
  row.tips = {"dont_cache"};  // Tracking reports no change of its result.
  return SeriesRow(row);
}

template <LabelCommand kCommand>
void QueryByLabel(CommandContext& ctx, Args args) {
  ctx.family<LabelQueries>().Run(ctx, kCommand, args.subspan(1));
}

constexpr CommandSpec kSeriesRows[] = {
    SeriesRow(
        {.name = "ts.add",
         .handler = &TsAdd,
         .save_part = &SavedWithEachSample,
         .arity = Arity::AtLeast(4),
         .flags = Flag::kWrite | Flag::kDenyOom,
         .keys = {kInsertsIntoSeries},
         .since = "1.0.0",
         .summary = "Adds a sample to a time series, which it creates if necessary.",
         .complexity = "O(R) for R rules. A late sample takes O(C) for the C samples of its chunk "
                       "and buckets.",
         .arguments = "key#0 timestamp value:double [RETENTION=retention:integer] "
                      "[ENCODING=encoding] ['CHUNK_SIZE'=size:integer] ['DUPLICATE_POLICY'=policy] "
                      "['ON_DUPLICATE'=override] [IGNORE=ignore(max-time-diff:integer "
                      "max-value-diff:double)] [LABELS=labels(label value)+]"}),
    SeriesRow({.name = "ts.alter",
               .handler = &TsAlter,
               .arity = Arity::AtLeast(2),
               .flags = Flag::kWrite | Flag::kDenyOom,
               .keys = {kUpdatesSeries},
               .since = "1.0.0",
               .summary = "Changes the options or the labels of a time series.",
               .complexity = "O(L log S) for L labels among S series.",
               .arguments = "key#0 [RETENTION=retention:integer] ['CHUNK_SIZE'=size:integer] "
                            "['DUPLICATE_POLICY'=policy] [IGNORE=ignore(max-time-diff:integer "
                            "max-value-diff:double)] [LABELS=labels(label value)+]"}),
    SeriesRow(
        {.name = "ts.create",
         .handler = &TsCreate,
         .arity = Arity::AtLeast(2),
         .flags = Flag::kWrite | Flag::kDenyOom | Flag::kFast,
         .keys = {kInsertsIntoSeries},
         .since = "1.0.0",
         .summary = "Creates an empty time series.",
         .complexity = "O(L log S) for L labels among S series.",
         .arguments =
             "key#0 [RETENTION=retention:integer] [ENCODING=encoding] ['CHUNK_SIZE'=size:integer] "
             "['DUPLICATE_POLICY'=policy] [IGNORE=ignore(max-time-diff:integer "
             "max-value-diff:double)] [LABELS=labels(label value)+]"}),
    SeriesRow({.name = "ts.createrule",
               .handler = &TsCreateRule,
               .arity = Arity::AtLeast(5),
               .flags = Flag::kWrite,
               .keys = {kUpdatesRuleSource, kUpdatesRuleTarget},
               .since = "1.0.0",
               .summary = "Makes a time series aggregate its new samples into another.",
               .complexity = "O(R) for R rules.",
               .arguments = "source:key#0 destination:key#1 AGGREGATION=aggregator "
                            "bucket-duration:integer [alignment:integer]"}),
    SeriesRow({.name = "ts.decrby",
               .handler = &TsDecrBy,
               .save_part = &SavedWithEachSample,
               .arity = Arity::AtLeast(3),
               .flags = Flag::kWrite | Flag::kDenyOom,
               .keys = {kUpdatesSeries},
               .since = "1.0.0",
               .summary = "Adds a sample that is lower than the latest one by a number.",
               .complexity = "O(R) for R rules.",
               .arguments =
                   "key#0 subtrahend:double [TIMESTAMP=timestamp] [RETENTION=retention:integer] "
                   "[ENCODING=encoding] ['CHUNK_SIZE'=size:integer] ['DUPLICATE_POLICY'=policy] "
                   "[IGNORE=ignore(max-time-diff:integer max-value-diff:double)] "
                   "[LABELS=labels(label value)+]"}),
    SeriesRow({.name = "ts.del",
               .handler = &TsDel,
               .arity = Arity::Exactly(4),
               .flags = Flag::kWrite,
               .keys = {KeySpec::At(1, KeyFlag::kRw | KeyFlag::kDelete)},
               .since = "1.6.0",
               .summary = "Deletes the samples of a time range.",
               .complexity = "O(N) for N deleted chunks.",
               .arguments = "key#0 from to"}),
    SeriesRow({.name = "ts.deleterule",
               .handler = &TsDeleteRule,
               .arity = Arity::Exactly(3),
               .flags = Flag::kWrite | Flag::kFast,
               .keys = {kUpdatesRuleSource, kUpdatesRuleTarget},
               .since = "1.0.0",
               .summary = "Deletes a compaction rule, and keeps both series.",
               .complexity = "O(R) for R rules.",
               .arguments = "source:key#0 destination:key#1"}),
    SeriesRow({.name = "ts.get",
               .handler = &TsGet,
               .arity = Arity::AtLeast(2),
               .flags = Flag::kReadOnly | Flag::kFast,
               .keys = {kReadsSeries},
               .since = "1.0.0",
               .summary = "The latest sample of a time series.",
               .complexity = "O(1)",
               .arguments = "key#0 [!LATEST]"}),
    SeriesRow({.name = "ts.incrby",
               .handler = &TsIncrBy,
               .save_part = &SavedWithEachSample,
               .arity = Arity::AtLeast(3),
               .flags = Flag::kWrite | Flag::kDenyOom,
               .keys = {kUpdatesSeries},
               .since = "1.0.0",
               .summary = "Adds a sample that is higher than the latest one by a number.",
               .complexity = "O(R) for R rules.",
               .arguments =
                   "key#0 addend:double [TIMESTAMP=timestamp] [RETENTION=retention:integer] "
                   "[ENCODING=encoding] ['CHUNK_SIZE'=size:integer] ['DUPLICATE_POLICY'=policy] "
                   "[IGNORE=ignore(max-time-diff:integer max-value-diff:double)] "
                   "[LABELS=labels(label value)+]"}),
    SeriesRow({.name = "ts.info",
               .handler = &TsInfo,
               .arity = Arity::AtLeast(2),
               .flags = Flag::kReadOnly | Flag::kFast,
               .keys = {KeySpec::At(1, KeyFlag::kRo)},
               .since = "1.0.0",
               .summary = "The size, options, labels and rules of a time series.",
               .complexity = "O(L+R) for L labels and R rules.",
               .arguments = "key#0 [!DEBUG]"}),
    SeriesRow({.name = "ts.madd",
               .handler = &TsMAdd,
               .save_part = &SavedWithEachSample,
               .arity = Arity::AtLeast(4),
               .flags = Flag::kWrite | Flag::kDenyOom,
               .keys = {KeySpec::Range({.first = 1, .last = -1, .step = 3},
                                       KeyFlag::kRw | KeyFlag::kInsert)},
               .since = "1.0.0",
               .summary = "Adds samples to existing time series.",
               .complexity = "As TS.ADD for each sample.",
               .arguments = "samples(key#0 timestamp value:double)+"}),
    LabelRow({.name = "ts.mget",
              .handler = &QueryByLabel<LabelCommand::kMGet>,
              .arity = Arity::AtLeast(3),
              .since = "1.0.0",
              .summary = "The latest sample of each time series with matching labels.",
              .complexity = "O(S) for the S series of the rarest matched label.",
              .arguments =
                  "[!LATEST] [!WITHLABELS] ['SELECTED_LABELS'=selected-label+] FILTER=filter+"}),
    LabelRow({.name = "ts.mrange",
              .handler = &QueryByLabel<LabelCommand::kMRange>,
              .arity = Arity::AtLeast(4),
              .since = "1.0.0",
              .summary = "A range of each time series with matching labels.",
              .complexity = "As TS.RANGE for each matching series.",
              .arguments = kLabelRangeArguments}),
    LabelRow({.name = "ts.mrevrange",
              .handler = &QueryByLabel<LabelCommand::kMRevRange>,
              .arity = Arity::AtLeast(4),
              .since = "1.4.0",
              .summary = "A range of each time series with matching labels, newest first.",
              .complexity = "As TS.RANGE for each matching series.",
              .arguments = kLabelRangeArguments}),
    SeriesRow({.name = "ts.nrange",
               .handler = &TsNRange,
               .arity = Arity::AtLeast(5),
               .flags = Flag::kReadOnly,
               .keys = {kReadsJoinedSeries},
               .since = "8.10.0",
               .summary = "A range of several time series, joined by timestamp.",
               .complexity = "O(N*K) for N rows and K keys.",
               .arguments = kJoinedRangeArguments}),
    SeriesRow({.name = "ts.nrevrange",
               .handler = &TsNRevRange,
               .arity = Arity::AtLeast(5),
               .flags = Flag::kReadOnly,
               .keys = {kReadsJoinedSeries},
               .since = "8.10.0",
               .summary = "A range of several time series, joined by timestamp, newest first.",
               .complexity = "O(N*K) for N rows and K keys.",
               .arguments = kJoinedRangeArguments}),
    LabelRow({.name = "ts.queryindex",
              .handler = &QueryByLabel<LabelCommand::kQueryIndex>,
              .arity = Arity::AtLeast(2),
              .since = "1.0.0",
              .summary = "The keys of the time series with matching labels.",
              .complexity = "O(S) for the S series of the rarest matched label.",
              .arguments = "filter+"}),
    LabelRow({.name = "ts.querylabels",
              .handler = &QueryByLabel<LabelCommand::kQueryLabels>,
              .arity = Arity::AtLeast(2),
              .since = "8.10.0",
              .summary = "The names of the labels in use, or the values of one.",
              .complexity = "O(S) for S matching series.",
              .arguments = "subject<!LABELS|VALUES=label> [FILTER=filter+]"}),
    SeriesRow({.name = "ts.range",
               .handler = &TsRange,
               .arity = Arity::AtLeast(4),
               .flags = Flag::kReadOnly,
               .keys = {kReadsSeries},
               .since = "1.0.0",
               .summary = "The samples of a time range, or aggregates of their buckets.",
               .complexity = "O(N) for the N samples of the chunks in the range.",
               .arguments = kRangeArguments}),
    SeriesRow({.name = "ts.read",
               .handler = &TsRead,
               .arity = Arity::AtLeast(3),
               .flags = Flag::kReadOnly | Flag::kBlocking,
               .keys = {kReadsSeries},
               .since = "8.10.0",
               .summary = "The samples from a timestamp on, for which it can wait.",
               .complexity = "O(N) for N samples.",
               .arguments = "key#0 timestamp [BLOCK=block(milliseconds:integer min-count:integer)] "
                            "['MAX_COUNT'=max-count:integer]"}),
    SeriesRow(
        {.name = "ts.revrange",
         .handler = &TsRevRange,
         .arity = Arity::AtLeast(4),
         .flags = Flag::kReadOnly,
         .keys = {kReadsSeries},
         .since = "1.4.0",
         .summary = "The samples of a time range, or aggregates of their buckets, newest first.",
         .complexity = "O(N) for the N samples of the chunks in the range.",
         .arguments = kRangeArguments}),
};
static_assert(AllValid(kSeriesRows));

}  // namespace

absl::Span<const CommandSpec> TimeSeriesCommands() { return kSeriesRows; }

}  // namespace slotmesh::node::timeseries
