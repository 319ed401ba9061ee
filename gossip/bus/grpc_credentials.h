// gRPC's credentials for the bus: mutual TLS if the node has certificates, clear text otherwise.
//
// Thread-safe. Connections that are open keep the certificates that they began with.
#ifndef SLOTMESH_GOSSIP_BUS_GRPC_CREDENTIALS_H_
#define SLOTMESH_GOSSIP_BUS_GRPC_CREDENTIALS_H_

#include <grpcpp/channel.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/support/channel_arguments.h>

#include <memory>
#include <string>

#include "gossip/bus/auth.h"
#include "gossip/bus/certificates.h"

namespace slotmesh::bus {

// Each handshake uses the certificates that `auth` has at that time. `auth` must outlive the
// result, and the result must outlive the server.
std::shared_ptr<grpc::ServerCredentials> MakeServerCredentials(const Authenticator& auth);

// A channel keeps these certificates, also when it reconnects. Null: clear text.
std::shared_ptr<grpc::Channel> CreateChannel(const std::string& address,
                                             const CertificateTexts* texts,
                                             const grpc::ChannelArguments& arguments);

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_GRPC_CREDENTIALS_H_
