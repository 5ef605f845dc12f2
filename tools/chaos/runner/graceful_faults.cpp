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

// The label tells a cordon of a run from one of an administrator.
Request cordon_request(const std::string& node, bool cordoned) {
  const char* patch = R"({{"metadata":{{"labels":{{"{}":{}}}}},"spec":{{"unschedulable":{}}}}})";
  return {
      "PATCH", "/api/v1/nodes/" + node,
      fmt::format(fmt::runtime(patch), drained_label, cordoned ? "\"true\"" : "null", cordoned)};
}

// With the uid, a repeated request cannot hit a successor of the same name.
Request removal_request(const live::FaultPod& pod, bool evicts) {
  const std::string path = core_path(pod.namespace_, "pods/" + pod.name);
  const json::Value options = json::Members{{"preconditions", json::Members{{"uid", pod.uid}}}};
  if (!evicts) return {"DELETE", path, json::print(options)};
  return {"POST", path + "/eviction",
          json::print(json::Members{{"apiVersion", "policy/v1"},
                                    {"kind", "Eviction"},
                                    {"metadata", json::Members{{"name", pod.name}}},
                                    {"deleteOptions", options}})};
}

// A drain leaves alone what nothing would replace elsewhere, and the pods that measure the run.
bool is_drained(const json::Value& pod) {
  const std::string owner = json::text_at(controller_reference(pod), "kind");
  const std::string phase = json::text_at(pod, {"status", "phase"});
  return !owner.empty() && owner != "DaemonSet" && owner != "Node" && phase != "Succeeded" &&
         phase != "Failed" && json::at(pod, {"metadata", "deletionTimestamp"}).is_null() &&
         !json::text_at(pod, {"metadata", "namespace"}).starts_with(workload_namespace_prefix);
}

Duration grace_period_of(const json::Value& pod_spec) {
  return 1s *
         std::clamp<int64_t>(json::integer_at(pod_spec, "terminationGracePeriodSeconds"), 0, 3600);
}

struct GracefulFault {
  const FaultTarget& target;
  Connections& connections;
  RunControl& control;
  FaultRecord& record;
  const std::function<void()>& announce;
  bool may_have_written = false;  // a write was sent, and got no clear answer

  // Repeats the request until the API decides.
  Reply insist(const Request& request, const std::stop_token& stop) {
    for (const Duration limit = control.now() + request_patience;;) {
      const Reply reply = connections.send_any(request);
      const bool decided = reply.status > 0 && reply.status < 500;
      may_have_written |= !decided && reply.sent && request.method != "GET";
      if (decided || control.now() > limit || !sleep_unless_stopped(graceful_poll_gap, stop))
        return reply;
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

  // Returns false if `deadline` has passed first, or the run was halted. `done` may move it.
  bool await(const Duration& deadline, const std::function<bool()>& done) {
    while (!done())
      if (control.now() > deadline || !sleep_unless_stopped(graceful_poll_gap, control.halted()))
        return false;
    return true;
  }

  // A slow shutdown belongs to the fault, and must not use up the time for the recovery. Sets
  // `terminates` if the pod was seen to shut down.
  bool await_removal(const live::FaultPod& pod, bool& terminates) {
    const Duration without_grace = control.now() + record.duration;
    Duration deadline = without_grace;
    return await(deadline, [&] {
      const Reply reply =
          connections.send_any({.target = core_path(pod.namespace_, "pods/" + pod.name)});
      if (!reply.ok()) return reply.status == 404;
      const json::Value object = json::parse_or_null(reply.body);
      terminates |= !json::at(object, {"metadata", "deletionTimestamp"}).is_null();
      deadline = without_grace + grace_period_of(json::at(object, "spec"));
      return json::text_at(object, {"metadata", "uid"}) != pod.uid;
    });
  }

  void end(bool had_effect, const std::string& evidence) {
    record.ended = control.now();
    record.had_effect = had_effect;
    record.evidence = evidence + " after " + tenths_text(*record.ended - *record.began);
  }

  Status remove_pod() {
    const live::FaultPod& pod = *target.spec.pod;
    SHOAL_TRY(begin_with(removal_request(pod, target.spec.type == "EvictPod")));
    bool terminates = false;
    const bool gone = await_removal(pod, terminates);
    end(gone || terminates, gone ? "the pod was gone" : "the pod was still there");
    return {};
  }

  // Returns the path of the Deployment, StatefulSet or DaemonSet of the pod.
  Result<std::string> find_workload() {
    const live::FaultPod& pod = *target.spec.pod;
    SHOAL_ASSIGN(json::Value object, get(core_path(pod.namespace_, "pods/" + pod.name)));
    for (int level = 0; level < 2; ++level) {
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

  // Each pod gets the duration of the fault, besides the time that its workload grants it.
  bool await_rollout(const std::string& path, json::Value& workload) {
    Duration deadline = control.now() + record.duration;
    int64_t most_updated = -1;
    return await(deadline, [&] {
      const Reply reply = connections.send_any({.target = path});
      if (!reply.ok()) return false;
      workload = json::parse_or_null(reply.body);
      const json::Value &spec = json::at(workload, "spec"), &status = json::at(workload, "status");
      const int64_t updated = json::integer_at(status, "updatedReplicas",
                                               json::integer_at(status, "updatedNumberScheduled"));
      if (updated > most_updated && json::at(status, "observedGeneration") ==
                                        json::at(workload, {"metadata", "generation"})) {
        most_updated = updated;
        deadline = control.now() + record.duration +
                   1s * json::integer_at(spec, "minReadySeconds") +
                   grace_period_of(json::at(spec, {"template", "spec"}));
      }
      return is_rolled_out(workload);
    });
  }

  Status restart_workload() {
    SHOAL_ASSIGN(const std::string path, find_workload());
    SHOAL_TRY(begin_with(
        {"PATCH", path,
         R"({"spec":{"template":{"metadata":{"annotations":{"shoal.dev/restarted-by":")" +
             record.name + R"("}}}}})"}));
    json::Value workload;
    const bool complete = await_rollout(path, workload);
    // An operator may take the annotation away again.
    const json::Value& annotations =
        json::at(workload, {"spec", "template", "metadata", "annotations"});
    if (json::text_at(annotations, "shoal.dev/restarted-by") != record.name) {
      end(false, "the restart was undone");
    } else if (complete || control.halted().stop_requested()) {
      end(true, complete ? "the rollout was complete" : "the run stopped waiting for the rollout");
    } else {
      end(true, fmt::format("the rollout of {} was stuck", path.substr(path.rfind('/') + 1)));
      record.counters[stuck_rollout_counter] = 1;
      control.halt(RunEnd::aborted, record.evidence);
    }
    return {};
  }

  // An eviction that a budget refuses is tried again in the next round.
  void evict_from_node(std::vector<live::FaultPod>& evicted) {
    const std::string pods = "pods?fieldSelector=spec.nodeName%3D" + record.node;
    const auto items =
        list_items(connections, target.namespace_.empty() ? "/api/v1/" + pods
                                                          : core_path(target.namespace_, pods));
    for (const auto& pod : items.ok() ? *items : json::Array()) {
      const auto field = [&](const char* key) { return json::text_at(pod, {"metadata", key}); };
      if (!is_drained(pod)) continue;
      const live::FaultPod named{field("namespace"), field("name"), field("uid")};
      if (connections.send_any(removal_request(named, true)).ok()) evicted.push_back(named);
    }
  }

  Status drain_node() {
    SHOAL_ASSIGN(const json::Value node, get("/api/v1/nodes/" + record.node));
    if (json::is_true_at(node, {"spec", "unschedulable"}))
      return {Code::conflict, record.node + " is already cordoned"};
    SHOAL_TRY(begin_with(cordon_request(record.node, true)));
    std::vector<live::FaultPod> pods;
    await(*record.began + record.duration, [&] {
      evict_from_node(pods);
      return false;
    });
    for (bool terminates = false; const live::FaultPod& pod : pods) await_removal(pod, terminates);
    const int64_t evicted = std::ssize(pods);
    record.counters["evictedPods"] = evicted;
    if (const Reply reply = insist(cordon_request(record.node, false), control.hurried());
        reply.ok())
      end(evicted > 0, fmt::format("evicted {} of its pods, and uncordoned the node", evicted));
    else
      control.halt(RunEnd::aborted,
                   fmt::format("cannot uncordon {0}: {1}; run `kubectl uncordon {0}`", record.node,
                               reply.failure()));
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
  for (const auto& node : nodes.ok() ? *nodes : json::Array()) {
    const std::string name = json::text_at(node, {"metadata", "name"});
    const Reply reply = connections.send_any(cordon_request(name, false), "", true);
    say(reply.ok() ? "uncordoned " + name + ", which an earlier run was draining"
                   : fmt::format("cannot uncordon {}: {}", name, reply.failure()));
  }
}

}  // namespace shoal::chaos
