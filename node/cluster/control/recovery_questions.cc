#include "node/cluster/control/recovery_questions.h"

#include "slots/encoding.h"

namespace slotmesh::node {
namespace {

constexpr uint8_t kRecoveryVersion = 1;

void ReadVersion(slots::Reader& reader) {
  uint8_t version = 0;
  reader(version);
  if (version != kRecoveryVersion) reader.Fail("the version is unknown");
}

// All fields except the voters.
template <typename Archive, typename Answer>
void AnswerFields(Archive& a, Answer& x) {
  auto& s = x.standing;
  a(s.node, s.server, s.votes, s.generation, s.sequence, s.views, s.last_term, s.last_index,
    x.saw_majority, x.surveying);
}

}  // namespace

std::string Encode(const RecoveryRequest& request) {
  slots::Writer writer;
  writer(kRecoveryVersion, request.node, request.log);
  return writer.Take();
}

std::string Encode(const StandingAnswer& answer) {
  slots::Writer writer;
  writer(kRecoveryVersion);
  AnswerFields(writer, answer);
  writer.PutVarint(answer.standing.voters.size());
  for (const ledger::Server& voter : answer.standing.voters) writer(voter.id, voter.node);
  return writer.Take();
}

absl::StatusOr<RecoveryRequest> DecodeRecoveryRequest(std::string_view bytes) {
  slots::Reader reader(bytes);
  ReadVersion(reader);
  RecoveryRequest request;
  reader(request.node, request.log);
  absl::Status status = reader.Finish("recovery request");
  if (!status.ok()) return status;
  return request;
}

absl::StatusOr<StandingAnswer> DecodeStandingAnswer(std::string_view bytes) {
  slots::Reader reader(bytes);
  ReadVersion(reader);
  StandingAnswer answer;
  AnswerFields(reader, answer);
  for (uint64_t count = reader.GetVarint(); count > 0 && reader.ok(); --count) {
    ledger::Server& voter = answer.standing.voters.emplace_back();
    reader(voter.id, voter.node);
  }
  absl::Status status = reader.Finish("standing");
  if (!status.ok()) return status;
  return answer;
}

}  // namespace slotmesh::node
