// The words that directives with a fixed set of values accept. The numbers are those of config.h.
#ifndef SLOTMESH_NODE_CONFIG_ENUM_NAMES_H_
#define SLOTMESH_NODE_CONFIG_ENUM_NAMES_H_

#include "node/config/directives.h"

namespace slotmesh::node {

inline constexpr EnumName kLogLevels[] = {
    {"debug", 0}, {"verbose", 1}, {"notice", 2}, {"warning", 3}, {"nothing", 4}};
inline constexpr EnumName kLogFormats[] = {{"legacy", 0}, {"logfmt", 1}, {"json", 2}};
inline constexpr EnumName kLogTimestamps[] = {{"legacy", 0}, {"iso8601", 1}, {"milliseconds", 2}};
inline constexpr EnumName kFsyncs[] = {{"everysec", 2}, {"always", 1}, {"no", 0}};
inline constexpr EnumName kPolicies[] = {
    {"volatile-lru", 0}, {"volatile-lfu", 1}, {"volatile-random", 2}, {"volatile-ttl", 3},
    {"volatile-lrm", 8}, {"allkeys-lru", 4},  {"allkeys-lfu", 5},     {"allkeys-random", 6},
    {"allkeys-lrm", 9},  {"noeviction", 7}};
inline constexpr EnumName kSupervisions[] = {
    {"upstart", 3}, {"systemd", 2}, {"auto", 1}, {"no", 0}};
inline constexpr EnumName kFacilities[] = {{"user", 1},    {"local0", 16}, {"local1", 17},
                                           {"local2", 18}, {"local3", 19}, {"local4", 20},
                                           {"local5", 21}, {"local6", 22}, {"local7", 23}};
inline constexpr EnumName kProtectedActions[] = {{"no", 0}, {"yes", 1}, {"local", 2}};
inline constexpr EnumName kDisklessLoads[] = {
    {"disabled", 0}, {"on-empty-db", 1}, {"swapdb", 2}, {"flush-before-load", 3}, {"flushdb", 3}};
inline constexpr EnumName kSanitizations[] = {{"no", 0}, {"yes", 1}, {"clients", 2}};
inline constexpr EnumName kOomAdjustments[] = {
    {"no", 0}, {"yes", 1}, {"relative", 1}, {"absolute", 2}};
inline constexpr EnumName kPubsubDefaults[] = {{"allchannels", 1}, {"resetchannels", 0}};
inline constexpr EnumName kTlsAuths[] = {{"no", 0}, {"yes", 1}, {"optional", 2}};
inline constexpr EnumName kActiveDefrags[] = {{"no", 0}, {"yes", 1}, {"auto", 2}};
inline constexpr EnumName kBloomFormats[] = {{"redis", 0}, {"valkey", 1}};
inline constexpr EnumName kDuplicatePolicies[] = {{"block", 1}, {"last", 2}, {"first", 3},
                                                  {"min", 4},   {"max", 5},  {"sum", 6}};
inline constexpr EnumName kChunkEncodings[] = {{"compressed", 0}, {"uncompressed", 1}};
inline constexpr EnumName kTlsUsers[] = {{"CN", 1}, {"URI", 2}, {"off", 0}};
inline constexpr EnumName kConfigSaves[] = {{"sync", 0}, {"best-effort", 1}};
inline constexpr EnumName kEndpointTypes[] = {{"ip", 0}, {"hostname", 1}, {"unknown-endpoint", 2}};
inline constexpr EnumName kPropagationErrors[] = {
    {"ignore", 0}, {"panic", 1}, {"panic-on-replicas", 2}};
inline constexpr EnumName kRdbVersionChecks[] = {{"strict", 0}, {"relaxed", 1}};
inline constexpr EnumName kAutoRebalances[] = {{"yes", 1}, {"no", 0}, {"memory", 2}, {"cpu", 3}};
inline constexpr EnumName kWriteSafeties[] = {{"async", 0}, {"synced", 1}};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CONFIG_ENUM_NAMES_H_
