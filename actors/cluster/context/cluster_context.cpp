#include "actors/cluster/context/cluster_context.hpp"

#include "actors/cluster/rules/peer_messages.hpp"
#include "actors/cluster/rules/worker_answers.hpp"
#include "actors/net/link/links.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/replica/write_journal.hpp"

namespace shoal::cluster {

void ClusterContext::open(std::unique_ptr<Links> links) {
  {
    Lock lock(links_mutex_);
    links_ = std::move(links);
  }
  const auto members = directory.members();
  for (const auto& [other, member] : *members) remember(member);
  if (setup.seed.port) suggest(setup.seed);
}

void ClusterContext::suggest(const PeerAddress& place) const {
  SharedLock lock(links_mutex_);
  if (links_) links_->suggest(place);
}

std::unique_ptr<Links> ClusterContext::close() {
  Lock lock(links_mutex_);
  return std::move(links_);
}

// A member that has never been observed counts as silent from now on, because it may have died
// before this node started.
void ClusterContext::remember(const Member& member) {
  if (member.name == name()) return;
  {
    SharedLock lock(links_mutex_);
    if (!links_) return;
    if (!has_link_to(member)) return links_->forget(member.name);
    links_->remember(member.address());
  }
  if (peer_observations.known(name(), member.name)) return;
  if (!is_up(member.name)) see(member.name, PeerHealth::silent, setup.clock->mono());
  // The link may have come up just now, and its observation must not be lost.
  if (is_up(member.name)) see(member.name, PeerHealth::alive, setup.clock->mono());
}

void ClusterContext::refresh() {
  const auto state = snapshot();
  const auto stored = records.of(state);
  Members now = stored->all;
  // There is no replicated state yet, so keep the list received when joining.
  if (now.empty()) return;
  for (const auto& other : stored->unreadable) {
    log_error(
        "member_record_damaged",
        {{"node", other}, {"remedy", "start that node, or run `shoal raft remove " + other + "`"}});
    if (auto last = directory.find(other)) now.emplace(other, std::move(*last));
  }
  {
    Lock lock(heard_mutex_);
    // The list received from another member is newer than this replica's state.
    if (state.revision() < heard_) return;
    follow(std::move(now));
  }
  const auto group = directory.group();
  for (const auto& [other, member] : *group)
    if (member.witness || leads()) send_members(member);
}

void ClusterContext::send_members(const Member& to) const {
  if (!setup.self.has_replica() || to.worker || to.name == name() || !is_up(to.name)) return;
  const auto state = snapshot();
  const auto stored = records.of(state);
  if (!stored->unreadable.empty()) return;  // the receiver would forget them
  // If this fails, it is sent again after a reconnect or the next change.
  (void)send(to.name, MemberList{stored->all, state.revision(), state.feature_level()});
}

void ClusterContext::receive_members(MemberList reported) {
  if (!reported.all.contains(name())) return;
  if (witness() && setup.on_feature_level && reported.feature_level)
    setup.on_feature_level(reported.feature_level);
  if (!witness() && reported.as_of <= snapshot().revision()) return;
  Lock lock(heard_mutex_);
  if (reported.as_of <= heard_) return;
  heard_ = reported.as_of;
  follow(std::move(reported.all));
}

void ClusterContext::send_addresses(const NodeName& to) const {
  if (worker()) return;  // it connects to the replicas itself
  Members reported;
  auto add = [&](const NodeName& of, const PeerAddress& at) {
    auto member = directory.find(of);
    if (!member) return;
    member->host = at.host;
    member->port = at.port;
    member->nat_address.clear();
    reported[of] = std::move(*member);
  };
  {
    Lock lock(moved_mutex_);
    for (const auto& [of, at] : moved_)
      if (of != to) add(of, at);
  }
  add(name(), setup.self.address());
  (void)send(to, Addresses{std::move(reported)});  // again when it is up
}

void ClusterContext::receive_addresses(const NodeName& from, const Members& reported) {
  bool changed = false;
  for (const auto& [of, place] : reported) {
    const auto member = directory.find(of);
    if (!member || of == name() || place.port == 0 || !has_link_to(*member)) continue;
    const bool moved = place.address() != member->address();
    if (moved) suggest(place.address());
    if (of == from) changed = note_moved(place.address(), moved);
  }
  // Forward only addresses that members report about themselves, so that old ones cannot circulate.
  if (!changed) return;
  const auto members = directory.members();
  for (const auto& [other, member] : *members)
    if (other != name() && other != from && is_up(other)) send_addresses(other);
}

bool ClusterContext::note_moved(const PeerAddress& at, bool moved) {
  Lock lock(moved_mutex_);
  if (!moved) {
    moved_.erase(at.name);
    return false;
  }
  auto& known = moved_[at.name];
  const bool has_moved = known != at;
  known = at;
  return has_moved;
}

void ClusterContext::send_disk_report(const NodeName& to) const {
  if (worker() || directory.is_worker(to)) return;
  const auto reported = disks.reported();
  const auto own = reported.find(name());
  if (to == name() || own == reported.end()) return;
  // If this fails, it is sent again after a reconnect.
  (void)send(to, own->second);
}

void ClusterContext::receive_disk_report(const NodeName& from, const DiskReport& report) {
  if (disks.note(from, report)) notify_actors();
}

void ClusterContext::follow(Members now) {
  // A replica that is catching up passes through roles that it had earlier.
  if (auto own = now.find(name());
      own != now.end() && own->second.role_changes < setup.self.role_changes) {
    own->second.worker = worker();
    own->second.role_changes = setup.self.role_changes;
  }
  auto changes = directory.set(std::move(now), name());
  for (const auto& gone : changes.forget) {
    SharedLock lock(links_mutex_);
    if (links_) links_->forget(gone);
    peer_observations.forget(gone);
    round_trips.forget(gone);
    disks.forget(gone);
    Lock moved(moved_mutex_);
    moved_.erase(gone);
  }
  for (const auto& member : changes.remember) remember(member);
  notify_actors();
}

void ClusterContext::see(const NodeName& peer, PeerHealth health, MonoTime since) {
  if (!peer_observations.note(name(), peer, health, since) || worker()) return;
  const PeerMail observation = Observation{peer, health};
  const auto group = directory.group();
  // The peer gets the report too: as a leader, it must know since when this node hears a majority.
  for (const auto& [other, member] : *group)
    if (other != name()) (void)send(other, observation);
  observed(peer);
}

// The next round of the failure detector is early enough for a worker, and there may be a thousand.
void ClusterContext::observed(const NodeName& peer) const {
  if (!directory.is_worker(peer)) notify_actors();
}

void ClusterContext::receive_unheard(const NodeName& from,
                                     const std::vector<Observation>& unheard) {
  const auto members = directory.members();
  if (const auto sender = members->find(from); sender == members->end() || sender->second.worker)
    return;
  std::map<NodeName, PeerHealth> health;  // a missing peer gets the first value, `alive`
  for (const auto& observation : unheard) health[observation.peer] = observation.health;
  const MonoTime now = setup.clock->mono();
  bool changed = false;
  for (const auto& [peer, member] : *members)
    if (peer != from) changed |= peer_observations.note(from, peer, health[peer], now);
  if (changed) notify_actors();
}

void ClusterContext::beats_began() const {
  SharedLock lock(links_mutex_);
  if (links_) links_->beats_began();
}

bool ClusterContext::is_up(const NodeName& node, LinkClass lane) const {
  SharedLock lock(links_mutex_);
  return node == name() || (links_ && links_->is_up(node, lane));
}

std::set<NodeName> ClusterContext::linked_replicas() const {
  std::set<NodeName> linked;
  const auto group = directory.group();
  for (const auto& [other, member] : *group)
    if (member.has_replica() && is_up(other) && is_up(other, LinkClass::bulk)) linked.insert(other);
  return linked;
}

Frame frame_for(const PeerMail& message) {
  return {.target = std::string(peers_target), .payload = to_remote(message).bytes};
}

Sent ClusterContext::send(const NodeName& to, const PeerMail& message) const {
  Frame frame = frame_for(message);
  SharedLock lock(links_mutex_);
  return links_ ? links_->send(to, std::move(frame), lane_of(message)) : Sent::refused_down;
}

Sent ClusterContext::send_with_next(const NodeName& to, const PeerMail& message) const {
  if (SharedLock lock(links_mutex_); auto* real = dynamic_cast<link::RealLinks*>(links_.get()))
    return real->send_with_next(to, frame_for(message));
  return send(to, message);
}

void ClusterContext::request(const NodeName& to, const PeerMail& message, Duration deadline) const {
  request(to, peers_target, to_remote(message), lane_of(message), deadline);
}

void ClusterContext::request(const NodeName& to, std::string_view target, RemoteMessage remote,
                             LinkClass lane, Duration deadline) const {
  const auto member = directory.find(to);
  const size_t bytes_max = member && member->worker ? answer_bytes_max(*member) : SIZE_MAX;
  const auto done = [reply = remote.reply, bytes_max](Result<Frame> answer) {
    if (answer.ok() ? answer->payload.size() > bytes_max
                    : bytes_max != SIZE_MAX && answer.status().message().size() > error_bytes_max)
      answer = Status(Code::too_large, "the answer of the worker is too large");
    reply.answer(answer.ok() ? Result<Bytes>(std::move(answer->payload)) : answer.status());
  };
  Frame frame{.target = std::string(target), .payload = std::move(remote.bytes)};
  {
    SharedLock lock(links_mutex_);
    if (links_) return links_->request(to, std::move(frame), lane, deadline, done);
  }
  done(Status(Code::unavailable, "this node is stopping"));
}

void ClusterContext::inspect(const NodeName& to, Inspection inspection, Duration deadline) const {
  const auto member = directory.find(to);
  const auto prepare = [&](auto& asked) {
    using Value = AnswerTo<std::decay_t<decltype(asked)>>;
    if (worker()) return asked.reply.answer(no_replica_here());
    if (!member || member->has_replica()) return;
    asked.reply = Reply<Value>(
        [reply = asked.reply, from = *member, state = snapshot()](Result<Value> answer) {
          if (answer.ok()) confine(*answer, from, state);
          reply.answer(std::move(answer));
        });
  };
  std::visit(prepare, inspection);
  if (!worker()) request(to, std::move(inspection), deadline);
}

void ClusterContext::ask_stranger(const PeerAddress& at, const KeyPin& pin, Bytes request,
                                  Duration deadline,
                                  std::function<void(Result<Bytes>)> done) const {
  {
    SharedLock lock(links_mutex_);
    if (links_) return links_->join(at, pin, std::move(request), deadline, std::move(done));
  }
  done(Status(Code::unavailable, "this node is stopping"));
}

void ClusterContext::respond(const NodeName& to, const Frame& request, Result<Bytes> answer,
                             LinkClass lane) const {
  SharedLock lock(links_mutex_);
  if (links_) links_->respond(to, request, std::move(answer), lane);
}

Status ClusterContext::refuse(const NodeName& from, std::string_view message) {
  const Status why(Code::forbidden,
                   "the role of " + from + " does not allow the message " + std::string(message));
  Lock lock(refused_mutex_);
  const bool first = refused_.emplace(from, message).second;
  lock.unlock();
  if (first) log_warning("message_refused", {{"peer", from}, {"reason", why.message()}});
  return why;
}

bool ClusterContext::submit(std::vector<Bytes> transactions) const {
  MemberId leader = setup.leadership->leader();
  if (!leader) return false;
  if (leader == setup.self.id)
    return setup.raft.send(replica::Submit{std::move(transactions)}) == Delivery::accepted;
  auto to = directory.find(leader);
  if (!to) return false;
  for (Transactions& part : split_transactions(std::move(transactions)))
    if (send(to->name, std::move(part)) != Sent::queued) return false;
  return true;
}

void ClusterContext::propose(log::Transaction transaction, Duration timeout,
                             std::function<void(Result<store::Outcome>)> done,
                             const journal::Cause& cause) const {
  transaction.user = "system:shoal:cluster";
  replica::Propose message;
  message.transaction = std::move(transaction);
  message.timeout = timeout;
  message.reply = Reply<store::Outcome>(std::move(done));
  if (setup.writes)
    message.reply = setup.writes->record(message.transaction, cause, std::move(message.reply));
  // If this fails, the reply is destroyed and reports the error.
  (void)setup.proposer.send(std::move(message));
}

void put_member(log::Transaction& transaction, const Member& member,
                const store::ObjectPtr& before) {
  auto key = member_key(member.name);
  if (before)
    transaction.preconditions.push_back(log::precondition::AtRevision{key, before->revision});
  else
    transaction.preconditions.push_back(log::precondition::Absent{key});
  log::Write write;
  write.key = key;
  write.uid = link::pin_text(member.pin).substr(0, 32);
  write.body = encode(member);
  transaction.writes.push_back(std::move(write));
}

}  // namespace shoal::cluster
