#pragma once
// Applier creates the objects of an application in an empty cluster, and waits until all pods of
// the cluster are ready. It repeats an object whose kind, namespace or webhook is not there yet, so
// the order of the objects does not matter. Not thread safe.

#include <functional>
#include <set>

#include "tools/chaos/install/readiness.hpp"
#include "tools/chaos/workload/connections.hpp"

namespace shoal::chaos {

struct InstallControl {
  std::function<void(const std::string&)> say;  // shows a line of progress
  std::function<bool()> interrupted;            // polled during all waits
};

inline Status interrupted_installation() {
  return {Code::unavailable, "the installation was interrupted"};
}

// Errors: unavailable after an interrupt, and conflict if the API refuses an object for good, or
// the application does not become ready. The arguments must outlive the object.
class Applier {
 public:
  // `namespace_` is for objects that name none. It is created if necessary.
  Applier(Connections& connections, const json::Array& objects, std::string namespace_,
          const InstallControl& control);

  // The setup command may need the application, or the application may need the command. So this
  // applies what it can, and waits only until the pods are ready or seem to get no further.
  Status prepare_for_setup();
  // Applies the rest, and waits until everything stays ready. Then lets the callers of a run
  // through the NetworkPolicies. Returns the namespaces with pods.
  Result<std::vector<std::string>> finish(MonoTime deadline);

 private:
  struct CustomResource {
    std::string kind;
    std::string path;  // in the API
  };

  Result<std::string> path_of(const json::Value& object);
  Status apply(const json::Value& object);
  Status apply_remaining();
  Status admit_callers();
  Unreadiness observe();

  Connections& connections_;
  const std::string namespace_;  // for objects that name none
  const InstallControl& control_;

  json::Array remaining_;  // the objects that have not been applied, in the order of the attempts
  std::string refusal_;    // why the first of `remaining_` was refused; empty if none was
  // The custom resources that have been applied. Their operators may create pods later.
  std::vector<CustomResource> custom_;
  std::set<std::string> namespaces_;  // those that had running pods at the last observe()
};

}  // namespace shoal::chaos
