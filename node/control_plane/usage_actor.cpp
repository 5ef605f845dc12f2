#include "node/control_plane/usage_actor.hpp"

#include "actors/objects/key.hpp"

namespace shoal::node {
namespace {

constexpr Duration measure_every = 5s;
constexpr size_t rounds_max = 4;

usage::Namespaces namespaces_with_autoscalers(const objects::View& view) {
  usage::Namespaces namespaces;
  view.snapshot().scan("autoscaling/horizontalpodautoscalers/", {},
                       [&](const store::ObjectPtr& object) {
                         namespaces.emplace(objects::split_key(object->key).namespace_);
                         return true;
                       });
  return namespaces;
}

}  // namespace

Status UsageActor::start() {
  finish_round({}, {});
  return {};
}

void UsageActor::on(const MeasureUsage&) {
  usage::Namespaces namespaces;
  if (setup_->hosts_autoscalers()) namespaces = namespaces_with_autoscalers(setup_->view());
  if (namespaces.empty()) return finish_round({}, {});
  const auto finish = [this, namespaces](Result<usage::Samples> samples) {
    finish_round(namespaces, samples.ok() ? std::move(*samples) : usage::Samples());
  };
  setup_->collect(namespaces, reply_here<usage::Samples>(measure_every, finish));
}

void UsageActor::finish_round(usage::Namespaces namespaces, usage::Samples samples) {
  if (rounds_.size() == rounds_max) rounds_.erase(rounds_.begin());
  rounds_.push_back(std::move(samples));
  usage::Table table{{}, usage::rates(rounds_)};
  for (const auto& name : namespaces)
    if (measured_.contains(name)) table.namespaces.insert(name);
  measured_ = std::move(namespaces);
  setup_->publish(std::move(table));
  send_later(measure_every, MeasureUsage{});
}

}  // namespace shoal::node
