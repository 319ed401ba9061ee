// The server's log: lines in the forms that the tools of Redis and Valkey know, to standard output
// or a file, and to the system's log too if it is asked for.
//
//   1234:M 21 Nov 2026 09:14:47.123 * Ready to accept connections
//   pid=1234 role=primary timestamp="21 Nov 2026 09:14:47.123" level=notice message="Ready to ..."
//
// Write is thread-safe; the rest is for one thread. A file is appended to and flushed line by line.
// If the file is renamed or removed, the next line goes to a new file at the same path. One per
// process uses the system's log.
#ifndef SLOTMESH_NODE_PROCESS_FILE_LOG_H_
#define SLOTMESH_NODE_PROCESS_FILE_LOG_H_

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/config/config.h"
#include "slots/base/log.h"

namespace slotmesh::node {

class FileLog : public Log {
 public:
  // `path` empty: standard output. Not found (with the system's reason) if the file cannot be
  // opened.
  static absl::StatusOr<std::unique_ptr<FileLog>> Open(const std::string& path);
  ~FileLog() override;

  // Before other threads write.
  void UseSyslog(const std::string& ident, int facility);
  // Lines below are dropped.
  void set_threshold(Severity threshold) { threshold_ = threshold; }
  // How lines look from now on.
  void SetFormat(LogFormat format, LogTimestamp timestamp);
  // Each line says whether the node is a replica.
  void SetRole(bool is_replica);
  void Write(Severity severity, std::string_view line) override;
  std::unique_lock<std::mutex> Pause() override { return std::unique_lock(writing_); }

 private:
  class PathSink;

  FileLog();
  // REQUIRES: `writing_` is held.
  std::string Format(Severity severity, std::string_view message) const;

  std::mutex writing_;
  std::unique_ptr<PathSink> sink_;  // Null for standard output.
  std::atomic<Severity> threshold_{Severity::kNotice};
  LogFormat format_ = LogFormat::kLegacy;
  LogTimestamp timestamp_ = LogTimestamp::kLegacy;
  bool is_replica_ = false;
  bool to_syslog_ = false;
  std::string syslog_ident_;  // syslog() keeps a pointer to it.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_FILE_LOG_H_
