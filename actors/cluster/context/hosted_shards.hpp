#pragma once
// HostedShards contains the controller shards that this node hosts. The placement actor changes it,
// and the actors that run shards read it when they are notified. Thread safe.

#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "schema/actor/notifier.hpp"

namespace shoal::cluster {

class HostedShards {
 public:
  using Names = std::set<std::string, std::less<>>;

  explicit HostedShards(std::vector<std::string> all = {}, std::vector<Notifier> runners = {})
      : all_(std::move(all)), runners_(std::move(runners)) {}

  // The shards of the whole cluster, such as "deployment-0".
  const std::vector<std::string>& all() const { return all_; }
  bool has(std::string_view shard) const {
    std::lock_guard lock(mutex_);
    return hosted_.contains(shard);
  }
  void set(const Names& hosted) {
    {
      std::lock_guard lock(mutex_);
      if (hosted_ == hosted) return;
      hosted_ = hosted;
    }
    for (const Notifier& runner : runners_) runner.notify();
  }

 private:
  const std::vector<std::string> all_;
  const std::vector<Notifier> runners_;
  mutable std::mutex mutex_;
  Names hosted_;
};

}  // namespace shoal::cluster
