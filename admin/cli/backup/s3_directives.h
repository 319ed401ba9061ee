// Turns the tool's settings for S3 into the directives that `backup start` gives the nodes.
//
// Endpoint, region and addressing describe the bucket, so the nodes get what `backup now` would
// use. Profile, proxy, CAs and credentials describe a machine, so the nodes get only options.
#ifndef SLOTMESH_ADMIN_CLI_BACKUP_S3_DIRECTIVES_H_
#define SLOTMESH_ADMIN_CLI_BACKUP_S3_DIRECTIVES_H_

#include "absl/status/status.h"
#include "admin/backup/recording.h"
#include "admin/session/environment.h"
#include "admin/store/object_store.h"

namespace slotmesh::admin {

// Adds the directives `backup-s3-*` to *settings, and warns of variables that the nodes do not get.
// `current` has a node's values, or is empty if they are unknown. See SetOption for `changes`.
absl::Status AddS3Directives(const backup::StoreOptions& options, Recording::Settings current,
                             bool changes, const CliEnvironment& environment,
                             Recording::Settings* settings);

// Names the directives `backup-s3-*` of a standalone node. They stay after a recording, because the
// tool cannot tell its own options from those of the node's file.
void NameKeptS3Directives(Recording& recording, const CliEnvironment& environment);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_BACKUP_S3_DIRECTIVES_H_
