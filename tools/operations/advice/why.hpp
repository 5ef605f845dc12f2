#pragma once
// Finds the most likely reason why an object is not ready. The diagnosis of a workload follows its
// pods, and that of a pod its claims, until it reaches a cause that the user can fix. Pure.

#include <optional>
#include <string>
#include <vector>

#include "actors/scheduler/model/explanation.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "storage/objects/view.hpp"

namespace shoal::advice {

inline constexpr std::string_view no_problem = "None";

struct Diagnosis {
  std::string
      cause;  // one word for scripts, such as InsufficientMemory; see docs/reference/workloads.md
  std::string summary;  // "no node has enough memory"
  std::vector<std::string> fixes{};
  std::vector<std::string> details{};  // the evidence, from the object down to the cause
  std::vector<scheduler::NodeReasons> nodes{};
  std::vector<std::string> path{};  // "deployment/web", "pod/web-6d4-x2x"
  // Set if the reasons for each node need a view with all objects of scheduling_kinds().
  bool needs_nodes = false;
};

// Finds a kind that can be diagnosed by one of the names that kubectl accepts. Returns bad_request
// if there is none.
Result<const schema::Kind*> diagnosed_kind(std::string name);
// Other kinds whose objects the view should have, in the namespace of the object.
std::vector<const schema::Kind*> related_kinds(const schema::Kind& kind);

// Code::not_found: the object does not exist.
Result<Diagnosis> diagnose(const objects::View& view, const schema::Kind& kind,
                           const std::string& namespace_, const std::string& name);

// Whether the pod or the claim of a diagnosis has a replicated volume.
bool needs_pool(const objects::View& view, const std::string& namespace_,
                const Diagnosis& diagnosis);
// Completes such a diagnosis. The view also has the objects of replicated::overview_kinds().
Diagnosis with_pool(const objects::View& view, const std::string& namespace_, Diagnosis diagnosis,
                    int64_t now_s);

// The first line names the cause. At most 20 nodes are listed; the others are counted by reason.
std::string to_text(const Diagnosis& diagnosis);
std::string to_json(const Diagnosis& diagnosis);

// The following functions explain the objects that external controllers reconcile, which may be of
// any kind.

// Whether a Controller of the view reconciles this kind, in any version.
bool has_controller(const objects::View& view, std::string_view api_version, std::string_view kind);

// `object` is as the API serves it. The view should have the Controllers, and the Events of the
// object's namespace. If `sees_controllers` is false, the diagnosis relies on the Events.
Diagnosis diagnose_primary(const objects::View& view, const json::Value& object,
                           bool sees_controllers);

// Returns what the status of a Controller says about this primary object, if it lists it.
std::optional<Diagnosis> why_controller_fails(const objects::View& view,
                                              std::string_view api_version, std::string_view kind,
                                              const std::string& namespace_,
                                              const std::string& name);

}  // namespace shoal::advice
