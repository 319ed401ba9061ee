#include "node/process/file_log.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <mutex>
#include <system_error>
#include <utility>

#include "nlohmann/json.hpp"
#include "slots/strings.h"
#include "spdlog/pattern_formatter.h"
#include "spdlog/sinks/base_sink.h"
#include "spdlog/sinks/stdout_sinks.h"
#include "spdlog/spdlog.h"

namespace slotmesh::node {
namespace {

struct Level {
  char mark;
  std::string_view name;
  int priority;
};
// By severity, which is spdlog's level: its lowest four.
constexpr Level kLevels[] = {{'.', "debug", LOG_DEBUG},
                             {'-', "info", LOG_INFO},
                             {'*', "notice", LOG_NOTICE},
                             {'#', "warning", LOG_WARNING}};

const Level& LevelOf(const spdlog::details::log_msg& message) { return kLevels[message.level]; }

void AddMark(const spdlog::details::log_msg& message, spdlog::memory_buf_t& out) {
  out.push_back(LevelOf(message).mark);
}

void AddName(const spdlog::details::log_msg& message, spdlog::memory_buf_t& out) {
  const std::string_view name = LevelOf(message).name;
  out.append(name.data(), name.data() + name.size());
}

// So that it stays one line's one value.
void AddQuotable(const spdlog::details::log_msg& message, spdlog::memory_buf_t& out) {
  for (const char c : message.payload) {
    out.push_back(c == '"' ? '\'' : c == '\n' || c == '\r' ? ' ' : c);
  }
}

// JSON must be valid UTF-8, so U+FFFD replaces other bytes.
void AddJsonString(const spdlog::details::log_msg& message, spdlog::memory_buf_t& out) {
  const std::string text =
      nlohmann::json(std::string(message.payload.begin(), message.payload.end()))
          .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  out.append(text.data(), text.data() + text.size());
}

// What stands for %, and a character in a pattern.
class PatternFlag : public spdlog::custom_flag_formatter {
 public:
  using Add = void (*)(const spdlog::details::log_msg&, spdlog::memory_buf_t&);

  explicit PatternFlag(Add add) : add_(add) {}
  void format(const spdlog::details::log_msg& message, const std::tm&,
              spdlog::memory_buf_t& out) override {
    add_(message, out);
  }
  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<PatternFlag>(add_);
  }

 private:
  const Add add_;
};

// Appends to the file that currently has the path. Debian's logrotate renames the file and sends no
// signal, so the sink checks the path before each line.
class PathSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  explicit PathSink(std::filesystem::path path) : path_(std::move(path)) {}
  ~PathSink() override {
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

 private:
  bool Replaced() const {
    struct stat named = {};
    return stat(path_.c_str(), &named) != 0 || named.st_dev != opened_.st_dev ||
           named.st_ino != opened_.st_ino;
  }

  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t line;
    formatter_->format(message, line);
    if (Replaced()) Open();
    std::string_view rest(line.data(), line.size());
    while (!rest.empty()) {
      const ssize_t written = write(file_, rest.data(), rest.size());
      if (written < 0 && errno == EINTR) continue;
      if (written <= 0) return;  // There is no other place to report this.
      rest.remove_prefix(static_cast<size_t>(written));
    }
  }
  void flush_() override {}

  const std::filesystem::path path_;
  int file_ = -1;
  struct stat opened_ = {};
};

absl::StatusOr<spdlog::sink_ptr> OpenSink(const std::string& path) {
  if (path.empty()) return std::make_shared<spdlog::sinks::stdout_sink_mt>();
  std::error_code ignored;  // Open() reports the consequence.
  // CONFIG SET dir changes the working directory.
  const std::filesystem::path absolute = std::filesystem::absolute(path, ignored);
  std::filesystem::create_directories(absolute.parent_path(), ignored);
  auto sink = std::make_shared<PathSink>(absolute);
  if (sink->Open()) return sink;
  return absl::NotFoundError(StrCat("Can't open the log file: ", path, ": ", std::strerror(errno)));
}

std::string_view TimePattern(LogTimestamp timestamp) {
  switch (timestamp) {
    case LogTimestamp::kLegacy:
      return "%d %b %Y %H:%M:%S.%e";
    case LogTimestamp::kIso8601:
      return "%Y-%m-%dT%H:%M:%S.%e%z";
    case LogTimestamp::kMilliseconds:
      return "%E%e";
  }
  return "";
}

std::string LinePattern(LogFormat format, std::string_view time, bool is_replica) {
  const std::string_view role = is_replica ? "replica" : "primary";
  switch (format) {
    case LogFormat::kLegacy:
      return StrCat("%P:", is_replica ? "S" : "M", " ", time, " %* %v");
    case LogFormat::kLogfmt:
      return StrCat("pid=%P role=", role, " timestamp=\"", time, "\" level=%& message=\"%~\"");
    case LogFormat::kJson:
      return StrCat(R"({"pid":%P,"role":")", role, R"(","timestamp":")", time,
                    R"(","level":"%&","message":%j})");
  }
  return "";
}

}  // namespace

absl::StatusOr<std::unique_ptr<FileLog>> FileLog::Open(const std::string& path) {
  absl::StatusOr<spdlog::sink_ptr> sink = OpenSink(path);
  if (!sink.ok()) return sink.status();
  auto logger = std::make_shared<spdlog::logger>("slotmesh", *std::move(sink));
  logger->set_level(spdlog::level::trace);
  logger->flush_on(spdlog::level::trace);
  return std::unique_ptr<FileLog>(new FileLog(std::move(logger)));
}

FileLog::FileLog(std::shared_ptr<spdlog::logger> logger) : logger_(std::move(logger)) {
  UpdatePattern();
}

FileLog::~FileLog() {
  if (to_syslog_) closelog();
}

void FileLog::UseSyslog(const std::string& ident, int facility) {
  syslog_ident_ = ident;
  to_syslog_ = true;
  openlog(syslog_ident_.c_str(), LOG_PID | LOG_NDELAY, facility << 3);
}

void FileLog::SetFormat(LogFormat format, LogTimestamp timestamp) {
  format_ = format;
  timestamp_ = timestamp;
  UpdatePattern();
}

void FileLog::SetRole(bool is_replica) {
  is_replica_ = is_replica;
  UpdatePattern();
}

void FileLog::UpdatePattern() {
  auto formatter = std::make_unique<spdlog::pattern_formatter>();
  formatter->add_flag<PatternFlag>('*', &AddMark).add_flag<PatternFlag>('&', &AddName);
  formatter->add_flag<PatternFlag>('~', &AddQuotable).add_flag<PatternFlag>('j', &AddJsonString);
  formatter->set_pattern(LinePattern(format_, TimePattern(timestamp_), is_replica_));
  logger_->set_formatter(std::move(formatter));
}

void FileLog::Write(Severity severity, std::string_view line) {
  if (severity < threshold_) return;
  const std::lock_guard lock(writing_);
  const int level = static_cast<int>(severity);
  logger_->log(static_cast<spdlog::level::level_enum>(level), "{}", line);
  if (!to_syslog_) return;
  syslog(kLevels[level].priority, "%.*s", static_cast<int>(line.size()), line.data());
}

}  // namespace slotmesh::node
