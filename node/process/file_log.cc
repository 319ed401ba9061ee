#include "node/process/file_log.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <mutex>
#include <system_error>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "nlohmann/json.hpp"
#include "slots/base/strings.h"

namespace slotmesh::node {
namespace {

struct Level {
  std::string_view mark;
  std::string_view name;
  int priority;
};
// By severity.
constexpr Level kLevels[] = {{".", "debug", LOG_DEBUG},
                             {"-", "info", LOG_INFO},
                             {"*", "notice", LOG_NOTICE},
                             {"#", "warning", LOG_WARNING}};

// So that it stays one line's one value.
std::string Quotable(std::string_view message) {
  return absl::StrReplaceAll(ToAbsl(message), {{"\"", "'"}, {"\n", " "}, {"\r", " "}});
}

// JSON must be valid UTF-8, so U+FFFD replaces other bytes.
std::string JsonString(std::string_view message) {
  return nlohmann::json(message).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

// The names of the months do not depend on the locale, which a module may change.
std::string CurrentTime(LogTimestamp form) {
  constexpr const char* kMonths[] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                     "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  timespec now = {};
  clock_gettime(CLOCK_REALTIME, &now);
  const int64_t millis = now.tv_nsec / 1'000'000;
  if (form == LogTimestamp::kMilliseconds) return StrCat(now.tv_sec * 1000 + millis);
  std::tm local = {};
  localtime_r(&now.tv_sec, &local);
  const int year = 1900 + local.tm_year;
  const std::string time =
      absl::StrFormat("%02d:%02d:%02d.%03d", local.tm_hour, local.tm_min, local.tm_sec, millis);
  if (form == LogTimestamp::kLegacy) {
    return absl::StrFormat("%02d %s %d %s", local.tm_mday, kMonths[local.tm_mon], year, time);
  }
  const int64_t zone_minutes = std::abs(local.tm_gmtoff) / 60;
  return absl::StrFormat("%d-%02d-%02dT%s%c%02d:%02d", year, local.tm_mon + 1, local.tm_mday, time,
                         local.tm_gmtoff < 0 ? '-' : '+', zone_minutes / 60, zone_minutes % 60);
}

}  // namespace

// Appends to the file that currently has the path. Debian's logrotate renames the file and sends no
// signal, so the sink checks the path before each line.
class FileLog::PathSink {
 public:
  explicit PathSink(std::filesystem::path path) : path_(std::move(path)) {}
  ~PathSink() {
    if (file_ >= 0) close(file_);
  }

  // Returns false and sets errno if the path cannot be opened. The previous file then stays open.
  bool Open() {
    constexpr mode_t kMode = 0666;
    const int file = open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, kMode);
    if (file < 0) return false;
    if (file_ >= 0) close(file_);
    file_ = file;
    fstat(file_, &opened_);
    return true;
  }

  void Append(std::string_view rest) {
    if (Replaced()) Open();
    while (!rest.empty()) {
      const ssize_t written = write(file_, rest.data(), rest.size());
      if (written < 0 && errno == EINTR) continue;
      if (written <= 0) return;  // There is no other place to report this.
      rest.remove_prefix(static_cast<size_t>(written));
    }
  }

 private:
  bool Replaced() const {
    struct stat named = {};
    return stat(path_.c_str(), &named) != 0 || named.st_dev != opened_.st_dev ||
           named.st_ino != opened_.st_ino;
  }

  const std::filesystem::path path_;
  int file_ = -1;
  struct stat opened_ = {};
};

absl::StatusOr<std::unique_ptr<FileLog>> FileLog::Open(const std::string& path) {
  std::unique_ptr<FileLog> log(new FileLog);
  if (path.empty()) return log;
  std::error_code ignored;  // Open() reports the consequence.
  // CONFIG SET dir changes the working directory.
  const std::filesystem::path absolute = std::filesystem::absolute(path, ignored);
  std::filesystem::create_directories(absolute.parent_path(), ignored);
  log->sink_ = std::make_unique<PathSink>(absolute);
  if (log->sink_->Open()) return log;
  return absl::NotFoundError(StrCat("Can't open the log file: ", path, ": ", std::strerror(errno)));
}

FileLog::FileLog() = default;

FileLog::~FileLog() {
  if (to_syslog_) closelog();
}

void FileLog::UseSyslog(const std::string& ident, int facility) {
  syslog_ident_ = ident;
  to_syslog_ = true;
  openlog(syslog_ident_.c_str(), LOG_PID | LOG_NDELAY, facility << 3);
}

void FileLog::SetFormat(LogFormat format, LogTimestamp timestamp) {
  const std::lock_guard lock(writing_);
  format_ = format;
  timestamp_ = timestamp;
}

void FileLog::SetRole(bool is_replica) {
  const std::lock_guard lock(writing_);
  is_replica_ = is_replica;
}

std::string FileLog::Format(Severity severity, std::string_view message) const {
  const Level& level = kLevels[static_cast<int>(severity)];
  const std::string_view role = is_replica_ ? "replica" : "primary";
  const std::string time = CurrentTime(timestamp_);
  switch (format_) {
    case LogFormat::kLegacy:
      return StrCat(getpid(), is_replica_ ? ":S " : ":M ", time, " ", level.mark, " ", message,
                    "\n");
    case LogFormat::kLogfmt:
      return StrCat("pid=", getpid(), " role=", role, " timestamp=\"", time,
                    "\" level=", level.name, " message=\"", Quotable(message), "\"\n");
    case LogFormat::kJson:
      return StrCat(R"({"pid":)", getpid(), R"(,"role":")", role, R"(","timestamp":")", time,
                    R"(","level":")", level.name, R"(","message":)", JsonString(message), "}\n");
  }
  return "";
}

void FileLog::Write(Severity severity, std::string_view line) {
  if (severity < threshold_) return;
  const std::lock_guard lock(writing_);
  const int level = static_cast<int>(severity);
  const std::string text = Format(severity, line);
  if (sink_ != nullptr) {
    sink_->Append(text);
  } else {
    std::fwrite(text.data(), 1, text.size(), stdout);
    std::fflush(stdout);
  }
  if (!to_syslog_) return;
  syslog(kLevels[level].priority, "%.*s", static_cast<int>(line.size()), line.data());
}

}  // namespace slotmesh::node
