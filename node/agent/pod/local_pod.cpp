#include "node/agent/pod/local_pod.hpp"

#include "actors/dns/dns_settings.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::agent {

LocalPod::LocalPod(Context& context, const NodeParts& node, const PodName& name,
                   std::function<void()> reconcile)
    : context(context),
      node(node),
      name(name),
      reconcile(std::move(reconcile)),
      events(context, *node.setup, name) {}

std::string LocalPod::folder() const {
  return pod_folder(setup().pods_dir, name.uid);
}

void LocalPod::begin_tracking(const core::Pod& pod) {
  tracked =
      track_pod(pod, runtime_status ? &*runtime_status : nullptr, context.wall(), context.now());
}

void LocalPod::refresh_tracked() {
  refresh(tracked, runtime_status ? &*runtime_status : nullptr, context.wall(), context.now());
}

void LocalPod::ask_runtime() {
  if (!asking_) {
    asking_ = true;
    list_sandboxes();
  }
}

void LocalPod::list_sandboxes() {
  ask(runtime(),
      runtime::ListSandboxes{self.reply_as(SandboxesListed{context.now()}, runtime_timeout)});
}

void LocalPod::on(const SandboxesListed& m) {
  if (!m.status.ok()) return (void)self.send_later(runtime_retry, PodTimer{PodWait::runtime});
  asking_ = false;
  runtime_status.reset();
  for (const auto& each : m.value)
    if (each.uid == name.uid) runtime_status = each;
  reconcile();
}

void LocalPod::operation_completed() {
  last_operation_ = context.now();
  reconcile();
}

void LocalPod::requeue_in(Duration delay) {
  if (timer_ && timer_->first <= context.now() + delay) return;
  if (timer_) context.cancel(*timer_);
  timer_ = self.send_later(delay, PodTimer{PodWait::reconcile});
}

void LocalPod::requeued() {
  timer_.reset();
  reconcile();
}

SpecContext LocalPod::spec_context() const {
  return {.pods_dir = setup().pods_dir,
          .cgroup_parent = setup().cgroup_parent,
          .node_ip = setup().facts.internal_ip,
          .pod_ip = ip(),
          .cluster_domain = dns::cluster_domain_of(setup().view()),
          .node_user = setup().facts.user,
          .cluster_dns = setup().cluster_dns,
          .node_resolver = setup().node_resolver,
          .node_memory_bytes = setup().facts.memory.value()};
}

Sources LocalPod::sources(const objects::View& view) const {
  Sources s;
  s.config_map = [&view, this](const std::string& object) {
    return view.get<core::ConfigMap>(name.namespace_, object).value;
  };
  s.secret = [&view, this](const std::string& object) {
    return view.get<core::Secret>(name.namespace_, object).value;
  };
  s.services = [&view](const std::string& namespace_) {
    std::vector<std::shared_ptr<const core::Service>> all;
    for (auto& service : view.list<core::Service>(namespace_))
      all.push_back(std::move(service.value));
    return all;
  };
  const auto& facts = setup().facts;
  s.routes_services = setup().routes_services;
  s.node_ip = facts.internal_ip;
  s.pod_ip = ip();
  s.node_cpu = facts.cpu - facts.reserved_cpu;
  s.node_memory = facts.memory - facts.reserved_memory;
  s.node_storage = facts.ephemeral_storage - facts.reserved_storage;
  return s;
}

PodInput LocalPod::input(const core::Pod* pod) const {
  PodInput in;
  in.pod = pod;
  in.runtime_status = runtime_status ? &*runtime_status : nullptr;
  in.tracked = &tracked;
  in.now = context.wall();
  in.mono = context.now();
  if (auto entry = node.table->find(name.id()); entry && entry->uid == name.uid) {
    in.rejection = entry->rejection;
    in.allocation = entry->allocation;
  }
  in.node_ip = setup().facts.internal_ip;
  in.runtime_name = node.runtime_name;
  in.volumes_error = volumes_error;
  in.config_errors = config_errors;
  return in;
}

const core::Container* LocalPod::find_container(const core::Pod& pod,
                                                const std::string& container) const {
  for (const auto* list : {&pod.spec.containers, &pod.spec.initContainers, &tracked.ephemeral})
    for (const auto& each : *list)
      if (each.name == container) return &each;
  return nullptr;
}

}  // namespace shoal::agent
