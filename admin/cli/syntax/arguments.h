// A first pass over the program's arguments, before the argument parser sees them.
//
// The pass finds the output format, so that the parser's own errors can be JSON. It also sets aside
// the words of a client command: the parser would take "-inf" for an option and split "[1,2]".
// Pure functions.
#ifndef SLOTMESH_ADMIN_CLI_SYNTAX_ARGUMENTS_H_
#define SLOTMESH_ADMIN_CLI_SYNTAX_ARGUMENTS_H_

#include <string>
#include <vector>

#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

struct ScannedArguments {
  std::vector<std::string> for_parser;  // A placeholder stands for each word of `verbatim`.
  std::vector<std::string> verbatim;    // The values of the subcommand's verbatim option.
  const Option* verbatim_option = nullptr;
  bool json = false;
};

// The result points into `tool`.
ScannedArguments ScanArguments(const std::vector<std::string>& arguments, const Subcommand& tool);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SYNTAX_ARGUMENTS_H_
