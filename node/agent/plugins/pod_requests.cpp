#include "node/agent/plugins/pod_requests.hpp"

namespace shoal::plugins {

PodAnswer PodRequests::ask(const Uid& pod, PodRequest request) {
  Lock lock(mutex_);
  const auto known = requests_.find(pod);
  if (known == requests_.end()) {
    if (request.release && restored_ && !restored_->contains(pod)) return {.released = true};
  } else if (known->second.release == request.release) {
    known->second.actor = std::move(request.actor);
    return known->second.answer;
  }
  requests_[pod] = std::move(request);
  if (wake_) (*wake_)();
  return {};
}

void PodRequests::before_start(StartRequest request) {
  Lock lock(mutex_);
  starts_[{request.pod, request.container}] = request;
  if (wake_) (*wake_)();
}

bool PodRequests::may_have_plugin(const std::string& resource) const {
  Lock lock(mutex_);
  return !plugin_resources_ || plugin_resources_->contains(resource);
}

std::vector<StartRequest> PodRequests::take_starts() {
  Lock lock(mutex_);
  std::vector<StartRequest> all;
  for (auto& [container, request] : std::exchange(starts_, {})) all.push_back(std::move(request));
  return all;
}

void PodRequests::set_plugin_resources(std::set<std::string> resources) {
  Lock lock(mutex_);
  plugin_resources_ = std::move(resources);
}

void PodRequests::on_request(node::SyncWaker wake) {
  Lock lock(mutex_);
  wake_ = std::move(wake);
}

std::map<Uid, PodRequest> PodRequests::all() const {
  Lock lock(mutex_);
  return requests_;
}

void PodRequests::answer(const Uid& pod, const PodAnswer& answer) {
  Lock lock(mutex_);
  PodRequest& request = requests_.at(pod);
  if (request.answer != answer) {
    request.answer = answer;
    (void)request.actor.send(agent::ReconcilePod{});
  }
}

void PodRequests::forget(const Uid& pod) {
  Lock lock(mutex_);
  requests_.erase(pod);
}

void PodRequests::set_restored(std::set<Uid> pods) {
  Lock lock(mutex_);
  restored_ = std::move(pods);
}

}  // namespace shoal::plugins
