#include "tools/chaos/workload/api_clients.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/chaos/checkers/api_wire.hpp"
#include "actors/net/http/uri.hpp"
#include "schema/base/invariant.hpp"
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
// The IDs of the clients that are in no lane.
constexpr uint64_t first_watcher_client = 100, first_final_client = 200;
constexpr size_t final_readers_max = 64;
constexpr Duration last_answers_max = 500ms, final_timeout = 1200ms, catch_up_max = 1s;
// The selector of each watch. The first one begins with a list, the second with initial events.
constexpr const char* watch_colors[] = {"", "red"};
constexpr size_t listing_watch = 0;
constexpr Duration watch_pause = 200ms;  // at least, from the start of one stream to the next
constexpr int watch_seconds_max = 3;
constexpr int watch_restarts_one_in = 20;  // streams, on average

// Every namespace has a ConfigMap with the CA's certificate, which would only enlarge the record.
Request request_for(const ApiRequest& request, uint64_t id) {
  auto wire = to_wire(request, id);
  if (request.verb == ApiVerb::list)
    wire.query.emplace_back(
        "fieldSelector",
        fmt::format("metadata.name!=kube-root-ca.crt,metadata.name!={}", endpoints_map));
  Request out{wire.method, wire.path, wire.body, wire.content_type};
  char separator = '?';
  for (const auto& [name, value] : wire.query) {
    out.target += separator + name + "=" + http::percent_encode(value, /*keep_slash=*/false);
    separator = '&';
  }
  return out;
}

Request list_request(const std::string& namespace_, const std::string& color) {
  return request_for({.verb = ApiVerb::list, .namespace_ = namespace_, .color = color}, /*id=*/0);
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
    SHOAL_INVARIANT(!run.history.spans.empty(), "MergedWatch lists before it reports an event");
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
  // With more lanes, each client sends less often, so that the total rate stays the same.
  const Duration interval = (creator ? creator_interval : client_interval) *
                            static_cast<int64_t>(slowdown_ * lanes_) / int64_t{lanes_min};
  Random random(seed_ + client);
  Duration began = recorder_.now();
  while (true) {
    const Duration pause(random.below(2 * interval.count()));
    if (!recorder_.sleep_until(began + pause, stop)) return;

    began = recorder_.now();
    const size_t turn = routes.size() > lanes_ ? began / lane_stays : 0;
    const std::string& node = routes[(lane + turn * lanes_) % routes.size()];
    call({.client = client, .node = node, .stop = abandon_.get_token()},
         [&](uint64_t id) REQUIRES(mix_mutex_) {
           if (place == reader_place) return mix_.next_read();
           return creator ? mix_.next_short_lived(lane, id) : mix_.next(lane, id, began);
         });
  }
}

// A watcher moves to another node every few seconds, and sometimes begins again.
void ApiClients::run_watcher(size_t index, uint64_t seed, const std::stop_token& stop) {
  const auto& routes = connections_.routes();
  Random random(seed);
  bool resumes = false;
  Duration began{0};
  while (recorder_.sleep_until(began + watch_pause, stop)) {
    began = recorder_.now();
    const Sender sender{first_watcher_client + index, routes[random.below(routes.size())], stop};
    if (random.below(watch_restarts_one_in) == 0) resumes = false;

    if (!resumes && index == listing_watch) {
      resumes = list_for_watch(index, sender);
    } else {
      const int seconds = 1 + static_cast<int>(random.below(watch_seconds_max));
      resumes = watch_once(index, sender, seconds, resumes);
    }
  }
}

bool ApiClients::list_for_watch(size_t index, const Sender& sender) {
  const Call listed = call(sender, [&](uint64_t) REQUIRES(mix_mutex_) { return mix_.list(); });
  if (listed.answer.status != 200) return false;

  WatchStep step{WatchStepKind::listed, listed.answered, sender.node};
  step.event.object.revision = listed.answer.revision;
  watched_[index] = listed.answer.revision.value;
  recorder_.with([&](Run& run) { run.watches[index].steps.push_back(step); });
  return true;
}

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
    error = error_code_of(tree);
    if (error != 0) return false;
    ApiEvent event = read_event(tree);
    // Initial events are not in the order of their revisions, so a watch can resume only after all.
    if (event.initial_end) resumes = true;
    if (resumes) watched_[index] = event.object.revision.value;
    record(WatchStepKind::event, std::move(event));
    return true;
  });

  const bool expired = reply.status == 410 || error == 410;
  if (!expired) return resumes;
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
      lists[i] =
          call({.client = first_final_client + i, .node = routes[i], .timeout = final_timeout},
               [&](uint64_t) REQUIRES(mix_mutex_) { return mix_.list(); });
    });
  readers.clear();  // joins the threads

  std::erase_if(lists, [](const Call& list) { return list.answer.status != 200; });
  if (lists.empty()) return std::nullopt;
  return std::ranges::min(lists, {}, &Call::asked);
}

void ApiClients::complete_history(const Call& list) {
  // The history reaches the revision of the list only with a later event.
  const Call marker =
      call({.client = first_final_client, .node = list.node, .timeout = final_timeout},
           [&](uint64_t id) REQUIRES(mix_mutex_) { return mix_.marker(id); });
  const Revision end = std::max(list.answer.revision, proved_by(marker.answer));

  const auto history_has_end = [&](Run& run) { return run.history.spans.back().through >= end; };
  recorder_.wait_for(catch_up_max, 10ms, std::stop_token(), [&] {
    const bool watches_have_end = watched_[0] >= end.value && watched_[1] >= end.value;
    return watches_have_end && recorder_.with(history_has_end);
  });
  recorder_.with([&](Run& run) {
    if (history_has_end(run)) run.history.complete_at = list.asked;
  });
}

void ApiClients::finish() {
  if (clients_.empty()) return;
  for (auto& client : clients_) client.request_stop();

  // A cancelled request would count as an error of the cluster.
  const auto no_call_is_open = [&] { return requests_ + 1 == next_id_; };
  recorder_.wait_for(last_answers_max, 10ms, std::stop_token(), no_call_is_open);
  abandon_.request_stop();
  clients_.clear();

  const std::optional<Call> list = read_on_every_node();
  if (list) complete_history(*list);
  watchers_.clear();
  history_.stop();
}

}  // namespace shoal::chaos
