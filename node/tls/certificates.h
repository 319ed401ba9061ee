// The certificates that a node uses, as INFO shows them. Plain data, without OpenSSL's types.
#ifndef SLOTMESH_NODE_TLS_CERTIFICATES_H_
#define SLOTMESH_NODE_TLS_CERTIFICATES_H_

#include <cstdint>
#include <optional>
#include <string>

namespace slotmesh::node {

struct Certificate {
  std::string serial;     // Hexadecimal.
  int64_t expires_s = 0;  // Unix time.
};

// A member is absent if its directive is not set, or if TLS is off.
struct Certificates {
  std::optional<Certificate> server;     // tls-cert-file
  std::optional<Certificate> client;     // tls-client-cert-file
  std::optional<Certificate> authority;  // The one in tls-ca-cert-file that expires first.

  // Unix time at which the first of them expires. Absent if there is none.
  std::optional<int64_t> FirstExpiry() const {
    std::optional<int64_t> first;
    for (const std::optional<Certificate>* one : {&server, &client, &authority}) {
      if (one->has_value() && (!first || (*one)->expires_s < *first)) first = (*one)->expires_s;
    }
    return first;
  }
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_TLS_CERTIFICATES_H_
