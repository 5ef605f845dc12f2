#pragma once
// WorkloadPods creates the objects of manifests.hpp, finds out which of them work on this cluster,
// and deletes the others. Not thread safe.

#include "tools/chaos/workload/probes.hpp"
#include "tools/chaos/workload/workload.hpp"

namespace shoal::chaos {

class WorkloadPods {
 public:
  WorkloadPods(Connections& connections, Recorder& recorder, Probes& probes,
               const WorkloadOptions& options, std::string namespace_name)
      : connections_(connections),
        recorder_(recorder),
        probes_(probes),
        options_(options),
        namespace_(std::move(namespace_name)) {}

  // Creates the namespace and the objects. Only the namespace is essential.
  Status create(const std::stop_token& interrupt);
  // Waits until the pods work, for about a minute at most. Sets Run::unavailable for the others.
  void await(const std::stop_token& interrupt);
  // Why the Deployment tick could not be created, or empty.
  const std::string& tick_refusal() const { return tick_refusal_; }

  // Adds the conditions for the pods that have worked. Deletes pods whose containers wait for a
  // restart.
  void require_recovered(Duration since, Conditions& conditions, const std::stop_token& stop);
  // Returns the restarts that require_recovered() has seen since the last call, with their times.
  std::map<std::string, Duration> take_restarts();
  // Deletes web pods that share a node while another node has none. Returns false if there are
  // none.
  bool spread(const std::stop_token& stop);

 private:
  // Creates the object `name`, and returns it.
  Result<json::Value> post(const std::string& path, const std::string& body,
                           const std::string& name, const std::stop_token& stop);
  // Returns null after an error.
  json::Value get(const std::string& path, const std::stop_token& stop);
  void remove(const std::string& path, const std::stop_token& stop);
  Status create_web(const std::stop_token& stop);
  Status create_callers(const std::stop_token& stop);
  void await_start(const std::stop_token& stop);
  void give_up_start(const std::string& app, const PodGroup& group, const std::stop_token& stop);
  // Deletes the app and those that need it, and records the properties that cannot be checked.
  void give_up(const std::string& app, const std::string& why, const std::stop_token& stop);

  Connections& connections_;
  Recorder& recorder_;
  Probes& probes_;
  const WorkloadOptions& options_;
  const std::string namespace_;

  // create() sets these four.
  PodPlacement placement_;
  PodSettings settings_;
  std::string web_ip_;  // the cluster IP of the Service web
  std::string tick_refusal_;

  // The number of pods for each app that is in use. It has "singleton" only with "caller", and that
  // only with "web".
  std::map<std::string, size_t> wanted_;
  std::map<std::string, int64_t> restart_counts_;  // by pod: when it was last seen running
  std::map<std::string, Duration> restarts_;  // by pod: the first restart since take_restarts()
};

}  // namespace shoal::chaos
