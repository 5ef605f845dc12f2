#include "actors/api/metrics_api/metrics_actor.hpp"

#include "schema/base/json/writer.hpp"

namespace shoal::metrics_api {
namespace {

constexpr Duration window_min = 1s, window_max = 30s, collect_timeout = 10s;
constexpr size_t waiting_requests_max = 256;

}  // namespace

void MetricsActor::on(const ReadMetrics& m) {
  const Duration age = context().now() - sampled_;
  if (rounds_.size() == 2 && age < window_min) return answer(m);
  if (waiting_.size() >= waiting_requests_max)
    return m.reply.answer(api::status_answer(
        {Code::too_many_requests, "too many requests wait for metrics; try again"}, {}));
  waiting_.push_back(m);
  if (waiting_.size() > 1) return;
  if (age > window_max) rounds_.clear();
  on(TakeSamples{});
}

void MetricsActor::on(const TakeSamples&) {
  const auto reply = reply_here<usage::Samples>(
      collect_timeout, [this](Result<usage::Samples> samples) { add_round(std::move(samples)); });
  // If this fails, the reply is destroyed and reports the error.
  (void)setup_.sampler.send(cluster::CollectUsage{{}, reply});
}

void MetricsActor::add_round(Result<usage::Samples> samples) {
  if (!samples.ok()) {
    const Status failed{Code::unavailable,
                        "the nodes cannot be measured: " + samples.status().message()};
    for (const auto& request : std::exchange(waiting_, {}))
      request.reply.answer(api::status_answer(failed, {}));
    return;
  }
  if (rounds_.size() == 2) rounds_.erase(rounds_.begin());
  rounds_.push_back(std::move(*samples));
  sampled_ = context().now();
  if (rounds_.size() == 1) {
    send_later(window_min, TakeSamples{});
    return;
  }
  measured_ = {context().wall(), usage::rates(rounds_)};
  for (const auto& request : std::exchange(waiting_, {})) answer(request);
}

void MetricsActor::answer(const ReadMetrics& m) const {
  const auto document = read_metrics(m.call, setup_.replica->view(), measured_);
  m.reply.answer(document.ok() ? api::Answer{.body = json::print(*document)}
                               : api::status_answer(document.status(), {}));
}

}  // namespace shoal::metrics_api
