// Adapts a DUMP payload to a server of another kind or version. Pure.
#ifndef SLOTMESH_ADMIN_WRITER_PAYLOAD_FORMS_H_
#define SLOTMESH_ADMIN_WRITER_PAYLOAD_FORMS_H_

#include <string>

namespace slotmesh::admin {

// Gives an intact payload of an unknown RDB version the newest known version of the same server.
// Servers never change the meaning of a form, so RESTORE then refuses only the new forms.
void RelabelNewerPayload(std::string* payload);

// Rewrites a hash whose fields expire from Valkey's form to that of Redis 7.4 and later. False,
// with the payload unchanged, for any other value.
bool RewriteHashForRedis(std::string* payload);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_WRITER_PAYLOAD_FORMS_H_
