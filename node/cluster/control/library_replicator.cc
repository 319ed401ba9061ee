#include "node/cluster/control/library_replicator.h"

#include <algorithm>
#include <utility>

#include "node/cluster/control/node_record.h"
#include "node/cluster/link/decision_status.h"
#include "slots/base/strings.h"
#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kLibraryRpcVersion = 1;
constexpr size_t kTextsMax = 1024;  // In a question.

std::string EncodeBatch(const slots::LogId& log, const std::vector<LibraryText>& texts, size_t from,
                        size_t count) {
  slots::Writer writer;
  writer(kLibraryRpcVersion, log);
  writer.PutVarint(count);
  for (size_t i = 0; i < count; ++i) writer.PutBlob(*texts[from + i]);
  return writer.Take();
}

absl::StatusOr<std::vector<LibraryText>> DecodeBatch(std::string_view bytes, slots::LogId* log) {
  slots::Reader reader(bytes);
  uint8_t version = 0;
  reader(version, *log);
  if (version != kLibraryRpcVersion) reader.Fail("another version");
  const uint64_t count = reader.GetVarint();
  if (count > kTextsMax) reader.Fail("too many texts");
  std::vector<LibraryText> texts;
  for (uint64_t i = 0; i < count && reader.ok(); ++i) {
    texts.push_back(std::make_shared<const std::string>(reader.GetBlob(ledger::kLibraryBytesMax)));
  }
  const absl::Status status = reader.Finish("libraries to keep");
  if (!status.ok()) return status;
  return texts;
}

// How many texts from `from` on go into one question; at least one.
size_t BatchSize(const std::vector<LibraryText>& texts, size_t from) {
  size_t bytes = 0;
  size_t count = 0;
  while (from + count < texts.size() && count < kTextsMax) {
    bytes += texts[from + count]->size();
    if (count > 0 && bytes > ledger::kLibraryBytesMax) break;
    ++count;
  }
  return count;
}

absl::Status NoMajority() {
  return NoMajorityError(
      "The function libraries were not changed: no majority of the voters answers");
}

}  // namespace

void LibraryReplicator::Offer(absl::Time now, uint64_t ticket, ledger::LibrariesChanged change,
                              std::vector<LibraryText> texts) {
  MajorityOffer voters(now, texts.size());
  offers_.push_back({.ticket = ticket,
                     .change = std::move(change),
                     .texts = std::move(texts),
                     .voters = std::move(voters)});
  next_ = absl::InfinitePast();
}

void LibraryReplicator::LogChanged() {
  for (Offered& offer : offers_) offer.voters.Fail();
  seen_ = {};
  missing_.clear();
  next_ = absl::InfinitePast();
}

bool LibraryReplicator::IsOffered(const slots::LibraryDigest& digest) const {
  return std::any_of(offers_.begin(), offers_.end(), [&](const Offered& offer) {
    return std::any_of(offer.change.declared.begin(), offer.change.declared.end(),
                       [&](const auto& library) { return library.digest == digest; });
  });
}

// Drops what nobody wants, the oldest first, if there is no room otherwise.
absl::Status LibraryReplicator::MakeRoom(const Own& own, absl::Time now, size_t bytes) {
  if (store_.bytes() + bytes <= LibraryStore::kStoreBytesMax) return absl::OkStatus();
  sweep_at_ = absl::InfinitePast();
  const absl::Status swept = Sweep(own, now);
  if (!swept.ok()) return swept;
  std::vector<std::pair<absl::Time, slots::LibraryDigest>> oldest;
  for (const auto& [digest, since] : unwanted_) oldest.emplace_back(since, digest);
  std::sort(oldest.begin(), oldest.end());
  for (const auto& [since, digest] : oldest) {
    if (store_.bytes() + bytes <= LibraryStore::kStoreBytesMax) break;
    if (now - since < kKeepUnwantedMin) break;
    const absl::Status dropped = store_.Drop(digest);
    if (!dropped.ok()) return dropped;
    unwanted_.erase(digest);
  }
  return absl::OkStatus();
}

// The text counts as one that has only just come: an entry that declares it may be on its way.
void LibraryReplicator::RestartRetention(const slots::LibraryDigest& digest, absl::Time now) {
  const auto known = unwanted_.find(digest);
  if (known != unwanted_.end()) known->second = now;
}

// One text at each step: the node has heartbeats to send in between.
absl::Status LibraryReplicator::KeepOne(const Own& own, absl::Time now, Offered& offer) {
  const LibraryText& text = offer.texts[offer.kept];
  const absl::Status room = MakeRoom(own, now, text->size());
  if (!room.ok()) return room;
  if (store_.bytes() + text->size() > LibraryStore::kStoreBytesMax) {
    offer.voters.Fail();
    return absl::OkStatus();
  }
  const absl::Status kept = store_.Keep(text);
  if (!kept.ok()) return kept;
  RestartRetention(LibraryDigestOf(*text), now);
  ++offer.kept;
  offer.voters.OnProgress(now, now);
  return absl::OkStatus();
}

void LibraryReplicator::SendToVoters(const Own& own, absl::Time now, Offered& offer,
                                     uint64_t* next_ask, Output* out) {
  offer.voters.AskVoters(now, *own.view, own.self, [&](const slots::NodeInfo& voter, size_t first) {
    const size_t count = BatchSize(offer.texts, first);
    out->asks.push_back({++*next_ask, BusAddress(voter), std::string(kAskKeepLibraries),
                         EncodeBatch(own.log, offer.texts, first, count), voter.id});
    return MajorityOffer::Question{*next_ask, count};
  });
}

absl::Status LibraryReplicator::StepOffers(const Own& own, absl::Time now, uint64_t* next_ask,
                                           Output* out) {
  bool wrote = false;
  for (size_t i = 0; i < offers_.size();) {
    Offered& offer = offers_[i];
    if (offers_.size() > kOffersMax && i + 1 == offers_.size()) {
      offer.voters.Fail();
    }
    offer.voters.OnProgress(now, own.disk.last_progress);
    // The voters are asked first, so that all disks work at the same time.
    const bool asked = std::exchange(offer.asked, true);
    if (asked && !offer.voters.HasFailed(now) && offer.kept < offer.texts.size() && !wrote) {
      const absl::Status kept = KeepOne(own, now, offer);
      if (!kept.ok()) return kept;
      wrote = true;
    }
    const bool kept = offer.kept == offer.texts.size();
    if (kept && own.decides && offer.voters.HasMajority(*own.view, own.self, own.disk.durable)) {
      out->ready.emplace_back(offer.ticket, std::move(offer.change));
    } else if (offer.voters.HasFailed(now)) {
      out->failed.emplace_back(offer.ticket, NoMajority());
    } else {
      SendToVoters(own, now, offer, next_ask, out);
      ++i;
      continue;
    }
    offers_.erase(offers_.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return absl::OkStatus();
}

absl::Status LibraryReplicator::TakeReceived(const Own& own, absl::Time now) {
  for (LibraryText& text : std::exchange(received_, {})) {
    const auto missing = missing_.find(LibraryDigestOf(*text));
    if (missing == missing_.end()) continue;
    const absl::Status room = MakeRoom(own, now, text->size());
    if (!room.ok()) return room;
    missing->second.Restart(now + kRetryWithoutRoom);
    if (store_.bytes() + text->size() > LibraryStore::kStoreBytesMax) continue;
    const absl::Status kept = store_.Keep(std::move(text));
    if (!kept.ok()) return kept;
    missing_.erase(missing);
  }
  return absl::OkStatus();
}

void LibraryReplicator::FindMissing(const Own& own) {
  if (own.view->map.version == seen_) return;
  seen_ = own.view->map.version;
  std::map<slots::LibraryDigest, PeerFetch> missing;
  for (const ledger::LibraryRecord& library : own.view->libraries) {
    const slots::LibraryDigest& digest = library.declared.digest;
    if (store_.Has(digest)) continue;
    const auto known = missing_.find(digest);
    missing.emplace(digest, known == missing_.end() ? PeerFetch() : known->second);
  }
  missing_ = std::move(missing);
}

void LibraryReplicator::StepPulls(const Own& own, absl::Time now, uint64_t* next_ask, Output* out) {
  FindMissing(own);
  const auto is_alive = [&](const slots::NodeId& node) {
    return own.peers == nullptr || own.peers->IsAlive(node);
  };
  size_t asked = OpenPulls();
  for (auto& [digest, pull] : missing_) {
    if (asked >= kPullsMax) return;
    const slots::NodeInfo* const source =
        pull.NextSource(now, *own.view, own.self, is_alive, random_);
    if (source == nullptr) continue;
    slots::Writer writer;
    writer(kLibraryRpcVersion, digest);
    pull.OnAsked(++*next_ask);
    out->asks.push_back({*next_ask, BusAddress(*source), std::string(kAskLibrary), writer.Take()});
    ++asked;
  }
}

absl::Status LibraryReplicator::Sweep(const Own& own, absl::Time now) {
  if (now < sweep_at_) return absl::OkStatus();
  sweep_at_ = now + kSweep;
  std::vector<slots::LibraryDigest> wanted;
  for (const ledger::LibraryRecord& library : own.view->libraries) {
    wanted.push_back(library.declared.digest);
  }
  std::sort(wanted.begin(), wanted.end());
  const std::shared_ptr<const LibraryTexts> texts = store_.texts();
  for (const auto& [digest, text] : *texts) {
    if (std::binary_search(wanted.begin(), wanted.end(), digest) || IsOffered(digest)) {
      unwanted_.erase(digest);
      continue;
    }
    const absl::Time since = unwanted_.emplace(digest, now).first->second;
    if (now - since < kKeepUnwanted) continue;
    unwanted_.erase(digest);
    const absl::Status dropped = store_.Drop(digest);
    if (!dropped.ok()) return dropped;
  }
  return absl::OkStatus();
}

void LibraryReplicator::FindDeadline(absl::Time now) {
  next_ = sweep_at_;
  for (const Offered& offer : offers_) {
    if (offer.kept < offer.texts.size()) next_ = now;
    next_ = std::min(next_, offer.voters.NextDeadline());
  }
  if (OpenPulls() >= kPullsMax) return;
  for (const auto& [digest, pull] : missing_) next_ = std::min(next_, pull.NextDeadline());
}

size_t LibraryReplicator::OpenPulls() const {
  size_t open = 0;
  for (const auto& [digest, pull] : missing_) open += pull.open();
  return open;
}

absl::Status LibraryReplicator::Step(const Own& own, absl::Time now, uint64_t* next_ask,
                                     Output* out) {
  absl::Status status = TakeReceived(own, now);
  if (status.ok()) status = StepOffers(own, now, next_ask, out);
  if (!status.ok()) return status;
  StepPulls(own, now, next_ask, out);
  status = Sweep(own, now);
  FindDeadline(now);
  return status;
}

bool LibraryReplicator::OnAnswer(absl::Time now, uint64_t ask,
                                 const absl::StatusOr<std::string>& answer) {
  next_ = absl::InfinitePast();
  for (Offered& offer : offers_) {
    if (offer.voters.OnAnswer(now, ask, answer.ok())) return true;
  }
  for (auto& [digest, pull] : missing_) {
    if (!pull.OnAnswer(now, ask)) continue;
    if (answer.ok() && LibraryDigestOf(*answer) == digest) {
      received_.push_back(std::make_shared<const std::string>(*answer));
    }
    return true;
  }
  return false;
}

absl::StatusOr<std::string> LibraryReplicator::AnswerKeep(const Own& own, absl::Time now,
                                                          std::string_view payload,
                                                          absl::Status* final) {
  slots::LogId log;
  absl::StatusOr<std::vector<LibraryText>> texts = DecodeBatch(payload, &log);
  if (!texts.ok()) return texts.status();
  if (log != own.log) return absl::FailedPreconditionError("this node is of another log");
  for (LibraryText& text : *texts) {
    *final = MakeRoom(own, now, text->size());
    if (!final->ok()) return *final;
    if (store_.bytes() + text->size() > LibraryStore::kStoreBytesMax) {
      return absl::ResourceExhaustedError("too many libraries of late");
    }
    const slots::LibraryDigest digest = LibraryDigestOf(*text);
    *final = store_.Keep(std::move(text));
    if (!final->ok()) return *final;
    RestartRetention(digest, now);
  }
  seen_ = {};
  next_ = absl::InfinitePast();
  return std::string();
}

absl::StatusOr<std::string> LibraryReplicator::AnswerGet(std::string_view payload) const {
  slots::Reader reader(payload);
  uint8_t version = 0;
  slots::LibraryDigest digest;
  reader(version, digest);
  if (version != kLibraryRpcVersion) reader.Fail("another version");
  const absl::Status status = reader.Finish("library");
  if (!status.ok()) return status;
  const auto found = store_.texts()->find(digest);
  if (found == store_.texts()->end()) return absl::NotFoundError("not kept here");
  return *found->second;
}

}  // namespace slotmesh::node
