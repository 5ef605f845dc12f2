#include "cluster-tests/sim/harness/api_watchers.hpp"

#include <algorithm>

#include "cluster-tests/sim/harness/api_wire.hpp"

namespace shoal::sim {
namespace {

constexpr Duration again_max = 200ms;
constexpr Duration way_max = 300us;       // the delay of a chunk
constexpr Duration slow_read_max = 2s;    // one client in eight is slow
constexpr Duration watch_lasts_max = 9s;  // then it moves to another node
constexpr int gone = 410;

}  // namespace

struct ApiWatchers::Watcher {
  ApiWatch watch;
  Random random;
  bool listed = false;      // it can resume from its position
  bool asks_state = false;  // by initial events, instead of a list
  uint64_t life = 0;        // counts its watches; output of earlier ones is ignored
  std::weak_ptr<SimExchange> exchange;
  std::string unread;  // the beginning of a line
  Duration heard{0};   // chunks arrive in order
};

ApiWatchers::ApiWatchers(SimCluster& cluster, ApiClients& clients, size_t count)
    : cluster_(cluster), clients_(clients) {
  for (size_t i = 0; i < count; ++i) {
    ApiRequest selection;
    selection.verb = ApiVerb::list;
    selection.namespace_ = i % 5 == 4 ? "north" : i % 2 ? "west" : "east";
    if (i % 3 == 0) selection.color = "red";
    watchers_.push_back(std::make_unique<Watcher>(Watcher{
        ApiWatch("watch " + std::to_string(i + 1), selection), Random(cluster.random().next())}));
    watchers_.back()->asks_state = i % 4 == 3;
  }
}

ApiWatchers::~ApiWatchers() {
  for (size_t i = 0; i < cluster_.size(); ++i) cluster_.node(i).end();
}

void ApiWatchers::start() {
  for (auto& watcher : watchers_) again(*watcher);
}

bool ApiWatchers::caught_up() const {
  return std::all_of(watchers_.begin(), watchers_.end(), [&](const auto& watcher) {
    return watcher->watch.caught_up(clients_.history());
  });
}

uint64_t ApiWatchers::events() const {
  uint64_t sum = 0;
  for (const auto& watcher : watchers_) sum += watcher->watch.events();
  return sum;
}

// Is called when the watch has ended or could not start.
void ApiWatchers::again(Watcher& watcher) {
  const auto life = ++watcher.life;
  const Duration wait(static_cast<int64_t>(watcher.random.below(again_max.count()) + 1));
  cluster_.loop().after(wait, [this, &watcher, life] {
    if (watcher.life == life) begin(watcher);
  });
}

void ApiWatchers::begin(Watcher& watcher) {
  SimNode* node = any_node(cluster_, watcher.random);
  if (!node) return again(watcher);
  watcher.unread.clear();
  if (watcher.asks_state && watcher.random.below(3) == 0) watcher.listed = false;
  if (watcher.listed || watcher.asks_state) return watch(watcher, *node);
  list(watcher, *node);
}

void ApiWatchers::list(Watcher& watcher, SimNode& node) {
  auto request = watcher.watch.selection();
  // A list of any state must not take a client back to before what it has seen.
  if (watcher.random.below(2)) request.at_least = watcher.watch.position();
  clients_.ask(node, request, [this, &watcher](const ApiCall& call) {
    if (call.answer.status == 200) {
      watcher.watch.resumes_after_list(call.answer.revision);
      watcher.listed = true;
    }
    again(watcher);
  });
}

void ApiWatchers::watch(Watcher& watcher, SimNode& node) {
  auto request = to_http(watcher.watch.selection(), 0);
  request.query.add("watch", "true");
  request.query.add("allowWatchBookmarks", "true");
  if (watcher.listed) {
    request.query.add("resourceVersion", std::to_string(watcher.watch.position().value));
  } else {
    watcher.watch.begins_with_state(clients_.acknowledged());
    request.query.add("sendInitialEvents", "true");
    request.query.add("resourceVersionMatch", "NotOlderThan");
  }
  auto exchange = std::make_shared<SimExchange>(client_of(watcher));
  watcher.exchange = exchange;
  node.api().handle(std::move(request), std::move(exchange));
  const Duration lasts(static_cast<int64_t>(watcher.random.below(watch_lasts_max.count()) + 1));
  cluster_.loop().after(lasts, [this, &watcher, life = watcher.life] {
    if (watcher.life != life) return;
    if (auto open = watcher.exchange.lock()) open->hang_up();
    again(watcher);
  });
}

// Delivers the server's messages after a delay, in order, and only while the watch is still open.
SimExchange::Client ApiWatchers::client_of(Watcher& watcher) {
  auto later = [this, &watcher, life = watcher.life](Duration most, std::function<void()> then) {
    watcher.heard = std::max(watcher.heard, cluster_.loop().now()) +
                    Duration(static_cast<int64_t>(watcher.random.below(most.count()) + 1));
    cluster_.loop().at(watcher.heard, [&watcher, life, then = std::move(then)] {
      if (watcher.life == life) then();
    });
  };
  SimExchange::Client client;
  client.answered = [this, &watcher, later](const http::Response& response) {
    later(way_max, [this, &watcher, expired = response.status == gone] {
      if (expired) return history_gone(watcher);
      again(watcher);
    });
  };
  client.ended = [this, &watcher, later] { later(way_max, [this, &watcher] { again(watcher); }); };
  client.received = [this, &watcher, later](const Bytes& chunk) {
    later(watcher.random.below(8) ? way_max : slow_read_max, [this, &watcher, chunk] {
      if (auto exchange = watcher.exchange.lock()) exchange->took(chunk.size());
      received(watcher, chunk.view());
    });
  };
  return client;
}

void ApiWatchers::history_gone(Watcher& watcher) {
  watcher.watch.expired(cluster_.replicas().horizon(), cluster_.violations());
  watcher.listed = false;
  again(watcher);
}

void ApiWatchers::received(Watcher& watcher, std::string_view text) {
  watcher.unread += text;
  const auto life = watcher.life;
  for (size_t end;
       watcher.life == life && (end = watcher.unread.find('\n')) != std::string::npos;) {
    const auto line = watcher.unread.substr(0, end);
    watcher.unread.erase(0, end + 1);
    take(watcher, line);
  }
}

void ApiWatchers::take(Watcher& watcher, std::string_view line) {
  const auto event = event_of(line);
  if (event.type == "ERROR") return history_gone(watcher);
  watcher.watch.saw(event, clients_.history(), cluster_.violations());
  if (event.initial_end) watcher.listed = true;
}

}  // namespace shoal::sim
