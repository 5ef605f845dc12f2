#include "actors/api/server/request_work.hpp"

#include <algorithm>

#include "actors/api/rest/list_writer.hpp"
#include "actors/api/rest/warnings.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/runtime/services/cpu.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "actors/runtime/services/thread.hpp"
#include "schema/actor/trace.hpp"

namespace shoal::api {
namespace {

// The actor reads its mailbox again after this time, or after so many jobs.
constexpr shoal::Duration turn_time_max = 1ms;
constexpr int turn_jobs_max = 32;
// A list that is being sent holds an old state in memory, and one of a limited number of slots.
constexpr shoal::Duration stream_time_max = std::chrono::minutes(5);
// Metrics and the audit log show this status for a request whose client has left.
constexpr int client_closed_request = 499;

}  // namespace

struct RequestWork::List {
  std::shared_ptr<ListWriter> writer;
  ExchangePtr exchange;
  bool streams = false;
  bool waits = false;  // until the client has read more
  Bytes unsent = {};
  MonoTime started = {};  // when it began to stream
  TimerId deadline = {};
};

RequestWork::RequestWork(Context& context, RequestSize size, RequestMetrics* request_metrics)
    : context_(context), size_(size) {
  if (request_metrics) step_metrics_.emplace(request_metrics->steps(is_long()));
}

Status RequestWork::has_room(size_t others) const {
  if (queue_.size() + others < request_jobs_max) return {};
  return {Code::too_many_requests, "this node has too many requests under way; try again"};
}

void RequestWork::run(const Call& call, ExchangePtr exchange, fairness::WorkQueue::Job job) {
  http::Exchange& client = *exchange;
  run_always(call, std::move(exchange), [&client, job = std::move(job)]() -> size_t {
    if (!client.closed()) return job();
    client.respond({client_closed_request});
    return 0;
  });
}

void RequestWork::run_always(const Call& call, ExchangePtr exchange, fairness::WorkQueue::Job job) {
  queue_.push(call.caller.user, [this, exchange = std::move(exchange), job = std::move(job),
                                 trace = call.trace, queued = context_.now()] {
    const TraceScope scope({trace, 0});
    const MonoTime began = context_.now();
    size_t bytes = 0;
    if (!run_contained([&] { bytes = job(); }).ok()) exchange->abort();
    if (!step_metrics_) return bytes;
    step_metrics_->waited.observe(began - queued);
    step_metrics_->ran.observe(context_.now() - began);
    return bytes;
  });
  work_soon();
}

void RequestWork::work_soon() {
  if (queue_.size() == 0 || working_) return;
  working_ = true;
  context_.reentry().post([this] { work(); }, "work");
}

void RequestWork::work() {
  // A simulation must not depend on the real CPU time.
  const bool simulated = !is_real_clock(context_.clock());
  const Clock& charged = simulated ? context_.clock() : thread_cpu_clock();
  std::optional<LowPriority> low_priority;
  if (is_long() && !simulated) low_priority.emplace();
  const MonoTime until = context_.now() + turn_time_max;
  for (int i = 0; i < turn_jobs_max && queue_.size() > 0 && context_.now() < until; ++i)
    queue_.run_next(charged);
  working_ = false;
  work_soon();
}

void RequestWork::list(std::shared_ptr<ListWriter> writer, ExchangePtr exchange) {
  continue_list(std::make_shared<List>(List{std::move(writer), std::move(exchange)}));
}

void RequestWork::continue_list(const ListPtr& list) {
  run(list->writer->call(), list->exchange, [this, list] { return step(list); });
}

size_t RequestWork::step(const ListPtr& list) {
  ListWriter& writer = *list->writer;
  http::Exchange& exchange = *list->exchange;
  list->waits = list->streams && !exchange.write({});  // the connection may be full
  if (list->waits) return 0;
  Status status = list->unsent.empty() ? writer.step() : Status();
  const size_t size = writer.output_bytes();
  if (!list->streams && status.ok() && !writer.done() && size < whole_list_bytes_max) {
    continue_list(list);
    return 0;
  }
  Answer output = writer.take();
  if (!list->streams) {
    if (status.ok() && !writer.done()) status = start_stream(list);
    if (!status.ok()) output = status_answer(status, writer.call().response_format);
    add_kind_warnings(writer.call(), output);
    if (!list->streams) {
      respond(exchange, std::move(output));
      return size;
    }
    exchange.compress();
    with_warnings(std::move(output.warnings), list->exchange)
        ->start(200,
                {{"content-type", output.content_type}, {"cache-control", output.cache_control}});
  }
  if (!status.ok()) {
    exchange.abort();
    return 0;
  }
  if (size > 0)
    list->unsent = http::Response{.body = Bytes::copy(output.body), .rest = std::move(output.rest)}
                       .whole_body();
  list->waits = !list->unsent.empty() && !exchange.write(list->unsent);
  if (list->waits) return 0;
  if (writer.done())
    exchange.finish();
  else
    continue_list(list);
  return std::exchange(list->unsent, {}).size();
}

Status RequestWork::start_stream(const ListPtr& list) {
  const std::string& user = list->writer->call().caller.user;
  const auto own = streams_.find(user);
  const size_t held = own == streams_.end() ? 0 : own->second.size();
  if (stream_count_ >= streamed_lists_max) {
    // A few users must not hold all slots, so the user with the most loses one.
    const auto& most = std::ranges::max_element(streams_, {}, [](const auto& entry) {
                         return entry.second.size();
                       })->second;
    if (most.size() > held + 1) {
      const ListPtr evicted = *std::ranges::min_element(most, {}, &List::started);
      close_stream(evicted);
      evicted->exchange->abort();
    }
  }
  if (stream_count_ >= streamed_lists_max || held >= streamed_lists_of_user_max)
    return {Code::too_many_requests,
            "this node is sending too many long lists; try again, or use ?limit="};
  streams_[user].insert(list);
  ++stream_count_;
  list->streams = true;
  list->started = context_.now();
  list->deadline = context_.later(stream_time_max, [weak = std::weak_ptr(list)] {
    if (const auto late = weak.lock()) late->exchange->abort();
  });
  const auto in_actor = [&](std::function<void(const ListPtr&)> job, std::string_view name) {
    return [back = context_.reentry(), weak = std::weak_ptr(list), job, name] {
      back.post(
          [weak, job] {
            if (!weak.expired()) job(weak.lock());
          },
          name);
    };
  };
  list->exchange->on_close(in_actor([this](auto& closed) { close_stream(closed); }, "closed"));
  const auto resume = [this](const ListPtr& drained) {
    if (drained->waits) {
      drained->waits = false;
      continue_list(drained);
    }
  };
  list->exchange->on_drained(in_actor(resume, "drained"));
  return {};
}

void RequestWork::close_stream(const ListPtr& list) {
  const auto own = streams_.find(list->writer->call().caller.user);
  if (own == streams_.end() || own->second.erase(list) == 0) return;  // it was evicted
  context_.cancel(list->deadline);
  --stream_count_;
  if (own->second.empty()) streams_.erase(own);
}

}  // namespace shoal::api
