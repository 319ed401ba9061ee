// Reads the value of an option, and describes the values that an option takes. No state.
#ifndef SLOTMESH_ADMIN_CLI_SYNTAX_OPTION_VALUE_H_
#define SLOTMESH_ADMIN_CLI_SYNTAX_OPTION_VALUE_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

// Reads "500ms", "2s", "1h30m", "7d", or a number of seconds. The result is finite and not
// negative.
std::optional<absl::Duration> ParseDurationValue(std::string_view text);

// Stores `text` where the option points. A list appends it. INVALID_ARGUMENT says what the option
// takes instead.
absl::Status StoreValue(const Option& option, const std::string& text);

// The option's name in messages: "--follow", or "MEMBER" for a positional argument.
std::string DisplayName(const Option& option);
// Such as "from 100ms to 1h" or "of at least 0". Empty if the option has no bounds.
std::string BoundsText(const Option& option);
// The current value as the user would type it. Empty for a flag.
std::string ValueText(const Option& option);

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_SYNTAX_OPTION_VALUE_H_
