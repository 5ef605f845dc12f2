// `shoal kill` kills a node, a process or an actor. `shoal start` starts a killed node again.

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/api/time.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/machines/local/cluster.hpp"
#include "tools/machines/local/kill_report.hpp"
#include "tools/machines/local/power.hpp"

namespace shoal::cli {
namespace {

using SteadyClock = std::chrono::steady_clock;
constexpr Duration kill_timeout = 5s;
constexpr Duration default_wait = 10s, wait_max = 1h;
constexpr Duration poll_pause = 20ms, poll_timeout = 2s;

struct Outcome {
  bool recovered = false;
  std::string text;
  std::string json;
};

double seconds_since(SteadyClock::time_point start) {
  return std::chrono::duration<double>(SteadyClock::now() - start).count();
}

// Returns the seconds from `start` until `holds` returned true, or nothing if `wait` has passed.
std::optional<double> time_until(SteadyClock::time_point start, Duration wait,
                                 const std::function<bool()>& holds) {
  for (; SteadyClock::now() < start + wait; std::this_thread::sleep_for(poll_pause))
    if (holds()) return seconds_since(start);
  return std::nullopt;
}

Result<Outcome> kill_actor(const ClusterAccess& cluster, const std::string& path, Duration wait) {
  SHOAL_ASSIGN(const auto kubeconfig, cluster.api());
  const auto send = [&](const std::string& method, const std::string& target) {
    return client::send_once(kubeconfig,
                             {.method = method, .target = target, .timeout = kill_timeout});
  };
  SHOAL_ASSIGN(const auto report, local::kill_actor(send, path, wait));
  return Outcome{report.recovered, local::to_text(report), local::to_json(report)};
}

// The node stays down, so the cluster has recovered when it works without the node.
Result<Outcome> kill_node(ClusterAccess& cluster, const std::string& node, Duration wait) {
  auto& record = cluster.local_record();
  if (!record)
    return Status(Code::conflict,
                  "only nodes of a local cluster can be killed; power the machine off, or "
                  "kill its shoald with --process");
  SHOAL_ASSIGN(const int64_t at_ns, local::kill_node(*record, node));
  const SteadyClock::time_point start{Duration(at_ns)};
  if (std::ranges::all_of(record->nodes, &local::NodeRecord::killed)) wait = 0s;
  std::string leader;
  const auto led = time_until(start, wait, [&] {
    for (const auto& peer : local::peers_of(*record))
      if (peer.leader) leader = peer.name;
    return !leader.empty();
  });
  const auto declared = time_until(start, wait, [&] {
    return std::ranges::any_of(local::peers_of(*record), [&](const client::Peer& peer) {
      return peer.name == node && peer.health == "Dead";
    });
  });
  json::Value out =
      json::Members{{"killed", node}, {"monotonic_ns", at_ns}, {"recovered", declared.has_value()}};
  std::string text = fmt::format("Killed node {} with its pods.\n", node);
  if (led) {
    out.set("leader", leader);
    out.set("leaderSeconds", *led);
    text += fmt::format("{} was the leader after {}.\n", leader, local::format_seconds(*led));
  } else if (wait > 0s) {
    text += "The cluster has no leader; `shoal status` says why.\n";
  }
  if (declared) {
    out.set("recoverySeconds", *declared);
    text += fmt::format("The cluster declared {} dead after {}, and moves its work elsewhere.\n",
                        node, local::format_seconds(*declared));
  }
  text += fmt::format("It stays down until `shoal start --node {}`.\n", node);
  return Outcome{declared.has_value(), text, json::print(out)};
}

Status send_kill(ClusterAccess& cluster, const std::string& node) {
  if (const auto& record = cluster.local_record()) return local::kill_process(*record, node);
  SHOAL_ASSIGN(auto link, cluster.link(node));
  return cluster::ask_node(*link, cluster::KillProcess{node}, kill_timeout).status();
}

// The first actor is the root, which is as old as the process.
std::vector<client::ActorView> actors_of(const Result<client::Kubeconfig>& call,
                                         const std::string& node) {
  if (!call.ok()) return {};
  auto actors = client::list_actors(*call, node, poll_timeout);
  return actors.ok() ? std::move(*actors) : std::vector<client::ActorView>();
}

Result<Outcome> kill_shoald(ClusterAccess& cluster, const std::string& node, Duration wait) {
  const auto call = wait > 0s ? cluster.api() : client::Kubeconfig();
  const auto before = wait > 0s ? actors_of(call, node) : std::vector<client::ActorView>();
  const auto start = SteadyClock::now();
  SHOAL_TRY(send_kill(cluster, node));
  const double old_age_s = before.empty() ? 0 : before.front().age_s;
  const auto back = time_until(start, wait, [&] {
    const double elapsed_s = seconds_since(start);
    const auto actors = actors_of(call, node);
    // The old process would be older than this, and the new one is younger.
    return !actors.empty() && actors.front().age_s < elapsed_s + old_age_s / 2 &&
           std::ranges::count(actors, "starting", &client::ActorView::state) == 0;
  });
  json::Value out = json::Members{{"killed", node}, {"recovered", back.has_value()}};
  std::string text = "Killed shoald of " + node;
  if (!before.empty()) text += fmt::format(" with {} actors", before.size());
  text += "; its pods keep running.\n";
  if (back) {
    out.set("recoverySeconds", *back);
    text += fmt::format("A new shoald had started its actors and answered after {}.\n",
                        local::format_seconds(*back));
  } else if (wait > 0s) {
    text += "No new shoald has answered yet.\n";
  }
  return Outcome{back.has_value(), text, json::print(out)};
}

Result<Duration> wait_of(const Arguments& arguments) {
  if (!arguments.has("wait")) return default_wait;
  const auto wait = api::Duration::parse(arguments.get("wait"));
  if (wait.ok() && wait->ns() >= 0 && wait->ns() <= wait_max.count()) return Duration(wait->ns());
  return Status(Code::bad_request, "--wait takes a duration from 0 to 1h, such as 30s, not '" +
                                       arguments.get("wait") + "'");
}

Status run_kill(const Arguments& arguments) {
  size_t targets = arguments.has("node") + arguments.has("process") + arguments.words().size();
  if (targets != 1) {
    return Status(Code::bad_request, "name one thing to kill: --node N, --process N, or a path");
  }
  SHOAL_ASSIGN(const Duration wait, wait_of(arguments));
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  SHOAL_ASSIGN(const Outcome outcome,
               arguments.has("process") ? kill_shoald(cluster, arguments.get("process"), wait)
               : arguments.has("node")  ? kill_node(cluster, arguments.get("node"), wait)
                                        : kill_actor(cluster, arguments.words()[0], wait));
  print(arguments.json() ? outcome.json + "\n" : outcome.text);
  if (outcome.recovered || wait == 0s || !arguments.has("wait")) return {};
  return {Code::timeout, "the recovery was not complete after " + arguments.get("wait")};
}

Status run_start(const Arguments& arguments) {
  if (!arguments.has("node")) return Status(Code::bad_request, "specify the node with --node N");
  SHOAL_ASSIGN(auto cluster, ClusterAccess::find(arguments));
  if (auto& record = cluster.local_record())
    return local::start_killed(*record, arguments.get("node"));
  return {Code::conflict,
          "only nodes of a local cluster can be started; run `systemctl start "
          "shoal` on the machine"};
}

Status run_power_on(const Arguments& arguments) {
  return local::power_on_at_deadline(arguments.get("name"), arguments.get("node"));
}

}  // namespace

Command start_command() {
  return {"start",
          "[--name X] --node N",
          "Restarts a node of a local cluster that was killed",
          "The node keeps its data. The command does not wait until the node is ready.\n\n"
          "  shoal kill --node n2 && shoal start --node n2\n",
          {{"name", "NAME", "the local cluster (default: that of $KUBECONFIG, or shoal)"},
           {"node", "N", "start this node"}},
          run_start};
}

Command kill_command() {
  return {
      "kill",
      "(--node N | --process N | PATH) [--wait DURATION]",
      "Kills a node, a node's shoald, or one actor, and measures the recovery",
      "PATH: one actor, as `shoal tree` shows it. A supervisor takes its children with it.\n"
      "For each dead actor, the node measures the time until its supervisor detects the\n"
      "death, until it has restarted, and until it is working: it can do its job and has\n"
      "handled a message. \"idle\" means that it was ready, but no message was waiting.\n"
      "--process: SIGKILL for shoald alone; its guard brings it back and pods run on.\n"
      "--node: SIGKILL for everything in the node, its guard and its pods included. It stays\n"
      "down. The command waits until the cluster declares it dead. Only for local clusters.\n\n"
      "The exit code is 0 if the kill worked. With --wait, it is 1 if the recovery took longer.\n\n"
      "  shoal kill n1/controllers/deployment\n"
      "  shoal kill --process n1 --wait 30s -o json\n"
      "  shoal kill --node n2 --wait 0\n",
      with_cluster_options(
          {{"node", "N", "kill this node"},
           {"process", "N", "kill shoald of this node"},
           {"wait", "DURATION", "wait this long for the recovery (default 10s; 0: do not wait)"}}),
      run_kill};
}

Command power_on_command() {
  return {"power-on",
          "--name X --node N",
          "Starts a node that `shoal chaos run` has powered off, when its time is up",
          "",
          {cluster_name_option(), {"node", "N", "the node"}},
          run_power_on,
          true};
}

}  // namespace shoal::cli
