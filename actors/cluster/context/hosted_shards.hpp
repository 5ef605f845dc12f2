#pragma once
// HostedShards contains the controller shards that this node hosts. The placement actor changes it,
// and the actors that run shards read it when they are notified. Thread safe.

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "schema/actor/notifier.hpp"
#include "schema/base/published.hpp"

namespace shoal::cluster {

class HostedShards {
 public:
  using Names = std::set<std::string, std::less<>>;

  explicit HostedShards(std::vector<std::string> all = {}, std::vector<Notifier> runners = {})
      : all_(std::move(all)), runners_(std::move(runners)) {}

  // The shards of the whole cluster, such as "deployment-0".
  const std::vector<std::string>& all() const { return all_; }
  bool has(std::string_view shard) const { return hosted_.get()->contains(shard); }
  void set(const Names& hosted) {
    if (*hosted_.get() == hosted) return;
    hosted_.publish(hosted);
    for (const Notifier& runner : runners_) runner.notify();
  }

 private:
  const std::vector<std::string> all_;
  const std::vector<Notifier> runners_;
  Published<Names> hosted_;
};

}  // namespace shoal::cluster
