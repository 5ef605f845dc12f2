// `shoal controller run` runs the program of a controller on this machine, against any cluster.

#include <fmt/format.h>
#include <signal.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "schema/base/backoff.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/controller/controller_commands.hpp"
#include "tools/cli/controller/controller_registration.hpp"
#include "tools/cli/controller/controller_view.hpp"
#include "tools/sdk/project/describe.hpp"

namespace shoal::cli {
namespace {

constexpr long run_tick_ns = 100'000'000;
constexpr Duration status_gap = 500ms;
constexpr Duration reload_retry_gap = 2s;
constexpr Duration stop_grace = 3s;
constexpr Duration crash_backoff_min = 250ms;
constexpr Duration crash_backoff_max =
    10s;  // A program that ran longer starts at the minimum again.

// Blocks the signals that end the command, also in the threads that start afterwards.
sigset_t block_end_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) sigaddset(&signals, number);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

bool has_terminal() {
  return tcgetpgrp(STDIN_FILENO) == getpgrp();
}

// Keeps one process of the program running, and reports what happens to it.
class ControllerRun {
 public:
  ControllerRun(project::Program program, ControllerRegistration& registration,
                const Arguments& arguments)
      : program_(std::move(program)),
        registration_(registration),
        as_json_(arguments.json()),
        in_gdb_(arguments.has("gdb")) {
    if (has_terminal()) tcgetattr(STDIN_FILENO, &terminal_.emplace());
  }

  // Registers the program as it is now, and replaces the process. After an error, the old process
  // keeps running.
  Status load() {
    loaded_ = seen_ = project::fingerprint(program_);
    SHOAL_ASSIGN(const auto description, project::describe(program_));
    SHOAL_ASSIGN(const auto lines, registration_.install(description));
    for (const auto& line : lines) report("installed", line);
    if (process_ && in_gdb_) return {};  // its command `run` starts the new version
    if (process_)
      process_->stop(stop_grace);
    else
      follow_status();
    backoff_ = {};
    return start();
  }

  // Returns false when the user has left gdb.
  bool tick() {
    if (in_gdb_ && process_->ended()) return false;
    follow_files();
    if (!in_gdb_) follow_process();
    if (system_clock().mono() >= status_at_) follow_status();
    return true;
  }

  void finish() {
    if (process_) process_->stop(stop_grace);
    restore_terminal();
    if (const auto text = registration_.leftovers(); !text.empty()) report("stopped", text);
  }

 private:
  void report(std::string_view event, const std::string& message) const {
    if (!as_json_) return say(message);
    json::Value line = json::Members{{"event", event}, {"message", message}};
    if (event == "started") line.set("pid", process_->pid());
    print(json::print(line) + "\n");
  }

  // Does not repeat the last problem of the same source.
  void report_problem(std::string& last, const Status& status) const {
    if (!status.ok() && status.message() != last) report("problem", status.message());
    last = status.message();
  }

  // A program that ends at a debugger's prompt leaves the terminal without echo.
  void restore_terminal() const {
    if (terminal_ && has_terminal()) tcsetattr(STDIN_FILENO, TCSANOW, &*terminal_);
  }

  Status start() {
    process_.reset();
    restore_terminal();
    project::Program started = program_;
    if (in_gdb_) started.command.insert(started.command.begin(), {"gdb", "--quiet", "--args"});
    started_at_ = system_clock().mono();
    SHOAL_ASSIGN(process_, project::Process::start(
                               started, {.environment = registration_.environment(),
                                         .stdout_fd = as_json_ ? STDERR_FILENO : STDOUT_FILENO,
                                         .interactive = true}));
    report("started", fmt::format("started {} (pid {})", program_.file, process_->pid()));
    return {};
  }

  // A compiler or an editor may still be writing, so a change counts once it has lasted a tick.
  void follow_files() {
    const std::string now = project::fingerprint(program_);
    const bool has_lasted = seen_ == now;
    seen_ = now;
    if (!has_lasted || now.empty()) return;
    if (now != loaded_) {
      report("changed", "the program has changed");
      load_problem_.clear();
    } else if (!retry_at_ || system_clock().mono() < *retry_at_) {
      return;
    }
    const Status status = load();
    report_problem(load_problem_, status);
    retry_at_.reset();
    if (!status.ok() && status.code() != Code::invalid)
      retry_at_ = system_clock().mono() + reload_retry_gap;
    if (!status.ok() && !retry_at_ && process_)
      report("problem", "the previous version keeps running until the next change");
  }

  void follow_process() {
    const MonoTime now = system_clock().mono();
    std::optional<std::string> end = process_ ? process_->ended() : std::nullopt;
    if (!process_ && now >= restart_at_) {
      if (const Status status = start(); !status.ok()) end = "failed: " + status.message();
    }
    if (!end) return;
    process_.reset();
    if (now - started_at_ > crash_backoff_max) backoff_ = {};
    backoff_ = next_backoff(crash_backoff_min, crash_backoff_max, backoff_);
    restart_at_ = now + backoff_;
    report("ended", fmt::format("the program {}; starting it again in {:g} s", *end,
                                std::chrono::duration<double>(backoff_).count()));
  }

  void follow_status() {
    report_problem(token_problem_, registration_.keep_token_fresh());
    const auto controller = registration_.controller();
    report_problem(status_problem_, controller.status());
    if (controller.ok())
      for (const auto& line : changes_.since_last(*controller)) report("status", line);
    status_at_ = system_clock().mono() + (controller.ok() ? status_gap : reload_retry_gap);
  }

  const project::Program program_;
  ControllerRegistration& registration_;
  const bool as_json_, in_gdb_;
  std::optional<termios> terminal_;
  std::unique_ptr<project::Process> process_;  // null while a restart is due
  std::string loaded_, seen_;                  // fingerprints of the program
  std::optional<MonoTime> retry_at_;           // of a load() that failed
  MonoTime started_at_, restart_at_, status_at_;
  Duration backoff_{};
  ControllerChanges changes_;
  std::string load_problem_, token_problem_, status_problem_;
};

Status run_controller(const Arguments& arguments) {
  SHOAL_ASSIGN(auto program, program_named_by(arguments));
  program.command.insert(program.command.end(), arguments.rest().begin(), arguments.rest().end());
  sigset_t end_signals = block_end_signals();
  if (arguments.has("gdb")) sigdelset(&end_signals, SIGINT);  // Ctrl-C is for gdb
  SHOAL_ASSIGN(const auto registration, ControllerRegistration::open(arguments));
  ControllerRun run(std::move(program), *registration, arguments);
  const Status loaded = run.load();
  for (const timespec tick = {0, run_tick_ns};
       loaded.ok() && sigtimedwait(&end_signals, nullptr, &tick) < 0;)
    if (!run.tick()) break;
  run.finish();
  return loaded;
}

}  // namespace

Command controller_run_command() {
  return {
      "controller run",
      "[PROGRAM] [--name CLUSTER | --kubeconfig FILE] [--gdb] [--force] [-- ARGUMENTS]",
      "Runs a controller on this machine, against any cluster",
      "The command applies the program's CustomResourceDefinition, a service account with the\n"
      "permissions that it needs, and its Controller. The program then runs as that account.\n"
      "You see its output, and each object that fails. It is restarted when you rebuild or\n"
      "edit it, and when it crashes. Ctrl-C stops it; the objects stay in the cluster.\n\n"
      "Python's breakpoint() opens its prompt in this terminal, and so does --gdb. The cluster\n"
      "waits up to 10 minutes for a reconcile that a debugger has stopped.\n\n"
      "If somebody else has deployed the controller, the command changes none of its objects,\n"
      "and runs only while no process is active. --force overrides both.\n\n"
      "PROGRAM is the program or its folder. The default is the current folder, or the only\n"
      "controller in it. With -o json, each event is a line on stdout.\n\n"
      "  shoal controller run ./website\n"
      "  shoal controller run ./website --kubeconfig staging.yaml --watch-namespace sandbox\n",
      with_cluster_options(with_installation_options(
          {{"gdb", "", "load the program into gdb; set breakpoints there, and type run"},
           {"force", "", "overwrite and join a controller that somebody else has deployed"}})),
      run_controller};
}

}  // namespace shoal::cli
