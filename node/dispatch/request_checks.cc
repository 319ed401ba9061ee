#include "node/dispatch/request_checks.h"

#include "node/dispatch/any_command.h"
#include "node/dispatch/module_call.h"
#include "node/dispatch/request_keys.h"
#include "node/dispatch/script_errors.h"
#include "node/engine/access_control.h"
#include "node/engine/client_limit.h"
#include "node/engine/command_context.h"
#include "node/engine/memory_limit.h"
#include "node/engine/request_place.h"
#include "node/engine/script_run.h"
#include "node/engine/single_port.h"
#include "node/engine/too_few_copies.h"
#include "node/resp/errors.h"
#include "node/types/extension_type.h"
#include "slots/base/strings.h"
#include "slots/whole_slots.h"

namespace slotmesh::node {
namespace {

using Code = RefusalCode;
constexpr std::nullopt_t kPass = std::nullopt;

// These two are cold, so that the compiler moves every refusing branch off the path of a request
// that passes.
[[gnu::cold, gnu::noinline]] Verdict Refused(Code code, std::string_view text) {
  return Refusal(code, text);
}
[[gnu::cold, gnu::noinline]] Verdict Wait(ParkReason reason) { return Refusal::Wait(reason); }

bool CanWait(const Request& r) {
  return r.origin == RequestOrigin::kClient && r.client.host() != nullptr;
}

// --- The form of the request. These checks come first, because the others need the command. ---

Verdict CommandExists(Request& r) {
  if (r.command != nullptr) return kPass;
  return Refused(Code::kUnknownCommand, UnknownCommand(r.args));
}

Verdict CommandIsVisible(Request& r) {
  if (r.client.Sees(*r.command)) return kPass;
  return Refused(Code::kUnknownCommand, UnknownCommand(r.args));
}

Verdict CommandIsNotReplaced(Request& r) {
  if (!IsExtensionRow(r.command->spec())) return kPass;
  const Command* current = r.engine.registry.FindOriginal(r.command->full_name());
  if (current != nullptr && &current->spec() == &r.command->spec()) return kPass;
  return Refused(Code::kUnknownCommand,
                 "ERR a module has replaced the command since it was queued");
}

// A container accepts no arguments except subcommands, even if it also works alone (COMMAND).
Verdict SubcommandExists(Request& r) {
  const Command& command = *r.command;
  if (!command.subcommands().empty() && r.args.size() >= 2) {
    return Refused(Code::kUnknownSubcommand, UnknownSubcommand(command.full_name(), r.args[1]));
  }
  if (command.spec().handler != nullptr) return kPass;
  return Refused(Code::kMissingSubcommand, WrongArity(command.full_name()));
}

Verdict ArityFits(Request& r) {
  if (r.command->spec().arity.Accepts(r.args.size())) return kPass;
  return Refused(Code::kWrongArity, WrongArity(r.command->full_name()));
}

// --- The caller. ---

Verdict AllowedInTransaction(Request& r) {
  if (!r.client.transaction.active || !Has(r.command->flags(), Flag::kNoMulti)) return kPass;
  return Refused(Code::kNotInThisState, StrCat("ERR Command '", r.command->full_name(),
                                               "' not allowed inside a transaction"));
}

Verdict AllowedWhileSubscribed(Request& r) {
  if (r.client.subscriptions == nullptr || r.client.reply().resp3() ||
      Has(r.command->flags(), Flag::kWhileSubscribed)) {
    return kPass;
  }
  return Refused(Code::kNotInThisState, NotWhileSubscribed(r.command->full_name()));
}

// Redis treats a monitor as a kind of replica and uses the same error for both.
Verdict AllowedForReplicas(Request& r) {
  if (!r.client.monitor && !r.client.is_replica) return kPass;
  if (!Has(r.command->flags(), kHasEffects | Flag::kReadOnly)) return kPass;
  return Refused(Code::kNotInThisState, "ERR Replica can't interact with the keyspace");
}

Verdict AllowedInScripts(Request& r) {
  if (!Has(r.flags(), Flag::kNoScript) || r.engine.scripts_unrestricted) return kPass;
  return Refused(Code::kNotForScripts, errors::kNotFromScript);
}

Verdict LoggedIn(Request& r) {
  if (!NeedsLogin(r.engine, r.client, r.command)) return kPass;
  Refusal refusal(Code::kLoginNeeded, errors::kNoAuth);
  refusal.acl.denial = AclDenial::kAuth;
  return refusal;
}

AclLog::Context AclContextOf(const Request& r) {
  if (r.origin == RequestOrigin::kScript) return AclLog::Context::kLua;
  if (r.origin == RequestOrigin::kModule) {
    // A module's scripting language calls from inside EVAL or FCALL, which are not its commands.
    const CommandContext* caller = r.engine.running.context;
    const bool script = r.engine.script != nullptr && caller != nullptr &&
                        !Has(caller->command().flags(), Flag::kModule);
    return script ? AclLog::Context::kScript : AclLog::Context::kModule;
  }
  const bool multi = r.origin == RequestOrigin::kExec || r.client.transaction.active;
  return multi ? AclLog::Context::kMulti : AclLog::Context::kTopLevel;
}

// Also records a denial in the ACL LOG.
Verdict UserMayRun(Request& r) {
  const AclUser* user = r.client.user.get();
  if (user == nullptr || user->unrestricted()) return kPass;
  const AclVerdict acl = AccessControl::Check(r.client, *r.command, r.args, r.origin);
  if (acl.allowed()) return kPass;
  r.engine.access.Report(r.client, acl, *r.command, r.args, AclContextOf(r));
  Refusal refusal(Code::kAccessDenied,
                  AccessControl::Explain(acl, *user, *r.command, r.args, /*detail=*/false));
  refusal.acl = acl;
  return refusal;
}

Verdict ScriptMayWrite(Request& r) {
  if (r.script == nullptr || !r.script->read_only || !Has(r.flags(), kHasEffects)) return kPass;
  return Refused(Code::kCallerMayNotWrite, errors::kScriptReadOnly);
}

Verdict ModuleMayHaveEffects(Request& r) {
  if (!r.call->no_effects || !Has(r.flags(), kHasEffects | Flag::kNoScript)) return kPass;
  return Refused(Code::kCallerMayNotWrite, StrCat("ERR Command '", r.command->full_name(),
                                                  "' was called while a key is being removed."));
}

Verdict ModuleMayWrite(Request& r) {
  if (!r.call->no_writes || !Has(r.flags(), Flag::kWrite)) return kPass;
  return Refused(Code::kCallerMayNotWrite, StrCat("ERR Write command '", r.command->full_name(),
                                                  "' was called while write is not allowed."));
}

// --- Routing. ---

[[gnu::flatten]] Verdict SlotIsServed(Request& r) {
  // A standalone server skips the search for the keys.
  if (!r.engine.role->in_cluster()) return kPass;
  const SlotRequest request{.command = *r.command,
                            .args = r.args,
                            .flags = r.flags(),
                            .keys = SlotsOf(r),
                            .origin = r.origin,
                            .now_ms = r.engine.now_ms};
  r.slot = request.keys.slot;
  constexpr Flag kUsesKeys = Flag::kWrite | Flag::kReadOnly | Flag::kTouchesArbitraryKeys;
  if (r.slot == kNoSlot && !Has(request.flags, kUsesKeys)) return kPass;
  return r.engine.role->Admit(request, r.client);
}

// `admit_write` is asked even if routing refuses, so that it drops what the module then replicates.
Verdict SlotIsServedToModule(Request& r) {
  Verdict routing = SlotIsServed(r);
  const bool asks = Has(r.flags(), Flag::kWrite) && !r.call->dry_run && r.call->admit_write;
  const bool admitted = !asks || r.call->admit_write(r.slot);
  return routing || admitted ? routing : Refused(Code::kTryAgain, errors::kTryAgain);
}

Verdict OfferedOnThisPort(Request& r) {
  if (!r.client.single_port || PlaceOf(*r.command) != CommandPlace::kNotOnSinglePort) return kPass;
  // Clients that probe for a cluster look for this very text.
  if (r.command->spec().group == "cluster") {
    return Refused(Code::kNotInThisState, errors::kClusterDisabled);
  }
  return Refused(Code::kNotInThisState,
                 StrCat("ERR '", r.command->full_name(),
                        "' is not available on the single port; use the node's ordinary port"));
}

// Such a node would act as an empty server (SAFETY 53). A login passes, because clients take its
// failure for a wrong password. A proxy client returns its requests to the client's own node.
Verdict NodeIsInCluster(Request& r) {
  if (r.engine.single_port->IsInFormedCluster() || r.client.single.is_proxy ||
      Has(r.command->flags(), Flag::kNoAuth)) {
    return kPass;
  }
  r.client.close_after_reply = true;
  return Refused(Code::kClusterDown, "CLUSTERDOWN This node belongs to no formed cluster");
}

// Never refuses. The checks and the handler need the index of the selected database.
Verdict ResolveDatabase(Request& r) {
  r.engine.single_port->Resolve(r.client);
  return kPass;
}

Verdict OwnerIsHere(Request& r) { return r.engine.single_port->Admit(r); }

// A module that is notified of a key miss may run in a database that does not exist yet.
Verdict DatabaseExists(Request& r) {
  if (r.client.database != kAbsentDatabase) return kPass;
  return Refused(Code::kCallerMayNotWrite, "ERR the selected database does not exist yet");
}

// The first key that a script uses fixes its slot, unless it declared keys.
Verdict ScriptStaysInSlot(Request& r) {
  if (r.script == nullptr || r.slot == kNoSlot || slots::IsWholeSlot(r.slot)) return kPass;
  if (r.script->slot == kNoSlot) r.script->slot = r.slot;
  if (!r.script->one_slot || r.script->slot == r.slot) return kPass;
  return Refused(Code::kOtherSlotInScript, errors::kScriptOtherSlot);
}

// Outside cluster mode, a replica redirects the clients that declared CLIENT CAPA redirect.
Verdict NotForThePrimary(Request& r) {
  const Engine& engine = r.engine;
  if (!engine.replication.is_replica || !r.client.understands_redirect ||
      engine.role->in_cluster()) {
    return kPass;
  }
  const Flag flags = r.flags();
  if (!Has(flags, Flag::kWrite) && (!Has(flags, Flag::kReadOnly) || r.client.readonly))
    return kPass;
  // During a failover the next primary is not known yet.
  const bool fails_over = engine.pause.purpose(engine.now_ms) == Pause::Purpose::kFailover;
  if (fails_over || engine.pause.Holds(flags, engine.now_ms)) {
    return Wait(ParkReason::kPause);
  }
  return Refused(Code::kRedirect, StrCat("REDIRECT ", engine.replication.primary));
}

// --- Memory. ---

// Runs before eviction, so that no key is evicted to make room for a client that will be closed.
Verdict ClientFitsLimit(Request& r) {
  if (r.engine.client_limit == nullptr) return kPass;
  r.engine.client_limit->Update(r.client);
  r.engine.client_limit->Enforce();
  if (!r.client.close_now) return kPass;
  return Refused(Code::kClosed, {});
}

bool MemoryAwaitsFrees(const Engine& engine) {
  return engine.config.maxmemory != 0 && engine.memory_limit != nullptr &&
         engine.memory_limit->awaits_frees();
}

// Every request triggers eviction, except while a script runs. Reads and deletes always pass,
// because clients use them to make room.
[[gnu::flatten]] Verdict MemoryAfterEviction(Request& r) {
  Engine& engine = r.engine;
  if (engine.replication.is_replica && engine.config.replica_ignore_maxmemory) return kPass;
  if (!MemoryIsFull(r.engine, r.client.database, /*evict=*/engine.script == nullptr)) {
    if (!MemoryAwaitsFrees(engine)) [[likely]]
      return kPass;
    // A script that declares no flags may need memory, and cannot wait once it runs.
    const bool script = Has(r.flags(), Flag::kMayReplicate) && Has(r.flags(), Flag::kNoScript);
    if ((script || Has(r.flags(), Flag::kDenyOom)) && CanWait(r)) return Wait(ParkReason::kFrees);
  }
  if (!Has(r.flags(), Flag::kDenyOom)) return kPass;
  return Refused(Code::kOutOfMemory, errors::kOom);
}

// A script that has written may exceed maxmemory, because a half-applied script is worse.
Verdict MemoryForInnerCall(Request& r) {
  const bool limited = (r.call != nullptr && r.call->respect_memory) ||
                       (r.script != nullptr && !r.script->allow_oom && !r.script->wrote);
  if (!limited || !Has(r.flags(), Flag::kDenyOom)) return kPass;
  const bool evict = r.call != nullptr && r.call->measure_memory;
  if (!MemoryIsFull(r.engine, r.client.database, evict) && !MemoryAwaitsFrees(r.engine)) {
    return kPass;
  }
  return Refused(Code::kOutOfMemory, errors::kOom);
}

// --- The state of the server. ---

Verdict NoScriptIsBusy(Request& r) {
  const ScriptRun* run = r.engine.script;
  if (run == nullptr || !run->busy || Has(r.command->flags(), Flag::kAllowBusy)) return kPass;
  // While a script from the append-only file runs, clients get LOADING from DataIsLoaded.
  if (r.engine.loading.active && !Has(r.command->flags(), Flag::kLoading)) return kPass;
  if (!run->busy_error.empty()) return Refused(Code::kBusy, run->busy_error);
  return Refused(Code::kBusy, run->eval ? errors::kBusyScript : errors::kBusyFunction);
}

Verdict ServerTakesWrites(Request& r) {
  if (!Has(r.flags(), Flag::kWrite)) return kPass;
  const Engine& engine = r.engine;
  if (!engine.disk_refusal.empty()) return Refused(Code::kWritesRefused, engine.disk_refusal);
  if (engine.replication.is_replica) {
    if (!engine.config.replica_read_only) return kPass;
    return Refused(Code::kWritesRefused, errors::kReadOnly);
  }
  if (TooFewReplicas(engine)) return Refused(Code::kWritesRefused, errors::kNoReplicas);
  if (TooFewInSync(engine, r.client))
    return Refused(Code::kWritesRefused, errors::kNotEnoughInSync);
  return kPass;
}

Verdict MembersKnowTypes(Request& r) {
  if (!Has(r.flags(), Flag::kWrite)) return kPass;
  uint32_t protocol = 0;
  AnyCommand(r, [&](const Command& command, Args) {
    if (IsExtensionRow(command.spec()) && Has(command.flags(), Flag::kWrite))
      protocol = std::max({protocol, command.spec().protocol, kExtensionTypesProtocol});
    return false;
  });
  return protocol == 0 ? kPass : r.engine.role->AdmitExtensionWrite(protocol);
}

Verdict DataIsNotStale(Request& r) {
  if (!r.engine.replication.stale || r.engine.config.replica_serve_stale_data) return kPass;
  if (!AnyLacks(r, Flag::kStale)) return kPass;
  return Refused(Code::kStale, errors::kMasterDown);
}

Verdict DataIsLoaded(Request& r) {
  const LoadProgress& loading = r.engine.loading;
  if (!loading.any()) return kPass;
  if (loading.beside ? !AnyHas(r, Flag::kNoAsyncLoading) : !AnyLacks(r, Flag::kLoading)) {
    return kPass;
  }
  return Refused(Code::kLoading, errors::kLoading);
}

Verdict NotPaused(Request& r) {
  if (!r.engine.pause.Holds(r.flags(), r.engine.now_ms) || r.client.is_replica) return kPass;
  return Wait(ParkReason::kPause);
}

// CLIENT PAUSE also holds the requests that this node would relay. Its other pauses concern only
// its own data.
Verdict ClientsNotPaused(Request& r) {
  const Pause& pause = r.engine.pause;
  if (!pause.Holds(r.flags(), r.engine.now_ms)) return kPass;
  if (pause.purpose(r.engine.now_ms) != Pause::Purpose::kClients) return kPass;
  return Wait(ParkReason::kPause);
}

// Messages and changes for all nodes would be lost before a started node has reached the others.
// Until it knows the tenants, a tenant's channels and scripts would mix with the shared ones.
Verdict NodeHasJoined(Request& r) {
  SinglePort& port = *r.engine.single_port;
  const bool reaches = port.HasMetPeers();
  const bool knows_tenants = port.KnowsTenants();
  if (reaches && knows_tenants) return kPass;
  const auto waits = [&](const Command& command, Args) {
    if (Has(command.acl(), Acl::kPubSub | Acl::kScripting)) return true;
    return !reaches && PlaceOf(command) == CommandPlace::kEveryNode;
  };
  return AnyCommand(r, waits) ? Wait(ParkReason::kStart) : kPass;
}

Verdict NoKeyIsHeld(Request& r) {
  const HeldKeys& held = r.engine.held_keys;
  if (!held.any() || r.is_queued()) return kPass;
  const auto is_held = [&held](std::string_view key) { return held.Contains(key); };
  if (!ChangesKey(r, is_held)) return kPass;
  return CanWait(r) ? Wait(ParkReason::kHeldKey) : Refused(Code::kKeyHeld, errors::kKeyHeld);
}

// Never refuses. After its first write a script cannot be killed, even if routing refuses the
// write.
Verdict NoteScriptWrite(Request& r) {
  if (Has(r.flags(), Flag::kWrite)) r.script->wrote = true;
  return kPass;
}

// --- The limits of the user. ---

bool HasLimits(const Request& r) {
  return r.client.account != nullptr && r.client.account->limited();
}

// Limits apply to the use of keys, channels, scripts and modules. Logins, health checks, the slot
// map, replication and administration pass, and so do the keys of a slot move. A request that has
// begun passes too.
bool LimitsApply(const Request& r) {
  constexpr Flag kUsesData = kHasEffects | Flag::kReadOnly | Flag::kPubSub | Flag::kModule;
  constexpr Flag kPasses = Flag::kAdmin | Flag::kAsking | Flag::kMigrate;
  const Flag flags = r.command->flags();
  if (r.client.rerun.active || r.client.transaction.running || Has(flags, kPasses)) return false;
  if (Has(flags, kUsesData)) return true;
  // SCRIPT KILL is the only command of scripts that a busy node allows.
  if (Has(r.command->acl(), Acl::kScripting)) return !Has(flags, Flag::kAllowBusy);
  return Has(r.flags(), kUsesData | Flag::kScriptRunner);
}

// Most logins beyond the limit fail. A certificate, a module and `default` need no such login.
Verdict ConnectionHasPlace(Request& r) {
  UserAccount& account = *r.client.account;
  if (!r.client.exceeds_connection_limit || account.TakePlace(r.client) || !LimitsApply(r))
    return kPass;
  return Refused(Code::kTooManyConnections, AccessControl::TooManyConnections(account));
}

// A transaction waits as a whole, at its EXEC.
Verdict UserHasTokens(Request& r) {
  if (r.is_queued() || !LimitsApply(r)) return kPass;
  const Transaction& transaction = r.client.transaction;
  const size_t commands = transaction.active ? transaction.queued.size() : 1;
  if (r.client.account->Admit(r.client, commands, r.engine.turn_ns)) return kPass;
  return Wait(ParkReason::kUserLimit);
}

// --- Lists. They are template arguments, so that the compiler can inline every check. ---

template <auto kFirst, auto... kRest>
[[gnu::always_inline, gnu::flatten]] inline Verdict InOrder(Request& r) {
  if (Verdict verdict = kFirst(r)) [[unlikely]]
    return verdict;
  if constexpr (sizeof...(kRest) == 0) {
    return kPass;
  } else {
    return InOrder<kRest...>(r);
  }
}

template <auto kCondition, auto... kChecks>
[[gnu::always_inline, gnu::flatten]] inline Verdict If(Request& r) {
  if (!kCondition(r)) return kPass;
  return InOrder<kChecks...>(r);
}

bool IsWrite(const Request& r) { return Has(r.flags(), Flag::kWrite); }
bool IsAdministrative(const Request& r) { return Has(r.flags(), Flag::kAdmin); }
bool BeforeFirstWrite(const Request& r) { return !r.script->wrote; }
bool IsNewScript(const Request& r) { return !r.script->replayed; }
bool ByScriptRules(const Request& r) { return r.call->script_rules; }
bool AsUser(const Request& r) { return r.call->check_access; }
bool ObeysRouting(const Request& r) { return r.call->obeys_routing; }

// The state of the client's node does not matter to a request that uses no data or is only queued.
// An exception is loading, during which SAVE would replace the file with a part of it.
// clang-format off
[[gnu::flatten, gnu::noinline]] Verdict CheckSinglePortRequest(Request& request) {
  if (Verdict verdict = InOrder<CommandExists,
                                CommandIsVisible,
                                SubcommandExists,
                                ArityFits,
                                AllowedInTransaction,
                                LoggedIn,
                                UserMayRun,
                                OfferedOnThisPort,
                                NodeIsInCluster,
                                AllowedWhileSubscribed,
                                AllowedForReplicas,
                                ClientFitsLimit,
                                If<HasLimits, ConnectionHasPlace>,
                                ResolveDatabase>(request)) {
    return verdict;
  }
  if (request.is_queued()) return kPass;
  const CommandPlace place = PlaceOfRequest(request.client, *request.command, request.args);
  if (place != CommandPlace::kOwner) {
    if (Verdict verdict = InOrder<NoScriptIsBusy,
                                  If<IsAdministrative, DataIsLoaded>,
                                  NotPaused>(request)) {
      return verdict;
    }
    // A node that runs a busy script neither relays nor waits.
    if (request.engine.script != nullptr) return kPass;
    if (place == CommandPlace::kOwnersNode) return OwnerIsHere(request);
    return InOrder<NodeHasJoined, If<HasLimits, UserHasTokens>>(request);
  }
  return InOrder<ClientsNotPaused,
                 OwnerIsHere,
                 NoScriptIsBusy,
                 MemoryAfterEviction,
                 ServerTakesWrites,
                 MembersKnowTypes,
                 NotPaused,
                 NoKeyIsHeld,
                 If<HasLimits, UserHasTokens>>(request);
}
// clang-format on

}  // namespace

// The order decides which error a caller sees when several apply. It follows Redis for each origin.
// The hot lists are flattened, because a call for each check measurably slows a pipelined GET.
// clang-format off
[[gnu::flatten]] Verdict CheckClientRequest(Request& request) {
  if (request.client.single_port) [[unlikely]] return CheckSinglePortRequest(request);
  return InOrder<CommandExists,
                 CommandIsVisible,
                 SubcommandExists,
                 ArityFits,
                 AllowedInTransaction,
                 LoggedIn,
                 UserMayRun,
                 SlotIsServed,
                 NotForThePrimary,
                 NoScriptIsBusy,
                 ClientFitsLimit,
                 MemoryAfterEviction,
                 ServerTakesWrites,
                 MembersKnowTypes,
                 AllowedWhileSubscribed,
                 AllowedForReplicas,
                 DataIsNotStale,
                 DataIsLoaded,
                 NotPaused,
                 NoKeyIsHeld,
                 If<HasLimits, ConnectionHasPlace, UserHasTokens>>(request);
}

// EXEC has passed the client's list with the flags and keys of all queued commands.
Verdict CheckQueuedCommand(Request& request) {
  return InOrder<CommandIsNotReplaced, UserMayRun>(request);
}

[[gnu::flatten]] Verdict CheckScriptCall(Request& request) {
  return InOrder<CommandExists,
                 SubcommandExists,
                 ArityFits,
                 AllowedInScripts,
                 OfferedOnThisPort,
                 DataIsNotStale,
                 LoggedIn,
                 UserMayRun,
                 ScriptMayWrite,
                 If<IsNewScript, If<BeforeFirstWrite, ServerTakesWrites>, MembersKnowTypes>,
                 MemoryForInnerCall,
                 NoKeyIsHeld,
                 NoteScriptWrite,
                 If<IsNewScript, SlotIsServed, ScriptStaysInSlot>>(request);
}

[[gnu::flatten]] Verdict CheckModuleCall(Request& request) {
  return InOrder<CommandExists,
                 SubcommandExists,
                 CommandIsVisible,
                 ArityFits,
                 If<ByScriptRules, AllowedInScripts>,
                 MemoryForInnerCall,
                 ModuleMayHaveEffects,
                 ScriptMayWrite,
                 ModuleMayWrite,
                 If<IsWrite, DatabaseExists>,
                 If<ByScriptRules, If<ObeysRouting, ServerTakesWrites, DataIsNotStale>>,
                 If<AsUser, LoggedIn, UserMayRun>,
                 If<IsWrite, NoKeyIsHeld>,
                 If<ObeysRouting, MembersKnowTypes, SlotIsServedToModule,
                    ScriptStaysInSlot>>(request);
}

// The command was admitted where it first ran. To refuse it here would make the copies differ.
[[gnu::flatten]] Verdict CheckReplayedCommand(Request& request) {
  return InOrder<CommandExists,
                 SubcommandExists,
                 ArityFits>(request);
}

Verdict CheckWaitingRequest(Request& request) {
  if (request.client.single_port) return InOrder<ResolveDatabase, OwnerIsHere>(request);
  return InOrder<SlotIsServed>(request);
}
// clang-format on

bool MayRelayToo(Request& r) {
  if (InOrder<CommandExists, CommandIsVisible, SubcommandExists, ArityFits, LoggedIn>(r)) {
    return false;
  }
  const AclUser* user = r.client.user.get();
  return PlaceOfRequest(r.client, *r.command, r.args) == CommandPlace::kOwner &&
         !ClientsNotPaused(r).has_value() &&
         (user == nullptr ||
          AccessControl::Check(r.client, *r.command, r.args, r.origin).allowed());
}

slots::KeySlots SlotsOf(const Request& request) {
  slots::KeySlots slots;
  if (request.engine.keyspace.IsWhole(request.client.database)) [[unlikely]] {
    const int slot = request.client.database;
    if (slots::IsWholeSlot(slot) && PlaceOf(*request.command) == CommandPlace::kOwner) {
      slots.Add(static_cast<slots::Slot>(slot));
    }
    return slots;
  }
  if (request.single_key == nullptr) return SlotsOfAllKeys(request);
  slots.Add(static_cast<slots::Slot>(request.single_key->slot));
  return slots;
}

bool NeedsLogin(const Engine& engine, const Client& client, const Command* command) {
  return !client.authenticated && (command == nullptr || !Has(command->flags(), Flag::kNoAuth)) &&
         engine.access.default_needs_login();
}

}  // namespace slotmesh::node
