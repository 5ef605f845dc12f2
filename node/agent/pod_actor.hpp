#pragma once
// PodActor manages one pod of this node. It collects the Pod object, the state of the runtime and
// its own memory, calls decide(), carries out the resulting actions, and reports the pod's status
// if it has changed. After a restart, it asks the runtime for the current state and continues;
// containers are not affected.

#include <map>

#include "node/agent/certificates/pod_certificate.hpp"
#include "node/agent/lifecycle/pod_tokens.hpp"
#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/node_parts.hpp"
#include "node/agent/static_pods/manifest.hpp"
#include "node/agent/static_pods/static_pods.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/view.hpp"

namespace shoal::agent {

struct PodName {
  std::string namespace_, name;
  Uid uid;
  static PodName of(const core::Pod& pod) {
    return {pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid};
  }
  // A static pod can have the same name as a pod of the API. No namespace contains a dot.
  std::string id() const { return namespace_ + (is_static_uid(uid) ? ".static/" : "/") + name; }
};

// The first status report may be delayed this long, so that a pod that starts quickly needs only
// one write.
inline constexpr Duration first_report_delay = 1s;
inline constexpr Duration runtime_timeout = 10s;  // for the runtime's answer to a question
inline constexpr Duration measure_gap = 10s;      // between two looks at the size of volumes
// Between two Events that say the same of a state.
inline constexpr Duration event_repeat_gap = 10s;

class PodActor final : public Actor<PodActor, ReconcilePod, PodExit, PodRuntimeStatus> {
 public:
  PodActor(Context& context, std::shared_ptr<const NodeParts> parts,
           std::shared_ptr<const PodName> name,
           std::shared_ptr<const runtime::SandboxStatus> runtime_status);
  Status start() override;
  void on(const ReconcilePod& m);
  void on(const PodExit& m);
  void on(const PodRuntimeStatus& m);

 private:
  using PodPtr = objects::Typed<core::Pod>;

  // pod_actor.cpp: collecting input and reporting
  void ask_runtime();
  void reconcile();
  void note_deletion(const core::Pod* pod, const objects::View& view);
  std::unique_ptr<const core::Pod> removed_in_absence(const objects::View& view) const;
  bool stop_removed_pod(const objects::View& view);
  void requeue_in(Duration delay);
  PodInput input(const core::Pod* pod) const;
  PodPtr own_pod(const objects::View& view) const;
  Sources sources(const objects::View& view) const;
  Places places() const;
  void report(const PodInput& in, const core::Pod& pod);
  void wait_for_ready_node(const core::Pod& pod, core::PodStatus& status);
  void report_locally(bool remove, core::PodStatus status);
  void send_report(bool remove, core::PodStatus status, std::string based_on = "");
  void write_volumes(const core::Pod& pod, const objects::View& view);
  void send_volumes(std::vector<VolumePlan> plans);
  Result<std::string> token(const core::Pod& pod, const objects::View& view,
                            const core::ServiceAccountTokenProjection& wanted);
  void keep_host_ports(const core::Pod* pod);
  void happened();  // the runtime has completed an operation

  // pod_work.cpp: carrying out actions
  void carry_out(const PodActions& actions, const core::Pod* pod, const objects::View& view);
  bool may_start(const core::Pod& pod);
  void check_policies(const core::Pod& pod, const objects::View& view);
  void run_sandbox(const core::Pod& pod);
  void remove_sandbox();
  void start_container(const StartContainer& start, const core::Pod& pod,
                       const objects::View& view);
  void send_start(runtime::ContainerSpec spec, const core::Container& container,
                  const std::string& field);
  void started(const core::Container& container, uint32_t attempt, const std::string& id,
               const runtime::Resources& resources, const std::string& field);
  void start_failed(const std::string& container, const Status& why, const char* reason,
                    const std::string& field);
  void sandbox_failed(const Status& why);
  const core::Container* find_container(const core::Pod& pod, const std::string& name) const;
  void stop_container(const StopContainer& stop, const core::Pod* pod);  // null: it was deleted
  void resize_container(const StartContainer& resize, const core::Pod& pod);
  void send_stop(const runtime::ContainerKey& key, Duration grace);
  void remove_container(const StartContainer& remove);
  // pod_images.cpp
  void request_image(const core::Pod& pod, const core::Container& container,
                     const objects::View& view);
  void report_image(const ImageMemory& image, const Result<runtime::Image>& answer, Duration took,
                    const std::string& field);
  // pod_certificates.cpp
  void renew_certificates(const core::Pod& pod, const objects::View& view);
  Result<Credentials> credentials(const core::Pod& pod,
                                  const core::PodCertificateProjection& wanted);
  void generate_key(const std::string& name, const std::string& type);
  void write_request(const objects::View& view, const Result<objects::Operation>& operation);
  void end_certificate_step(const Status& status);
  // pod_events.cpp: Events about the pod, with the messages of the kubelet
  static std::string field_of(const core::Pod& pod, const std::string& container);
  void record_event(bool warning, const char* reason, std::string message, std::string field = {});
  // Reports a problem that may still exist at the next check. The Event is repeated only if its
  // message changes or after event_repeat_gap.
  void record_problem(const char* reason, const std::string& message, const std::string& field = {},
                      bool warning = true);
  void report_problems(const core::Pod& pod, const core::PodStatus& status);

  // pod_resources.cpp
  void keep_resources(const PodPtr& pod);
  void finish_shutdown(const core::Pod& pod);
  void limit_sandbox(const core::Pod& pod);
  void check_storage(const PodPtr& pod);

  // pod_drivers.cpp
  void ask_drivers(const core::Pod& pod, const objects::View& view);
  Status plan_claim(const core::Pod& pod, const core::Volume& volume, const objects::View& view,
                    VolumePlan& plan) const;
  Status add_devices(const core::Container& container, runtime::ContainerSpec& spec);
  void start_with_devices(runtime::ContainerSpec spec, const core::Container& container,
                          const std::string& field);

  // pod_probes.cpp: probes and hooks
  void run_hook(const core::LifecycleHandler& hook, const core::Container& container,
                uint32_t attempt, Duration timeout, const std::function<void(Status)>& then);
  void repeat_without_tls(NetworkProbe ask, const std::function<void(Status)>& then);
  void post_start(const core::Container& container, uint32_t attempt, const std::string& field);
  void pre_stop(const core::Container& container, const StopContainer& stop,
                const std::string& field);
  void run_probe(const RunProbe& run, const core::Pod& pod);
  void probe_errored(const RunProbe& run, uint32_t attempt, const Status& why,
                     const std::string& field);
  void probe_ended(const RunProbe& run, const core::Probe& probe, uint32_t attempt, bool success);
  bool has_attempt(const std::string& container, uint32_t attempt);

  const AgentSetup& setup() const { return *parts_->setup; }
  runtime::Runtime& runtime() const { return *parts_->setup->runtime; }
  runtime::SandboxStatus* runtime_status() { return runtime_status_ ? &*runtime_status_ : nullptr; }
  const runtime::SandboxStatus* runtime_status() const {
    return runtime_status_ ? &*runtime_status_ : nullptr;
  }
  runtime::ContainerKey key(const std::string& container, uint32_t attempt) const {
    return {name_->uid, container, attempt};
  }
  // Returns a callback that runs `then` in this actor, on whichever thread it is called.
  template <class T>
  std::function<void(T)> here(std::function<void(T)> then, std::string_view what) {
    return [back = context().reentry(), then = std::move(then), what](T value) {
      back.post([then, value = std::move(value)] { then(value); }, what);
    };
  }

  std::shared_ptr<const NodeParts> parts_;
  std::shared_ptr<const PodName> name_;
  std::optional<runtime::SandboxStatus> runtime_status_;
  bool known_ = false;   // shown_ is up to date
  bool exists_ = false;  // the object, at the last check
  bool lease_bound_ = false;
  bool deletion_noted_ = false;
  std::unique_ptr<const core::Pod> removed_;  // stands in for the object while the pod is stopped
  bool remembered_ = false;                   // memory_ was initialized
  PodMemory memory_;
  MonoTime last_act_{};  // when the runtime last completed an operation
  std::vector<std::pair<std::string, std::string>> config_errors_;
  enum class Volumes : uint8_t { missing, writing, ready } volumes_ = Volumes::missing;
  bool volumes_stale_ = false;
  Duration volumes_backoff_{};
  std::shared_ptr<void> wants_volumes_;    // releasing it cancels a change of their group
  std::optional<MonoTime> volumes_retry_;  // set while a volume cannot be updated
  std::optional<runtime::Resources> sandbox_limits_;  // as last sent to the runtime
  bool released_ = false;                             // the storage of the ended pod
  bool rank_recorded_ = false;
  bool measuring_ = false;
  MonoTime measured_{};
  std::string volumes_error_;
  PodTokens tokens_;
  std::map<std::string, PodCertificate> certificates_;  // by the name of the request
  bool certificate_step_running_ = false;
  std::vector<VolumePlan> volume_plans_;  // without the content of files
  bool reporting_ = false;                // a status report is in flight
  bool reported_ = false;
  bool removal_reported_ = false;
  MonoTime report_after_{};
  std::optional<MonoTime> waits_for_policies_;  // since when
  std::optional<MonoTime> starting_since_;      // until a new pod runs
  bool waits_for_drivers_ = false;  // to set up its volumes and devices, or to release them
  std::shared_ptr<const plugins::Prepared> prepared_;
  // By reason and field: the last message and its time.
  std::map<std::string, std::pair<std::string, MonoTime>> recorded_;
  std::optional<TimerId> timer_;
};

// Enters the pod in the table and starts its actor, unless it has one already.
void start_pod_actor(const std::shared_ptr<const NodeParts>& parts, PodName name,
                     std::shared_ptr<const runtime::SandboxStatus> runtime_status,
                     std::optional<Rejection> rejection, LastSeen last_seen = {});

// Finds named ports in the container's ports. Returns 0 if there is no such port.
uint16_t port_number(const core::Container& container, const api::IntOrString& port);
NetworkProbe network_probe(const core::Container& container, const core::Probe& probe,
                           const std::string& pod_ip);

}  // namespace shoal::agent
