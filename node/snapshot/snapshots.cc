#include "node/snapshot/snapshots.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// Step asks for the time after this weight. Each bucket or part counts as at least a 16th of it.
constexpr size_t kWeightPerClockCheck = 64 << 10;
constexpr size_t kStepWeightMin = kWeightPerClockCheck / 16;

// Unmaps a long string that a child has encoded, so that the parent's next write to those pages
// leaves no second copy. A pinned string may belong to another key too.
void DropPagesOf(const Entry& entry) {
  constexpr size_t kBytesMin = 64 << 10;  // A shorter string is not worth the system call.
  if (!entry.is_string() || WeightOf(entry) < kBytesMin || entry.is_pinned()) return;
  IntText unused;
  const std::string_view bytes = entry.string_bytes(unused);
  const auto page = static_cast<size_t>(getpagesize());
  void* begin = const_cast<char*>(bytes.data());
  size_t size = bytes.size();
  if (std::align(page, page, begin, size) != nullptr)
    madvise(begin, size - size % page, MADV_DONTNEED);
}

}  // namespace

// --- Snapshots ---

Snapshots::Snapshots(Keyspace& keyspace, const Journal& journal, SnapshotHost host)
    : keyspace_(keyspace), journal_(journal), host_(std::move(host)) {}

Snapshots::~Snapshots() { CHECK(walks_.empty()); }

bool Snapshots::RequestTurn(const std::optional<slots::SlotSet>& slots) {
  const absl::Time now = host_.now();
  const bool free = std::all_of(walks_.begin(), walks_.end(), [&](SnapshotWalk* walk) {
    return walk->overtaken_ || !walk->Overlaps(slots) || Overtake(*walk, now);
  });
  if (!free) refused_at_ = now;
  return free;
}

bool Snapshots::has_waiters() const { return host_.now() < refused_at_ + absl::Seconds(2); }

std::chrono::seconds Snapshots::cow_age() const {
  std::chrono::seconds age(0);
  for (const SnapshotWalk* walk : walks_) {
    for (const auto& child : walk->children_) age = std::max(age, child->cow_age());
  }
  return age;
}

uint64_t Snapshots::cow_bytes() const {
  uint64_t bytes = 0;
  for (const SnapshotWalk* walk : walks_) bytes += walk->has_child() ? walk->cow_bytes() : 0;
  return bytes;
}

bool Snapshots::Overtake(SnapshotWalk& walk, absl::Time now) {
  const absl::Duration slow_after = walk.limits_.slow_after;
  if (now < walk.begun_at_ + slow_after) return false;
  walk.holds_up_since_ = std::min(walk.holds_up_since_, now);
  // A full sync needs no fork, because it uses this time to spill its rest.
  if (now < walk.holds_up_since_ + slow_after / 2) return false;
  if (std::ranges::count_if(walks_, &SnapshotWalk::overtaken_) >= kOvertakenMax) return false;
  walk.overtaken_ = walk.HandOver("it is slow, and another snapshot waits");
  return walk.overtaken_;
}

absl::StatusOr<std::unique_ptr<SnapshotWalk>> Snapshots::Begin(std::optional<slots::SlotSet> slots,
                                                               SnapshotConsumer& consumer) {
  CHECK(!journal_.in_unit());
  CHECK(!slots || keyspace_.cluster());
  if (!RequestTurn(slots)) {
    return absl::UnavailableError("a snapshot of some of these slots is under way");
  }
  const std::optional<uint16_t> epoch = keyspace_.NextWalkEpoch(/*others_run=*/!walks_.empty());
  if (!epoch) return absl::UnavailableError("other snapshots must end first");
  std::unique_ptr<SnapshotWalk> walk(new SnapshotWalk(*this, std::move(slots), consumer, *epoch));
  walks_.push_back(walk.get());
  keyspace_.set_change_guard(this);
  if (!walk->slots_ && on_cut_ != nullptr) on_cut_();
  return walk;
}

SnapshotWalk* Snapshots::WalkOf(const Database& database, int slot) const {
  for (SnapshotWalk* walk : walks_) {
    if (walk->unsaved_ != nullptr && walk->unsaved_->Covers(database, slot)) return walk;
  }
  return nullptr;
}

void Snapshots::BeforeChange(const Database& database, SlotTable& table, uint64_t hash,
                             const Entry* entry) {
  SnapshotWalk* walk = WalkOf(database, table.slot);
  if (walk != nullptr) walk->SaveEarly(database, table, hash, entry);
}

void Snapshots::BeforeRead(const Database& database, SlotTable& table, uint64_t hash,
                           const Entry& entry) {
  SnapshotWalk* walk = WalkOf(database, table.slot);
  // A module may read other keys while it encodes one. No command depends on those reads.
  if (walk == nullptr || walk->saves_early_ || !walk->consumer_.NeedsReadKey()) return;
  walk->SaveEarly(database, table, hash, &entry);
}

void Snapshots::OnDetached(const Database& database, std::unique_ptr<SlotTable>& table) {
  if (SnapshotWalk* walk = WalkOf(database, table->slot)) walk->Adopt(database, table);
}

bool Snapshots::ReadsModuleValues() const {
  return std::any_of(walks_.begin(), walks_.end(), [](const SnapshotWalk* walk) {
    return walk->unsaved_ != nullptr && walk->child_share_ == SnapshotWalk::ChildShare::kNothing;
  });
}

bool Snapshots::SharesEntries() const {
  return std::ranges::any_of(walks_, &SnapshotWalk::has_child);
}

void Snapshots::Remove(SnapshotWalk* walk) {
  std::erase(walks_, walk);
  if (walks_.empty()) keyspace_.set_change_guard(nullptr);
}

// --- SnapshotWalk ---

SnapshotWalk::SnapshotWalk(Snapshots& owner, std::optional<slots::SlotSet> slots,
                           SnapshotConsumer& consumer, uint16_t epoch)
    : owner_(owner),
      slots_(std::move(slots)),
      consumer_(consumer),
      limits_(owner.host_.limits()),
      begin_offset_(owner.journal_.offset()),
      begun_at_(owner.host_.now()),
      unsaved_(std::make_unique<UnsavedEntries>(owner.keyspace_, slots_, epoch)) {}

bool SnapshotWalk::Overlaps(const std::optional<slots::SlotSet>& slots) const {
  if (!slots || !slots_ || slots->Intersects(*slots_)) return true;
  return unsaved_ != nullptr && unsaved_->CoversWholeIn(*slots);
}

size_t SnapshotWalk::HandOut(const SnapshotItem& item) {
  if (IsOfChild(item.entry)) return 0;
  const size_t weight = WeightOf(item.entry);
  if (weight >= kBigWeight || consumer_.TakesInParts(item.entry)) {
    big_.push_back({item.database, item.slot, &item.entry, weight});
    return 0;
  }
  consumer_.OnEntry(item);
  return weight;
}

// --- Writes ---

void SnapshotWalk::SaveEarly(const Database& database, SlotTable& table, uint64_t hash,
                             const Entry* entry) {
  saves_early_ = true;
  const absl::Cleanup end = [this] { saves_early_ = false; };
  const std::optional<SnapshotItem> item = unsaved_->Take(database, table, hash, entry);
  if (item.has_value()) {
    ++saved_early_;
    HandOut(*item);
  }
  if (const auto big = std::ranges::find(big_, entry, &Big::entry); big != big_.end()) {
    if (!FitsBurst(*big)) {
      if (HandOver("a write changes a big value that it has not saved yet")) return;
      forced_weight_ += big->weight;
    }
    if (big->part_weight == 0) {
      consumer_.OnEntry(big->Item());
    } else {
      while (!consumer_.OnPart(big->Item())) continue;
    }
    big_.erase(big);
  }
  if (item.has_value()) BoundSurplus();
}

// This is a leaky bucket. It drains at a quarter of the engine's speed of encoding.
bool SnapshotWalk::FitsBurst(const Big& big) {
  constexpr absl::Duration kDrainPerWeight = absl::Nanoseconds(2);
  // Most writes to a string bring as many bytes as they make the walk copy.
  if (big.entry->is_string()) return big.weight <= limits_.burst_weight;
  const absl::Time now = owner_.host_.now();
  burst_ends_at_ = std::max(burst_ends_at_, now) + big.weight * kDrainPerWeight;
  return burst_ends_at_ <= now + limits_.burst_weight * kDrainPerWeight;
}

void SnapshotWalk::BoundSurplus() {
  const uint64_t surplus = consumer_.surplus_bytes();
  if (surplus <= limits_.surplus_bytes) return;
  if (HandOver("writes change keys faster than its output takes them")) return;
  if (!postponed_cause_.empty()) return;
  // A buffer that grows by doubling may take twice its content.
  if (surplus <= kSurplusFactorMax * limits_.surplus_bytes + 2 * forced_weight_) return;
  status_ = absl::ResourceExhaustedError(StrCat(
      "writes are ", surplus, " bytes ahead of the snapshot's output, and the node cannot fork"));
  Abort();
  consumer_.MakeWaker()();
}

void SnapshotWalk::Adopt(const Database& database, std::unique_ptr<SlotTable>& table) {
  const bool in_use = std::ranges::any_of(
      big_, [&](const Big& big) { return database.whole() || big.slot == table->slot; });
  unsaved_->Adopt(database, table, in_use);
  if (table == nullptr && !owner_.host_.limits().keeps_flushed_keys) {
    HandOver("it still needs flushed keys, which would count against maxmemory");
  }
}

// --- Children ---

bool SnapshotWalk::StartChild(absl::FunctionRef<pid_t()> fork,
                              absl::FunctionRef<void(ChildEncoder::Send)> encode) {
  const auto run = [&](ChildEncoder::Send send) {
    // Modules may use keys in the child, which has neither the consumer's nor the freeing thread.
    owner_.keyspace_.set_change_guard(nullptr);
    owner_.keyspace_.set_reclaimer(nullptr);
    owner_.keyspace_.set_expiry_mode(ExpiryMode::kIgnore);
    encode(send);
  };
  auto child = ChildEncoder::Start(fork, run, consumer_.MakeWaker(), owner_.buffers_);
  cannot_fork_ = child == nullptr;
  if (!cannot_fork_) children_.push_back(std::move(child));
  return !cannot_fork_;
}

bool SnapshotWalk::EncodeInChild(ModuleValues& modules, ChildShare share,
                                 absl::FunctionRef<void(ChildEncoder::Send)> encode) {
  child_share_ = share;
  if (!StartChild([&] { return modules.Fork(); }, encode)) child_share_ = ChildShare::kNothing;
  if (child_share_ == ChildShare::kAllEntries) unsaved_.reset();
  return has_child();
}

bool SnapshotWalk::HandOver(std::string_view cause) {
  if (unsaved_ == nullptr) return true;
  if (cannot_fork_) return false;
  if (!owner_.host_.may_fork()) {
    if (std::exchange(postponed_cause_, cause).empty()) consumer_.MakeWaker()();
    return false;
  }
  postponed_cause_ = {};
  const auto encode = [this](ChildEncoder::Send send) { consumer_.EncodeRest(send); };
  if (!StartChild([&] { return owner_.host_.fork(cause); }, encode)) return false;
  big_.clear();
  unsaved_.reset();
  consumer_.OnHandedOver();
  return true;
}

uint64_t SnapshotWalk::cow_bytes() const {
  uint64_t bytes = ended_cow_bytes_;
  for (const auto& child : children_) bytes = std::max(bytes, child->cow_bytes());
  return bytes;
}

bool SnapshotWalk::IsOfChild(const Entry& entry) const {
  if (child_share_ == ChildShare::kNothing) return false;
  return child_share_ == ChildShare::kAllEntries || entry.kind() == ValueKind::kModule;
}

void SnapshotWalk::ForEachOfChild(UnsavedEntries::Visit visit) const {
  unsaved_->ForEachPresent([&](const SnapshotItem& item) {
    if (IsOfChild(item.entry)) visit(item);
  });
}

void SnapshotWalk::ForEachUnsaved(UnsavedEntries::Visit visit) const {
  for (const Big& big : big_) visit(big.Item());
  unsaved_->ForEach([&](const SnapshotItem& item) {
    if (IsOfChild(item.entry)) return;
    visit(item);
    DropPagesOf(item.entry);
  });
}

// --- Steps ---

size_t SnapshotWalk::StepChild() {
  if (std::optional<EncodedPiece> piece = children_.front()->Take()) {
    const size_t bytes = piece->bytes.size();
    consumer_.OnEncoded(*std::move(piece));
    return bytes;
  }
  status_ = children_.front()->status();
  ended_cow_bytes_ = cow_bytes();
  children_.pop_front();
  if (!status_.ok()) Abort();
  return 0;
}

size_t SnapshotWalk::StepBig() {
  Big& big = big_.front();
  const Entry& entry = *big.entry;
  if (big.part_weight == 0 && consumer_.TakesInParts(entry)) {
    // A part of any other value has at least one element, however large that is.
    const bool cut_anywhere = entry.is_string() || entry.kind() == ValueKind::kExtension;
    big.part_weight = 1 + (cut_anywhere ? 0 : big.weight / (entry.FreeEffort() + 1));
  }
  const bool in_parts = big.part_weight > 0;
  const size_t weight = in_parts ? big.part_weight : big.weight;
  if (weight > limits_.burst_weight && !entry.is_string() &&
      HandOver("a big value cannot be saved in small parts")) {
    return 0;
  }
  if (!in_parts) consumer_.OnEntry(big.Item());
  if (!in_parts || consumer_.OnPart(big.Item())) big_.pop_front();
  return weight;
}

size_t SnapshotWalk::StepOnce() {
  if (has_child()) return StepChild();
  if (!big_.empty()) return StepBig();
  size_t weight = 0;
  const auto hand_out = [&](const SnapshotItem& item) {
    ++walked_;
    weight += HandOut(item);
  };
  if (unsaved_ == nullptr || !unsaved_->Step(hand_out)) Abort();
  return weight;
}

bool SnapshotWalk::Step(absl::FunctionRef<bool()> out_of_time) {
  if (!postponed_cause_.empty()) HandOver(postponed_cause_);
  for (size_t weight = 0; !done_; weight += std::max(StepOnce(), kStepWeightMin)) {
    if (weight >= kWeightPerClockCheck) {
      if (out_of_time()) return false;
      weight = 0;
    }
    if (!consumer_.WantsMore() || awaits_child()) return false;
  }
  return true;
}

void SnapshotWalk::Abort() {
  if (std::exchange(done_, true)) return;
  big_.clear();
  unsaved_.reset();
  for (std::unique_ptr<ChildEncoder>& child : std::exchange(children_, {})) {
    child->Stop();
    owner_.host_.discard(std::move(child));
  }
  owner_.Remove(this);
}

}  // namespace slotmesh::node
