// `shoal top` shows which actors are busy.

#include <sys/ioctl.h>
#include <unistd.h>

#include <thread>

#include "schema/base/json/parse.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/terminal.hpp"
#include "tools/operations/observe/cells.hpp"
#include "tools/operations/observe/top.hpp"

namespace shoal::cli {
namespace {

struct ActorSample {
  MonoTime asked;  // the nodes answer at once, but the list may wait for one that does not
  std::vector<live::ActorStatus> actors;
};

Result<ActorSample> sample_actors(ApiSession& session) {
  ActorSample sample{system_clock().mono()};
  SHOAL_ASSIGN(const auto text, session.send("GET", "/apis/shoal.dev/v1alpha1/actors"));
  SHOAL_ASSIGN(const auto list, json::parse(text));
  const auto* items = list.find("items");
  if (!items) return Status(Code::unavailable, "the answer is not a list of actors");
  for (const auto& item : items->elements()) {
    live::Actor actor;
    SHOAL_TRY(schema::decode_json_tree(item, live::Actor::descriptor(), &actor));
    sample.actors.push_back(std::move(actor.status));
  }
  return sample;
}

// Replaces `last` by a sample that is `window` newer.
Result<observe::Top> next_top(ApiSession& session, ActorSample& last, Duration window,
                              const observe::TopOptions& options) {
  std::this_thread::sleep_for(last.asked + window - system_clock().mono());
  SHOAL_ASSIGN(auto next, sample_actors(session));
  const double seconds = std::chrono::duration<double>(next.asked - last.asked).count();
  auto top = observe::compute_top(last.actors, next.actors, seconds, options);
  last = std::move(next);
  return top;
}

// Runs until a signal ends the process. It does not change the terminal's settings.
[[noreturn]] void show_top_live(ApiSession& session, ActorSample last, Duration window,
                                observe::TopOptions options) {
  constexpr size_t other_lines = 4;
  const size_t limit = options.rows_max;
  say("measuring; Ctrl-C ends the command");
  for (;;) {
    winsize size{};
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0) size = {24, 80, 0, 0};
    const size_t room = std::max<size_t>(size.ws_row, other_lines + 1) - other_lines;
    options.rows_max = limit ? std::min(limit, room) : room;
    const auto top = next_top(session, last, window, options);
    const std::string text = top.ok() ? observe::top_text(*top, options.by_kind, size.ws_col)
                                      : top.status().message() + "; trying again\n";
    // Clears the screen, and writes without wrapping lines.
    print_styled("\033[H\033[J\033[?7l" + escape_controls(text) + "\033[?7h");
    if (!top.ok()) std::this_thread::sleep_for(window);
  }
}

Result<observe::TopOptions> top_options(const Arguments& arguments) {
  if (arguments.words().size() > 1) return Status(Code::bad_request, "name at most one path");
  observe::TopOptions options;
  if (!arguments.words().empty()) options.path = observe::path_of_argument(arguments.words()[0]);
  options.sort = arguments.get("sort");
  options.by_kind = arguments.has("by-kind");
  if (arguments.has("limit")) {
    SHOAL_ASSIGN(const int limit, arguments.number("limit"));
    if (limit < 1) return Status(Code::bad_request, "--limit must be at least 1");
    options.rows_max = static_cast<size_t>(limit);
  }
  SHOAL_TRY(observe::check_top_options(options));
  return options;
}

Status run_top(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto options, top_options(arguments));
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("window"));
  if (seconds < 1 || seconds > 3600) return {Code::bad_request, "--window must be 1s to 1h"};
  const Duration window = std::chrono::seconds(seconds);
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  SHOAL_ASSIGN(auto first, sample_actors(session));
  if (const auto now = observe::compute_top({}, first.actors, 1, options); now.rows.empty())
    return {Code::not_found,
            "no actor matches " + options.path +
                (now.silent.empty() ? "" : ", and " + now.silent[0] + " did not answer") +
                "; `shoal tree` lists the actors"};
  if (isatty(STDOUT_FILENO) && !arguments.json() && !arguments.has("once"))
    show_top_live(session, std::move(first), window, options);
  SHOAL_ASSIGN(const auto top, next_top(session, first, window, options));
  print(arguments.json() ? observe::top_json(top, options.by_kind)
                         : observe::top_text(top, options.by_kind, 0));
  return {};
}

}  // namespace

Command top_command() {
  return {"top",
          "[PATH] [--sort KEY] [--by-kind] [--window 2s] [--once] [-o json]",
          "Shows which actors are busy, slow or restarting",
          "On a terminal, the table is refreshed after each window. Otherwise it is printed once.\n"
          "WAIT is the mean time that a message spent in the mailbox, and HANDLE the mean time of\n"
          "its handler; their sum is the latency. CPU% is the share of one core. PATH selects a\n"
          "branch of `shoal tree`, and * stands for one part of a path. It needs no quorum.\n\n"
          "  shoal top\n"
          "  shoal top '*/controllers' --sort latency\n"
          "  shoal top --by-kind --window 10s -o json\n",
          with_cluster_options({{"sort", "KEY", observe::top_sort_names, "cpu"},
                                {"by-kind", "", "add up the actors of each kind"},
                                {"window", "DURATION", "the time to measure", "2s"},
                                {"limit", "N", "show only the first N rows"},
                                {"once", "", "print one table, also on a terminal"}}),
          run_top};
}

}  // namespace shoal::cli
