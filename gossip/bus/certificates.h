// The contents of the PEM files with which a node accepts and opens TLS connections on the bus.
//
// Plain data. The files are read together, so a later change to one of them does not mix an old
// key with a new certificate.
#ifndef SLOTMESH_GOSSIP_BUS_CERTIFICATES_H_
#define SLOTMESH_GOSSIP_BUS_CERTIFICATES_H_

#include <string>

namespace slotmesh::bus {

struct CertificateTexts {
  struct Identity {
    std::string certificate;
    std::string key;
  };

  std::string authority;
  Identity server;
  Identity client;  // The same as `server` unless the node has a certificate for each role.
};

}  // namespace slotmesh::bus

#endif  // SLOTMESH_GOSSIP_BUS_CERTIFICATES_H_
