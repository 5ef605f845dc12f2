// The requests and the waits of each graceful fault.

#include "tools/chaos/runner/graceful_faults.hpp"

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/install/readiness.hpp"
#include "tools/chaos/plan/describe.hpp"
#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/workload/manifests.hpp"
#include "tools/chaos/workload/observer.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration graceful_poll_gap = 250ms;
constexpr Duration request_patience = 45s;  // another fault may have taken the quorum away
constexpr const char* drained_label = "shoal.dev/chaos-drained";
constexpr const char* restarted_annotation = "shoal.dev/restarted-by";
constexpr Duration grace_period_max = 1h;

// The label tells a cordon of a run from one of an administrator.
Request cordon_request(const std::string& node) {
  return {.method = "PATCH",
          .target = "/api/v1/nodes/" + node,
          .body = fmt::format(
              R"({{"metadata":{{"labels":{{"{}":"true"}}}},"spec":{{"unschedulable":true}}}})",
              drained_label)};
}

Request uncordon_request(const std::string& node) {
  return {.method = "PATCH",
          .target = "/api/v1/nodes/" + node,
          .body = fmt::format(
              R"({{"metadata":{{"labels":{{"{}":null}}}},"spec":{{"unschedulable":false}}}})",
              drained_label)};
}

std::string api_path_of(const live::FaultPod& pod) {
  return core_path(pod.namespace_, "pods/" + pod.name);
}

// With the uid, a repeated request cannot hit a successor of the same name.
json::Value delete_options_for(const live::FaultPod& pod) {
  return json::Members{{"preconditions", json::Members{{"uid", pod.uid}}}};
}

Request deletion_request(const live::FaultPod& pod) {
  return {
      .method = "DELETE", .target = api_path_of(pod), .body = json::print(delete_options_for(pod))};
}

Request eviction_request(const live::FaultPod& pod) {
  const json::Value eviction = json::Members{{"apiVersion", "policy/v1"},
                                             {"kind", "Eviction"},
                                             {"metadata", json::Members{{"name", pod.name}}},
                                             {"deleteOptions", delete_options_for(pod)}};
  return {
      .method = "POST", .target = api_path_of(pod) + "/eviction", .body = json::print(eviction)};
}

// A drain leaves alone what nothing would replace elsewhere, and the pods that measure the run.
bool drain_evicts(const json::Value& pod) {
  const std::string owner = json::text_at(controller_reference(pod), "kind");
  const bool can_move = !owner.empty() && owner != "DaemonSet" && owner != "Node";
  const bool measures_run =
      json::text_at(pod, {"metadata", "namespace"}).starts_with(workload_namespace_prefix);
  return can_move && !measures_run && !is_ended_or_terminating(pod);
}

Duration grace_period_of(const json::Value& pod_spec) {
  const int64_t seconds = json::integer_at(pod_spec, "terminationGracePeriodSeconds");
  return 1s * std::clamp<int64_t>(seconds, 0, grace_period_max / 1s);
}

// One graceful fault while it is carried out. The references are the arguments of
// inject_graceful_fault().
struct GracefulFault {
  const FaultTarget& target;
  Connections& connections;
  RunControl& control;
  FaultRecord& record;
  const std::function<void()>& announce;
  bool may_have_written = false;  // a write was sent, and got no clear answer

  // Repeats the request until the API accepts or refuses it, or request_patience has passed.
  Reply insist(const Request& request, const std::stop_token& stop) {
    const Duration limit = control.now() + request_patience;
    for (;;) {
      const Reply reply = connections.send_any(request);
      const bool decided = reply.status > 0 && reply.status < 500;
      if (decided) return reply;

      if (reply.sent && request.method != "GET") may_have_written = true;
      if (control.now() > limit) return reply;
      if (!sleep_unless_stopped(graceful_poll_gap, stop)) return reply;
    }
  }

  Result<json::Value> get(const std::string& path) {
    const Reply reply = insist({.target = path}, control.halted());
    return reply.ok() ? json::parse(reply.body) : reply.error();
  }

  // A request without a clear answer may have taken effect, so the fault counts as begun.
  Status begin_with(const Request& request) {
    const Reply reply = insist(request, control.halted());
    if (!reply.ok() && !may_have_written) return reply.error();
    record.began = control.now();
    announce();
    return {};
  }

  // Pauses between two polls. Returns false if the deadline has passed or the run is halted.
  bool pause_until_next_poll(Duration deadline) {
    if (control.now() > deadline) return false;
    return sleep_unless_stopped(graceful_poll_gap, control.halted());
  }

  // The last state in which a pod was seen.
  enum class Removal { untouched, terminating, gone };

  // A slow shutdown belongs to the fault, and must not use up the time for the recovery. So this
  // waits for the grace period of the pod, in addition to the duration of the fault.
  Removal await_removal(const live::FaultPod& pod) {
    const Duration without_grace = control.now() + record.duration;
    Duration deadline = without_grace;
    Removal seen = Removal::untouched;
    do {
      const Reply reply = connections.send_any({.target = api_path_of(pod)});
      if (reply.status == 404) return Removal::gone;
      if (!reply.ok()) continue;

      const json::Value object = json::parse_or_null(reply.body);
      if (json::text_at(object, {"metadata", "uid"}) != pod.uid) return Removal::gone;
      if (!json::at(object, {"metadata", "deletionTimestamp"}).is_null())
        seen = Removal::terminating;
      deadline = without_grace + grace_period_of(json::at(object, "spec"));
    } while (pause_until_next_poll(deadline));
    return seen;
  }

  void end(const std::string& evidence) {
    SHOAL_CHECK(record.began, "a graceful fault begins before it ends");
    record.ended = control.now();
    record.evidence = evidence + " after " + tenths_text(*record.ended - *record.began);
  }

  Status remove_pod() {
    const live::FaultPod& pod = *target.spec.pod;
    const bool evicts = target.spec.type == "EvictPod";
    SHOAL_TRY(begin_with(evicts ? eviction_request(pod) : deletion_request(pod)));

    const Removal removal = await_removal(pod);
    record.had_effect = removal != Removal::untouched;
    end(removal == Removal::gone ? "the pod was gone" : "the pod was still there");
    return {};
  }

  // Returns the path of the Deployment, StatefulSet or DaemonSet of the pod.
  Result<std::string> find_workload() {
    const live::FaultPod& pod = *target.spec.pod;
    SHOAL_ASSIGN(json::Value object, get(api_path_of(pod)));
    constexpr int levels_max = 2;  // a ReplicaSet, and its Deployment
    for (int level = 0; level < levels_max; ++level) {
      const json::Value owner = controller_reference(object);
      if (json::text_at(owner, "apiVersion") != "apps/v1") break;
      const std::string kind = to_lower(json::text_at(owner, "kind"));
      const std::string path =
          apps_path(pod.namespace_, kind + "s/" + json::text_at(owner, "name"));
      SHOAL_ASSIGN(object, get(path));

      if (json::is_true_at(object, {"spec", "paused"}) ||
          json::text_at(object, {"spec", "updateStrategy", "type"}) == "OnDelete")
        return Status(Code::conflict, "its " + kind + " is paused, or has the strategy OnDelete");
      if (kind != "replicaset") return path;
    }
    return Status(Code::not_found, "the pod belongs to no Deployment, StatefulSet or DaemonSet");
  }

  // Returns the last state of the workload that it has read, or null. Each new pod gets the
  // duration of the fault, besides the time that its workload grants it.
  json::Value await_rollout(const std::string& path) {
    Duration deadline = control.now() + record.duration;
    int64_t most_updated = -1;
    json::Value workload;
    do {
      const Reply reply = connections.send_any({.target = path});
      if (!reply.ok()) continue;
      workload = json::parse_or_null(reply.body);
      if (is_rolled_out(workload)) break;

      const json::Value& spec = json::at(workload, "spec");
      const json::Value& status = json::at(workload, "status");
      const bool is_current =
          json::at(status, "observedGeneration") == json::at(workload, {"metadata", "generation"});
      const int64_t updated = json::integer_at(status, "updatedReplicas",
                                               json::integer_at(status, "updatedNumberScheduled"));
      if (is_current && updated > most_updated) {
        most_updated = updated;
        const Duration granted = 1s * json::integer_at(spec, "minReadySeconds") +
                                 grace_period_of(json::at(spec, {"template", "spec"}));
        deadline = control.now() + record.duration + granted;
      }
    } while (pause_until_next_poll(deadline));
    return workload;
  }

  Status restart_workload() {
    SHOAL_ASSIGN(const std::string path, find_workload());
    const std::string patch =
        fmt::format(R"({{"spec":{{"template":{{"metadata":{{"annotations":{{"{}":"{}"}}}}}}}}}})",
                    restarted_annotation, record.name);
    SHOAL_TRY(begin_with({.method = "PATCH", .target = path, .body = patch}));
    const json::Value workload = await_rollout(path);

    // An operator may take the annotation away again.
    const json::Value& annotations =
        json::at(workload, {"spec", "template", "metadata", "annotations"});
    record.had_effect = json::text_at(annotations, restarted_annotation) == record.name;
    if (!record.had_effect) {
      end("the restart was undone");
    } else if (is_rolled_out(workload)) {
      end("the rollout was complete");
    } else if (control.halted().stop_requested()) {
      end("the run stopped waiting for the rollout");
    } else {
      end(fmt::format("the rollout of {} was stuck", path.substr(path.rfind('/') + 1)));
      record.counters[stuck_rollout_counter] = 1;
      control.halt(RunEnd::aborted, record.evidence);
    }
    return {};
  }

  // Makes one round of evictions, and adds the evicted pods to `evicted`. An eviction that a budget
  // refuses is tried again in the next round.
  void evict_from_node(std::vector<live::FaultPod>& evicted) {
    const std::string query = "pods?fieldSelector=spec.nodeName%3D" + record.node;
    const std::string path =
        target.namespace_.empty() ? "/api/v1/" + query : core_path(target.namespace_, query);
    const auto pods = list_items(connections, path);
    if (!pods.ok()) return;

    for (const json::Value& pod : *pods) {
      if (!drain_evicts(pod)) continue;
      const auto field = [&](const char* key) { return json::text_at(pod, {"metadata", key}); };
      const live::FaultPod named{field("namespace"), field("name"), field("uid")};
      const Reply reply = connections.send_any(eviction_request(named));
      if (reply.ok()) evicted.push_back(named);
    }
  }

  Status drain_node() {
    SHOAL_ASSIGN(const json::Value node, get("/api/v1/nodes/" + record.node));
    if (json::is_true_at(node, {"spec", "unschedulable"}))
      return {Code::conflict, record.node + " is already cordoned"};
    SHOAL_TRY(begin_with(cordon_request(record.node)));

    std::vector<live::FaultPod> evicted;
    do {
      evict_from_node(evicted);
    } while (pause_until_next_poll(*record.began + record.duration));
    for (const live::FaultPod& pod : evicted) await_removal(pod);
    record.counters["evictedPods"] = std::ssize(evicted);

    // A halted run must uncordon the node too, so only hurry() ends the attempts.
    const Reply reply = insist(uncordon_request(record.node), control.hurried());
    if (reply.ok()) {
      record.had_effect = !evicted.empty();
      end(fmt::format("evicted {} of its pods, and uncordoned the node", evicted.size()));
    } else {
      control.halt(RunEnd::aborted,
                   fmt::format("cannot uncordon {0}: {1}; run `kubectl uncordon {0}`", record.node,
                               reply.failure()));
    }
    return {};
  }
};

}  // namespace

Status inject_graceful_fault(const FaultTarget& target, Connections& connections,
                             RunControl& control, FaultRecord& record,
                             const std::function<void()>& announce) {
  GracefulFault fault{target, connections, control, record, announce};
  if (target.spec.type == "DrainNode") return fault.drain_node();
  return target.spec.type == "RollingRestart" ? fault.restart_workload() : fault.remove_pod();
}

void end_abandoned_drains(Connections& connections, const ProgressCallback& say) {
  const auto nodes =
      list_items(connections, std::string("/api/v1/nodes?labelSelector=") + drained_label);
  if (!nodes.ok()) return;

  for (const json::Value& node : *nodes) {
    const std::string name = json::text_at(node, {"metadata", "name"});
    const Reply reply =
        connections.send_any(uncordon_request(name), /*preferred=*/"", /*idempotent=*/true);
    say(reply.ok() ? "uncordoned " + name + ", which an earlier run was draining"
                   : fmt::format("cannot uncordon {}: {}", name, reply.failure()));
  }
}

}  // namespace shoal::chaos
