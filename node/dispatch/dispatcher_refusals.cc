// What a refusal causes: a wait or an error reply, and the end of MULTI.
#include <string>
#include <utility>

#include "node/dispatch/dispatcher.h"
#include "node/dispatch/refusal_wording.h"
#include "node/engine/access_control.h"
#include "node/resp/errors.h"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

// True for the first word of an HTTP POST request, and of a header that every HTTP request has. A
// web page can make its visitor's browser send any text to a server on the visitor's machine. The
// lines of its body would run as inline commands.
bool IsOfHttp(std::string_view word) {
  return EqualsIgnoreCase(word, "post") || EqualsIgnoreCase(word, "host:");
}

// The command whose statistics count the refusal. Null if the caller named no command it can see.
const Command* RefusedCommand(const Request& request, RefusalCode code) {
  const bool unknown =
      code == RefusalCode::kUnknownCommand ||
      (code == RefusalCode::kUnknownSubcommand && request.origin != RequestOrigin::kScript);
  return unknown ? nullptr : request.command;
}

}  // namespace

Dispatcher::Result Dispatcher::Refuse(const Request& request, const Refusal& refusal) {
  Client& client = request.client;
  if (refusal.code == RefusalCode::kRelay) return Relay(request);
  if (refusal.code == RefusalCode::kWait && refusal.waits_for == ParkReason::kUserLimit) {
    engine_.access.accounts().Delay(client, request.args);
    return Result::kWaits;
  }
  if (refusal.code == RefusalCode::kWait) {
    const int slot = refusal.waits_for == ParkReason::kFence ? request.slot : kNoSlot;
    engine_.parking.Park(client, request.args, refusal.waits_for, slot, engine_.now_ms);
    return Result::kWaits;
  }
  const uint64_t reply_begin = client.output.end_position();
  if (refusal.code == RefusalCode::kUnknownCommand && request.origin == RequestOrigin::kClient &&
      IsOfHttp(request.args[0])) {
    CloseHttpClient(client);
  } else if (refusal.code != RefusalCode::kClosed) {
    ReplyRefusal(request, refusal);
  }
  return Finish(client, reply_begin);
}

void Dispatcher::ReplyRefusal(const Request& request, const Refusal& refusal) {
  Client& client = request.client;
  const Command* command = RefusedCommand(request, refusal.code);
  const std::string text = ErrorText(request, refusal);
  accounting_.RecordRefusal(request, command, refusal, text);
  const bool is_exec = command != nullptr && Has(command->flags(), Flag::kRunsTransaction) &&
                       refusal.code != RefusalCode::kNotForScripts;
  if (is_exec) {
    DiscardTransaction(client);
  } else if (client.transaction.active) {
    client.transaction.poisoned = true;
  }
  if (is_exec && !IsRouting(refusal.code)) {
    constexpr std::string_view kGeneric = "ERR ";
    const size_t skipped = text.starts_with(kGeneric) ? kGeneric.size() : 0;
    client.reply().Error(StrCat(errors::kExecAbortBecause, text.substr(skipped)));
  } else {
    client.reply().Error(text);
  }
  accounting_.CountErrors(client, nullptr);
}

void Dispatcher::CloseHttpClient(Client& client) {
  client.close_now = true;
  if (!on_http_client_ || engine_.now_ms < next_http_note_ms_) return;
  next_http_note_ms_ = engine_.now_ms + kHttpNoteMillis;
  on_http_client_(client);
}

bool Dispatcher::CheckQueued(Client& client, const Command& command, Args args) {
  Request request{engine_, client, &command, args, RequestOrigin::kExec};
  const Verdict refusal = CheckQueuedCommand(request);
  if (refusal) client.reply().Error(ErrorText(request, *refusal));
  return !refusal;
}

void Dispatcher::RefuseParked(Client& client, std::string_view error) {
  const OwnedArgs words = std::exchange(client.parked, OwnedArgs());
  const Request request{engine_, client, engine_.registry.Resolve(words.view()), words.view(),
                        RequestOrigin::kClient};
  Refuse(request, Refusal(RefusalCode::kTryAgain, error));
  client.host()->Resume(client);
}

void Dispatcher::DiscardTransaction(Client& client) {
  client.transaction = Transaction();
  engine_.watches.Forget(client);
}

}  // namespace slotmesh::node
