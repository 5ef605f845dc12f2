#include "cluster-tests/sim/harness/network.hpp"

#include <xxhash.h>

#include <algorithm>

#include "actors/cluster/snapshots/snapshot_transfers.hpp"
#include "actors/net/link/frame_codec.hpp"
#include "storage/raft/distance.hpp"

namespace shoal::sim {
namespace {

constexpr Duration refused_after = 500us;  // one round trip after the end of the connection
constexpr Duration connect_max = 5ms;
constexpr Duration tick_max = 100ms;  // links look for silence periodically
constexpr Duration retransmit_max = 200ms;
constexpr Duration join_timeout = 6s;
constexpr Duration retransmission_timeout_min = 200ms;  // Linux adds it to the round trip
constexpr size_t packet_bytes = 1348;                   // what an MTU of 1,400 leaves
constexpr int handshake_ways = 6;                       // three round trips: TCP, TLS and Hello

}  // namespace

Network::Network(EventLoop& loop, Random random, std::vector<NodeName> nodes)
    : loop_(loop), random_(random), paths_(nodes.size() * nodes.size()), sites_(nodes.size()) {
  for (auto& name : nodes) hosts_.push_back({std::move(name)});
}

// Returns the number of machines for an unknown name.
size_t Network::place_of(const NodeName& node) const {
  const auto is_it = [&](const Host& host) { return host.name == node; };
  return static_cast<size_t>(std::find_if(hosts_.begin(), hosts_.end(), is_it) - hosts_.begin());
}

std::unique_ptr<SimLinks> Network::open(const NodeName& node, LinkCallbacks callbacks) {
  const size_t place = place_of(node);
  auto links = std::make_unique<SimLinks>(*this, place, std::move(callbacks));
  hosts_[place] = {node, links.get(), hosts_[place].life + 1};
  update_all(place);
  return links;
}

void Network::closed(size_t node) {
  hosts_[node].links = nullptr;
  for (size_t other = 0; other < hosts_.size(); ++other) close_end(other, node, LinkDown::closed);
  update_all(node);
}

bool Network::blocked(const NodeName& from, const NodeName& to) const {
  return path(place_of(from), place_of(to)).blocked;
}

bool Network::carries(size_t from, size_t to) const {
  return !path(from, to).blocked && !hosts_[from].silent && !hosts_[to].silent;
}

bool Network::connected(size_t a, size_t b) const {
  return path(a, b).connection && path(a, b).connection == path(b, a).connection;
}

bool Network::may_connect(size_t a, size_t b) const {
  return hosts_[a].links && hosts_[b].links && carries(a, b) && carries(b, a) && !connected(a, b);
}

void Network::set_blocked(const NodeName& from, const NodeName& to, bool is) {
  const size_t a = place_of(from), b = place_of(to);
  if (path(a, b).blocked == is) return;
  path(a, b).blocked = is;
  update(a, b);
}

void Network::set_distance(Distance distance) {
  distance_ = distance;
  if (sends_heartbeats_) return;
  sends_heartbeats_ = true;
  send_distant_heartbeats();
}

void Network::cut_off(const std::string& site) {
  for (size_t from = 0; from < hosts_.size(); ++from)
    for (size_t to = 0; to < hosts_.size(); ++to)
      if ((sites_[from] == site) != (sites_[to] == site))
        set_blocked(hosts_[from].name, hosts_[to].name, true);
}

void Network::heal() {
  quality_ = {};
  for (const auto& from : hosts_)
    for (const auto& to : hosts_) set_blocked(from.name, to.name, false);
}

void Network::silence(const NodeName& node) {
  hosts_[place_of(node)].silent = true;
  update_all(place_of(node));
}

// Its timers are overdue. They may fire before it reads what has arrived.
void Network::resume(const NodeName& node) {
  const size_t place = place_of(node);
  hosts_[place].silent = false;
  const Duration tick = random_.below(2) ? Duration(0) : up_to(tick_max);
  for (size_t other = 0; other < hosts_.size(); ++other)
    loop_.after(tick, [this, other, place] { check_silence(other, place); });
  update_all(place);
}

void Network::flap(const NodeName& one, const NodeName& other) {
  const size_t a = place_of(one), b = place_of(other);
  if (!connected(a, b) || !carries(a, b) || !carries(b, a)) return;
  close_end(a, b, LinkDown::closed);
  close_end(b, a, LinkDown::closed);
  update(a, b);
}

void Network::update_all(size_t node) {
  for (size_t other = 0; other < hosts_.size(); ++other)
    if (other != node) update(node, other);
}

void Network::update(size_t a, size_t b) {
  update_end(a, b);
  update_end(b, a);
  if (!may_connect(a, b)) return;
  loop_.after(up_to(connect_max) + handshake_ways * one_way(a, b), [this, a, b] {
    if (may_connect(a, b)) connect(a, b);
  });
}

void Network::update_end(size_t from, size_t to) {
  Path& end = path(from, to);
  if (!end.connection) return;
  if (!carries(from, to)) {
    if (end.silent_since) return;
    end.silent_since = loop_.now();
    for (const Duration limit : {suspicion_limit(from, to), close_after})
      loop_.after(limit + up_to(tick_max), [this, from, to] { check_silence(from, to); });
    return;
  }
  if (connected(from, to) && !end.silent_since) return;
  const Duration wait = one_way(from, to) + (end.silent_since ? up_to(retransmit_max) : delay());
  loop_.after(wait, [this, from, to, connection = end.connection] {
    if (path(from, to).connection == connection && carries(from, to)) hear_again(from, to);
  });
}

void Network::check_silence(size_t from, size_t to) {
  Path& end = path(from, to);
  if (!end.silent_since || hosts_[to].silent) return;
  const Duration silence = loop_.now() - *end.silent_since;
  const auto& suspect = hosts_[to].links->callbacks_.on_suspect;
  if (silence >= suspicion_limit(from, to) && !end.suspected) {
    end.suspected = true;
    if (suspect) suspect(hosts_[from].name, true, silence);
  }
  if (silence < close_after) return;
  close_end(from, to, LinkDown::silent);
  update(from, to);
}

// The receiver gets the frames that have waited, or learns that the other end is closed. The kernel
// of a dead process refuses the next connection.
void Network::hear_again(size_t from, size_t to) {
  Path& end = path(from, to);
  if (!connected(from, to)) {
    close_end(from, to, LinkDown::closed);
    const Duration refusal_takes = refused_after + 2 * one_way(from, to);
    loop_.after(refusal_takes, [this, from, to, life = hosts_[to].life] {
      if (!hosts_[from].links && hosts_[to].life == life && carries(from, to) && carries(to, from))
        report_down(from, to, LinkDown::peer_refused);
    });
    return;
  }
  end.silent_since.reset();
  for (const auto& frame : std::exchange(end.held, {})) deliver(from, to, frame, hosts_[to].life);
  const auto& suspect = hosts_[to].links->callbacks_.on_suspect;
  if (!end.suspected) return;
  end.suspected = false;
  if (suspect) suspect(hosts_[from].name, false, {});
}

void Network::connect(size_t a, size_t b) {
  // A new connection replaces one whose end a node has not noticed yet.
  close_end(a, b, LinkDown::closed);
  close_end(b, a, LinkDown::closed);
  path(a, b).connection = path(b, a).connection = ++connections_;
  for (Path* way : {&path(a, b), &path(b, a)})
    way->last_delivery = std::max(way->last_delivery, loop_.now());
  for (const auto& [here, there] : {std::pair(a, b), std::pair(b, a)})
    if (auto& up = hosts_[here].links->callbacks_.on_up) up(hosts_[there].name, LinkClass::control);
}

void Network::close_end(size_t from, size_t to, LinkDown how) {
  Path& end = path(from, to);
  if (!end.connection) return;
  end = {end.blocked, end.last_delivery};
  report_down(from, to, how);
}

void Network::report_down(size_t from, size_t to, LinkDown how) {
  SimLinks* links = hosts_[to].links;
  if (!links) return;
  links->fail_requests(hosts_[from].name);
  if (auto& down = links->callbacks_.on_down) down(hosts_[from].name, LinkClass::control, how, "");
}

Duration Network::up_to(Duration most) {
  return Duration(static_cast<int64_t>(1 + random_.below(static_cast<uint64_t>(most.count()))));
}

Duration Network::delay() {
  auto span = static_cast<uint64_t>((quality_.delay_max - quality_.delay_min).count());
  return quality_.delay_min + Duration(static_cast<int64_t>(random_.below(span + 1)));
}

void Network::send(size_t from, size_t to, const Frame& frame, LinkClass link) {
  if (!connected(from, to)) return;
  const auto arrive = [this, from, to, frame, life = hosts_[to].life] {
    deliver(from, to, frame, life);
  };
  Duration& last_delivery = path(from, to).last_delivery;
  if (random_.below(1000) < quality_.loss_permille) {
    // TCP loses no frame of a connection that stays open, so only the deadline reveals this loss.
    if (link == LinkClass::bulk) bulk_loss_noticed_ = loop_.now() + cluster::chunk_deadline;
    return;
  }
  if (is_distant(from, to)) return loop_.at(cross(from, to, frame.payload.size(), link), arrive);
  uint64_t copies = random_.below(1000) < quality_.twice_permille ? 2 : 1;
  for (uint64_t i = 0; i < copies; ++i) {
    Duration at = loop_.now() + delay();
    if (!quality_.reorder) at = std::max(at, last_delivery);
    last_delivery = std::max(at, last_delivery);
    loop_.at(at, arrive);
  }
  if (random_.below(1000) >= quality_.late_permille) return;
  auto late = random_.below(static_cast<uint64_t>(quality_.late_max.count()));
  loop_.after(Duration(static_cast<int64_t>(late)), arrive);
}

bool Network::is_distant(size_t from, size_t to) const {
  return one_way(from, to) > Duration(0);
}

Duration Network::one_way(size_t from, size_t to) const {
  return sites_[from] == sites_[to] ? Duration(0) : distance_.round_trip / 2;
}

Duration Network::suspicion_limit(size_t from, size_t to) const {
  return suspect_after + raft::allowance_for(2 * one_way(from, to));
}

// Returns when a message that is sent now arrives in another site.
Duration Network::cross(size_t from, size_t to, size_t bytes, LinkClass link) {
  Duration late = retransmission_delay(true);
  for (size_t packet = 0; packet < bytes / packet_bytes; ++packet)
    late = std::max(late, retransmission_delay(false));
  const Duration arrival = loop_.now() + one_way(from, to) + delay() + late;

  Path& end = path(from, to);
  if (link == LinkClass::bulk) {
    end.last_bulk_delivery = std::max(end.last_bulk_delivery, arrival);
    return end.last_bulk_delivery;
  }
  end.has_sent = true;
  if (late > Duration(0)) suspect_during(from, to, end.last_delivery, arrival);
  end.last_delivery = std::max(end.last_delivery, arrival);
  return end.last_delivery;
}

// The packets behind a lost one reveal the loss within a round trip. If it was the last one of its
// message, or is lost again, the sender waits for a timeout that doubles each time. That is the
// worst case: Linux often learns of such a loss earlier, from the next message.
Duration Network::retransmission_delay(bool is_last_packet) {
  const auto is_lost = [this] { return random_.below(1000) < distance_.loss_permille; };
  Duration late{0};
  if (!is_last_packet) {
    if (!is_lost()) return late;
    late = distance_.round_trip;
  }
  for (Duration timeout = retransmission_timeout_min + distance_.round_trip;
       late < close_after && is_lost(); timeout *= 2)
    late += timeout;
  return late;
}

// The receiver hears nothing between these times.
void Network::suspect_during(size_t from, size_t to, Duration begin, Duration end) {
  const Duration noticed =
      std::max(begin + suspicion_limit(from, to) + up_to(tick_max), loop_.now());
  if (noticed >= end) return;
  const auto report = [this, from, to, begin, connection = path(from, to).connection](bool is) {
    Path& way = path(from, to);
    if (way.connection != connection || way.silent_since || way.suspected == is) return;
    way.suspected = is;
    if (const auto& suspect = hosts_[to].links->callbacks_.on_suspect)
      suspect(hosts_[from].name, is, loop_.now() - begin);
  };
  loop_.at(noticed, [report] { report(true); });
  loop_.at(end, [report] { report(false); });
}

// The heartbeats of a link get lost too, so its silence does not depend on its other traffic.
void Network::send_distant_heartbeats() {
  for (size_t from = 0; from < hosts_.size(); ++from)
    for (size_t to = 0; to < hosts_.size(); ++to) {
      if (is_distant(from, to) && connected(from, to) && !path(from, to).has_sent)
        cross(from, to, 0, LinkClass::control);
      path(from, to).has_sent = false;
    }
  loop_.after(tick_max, [this] { send_distant_heartbeats(); });
}

void Network::join(const NodeName& from, const NodeName& to, const JoinHello& hello,
                   std::function<void(Result<Bytes>)> done) {
  auto once = std::make_shared<std::function<void(Result<Bytes>)>>(std::move(done));
  auto answer = [once](const Result<Bytes>& result) {
    auto then = std::exchange(*once, nullptr);
    if (then) then(result);
  };
  loop_.after(join_timeout, [answer] { answer(Status(Code::timeout, "no answer to the join")); });
  const Duration handshake = handshake_ways * one_way(place_of(from), place_of(to));
  loop_.after(handshake + delay(), [this, from = place_of(from), to = place_of(to), hello, answer] {
    SimLinks* links = hosts_[to].links;
    if (!links || path(from, to).blocked || hosts_[to].silent || !links->callbacks_.on_join) return;
    links->callbacks_.on_join(hello, [this, from, to, answer](Result<Bytes> result) {
      loop_.after(delay(), [this, from, to, answer, result] {
        if (!path(to, from).blocked) answer(result);
      });
    });
  });
}

void Network::deliver(size_t from, size_t to, const Frame& frame, uint64_t life) {
  Path& end = path(from, to);
  if (!end.connection || hosts_[to].life != life) return;
  if (end.silent_since) return end.held.push_back(frame);
  if (loop_.now() - second_began_ >= 1s) {
    second_began_ = loop_.now();
    in_this_second_ = 0;
  }
  ++in_this_second_;
  if (in_this_second_ > deliveries_max) message_storm_ = true;
  if (message_storm_) return;
  ++delivered_;
  const auto hash = XXH3_64bits(frame.payload.data(), frame.payload.size());
  loop_.trace(hash);
  hosts_[to].links->receive(hosts_[from].name, frame);
}

SimLinks::SimLinks(Network& network, size_t place, LinkCallbacks callbacks)
    : network_(network), place_(place), callbacks_(std::move(callbacks)) {}

SimLinks::~SimLinks() {
  *alive_ = false;
  callbacks_ = {};
  waiting_.clear();
  network_.closed(place_);
}

void SimLinks::beats_began() {
  if (beating_) return;
  beating_ = true;
  network_.loop_.after(beat_every, [this, alive = alive_] {
    if (*alive) beat();
  });
}

void SimLinks::beat() {
  beating_ = false;
  if (network_.hosts_[place_].silent) return beats_began();
  bool any = false;
  for (const auto& peer : network_.hosts_) {
    if (!is_up(peer.name, LinkClass::control) || !callbacks_.beat) continue;
    auto frame = callbacks_.beat(peer.name);
    any |= frame && send(peer.name, std::move(*frame), LinkClass::control) == Sent::queued;
  }
  if (any) beats_began();
}

bool SimLinks::is_up(const NodeName& peer, LinkClass) const {
  const size_t there = network_.place_of(peer);
  return there < network_.hosts_.size() && network_.path(there, place_).connection;
}

Sent SimLinks::send(const NodeName& peer, Frame frame, LinkClass link) {
  if (!is_up(peer, link)) return Sent::refused_down;
  network_.send(place_, network_.place_of(peer), frame, link);
  return Sent::queued;
}

void SimLinks::request(const NodeName& peer, Frame frame, LinkClass link, Duration deadline,
                       std::function<void(Result<Frame>)> done) {
  uint64_t correlation = frame.correlation = next_correlation_++;
  frame.kind = FrameKind::request;
  waiting_.emplace(correlation, Waiting{peer, std::move(done)});
  if (send(peer, std::move(frame), link) != Sent::queued) deadline = 1us;
  bool down = deadline == 1us;
  network_.loop_.after(deadline, [this, alive = alive_, correlation, down] {
    if (*alive)
      finish(correlation, down ? Status(Code::unavailable, "the link is down")
                               : Status(Code::timeout, "no answer in time"));
  });
}

void SimLinks::respond(const NodeName& peer, const Frame& request, Result<Bytes> answer,
                       LinkClass link) {
  (void)send(peer, link::response_to(request, std::move(answer)), link);
}

void SimLinks::join(const PeerAddress&, const KeyPin&, Bytes, Duration,
                    std::function<void(Result<Bytes>)> done) {
  done(Status(Code::unavailable, "a process joins before it has links; see Network::join"));
}

void SimLinks::receive(const NodeName& from, const Frame& frame) {
  if (frame.kind == FrameKind::response) return finish(frame.correlation, frame);
  if (frame.kind == FrameKind::failure) return finish(frame.correlation, link::failure_in(frame));
  if (callbacks_.on_frame) callbacks_.on_frame(from, frame);
}

void SimLinks::finish(uint64_t correlation, Result<Frame> result) {
  auto found = waiting_.find(correlation);
  if (found == waiting_.end()) return;
  auto done = std::move(found->second.done);
  waiting_.erase(found);
  done(std::move(result));
}

void SimLinks::fail_requests(const NodeName& peer) {
  std::vector<uint64_t> lost;
  for (const auto& [correlation, waiting] : waiting_)
    if (waiting.peer == peer) lost.push_back(correlation);
  for (uint64_t correlation : lost)
    finish(correlation, Status(Code::unavailable, "the link went down"));
}

}  // namespace shoal::sim
