#include "node/agent/pod/pod_children.hpp"

#include <algorithm>

#include "node/agent/lifecycle/containers.hpp"
#include "node/agent/pod/probe_actor.hpp"

namespace shoal::agent {
namespace {

constexpr size_t probe_letters_max = 16;

std::string id_of(const PodContainer& container) {
  return container.pod->id() + "/containers/" + container.name;
}

std::string id_of(const PodContainer& container, ProbeKind kind) {
  return id_of(container) + "/" + name_of(kind);
}

}  // namespace

PodChildren::PodChildren(LocalPod& pod, PodActorState& state) : pod_(pod), state_(state) {
  for (auto& child : state_.children)
    for (auto& probe : child.probes) probe.uncertain = true;
}

PodActorState::Child* PodChildren::find(const std::string& container) const {
  for (auto& child : state_.children)
    if (child.container->name == container) return &child;
  return nullptr;
}

Ref<ContainerMail> PodChildren::actor_of(const std::string& container) const {
  const auto* child = find(container);
  return child ? child->actor : Ref<ContainerMail>();
}

void PodChildren::start(const core::Pod& pod) {
  if (state_.children.size() >= pod_.tracked.containers.size()) return;
  state_.children.reserve(pod_.tracked.containers.size());
  for (const auto* list :
       {&pod.spec.initContainers, &pod.spec.containers, &std::as_const(pod_.tracked.ephemeral)})
    for (const core::Container& spec : *list)
      if (!find(spec.name)) start_child(pod, spec);
}

void PodChildren::start_child(const core::Pod& pod, const core::Container& spec) {
  const auto start = [this](ActorSpec actor) {
    actor.shutdown(Shutdown::kill());
    pod_.node.pods.start_child_unbounded(std::move(actor));
  };
  auto& child = state_.children.emplace_back();
  child.container = std::make_shared<const PodContainer>(
      PodContainer{state_.node, state_.name, state_.actor, spec.name, field_of(pod, spec.name)});
  child.actor = make_ref<ContainerActor>();
  start(worker<ContainerActor>(id_of(*child.container), child.actor, child.container,
                               std::make_shared<ContainerActorState>()));
  for (size_t i = 0; i < probe_kinds; ++i) {
    if (!probe_of(spec, ProbeKind(i))) continue;
    child.probes[i].actor = make_ref<ProbeActor>(probe_letters_max);
    start(worker<ProbeActor>(id_of(*child.container, ProbeKind(i)), child.probes[i].actor,
                             child.container, ProbeKind(i)));
  }
}

void PodChildren::forget_attempts() const {
  for (auto& child : state_.children) {
    child.post_start.reset();
    child.actor.send_unbounded(ForgetAttempts{});
  }
}

void PodChildren::note_hook(const std::string& container,
                            std::optional<PodActorState::PostStart> hook) const {
  if (auto* child = find(container))
    child->post_start = hook ? std::make_unique<PodActorState::PostStart>(*hook) : nullptr;
}

void PodChildren::note_hook_end(const PostStartEnded& m) const {
  auto* child = find(m.container);
  if (!child || !child->post_start || child->post_start->attempt != m.attempt) return;
  child->post_start->error = m.error;
  if (m.error.empty()) child->post_start.reset();
}

void PodChildren::recall_hooks() const {
  for (const auto& child : state_.children) {
    auto* tracked = find_tracked(pod_.tracked, child.container->name);
    if (!tracked || !child.post_start || child.post_start->attempt != tracked->attempt) continue;
    tracked->post_start_error = child.post_start->error;
    tracked->post_start_running = tracked->post_start_error.empty();
  }
}

ProbeMail PodChildren::order_for(const RunProbe* run, const core::Pod* pod) const {
  if (!run) return StopProbing{};
  const core::Container& spec = *pod_.find_container(*pod, run->container);
  auto plan =
      std::make_shared<const ProbePlan>(plan_probe(spec, *probe_of(spec, run->kind), pod_.ip()));
  // A simulated container has no program that needs time to become ready.
  const bool at_once = pod_.setup().simulated && run->kind != ProbeKind::liveness;
  return StartProbing{run->attempt, std::move(plan), at_once ? pod_.context.now() : run->first_at,
                      run->verdict};
}

void PodChildren::run_probes(const std::vector<RunProbe>& wanted, const core::Pod* pod) {
  for (auto& child : state_.children)
    for (size_t i = 0; i < probe_kinds; ++i) {
      PodActorState::Probe& probe = child.probes[i];
      if (!probe.actor) continue;
      const auto at = std::ranges::find_if(wanted, [&](const RunProbe& run) {
        return run.kind == ProbeKind(i) && run.container == child.container->name;
      });
      const RunProbe* run = at == wanted.end() ? nullptr : &*at;
      const auto attempt = run ? std::optional(run->attempt) : std::nullopt;
      if (probe.attempt == attempt && !probe.uncertain) continue;
      probe.attempt = attempt;
      probe.uncertain = probe.actor.send(order_for(run, pod)) != Delivery::accepted;
      if (probe.uncertain) pod_.requeue_in(runtime_retry);
    }
}

void PodChildren::probe_restarted(const ProbeRestarted& m) {
  if (auto* child = find(m.container)) child->probes[size_t(m.kind)].uncertain = true;
}

// A later pod with the same name needs the ids, so this waits until the actors have ended.
bool PodChildren::retire() {
  state_.retiring = !state_.children.empty();
  if (!state_.retiring || stops_in_flight_ > 0) return !state_.retiring;
  stop_failed_ = false;
  for (const auto& child : state_.children) {
    for (size_t i = 0; i < probe_kinds; ++i)
      if (child.probes[i].actor) stop_child(id_of(*child.container, ProbeKind(i)));
    stop_child(id_of(*child.container));
  }
  return false;
}

void PodChildren::stop_child(std::string id) {
  ++stops_in_flight_;
  auto stopped = pod_.self.reply_as(ChildStopped{id, pod_.name.uid}, runtime_timeout);
  pod_.node.pods.send_unbounded(StopChild{std::move(id), std::move(stopped)});
}

void PodChildren::on(const ChildStopped& m) {
  stop_failed_ |= !m.status.ok() && m.status.code() != Code::not_found;
  if (--stops_in_flight_ > 0) return;
  if (stop_failed_) return pod_.requeue_in(runtime_retry);
  state_.children = std::vector<PodActorState::Child>();
  state_.retiring = false;
  pod_.reconcile();
}

}  // namespace shoal::agent
