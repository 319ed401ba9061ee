// The subcommands that show something again and again, `watch` and `top`, use these helpers.
#ifndef SLOTMESH_ADMIN_CLI_LIVE_VIEW_H_
#define SLOTMESH_ADMIN_CLI_LIVE_VIEW_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "admin/cli/invocation.h"
#include "admin/cli/syntax/subcommand.h"

namespace slotmesh::admin {

struct LiveArguments {
  absl::Duration interval = absl::Seconds(1);
  int count = 0;  // 0: until interrupted.
};

inline std::vector<Option> LiveOptions(LiveArguments* args) {
  return {{.name = "--interval",
           .value = &args->interval,
           .help = "The time between two refreshes",
           .range = Option::Range{0.1, 3600},
           .shows_default = true},
          {.name = "--iterations",
           .value = &args->count,
           .help = "Stop after so many refreshes, instead of at q or Ctrl-C",
           .old_name = "--count",
           .non_negative = true}};
}

// Shows the text of look number `look`, counted from 0. On a terminal it replaces the screen, and
// leaves out the lines that would push its beginning off the top.
inline void ShowLook(const Invocation& cli, int64_t look, std::string text) {
  if (!cli.environment.out_terminal) return cli.environment.out((look > 0 ? "\n" : "") + text);
  const int64_t lines = std::ranges::count(text, '\n');
  const int64_t shown = cli.environment.height - 2;
  if (shown > 0 && lines > shown + 1) {
    size_t end = 0;
    for (int64_t line = 0; line < shown; ++line) end = text.find('\n', end) + 1;
    text = absl::StrCat(text.substr(0, end), "(", lines - shown, " more lines do not fit)\n");
  }
  cli.environment.out("\x1b[H\x1b[J" + text);
}

}  // namespace slotmesh::admin

#endif  // SLOTMESH_ADMIN_CLI_LIVE_VIEW_H_
