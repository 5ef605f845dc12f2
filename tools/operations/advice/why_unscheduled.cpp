// Why a pod has no node.

#include "schema/kinds/core/node.hpp"
#include "tools/operations/advice/scheduler_dry_run.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

struct Rejection {
  std::string_view words;  // a part of the scheduler's reason
  std::string_view cause, lack, fix;
};

// A node is refused by the first filter that it fails. Those that get furthest are the closest to
// fitting, so the rejections are listed in the reverse order of the filters.
constexpr Rejection rejections[] = {
    {"cannot allocate all claims", "DevicesUnavailable", "has the devices for its ResourceClaims",
     "Compare the requests with kubectl get resourceslices -o yaml, or stop a pod that has a "
     "device."},
    {"anti-affinity", "PodAffinity", "satisfies the anti-affinity between pods",
     "Add a node, or make the anti-affinity preferred instead of required."},
    {"pod affinity", "PodAffinity", "runs the pods that its affinity requires",
     "Start these pods, or correct spec.affinity.podAffinity."},
    {"topology spread", "TopologySpread", "satisfies its topology spread constraints",
     "Add a node to the domain with the fewest pods, or raise maxSkew."},
    {"volume", "VolumeUnavailable", "can provide its volumes",
     "Create a volume that matches the claim on a node where the pod may run."},
    {"PersistentVolume", "VolumeUnavailable", "can use its volumes",
     "Make room on the node that has the volume, or stop the pod that uses it."},
    {"architecture of a pushed image", "ImageArchitecture", "can run its pushed images",
     "Push an image for the architecture of the nodes, or add a node with that of the image."},
    {"Insufficient memory", "InsufficientMemory", "has enough memory",
     "Lower resources.requests.memory, remove other pods, or add a node."},
    {"Insufficient cpu", "InsufficientCPU", "has enough CPU",
     "Lower resources.requests.cpu, remove other pods, or add a node."},
    {"Insufficient", "InsufficientResource", "has enough of a requested resource",
     "Lower the request, or add a node that offers the resource."},
    {"Too many pods", "TooManyPods", "has room for another pod",
     "Remove other pods, or add a node."},
    {"free ports", "HostPortInUse", "has its host port free",
     "Use a Service instead of hostPort, choose another port, or add a node."},
    {"node affinity/selector", "NodeSelector", "matches its node selector or affinity",
     "Correct the selector, or label a node: kubectl label node NODE KEY=VALUE"},
    {"untolerated taint", "Taint", "is free of taints that it does not tolerate",
     "Add a toleration, or remove the taint: kubectl taint node NODE KEY-"},
    {"were unschedulable", "Cordoned", "accepts new pods",
     "Uncordon a node: kubectl uncordon NODE"},
};

Diagnosis from_scheduler_message(const std::string& message) {
  const std::string filters = message.substr(0, message.find(" preemption:"));
  Diagnosis diagnosis{"Unschedulable", "it cannot be scheduled: " + filters};
  const bool several = mentions(filters, ", ");
  for (const auto& rejection : rejections) {
    if (!mentions(filters, rejection.words)) continue;
    if (rejection.cause == "InsufficientResource" && !diagnosis.fixes.empty()) continue;
    if (diagnosis.fixes.empty())
      diagnosis = {std::string(rejection.cause),
                   fmt::format("no {}node {}", several ? "suitable " : "", rejection.lack),
                   {},
                   {filters}};
    diagnosis.fixes.emplace_back(rejection.fix);
  }
  return diagnosis;
}

}  // namespace

Diagnosis why_unscheduled(const objects::View& view, const core::Pod& pod) {
  if (!pod.spec.schedulingGates.empty())
    return {"DependencyNotReady",
            "it waits for the scheduling gate " + pod.spec.schedulingGates.front().name,
            {"Check the controller that should remove the gate from spec.schedulingGates."}};
  if (auto blocked = why_claims_block(view, pod)) return *blocked;
  if (!pod.status.nominatedNodeName.empty())
    return {"Starting",
            "it waits until node " + pod.status.nominatedNodeName + " has room and volumes for it"};
  const bool has_nodes = !view.list<core::Node>("").empty();
  const auto decision = has_nodes ? SchedulerDryRun(view).decide(pod) : scheduler::Decision();
  const auto* reported = controllers::condition_of(pod, "PodScheduled");
  Diagnosis diagnosis{"NotScheduled",
                      "the scheduler " + pod.spec.schedulerName + " has not handled it yet",
                      {"If this lasts, check that a scheduler with this name runs."}};
  if (decision.diagnosis && !decision.diagnosis->nodes.empty()) {
    diagnosis = from_scheduler_message(decision.diagnosis->message);
    diagnosis.nodes = decision.diagnosis->nodes;
  } else if (reported && reported->status == "False") {
    diagnosis = from_scheduler_message(reported->message);
  }
  if (!decision.node.empty())
    diagnosis.details.push_back("It would now fit on node " + decision.node + ".");
  diagnosis.needs_nodes = !has_nodes;
  return diagnosis;
}

}  // namespace shoal::advice
