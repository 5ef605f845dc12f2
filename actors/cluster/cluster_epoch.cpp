#include "actors/cluster/cluster_epoch.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

#include "actors/cluster/ask_to_join.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::cluster {
namespace {

// The newest ones; entries of elections do not contain the epoch.
constexpr uint64_t entries_looked_at_max = 64;

// The answers of the members.
struct Answers {
  std::mutex mutex;
  std::condition_variable changed;
  size_t missing = 0;
  Status ended;

  void take(const Result<Bytes>& answer) {
    std::lock_guard lock(mutex);
    --missing;
    if (answer.status().code() == Code::gone) ended = answer.status();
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

}  // namespace

ClusterEpoch cluster_epoch_of(const log::LogStore& log, const store::Store& store) {
  if (!log.last_index() && !store.applied()) return {};
  // Entries of the first cluster epoch do not contain a number yet.
  const ClusterEpoch epoch = std::max(ClusterEpoch{1}, store.snapshot().cluster_epoch());
  LogIndex index = log.last_index();
  for (uint64_t n = 0; n < entries_looked_at_max && index >= log.first_index() && index; ++n) {
    for (const auto& entry : log.entries(index, index.next(), log::entry_bytes_max)) {
      auto decoded = entry.kind == raft::EntryKind::normal ? log::decode_entry(entry.data)
                                                           : Result<log::Entry>(Code::invalid, "");
      if (decoded.ok()) return std::max(epoch, decoded->cluster_epoch);
    }
    index = index.previous();
  }
  return epoch;
}

Status check_cluster_epoch(const Identity& identity, const Member& self, ClusterEpoch epoch,
                           void (*ended_later)(const Status&)) {
  auto answers = std::make_shared<Answers>();
  for (const auto& [name, member] : identity.known)
    if (name != self.name && !member.edge) ++answers->missing;
  if (!epoch || answers->missing == 0) return {};
  SHOAL_ASSIGN(auto links, asking_links(self.name, identity.secrets.cluster, identity.key));
  JoinRequest question{{}, {}, self, epoch};
  question.member.pin = identity.key.pin;
  for (const auto& [name, member] : identity.known)
    if (name != self.name && !member.edge)
      links->join(member.address(), member.pin, encode(question), cluster_epoch_late_timeout,
                  [answers](const Result<Bytes>& answer) { answers->take(answer); });
  if (auto status = answers->wait(cluster_epoch_timeout)) return *status;
  // An unreachable member must not delay the start, but the answer of a slow one still counts.
  std::thread([links = std::move(links), answers, ended_later] {
    const auto status = answers->wait(cluster_epoch_late_timeout);
    if (status && !status->ok()) ended_later(*status);
  }).detach();
  return {};
}

}  // namespace shoal::cluster
