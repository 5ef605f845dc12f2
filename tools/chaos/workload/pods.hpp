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
  Result<json::Value> post(const std::string& path, const std::string& body,
                           const std::string& name, const std::stop_token& stop);
  json::Value get(const std::string& path, const std::stop_token& stop);
  void remove(const std::string& path, const std::stop_token& stop);
  Status create_web(const std::stop_token& stop);
  Status create_callers(const std::stop_token& stop);
  void await_start(const std::stop_token& stop);
  void give_up(const std::string& app, const std::string& why, const std::stop_token& stop);

  Connections& connections_;
  Recorder& recorder_;
  Probes& probes_;
  const WorkloadOptions& options_;
  const std::string namespace_;
  PodPlacement placement_;
  PodSettings settings_;
  std::string web_ip_;
  std::string tick_refusal_;
  std::map<std::string, size_t> wanted_;           // the number of pods for each app that is in use
  std::map<std::string, int64_t> restart_counts_;  // by the name of the pod
  std::map<std::string, Duration> restarts_;
};

}  // namespace shoal::chaos
