#include "schema/base/log/logging.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <vector>

#include "schema/base/log/line_writer.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {
namespace {

constexpr std::chrono::milliseconds line_patience(20), exit_patience(1000);
constexpr std::string_view level_names[] = {"debug", "info", "warning", "error"};

struct LogOutputs {
  Mutex mutex;
  LogLevel stderr_level GUARDED_BY(mutex) = LogLevel::off;
  std::vector<const LogListener*> listeners GUARDED_BY(mutex);

  void update_lowest_level() const REQUIRES(mutex) {
    LogLevel lowest = stderr_level;
    for (const auto* listener : listeners) lowest = std::min(lowest, listener->lowest);
    log_detail::lowest_level = lowest;
  }
};

// Never destroyed, because actors may log until the process ends.
LogOutputs& log_outputs() {
  static auto* outputs = new LogOutputs;
  return *outputs;
}

bool is_control(char c) {
  return static_cast<unsigned char>(c) < ' ' || c == 0x7f;
}

void append_field(std::string& line, std::string_view key, std::string_view value) {
  if (value.empty()) return;
  line.append(" ").append(key).append("=");
  if (value.find_first_of(" \"\\=") == value.npos && std::ranges::none_of(value, is_control)) {
    line += value;
    return;
  }
  line += '"';
  for (const char c : value) {
    if (c == '"' || c == '\\') line += '\\';
    line += is_control(c) ? ' ' : c;
  }
  line += '"';
}

std::string format_line(LogLevel level, std::string_view event, LogFields fields) {
  std::string line = fmt::format("level={} event={}", level_names[size_t(level)], event);
  for (const auto& field : fields) append_field(line, field.key, field.value);
  const LogContext& context = log_context();
  append_field(line, "actor", context.actor);
  if (context.request) line += fmt::format(" request={:016x}", context.request.value);
  return line;
}

std::string log_timestamp() {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  tm utc{};
  gmtime_r(&now.tv_sec, &utc);
  char text[32];
  std::strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &utc);
  return fmt::format("{}.{:03}Z", text, now.tv_nsec / 1'000'000);
}

void log_line(LogLevel level, std::string_view event, LogFields fields) {
  if (level < log_detail::lowest_level.load(std::memory_order_relaxed)) return;
  const std::string line = format_line(level, event, fields);
  LogOutputs& outputs = log_outputs();
  Lock lock(outputs.mutex);
  for (const auto* listener : outputs.listeners)
    if (level >= listener->lowest) listener->receive(line);
  if (level < outputs.stderr_level) return;
  lock.unlock();
  stderr_writer().add(fmt::format("time={} {}\n", log_timestamp(), line));
  if (level >= LogLevel::warning) stderr_writer().flush(line_patience);
}

}  // namespace

std::atomic<LogLevel> log_detail::lowest_level{LogLevel::off};

void log_detail::log_debug(std::string_view event, LogFields fields) {
  log_line(LogLevel::debug, event, fields);
}

void log_info(std::string_view event, LogFields fields) {
  log_line(LogLevel::info, event, fields);
}

void log_warning(std::string_view event, LogFields fields) {
  log_line(LogLevel::warning, event, fields);
}

void log_error(std::string_view event, LogFields fields) {
  log_line(LogLevel::error, event, fields);
}

LogContext& log_context() {
  thread_local LogContext context;
  return context;
}

void log_to_stderr(LogLevel lowest) {
  LogOutputs& outputs = log_outputs();
  Lock lock(outputs.mutex);
  outputs.stderr_level = lowest;
  outputs.update_lowest_level();
}

void flush_log() {
  stderr_writer().flush(exit_patience);
}

LogListener::LogListener(Receive function, LogLevel lowest_level)
    : receive(std::move(function)), lowest(lowest_level) {
  LogOutputs& outputs = log_outputs();
  Lock lock(outputs.mutex);
  outputs.listeners.push_back(this);
  outputs.update_lowest_level();
}

LogListener::~LogListener() {
  LogOutputs& outputs = log_outputs();
  Lock lock(outputs.mutex);
  std::erase(outputs.listeners, this);
  outputs.update_lowest_level();
}

}  // namespace shoal
