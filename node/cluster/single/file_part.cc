#include "node/cluster/single/file_part.h"

#include <algorithm>
#include <utility>

#include "node/data/size_class.h"
#include "node/resp/numbers.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

constexpr size_t kReplyLineBytesMax = 1024;

}  // namespace

FilePart::FilePart(PeerNetwork& network, Source source, uint64_t& total_bytes,
                   std::function<void()> on_change)
    : source_(std::move(source)), on_change_(std::move(on_change)), total_bytes_(total_bytes) {
  connection_ = network.Connect(source_.host, source_.port, *this);
}

// The owner sends empty lines while it writes the snapshot.
std::string_view FilePart::ReadReplies(std::string_view bytes) {
  while (!size_.has_value() && error_.empty() && !bytes.empty()) {
    const char c = bytes.front();
    bytes.remove_prefix(1);
    if (c != '\n' && c != '\r') line_ += c;
    if (c != '\n' && line_.size() < kReplyLineBytesMax) continue;
    const std::string line = std::exchange(line_, {});
    // A node refuses SYNC while it has unsent replies.
    if (line == "+OK" && ++accepted_ == 2) connection_->Send("SYNC\r\n");
    if (line.empty() || line == "+OK") continue;
    const uint64_t length = line[0] == '$' ? ParseUint64(line.substr(1)).value_or(0) : 0;
    if (length >= kHeaderBytes + kEndBytes) {
      size_ = left_ = length - kHeaderBytes - kEndBytes;
    } else {
      Fail(line[0] == '-' ? line.substr(1) : "it does not answer like a slotmesh node");
    }
  }
  return bytes;
}

void FilePart::OnBytes(std::string_view bytes) {
  heard_ = true;
  bytes = ReadReplies(bytes);
  if (size_.has_value()) {
    const std::string_view header = bytes.substr(0, kHeaderBytes - header_.size());
    header_ += header;
    const std::string_view keys = bytes.substr(header.size(), left_);
    buffer_ += keys;
    ReportMemory();
    left_ -= keys.size();
    if (buffer_.size() >= kBufferBytes) connection_->SetReading(false);
  }
  on_change_();
}

void FilePart::OnClosed() {
  connection_.reset();
  if (!begun() || left_ > 0) Fail("the connection ended, perhaps for a move or a failover");
  on_change_();
}

void FilePart::Fail(std::string_view why) {
  if (error_.empty()) error_ = StrCat(source_.host, ":", source_.port, ": ", why);
  connection_.reset();
}

bool FilePart::TakeSignOfLife() {
  return std::exchange(heard_, false) || !buffer_.empty() || ended();
}

std::string FilePart::Take() {
  if (buffer_.size() >= kBufferBytes && connection_ != nullptr) connection_->SetReading(true);
  std::string keys = std::exchange(buffer_, {});
  ReportMemory();
  return keys;
}

void FilePart::ReportMemory() {
  total_bytes_ -= reported_bytes_;
  reported_bytes_ = RoundToSizeClass(buffer_.capacity() + 1);
  total_bytes_ += reported_bytes_;
}

}  // namespace slotmesh::node
