#include "actors/cluster/context/hash_exchange.hpp"

#include "actors/cluster/context/cluster_context.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/store/store.hpp"

namespace shoal::cluster {

HashExchange::HashExchange(metrics::Registry* registry) {
  if (!registry) return;
  compared_ =
      &registry->counter("shoal_state_hashes_compared_total",
                         "State hashes of other replicas that were compared with this one's");
  differing_ = &registry->counter(
      "shoal_state_hashes_differing_total",
      "Compared state hashes that differed, which means that one replica is damaged");
}

std::deque<StateHash> HashExchange::own(const ClusterContext& cluster) const {
  Lock lock(mutex_);
  const auto found = reported_.find(cluster.setup.self.id);
  return found == reported_.end() ? std::deque<StateHash>() : found->second;
}

void HashExchange::applied(const ClusterContext& cluster, StateHash hash) {
  if (!cluster.setup.self.has_replica() || hash.index.value % cluster.setup.hash_every != 0) return;
  {
    Lock lock(mutex_);
    remember(reported_, cluster.setup.self.id, hash);
    for (const auto& [member, hashes] : reported_)
      if (member != cluster.setup.self.id) count(hashes, hash);
  }
  const PeerMail reported = ReportedHashes{store::state_hash_form, {hash}};
  const auto members = cluster.directory.group();
  for (const auto& [name, member] : *members)
    if (name != cluster.name() && !member.witness) (void)cluster.send(name, reported);
  judge(cluster);
}

void HashExchange::send_own(const ClusterContext& cluster, const NodeName& to) const {
  const auto hashes = own(cluster);
  if (!hashes.empty()) (void)cluster.send(to, ReportedHashes{store::state_hash_form, hashes});
}

void HashExchange::hear(const ClusterContext& cluster, MemberId from,
                        const ReportedHashes& hashes) {
  if (hashes.form != store::state_hash_form) return;
  {
    Lock lock(mutex_);
    const auto& own = reported_[cluster.setup.self.id];
    for (const auto& hash : hashes.all) {
      remember(reported_, from, hash);
      count(own, hash);
    }
  }
  judge(cluster);
}

// Updates the metrics for the hashes of the same entry.
void HashExchange::count(const std::deque<StateHash>& hashes, StateHash other) {
  if (!compared_) return;
  for (const auto& one : hashes) {
    if (one.index != other.index) continue;
    compared_->add();
    if (one.hash != other.hash) differing_->add();
  }
}

void HashExchange::judge(const ClusterContext& cluster) {
  const auto meta = cluster.setup.disk->log().snapshot();
  if (!meta) return;
  HashComparison verdict;
  {
    Lock lock(mutex_);
    std::erase_if(reported_, [&](const auto& one) {
      return one.first != cluster.setup.self.id && !meta->membership.contains(one.first);
    });
    verdict = compare_hashes(reported_, cluster.setup.self.id, meta->membership);
    if (verdict.kind == HashComparison::Kind::disputed) {
      if (verdict.index <= disputed_) return;
      disputed_ = verdict.index;
    }
  }
  const auto at = std::to_string(verdict.index.value);
  if (verdict.kind == HashComparison::Kind::disputed)
    log_error("states_differ",
              {{"index", verdict.index},
               {"remedy",
                "no majority of the replicas agrees; compare them before anything is rebuilt"}});
  if (verdict.kind == HashComparison::Kind::wrong && cluster.setup.rebuild &&
      !wrong_.exchange(true))
    cluster.setup.rebuild("at entry " + at + " a majority has another state than this replica");
}

}  // namespace shoal::cluster
