// The options that `backup` and `restore` share. They point into their argument.
#ifndef SLOTMESH_ADMIN_CLI_BACKUP_BACKUP_OPTIONS_H_
#define SLOTMESH_ADMIN_CLI_BACKUP_BACKUP_OPTIONS_H_

#include <vector>

#include "admin/backup/target_access.h"
#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

inline void AddRepositoryOptions(backup::RepositoryOptions* into, std::vector<Option>* options) {
  options->insert(
      options->end(),
      {{.name = "--key-file",
        .value = &into->key_file,
        .help = "File with the key that encrypts the backups",
        .non_empty = true,
        .completes = Completes::kFile},
       {.name = "--s3-endpoint",
        .value = &into->store.s3_endpoint,
        .help = "URL of a store other than AWS (or AWS_ENDPOINT_URL)",
        .value_name = "URL"},
       {.name = "--s3-region",
        .value = &into->store.s3_region,
        .help = "The bucket's region (or AWS_REGION)",
        .value_name = "REGION"},
       {.name = "--s3-credentials-file",
        .value = &into->store.s3_credentials_file,
        .help = "As ~/.aws/credentials (or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY)",
        .completes = Completes::kFile},
       {.name = "--s3-ca-file",
        .value = &into->store.s3_ca_file,
        .help = "Certificate of the store's authority (PEM)",
        .completes = Completes::kFile},
       {.name = "--s3-profile",
        .value = &into->store.s3_profile,
        .help = "A profile in the files of AWS (or AWS_PROFILE)",
        .value_name = "NAME"},
       {.name = "--s3-addressing",
        .value = &into->store.s3_addressing,
        .help = "Whether the path or a virtual host names the bucket",
        .value_name = "STYLE",
        .choices = {"auto", "path", "virtual"}},
       {.name = "--s3-proxy",
        .value = &into->store.s3_proxy,
        .help = "URL of a proxy, or none (or HTTPS_PROXY and HTTP_PROXY)",
        .value_name = "URL"},
       {.name = "--s3-sse",
        .value = &into->store.s3_sse,
        .help = "Server-side encryption of uploads",
        .value_name = "KIND",
        .choices = {"AES256", "aws:kms", "aws:kms:dsse"}},
       {.name = "--s3-sse-kms-key-id",
        .value = &into->store.s3_sse_kms_key_id,
        .help = "The KMS key for server-side encryption",
        .value_name = "ID"}});
}

inline void AddUnpackOptions(UnpackOptions* into, std::vector<Option>* options) {
  AddRepositoryOptions(&into->repository, options);
  options->insert(options->end(),
                  {{.name = "--work-dir",
                    .value = &into->work_dir,
                    .help = "Folder with room for the data (else TMPDIR or /var/tmp)",
                    .completes = Completes::kDirectory},
                   {.name = "--module",
                    .value = &into->scratch.modules,
                    .help = "A module and its arguments, for the scratch nodes; repeatable",
                    .value_name = "MODULE",
                    .one_value_each = true,
                    .completes = Completes::kFile},
                   {.name = "--server-binary",
                    .value = &into->scratch.server_binary,
                    .help = "slotmesh-node, for the scratch nodes",
                    .completes = Completes::kFile}});
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_BACKUP_BACKUP_OPTIONS_H_
