#include "node/cluster/single/file_exports.h"

#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/cluster/link/little_endian.h"
#include "node/cluster/single/file_part.h"
#include "node/cluster/single/internal_login.h"
#include "node/codec/crc64.h"
#include "node/codec/rdb_format.h"
#include "node/codec/rdb_writer.h"
#include "slots/base/strings.h"
#include "slots/base/time_units.h"
#include "slots/redirect.h"
#include "slots/tenant_libraries.h"

namespace slotmesh::node {
namespace {

// Returns the tenant's libraries as the records of an RDB file.
absl::StatusOr<std::string> LibraryRecords(const ClusterPicture& picture, std::string_view tenant) {
  const std::string prefix = slots::LibraryPrefixFor(tenant);
  std::string records;
  RdbWriter writer(&records);
  for (const ledger::LibraryRecord& library : picture.decided->libraries) {
    if (slots::LibraryPrefixOf(library.declared.name) != prefix) continue;
    const auto text = picture.libraries->find(library.declared.digest);
    if (text == picture.libraries->end()) {
      return absl::UnavailableError("this node lacks a new function library; try again");
    }
    writer.Opcode(RdbOpcode::kFunction2);
    writer.String(slots::SplitPrefix(*text->second).text);
  }
  return records;
}

}  // namespace

// The client stays blocked until it is closed, so that no reply lands inside the file.
class FileExports::Export final : public OutputFeed {
 public:
  Export(FileExports& owner, Client& client, std::string libraries)
      : owner_(owner), client_(client), libraries_(std::move(libraries)) {}

  void Add(FilePart::Source source) {
    parts_.emplace_back(owner_.deps_.links.network, std::move(source), owner_.buffer_bytes_,
                        [this] { Poll(); });
  }

  void Start() {
    heard_ms_ = owner_.deps_.engine.now_ms;
    client_.feed = this;
    owner_.deps_.engine.blocked.Block(client_);
    Poll();
  }

  void Tick() {
    const Engine& engine = owner_.deps_.engine;
    bool heard = parts_.empty();
    for (FilePart& part : parts_) heard = (part.TakeSignOfLife() && IsAwaited(part)) || heard;
    if (heard) heard_ms_ = engine.now_ms;
    if (engine.now_ms - heard_ms_ > engine.config.repl_timeout * kMillisPerSecond) {
      Fail("an owner has been silent for repl-timeout");
    }
  }

  // OutputFeed.
  void Fill(OutputBuffer& output) override {
    if (!begun_ || ended_) return;
    while (!parts_.empty() && parts_.front().ended()) parts_.pop_front();
    if (!parts_.empty()) return Write(output, parts_.front().Take());
    Write(output, std::string(1, static_cast<char>(RdbOpcode::kEof)));
    std::string checksum;
    AppendU64(&checksum, checksum_);
    output.Append(checksum);
    ended_ = client_.close_after_reply = true;
  }
  size_t waiting_bytes() const override { return 0; }
  void OnReply(std::string_view /*command*/, const OutputBuffer& /*reply*/) override {}
  void OnGone() override {
    client_.feed = nullptr;
    owner_.exports_.erase(client_.id());
  }

 private:
  bool IsAwaited(const FilePart& part) const {
    return begun_ ? &part == &parts_.front() : !part.begun();
  }

  void Poll() {
    for (const FilePart& part : parts_) {
      if (!part.error().empty()) return Fail(part.error());
    }
    if (!begun_ && !ended_ && std::ranges::all_of(parts_, &FilePart::begun)) WriteBeginning();
    client_.host()->Flush(client_);
  }

  // A part with expiring fields has Valkey's header, which sorts last and covers the other forms.
  void WriteBeginning() {
    begun_ = true;
    std::string header = absl::StrFormat("REDIS%04d", kRdbVersionWritten);
    uint64_t size = header.size() + libraries_.size() + FilePart::kEndBytes;
    for (const FilePart& part : parts_) {
      header = std::max(header, part.header());
      size += part.size();
    }
    client_.output.Append(StrCat("$", size, "\r\n"));
    Write(client_.output, header + std::exchange(libraries_, {}));
  }

  void Write(OutputBuffer& output, std::string bytes) {
    checksum_ = Crc64(checksum_, bytes);
    if (!bytes.empty()) output.AppendOwned(std::move(bytes));
  }

  // A client that has a part of the file notices that it is shorter than announced.
  void Fail(std::string_view why) {
    if (std::exchange(ended_, true)) return;
    owner_.deps_.links.log.Warning(StrCat("No RDB file for ", client_.address, ": ", why));
    if (!begun_) client_.reply().Error(StrCat("ERR no RDB file: ", why));
    client_.host()->Close(client_, /*after_replies=*/true);
  }

  FileExports& owner_;
  Client& client_;
  std::string libraries_;
  std::deque<FilePart> parts_;  // Those that the client has not got completely.
  uint64_t checksum_ = 0;
  int64_t heard_ms_ = 0;
  bool begun_ = false;
  bool ended_ = false;
};

FileExports::FileExports(Dependencies dependencies) : deps_(std::move(dependencies)) {}

FileExports::~FileExports() = default;

absl::Status FileExports::AskOwners(const Client& client, Export& file) const {
  std::map<const slots::NodeInfo*, std::string> wanted;  // Lists of "slot:number".
  for (const auto& [number, slot] : deps_.catalog.NamespaceOf(client)) {
    const slots::NodeInfo* owner = deps_.state.map().PrimaryOf(slot);
    if (owner == nullptr) return absl::UnavailableError(StrCat("database ", number, " is down"));
    wanted[owner] += StrCat(slot, ":", number, " ");
  }
  const std::string secret = deps_.links.secret();
  if (secret.empty() && !wanted.empty()) return absl::UnavailableError(ToAbsl(kNoInternalSecret));
  for (const auto& [owner, databases] : wanted) {
    std::string requests = InternalLogin(secret);
    AppendRequest(requests, {"REPLCONF", "primary-id", owner->id.ToHex(), "rdb-only", "1",
                             "rdb-whole-databases", databases});
    file.Add({owner->ip, slots::ClientPort(*owner, deps_.engine.config.tls_replication),
              std::move(requests)});
  }
  return absl::OkStatus();
}

void FileExports::Begin(Client& client) {
  const auto refuse = [&client](const absl::Status& status) {
    client.reply().Error(StrCat("ERR no RDB file: ", status.message()));
  };
  if (!deps_.catalog.IsCurrent()) {
    return refuse(absl::UnavailableError("this node does not reach a majority of the cluster"));
  }
  absl::StatusOr<std::string> libraries =
      LibraryRecords(deps_.state.picture(), client.single.tenant());
  if (!libraries.ok()) return refuse(libraries.status());
  auto file = std::make_unique<Export>(*this, client, *std::move(libraries));
  if (client.single.file == SinglePortState::File::kAll) {
    if (const absl::Status asked = AskOwners(client, *file); !asked.ok()) return refuse(asked);
  }
  exports_.emplace(client.id(), std::move(file)).first->second->Start();
}

void FileExports::Tick() {
  for (const auto& [id, file] : exports_) file->Tick();
}

}  // namespace slotmesh::node
