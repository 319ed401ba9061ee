#include "admin/cli/progress.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "admin/cli/table.h"
#include "admin/rpc/wire_enums.h"

namespace slotmesh::admin {
namespace {

constexpr int kBarMax = 30;
constexpr int kBarMin = 5;
// Reports can arrive in a burst, so a shorter time gives no meaningful rate.
constexpr absl::Duration kRateAfter = absl::Milliseconds(500);

}  // namespace

std::string RewriteLine(const std::string& text, int width) {
  return absl::StrCat("\r\x1b[K", text.substr(0, static_cast<size_t>(std::max(0, width - 1))));
}

std::string ProgressLine::Bar(const wire::Progress& progress, absl::Time now) const {
  const double share =
      static_cast<double>(progress.slots_done()) / std::max(1u, progress.slots_total());
  const absl::Duration spent = now - std::max(start_, move_start_);
  const double moved = static_cast<double>(progress.slots_done()) - done_at_move_start_;
  const double rate = spent >= kRateAfter ? moved / absl::ToDoubleSeconds(spent) : 0;
  std::vector<std::string> parts = {
      absl::StrFormat("%d/%d slots", progress.slots_done(), progress.slots_total())};
  if (rate > 0) {
    const double left = (progress.slots_total() - progress.slots_done()) / rate;
    parts.push_back(HumanCount(rate) + " slots/s");
    parts.push_back(HumanTime(absl::Seconds(left)) + " left");
  }
  parts.push_back(HumanCount(static_cast<double>(progress.keys())) + " keys");
  parts.push_back(HumanBytes(progress.bytes()));
  std::string tail = absl::StrFormat("%3.0f%%", 100 * share);
  for (const std::string& part : parts) {
    if (terminal_ && static_cast<int>(tail.size() + 2 + part.size()) >= width_) return tail;
    absl::StrAppend(&tail, "  ", part);
  }
  const int bar = std::min(kBarMax, width_ - static_cast<int>(tail.size()) - 5);
  if (!terminal_ || bar < kBarMin) return tail;
  const int full = static_cast<int>(share * bar);
  return absl::StrCat("[", std::string(full, '='), full < bar ? ">" : "",
                      std::string(std::max(0, bar - full - 1), ' '), "] ", tail);
}

std::string ProgressLine::Update(const wire::Progress& progress, absl::Time now) {
  if (IsIn(progress, Phase::kPlan)) return "";
  if (IsIn(progress, Phase::kDatabase) && terminal_) {
    // The keys and bytes are totals of all moves so far. Each database keeps its own line.
    const bool is_next = std::exchange(last_text_, progress.text()) != progress.text();
    const std::string end_of_previous = is_next ? Close() : "";
    open_ = true;
    const std::string line =
        absl::StrCat(progress.text(), "  ", HumanCount(static_cast<double>(progress.keys())),
                     " keys  ", HumanBytes(progress.bytes()));
    return end_of_previous + RewriteLine(line, width_);
  }
  if (!IsIn(progress, Phase::kMove)) {
    if (progress.text().empty() || progress.text() == last_text_) return "";
    last_text_ = progress.text();
    return absl::StrCat(Close(), progress.text(), "\n");
  }
  if (move_start_ == absl::InfinitePast()) {
    move_start_ = now;
    done_at_move_start_ = progress.slots_done();
  }
  if (terminal_) {
    open_ = true;
    return RewriteLine(Bar(progress, now), width_);
  }
  const int tenth =
      static_cast<int>(10 * progress.slots_done() / std::max(1u, progress.slots_total()));
  if (tenth == last_tenth_) return "";
  last_tenth_ = tenth;
  return absl::StrCat(Bar(progress, now), "\n");
}

std::string ProgressLine::Close() {
  if (!open_) return "";
  open_ = false;
  return "\n";
}

}  // namespace slotmesh::admin
