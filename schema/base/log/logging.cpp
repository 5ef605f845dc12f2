#include "schema/base/log/logging.hpp"

#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include "schema/base/log/line_writer.hpp"

namespace shoal::node {
namespace {

constexpr std::chrono::milliseconds line_patience(20), exit_patience(1000);

// Never destroyed, because actors may log until the process ends.
LineWriter& error_lines() {
  static auto* writer = new LineWriter(STDERR_FILENO);
  return *writer;
}

class LineSink final : public spdlog::sinks::base_sink<std::mutex> {
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t line;
    formatter_->format(message, line);
    error_lines().add({line.data(), line.size()});
  }
  void flush_() override {}
};

spdlog::level::level_enum level_of(Severity severity) {
  switch (severity) {
    case Severity::info:
      return spdlog::level::info;
    case Severity::warning:
      return spdlog::level::warn;
    case Severity::error:
      return spdlog::level::err;
  }
  return spdlog::level::err;
}

spdlog::logger& standard_error() {
  static auto* logger = [] {
    auto sink = std::make_shared<LineSink>();
    auto* made = new spdlog::logger("shoald", std::move(sink));
    made->set_pattern("time=%Y-%m-%dT%H:%M:%S.%eZ level=%l %v", spdlog::pattern_time_type::utc);
    return made;
  }();
  return *logger;
}

}  // namespace

void log_event(Severity severity, std::string_view line) {
  standard_error().log(level_of(severity), "{}", line.substr(0, log_line_bytes_max));
  error_lines().flush(line_patience);
}

void log_plain(std::string_view line) {
  error_lines().add(std::string(line.substr(0, log_line_bytes_max)) + "\n");
  error_lines().flush(line_patience);
}

void flush_log() {
  error_lines().flush(exit_patience);
}

std::string quoted_text(std::string_view text) {
  std::string out = "\"";
  for (char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
  }
  return out + '"';
}

}  // namespace shoal::node
