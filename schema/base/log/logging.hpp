#pragma once
// The log of shoald: one line in logfmt for each event (docs/reference/logs.md).
//   log_info("shard_started", {{"shard", name}});
// writes
//   time=2026-11-23T22:40:39.123Z level=info event=shard_started shard=job-0 actor=n1/cluster/...
// The running actor and the current request are added to each line. The name of an event must be a
// literal that the reference lists. Never pass secrets. Thread safe.
//
// Nothing is logged until a program calls log_to_stderr() or creates a LogListener, so tests and
// the simulator are silent.

#include <atomic>
#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal {

inline constexpr size_t log_value_bytes_max = 2048;  // longer values are truncated

enum class LogLevel : uint8_t { debug, info, warning, error, off };

// A field with an empty text is omitted. Values are quoted and escaped if necessary, so text from
// clients or other nodes cannot forge a field or a line.
struct LogField {
  LogField(std::string_view name, std::string_view text)
      : key(name), value(text.substr(0, log_value_bytes_max)) {}
  template <std::integral Number>
  LogField(std::string_view name, Number number) : key(name), value(std::to_string(number)) {
    if constexpr (std::same_as<Number, bool>) value = number ? "true" : "false";
  }
  template <class Tag>
  LogField(std::string_view name, Ordinal<Tag> number) : LogField(name, number.value) {}
  // In milliseconds; the name should end with _ms.
  LogField(std::string_view name, Duration time)
      : LogField(name, time / std::chrono::milliseconds(1)) {}

  std::string_view key;
  std::string value;
};
using LogFields = std::initializer_list<LogField>;

// A state has changed. Returns at once.
void log_info(std::string_view event, LogFields fields = {});
// Something failed, and the system repairs it by itself. This function and the next one wait until
// the line is written, but at most 20 ms, so the line survives a crash that follows.
void log_warning(std::string_view event, LogFields fields = {});
// A human must act.
void log_error(std::string_view event, LogFields fields = {});
// Takes the same arguments, and evaluates them only if debug lines are wanted.
#define SHOAL_LOG_DEBUG(...)                                                                     \
  (::shoal::log_detail::lowest_level.load(std::memory_order_relaxed) == ::shoal::LogLevel::debug \
       ? ::shoal::log_detail::log_debug(__VA_ARGS__)                                             \
       : static_cast<void>(0))

namespace log_detail {
extern std::atomic<LogLevel> lowest_level;  // the lowest level of all outputs
void log_debug(std::string_view event, LogFields fields = {});
}  // namespace log_detail

// The actor and the request that the current thread works for. The actor runtime and TraceScope
// maintain it.
struct LogContext {
  std::string_view actor;  // a path
  TraceId request;
};
LogContext& log_context();

// While it exists, lines of this thread name this actor. The path must outlive the scope.
class LogScope {
 public:
  explicit LogScope(std::string_view actor) : before_(log_context().actor) {
    log_context().actor = actor;
  }
  ~LogScope() { log_context().actor = before_; }
  LogScope(const LogScope&) = delete;
  LogScope& operator=(const LogScope&) = delete;

 private:
  const std::string_view before_;
};

// From now on, lines of this level and above go to standard error.
void log_to_stderr(LogLevel lowest);
// Waits up to a second for lines that are not written yet. Call this before the process exits.
void flush_log();

// Receives the lines of the whole process while it exists, for tests and the simulator. `receive`
// runs on the thread that logs, one call at a time, and must not log. Its line has no time.
class LogListener {
 public:
  using Receive = std::function<void(std::string_view line)>;
  explicit LogListener(Receive function, LogLevel lowest_level = LogLevel::info);
  ~LogListener();
  LogListener(const LogListener&) = delete;
  LogListener& operator=(const LogListener&) = delete;

  const Receive receive;
  const LogLevel lowest;
};

}  // namespace shoal
