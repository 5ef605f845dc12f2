#include "tools/chaos/workload/observations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"

namespace shoal::chaos {
namespace {

using json::at;
using json::integer_at;
using json::list_at;
using json::text_at;

constexpr size_t trouble_bytes_max = 400;

std::string object_name(const json::Value& object) {
  return text_at(object, {"metadata", "name"});
}

std::string app_of(const json::Value& pod) {
  return text_at(pod, {"metadata", "labels", "app"});
}

bool is_deleted(const json::Value& object) {
  return at(object, {"metadata", "deletionTimestamp"}).is_text();
}

const json::Value& condition_of(const json::Value& object, std::string_view type) {
  static const json::Value none;
  for (const auto& condition : list_at(object, {"status", "conditions"}))
    if (text_at(condition, "type") == type) return condition;
  return none;
}

// Returns the node of each ready endpoint.
std::multiset<std::string> serving_nodes(const json::Value& slices) {
  std::multiset<std::string> nodes;
  for (const auto& slice : list_at(slices, "items"))
    for (const auto& endpoint : list_at(slice, "endpoints"))
      if (json::is_true_at(endpoint, {"conditions", "ready"}))
        nodes.insert(text_at(endpoint, "nodeName"));
  return nodes;
}

// Each text contains the generation or the pod's name, so it changes with each piece of work.
void require_scaled(const json::Value& owner, const char* kind, const char* controller,
                    int64_t replicas, std::vector<std::string>& waiting) {
  const auto generation = integer_at(owner, {"metadata", "generation"});
  const bool observed = integer_at(owner, {"status", "observedGeneration"}) >= generation;
  const bool scaled = integer_at(owner, {"spec", "replicas"}) == replicas;
  if (!observed || !scaled)
    waiting.push_back(fmt::format("generation {} of {} {} waits for the controller {}", generation,
                                  kind, object_name(owner), controller));
}

std::vector<std::string> waiting_work(const SampledLists& lists) {
  std::vector<std::string> waiting;
  int64_t pods = 0;
  for (const auto& pod : list_at(lists.pods, "items")) {
    if (is_deleted(pod)) continue;
    ++pods;
    if (condition_of(pod, "PodScheduled").is_null())
      waiting.push_back(fmt::format("Pod {} waits for the scheduler", object_name(pod)));
  }

  int64_t replicas = 0;  // that all ReplicaSets want
  for (const auto& set : list_at(lists.replica_sets, "items")) {
    replicas += integer_at(set, {"spec", "replicas"});
    require_scaled(set, "ReplicaSet", "replicaset", pods, waiting);
  }
  for (const auto& deployment : list_at(lists.deployments, "items"))
    require_scaled(deployment, "Deployment", "deployment", replicas, waiting);
  return waiting;
}

std::string reason_and_message(const json::Value& state) {
  std::string message(trim(text_at(state, "message")));
  if (message.size() > trouble_bytes_max) message = message.substr(0, trouble_bytes_max) + "...";
  std::ranges::replace_if(message, [](unsigned char c) { return c < ' '; }, ' ');
  return text_at(state, "reason") + (message.empty() ? "" : ": " + message);
}

std::string container_trouble(const json::Value& status) {
  for (const char* state : {"state", "lastState"}) {
    const auto& ended = at(status, {state, "terminated"});
    if (ended.is_object())
      return fmt::format("the container ended with code {} ({})", integer_at(ended, "exitCode"),
                         reason_and_message(ended));
  }
  const auto& waiting = at(status, {"state", "waiting"});
  const bool is_stuck = waiting.is_object() && text_at(waiting, "reason") != "ContainerCreating";
  return is_stuck ? reason_and_message(waiting) : "";
}

}  // namespace

std::string pod_trouble(const json::Value& pod) {
  const auto& scheduled = condition_of(pod, "PodScheduled");
  if (text_at(scheduled, "status") == "False") return reason_and_message(scheduled);

  const auto& status = at(pod, "status");
  for (const auto& container : list_at(status, "containerStatuses")) {
    const std::string trouble = container_trouble(container);
    if (!trouble.empty()) return trouble;
  }
  return text_at(status, "phase") == "Failed" ? reason_and_message(status) : "";
}

const json::Value& main_owner(const json::Value& metadata) {
  static const json::Value none;
  const json::Value* found = &none;
  for (const auto& owner : list_at(metadata, "ownerReferences"))
    if (text_at(owner, "kind") != "Node" &&
        (found == &none || json::is_true_at(owner, {"controller"})))
      found = &owner;
  return *found;
}

std::optional<uint64_t> metric_in(std::string_view metrics, std::string_view series) {
  const std::string prefix = fmt::format("\n{} ", series);
  const size_t found = metrics.find(prefix);
  if (found == metrics.npos) return std::nullopt;
  metrics.remove_prefix(found + prefix.size());
  return parse_integer<uint64_t>(metrics.substr(0, metrics.find('\n')));
}

std::string labels_query(const json::Value& labels) {
  std::string query;
  if (labels.is_object())
    for (const auto& [key, value] : labels.members())
      query += fmt::format("{}{}={}", query.empty() ? "" : ",", key, value.text_or_empty());
  return query;
}

std::vector<ReadyEndpoint> ready_endpoints(const json::Value& slices,
                                           const std::string& port_name) {
  std::vector<ReadyEndpoint> found;
  for (const auto& slice : list_at(slices, "items")) {
    int64_t port = 0;
    for (const auto& entry : list_at(slice, "ports"))
      if (text_at(entry, "name") == port_name) port = integer_at(entry, "port");
    const bool lacks_port = port == 0 && !list_at(slice, "ports").empty();
    if (text_at(slice, "addressType") != "IPv4" || lacks_port) continue;

    for (const auto& endpoint : list_at(slice, "endpoints")) {
      const auto addresses = json::texts_at(endpoint, {"addresses"});
      // In Kubernetes, an endpoint without this condition is ready.
      const bool unready = at(endpoint, {"conditions", "ready"}) == json::Value(false);
      if (addresses.empty() || unready) continue;
      const std::string pod = text_at(at(endpoint, "targetRef"), "name", addresses[0]);
      found.push_back({pod, addresses[0], port});
    }
  }
  return found;
}

bool has_condition(const json::Value& object, std::string_view type) {
  return text_at(condition_of(object, type), "status") == "True";
}

bool has_unreachable_taint(const json::Value& node) {
  return std::ranges::any_of(list_at(node, {"spec", "taints"}), [](const auto& taint) {
    return text_at(taint, "key") == "node.kubernetes.io/unreachable";
  });
}

void describe_cluster(const SampledLists& lists, const std::vector<std::string>& members,
                      Sample& sample) {
  std::map<std::string, NodeState> states;
  const auto serving = serving_nodes(lists.slices);
  for (const auto& name : members) states[name] = {.name = name, .serves = serving.contains(name)};

  for (const auto& peer : list_at(lists.peers, "items")) {
    const auto& status = at(peer, "status");
    const auto term = static_cast<uint64_t>(integer_at(status, "term"));
    // A former leader that is cut off may not know yet that it was replaced.
    if (text_at(status, "role") == "Leader" && term >= sample.term) {
      sample.leader = object_name(peer);
      sample.term = term;
    }

    const auto state = states.find(object_name(peer));
    if (state == states.end()) continue;
    state->second.responds = json::is_true_at(status, {"connected"});
    state->second.health = text_at(status, "health");
    state->second.ready = state->second.health != "Dead";
    state->second.shards = list_at(status, "controllers").size();
  }
  for (const auto& node : list_at(lists.nodes, "items"))
    if (const auto state = states.find(object_name(node)); state != states.end())
      state->second.ready = has_condition(node, "Ready");

  for (const auto& name : members) sample.nodes.push_back(std::move(states[name]));
  sample.waiting = waiting_work(lists);
}

PodGroup pod_group(const json::Value& pods, const json::Value& events, const std::string& app) {
  PodGroup group;
  for (const auto& pod : list_at(pods, "items")) {
    if (app_of(pod) != app) continue;
    ++group.total;
    if (is_deleted(pod)) continue;
    if (has_condition(pod, "Ready"))
      ++group.ready;
    else if (group.trouble.empty())
      group.trouble = pod_trouble(pod);
  }

  // Some failures show only in Events.
  for (const auto& event : list_at(events, "items")) {
    const auto reason = text_at(event, "reason");
    const bool blocks = reason == "FailedCreatePodSandBox" || reason == "FailedFencing" ||
                        (reason == "FailedCreate" && group.total == 0);
    if (blocks && group.trouble.empty() &&
        text_at(event, {"involvedObject", "name"}).starts_with(app))
      group.trouble = reason_and_message(event);
  }
  return group;
}

std::vector<std::string> pods_in_backoff(const json::Value& pods) {
  std::vector<std::string> names;
  for (const auto& pod : list_at(pods, "items"))
    for (const auto& container : list_at(pod, {"status", "containerStatuses"}))
      if (!is_deleted(pod) &&
          text_at(container, {"state", "waiting", "reason"}) == "CrashLoopBackOff")
        names.push_back(object_name(pod));
  return names;
}

std::map<std::string, int64_t> restarts_of_running(const json::Value& pods) {
  std::map<std::string, int64_t> restarts;
  for (const auto& pod : list_at(pods, "items"))
    for (const auto& container : list_at(pod, {"status", "containerStatuses"}))
      if (at(container, {"state", "running"}).is_object())
        restarts[object_name(pod)] += integer_at(container, "restartCount");
  return restarts;
}

std::vector<std::string> crowded_pods(const json::Value& pods, size_t nodes) {
  std::set<std::string> used;  // the nodes that have a web pod
  std::vector<std::string> names;
  for (const auto& pod : list_at(pods, "items")) {
    if (app_of(pod) != "web") continue;
    const std::string node = text_at(pod, {"spec", "nodeName"});
    if (used.contains(node)) names.push_back(object_name(pod));
    used.insert(node);
  }

  const size_t unused_nodes = nodes - std::min(nodes, used.size());
  names.resize(std::min(names.size(), unused_nodes));
  return names;
}

void Conditions::require(bool met, const std::string& subject, std::string otherwise) {
  ++checks;
  if (!met) unmet.try_emplace(subject, std::move(otherwise));
}

void excuse_earlier_problems(std::map<std::string, std::string>& earlier, Conditions& conditions) {
  if (conditions.unmet.contains(reads_subject)) return;
  std::erase_if(earlier,
                [&](const auto& problem) { return !conditions.unmet.contains(problem.first); });
  for (const auto& [subject, sentence] : earlier) conditions.unmet.erase(subject);
}

void require_healthy_nodes(const Sample& sample, Conditions& conditions) {
  conditions.require(sample.current, reads_subject, "no node answers linearizable reads");
  if (!sample.current) return;
  conditions.require(!sample.leader.empty(), "leader", "the cluster has no leader");
  for (const auto& node : sample.nodes) {
    const auto subject = "node " + node.name;
    conditions.require(node.responds, subject, subject + " does not answer");
    conditions.require(
        node.health == "Healthy", subject,
        fmt::format("{} is {}", subject, node.health.empty() ? "no longer a member" : node.health));
    conditions.require(node.ready, subject, subject + " is not Ready");
  }
}

void require_running_actors(const json::Value& actors, Conditions& conditions) {
  conditions.require(actors.is_object(), "actors", "the actors cannot be listed");
  for (const auto& actor : list_at(actors, "items")) {
    const auto subject = "actor " + text_at(actor, {"status", "path"});
    const auto state = text_at(actor, {"status", "state"});
    // A busy cluster starts new actors all the time.
    if (state != "running" && state != "starting")
      conditions.require(/*met=*/false, subject, fmt::format("{} is {}", subject, state));
  }
}

void require_intact_invariants(const std::string& node, std::string_view metrics,
                               Conditions& conditions) {
  const auto count = metric_in(metrics, "shoal_invariants_broken_total");
  if (!count)
    return conditions.require(/*met=*/false, "metrics " + node,
                              "the metrics of " + node + " cannot be read");
  // The subject has the count, so that a failure before the run does not excuse later ones.
  conditions.require(
      *count == 0, fmt::format("invariants {} {}", node, *count),
      fmt::format("{} has broken invariants ({}); see actor_died in its log", node, *count));
}

void require_ready_pods(const json::Value& pods, const std::map<std::string, size_t>& wanted,
                        Conditions& conditions) {
  for (const auto& [app, count] : wanted) {
    const PodGroup group = pod_group(pods, {}, app);
    conditions.require(group.ready == count && group.total == count, "pods " + app,
                       fmt::format("{} has {} pods, of which {} are ready, and should have {}{}{}",
                                   app, group.total, group.ready, count,
                                   group.trouble.empty() ? "" : ": ", group.trouble));
  }
}

void require_endpoints(const json::Value& slices, size_t wanted, Conditions& conditions) {
  const size_t ready = serving_nodes(slices).size();
  conditions.require(
      ready == wanted, "endpoints",
      fmt::format("the Service web has {} ready endpoints, and should have {}", ready, wanted));
}

}  // namespace shoal::chaos
