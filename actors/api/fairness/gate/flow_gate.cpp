#include "actors/api/fairness/gate/flow_gate.hpp"

#include "actors/api/fairness/gate/flow_series.hpp"
#include "actors/net/http/forwarding_exchange.hpp"

namespace shoal::fairness {
namespace {

void add_flow_headers(const FlowSeries& series, http::Headers& headers) {
  headers.add("x-kubernetes-pf-flowschema-uid", series.schema_uid);
  headers.add("x-kubernetes-pf-prioritylevel-uid", series.level_uid);
}

void reject(const FlowSeries& series, http::Exchange& exchange, std::string_view reason,
            Duration waited) {
  series.rejected.with({series.schema, series.level, reason}).add();
  series.waits.with({series.schema, series.level, "false"}).observe(waited);
  http::Response response{429,
                          {{"content-type", "text/plain; charset=utf-8"}, {"retry-after", "1"}},
                          Bytes::copy("Too many requests, please try again later.\n")};
  add_flow_headers(series, response.headers);
  exchange.respond(std::move(response));
}

}  // namespace

// A client that disconnects does not free its seats, because the work for its request goes on.
class FlowGate::SeatedExchange final : public http::ForwardingExchange {
 public:
  SeatedExchange(std::shared_ptr<FlowGate> gate, SeriesPtr series, Seats seats, Duration waited,
                 ExchangePtr under)
      : ForwardingExchange(std::move(under)),
        gate_(std::move(gate)),
        series_(std::move(series)),
        seats_(seats) {
    series_->dispatched.add();
    series_->executing.add(1);
    series_->seats.add(seats_.count);
    series_->waits_before_start.observe(waited);
  }
  ~SeatedExchange() override { leave(); }

  void respond(http::Response response) override {
    leave();
    add_flow_headers(*series_, response.headers);
    ForwardingExchange::respond(std::move(response));
  }
  void start(int status, http::Headers headers) override {
    leave();
    add_flow_headers(*series_, headers);
    ForwardingExchange::start(status, std::move(headers));
  }

 private:
  void leave() {
    if (left_.exchange(true)) return;
    const MonoTime now = gate_->clock_.mono();
    series_->executing.add(-1);
    series_->seats.add(-seats_.count);
    series_->executions.observe(now - seats_.since);
    gate_->release(seats_, now);
  }

  const std::shared_ptr<FlowGate> gate_;
  const SeriesPtr series_;
  const Seats seats_;
  std::atomic<bool> left_{false};
};

std::shared_ptr<FlowGate> FlowGate::create(int64_t seats, const Clock& clock,
                                           metrics::Registry& registry) {
  std::shared_ptr<FlowGate> gate(new FlowGate(seats, clock, registry));
  gate->measure_limit("apiserver_flowcontrol_nominal_limit_seats",
                      "Seats that a priority level can always use",
                      [](const Level& level) { return level.nominal; });
  gate->measure_limit("apiserver_flowcontrol_lower_limit_seats",
                      "Seats that a priority level does not lend",
                      [](const Level& level) { return level.nominal - level.lendable; });
  gate->measure_limit("apiserver_flowcontrol_upper_limit_seats",
                      "Seats that a priority level may use, with borrowed ones",
                      [](const Level& level) { return level.upper; });
  return gate;
}

// The registry holds its own lock while it reads, and classify() takes the two locks in the other
// order. So the metrics read a copy.
void FlowGate::measure_limit(std::string_view name, std::string_view help,
                             int64_t (*of)(const Level&)) {
  registry_.gauges_read(name, help, {"priority_level"},
                        [weak = weak_from_this(), of](const metrics::Registry::Emit& emit) {
                          const auto gate = weak.lock();
                          const auto levels = gate ? gate->measured_.get() : nullptr;
                          if (!levels) return;
                          for (const Level& level : *levels)
                            emit({level.limits.name}, static_cast<double>(of(level)));
                        });
}

void FlowGate::configure(std::shared_ptr<const FlowRules> rules) {
  rules_ = std::move(rules);
  dispatcher_.configure(rules_->levels());
  series_.assign(rules_->schemas().size(), nullptr);
  std::vector<Level> copy;
  for (const auto& one : dispatcher_.levels())
    if (!one->deleted) copy.push_back({one->limits, one->nominal, one->lendable, one->upper});
  measured_.publish(std::move(copy));
  notify();
}

Flow FlowGate::classify(std::shared_ptr<const FlowRules> rules, const api::Call& call) {
  if (!rules_ || rules->revision() > rules_->revision()) configure(std::move(rules));
  const Flow flow = rules_->classify(call.caller, call.method, call.target);
  const auto& schema = rules_->schemas()[flow.schema];
  if (auto& series = series_[flow.schema]; !series)
    series = std::make_shared<const FlowSeries>(registry_, schema, rules_->levels()[schema.level]);
  return flow;
}

FlowGate::ExchangePtr FlowGate::try_start(const objects::View& view, const api::Call& call,
                                          int64_t wanted, const ExchangePtr& exchange) {
  if (is_stream(call.target)) return exchange;
  auto rules = view.derived<FlowRules>();
  Lock lock(mutex_);
  const Flow flow = classify(std::move(rules), call);
  const auto seats =
      dispatcher_.try_start(rules_->schemas()[flow.schema].level, wanted, clock_.mono());
  if (!seats) return nullptr;
  return std::make_shared<SeatedExchange>(shared_from_this(), series_[flow.schema], *seats,
                                          Duration::zero(), exchange);
}

void FlowGate::wait(const objects::View& view, const api::Call& call, int64_t wanted,
                    ExchangePtr exchange, size_t bytes, Resume resume) {
  auto rules = view.derived<FlowRules>();
  Lock lock(mutex_);
  const Flow flow = classify(std::move(rules), call);
  const size_t level = rules_->schemas()[flow.schema].level;
  const SeriesPtr series = series_[flow.schema];
  const QueuedRequest request{++last_id_, wanted, bytes, clock_.mono()};
  if (dispatcher_.enqueue(level, flow.hash, request)) {
    series->in_queue.add(1);
    queued_[request.id] = {series, std::move(exchange), std::move(resume), request.since};
    return notify();
  }
  const bool has_queues = rules_->levels()[level].queues > 0;
  lock.unlock();
  reject(*series, *exchange, has_queues ? "queue-full" : "concurrency-limit", Duration::zero());
}

void FlowGate::release(const Seats& seats, MonoTime now) {
  Lock lock(mutex_);
  dispatcher_.finish(seats, now);
  notify();
}

void FlowGate::notify() {
  if (!queued_.empty() && !notified_) {
    notified_ = true;
    actor_.send_unbounded(Dispatch{});
  }
}

FlowGate::Queued FlowGate::take(uint64_t id) {
  Queued request = std::move(queued_.extract(id).mapped());
  request.series->in_queue.add(-1);
  return request;
}

bool FlowGate::dispatch() {
  std::vector<Queued> expired, cancelled, started;
  Lock lock(mutex_);
  const MonoTime now = clock_.mono();
  notified_ = false;
  for (const uint64_t id : dispatcher_.expire(now)) expired.push_back(take(id));
  while (const auto next = dispatcher_.start_next(now)) {
    Queued request = take(next->id);
    if (request.exchange->closed()) {
      dispatcher_.finish(next->seats, now);
      cancelled.push_back(std::move(request));
      continue;
    }
    request.exchange = std::make_shared<SeatedExchange>(
        shared_from_this(), request.series, next->seats, now - request.since, request.exchange);
    started.push_back(std::move(request));
  }
  const bool more = !queued_.empty();
  lock.unlock();
  for (auto& one : expired) reject(*one.series, *one.exchange, "time-out", now - one.since);
  for (auto& one : cancelled) reject(*one.series, *one.exchange, "cancelled", now - one.since);
  for (auto& one : started) one.resume(std::move(one.exchange));
  return more;
}

}  // namespace shoal::fairness
