#include "node/agent/parts/static_pods.hpp"

namespace shoal::agent {

StaticPods::PodPtr StaticPods::find(const Uid& uid) const {
  std::lock_guard lock(mutex_);
  return pods_.contains(uid) ? pods_.at(uid) : nullptr;
}

std::vector<StaticPods::PodPtr> StaticPods::all() const {
  std::lock_guard lock(mutex_);
  std::vector<PodPtr> all;
  for (const auto& [uid, pod] : pods_) all.push_back(pod);
  return all;
}

void StaticPods::add(core::Pod pod) {
  const auto shared = std::make_shared<const core::Pod>(std::move(pod));
  std::lock_guard lock(mutex_);
  pods_[shared->metadata.uid] = shared;
}

void StaticPods::erase(const Uid& uid) {
  std::lock_guard lock(mutex_);
  pods_.erase(uid);
  mirrors_.erase(uid);
}

void StaticPods::set_status(const Uid& uid, core::PodStatus status) {
  std::lock_guard lock(mutex_);
  if (!pods_.contains(uid)) return;
  const auto next = std::make_shared<core::Pod>(*pods_[uid]);
  next->status = std::move(status);
  pods_[uid] = next;
}

void StaticPods::terminate(const Uid& uid, api::Time now) {
  std::lock_guard lock(mutex_);
  if (!pods_.contains(uid)) return;
  const auto next = std::make_shared<core::Pod>(*pods_[uid]);
  next->metadata.deletionTimestamp = now;
  pods_[uid] = next;
}

void StaticPods::set_mirror(const Uid& uid, const Uid& mirror) {
  std::lock_guard lock(mutex_);
  if (pods_.contains(uid)) mirrors_[uid] = mirror;
}

Uid StaticPods::runtime_uid(const Uid& in_api) const {
  std::lock_guard lock(mutex_);
  for (const auto& [uid, mirror] : mirrors_)
    if (mirror == in_api) return uid;
  return in_api;
}

Uid StaticPods::api_uid(const Uid& in_runtime) const {
  std::lock_guard lock(mutex_);
  return mirrors_.contains(in_runtime) ? mirrors_.at(in_runtime) : in_runtime;
}

bool StaticPods::loaded() const {
  std::lock_guard lock(mutex_);
  return loaded_;
}

void StaticPods::mark_loaded() {
  std::lock_guard lock(mutex_);
  loaded_ = true;
}

}  // namespace shoal::agent
