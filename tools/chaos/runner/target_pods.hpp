#pragma once
// Finds the pods of `--target KIND/NAME` by following their owners, which may be of any kind.

#include <functional>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::chaos {

// The pods of a Deployment, those with one other owner, or a single pod.
struct TargetWorkload {
  std::string selector;  // as a field of a fault in a game day, such as pods: 'app=web'
  json::Array pods;      // at least one
};

struct TargetPods {
  std::vector<TargetWorkload> workloads;
  std::vector<std::string> left_out;  // a sentence for each workload that cannot get faults
};

// Returns the object or the list at a path of the API. not_found: it does not exist.
using ReadObject = std::function<Result<json::Value>(const std::string& path)>;

// `kind` is a kind, a plural or a short name in lower case, optionally with its group. If it is
// empty, the target is the whole namespace. not_found: no such object has pods; conflict: they are
// not ready; bad_request: none of them can get faults.
Result<TargetPods> find_target_pods(const ReadObject& read, const std::string& namespace_,
                                    const std::string& kind, const std::string& name);

}  // namespace shoal::chaos
