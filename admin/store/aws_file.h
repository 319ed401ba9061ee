// Parses the files `config` and `credentials` of AWS. Pure functions.
//
// It also accepts quoted values, and lines such as "export AWS_ACCESS_KEY_ID=...". It skips a line
// that is neither a section nor a property.
#ifndef SLOTMESH_ADMIN_STORE_AWS_FILE_H_
#define SLOTMESH_ADMIN_STORE_AWS_FILE_H_

#include <map>
#include <string>
#include <string_view>

#include "admin/store/s3_credentials.h"

namespace slotmesh::backup {

struct AwsSection {
  std::string Get(const std::string& name) const;  // Empty if it is not set.
  S3Credentials Keys() const;
  void SetKeys(const S3Credentials& keys);

  // By their names in lower case. A nested one has a name such as "s3.addressing_style".
  std::map<std::string, std::string> properties;
};

struct AwsFile {
  static AwsFile Parse(std::string_view text);

  AwsSection Section(const std::string& name) const;  // Empty if there is none.
  // Properties before the first section count for every profile.
  S3Credentials KeysOf(const std::string& profile) const;

  // "[profile a]" and "[a]" have the name "a". Properties before the first section have "".
  std::map<std::string, AwsSection> sections;
  // True if only comments precede the first section, as AWS demands. No file that a client can make
  // a node write is of this form, because each begins with a magic word or a command.
  bool starts_with_section = true;
};

// Removes surrounding white space, and then one pair of quotes.
std::string Unquoted(std::string_view value);

}  // namespace slotmesh::backup

#endif  // SLOTMESH_ADMIN_STORE_AWS_FILE_H_
