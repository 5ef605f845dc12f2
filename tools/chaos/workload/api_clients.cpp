#include "tools/chaos/workload/api_clients.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/chaos/checkers/api_wire.hpp"
#include "actors/net/http/uri.hpp"
#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/manifests.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t lanes_min = 3, lanes_max = 7;
// Each lane has two ordinary clients, one that creates short-lived objects, and one that only
// reads: on a node without a quorum, the others spend their time waiting for writes.
constexpr size_t clients_per_lane = 4, creator_place = 0, reader_place = 1;
// Their average intervals with lanes_min lanes.
constexpr Duration client_interval = 200ms, creator_interval = 500ms;
constexpr Duration lane_stays = 10s;  // on one node, if there are more nodes than lanes
constexpr uint64_t first_watcher_client = 100, first_final_client = 200;
constexpr size_t final_readers_max = 64;
constexpr Duration last_answers_max = 500ms, final_timeout = 1200ms, catch_up_max = 1s;
constexpr const char* watch_colors[] = {"", "red"};

// Every namespace has a ConfigMap with the CA's certificate, which would only enlarge the record.
Request request_for(const ApiRequest& request, uint64_t id) {
  auto wire = to_wire(request, id);
  if (request.verb == ApiVerb::list)
    wire.query.emplace_back(
        "fieldSelector",
        fmt::format("metadata.name!=kube-root-ca.crt,metadata.name!={}", endpoints_map));
  Request out{wire.method, wire.path, wire.body, wire.content_type};
  char separator = '?';
  for (const auto& [name, value] : wire.query)
    out.target += std::exchange(separator, '&') + name + "=" + http::percent_encode(value, false);
  return out;
}

Request list_request(const std::string& namespace_, const std::string& color) {
  return request_for({.verb = ApiVerb::list, .namespace_ = namespace_, .color = color}, 0);
}

}  // namespace

ApiClients::ApiClients(Connections& connections, Recorder& recorder, const std::string& namespace_,
                       uint64_t seed, int slowdown)
    : connections_(connections),
      recorder_(recorder),
      namespace_(namespace_),
      seed_(seed),
      lanes_(std::clamp(connections.routes().size(), lanes_min, lanes_max)),
      slowdown_(slowdown),
      mix_(namespace_, seed),
      history_(connections, recorder, list_request(namespace_, "").target,
               {[this](const json::Value& list) { begin_span(list); },
                [this](const json::Value& event) { record_change(event); }}) {}

Status ApiClients::start(const std::stop_token& interrupt) {
  recorder_.with([&](Run& run) {
    run.history.namespace_ = namespace_;
    for (const std::string color : watch_colors)
      run.watches.push_back({color.empty() ? "all objects" : "color=" + color, color});
  });
  SHOAL_TRY(history_.start(interrupt));
  for (size_t i = 0; i < lanes_ * clients_per_lane; ++i)
    clients_.emplace_back([this, i](std::stop_token stop) {
      run_client(i + 1, i / clients_per_lane, i % clients_per_lane, stop);
    });
  for (size_t i = 0; i < std::size(watch_colors); ++i)
    watchers_.emplace_back([this, i](std::stop_token stop) {
      run_watcher(i, seed_ + first_watcher_client + i, stop);
    });
  return {};
}

void ApiClients::begin_span(const json::Value& list) {
  HistorySpan span{read_revision(list), {}, read_revision(list)};
  for (const auto& item : json::list_at(list, "items")) span.state.push_back(read_object(item));
  recorder_.with([&](Run& run) { run.history.spans.push_back(span); });
  const Lock lock(mix_mutex_);
  mix_.listed(span.state);
}

void ApiClients::record_change(const json::Value& tree) {
  const ApiEvent event = read_event(tree);
  const Change change{event.type == "DELETED", event.object};
  const bool bookmark = event.type == "BOOKMARK";
  recorder_.with([&](Run& run) {
    run.history.spans.back().through = event.object.revision;
    if (!bookmark) run.history.changes.push_back(change);
  });
  const Lock lock(mix_mutex_);
  if (!bookmark) mix_.changed(change);
}

Call ApiClients::call(const Sender& sender, const Choose& choose) {
  Call made{.id = next_id_++, .client = sender.client, .node = sender.node};
  Lock lock(mix_mutex_);
  made.request = choose(made.id);
  lock.unlock();
  Request request = request_for(made.request, made.id);
  request.timeout = sender.timeout;
  request.stop = sender.stop;
  made.asked = recorder_.now();
  const Reply reply = connections_.send(sender.node, request);
  made.answered = recorder_.now();
  made.answer = read_answer(reply.status, reply.body);
  if (reply.status == 0) made.answer.reason = reply.body;
  recorder_.with([&](Run& run) { run.calls.push_back(made); });
  ++requests_;
  if (!is_final(made.answer) && !sender.stop.stop_requested()) ++failed_requests_;
  lock.lock();
  acknowledged_ = std::max(acknowledged_, proved_by(made.answer));
  return made;
}

void ApiClients::run_client(uint64_t client, size_t lane, size_t place,
                            const std::stop_token& stop) {
  const auto& routes = connections_.routes();
  const bool creator = place == creator_place;
  const Duration interval = (creator ? creator_interval : client_interval) *
                            static_cast<int64_t>(slowdown_ * lanes_) / int64_t{lanes_min};
  Random random(seed_ + client);
  for (Duration began = recorder_.now();
       recorder_.sleep_until(began + Duration(random.below(2 * interval.count())), stop);) {
    began = recorder_.now();
    const size_t turn = routes.size() > lanes_ ? began / lane_stays : 0;
    call({client, routes[(lane + turn * lanes_) % routes.size()], abandon_.get_token()},
         [&](uint64_t id) REQUIRES(mix_mutex_) {
           if (place == reader_place) return mix_.next_read();
           return creator ? mix_.next_short_lived(lane, id) : mix_.next(lane, id, began);
         });
  }
}

// The first watcher begins with a list, and the second one with initial events. Both move to
// another node every few seconds, and sometimes begin again.
void ApiClients::run_watcher(size_t index, uint64_t seed, const std::stop_token& stop) {
  const auto& routes = connections_.routes();
  Random random(seed);
  bool resumes = false;
  for (Duration began{0}; recorder_.sleep_until(began + 200ms, stop);) {
    began = recorder_.now();
    const Sender sender{first_watcher_client + index, routes[random.below(routes.size())], stop};
    if (random.below(20) == 0) resumes = false;
    if (resumes || index == 1) {
      resumes = watch_once(index, sender, 1 + static_cast<int>(random.below(3)), resumes);
      continue;
    }
    const Call listed = call(sender, [&](uint64_t) REQUIRES(mix_mutex_) { return mix_.list(); });
    resumes = listed.answer.status == 200;
    if (!resumes) continue;
    WatchStep step{WatchStepKind::listed, listed.answered, sender.node};
    step.event.object.revision = listed.answer.revision;
    watched_[index] = listed.answer.revision.value;
    recorder_.with([&](Run& run) { run.watches[index].steps.push_back(step); });
  }
}

// Returns whether the next watch can resume after this one.
bool ApiClients::watch_once(size_t index, const Sender& sender, int seconds, bool resumes) {
  const auto record = [&](WatchStepKind kind, ApiEvent event) {
    const WatchStep step{kind, recorder_.now(), sender.node, std::move(event)};
    recorder_.with([&](Run& run) { run.watches[index].steps.push_back(step); });
  };
  Request request = list_request(namespace_, watch_colors[index]);
  request.target +=
      "&watch=true&allowWatchBookmarks=true&timeoutSeconds=" + std::to_string(seconds);
  request.timeout = std::chrono::seconds(seconds + 1);
  request.stop = sender.stop;
  if (resumes) {
    request.target += "&resourceVersion=" + std::to_string(watched_[index]);
  } else {
    request.target += "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan";
    ApiEvent at_least;
    Lock lock(mix_mutex_);
    at_least.object.revision = acknowledged_;
    lock.unlock();
    record(WatchStepKind::with_state, at_least);
  }
  int error = 0;
  const Reply reply = connections_.stream(sender.node, request, [&](std::string_view line) {
    const auto tree = json::parse_or_null(line);
    error = tree.is_object() ? error_code_of(tree) : 500;
    if (error != 0) return false;
    ApiEvent event = read_event(tree);
    resumes = resumes || event.initial_end;
    if (resumes) watched_[index] = event.object.revision.value;
    record(WatchStepKind::event, std::move(event));
    return true;
  });
  if (reply.status != 410 && error != 410) return resumes;
  if (resumes) record(WatchStepKind::expired, {});
  return false;
}

// Returns the successful list that was sent first.
std::optional<Call> ApiClients::read_on_every_node() {
  const auto& routes = connections_.routes();
  std::vector<Call> lists(std::min(routes.size(), final_readers_max));
  std::vector<std::jthread> readers;
  for (size_t i = 0; i < lists.size(); ++i)
    readers.emplace_back([&, i] {
      lists[i] = call({first_final_client + i, routes[i], {}, final_timeout},
                      [&](uint64_t) REQUIRES(mix_mutex_) { return mix_.list(); });
    });
  readers.clear();
  std::erase_if(lists, [](const Call& list) { return list.answer.status != 200; });
  if (lists.empty()) return std::nullopt;
  return std::ranges::min(lists, {}, &Call::asked);
}

void ApiClients::finish() {
  if (clients_.empty()) return;
  for (auto& client : clients_) client.request_stop();
  // A cancelled request would count as an error of the cluster.
  recorder_.wait_for(last_answers_max, 10ms, {}, [&] { return requests_ + 1 == next_id_; });
  abandon_.request_stop();
  clients_.clear();
  if (const auto list = read_on_every_node()) {
    // The history reaches the revision of the lists only with a later event.
    const Call marker = call({first_final_client, list->node, {}, final_timeout},
                             [&](uint64_t id) REQUIRES(mix_mutex_) { return mix_.marker(id); });
    const Revision end = std::max(list->answer.revision, proved_by(marker.answer));
    const auto reached = [&](Run& run) { return run.history.spans.back().through >= end; };
    recorder_.wait_for(catch_up_max, 10ms, {}, [&] {
      return recorder_.with(reached) && std::min<uint64_t>(watched_[0], watched_[1]) >= end.value;
    });
    recorder_.with([&](Run& run) {
      if (reached(run)) run.history.complete_at = list->asked;
    });
  }
  watchers_.clear();
  history_.stop();
}

}  // namespace shoal::chaos
