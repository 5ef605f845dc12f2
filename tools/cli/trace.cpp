// `shoal trace` prints the messages of an actor.

#include <fmt/format.h>

#include <thread>

#include "actors/net/http/uri.hpp"
#include "actors/runtime/tap/sessions.hpp"
#include "schema/base/actor_path.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"
#include "tools/operations/observe/cells.hpp"
#include "tools/operations/observe/trace_text.hpp"

namespace shoal::cli {
namespace {

constexpr Duration trace_poll_every = 250ms;
constexpr Duration trace_outage_max = 60s;
constexpr size_t trace_backlog_min = 32;  // after an answer of this size, more may be waiting

struct TraceRequest {
  std::string path;
  std::string target;  // with the parameters that all polls share
  Duration duration = Duration::max();
  int64_t count = INT64_MAX;
};

Result<TraceRequest> trace_request(const Arguments& arguments) {
  if (arguments.words().size() != 1 || arguments.words()[0].empty())
    return Status(Code::bad_request, "name one actor, such as n1/raft; `shoal tree` lists them");
  TraceRequest request{observe::path_of_argument(arguments.words()[0])};
  SHOAL_ASSIGN(const int rate, arguments.number("rate"));
  if (rate < 1 || rate > static_cast<int>(tap::rate_max))
    return Status(Code::bad_request, fmt::format("--rate must be 1 to {}", tap::rate_max));
  request.target =
      fmt::format("/apis/shoal.dev/v1alpha1/actortraces/{}?session={}&rate={}",
                  http::percent_encode(actor_name(request.path), false), to_hex(entropy()), rate);
  if (arguments.has("recursive")) request.target += "&recursive=true";
  for (const auto& types : arguments.all("type"))
    for (const auto type : split_at(types, ','))
      request.target += "&type=" + http::percent_encode(type, false);
  if (arguments.has("for")) {
    SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("for"));
    request.duration = std::chrono::seconds(seconds);
  }
  if (arguments.has("count")) {
    SHOAL_ASSIGN(request.count, arguments.number("count"));
  }
  if (request.duration < 1s || request.count < 1)
    return Status(Code::bad_request, "--for must be at least 1s, and --count at least 1");
  return request;
}

Result<live::ActorTraceStatus> poll_trace(ApiSession& session, const std::string& target) {
  SHOAL_ASSIGN(const auto text, session.send("GET", target));
  live::ActorTrace trace;
  SHOAL_TRY(schema::decode_json(text, live::ActorTrace::descriptor(), &trace));
  return std::move(trace.status);
}

// Continues while the node restarts or cannot be reached, for a limited time.
Status follow_trace(ApiSession& session, const TraceRequest& request,
                    observe::TracePrinter& printer) {
  const MonoTime began = system_clock().mono();
  MonoTime answered = began;
  bool failing = false, backlog = false;
  for (bool last = false; !last && printer.printed() < request.count;) {
    if (!backlog) std::this_thread::sleep_for(trace_poll_every);
    const MonoTime now = system_clock().mono();
    last = now - began >= request.duration;
    auto answer = poll_trace(session, fmt::format("{}&after={}", request.target, printer.after()));
    backlog = answer.ok() && answer->messages.size() >= trace_backlog_min;
    if (answer.ok()) {
      answered = now;
      failing = false;
      const auto room = static_cast<size_t>(request.count - printer.printed());
      if (answer->messages.size() > room) answer->messages.resize(room);
      print(printer.lines(*answer));
      continue;
    }
    const Code code = answer.status().code();
    const bool may_pass = code == Code::unavailable || code == Code::too_many_requests;
    if (!may_pass || last || now - answered > trace_outage_max) return answer.status();
    if (!failing) {
      failing = true;
      say(answer.status().message() + "; trying again");
    }
  }
  return {};
}

Status run_trace(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto request, trace_request(arguments));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const auto first =
      poll_trace(session, request.target + (arguments.has("wait") ? "" : "&mustExist=true"));
  if (first.status().code() == Code::not_found)
    return {Code::not_found, first.status().message() +
                                 "; `shoal tree` lists the actors, and --wait accepts one that its "
                                 "node has not started"};
  if (first.status().code() == Code::unavailable)
    return {Code::unavailable, "cannot trace " + request.path + ": " + first.status().message()};
  SHOAL_TRY(first.status());
  observe::TracePrinter printer(arguments.has("recursive"), arguments.json());
  print(printer.lines(*first));
  say(fmt::format("tracing {}, at most {} messages per second; times are in UTC", request.path,
                  arguments.get("rate")));
  SHOAL_TRY(follow_trace(session, request, printer));
  (void)poll_trace(session, request.target + "&last=true");  // otherwise its lease ends it
  say(fmt::format("{} messages printed, {} left out", printer.printed(), printer.left_out()));
  return {};
}

}  // namespace

Command trace_command() {
  return {
      "trace",
      "PATH [--type TYPE] [--recursive] [--rate N] [--for DURATION] [--count N] [-o json]",
      "Prints the messages that an actor handles",
      "Each line has the time, the type, the sender and the fields of a message. Secret fields,\n"
      "API objects and raw bytes never leave the node. The node keeps at most --rate messages per\n"
      "second, and counts the others. The trace continues when the actor restarts, and ends on\n"
      "the node five seconds after this command. It needs no quorum, but the permission to get\n"
      "actortraces.shoal.dev. With -o json, each line is an object.\n\n"
      "  shoal trace n1/proposer --type Propose\n"
      "  shoal trace n2/controllers/deployment --recursive --for 30s\n",
      with_cluster_options(
          {{"type", "TYPE", "only messages of this type; may be repeated", "", true},
           {"recursive,r", "", "also trace all actors below PATH"},
           {"rate", "N", "the most messages in a second, up to 10000", "20"},
           {"for", "DURATION", "end after this time instead of at Ctrl-C"},
           {"count", "N", "end after N messages"},
           {"wait", "", "accept an actor that does not exist yet"}}),
      run_trace};
}

}  // namespace shoal::cli
