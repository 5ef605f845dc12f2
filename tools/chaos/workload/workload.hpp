#pragma once
// Workload uses and observes a cluster while faults are injected, and records what it sees: API
// clients and watches on all nodes, pods in a namespace of its own, and the user's probes. It runs
// on its own threads. The runner calls, in this order:
//
//   start(), [inject faults, converge()]..., stop(), fill(), remove()
//
// cluster() and fill() may be called at any time, on any thread.

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "tools/chaos/workload/connections.hpp"
#include "tools/chaos/workload/probe.hpp"

namespace shoal::chaos {

struct FaultRecord;
struct Run;

struct WorkloadOptions {
  MonoTime origin;    // of system_clock().mono(); all times of the Run count from here
  uint64_t seed = 0;  // decides the requests of the API clients
  Duration length{};  // of the run, roughly; a run of many hours sends fewer requests per second
  std::string image;  // needs the programs of busybox; empty: the default
  std::vector<Probe> probes;                    // at most probes_max
  std::string probe_namespace = "default";      // of a probe's Service, if its URL names none
  std::function<void(const std::string&)> say;  // a line of progress; called on any thread
  std::string application_namespace;            // empty: the pods of all namespaces must recover
  std::function<std::vector<FaultRecord>()> faults;  // those that were injected so far
};

// The newest observations, for the progress line.
struct WorkloadProgress {
  std::string leader;            // empty if none is known
  uint64_t requests = 0;         // of the API clients, so far
  uint64_t failed_requests = 0;  // without an answer, or with 5xx
};

class Workload {
 public:
  // Removes the namespaces of earlier runs, so call it only while no other run is active. Creates
  // the namespace and its objects, and waits until the pods work, for at most a minute. If they do
  // not start, it says why and goes on without them. After an error, nothing is left behind.
  // bad_request: a probe cannot be used, for example because its Service does not exist.
  // `connections` must outlive the workload.
  static Result<std::unique_ptr<Workload>> start(Connections& connections, WorkloadOptions options,
                                                 std::stop_token interrupt);
  // Stops the threads, but does not remove the namespace.
  virtual ~Workload() = default;

  // Pod faults may select the pods with the label app=web (behind the Service) or app=singleton
  // (lease-bound) in this namespace. The other pods take measurements and must be spared.
  virtual const std::string& namespace_name() const = 0;
  virtual WorkloadProgress cluster() const = 0;

  // Call this while no fault is active. Waits until the cluster and the user's application have
  // recovered, for at most `limit`. Problems that the cluster had before the run do not count.
  // Returns a sentence for each remaining one, and records a Convergence unless it is interrupted.
  virtual std::vector<std::string> converge(Duration limit, std::stop_token interrupt) = 0;
  // A pod that hangs stays Ready until its readiness probe has failed often enough.
  virtual void await_readiness_probes(Duration limit, std::stop_token interrupt) = 0;
  // How many of the user's pods that were ready before the faults are not ready now.
  virtual size_t missing_pods() const = 0;
  // Stops the clients, reads the final state from every node and ends all threads. Takes at most
  // about 4 s.
  virtual void stop() = 0;
  // Replaces the observations in `run` with everything that has been recorded so far.
  virtual void fill(Run& run) const = 0;
  // Deletes the namespace, and waits for at most `limit` until it is gone. Returns an error only if
  // the cluster has not accepted the deletion.
  virtual Status remove(Duration limit) = 0;
};

// Deletes the namespaces of all workloads, without waiting, and returns their names.
Result<std::vector<std::string>> remove_workloads(Connections& connections);

}  // namespace shoal::chaos
