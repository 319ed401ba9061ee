#include "admin/cli/syntax/completion.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace slotmesh::admin {
namespace {

// The words between @ signs are replaced by generated text.
constexpr char kScript[] =
    R"sh(# Sets `words` to what may follow the subcommand $1. Fails if there is no such subcommand.
_slotmesh_words() {
  case "$1" in
@WORDS@    *) return 1 ;;
  esac
}

# Sets `takes` to the kind of value of "SUBCOMMAND/OPTION" or "SUBCOMMAND/POSITION".
_slotmesh_takes() {
  case "$1" in
@TAKES@    *) takes="" ;;
  esac
}

# Sets `typed` to the words up to the cursor. It joins what bash has split at ":", "=" and "@".
_slotmesh_typed() {
  local i word joins="" n=0
  for ((i = 1; i <= COMP_CWORD; i++)); do
    word="${COMP_WORDS[i]}"
    case "$word" in :|::|=|@) joins=yes ;; esac
    if [ -n "$joins" ] && [ "$n" -gt 0 ]; then word="${typed[n-1]}$word"; else n=$((n + 1)); fi
    typed[n-1]="$word"
    case "${COMP_WORDS[i]}" in :|::|=|@) ;; *) joins="" ;; esac
  done
}

# Reads the finished words of `typed`. Sets `command`, `position`, `option` and `connect`.
_slotmesh_read() {
  local i word value
  for ((i = 0; i < ${#typed[@]} - 1; i++)); do
    word="${typed[i]}" value=""
    if [ -n "$option" ]; then
      value="$word" word="$option" option=""
    elif [[ "$word" == --*=* ]]; then
      value="${word#*=}" word="${word%%=*}"
    elif [[ "$word" == -* ]]; then
      _slotmesh_takes "$command/$word"
      if [ -n "$takes" ]; then option="$word"; continue; fi
    elif [ "$command/$word" = /help ]; then
      continue
    elif _slotmesh_words "${command:+$command }$word"; then
      command="${command:+$command }$word"
    else
      position=$((position + 1))
    fi
    case "$value" in
      "~/"*) value="$HOME${value#?}" ;;
      \"*\"|\'*\') value="${value:1:${#value}-2}" ;;
    esac
    case "$word" in @CONNECT@) connect+=("$word${value:+=$value}") ;; esac
  done
}

_slotmesh() {
  local command="" option="" position=0 takes="" words="" before="" current last line
  local -a typed connect
  typed=() connect=() COMPREPLY=()
  _slotmesh_typed
  _slotmesh_read
  current="${typed[${#typed[@]}-1]}" last="${COMP_WORDS[COMP_CWORD]}"
  case "$last" in :|::|=) last="" ;; esac
  local split="${current%"$last"}"  # The shell replaces only what follows this part.
  split="${split%@}"
  if [ -z "$option" ] && [[ "$current" == --*=* ]]; then
    option="${current%%=*}" before="${current%%=*}=" current="${current#*=}"
  fi
  _slotmesh_takes "$command/${option:-$position}"
  if [ -z "$option" ] && [[ -z "$takes" || "$current" == -* ]]; then
    _slotmesh_words "$command"
    takes="words $words @GLOBAL@"
  fi
  if [[ "$takes" == list* ]]; then
    if [[ "$current" == *,* ]]; then before="$before${current%,*}," current="${current##*,}"; fi
    local program="${COMP_WORDS[0]/#\~/$HOME}"
    words="$("$program" completion --list "${takes#list }" --timeout 1 "${connect[@]}" 2>/dev/null)"
    takes="words $words"
  fi
  while IFS= read -r line; do
    [ -n "$line" ] || continue
    line="$before$line"
    COMPREPLY+=("${line#"$split"}")
  done < <(
    case "$takes" in
      file) compgen -f -- "$current" ;;
      directory) compgen -d -- "$current" ;;
      words*) tr ' ' '\n' <<<"${takes#words}" | while IFS= read -r line; do
          if [[ "$line" == "$current"* ]]; then printf '%s\n' "$line"; fi
        done ;;
    esac
  )
  case "$takes" in file|directory) compopt -o filenames 2>/dev/null ;; esac
  return 0
}
complete -F _slotmesh slotmesh
)sh";

// The cases of the script's two generated functions.
struct Cases {
  std::string words;
  std::string takes;
};

std::string KindOf(const Option& option) {
  if (!option.choices.empty()) return "words " + absl::StrJoin(option.choices, " ");
  switch (option.completes) {
    case Completes::kFile:
      return "file";
    case Completes::kDirectory:
      return "directory";
    case Completes::kMember:
      return "list members";
    case Completes::kUser:
      return "list users";
    case Completes::kSetting:
      return "list settings";
    case Completes::kProfile:
      return "list profiles";
    case Completes::kAddress:
    case Completes::kNothing:
      break;
  }
  return "text";
}

// `command` is a shell pattern. Returns the long names of `options`.
std::vector<std::string> AddOptions(const std::vector<Option>& options, const std::string& command,
                                    Cases* cases) {
  std::vector<std::string> long_names;
  int position = 0;
  for (const Option& option : options) {
    for (const std::string& name : option.spellings()) {
      if (name.starts_with("--") && name != option.old_name) long_names.push_back(name);
      if (option.is_flag()) continue;
      std::string key = name;
      if (option.is_positional()) key = option.is_list() ? "[0-9]*" : absl::StrCat(position++);
      absl::StrAppend(&cases->takes, "    ", command, "/", key, ") takes=\"", KindOf(option),
                      "\" ;;\n");
    }
  }
  return long_names;
}

// `path` is "", "status" or "dev up".
void AddCommand(const std::string& path, const std::vector<Option>& options,
                const std::vector<Subcommand>& subcommands, Cases* cases) {
  std::vector<std::string> words = AddOptions(options, absl::StrCat("\"", path, "\""), cases);
  for (const Subcommand& inner : subcommands) {
    words.push_back(inner.name);
    AddCommand(path.empty() ? inner.name : absl::StrCat(path, " ", inner.name), inner.options,
               inner.subcommands, cases);
  }
  absl::StrAppend(&cases->words, "    \"", path, "\") words=\"", absl::StrJoin(words, " "),
                  "\" ;;\n");
}

}  // namespace

std::string CompletionScript(const std::vector<Option>& global_options,
                             const std::vector<Subcommand>& commands, const std::string& shell) {
  Cases cases;
  AddCommand("", {}, commands, &cases);
  const std::vector<std::string> global = AddOptions(global_options, "*", &cases);
  std::vector<std::string> connect = global;
  std::erase(connect, "--output");
  std::erase(connect, "--timeout");
  return absl::StrCat(shell == "zsh" ? "autoload -U +X bashcompinit && bashcompinit\n" : "",
                      absl::StrReplaceAll(kScript, {{"@WORDS@", cases.words},
                                                    {"@TAKES@", cases.takes},
                                                    {"@CONNECT@", absl::StrJoin(connect, "|")},
                                                    {"@GLOBAL@", absl::StrJoin(global, " ") +
                                                                     " --help --version"}}));
}

}  // namespace slotmesh::admin
