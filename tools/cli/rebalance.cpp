// `shoal rebalance` plans moves of pods, and makes them one at a time.

#include "tools/operations/advice/rebalance.hpp"

#include <fmt/format.h>

#include <thread>

#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/pod_move.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::cli {
namespace {

constexpr Duration move_poll = std::chrono::milliseconds(250);

std::string pod_path(const advice::PodMove& move) {
  return "/api/v1/namespaces/" + move.namespace_ + "/pods/" + move.name;
}

// A pod that no longer exists needs no move.
Status request_move(ApiSession& session, const advice::PodMove& move, bool wanted) {
  const auto condition =
      fmt::format(R"({{"type":"{}","status":"{}","reason":"{}"}})", objects::move_condition,
                  wanted ? "True" : "False", wanted ? "Requested" : "TimedOut");
  const auto patch = fmt::format(R"({{"metadata":{{"uid":{}}},"status":{{"conditions":[{}]}}}})",
                                 local::json_quoted(move.uid), condition);
  const Status status = session.send("PATCH", pod_path(move) + "/status", patch).status();
  return status.code() == Code::not_found ? Status() : status;
}

bool has_moved(ApiSession& session, const advice::PodMove& move) {
  const auto text = session.send("GET", pod_path(move));
  if (!text.ok()) return text.status().code() == Code::not_found;
  core::Pod pod;
  return schema::decode_json(*text, core::Pod::descriptor(), &pod).ok() &&
         (pod.metadata.uid != move.uid || !pod.metadata.deletionTimestamp.is_zero());
}

Status make_move(ApiSession& session, const advice::PodMove& move, std::chrono::seconds timeout) {
  SHOAL_TRY(request_move(session, move, true));
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  while (!has_moved(session, move)) {
    if (std::chrono::steady_clock::now() > deadline) {
      SHOAL_TRY(request_move(session, move, false));
      return {Code::timeout, fmt::format("pod {}/{} was not replaced within {} s, so its move and "
                                         "the remaining ones are cancelled; "
                                         "see `kubectl events`, or raise --timeout",
                                         move.namespace_, move.name, timeout.count())};
    }
    std::this_thread::sleep_for(move_poll);
  }
  say("replaced " + move.namespace_ + "/" + move.name);
  return {};
}

Status run_rebalance(const Arguments& arguments) {
  if (!arguments.words().empty())
    return {Code::bad_request, "unexpected argument " + arguments.words().front()};
  SHOAL_ASSIGN(const int moves_max, arguments.number("max-moves"));
  SHOAL_ASSIGN(const int timeout_s, arguments.number("timeout"));
  if (moves_max < 1 || timeout_s < 1)
    return {Code::bad_request, "--max-moves and --timeout must be at least 1"};
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  advice::ObjectCopies copies;
  for (const auto* kind : advice::rebalancing_kinds()) SHOAL_TRY(session.copy(*kind, "", copies));
  const auto moves = advice::plan_rebalance(copies.view(), arguments.get("namespace"), moves_max);
  print(arguments.json() ? advice::to_json(moves) : advice::to_text(moves));
  if (arguments.has("apply")) {
    for (const auto& move : moves)
      SHOAL_TRY(make_move(session, move, std::chrono::seconds(timeout_s)));
  } else if (!moves.empty()) {
    say("nothing was changed; add --apply to move these pods");
  }
  return {};
}

}  // namespace

Command rebalance_command() {
  return {
      "rebalance",
      "[--apply] [-n NAMESPACE] [-o json]",
      "Spreads the pods of Deployments evenly, for example after a node has returned",
      "Shows a plan. With --apply, the pods are moved one at a time: each keeps serving until\n"
      "its replacement is available. The scheduler places the replacement, so TO is a forecast.\n"
      "If you interrupt the command, the cluster finishes the current move.\n\n"
      "Pods stay if they have claims, emptyDir or hostPath volumes, or if their Deployment is\n"
      "paused, is not fully available, or allows no surge.\n\n"
      "  shoal rebalance\n"
      "  shoal rebalance -n shop --apply\n",
      with_cluster_options({{"apply", "", "move the pods"},
                            {"namespace,n", "NAME", "move only pods of this namespace"},
                            {"max-moves", "N", "move at most this many pods", "100"},
                            {"timeout", "SECONDS", "how long one move may take", "300"}}),
      run_rebalance};
}

}  // namespace shoal::cli
