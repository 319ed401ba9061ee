// The rows of CLIENT.
#include "node/commands/connection/client.h"
#include "node/commands/connection/client_handlers.h"
#include "node/dispatch/every_node.h"

namespace slotmesh::node {
namespace {

constexpr CommandSpec kClientSubcommands[] = {
    {
        .name = "caching",
        .handler = &ClientCaching,
        .arity = Arity::Exactly(3),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "6.0.0",
        .summary = "Whether the next command tracks the keys that it reads.",
        .complexity = "O(1)",
        .arguments = "mode<!YES|!NO>",
    },
    {
        .name = "capa",
        .handler = &ClientCapa,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "8.0.0",
        .summary = "Says what the client understands.",
        .complexity = "O(1)",
        .arguments = "capability+",
    },
    {
        .name = "getname",
        .handler = &ClientGetName,
        .arity = Arity::Exactly(2),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "2.6.9",
        .summary = "The name of this connection.",
        .complexity = "O(1)",
    },
    {
        .name = "getredir",
        .handler = &ClientGetRedir,
        .arity = Arity::Exactly(2),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "6.0.0",
        .summary = "The client that gets the tracking messages of this connection.",
        .complexity = "O(1)",
    },
    {
        .name = "help",
        .handler = &ClientHelp,
        .arity = Arity::Exactly(2),
        .flags = Flag::kLoading | Flag::kStale,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "5.0.0",
        .summary = "Lists the subcommands.",
        .complexity = "O(1)",
    },
    {
        .name = "id",
        .handler = &ClientId,
        .arity = Arity::Exactly(2),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "5.0.0",
        .summary = "The id of this connection.",
        .complexity = "O(1)",
    },
    {
        .name = "import-source",
        .handler = &ClientImportSource,
        .arity = Arity::Exactly(3),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "8.1.0",
        .summary = "Marks this connection as the source of an import.",
        .complexity = "O(1)",
        .arguments = "enabled<!ON|!OFF>",
    },
    {
        .name = "info",
        .handler = &ClientInfo,
        .arity = Arity::Exactly(2),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale,
        .acl = Acl::kConnection,
        .tips = {"nondeterministic_output"},
        .group = "connection",
        .since = "6.2.0",
        .summary = "This connection as CLIENT LIST shows it.",
        .complexity = "O(1)",
    },
    {
        .name = "kill",
        .handler = &ClientKill,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kAdmin | Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAudited,
        .place = CommandPlace::kAllNodes,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "2.4.0",
        .summary = "Closes connections.",
        .complexity = "O(N) where N is the number of client connections",
        .history = {{"2.8.12", "Takes options instead of an address."},
                    {"2.8.12", "`ID` chooses by id."},
                    {"3.2.0", "`TYPE master`."},
                    {"5.0.0", "`TYPE replica`, a second name of slave."},
                    {"6.2.0", "`LADDR` chooses by local address."},
                    {"8.0.0", "`MAXAGE` chooses by age."},
                    {"8.0.0", "`TYPE primary`, a second name of master."},
                    {"8.1.0", "`ID` takes several ids."},
                    {"9.0.0", "More filters, and their opposites with `NOT-`."}},
        .arguments =
            ""
            "filter<old-format{ip:port}~2.8.12|new-format<[ID=client-id:integer@2.8.12+]|["
            "TYPE=client-type<!normal|!master@3.2.0|!primary@8.0.0|!slave|!replica@5.0.0|!"
            "pubsub>@2.8.12]|[USER=username]|[ADDR=addr{ip:port}]|[LADDR=laddr{ip:port}@6."
            "2.0]|[SKIPME=skipme<!YES|!NO>]|[MAXAGE=maxage:integer@8.0.0]|[NAME=name@9.0.0]|["
            "IDLE=idle:integer@9.0.0]|[FLAGS=flags@9.0.0]|[LIB-NAME=lib-name@9.0.0]|["
            "LIB-VER=lib-ver@9.0.0]|[DB=db:integer@9.0.0]|[CAPA=capa@9.0.0]|[IP=ip@9.0.0]|"
            "[NOT-TYPE=not-client-type<!normal|!master|!primary|!slave|!replica|!pubsub>@9."
            "0.0]|[NOT-ID=not-client-id:integer@9.0.0+]|[NOT-USER=not-username@9.0.0]|["
            "NOT-ADDR=not-addr{ip:port}@9.0.0]|[NOT-LADDR=not-laddr{ip:port}@9.0.0]|["
            "NOT-NAME=not-name@9.0.0]|[NOT-FLAGS=not-flags@9.0.0]|[NOT-LIB-NAME=not-lib-"
            "name@9.0.0]|[NOT-LIB-VER=not-lib-ver@9.0.0]|[NOT-DB=not-db:integer@9.0.0]|["
            "NOT-CAPA=not-capa@9.0.0]|[NOT-IP=not-ip@9.0.0]>+>",
    },
    {
        .name = "list",
        .handler = &ClientList,
        .arity = Arity::AtLeast(2),
        .flags = Flag::kAdmin | Flag::kNoScript | Flag::kLoading | Flag::kStale,
        .place = CommandPlace::kAllNodes,
        .acl = Acl::kConnection,
        .tips = {"nondeterministic_output"},
        .group = "connection",
        .since = "2.4.0",
        .summary = "Lists connections.",
        .complexity = "O(N) where N is the number of client connections",
        .history = {{"2.8.12", "Shows the id of each client."},
                    {"5.0.0", "`TYPE` filters."},
                    {"6.0.0", "Shows the user."},
                    {"6.2.0", "`ID` filters; more fields."},
                    {"7.0.0", "Shows resp, multi-mem, rbs and rbp."},
                    {"7.0.3", "Shows ssub."},
                    {"8.0.0", "Shows the library and its version."},
                    {"8.1.0", "More filters; shows what was read, written and run."},
                    {"9.0.0", "More filters, and their opposites with `NOT-`."}},
        .arguments =
            "[TYPE=client-type<!normal|!master|!replica|!pubsub>@5.0.0] "
            "[ID=client-id:integer@6.2.0+] [USER=username@8.1.0] [ADDR=addr{ip:port}@8.1.0] "
            "[LADDR=laddr{ip:port}@8.1.0] [SKIPME=skipme<!YES|!NO>@8.1.0] "
            "[MAXAGE=maxage:integer@8.1.0] "
            "[NAME=name@9.0.0] [IDLE=idle:integer@9.0.0] [FLAGS=flags@9.0.0] "
            "[LIB-NAME=lib-name@9.0.0] "
            "[LIB-VER=lib-ver@9.0.0] [DB=db:integer@9.0.0] [CAPA=capa@9.0.0] [IP=ip@9.0.0] "
            "[NOT-TYPE=not-client-type<!normal|!master|!replica|!pubsub>@9.0.0] "
            "[NOT-ID=not-client-id:integer@9.0.0+] [NOT-USER=not-username@9.0.0] "
            "[NOT-ADDR=not-addr{ip:port}@9.0.0] [NOT-LADDR=not-laddr{ip:port}@9.0.0] "
            "[NOT-NAME=not-name@9.0.0] [NOT-FLAGS=not-flags@9.0.0] "
            "[NOT-LIB-NAME=not-lib-name@9.0.0] [NOT-LIB-VER=not-lib-ver@9.0.0] "
            "[NOT-DB=not-db:integer@9.0.0] [NOT-CAPA=not-capa@9.0.0] [NOT-IP=not-ip@9.0.0]",
    },
    {
        .name = "no-evict",
        .handler = &ClientNoEvict,
        .arity = Arity::Exactly(3),
        .flags = Flag::kAdmin | Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "7.0.0",
        .summary = "Keeps this connection when memory is short.",
        .complexity = "O(1)",
        .arguments = "enabled<!ON|!OFF>",
    },
    {
        .name = "no-touch",
        .handler = &ClientNoTouch,
        .arity = Arity::Exactly(3),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "7.2.0",
        .summary = "Whether commands of this connection count as uses of keys.",
        .complexity = "O(1)",
        .arguments = "enabled<!ON|!OFF>",
    },
    {
        .name = "pause",
        .handler = &ClientPause,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kAdmin | Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAudited,
        .place = CommandPlace::kEveryNode,
        .on_single_port = &RunOnEveryNode,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "3.0.0",
        .summary = "Lets commands wait for some time.",
        .complexity = "O(1)",
        .history = {{"6.2.0", "`WRITE` and `ALL`; running commands of other kinds."}},
        .arguments = "timeout:integer [mode<!WRITE|!ALL>@6.2.0]",
    },
    {
        .name = "reply",
        .handler = &ClientReplyMode,
        .arity = Arity::Exactly(3),
        .flags =
            Flag::kNoScript | Flag::kNoMulti | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "3.2.0",
        .summary = "Whether this connection gets replies.",
        .complexity = "O(1)",
        .arguments = "action<!ON|!OFF|!SKIP>",
    },
    {
        .name = "setinfo",
        .handler = &ClientSetInfo,
        .arity = Arity::Exactly(4),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .tips = {"request_policy:all_nodes", "response_policy:all_succeeded"},
        .group = "connection",
        .since = "7.2.0",
        .summary = "Names the library of this connection's client.",
        .complexity = "O(1)",
        .arguments = "attr<lib-name=libname|lib-ver=libver>",
    },
    {
        .name = "setname",
        .handler = &ClientSetName,
        .arity = Arity::Exactly(3),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAllowBusy,
        .acl = Acl::kConnection,
        .tips = {"request_policy:all_nodes", "response_policy:all_succeeded"},
        .group = "connection",
        .since = "2.6.9",
        .summary = "Names this connection.",
        .complexity = "O(1)",
        .arguments = "connection-name",
    },
    {
        .name = "tracking",
        .handler = &ClientTracking,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "6.0.0",
        .summary = "Turns client side caching on or off.",
        .complexity = "O(1). Some options may introduce additional complexity.",
        .arguments =
            "status<!ON|!OFF> [REDIRECT=client-id:integer] [PREFIX=prefix++] [!BCAST=BCAST] "
            "[!OPTIN=OPTIN] [!OPTOUT=OPTOUT] [!NOLOOP=NOLOOP]",
    },
    {
        .name = "trackinginfo",
        .handler = &ClientTrackingInfo,
        .arity = Arity::Exactly(2),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "6.2.0",
        .summary = "The state of client side caching for this connection.",
        .complexity = "O(1)",
    },
    {
        .name = "unblock",
        .handler = &ClientUnblock,
        .arity = Arity::AtLeast(3),
        .flags = Flag::kAdmin | Flag::kNoScript | Flag::kLoading | Flag::kStale,
        .place = CommandPlace::kAllNodes,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "5.0.0",
        .summary = "Ends the wait of a blocked client.",
        .complexity = "O(log N) where N is the number of client connections",
        .arguments = "client-id:integer [unblock-type<!TIMEOUT|!ERROR>]",
    },
    {
        .name = "unpause",
        .handler = &ClientUnpause,
        .arity = Arity::Exactly(2),
        .flags = Flag::kAdmin | Flag::kNoScript | Flag::kLoading | Flag::kStale | Flag::kAudited,
        .place = CommandPlace::kEveryNode,
        .on_single_port = &RunOnEveryNode,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "6.2.0",
        .summary = "Ends a pause.",
        .complexity = "O(N) Where N is the number of paused clients",
    },
    {
        .name = "write-safety",
        .handler = &ClientWriteSafety,
        .arity = Arity::Exactly(3),
        .flags = Flag::kNoScript | Flag::kLoading | Flag::kStale,
        .acl = Acl::kConnection,
        .group = "connection",
        .since = "8.1.0",
        .summary = "Whether this connection's replies wait for the in-sync replicas.",
        .complexity = "O(1)",
        .arguments = "mode<!ASYNC|!SYNCED>",
    },
};

constexpr CommandSpec kClientRows[] = {
    {
        .name = "client",
        .arity = Arity::AtLeast(2),
        .place = CommandPlace::kHere,
        .group = "connection",
        .since = "2.4.0",
        .summary = "Commands about client connections.",
        .complexity = "Depends on subcommand.",
        .subcommands = kClientSubcommands,
    },
};
static_assert(AllValid(kClientRows));

}  // namespace

absl::Span<const CommandSpec> ClientCommands() { return kClientRows; }

}  // namespace slotmesh::node
