#pragma once
// Derives the state of the cluster and of the workload from lists of objects, as the API returns
// them. A list that could not be read is null, and counts as empty. Pure.

#include <map>

#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

// Returns whether the object has this condition with the status True.
bool has_condition(const json::Value& object, std::string_view type);
bool has_unreachable_taint(const json::Value& node);
// Returns the reference to the object's controller, or else to its first owner, or null. A Node is
// no owner.
const json::Value& main_owner(const json::Value& metadata);
// Returns the value of a series, with its labels, on a page /metrics.
std::optional<uint64_t> metric_in(std::string_view metrics, std::string_view series);
// Returns why a pod does not run; empty if it only needs time.
std::string pod_trouble(const json::Value& pod);

// Converts a map of labels to a selector in the syntax of a query.
std::string labels_query(const json::Value& labels);

struct ReadyEndpoint {
  std::string pod;  // its name, or the address if the endpoint names no pod
  std::string address;
  int64_t port = 0;  // 0 if the Service has no ports
};
// Returns the ready IPv4 endpoints of one port of a Service.
std::vector<ReadyEndpoint> ready_endpoints(const json::Value& slices, const std::string& port_name);

// The answers from which one Sample is made.
struct SampledLists {
  json::Value nodes, peers;
  json::Value slices;                           // of the Service web
  json::Value deployments, replica_sets, pods;  // of tick
};
// Sets the leader, the term, the nodes and the waiting work. NodeState::responds is the answering
// node's opinion. A member without a Node object, such as a witness, is ready unless it is dead.
void describe_cluster(const SampledLists& lists, const std::vector<std::string>& members,
                      Sample& sample);

// The pods with one value of the label `app`.
struct PodGroup {
  size_t ready = 0;     // without those that are being deleted
  size_t total = 0;     // including those that are being deleted
  std::string trouble;  // why one of them cannot start; empty if they only need time
};
PodGroup pod_group(const json::Value& pods, const json::Value& events, const std::string& app);

// These return pods that the workload deletes before it waits for convergence. A container in
// backoff would take minutes to restart. Failovers crowd the web pods onto a few nodes, where later
// faults would miss them.
std::vector<std::string> pods_in_backoff(const json::Value& pods);
std::vector<std::string> crowded_pods(const json::Value& pods, size_t nodes);

// The conditions for convergence.
struct Conditions {
  uint64_t checks = 0;                       // how many conditions were required
  std::map<std::string, std::string> unmet;  // a sentence, by the subject of the condition

  // Counts a condition. For each subject, it keeps the first sentence that says what is not met.
  void require(bool met, const std::string& subject, std::string otherwise);
};
// If this condition is not met, the others are unknown.
inline constexpr const char* reads_subject = "reads";
// `earlier` has the conditions that have been unmet since before the first fault. Removes them from
// `conditions`. One that is met now is removed from `earlier`, so that it counts from now on.
void excuse_earlier_problems(std::map<std::string, std::string>& earlier, Conditions& conditions);

// The following functions add conditions.
void require_healthy_nodes(const Sample& sample, Conditions& conditions);
// `actors` lists the actors that are not running.
void require_running_actors(const json::Value& actors, Conditions& conditions);
// `metrics` is the page /metrics of the node; empty if it could not be read.
void require_intact_invariants(const std::string& node, std::string_view metrics,
                               Conditions& conditions);
// `wanted` has the number of pods for each app.
void require_ready_pods(const json::Value& pods, const std::map<std::string, size_t>& wanted,
                        Conditions& conditions);
// `slices` are those of the Service web.
void require_endpoints(const json::Value& slices, size_t wanted, Conditions& conditions);

// Returns the restart count of each pod whose container runs, by the name of the pod.
std::map<std::string, int64_t> restarts_of_running(const json::Value& pods);

}  // namespace shoal::chaos
