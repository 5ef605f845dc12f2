#include "node/daemon/control_plane/usage_actor.hpp"

#include <algorithm>

#include "actors/controllers/autoscaler/adapter_metrics.hpp"
#include "actors/controllers/autoscaler/autoscaler.hpp"
#include "storage/objects/key.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration measure_every = 5s;
constexpr size_t rounds_max = 4;
constexpr Duration ask_every = 15s, adapter_timeout = 10s, readings_age_max = 60s;
// An adapter that hangs, or the slow queries of one namespace, could fill the places. So a query
// counts only until it is overdue. The oldest query is next.
constexpr size_t queries_inflight_max = 16, queries_per_namespace_max = 256;
constexpr Duration query_overdue = 500ms;

// The manifests of adapters grant access to this account.
api::Caller autoscaler_account() {
  return {"system:serviceaccount:kube-system:horizontal-pod-autoscaler",
          "",
          {"system:serviceaccounts", "system:serviceaccounts:kube-system",
           std::string(api::group_authenticated)}};
}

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
  if (setup_->hosts_autoscalers())
    namespaces = namespaces_with_autoscalers(setup_->replica->view());
  update_queries(namespaces);
  ask_adapters();
  if (namespaces.empty()) return finish_round({}, {});
  const auto finish = [this, namespaces](Result<usage::Samples> samples) {
    finish_round(namespaces, samples.ok() ? std::move(*samples) : usage::Samples());
  };
  // If this fails, the reply is destroyed and reports the error.
  (void)setup_->sampler.send(
      cluster::CollectUsage{namespaces, reply_here<usage::Samples>(measure_every, finish)});
}

void UsageActor::update_queries(const usage::Namespaces& namespaces) {
  using controllers::AutoscalerController;
  const auto view = setup_->replica->view();
  const auto needs_adapter = [&](auto& metric) { return controllers::needs_adapter(view, metric); };
  const MonoTime now = context().now();
  auto before = std::exchange(queries_, {});
  queue_.clear();
  for (const auto& namespace_ : namespaces) {
    size_t count = 0;
    for (const auto& autoscaler : view.list<AutoscalerController::Primary>(namespace_)) {
      if (std::ranges::none_of(autoscaler->spec.metrics, needs_adapter)) continue;
      const auto observed =
          AutoscalerController::observe(view, {{}, namespace_, autoscaler->metadata.name});
      for (const auto& path : observed.adapter_paths) {
        if (!path.ok() || path->empty() || queries_.contains(*path)) continue;
        Query& query = queries_[*path];
        query = before.contains(*path) ? std::move(before[*path]) : Query{.due = now};
        if (++count <= queries_per_namespace_max)
          queue_.emplace(query.due, *path);
        else
          query = {Status(Code::too_large, "the namespace uses more than 256 metrics"), now, now};
      }
    }
  }
}

void UsageActor::ask_adapters() {
  while (queries_inflight_ < queries_inflight_max && !queue_.empty()) {
    if (queue_.begin()->first > context().now()) return;
    const std::string path = queue_.extract(queue_.begin()).mapped();
    queries_.at(path).due = context().now() + ask_every;
    ++queries_inflight_;
    const auto free_place = reply_here<Done>(query_overdue, [this](const Result<Done>&) {
      --queries_inflight_;
      ask_adapters();
    });
    const auto done = [this, path, free_place](const Result<std::string>& body) {
      if (const auto found = queries_.find(path); found != queries_.end()) {
        found->second.answered = context().now();
        found->second.readings =
            body.ok() ? controllers::read_adapter_response(*body) : body.status();
      }
      free_place.answer(Done{});
    };
    // If this fails, the reply is destroyed and reports the error.
    (void)setup_->api_services.send(aggregator::ReadPath{
        autoscaler_account(), path, reply_here<std::string>(adapter_timeout, done)});
  }
}

void UsageActor::finish_round(usage::Namespaces namespaces, usage::Samples samples) {
  if (rounds_.size() == rounds_max) rounds_.erase(rounds_.begin());
  rounds_.push_back(std::move(samples));
  usage::Table table{{}, usage::rates(rounds_)};
  for (const auto& name : namespaces)
    if (measured_.contains(name)) table.namespaces.insert(name);
  for (auto& [path, query] : queries_) {
    if (!query.readings) continue;
    if (context().now() - query.answered > readings_age_max)
      query.readings = Status(Code::timeout, "the last value is more than a minute old");
    table.readings.emplace(path, *query.readings);
  }
  measured_ = std::move(namespaces);
  setup_->latest->publish(std::move(table));
  send_later(measure_every, MeasureUsage{});
}

}  // namespace shoal::daemon
