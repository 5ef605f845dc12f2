#include "node/agent/parts/static_pods.hpp"

namespace shoal::agent {

StaticPods::PodPtr StaticPods::find(const Uid& uid) const {
  const auto pods = pods_.get();
  return pods->contains(uid) ? pods->at(uid) : nullptr;
}

std::vector<StaticPods::PodPtr> StaticPods::all() const {
  const auto pods = pods_.get();
  std::vector<PodPtr> all;
  for (const auto& [uid, pod] : *pods) all.push_back(pod);
  return all;
}

void StaticPods::add(core::Pod pod) {
  const auto shared = std::make_shared<const core::Pod>(std::move(pod));
  auto pods = *pods_.get();
  pods[shared->metadata.uid] = shared;
  pods_.publish(std::move(pods));
}

void StaticPods::erase(const Uid& uid) {
  auto pods = *pods_.get();
  pods.erase(uid);
  pods_.publish(std::move(pods));
  auto mirrors = *mirrors_.get();
  mirrors.erase(uid);
  mirrors_.publish(std::move(mirrors));
}

void StaticPods::set_status(const Uid& uid, core::PodStatus status) {
  const PodPtr pod = find(uid);
  if (!pod) return;
  core::Pod next = *pod;
  next.status = std::move(status);
  add(std::move(next));
}

void StaticPods::terminate(const Uid& uid, api::Time now) {
  const PodPtr pod = find(uid);
  if (!pod) return;
  core::Pod next = *pod;
  next.metadata.deletionTimestamp = now;
  add(std::move(next));
}

void StaticPods::set_mirror(const Uid& uid, const Uid& mirror) {
  if (!find(uid) || api_uid(uid) == mirror) return;
  auto mirrors = *mirrors_.get();
  mirrors[uid] = mirror;
  mirrors_.publish(std::move(mirrors));
}

Uid StaticPods::runtime_uid(const Uid& in_api) const {
  const auto mirrors = mirrors_.get();
  for (const auto& [uid, mirror] : *mirrors)
    if (mirror == in_api) return uid;
  return in_api;
}

Uid StaticPods::api_uid(const Uid& in_runtime) const {
  const auto mirrors = mirrors_.get();
  return mirrors->contains(in_runtime) ? mirrors->at(in_runtime) : in_runtime;
}

}  // namespace shoal::agent
