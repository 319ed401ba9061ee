#include "functions/shared_scripts.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "node/cluster/link/little_endian.h"
#include "slots/base/varint.h"

namespace slotmesh::functions {
namespace {

using node::TakeBytes;

// What a frame is; behind it stands the sender's generation.
enum Kind : char {
  kScripts = 1,  // Ticket (0: no receipt), number, texts.
  kFlushed = 2,  // Ticket.
  kReceipt = 3,  // Ticket.
  kSummary = 4,  // Whether an answer is wanted, number of scripts, sum.
  kList = 5,     // Whether an answer is wanted, number, the first 64 bits of each hash.
};
constexpr size_t kKeyBytes = 8;

uint64_t KeyOf(std::string_view hash) {
  constexpr size_t kDigits = 16;
  uint64_t key = 0;
  std::from_chars(hash.data(), hash.data() + kDigits, key, 16);
  return key;
}

}  // namespace

std::string SharedScripts::Begin(char kind) const {
  std::string frame{kFrame, kind};
  AppendVarint(&frame, generation_);
  return frame;
}

std::string SharedScripts::Summary(bool answer) const {
  std::string frame = Begin(kSummary);
  frame += answer ? '\1' : '\0';
  AppendVarint(&frame, shared_.size());
  node::AppendU64(&frame, sum_);
  return frame;
}

std::string SharedScripts::List(bool answer) const {
  std::string frame = Begin(kList);
  frame += answer ? '\1' : '\0';
  AppendVarint(&frame, shared_.size());
  for (const auto& [key, shared] : shared_) node::AppendU64(&frame, key);
  return frame;
}

// --- What this node's clients do.

bool SharedScripts::Note(std::string_view hash, size_t bytes) {
  const uint64_t key = KeyOf(hash);
  if (shared_.contains(key)) return false;
  if (shared_.size() >= kScriptsMax || bytes > kTextBytesMax || bytes > kBytesMax - bytes_) {
    return false;
  }
  Shared& shared = shared_[key];
  std::copy(hash.begin(), hash.end(), shared.hash.begin());
  shared.bytes = bytes;
  bytes_ += bytes;
  sum_ ^= key;
  return true;
}

uint64_t SharedScripts::SendToAll(int64_t now_ms,
                                  absl::FunctionRef<std::string(uint64_t ticket)> make) {
  const uint64_t ticket = ++last_ticket_;
  const std::string frame = make(ticket);
  Wait wait{.peers = {}, .until_ms = now_ms + kWaitMillis, .done = nullptr};
  network_.ForEachPeer([&](const slots::NodeId& peer) {
    // A large cluster greets few nodes. The others get the frame, and are awaited until they miss
    // one.
    const Peer& known = peers_[peer];
    if (!known.answers && !network_.is_large()) return;
    if (network_.SendScripts(peer, frame) && (known.answers || !known.missed))
      wait.peers.insert(peer);
  });
  if (wait.peers.empty()) return 0;
  waits_.emplace(ticket, std::move(wait));
  return ticket;
}

uint64_t SharedScripts::Share(const Script& script, int64_t now_ms) {
  if (!Note(script.name(), script.text.size())) return 0;
  return SendToAll(now_ms, [&](uint64_t ticket) {
    std::string frame = Begin(kScripts);
    AppendVarint(&frame, ticket);
    AppendVarint(&frame, 1);
    AppendVarint(&frame, script.text.size());
    return frame += script.text;
  });
}

uint64_t SharedScripts::Flush(int64_t now_ms) {
  if (shared_.empty()) return 0;
  ForgetAll();
  ++generation_;
  return SendToAll(now_ms, [&](uint64_t ticket) {
    std::string frame = Begin(kFlushed);
    AppendVarint(&frame, ticket);
    return frame;
  });
}

void SharedScripts::Await(uint64_t ticket, std::function<void()> done) {
  const auto found = waits_.find(ticket);
  if (found == waits_.end()) return done();
  found->second.done = std::move(done);
}

void SharedScripts::Settle(absl::FunctionRef<bool(Wait&)> is_over) {
  std::vector<std::function<void()>> over;
  for (auto wait = waits_.begin(); wait != waits_.end();) {
    if (!is_over(wait->second)) {
      ++wait;
      continue;
    }
    for (const slots::NodeId& peer : wait->second.peers) peers_[peer].missed = true;
    if (wait->second.done) over.push_back(std::move(wait->second.done));
    wait = waits_.erase(wait);
  }
  for (const std::function<void()>& done : over) done();
}

// --- What other nodes say.

void SharedScripts::ForgetAll() {
  shared_.clear();
  bytes_ = 0;
  sum_ = 0;
}

bool SharedScripts::Meet(uint64_t generation) {
  const bool first = !std::exchange(met_, true);
  if (generation < generation_) return false;
  if (generation == generation_) return true;
  generation_ = generation;
  if (first) return true;
  for (const auto& [key, shared] : shared_) {
    scripts_.Forget(std::string_view(shared.hash.data(), shared.hash.size()));
  }
  ForgetAll();
  return true;
}

bool SharedScripts::TakeScripts(std::string_view bytes) {
  std::optional<uint64_t> count = TakeVarint(&bytes);
  if (!count) return false;
  for (; *count > 0; --*count) {
    const std::optional<std::string_view> text = TakeBytes(&bytes);
    if (!text) return false;
    const Sha1Text hash = Sha1Hex(*text);
    // One that this node has no engine for counts as known, so that it is not sent for ever.
    if (Note({hash.data(), hash.size()}, text->size())) (void)scripts_.Load(*text, /*pin=*/true);
  }
  return true;
}

bool SharedScripts::OnSummary(const slots::NodeId& from, std::string_view bytes) {
  if (bytes.empty()) return false;
  const bool answer = bytes[0] != '\0';
  bytes.remove_prefix(1);
  const std::optional<uint64_t> count = TakeVarint(&bytes);
  if (!count || bytes.size() != kKeyBytes) return false;
  const bool same = *count == shared_.size() && node::LoadU64(bytes) == sum_;
  if (!same) {
    network_.SendScripts(from, List(/*answer=*/true));
  } else if (answer) {
    network_.SendScripts(from, Summary(/*answer=*/false));
  }
  return true;
}

bool SharedScripts::OnList(const slots::NodeId& from, std::string_view bytes) {
  if (bytes.empty()) return false;
  const bool answer = bytes[0] != '\0';
  bytes.remove_prefix(1);
  const std::optional<uint64_t> count = TakeVarint(&bytes);
  if (!count || *count > kScriptsMax || bytes.size() != *count * kKeyBytes) return false;
  std::set<uint64_t> there;
  for (; !bytes.empty(); bytes.remove_prefix(kKeyBytes)) there.insert(node::LoadU64(bytes));
  std::vector<const Script*> parcel;
  size_t parcel_bytes = 0;
  const auto send = [&] {
    std::string frame = Begin(kScripts);
    AppendVarint(&frame, 0);
    AppendVarint(&frame, parcel.size());
    for (const Script* script : std::exchange(parcel, {})) {
      AppendVarint(&frame, script->text.size());
      frame += script->text;
    }
    parcel_bytes = 0;
    return network_.SendScripts(from, std::move(frame));
  };
  for (const auto& [key, shared] : shared_) {
    if (there.contains(key)) continue;
    const Script* script = scripts_.Find({shared.hash.data(), shared.hash.size()});
    if (script == nullptr) continue;
    // What does not go now goes after the next comparison.
    if (parcel_bytes + shared.bytes > kFrameTextBytes && !parcel.empty() && !send()) return true;
    parcel.push_back(script);
    parcel_bytes += shared.bytes;
  }
  if (!parcel.empty()) send();
  if (answer) network_.SendScripts(from, List(/*answer=*/false));
  return true;
}

bool SharedScripts::OnReceipt(const slots::NodeId& from, std::string_view bytes) {
  const std::optional<uint64_t> ticket = TakeVarint(&bytes);
  if (!ticket) return false;
  const auto found = waits_.find(*ticket);
  if (found == waits_.end()) return true;
  found->second.peers.erase(from);
  Settle([](const Wait& wait) { return wait.peers.empty(); });
  return true;
}

bool SharedScripts::Handle(const slots::NodeId& from, std::string_view bytes) {
  if (bytes.empty()) return false;
  const char kind = bytes[0];
  bytes.remove_prefix(1);
  const std::optional<uint64_t> generation = TakeVarint(&bytes);
  if (!generation) return false;
  peers_[from].answers = true;
  if (kind == kReceipt) {
    met_ = met_ || *generation == generation_;
    return OnReceipt(from, bytes);
  }
  const bool current = Meet(*generation);
  // That node has missed a flush; the answer says so.
  if (!current) network_.SendScripts(from, Summary(/*answer=*/true));
  if (kind == kSummary) return !current || OnSummary(from, bytes);
  if (kind == kList) return !current || OnList(from, bytes);
  const std::optional<uint64_t> ticket = TakeVarint(&bytes);
  if (!ticket || (kind != kScripts && kind != kFlushed)) return false;
  if (kind == kScripts && current && !TakeScripts(bytes)) return false;
  if (*ticket == 0) return true;
  std::string receipt = Begin(kReceipt);
  AppendVarint(&receipt, *ticket);
  network_.SendScripts(from, std::move(receipt));
  return true;
}

bool SharedScripts::OnFrame(const slots::NodeId& from, std::string_view frame) {
  if (frame.empty() || frame[0] != kFrame) return false;
  frame.remove_prefix(1);
  if (!network_.script_runs()) {
    HandleDelayed();
    if (!Handle(from, frame)) ++bad_frames_;
  } else if (delayed_.size() < kDelayedMax) {
    delayed_.emplace_back(from, std::string(frame));
  }
  return true;
}

void SharedScripts::HandleDelayed() {
  for (const auto& [from, frame] : std::exchange(delayed_, {})) {
    if (!Handle(from, frame)) ++bad_frames_;
  }
}

void SharedScripts::OnLost(const slots::NodeId& peer) {
  peers_.erase(peer);
  Settle([&](Wait& wait) {
    wait.peers.erase(peer);
    return wait.peers.empty();
  });
}

std::vector<slots::NodeId> SharedScripts::Partners() const {
  std::vector<slots::NodeId> partners;
  network_.ForEachPeer([&](const slots::NodeId& id) { partners.push_back(id); });
  if (network_.is_large() && partners.size() > 2) return {partners.front(), partners.back()};
  return partners;
}

void SharedScripts::Tick(int64_t now_ms) {
  Settle([&](const Wait& wait) { return now_ms >= wait.until_ms; });
  if (network_.script_runs()) return;
  HandleDelayed();
  const bool unused = shared_.empty() && generation_ == 0;
  const bool due = now_ms - compared_ms_ >= (unused ? kIdleCompareMillis : kCompareMillis);
  if (network_.is_large() && (unused || !due)) return;
  if (due) compared_ms_ = now_ms;
  std::vector<slots::NodeId> answering;
  for (const slots::NodeId& id : Partners()) {
    Peer& peer = peers_[id];
    if (peer.answers) {
      answering.push_back(id);
    } else if (now_ms >= peer.greet_ms && network_.SendScripts(id, Summary(/*answer=*/true))) {
      peer.greet_ms = now_ms + kGreetAgainMillis;
    }
  }
  if (answering.empty() || !due) return;
  network_.SendScripts(answering[next_peer_++ % answering.size()], Summary(/*answer=*/false));
}

}  // namespace slotmesh::functions
