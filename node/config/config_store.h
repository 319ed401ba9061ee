// Reads, reports, changes and writes back the settings of one node: redis.conf files, `--directive
// value` arguments, CONFIG GET, SET and REWRITE.
//
//   ConfigStore store(kVersion);
//   absl::Status status = store.LoadArguments(args);    // argv[1..]; message() is ready for stderr
//   store.config().maxmemory
//   store.OnChange({"maxmemory"}, [&](const Config& config) { ...; return absl::OkStatus(); });
//
// Thread-compatible: the engine thread owns it. Owns the Config, which keeps its address for the
// store's life. Invariant: each field is within its directive's bounds. A failed Set changes
// nothing.
#ifndef SLOTMESH_NODE_CONFIG_CONFIG_STORE_H_
#define SLOTMESH_NODE_CONFIG_CONFIG_STORE_H_

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/types/span.h"
#include "node/config/config.h"
#include "node/config/config_extension.h"
#include "node/config/directives.h"

namespace slotmesh::node {

// What a rewritten file tells of settings that it did not: those that differ from their default, or
// all.
enum class RewriteExtent : uint8_t { kChanged, kAll };

// Where the value of a setting comes from. kNode is a CONFIG SET since the start.
enum class SettingOrigin : uint8_t { kDefault, kFile, kCluster, kNode };

struct SettingState {
  std::string name;  // Never an alias.
  std::string value;
  SettingOrigin origin = SettingOrigin::kDefault;
  bool sensitive = false;
  bool shareable = false;
  bool is_default = false;
};

class ConfigStore {
 public:
  using NameValue = std::pair<std::string, std::string>;
  // Makes a change take effect; an error's message() is the reason shown to the client, and undoes
  // the whole SET.
  using Apply = std::function<absl::Status(const Config&)>;

  static constexpr int kIncludeDepthMax = 16;

  // `version` is for the headline of start-up errors. `read_stdin` supplies what a `-` argument
  // reads; null: nothing.
  explicit ConfigStore(std::string version = "", std::function<std::string()> read_stdin = nullptr);

  const Config& config() const { return config_; }

  // Starting up: the process's arguments without its name (arguments.h). The file comes first, then
  // standard input, then the options: the last one wins. An error's message() is the whole block
  // for stderr:
  //   *** FATAL CONFIG FILE ERROR (slotmesh <version>) ***
  //   Reading the configuration file <path>, at line <n>
  //   >>> '<line>'
  //   <reason>
  absl::Status LoadArguments(absl::Span<const std::string> args);
  // The lines of a file, of standard input, or made from arguments; `source` says which in
  // messages.
  absl::Status LoadText(std::string_view text, std::string_view source);
  // A relative path is meant from the working directory.
  absl::Status LoadFile(const std::string& path);

  // The file given at start, absolute (so that a later change of directory does not matter); empty
  // without one.
  const std::string& file() const { return file_; }

  // CONFIG GET: every directive, under each of its names that matches one of the patterns, once, in
  // the table's order, with its value as text. Hidden ones need their exact name.
  std::vector<NameValue> Get(absl::Span<const std::string_view> patterns) const;
  // Value of one directive by exact name or alias; "" if there is none.
  std::string Value(std::string_view name) const;

  // CONFIG SET name value [name value ...], all or nothing. `local` says that the client is on a
  // loopback or unix connection (it may then change what enable-protected-configs local allows). An
  // error's message() is the reply after "ERR ".
  absl::Status Set(absl::Span<const std::string_view> names_and_values, bool local = false);
  // The cause in an error of Set, without the words about CONFIG SET.
  static std::string_view ReasonIn(const absl::Status& error);

  // What a command other than CONFIG SET has changed of the settings (REPLICAOF): what CONFIG GET
  // and REWRITE say from now on. Calls nobody. REQUIRES: a directive, and words that it takes.
  void Assign(std::string_view name, std::initializer_list<std::string_view> words);

  // Called once per Set that changes one of the directives, after all values stand, before Set
  // returns; not while loading. Names may be aliases. REQUIRES: each is a directive.
  void OnChange(absl::Span<const std::string_view> names, Apply apply);

  // The error of a setting that was found to be impossible after loading: `details` under the
  // heading that loading's own errors have.
  absl::Status Fatal(std::string_view details) const;

  // CONFIG REWRITE: the file with changed values in place, comments, order and unknown lines kept;
  // settings that differ from the default and are not in the file are appended. So are those
  // that an included file would override or add to. Written to a temporary file, fsynced and
  // renamed. An error's message() is the reply after "ERR ".
  absl::Status Rewrite(RewriteExtent extent = RewriteExtent::kChanged) const;
  // What Rewrite writes for a file with this content.
  std::string RewriteText(std::string_view old_text,
                          RewriteExtent extent = RewriteExtent::kChanged) const;

  // The lines of a kRepeated directive, each without the directive's name.
  struct RepeatedLines {
    std::function<std::vector<std::string>()> wanted;
    // Takes lines as words, and returns the lines that a node started with only those would want.
    // A rewrite omits the ones that included files imply, so that later edits there take effect.
    std::function<std::vector<std::string>(const std::vector<std::vector<std::string>>&)> implied;
  };
  // Without this, a rewrite leaves the directive's lines as they are.
  void set_lines(std::string_view directive, RepeatedLines lines) {
    lines_.insert_or_assign(std::string(directive), std::move(lines));
  }
  // What CONFIG GET says of a directive in place of its own value. It is never written to a file.
  void set_value_in_force(std::string_view directive, std::function<std::string()> value) {
    in_force_.insert_or_assign(std::string(directive), std::move(value));
  }
  // Others' settings. Borrowed; null (as at first): there are none.
  void set_extension(ConfigExtension* extension) { extension_ = extension; }
  // Lines of the files that name no directive. Modules remove those that are their settings.
  std::vector<NameValue>& unclaimed() { return unclaimed_; }
  // The "Bad directive" error of the first unclaimed line whose name has no dot.
  absl::Status CheckUnclaimed() const;
  // Told the names after each Set that has gone well.
  void set_on_set(std::function<void(absl::Span<const std::string_view> names)> on_set) {
    on_set_ = std::move(on_set);
  }

  // --- Values that the cluster has set (config_shared.cc). Such a value hides the node's own one
  // until Unshare(), or until a Set() of another value. CONFIG REWRITE writes the hidden one.

  // The state of a directive or a module's setting, by name or alias. Absent if there is none.
  std::optional<SettingState> StateOf(std::string_view name) const;
  std::vector<SettingState> States() const;
  // The value that the setting would have without the cluster's.
  std::string OwnValue(std::string_view name) const;
  // Returns the name and the value as CONFIG GET would show them, or why the cluster cannot set
  // them. A value that only its owner can check is applied and undone.
  absl::StatusOr<NameValue> CheckShared(std::string_view name, std::string_view value);
  // Applies the cluster's value as Set() does. An error's message() is the reason alone.
  absl::Status Share(std::string_view name, std::string_view value);
  // The same for a directive, without calling any hook.
  absl::Status AssignShared(const Directive& directive, std::string_view value);
  // Applies the node's own value again.
  absl::Status Unshare(std::string_view name);

  // Directives that were set to something other than their default or nothing, and have no effect
  // yet or never will: for a start-up warning.
  std::vector<const Directive*> Inert() const;

 private:
  struct Hook {
    std::vector<const Directive*> directives;
    Apply apply;

    bool Concerns(const Directive* directive) const;
  };
  struct Change {
    const Directive* directive;
    std::string_view name;  // As the client wrote it.
    std::string_view value;
  };

  // Sets a field from the one text that CONFIG SET takes.
  static absl::Status SetFromText(const Directive& directive, std::string_view text,
                                  Config* config);
  // Set() without its effect on origins, and without the notification.
  absl::Status SetValues(absl::Span<const std::string_view> names_and_values, bool local);
  absl::Status ChangeForCluster(const SettingState& setting, std::string_view value);
  SettingState StateOf(const Directive& directive) const;
  SettingState StateOf(const ConfigExtension::Setting& setting) const;
  // Sets the origin if a client or the cluster has changed the value.
  SettingState WithChanges(SettingState state) const;
  // config_ with the node's own values in place of the cluster's.
  Config OwnConfig() const;
  absl::Status LoadLines(std::string_view text, std::string_view source, int depth);
  absl::Status LoadSources(absl::Span<const std::string> args);
  // An unknown directive is an error at once if no module could claim it.
  absl::Status EndLoading(absl::Status status) const;
  absl::Status LoadLine(absl::Span<const std::string> words, std::string_view source, int depth);
  // CONFIG REWRITE writes changed users and modules, and those of the command line, into the main
  // file. Removes the earlier declaration that this line repeats from another source.
  void DropRepeatedDeclaration(absl::Span<const std::string> words, std::string_view source,
                               int depth);
  absl::Status LoadPath(const std::string& path, int depth);
  absl::Status Include(const std::string& pattern, int depth);
  absl::Status CheckSettable(const Change& change, bool local) const;
  absl::Status RunHooks(absl::Span<const Change> changes, const Config& before);
  absl::Status CheckChanges(absl::Span<const std::string_view> names_and_values, bool local,
                            std::vector<Change>* own, std::vector<NameValue>* others) const;
  absl::Status SetOthers(const std::vector<NameValue>& changes, std::vector<NameValue>* before);
  // The lines of users and modules, then RewriteOthers().
  std::string RewriteDeclarations(std::string text) const;
  std::string RewriteOthers(std::string_view text) const;
  // The words after the name, for each included line of this directive or module setting.
  std::vector<std::vector<std::string>> IncludedLines(std::string_view name) const;
  // True while a module's setting of the same name hides the directive.
  bool IsReplaced(const Directive& directive) const {
    return extension_ != nullptr && extension_->Has(directive.name);
  }
  std::string Shown(const Directive& directive) const;

  std::string version_;
  std::function<std::string()> read_stdin_;
  Config config_;
  std::string file_;
  std::vector<Hook> hooks_;
  std::vector<const Directive*> loaded_;  // Those that a line has set.
  // The lines that each top-level include has loaded, nested ones too, by its pattern.
  std::map<std::string, std::vector<std::string>> included_;
  std::string including_;                        // The pattern whose files are being loaded.
  std::map<std::string, std::string> declared_;  // The source of each user and module.
  std::map<std::string, RepeatedLines> lines_;
  std::map<std::string, std::function<std::string()>, std::less<>> in_force_;
  std::map<std::string, SettingState, std::less<>> hidden_;  // By the cluster's values.
  std::set<std::string, std::less<>> set_here_;              // Changed by Set().
  ConfigExtension* extension_ = nullptr;
  std::vector<NameValue> unclaimed_;
  std::map<std::string, absl::Status> unknown_;  // For CheckUnclaimed, by name.
  std::function<void(absl::Span<const std::string_view>)> on_set_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_CONFIG_CONFIG_STORE_H_
