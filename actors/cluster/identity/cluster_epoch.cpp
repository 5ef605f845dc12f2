#include "actors/cluster/identity/cluster_epoch.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

#include "actors/cluster/identity/ask_to_join.hpp"
#include "actors/cluster/identity/join_key.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {
namespace {

// Number of recent entries to search for the epoch. Entries of elections do not contain it.
constexpr uint64_t entries_examined_max = 64;

// The answers of the members.
struct Answers {
  std::mutex mutex;
  std::condition_variable changed;
  size_t missing = 0;
  Status ended;

  void take(const Status& answer) {
    std::lock_guard lock(mutex);
    --missing;
    if (answer.code() == Code::gone) ended = answer;
    changed.notify_all();
  }
  // Returns nothing if answers are still missing after `timeout`.
  std::optional<Status> wait(Duration timeout) {
    std::unique_lock lock(mutex);
    if (!changed.wait_for(lock, timeout, [this] { return missing == 0 || !ended.ok(); }))
      return std::nullopt;
    return ended;
  }
};

Bytes membership_request(const MembershipQuestion& question, bool wants_introduction) {
  return encode(JoinRequest{{}, {}, question.self, question.epoch, wants_introduction, true});
}

// Nothing in the first answer is trusted, except a valid signature.
void ask_unknown_key(const MembershipQuestion& question, const PeerAddress& at,
                     std::function<void(Status)> done) {
  if (question.issuer.empty()) return done({Code::unavailable, "a witness cannot check a key"});
  question.send(at, "", membership_request(question, true), [=](const Result<Bytes>& answer) {
    if (answer.status().code() == Code::unavailable) return done(answer.status());
    const auto introduction =
        answer.ok() ? decode_introduction(*answer) : Result<Introduction>(answer.status());
    if (introduction.ok() && !introduction->others.empty())
      return done({Code::unavailable, "the node there is a witness"});
    if (!introduction.ok() ||
        !is_certified(*introduction, {.cluster = question.cluster, .issuer = question.issuer}))
      return done({Code::unauthorized, "the node there does not have the keys of this cluster"});
    question.send(at, introduction->pin, membership_request(question, false),
                  [done](const Result<Bytes>& verdict) { done(verdict.status()); });
  });
}

}  // namespace

ClusterEpoch cluster_epoch_of(const log::LogStore& log, const store::Store& store) {
  if (!log.last_index() && !store.applied()) return {};
  // Entries of the first cluster epoch do not contain a number yet.
  const ClusterEpoch epoch = std::max(ClusterEpoch{1}, store.snapshot().cluster_epoch());
  LogIndex index = log.last_index();
  for (uint64_t n = 0; n < entries_examined_max && index >= log.first_index() && index; ++n) {
    for (const auto& entry : log.entries(index, index.next(), log::entry_bytes_max)) {
      auto decoded = entry.kind == raft::EntryKind::normal ? log::decode_entry(entry.data)
                                                           : Result<log::Entry>(Code::invalid, "");
      if (decoded.ok()) return std::max(epoch, decoded->cluster_epoch);
    }
    index = index.previous();
  }
  return epoch;
}

void ask_membership(const MembershipQuestion& question, const PeerAddress& at, const KeyPin& pin,
                    std::function<void(Status)> done) {
  if (pin.empty()) return ask_unknown_key(question, at, std::move(done));
  question.send(at, pin, membership_request(question, false), [=](const Result<Bytes>& answer) {
    if (answer.status().code() == Code::not_found) return ask_unknown_key(question, at, done);
    done(answer.status());
  });
}

Status check_cluster_epoch(const Identity& identity, std::string_view newest_data_key,
                           const Member& self, ClusterEpoch epoch,
                           void (*ended_later)(const Status&)) {
  std::vector<Member> others;
  for (const auto& [name, member] : identity.known)
    if (name != self.name && member.has_replica()) others.push_back(member);
  // A replica without an epoch has just joined.
  if ((!epoch && !self.edge) || others.empty()) return {};
  SHOAL_ASSIGN(const auto key, JoinKey::of(newest_data_key));
  SHOAL_ASSIGN(auto links, asking_links(self.name, identity.secrets.cluster, identity.key));
  MembershipQuestion question{
      self, epoch, identity.secrets.cluster, key.issuer(),
      [links = links.get()](const auto& at, const auto& pin, Bytes request, auto done) {
        links->join(at, pin, std::move(request), cluster_epoch_late_timeout, std::move(done));
      }};
  question.self.pin = identity.key.pin;
  auto answers = std::make_shared<Answers>();
  answers->missing = others.size();
  for (const auto& member : others)
    ask_membership(question, member.address(), member.pin,
                   [answers](const Status& answer) { answers->take(answer); });
  if (auto status = answers->wait(cluster_epoch_timeout)) return *status;
  // An unreachable member must not delay the start, but the answer of a slow one still counts.
  std::thread([links = std::move(links), answers, ended_later] {
    const auto status = answers->wait(cluster_epoch_late_timeout);
    if (status && !status->ok()) ended_later(*status);
  }).detach();
  return {};
}

}  // namespace shoal::cluster
