#include "tools/cli/chaos/chaos_commands.hpp"
#include "tools/cli/terminal.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cstdio>
#include <thread>

namespace shoal::cli {
namespace {

constexpr Duration progress_gap = 100ms;
constexpr int64_t progress_bar_cells = 10;
constexpr int signals_until_exit = 3;

std::atomic<int> signal_count = 0, last_signal = 0;

void count_signal(int number) {
  last_signal = number;
  if (++signal_count >= signals_until_exit) _exit(128 + number);
}

std::string signal_reason() {
  return last_signal == SIGINT ? "the user pressed Ctrl-C"
                               : fmt::format("it received SIG{}", sigabbrev_np(last_signal));
}

std::string minutes_and_seconds(Duration duration) {
  return fmt::format("{}:{:02}", duration / 1min, duration / 1s % 60);
}

// Returns 0 unless stderr is a terminal that can redraw a line.
size_t stderr_columns() {
  winsize size{};
  const char* type = std::getenv("TERM");
  if (ioctl(STDERR_FILENO, TIOCGWINSZ, &size) != 0 || (type && std::string_view(type) == "dumb"))
    return 0;
  return size.ws_col > 0 ? size.ws_col : 80;
}

// Prints the lines after the first `shown` ones.
void show_progress(const chaos::RunState& state, uint64_t shown) {
  const size_t columns = stderr_columns();
  std::string text = columns > 0 ? "\r\033[K" : "";
  const size_t fresh = std::min<size_t>(state.lines_total - shown, state.lines.size());
  for (size_t i = state.lines.size() - fresh; i < state.lines.size(); ++i)
    text += escape_controls(state.lines[i]) + "\n";
  if (columns > 0 && state.phase != chaos::RunPhase::finished)
    text += escape_controls(run_status_line(state)).substr(0, columns - 1);
  std::fwrite(text.data(), 1, text.size(), stderr);
}

}  // namespace

std::string run_status_line(const chaos::RunState& state) {
  if (state.phase == chaos::RunPhase::preparing) return "preparing...";
  const int64_t done = std::min(
      progress_bar_cells, state.elapsed * progress_bar_cells / std::max(state.length, Duration{1}));
  return fmt::format("[{:-<{}}] {}/{} {} | {} | {} faults | {} violated | {} of {} requests failed",
                     std::string(done, '#'), progress_bar_cells, minutes_and_seconds(state.elapsed),
                     minutes_and_seconds(state.length), name_of(state.phase),
                     state.leader.empty() ? "no leader" : state.leader + " leads", state.faults,
                     state.violations, state.failed_requests, state.requests);
}

// nohup ignores SIGHUP on purpose. A shell ignores SIGINT for any command in the background.
void catch_signals() {
  signal(SIGPIPE, SIG_IGN);  // a closed pipe must not keep the run from ending its faults
  for (const int number : {SIGINT, SIGTERM, SIGHUP})
    if (signal(number, count_signal) == SIG_IGN && number == SIGHUP) signal(number, SIG_IGN);
}

bool was_signalled() {
  return signal_count > 0;
}

chaos::RunState follow_run(chaos::BackgroundRun& run, Progress progress) {
  catch_signals();
  for (uint64_t shown = 0;; std::this_thread::sleep_for(progress_gap)) {
    if (signal_count >= 1) run.interrupt(signal_reason());
    if (signal_count >= 2) run.hurry();
    chaos::RunState state = run.state();
    show_progress(state, progress == Progress::all_lines ? shown : state.lines_total);
    shown = state.lines_total;
    if (state.phase == chaos::RunPhase::finished) return state;
  }
}

}  // namespace shoal::cli
