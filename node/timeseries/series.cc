#include "node/timeseries/series.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>

namespace slotmesh::node::timeseries {
namespace {

// Processors differ in the NaN that their arithmetic gives.
double WithOneNan(double value) {
  return std::isnan(value) ? std::numeric_limits<double>::quiet_NaN() : value;
}

std::optional<double> ResolveDuplicate(DuplicatePolicy policy, double stored, double added) {
  using enum DuplicatePolicy;
  if (policy == kUnset || policy == kBlock) return std::nullopt;
  if (std::isnan(stored) != std::isnan(added)) {
    // As in Redis, a number wins over NaN, and nothing is computed from both.
    if (policy != kFirst && policy != kLast) return std::nullopt;
    return std::isnan(stored) ? added : stored;
  }
  if (policy == kSum) return WithOneNan(stored + added);
  const bool replaces =
      policy == kLast || (policy == kMin && added < stored) || (policy == kMax && added > stored);
  return replaces ? added : stored;
}

}  // namespace

std::unique_ptr<Series> Series::Copy(bool with_links) const {
  std::unique_ptr<Series> copy(new Series(*this));
  if (!with_links) return copy;
  copy->SetSource(source());
  for (const Rule& rule : rules()) {
    copy->AddRule(Rule(rule.target(), rule.aggregator(), rule.buckets));
    copy->rules().back().state = rule.state;
  }
  return copy;
}

Series::Admission Series::Admit(Sample sample, DuplicatePolicy policy) const {
  if (samples.empty()) return Admission::kAppends;
  const Sample last = samples.last();
  if (sample.time < RetainedFrom(last.time)) return Admission::kTooOld;
  if (policy == DuplicatePolicy::kLast && !source() && sample.time >= last.time &&
      sample.time - last.time <= options.ignore.time &&
      std::abs(sample.value - last.value) <= options.ignore.value) {
    return Admission::kIgnored;
  }
  if (samples.chunks().size() >= kChunksMax) return Admission::kFull;
  return sample.time > last.time ? Admission::kAppends : Admission::kIsLate;
}

bool Series::Put(Sample sample, DuplicatePolicy policy) {
  sample.value = WithOneNan(sample.value);
  const auto resolve = [&](double stored) {
    return ResolveDuplicate(policy, stored, sample.value);
  };
  if (!samples.Put(sample, options.chunks(), resolve)) return false;
  if (options.retention != 0) samples.DropChunksBefore(RetainedFrom(samples.last().time));
  return true;
}

Series::Links& Series::MakeLinks() {
  if (links_ == nullptr) links_ = std::make_unique<Links>();
  return *links_;
}

void Series::FreeLinksIfUnused() {
  if (!source() && rules().empty()) links_.reset();
}

void Series::SetSource(std::optional<std::string_view> source) {
  if (!source && links_ == nullptr) return;
  MakeLinks().has_source = source.has_value();
  links_->source = Block::CopyOf(source.value_or(""));
  FreeLinksIfUnused();
}

const Rule* Series::FindRule(std::string_view target) const {
  const auto found = std::ranges::find(rules(), target, &Rule::target);
  return found == rules().end() ? nullptr : &*found;
}

void Series::AddRule(Rule rule) { MakeLinks().rules.Append(std::move(rule)); }

void Series::RemoveRule(std::string_view target) {
  const auto found = std::ranges::find(rules(), target, &Rule::target);
  if (found == rules().end()) return;
  links_->rules.Remove(*found);
  FreeLinksIfUnused();
}

void Series::RenameTarget(std::string_view from, std::string_view to) {
  RemoveRule(to);
  const auto found = std::ranges::find(rules(), from, &Rule::target);
  if (found == rules().end()) return;
  links_->rules.ResizeBlock(*found, to.size());
  to.copy(found->block.data(), to.size());
}

size_t Series::allocated_bytes() const {
  const size_t bytes =
      RoundToSizeClass(sizeof(*this)) + samples.allocated_bytes() + labels.allocated_bytes();
  if (links_ == nullptr) return bytes;
  return bytes + RoundToSizeClass(sizeof(Links)) + links_->source.allocated_bytes() +
         links_->rules.allocated_bytes();
}

bool Series::Relocate(MemoryMover& mover, RelocationPlace* place) {
  if (place->next == 0) labels.Relocate(mover);
  if (place->next == 0 && links_ != nullptr) {
    links_.reset(mover.Move(links_.release()));
    links_->source.Relocate(mover);
    for (uint64_t next = 0; !links_->rules.Relocate(mover, &next);) continue;
  }
  return samples.Relocate(mover, &place->next);
}

const Rule* RuleBetween(std::string_view source_key, const Series* source,
                        std::string_view target_key, const Series* target) {
  if (source == nullptr || target == nullptr || source == target || target->source() != source_key)
    return nullptr;
  return source->FindRule(target_key);
}

}  // namespace slotmesh::node::timeseries
